package field

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

// This file has the one rule on whether a packet answers one in the other direction.

// Bits has the bits of TCP's header.
type Bits uint8

const (
	FIN Bits = 1 << iota
	SYN
	RST
	PSH
	ACK
)

// Packet is what a record says about the kind of its packet.
type Packet struct {
	Flags    Bits
	ICMPType string // in decimal; it counts only if the protocol is ICMP
	Answer   bool   // the record says so in words
	Alert    bool   // either end may have sent the packet, as when a rule has matched it
	Oriented bool   // the record says which end is the client, or the attacker

	History, state string // Zeek's, which count only if the protocol is TCP
}

func flagsOfLetters(letters string) (f Bits) {
	for i, letter := range "FSRPA" {
		if strings.ContainsRune(letters, letter) {
			f |= 1 << i
		}
	}
	return f
}

const zeekStates = `S[0-3FH]|REJ|RST[OR]|RSTOS0|RSTRH|SHR|OTH`

var (
	// tcpdumpFlags also matches "Flags [.]" after ipaddr.Refang has taken its brackets.
	tcpdumpFlags = lazy.Regexp(`Flags(?: \[([FSRPUEW.]+)\]|(\.)(?:,|$))`)
	flowFlags    = values.Anchored(`(?:[C.][E.])?[U.][A.][P.][R.][S.][F.]`)
	flagLetters  = lazy.Regexp(`^[FSRPAUEWC*-]{1,9}$`)

	zeekHistory = values.Anchored(`[ShHaAdDfFrRcCgGtTwWiIqQxXs^]+`)
	zeekState   = values.Anchored(zeekStates)

	icmpAnswer = lazy.Regexp(`(?i)\bicmp.*(?:echo.reply|unreachable|time.exceeded|packet.too.big)`)
	// icmpTypeInText matches a type by its name, and as Cisco's IOS and nfdump write it with its
	// code.
	icmpTypeInText = lazy.Regexp(`(?i)\bicmp.*?(?:\btype[ =:]+(\d+)|\((\d+)/\d+\)|[:.]0 +-> +\S+[:.](\d+)\.\d+(?:\s|$))`)
)

// flagsInText returns the flags in the forms that need no name to be recognised.
func flagsInText(text string) (f Bits) {
	if m := tcpdumpFlags().FindStringSubmatch(text); m != nil {
		return flagsOfLetters(strings.ReplaceAll(m[1]+m[2], ".", "A"))
	}
	previous := ""
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r > 'z' || !values.IsAlphanumeric(byte(r)) && r != '.' && r != '=' }) {
		switch bare := strings.Trim(word[strings.IndexByte(word, '=')+1:], "."); {
		case bare == "" || values.IsDigit(bare[0]):
		case (len(word) == 6 || len(word) == 8) && flowFlags().MatchString(word):
			// A flow has the flags of all its packets, so the client's has SYN and ACK too.
			if f = flagsOfLetters(word); f&ACK != 0 {
				f &^= SYN
			}
			return f
		case len(bare) == 6 && values.HasPrefixFold(bare, "synack", "rstack"):
			f |= flagsOfLetters(strings.ToUpper(bare[:1])) | ACK
		case len(previous) == 3 && strings.EqualFold(bare, "ack") && values.HasPrefixFold(previous, "syn", "rst"):
			f |= flagsOfLetters(strings.ToUpper(previous[:1])) | ACK
		case len(bare) == 3 && values.HasWord("FIN SYN RST PSH ACK", bare): // Netfilter's ACK=7 is a number.
			f |= flagsOfLetters(bare[:1])
		}
		previous = word[strings.IndexByte(word, '=')+1:]
	}
	return f
}

// Set gives a value to one of the fields about the packet, and reports whether it was of use.
func (p *Packet) Set(f Kind, value string) (used bool) {
	n, err := strconv.ParseUint(value, 0, 12)
	switch flags := flagsInText(strings.ToUpper(value)); {
	case f == ICMPType && err == nil:
		p.ICMPType = strconv.Itoa(int(n))
	case f == ICMPType && values.ContainsFold(value, "reply", "unreach", "timex", "needfrag"): // pf's words
		p.Answer = true
	case f == History && zeekHistory().MatchString(value):
		p.History = value
	case f == State && zeekState().MatchString(value):
		p.state = value
	case f == ICMPType, f == History, f == State:
		return false
	case f == TCPFlags && err == nil: // Other flags than TCP's are numbers too.
		p.Flags |= Bits(n) & (FIN | SYN | RST | PSH | ACK)
	case flags != 0:
		p.Flags |= flags
	case flagLetters().MatchString(value):
		p.Flags |= flagsOfLetters(value)
	default:
		return false
	}
	return true
}

// ReadText adds what the whole text of a record shows, and its named fields have not.
func (p *Packet) ReadText(text string) {
	if p.Flags == 0 {
		p.Flags = flagsInText(text)
	}
	p.Alert = p.Alert || strings.Contains(text, "[**]")
	if !strings.Contains(strings.ToLower(text), "icmp") {
		return
	}
	p.Answer = p.Answer || values.ContainsFold(text, "reply", "unreach", "exceeded", "big") && icmpAnswer().MatchString(text)
	if m := icmpTypeInText().FindStringSubmatch(text); m != nil && p.ICMPType == "" {
		p.ICMPType = m[1] + m[2] + m[3]
	}
}

// FlagsOfOriginator returns the flags with which a connection began for Zeek. It calls the sender
// of the first packet that it sees the originator, and writes that end's letters as capitals.
func (p Packet) FlagsOfOriginator() Bits {
	switch letters := strings.TrimLeft(p.History, "^"); {
	case strings.Contains(letters, "S"):
		return SYN
	case strings.Contains(letters, "H"), p.state == "SHR", p.state == "RSTRH",
		strings.HasPrefix(letters, "h") && strings.ToLower(letters) == letters:
		return SYN | ACK // If only the responder has sent, the originator's address may be forged.
	case strings.HasPrefix(letters, "R"), letters == "" && p.state == "RSTOS0":
		return RST
	case letters != "", p.state == "OTH":
		return ACK
	}
	return 0
}

// IsAnswer is the one rule on answers. opened tells that the row's source began the connection.
func (p Packet) IsAnswer(row hotline.TrafficRow, opened bool) bool {
	switch {
	case p.Answer, p.Flags == SYN|ACK:
		return true
	case strings.Contains(row.Protocol, "ICMP") && strings.Contains(row.Source+row.Target, ":"):
		return slices.Contains([]string{"1", "2", "3", "4", "129"}, p.ICMPType)
	case strings.Contains(row.Protocol, "ICMP"):
		return slices.Contains([]string{"0", "3", "4", "5", "11", "12", "14"}, p.ICMPType)
	case p.Alert && p.Flags == 0 && row.Protocol == "TCP":
		return 0 < row.SourcePort && row.SourcePort < values.FirstClientPort && row.TargetPort >= values.FirstClientPort
	}
	if p.Flags&(ACK|RST) == 0 || opened {
		return false
	}
	// Both ends send the later packets of a connection. The one with the lower port is the server.
	if row.SourcePort == 0 {
		return p.Flags&RST != 0 && row.TargetPort == 0 || row.TargetPort >= values.FirstClientPort
	}
	return row.SourcePort < row.TargetPort && (p.Flags&RST != 0 || row.SourcePort < values.FirstClientPort)
}
