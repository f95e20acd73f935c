package reading

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
)

// This file decides, for every layout, whether a packet answers one in the other direction.

// tcpFlags has the bits of TCP's header.
type tcpFlags uint8

const (
	fin tcpFlags = 1 << iota
	syn
	rst
	psh
	ack
)

// packet is what a record says about the kind of its packet.
type packet struct {
	flags    tcpFlags
	icmpType string // in decimal; it counts only if the protocol is ICMP
	answer   bool   // the record says so in words
	alert    bool   // either end may have sent the packet, as when a rule has matched it
	oriented bool   // the record says which end is the client, or the attacker

	history, state string // Zeek's, which count only if the protocol is TCP
}

func flagsOfLetters(letters string) (f tcpFlags) {
	for i, letter := range "FSRPA" {
		if strings.ContainsRune(letters, letter) {
			f |= 1 << i
		}
	}
	return f
}

const zeekStates = `S[0-3FH]|REJ|RST[OR]|RSTOS0|RSTRH|SHR|OTH`

var (
	// tcpdumpFlags also matches "Flags [.]" after Refang has taken its brackets.
	tcpdumpFlags = lazy.Regexp(`Flags(?: \[([FSRPUEW.]+)\]|(\.)(?:,|$))`)
	flowFlags    = anchored(`(?:[C.][E.])?[U.][A.][P.][R.][S.][F.]`)
	flagLetters  = lazy.Regexp(`^[FSRPAUEWC*-]{1,9}$`)

	zeekHistory = anchored(`[ShHaAdDfFrRcCgGtTwWiIqQxXs^]+`)
	zeekState   = anchored(zeekStates)

	icmpAnswer = lazy.Regexp(`(?i)\bicmp.*(?:echo.reply|unreachable|time.exceeded|packet.too.big)`)
	// icmpTypeInText matches a type by its name, and as Cisco's IOS and nfdump write it with its code.
	icmpTypeInText = lazy.Regexp(`(?i)\bicmp.*?(?:\btype[ =:]+(\d+)|\((\d+)/\d+\)|[:.]0 +-> +\S+[:.](\d+)\.\d+(?:\s|$))`)
)

// flagsInText returns the flags in the forms that need no name to be recognised.
func flagsInText(text string) (f tcpFlags) {
	if m := tcpdumpFlags().FindStringSubmatch(text); m != nil {
		return flagsOfLetters(strings.ReplaceAll(m[1]+m[2], ".", "A"))
	}
	previous := ""
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r > 'z' || !isAlphanumeric(byte(r)) && r != '.' && r != '=' }) {
		switch bare := strings.Trim(word[strings.IndexByte(word, '=')+1:], "."); {
		case bare == "" || isDigit(bare[0]):
		case (len(word) == 6 || len(word) == 8) && flowFlags().MatchString(word):
			// A flow has the flags of all its packets, so the client's has SYN and ACK too.
			if f = flagsOfLetters(word); f&ack != 0 {
				f &^= syn
			}
			return f
		case len(bare) == 6 && hasPrefixFold(bare, "synack", "rstack"):
			f |= flagsOfLetters(strings.ToUpper(bare[:1])) | ack
		case len(previous) == 3 && strings.EqualFold(bare, "ack") && hasPrefixFold(previous, "syn", "rst"):
			f |= flagsOfLetters(strings.ToUpper(previous[:1])) | ack
		case len(bare) == 3 && hasWord("FIN SYN RST PSH ACK", bare): // Netfilter's ACK=7 is a number.
			f |= flagsOfLetters(bare[:1])
		}
		previous = word[strings.IndexByte(word, '=')+1:]
	}
	return f
}

// set gives a value to one of the fields about the packet, and reports whether it was of use.
func (p *packet) set(f field, value string) (used bool) {
	n, err := strconv.ParseUint(value, 0, 12)
	switch flags := flagsInText(strings.ToUpper(value)); {
	case f == icmpTypeField && err == nil:
		p.icmpType = strconv.Itoa(int(n))
	case f == icmpTypeField && containsFold(value, "reply", "unreach", "timex", "needfrag"): // pf's words
		p.answer = true
	case f == historyField && zeekHistory().MatchString(value):
		p.history = value
	case f == stateField && zeekState().MatchString(value):
		p.state = value
	case f == icmpTypeField, f == historyField, f == stateField:
		return false
	case f == tcpFlagsField && err == nil: // Other flags than TCP's are numbers too.
		p.flags |= tcpFlags(n) & (fin | syn | rst | psh | ack)
	case flags != 0:
		p.flags |= flags
	case flagLetters().MatchString(value):
		p.flags |= flagsOfLetters(value)
	default:
		return false
	}
	return true
}

// readText adds what the whole text of a record shows, and its named fields have not.
func (p *packet) readText(text string) {
	if p.flags == 0 {
		p.flags = flagsInText(text)
	}
	p.alert = p.alert || strings.Contains(text, "[**]")
	if !strings.Contains(strings.ToLower(text), "icmp") {
		return
	}
	p.answer = p.answer || containsFold(text, "reply", "unreach", "exceeded", "big") && icmpAnswer().MatchString(text)
	if m := icmpTypeInText().FindStringSubmatch(text); m != nil && p.icmpType == "" {
		p.icmpType = m[1] + m[2] + m[3]
	}
}

// flagsOfOriginator returns the flags with which a connection began for Zeek. It calls the sender
// of the first packet that it sees the originator, and writes that end's letters as capitals.
func (p packet) flagsOfOriginator() tcpFlags {
	switch letters := strings.TrimLeft(p.history, "^"); {
	case strings.Contains(letters, "S"):
		return syn
	case strings.Contains(letters, "H"), p.state == "SHR", p.state == "RSTRH",
		strings.HasPrefix(letters, "h") && strings.ToLower(letters) == letters:
		return syn | ack // If only the responder has sent, the originator's address may be forged.
	case strings.HasPrefix(letters, "R"), letters == "" && p.state == "RSTOS0":
		return rst
	case letters != "", p.state == "OTH":
		return ack
	}
	return 0
}

// typedRow matches a row as the help writes it. Its arrow is its author's word, as scripts expect.
var typedRow = lazy.Regexp(`(?i)^[\d\s:.+/TZ-]*TCP \S+ -> \S+(?: x\d+)?\s*$`)

// isAnswer reports whether a row of a record shows an answer. It must see the rows in their order.
func (j *judge) isAnswer(r *record, row *Row) bool {
	p := r.packet
	if row.Protocol == "TCP" || row.Protocol == "" && strings.Trim(p.history, "Dd^") != "" {
		p.flags = cmp.Or(p.flagsOfOriginator(), p.flags)
	}
	flow := flowOf(row.TrafficRow)
	if p.flags == syn || r.connection != "" && len(r.plain) == 0 {
		j.opened[flow] = true
	}
	// Any log may hold packets of both directions, but it takes ports far apart to suspect that.
	if !p.oriented && !j.opened[flow] && r.exact == nil && r.byFormat == nil && !typedRow().MatchString(r.text) {
		p.alert = p.alert || row.SourcePort < firstUserPort || row.TargetPort >= firstEphemeralPort
	}
	return p.isAnswer(row.TrafficRow, j.opened[flow])
}

// portRank is the higher, the more likely a port is a client's.
func portRank(port uint16) int {
	switch {
	case port < firstUserPort:
		return 0
	case port < firstClientPort:
		return 1
	}
	return 2
}

// Packet is what a feed or a report says about the kind of a packet, as it writes it.
type Packet struct {
	Flags, ICMPType string
	// Alert is set for an alert of Suricata, which may have a Direction, and the Client of its
	// flow.
	Alert             bool
	Direction, Client string
}

// IsAnswer reports whether the packet answers one in the other direction.
func (p Packet) IsAnswer(protocol string, e Ends) bool {
	var read packet
	if p.Flags != "" {
		read.set(tcpFlagsField, p.Flags)
	}
	if p.ICMPType != "" {
		read.set(icmpTypeField, p.ICMPType)
	}
	if p.Alert {
		read.setAlert(p.Direction, p.Client, e)
	}
	row := hotline.TrafficRow{Protocol: protocol, SourcePort: e.FromPort, TargetPort: e.ToPort}
	if read.icmpType != "" {
		row.Protocol, row.Source = cmp.Or(protocol, "ICMP"), e.From.String()
	}
	return read.isAnswer(row, false)
}

// setAlert notes which end sent the packet of an alert of Suricata. Older versions write no
// direction, and still older ones no client of the flow.
func (p *packet) setAlert(direction, client string, e Ends) {
	if direction != "" {
		p.answer = direction == "to_client"
	} else if addr, ok := Address(client); ok {
		p.answer = addr == e.To && addr != e.From
	} else {
		p.alert = true
	}
}

// isAnswer is the one rule on answers. opened tells that the row's source began the connection.
func (p packet) isAnswer(row hotline.TrafficRow, opened bool) bool {
	switch {
	case p.answer, p.flags == syn|ack:
		return true
	case strings.Contains(row.Protocol, "ICMP") && strings.Contains(row.Source+row.Target, ":"):
		return slices.Contains([]string{"1", "2", "3", "4", "129"}, p.icmpType)
	case strings.Contains(row.Protocol, "ICMP"):
		return slices.Contains([]string{"0", "3", "4", "5", "11", "12", "14"}, p.icmpType)
	case p.alert && p.flags == 0 && row.Protocol == "TCP":
		return 0 < row.SourcePort && row.SourcePort < firstClientPort && row.TargetPort >= firstClientPort
	}
	if p.flags&(ack|rst) == 0 || opened {
		return false
	}
	// Both ends send the later packets of a connection. The one with the lower port is the server.
	if row.SourcePort == 0 {
		return p.flags&rst != 0 && row.TargetPort == 0 || row.TargetPort >= firstClientPort
	}
	return row.SourcePort < row.TargetPort && (p.flags&rst != 0 || row.SourcePort < firstClientPort)
}
