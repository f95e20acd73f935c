package reading

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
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
	alert    bool   // a rule matched the packet, which either end may have sent
}

func flagsOfLetters(letters string) (f tcpFlags) {
	for i, letter := range "FSRPA" {
		if strings.ContainsRune(letters, letter) {
			f |= 1 << i
		}
	}
	return f
}

var (
	// tcpdumpFlags also matches "Flags [.]" after Refang has taken its brackets.
	tcpdumpFlags = regexp.MustCompile(`Flags(?: \[([FSRPUEW.]+)\]|(\.)(?:,|$))`)
	flowFlags    = regexp.MustCompile(`(?:^|[\s,;|"])((?:[C.][E.])?[U.][A.][P.][R.][S.][F.])(?:$|[\s,;|"])`)
	// flagWord leaves out netfilter's ACK=7, which is a sequence number.
	flagWord = regexp.MustCompile(`\b(?:(?i:(syn|rst)[ ,/_+-]{0,2}ack)|(FIN|SYN|RST|PSH|ACK))\b=?`)
	// flagsAfterPorts matches both ports, the size and the flags in a firewall's line without names.
	flagsAfterPorts = regexp.MustCompile(`(?:[ ,]\d+){3}[ ,]([FSRPAUEW]{1,6})(?:$|[ ,])`)
	flagLetters     = regexp.MustCompile(`^[FSRPAUEWC*-]{1,9}$`)

	icmpAnswer = regexp.MustCompile(`(?i)\bicmp.*(?:echo.reply|unreachable|time.exceeded|packet.too.big)`)
	// icmpTypeInText matches a type by its name, and as Cisco's IOS and nfdump write it with its code.
	icmpTypeInText = regexp.MustCompile(`(?i)\bicmp.*?(?:\btype[ =:]+(\d+)|\((\d+)/\d+\)|[:.]0 +-> +\S+[:.](\d+)\.\d+(?:\s|$))`)
)

// flagsInText returns the flags in the forms that need no name to be recognised.
func flagsInText(text string) (f tcpFlags) {
	if m := tcpdumpFlags.FindStringSubmatch(text); m != nil {
		return flagsOfLetters(strings.ReplaceAll(m[1]+m[2], ".", "A"))
	}
	if m := flowFlags.FindStringSubmatch(text); m != nil && strings.Trim(m[1], ".") != "" {
		// A flow has the flags of all its packets, so the client's has SYN and ACK too.
		if f = flagsOfLetters(m[1]); f&ack != 0 {
			f &^= syn
		}
		return f
	}
	for _, m := range flagWord.FindAllStringSubmatch(text, -1) {
		if m[1] != "" {
			f |= flagsOfLetters(strings.ToUpper(m[1][:1])) | ack
		} else if !strings.HasSuffix(m[0], "=") {
			f |= flagsOfLetters(m[2][:1])
		}
	}
	return f
}

// set gives a value to one of the fields about the packet, and reports whether it was of use.
func (p *packet) set(f field, value string) (used bool) {
	n, err := strconv.ParseUint(value, 0, 12)
	switch flags := flagsInText(strings.ToUpper(value)); {
	case f == icmpTypeField && err == nil:
		p.icmpType = strconv.Itoa(int(n))
	case f == icmpTypeField:
		return false
	case f == tcpFlagsField && err == nil: // Other flags than TCP's are numbers too.
		p.flags |= tcpFlags(n) & (fin | syn | rst | psh | ack)
	case flags != 0:
		p.flags |= flags
	case flagLetters.MatchString(value):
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
	p.alert = strings.Contains(text, "[**]")
	if !strings.Contains(strings.ToLower(text), "icmp") {
		return
	}
	p.answer = p.answer || icmpAnswer.MatchString(text)
	if m := icmpTypeInText.FindStringSubmatch(text); m != nil && p.icmpType == "" {
		p.icmpType = m[1] + m[2] + m[3]
	}
}

// isAnswer reports whether a row of a record shows an answer. It must see the rows in their order.
func (j *judge) isAnswer(p packet, row *Row) bool {
	switch {
	case p.answer, p.flags == syn|ack:
		return true
	case strings.Contains(row.Protocol, "ICMP") && strings.Contains(row.Source+row.Target, ":"):
		return slices.Contains([]string{"1", "2", "3", "4", "129"}, p.icmpType)
	case strings.Contains(row.Protocol, "ICMP"):
		return slices.Contains([]string{"0", "3", "4", "5", "11", "12", "14"}, p.icmpType)
	case p.alert && p.flags == 0 && row.Protocol == "TCP":
		return 0 < row.SourcePort && row.SourcePort < firstClientPort && row.TargetPort >= firstClientPort
	case p.flags == syn:
		j.opened[flowOf(row.TrafficRow)] = true
	}
	if p.flags&(ack|rst) == 0 || j.opened[flowOf(row.TrafficRow)] {
		return false
	}
	// Both ends send the later packets of a connection. The one with the lower port is the server.
	if row.SourcePort == 0 {
		return p.flags&rst != 0 && row.TargetPort == 0 || row.TargetPort >= firstClientPort
	}
	return row.SourcePort < row.TargetPort && (p.flags&rst != 0 || row.SourcePort < firstClientPort)
}
