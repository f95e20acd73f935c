// Package kinds is the table of page channel kinds. Package page implements them; the table is
// separate so that the readers of configurations and ladders need not import the implementations.
package kinds

import "slices"

type kind struct {
	name string
	keys []string // keys that a [[page]] table of this kind may have besides name, kind and timeout
	tls  []string // allowed values of the key tls, the recommended one first
}

var table = []kind{
	{"smtp", []string{"server", "tls", "ca", "from", "to", "user", "password"}, []string{"starttls", "tls", "none"}},
	{"webhook", []string{"url", "ca", "secret"}, nil},
	{"alertmanager", []string{"url", "ca", "user", "password"}, nil},
	{"syslog", []string{"server", "tls", "ca", "facility"}, []string{"tls", "none"}},
	{"command", []string{"argv"}, nil},
	{"http", []string{"preset", "url", "ca", "method", "headers", "body", "expect", "from", "to", "user", "password",
		"secret"}, nil},
}

// Names returns the names of all kinds.
func Names() (names []string) {
	for _, k := range table {
		names = append(names, k.name)
	}
	return names
}

// Settings returns the configuration keys that are specific to a kind, and the values that its key
// tls allows. Both are nil for an unknown kind.
func Settings(kind string) (configKeys, allowedTLSModes []string) {
	for _, k := range table {
		if k.name == kind {
			return slices.Clone(k.keys), slices.Clone(k.tls)
		}
	}
	return nil, nil
}
