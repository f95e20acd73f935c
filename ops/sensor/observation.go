package sensor

import (
	"fmt"
	"net/netip"
	"strings"
	"time"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/spelling"
	"example.org/hotline/ops/input/reading/values"
)

// noteFlags is a bit set of caveats about a hit. Each becomes one note for the operator.
type noteFlags uint

const (
	noteReflector noteFlags = 1 << iota
	noteInfected
	noteExposure
	noteOther
	noteRoles
	noteOpposed
	noteFlows
	noteNoTerritory
	notePrivateFrom
	notePrivateTo
	noteNobody
	noteNoAttacker
	noteListed
	noteAlsoListed
	noteNoOffset
	noteZone
	noteReported
	noteShifted
	noteBlocked
	noteInexact
	noteUndated
	noteMarking
	noteSignatures
	noteHigh // noteHigh to noteCritical give the severity of the rules that matched.
	noteMedium
	noteLow
	noteCritical
	noteNoSeconds
	noteUnknownType
	noteAnswer
	noteSampled
)

// NoteUnknownMarking is the note of a hit whose report may be more restricted than its label says.
const NoteUnknownMarking = "the report refers to a marking that it does not define: ask its author before you share it"

// noteTexts lists the notes by importance. A hit gets the first hotline.MaxHitNotes that apply.
var noteTexts = []struct {
	flag noteFlags
	text string
}{
	{noteMarking, NoteUnknownMarking},
	{noteReflector, "abused reflectors: these services answered requests with a forged sender; the attacker is not known"},
	{noteInfected, "an infected host called its controller or a sinkhole: the called address is not attacked"},
	{noteExposure, "an exposure notice: a service could be abused; no abuse is reported"},
	{noteUnknownType, "this type of report is unknown here: look up what it means"},
	{noteOther, "reported misuse that is no attack by this source"},
	{noteAnswer, values.AnswerNote},
	{noteRoles, "direction unconfirmed: the sensor names the sender of the packet, not the attacker"},
	{noteOpposed, "rules suggest opposite attackers for one packet: look at the packet before you act"},
	{noteSampled, "the sensor names only a sample of the targets: more may have been attacked"},
	{noteFlows, "flow records show connections and answers, not their content"},
	{noteNoTerritory, "no territory is configured: the direction cannot be told"},
	{notePrivateFrom, "the source is a private address: only the declared location of the sensor tells its side of the border"},
	{notePrivateTo, "a destination is a private address: only the declared location of the sensor tells its side of the border"},
	{noteNobody, "the report names no destination"},
	{noteNoAttacker, "the report names no attacker: 0.0.0.0 stands for an unknown address"},
	{noteListed, "only address lists name this source: no rule saw an attack"},
	{noteAlsoListed, "the source also stands on an address list, which alone shows no attack"},
	{noteNoOffset, "the sensor wrote times without an offset: they are read as UTC"},
	{noteZone, "the sensor wrote times without an offset: they are read in the zone that was given for its machine"},
	{noteNoSeconds, "the times have no seconds, as after saving by a spreadsheet: the original file has them"},
	{noteReported, "the report gives no time of the attack: this is the time of the observation"},
	{noteUndated, "the report gives no time at all: this is the day on which it was read"},
	{noteShifted, "the exporter's times were wrong by 2^32 ms: they are corrected by the times of the collector"},
	{noteBlocked, "the sensor reports that it blocked at least one of these packets"},
	{noteSignatures, UnlistedRules},
	{noteInexact, "totals are lower bounds: more addresses or ports took part"},
}

// natureNotes maps each kind of hit that is not an attack, such as a reflector or an infected host,
// to the flag for the note that says so.
var natureNotes = map[hotline.HitNature]noteFlags{
	hotline.HitReflector: noteReflector, hotline.HitInfected: noteInfected, hotline.HitExposure: noteExposure,
	hotline.HitOther: noteOther,
}

// observation is one validated line or record, in a form common to all sensors. A missing address
// is the zero value.
type observation struct {
	at         time.Time
	until      time.Time // the end of a report's period, or zero
	flow       uint64
	sensor     string
	from, to   netip.Addr
	sender     netip.Addr
	addressee  netip.Addr
	fromPort   uint16 // port of the packet's sender
	sourcePort uint16 // port of the address in from, the presumed attacker
	port       uint16
	destPort   uint16 // port of the packet's addressee; only Suricata's lines need it
	attempts   uint32 // how many events a report stands for, or 0 if it does not say
	named      bool
	listed     bool
	nature     hotline.HitNature
	measure    measure
	protocol   string
	signature  string
	family     string
	label      string    // TLP label of a report
	hint       [2]string // countries of the source and the target, as the feed reports them
	notes      noteFlags

	moreTargets []netip.Addr // further targets in the same record; each becomes an event

	// A decoder sets these two, and judge acts on them.
	guessed values.Guess
	marks   values.Marks
}

// measure selects what is counted against a threshold to make a hit.
type measure uint8

const (
	measureEvents  measure = iota // counts events against Options.Threshold
	measureTargets                // counts targets against Options.Sweep
	measureSources                // counts sources against Options.Reflectors
	measureParty                  // counts a party's events against Options.PartyThreshold
)

// startsWithAnyPhrase reports whether text starts with one of the phrases as whole words, ignoring
// case and repeated spaces.
func startsWithAnyPhrase(text string, phrases []string) bool {
	if strings.Contains(text, "  ") {
		text = strings.Join(strings.Fields(text), " ")
	}
	for _, phrase := range phrases {
		if len(text) < len(phrase) || !strings.EqualFold(text[:len(phrase)], phrase) {
			continue
		}
		if len(text) == len(phrase) || text[len(phrase)] == ' ' {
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

func parseAddress(fieldName, text string) (netip.Addr, error) {
	addr, err := netip.ParseAddr(text)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("%s %q is not an address", fieldName,
			sanitizeForDisplay(text, hotline.MaxHitName))
	}
	return addr.Unmap().WithZone(""), nil
}

// sanitizeForDisplay makes text from a feed, which an attacker may control, safe to show. It
// replaces with "?" what is not printable in Unicode 15, and truncates the text to bound bytes at a
// character boundary.
func sanitizeForDisplay(text string, bound int) string {
	if len(text) <= bound && isPlainASCII(text) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if r == utf8.RuneError || !spelling.IsPortable(r) {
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
