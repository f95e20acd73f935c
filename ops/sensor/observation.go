package sensor

import (
	"fmt"
	"net/netip"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline"
)

// remark is a bit set of caveats about a hit. Each becomes one note for the operator.
type remark uint

const (
	remarkReflector remark = 1 << iota
	remarkInfected
	remarkExposure
	remarkOther
	remarkRoles
	remarkOpposed
	remarkFlows
	remarkNoTerritory
	remarkPrivateFrom
	remarkPrivateTo
	remarkNobody
	remarkNoAttacker
	remarkListed
	remarkAlsoListed
	remarkNoOffset
	remarkZone
	remarkReported
	remarkShifted
	remarkBlocked
	remarkInexact
	remarkUndated
	remarkMarking
	remarkSignatures
	remarkHigh // remarkHigh to remarkCritical give the severity of the rules that matched.
	remarkMedium
	remarkLow
	remarkCritical
	remarkNoSeconds
)

// NoteUnknownMarking is the note of a hit whose report may be more restricted than its label says.
const NoteUnknownMarking = "the report refers to a marking that it does not define: ask its author before you share it"

// remarkTexts lists the notes by importance. A hit gets the first hotline.MaxHitNotes that apply.
var remarkTexts = []struct {
	flag remark
	text string
}{
	{remarkMarking, NoteUnknownMarking},
	{remarkReflector, "abused reflectors: these services answered requests with a forged sender; the attacker is not known"},
	{remarkInfected, "an infected host called its controller or a sinkhole: the called address is not attacked"},
	{remarkExposure, "an exposure notice: a service could be abused; no abuse is reported"},
	{remarkOther, "reported misuse that is no attack by this source"},
	{remarkRoles, "direction unconfirmed: the sensor names the sender of the packet, not the attacker"},
	{remarkOpposed, "two rules name opposite attackers for one packet: sender and addressee of the packet are given instead"},
	{remarkFlows, "flow records show connections and answers, not their content"},
	{remarkNoTerritory, "no territory is configured: the direction cannot be told"},
	{remarkPrivateFrom, "the source is a private address: only the declared location of the sensor tells its side of the border"},
	{remarkPrivateTo, "a destination is a private address: only the declared location of the sensor tells its side of the border"},
	{remarkNobody, "the report names no destination"},
	{remarkNoAttacker, "the report names no attacker: 0.0.0.0 stands for an unknown address"},
	{remarkListed, "only address lists name this source: no rule saw an attack"},
	{remarkAlsoListed, "the source also stands on an address list, which alone shows no attack"},
	{remarkNoOffset, "the sensor wrote times without an offset: they are read as UTC"},
	{remarkZone, "the sensor wrote times without an offset: they are read in the zone that was given for its machine"},
	{remarkNoSeconds, "the times have no seconds, as after saving by a spreadsheet: the original file has them"},
	{remarkReported, "the report gives no time of the attack: this is the time of the observation"},
	{remarkUndated, "the report gives no time at all: this is the day on which it was read"},
	{remarkShifted, "the exporter's times were wrong by 2^32 ms: they are corrected by the times of the collector"},
	{remarkBlocked, "the sensor reports that it blocked at least one of these packets"},
	{remarkSignatures, "more rules or reports matched than are listed: the feed has all of them"},
	{remarkInexact, "totals are lower bounds: more addresses or ports took part"},
}

// natureRemarks are the remarks for hits that are no attacks.
var natureRemarks = map[hotline.HitNature]remark{
	hotline.HitReflector: remarkReflector, hotline.HitInfected: remarkInfected, hotline.HitExposure: remarkExposure,
	hotline.HitOther: remarkOther,
}

// observation is one validated line or record, in a form common to all sensors. A missing address
// is the zero value.
type observation struct {
	at         time.Time
	flow       uint64
	sensor     string
	from, to   netip.Addr
	sender     netip.Addr
	addressee  netip.Addr
	fromPort   uint16 // port of the packet's sender
	sourcePort uint16 // port of the address in from, the presumed attacker
	port       uint16
	destPort   uint16 // port of the packet's addressee; only Suricata's lines need it
	named      bool
	listed     bool
	nature     hotline.HitNature
	measure    measure
	protocol   string
	signature  string
	family     string
	label      string    // TLP label of a report
	hint       [2]string // countries of the source and the target, as the feed reports them
	remarks    remark
}

// measure selects what is counted against a threshold to make a hit.
type measure uint8

const (
	measureEvents  measure = iota // counts events against Options.Threshold
	measureTargets                // counts targets against Options.Sweep
	measureSources                // counts sources against Options.Reflectors
	measureParty                  // counts a party's events against Options.PartyThreshold
)

// hasWordPrefix reports whether text starts with one of the entries as whole words, ignoring case
// and repeated spaces.
func hasWordPrefix(text string, lists []string) bool {
	if strings.Contains(text, "  ") {
		text = strings.Join(strings.Fields(text), " ")
	}
	for _, name := range lists {
		if len(text) < len(name) || !strings.EqualFold(text[:len(name)], name) {
			continue
		}
		if len(text) == len(name) || text[len(name)] == ' ' {
			return true
		}
	}
	return false
}

// containsAnyFold reports whether text holds one of the words, which are in lower case.
func containsAnyFold(text string, words ...string) bool {
	text = strings.ToLower(text)
	for _, w := range words {
		if strings.Contains(text, w) {
			return true
		}
	}
	return false
}

func parseAddress(member, text string) (netip.Addr, error) {
	addr, err := netip.ParseAddr(text)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("%s %q is not an address", member, sanitizeForDisplay(text, hotline.MaxHitName))
	}
	return addr.Unmap().WithZone(""), nil
}

// sanitizeForDisplay makes text from a feed, which an attacker may control, safe to show. It
// replaces unprintable characters with "?" and truncates the text to bound bytes at a character
// boundary.
func sanitizeForDisplay(text string, bound int) string {
	if len(text) <= bound && isPlainASCII(text) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if r == utf8.RuneError || !unicode.IsPrint(r) {
			r = '?'
		}
		if b.Len()+utf8.RuneLen(r) > bound {
			break
		}
		b.WriteRune(r)
	}
	return strings.TrimSpace(b.String())
}

// isPlainASCII reports whether text is printable ASCII without a blank at either end.
func isPlainASCII(text string) bool {
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return false
		}
	}
	return text == "" || (text[0] != ' ' && text[len(text)-1] != ' ')
}
