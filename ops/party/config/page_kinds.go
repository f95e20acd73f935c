package config

import "slices"

// This file is the table of page channel kinds. Package page implements them; the table is here so
// that the readers of configurations and ladders need not import the implementations.

type pageKind struct {
	name    string
	keys    []string // keys that a [[page]] table of this kind may have besides name, kind and timeout
	tls     []string // allowed values of the key tls, the recommended one first
	informs bool     // the kind rings no telephone
}

var pageKindTable = []pageKind{
	{name: "smtp", keys: []string{"server", "tls", "ca", "from", "to", "user", "password"},
		tls: []string{"starttls", "tls", "none"}},
	{name: "webhook", keys: []string{"url", "ca", "proxy", "secret", "endpoint_id"}},
	{name: "alertmanager", keys: []string{"url", "ca", "proxy", "user", "password"}},
	{name: "syslog", keys: []string{"server", "tls", "ca", "facility", "secret"}, tls: []string{"tls", "none"},
		informs: true},
	{name: "command", keys: []string{"argv"}},
	{name: "http", keys: []string{"preset", "url", "ca", "proxy", "method", "headers", "body", "expect", "from", "to",
		"user", "password", "secret", "over_method", "over_url", "over_body"}},
	{name: "sip", keys: []string{"server", "transport", "ca", "from", "user", "password", "secret", "ring"}},
}

// KindInforms reports whether channels of a kind only inform, and wake nobody by themselves.
func KindInforms(name string) bool {
	return slices.ContainsFunc(pageKindTable, func(k pageKind) bool { return k.name == name && k.informs })
}

// PageKinds returns the names of all kinds.
func PageKinds() (names []string) {
	for _, k := range pageKindTable {
		names = append(names, k.name)
	}
	return names
}

// settingsOfKind returns the configuration keys that are specific to a kind, and the values that
// its key tls allows. Both are nil for an unknown kind.
func settingsOfKind(kind string) (configKeys, allowedTLSModes []string) {
	for _, k := range pageKindTable {
		if k.name == kind {
			return slices.Clone(k.keys), slices.Clone(k.tls)
		}
	}
	return nil, nil
}
