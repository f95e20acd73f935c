package reading

import (
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
)

// field is what the name of a column or of a value means.
type field uint8

const (
	otherField field = iota
	firstField       // a date, a time or both
	lastField
	zoneField
	protocolField
	sourceField
	targetField
	addressField // an address whose role the name does not tell
	sourcePortField
	targetPortField
	portField // a port whose end the name does not tell
	countField
	labelField
	statusField
	directionField
	flagsField // TCP's flags, or others
	tcpFlagsField
	icmpTypeField
	historyField // Zeek's letters for the packets of a connection
	stateField   // Zeek's summary of them
	// The ends after a router has translated them.
	natSourceField
	natTargetField
	natSourcePortField
	natTargetPortField
)

func (f field) isAddress() bool { return sourceField <= f && f <= addressField }

func (f field) isEnd() bool { return f == sourceField || f == targetField }

func (f field) isPort() bool { return sourcePortField <= f && f <= portField }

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

func anchored(expr string) lazy.Pattern { return lazy.Regexp(`^(?:` + expr + `)$`) }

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
	field   field
	pattern lazy.Pattern
}{
	{sourceField, anchored(addressName(sourceWords) + `|sa|saddr|idorigh|rhost|remoteaddr|sourcenetworkaddress|sourceidentifier`)},
	{targetField, anchored(addressName(targetWords) + `|da|daddr|idresph|serverip|serveraddress`)},
	{sourcePortField, anchored(portName(sourceWords) + `|sport|spt|sp|idorigp`)},
	{targetPortField, anchored(portName(targetWords+`|server|service`) + `|dport|dpt|dp|idrespp`)},
	{addressField, anchored(`(?:local|remote|foreign|peer|your|our)?` + addressWords + `+(?:port)?`)},
	{portField, anchored(`(?:local|remote|foreign|peer)?` + portWords + `s?`)},
	{zoneField, anchored(`tz|(?:event)?timezone|utcoffset|tzoffset|fuseauhoraire|zonahoraria|часовойпояс|时区`)},
	{lastField, anchored(`(?:date|time|event|flow)?(?:last|end|ended|stop|until)(?:` + timeWords + `|at)*|te|fin|конец|结束时间`)},
	{firstField, anchored(`(?:date|time|event|flow)?(?:first|start|started|begin)(?:` + timeWords + `|at)*|` +
		`(?:log|event|attack|incident|detection|local|utc|gmt|receive|generated?|dev|unix)?(?:` + timeWords + `)+` +
		`(?:andtime|generated|created|source|ofattack|ofincident|local|range)?|period|ts|rt|when|hour|timeofday|epoch|timecreatedsystemtime|heure|fecha|hora|fechayhora|` +
		`dateetheure|datum|zeit|uhrzeit|début|inicio|дата|время|датаивремя|начало|日期|时间|开始时间|التاريخ|الوقت`)},
	{protocolField, anchored(`(?:ip|l|network)?(?:protocol|proto|transport)(?:transport|name|number|id|identifier)?|pr|prot|` +
		`protocole|protocolo|protokoll|протокол|协议|البروتوكول`)},
	{countField, anchored(`(?:event|hit|repeat|attempt)?(?:count|cnt)|events|hits|flows|attempts|countofrecords`)},
	{natSourceField, anchored(translatedName(`src|source|client`, addressWords+`*`) + `|xsrcipaddrport`)},
	{natTargetField, anchored(translatedName(`dst|dest|destination|server`, addressWords+`*`) + `|xdstipaddrport`)},
	{natSourcePortField, anchored(translatedName(`s|src|source|client`, `(?:transport)?port`))},
	{natTargetPortField, anchored(translatedName(`d|dst|dest|destination|server`, `(?:transport)?port`))},
	{labelField, anchored(`(?:tlp|trafficlightprotocol)(?:level|label|marking|classification|colou?r)?`)},
	{statusField, anchored(`status`)},
	{directionField, anchored(`direction(?:ality|of(?:the)?(?:attack|traffic|flow))?|(?:if|flow|attack)?dir|` +
		`sens|sentido|richtung|направление|方向|الاتجاه`)},
	{flagsField, anchored(`flags?|flg`)},
	{tcpFlagsField, anchored(`(?:tcp)+(?:flags?|controlbits)`)},
	{icmpTypeField, anchored(`icmpv?type`)},
	{historyField, anchored(`(?:zeek)?(?:conn|connection)?history`)},
	{stateField, anchored(`(?:zeek)?conn(?:ection)?state`)},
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

func lettersOf(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return r
	}, text)
}

// fieldNamed returns the meaning of a name.
func fieldNamed(name string) field {
	const longestName = 64
	if len(name) > longestName {
		return otherField
	}
	name = strings.TrimPrefix(name, "FTNTFGT") // FortiGate's own names in CEF
	// In the W3C's logs "s-" is the server. Other logs use the same letter for the source.
	switch name {
	case "c-ip":
		return sourceField
	case "s-ip":
		return targetField
	case "s-port":
		return targetPortField
	case "s_port", "sPort", "S_Port", "S_PORT":
		return otherField
	}
	if z, rest := zoneOfName(name); z.at != nil && !strings.EqualFold(name, "utc offset") {
		name = rest
	}
	name = lettersOf(strings.TrimSuffix(Header(name), ".keyword"))
	if strings.HasSuffix(name, "redirection") || name == "tos" { // IP's type of service is no plural of "to"
		return otherField
	}
	if strings.Contains(name, "direction") { // Any word may come before this one.
		name = name[strings.LastIndex(name, "direction"):]
	}
	for _, f := range fieldNames {
		if f.pattern().MatchString(name) {
			return f.field
		}
	}
	return otherField
}
