// Package field knows what the names of a record's fields mean. Start with [Kind] and [Lean], which
// say what a name suggests. [Facts] collects the values of one record by their kinds.
//
// A name only suggests a role: package assign decides it. Never add a vendor's word to kind.go,
// because another vendor means the opposite by it. The few known formats whose names mislead have
// rules of their own, which say who attacks whom (feed.go, shadowserver.go).
package field

import (
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

// Kind is what the name of a column or of a value means.
type Kind uint8

const (
	Other Kind = iota
	First      // a date, a time or both
	Last
	Zone
	Protocol
	Source
	Target
	Address // an address whose role the name does not tell
	SourcePort
	TargetPort
	Port // a port whose end the name does not tell
	Count
	Label
	Status
	Direction
	Forwarded // what a proxy says about its client; only package assign gives this kind
	Flags     // TCP's flags, or others
	TCPFlags
	ICMPType
	History // Zeek's letters for the packets of a connection
	State   // Zeek's summary of them
	// The ends after a router has translated them.
	NATSource
	NATTarget
	NATSourcePort
	NATTargetPort
)

func (f Kind) IsAddress() bool { return Source <= f && f <= Address }

func (f Kind) IsEnd() bool { return f == Source || f == Target }

func (f Kind) IsPort() bool { return SourcePort <= f && f <= Port }

// Names are compared in lower case and with letters only. These are their parts.
const (
	sourceWords = `src|source|from|attacker|attacking|attacksource|client|offender|offending|initiator|` +
		`origen|quelle|quell|источник|источника|源|来源|المصدر`
	targetWords = `dst|dest|destination|target|targeted|to|victim|attacked|responder|cible|destino|ziel|` +
		`назначение|назначения|цель|目的|目标|الوجهة|الهدف`
	addressWords = `(?:(?:ipv?|ips|address|addresses|addr|adresse|dirección|host|hosts|адрес|地址|عنوان)(?:de)?)`
	portWords    = `(?:(?:port|pt|puerto|порт|端口|منفذ)(?:de|number)?)`
	timeWords    = `time|timestamp|date|datetime|day|seen`
)

func addressName(role string) string {
	return addressWords + `*(?:` + role + `)s?(?:` + addressWords + `+(?:(?:` + role + `)?port)?)?`
}

func portName(role string) string {
	return `(?:l|tcp|udp)?(?:` + role + `)(?:transport)?` + portWords + `|` + portWords + `(?:` + role + `)`
}

func translatedName(role, what string) string {
	const nat = `(?:nat|postnapt|postnat|translated|xlate|xlt|tran)`
	return `(?:` + nat + `(?:` + role + `)|(?:` + role + `)` + nat + `)` + what
}

// fieldNames is searched in order.
var fieldNames = []struct {
	field   Kind
	pattern lazy.Pattern
}{
	{Source, values.Anchored(addressName(sourceWords) + `|sa|saddr|idorigh|rhost|remoteaddr|sourcenetworkaddress|sourceidentifier`)},
	{Target, values.Anchored(addressName(targetWords) + `|da|daddr|idresph|serverip|serveraddress`)},
	{SourcePort, values.Anchored(portName(sourceWords) + `|sport|spt|sp|idorigp`)},
	{TargetPort, values.Anchored(portName(targetWords+`|server|service`) + `|dport|dpt|dp|idrespp`)},
	{Address, values.Anchored(`(?:local|remote|foreign|peer|your|our)?` + addressWords + `+(?:port)?`)},
	{Port, values.Anchored(`(?:local|remote|foreign|peer)?` + portWords + `s?`)},
	{Zone, values.Anchored(`tz|(?:event)?timezone|utcoffset|tzoffset|fuseauhoraire|zonahoraria|часовойпояс|时区`)},
	{Last, values.Anchored(`(?:date|time|event|flow)?(?:last|end|ended|stop|until)(?:` + timeWords + `|at)*|te|fin|конец|结束时间`)},
	{First, values.Anchored(`(?:date|time|event|flow)?(?:first|start|started|begin)(?:` + timeWords + `|at)*|` +
		`(?:log|event|attack|incident|detection|local|utc|gmt|receive|generated?|dev|unix)?(?:` + timeWords + `)+` +
		`(?:andtime|generated|created|source|ofattack|ofincident|local|range)?|period|ts|rt|when|hour|timeofday|epoch|timecreatedsystemtime|heure|fecha|hora|fechayhora|` +
		`dateetheure|datum|zeit|uhrzeit|début|inicio|дата|время|датаивремя|начало|日期|时间|开始时间|التاريخ|الوقت`)},
	{Protocol, values.Anchored(`(?:ip|l|network)?(?:protocol|proto|transport)(?:transport|name|number|id|identifier)?|pr|prot|` +
		`protocole|protocolo|protokoll|протокол|协议|البروتوكول`)},
	{Count, values.Anchored(`(?:event|hit|repeat|attempt|request|doc)?(?:count|cnt)|events|hits|flows|attempts|countofrecords`)},
	{NATSource, values.Anchored(translatedName(`src|source|client`, addressWords+`*`) + `|xsrcipaddrport`)},
	{NATTarget, values.Anchored(translatedName(`dst|dest|destination|server`, addressWords+`*`) + `|xdstipaddrport`)},
	{NATSourcePort, values.Anchored(translatedName(`s|src|source|client`, `(?:transport)?port`))},
	{NATTargetPort, values.Anchored(translatedName(`d|dst|dest|destination|server`, `(?:transport)?port`))},
	{Label, values.Anchored(`(?:tlp|trafficlightprotocol)(?:level|label|marking|classification|colou?r)?`)},
	{Status, values.Anchored(`status`)},
	{Direction, values.Anchored(`direction(?:ality|of(?:the)?(?:attack|traffic|flow))?|(?:if|flow|attack)?dir|` +
		`sens|sentido|richtung|направление|方向|الاتجاه`)},
	{Flags, values.Anchored(`flags?|flg`)},
	{TCPFlags, values.Anchored(`(?:tcp)+(?:flags?|controlbits)`)},
	{ICMPType, values.Anchored(`icmpv?type`)},
	{History, values.Anchored(`(?:zeek)?(?:conn|connection)?history`)},
	{State, values.Anchored(`(?:zeek)?conn(?:ection)?state`)},
}

var bracketed = lazy.Regexp(`[(\[].*[)\]]`)

// Header returns the name of a column without what follows in brackets, in lower case and with
// underscores between its words.
func Header(text string) string {
	if strings.ContainsAny(text, "([") {
		text = bracketed().ReplaceAllString(text, " ")
	}
	return strings.ToLower(strings.Join(strings.Fields(text), "_"))
}

// Named returns the meaning of a name.
func Named(name string) Kind {
	const longestName = 64
	if len(name) > longestName {
		return Other
	}
	name = strings.TrimPrefix(name, "FTNTFGT") // FortiGate's own names in CEF
	// In the W3C's logs "s-" is the server. Other logs use the same letter for the source.
	switch name {
	case "c-ip":
		return Source
	case "s-ip":
		return Target
	case "s-port":
		return TargetPort
	case "s_port", "sPort", "S_Port", "S_PORT":
		return Other
	}
	if z, rest := values.ZoneOfName(name); z.At != nil && !strings.EqualFold(name, "utc offset") {
		name = rest
	}
	name = values.LettersOf(strings.TrimSuffix(Header(name), ".keyword"))
	if strings.HasSuffix(name, "redirection") || name == "tos" { // IP's type of service is no plural of "to"
		return Other
	}
	if strings.Contains(name, "direction") { // Any word may come before this one.
		name = name[strings.LastIndex(name, "direction"):]
	}
	for _, f := range fieldNames {
		if f.pattern().MatchString(name) {
			return f.field
		}
	}
	return Other
}

// IsLabelColumn reports whether a column with this header holds a label.
func IsLabelColumn(header string) bool {
	return values.MayHaveLabel(header) && Named(header) == Label
}

// Names remembers the kinds of the names that a text has used, since each line repeats them.
type Names map[string]Kind

// Kind is like [Named].
func (n Names) Kind(name string) Kind {
	f, ok := n[name]
	if !ok {
		f = Named(name)
		n[name] = f
	}
	return f
}
