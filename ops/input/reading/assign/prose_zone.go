package assign

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file reads what sentences say about the clock. It does not list the ways to name a zone. It
// lists the words that name none, and whatever else such a sentence says is a zone, or unread.

const (
	zoneWords  = "timezone zeitzone horaire horaria"
	clockWords = "clock clocks uhren horloges relojes"
	timeWords  = "time times timestamp timestamps zeiten zeitangaben uhrzeiten zeitstempel heures horas"
	linkWords  = "is are ist sind est sont es son"
	// quietWords say nothing about a zone.
	quietWords = zoneWords + " " + clockWords + " " + timeWords + " " + linkWords + " zone zona fuseau a an the our your " +
		"my its their this that these which what same all every each of in on at to by with as be been has have was were " +
		"please note show shows shown use uses run runs set given listed included below above here follows following " +
		"log logs logged line lines server system event source offset utc gmt approximate accurate correct exact " +
		"synchronised synchronized synced ntp alle die der unsere unserer la le les de en las"
)

var (
	clauseEnd = lazy.Regexp(`[.,;!?](?: |$)| (?:and|und|et) `)
	// bothSeasons matches the zone of central Europe with and without its summer time.
	bothSeasons = lazy.Regexp(`CE\(S\)T|ME\(S\)Z|CES?T ?/ ?CES?T|MES?Z ?/ ?MES?Z`)
	// relativeToUTC matches a mention of UTC that may say how the zone differs from it.
	relativeToUTC = lazy.Regexp(`(?i)\b(?:(?:hours?|stunden?|heures?|horas?)((?: \pL+){1,3})|(ahead of|behind|not|not in)) (?:utc|gmt)\b`)
	// nameInBrackets matches the name in "Time (Eastern)", but no pattern such as "(YYYY-MM-DD)".
	nameInBrackets = lazy.Regexp(`[(\[](\p{Lu}\p{Ll}{2,}(?: \p{Lu}\p{Ll}+)*?)(?: [Tt]ime)?[)\]]`)
)

// maxPlaces limits the names that one text has looked up in the time zone database.
const maxPlaces = 64

func (d *reader) placeNamed(city string) *time.Location {
	if d.places++; d.places > maxPlaces {
		return nil
	}
	return values.PlaceNamed(city)
}

// readZoneInWords reads a zone such as "Warsaw time" in a line without its times, and keeps one
// that it does not know as unread. It reports whether the line can name no further zone.
func (d *reader) readZoneInWords(text string) (done bool) {
	if !values.ContainsFold(text, "zon", "hor", "time", "zeit", "clock", "uhren", "heures", "relojes", "utc", "gmt") {
		return false
	} else if name := bothSeasons().FindString(text); name != "" && d.places < maxPlaces {
		d.addZone(values.Zone{Text: name, At: d.placeNamed("Berlin")})
		return true
	}
	if z := values.ZoneInText(text); z.At != nil {
		m := relativeToUTC().FindStringSubmatch(text)
		if m == nil || !values.HasWord("UTC GMT", strings.ToUpper(z.Text)) ||
			!slices.ContainsFunc(strings.Fields(m[1]+m[2]), func(word string) bool { return !isQuiet(word) }) {
			return false
		}
		d.Prose.UnreadZone = cmp.Or(d.Prose.UnreadZone, m[0])
		return true
	}
	const mostClauses = 64
	for _, clause := range clauseEnd().Split(text, mostClauses) {
		words := strings.FieldsFunc(clause, func(r rune) bool { return !values.IsLetter(r) })
		for i := range words {
			m := mentionOfClock(words, i)
			if m.name == "" {
				continue
			} else if m.mayBePlace {
				if at := d.placeNamed(m.name); at != nil {
					d.addZone(values.Zone{Text: m.name, At: at})
					return true
				}
			}
			// A line that begins with its time is a log's, and speaks of clocks for other reasons.
			if m.ofZone || m.ofClock && text[0] != values.Filler {
				d.Prose.UnreadZone = cmp.Or(d.Prose.UnreadZone, m.name)
			}
		}
	}
	return false
}

// readZoneInName reads what the name of a time says about its zone in words, as in "Local Time".
func (d *reader) readZoneInName(name string) {
	m := nameInBrackets().FindStringSubmatch(name)
	if z, _ := values.ZoneOfName(name); z.Text != "" ||
		!values.ContainsFold(name, "local") && (m == nil || isQuiet(m[1]) || field.Named(m[1]) != field.Other) {
		return
	}
	if m != nil {
		if at := d.placeNamed(m[1]); at != nil {
			d.addZone(values.Zone{Text: m[1], At: at})
			return
		}
	}
	d.Prose.UnreadZone = cmp.Or(d.Prose.UnreadZone, name)
}

// readZoneInFields reads a zone under a name that firewalls use for other things, and notes a time
// that is called local.
func (d *reader) readZoneInFields(v *split.Record) {
	for i, m := range v.Fields {
		switch isZone := m.Key == "zone" && m.Value != "" && values.IsZone(m.Value); {
		case isZone && strings.Contains(m.Value, "/"):
			v.Fields[i].Kind = field.Zone
		case isZone: // A firewall may have a zone called WEST.
			d.Prose.UnreadZone = cmp.Or(d.Prose.UnreadZone, m.Value)
		case m.Kind == field.First && !v.Table && strings.Contains(m.Key, "local"):
			d.readZoneInName(m.Name)
		}
	}
}

// clockMention is what a clause says beside a word such as "time".
type clockMention struct {
	name       string // the words that are not quiet
	ofZone     bool   // the clause speaks of a time zone
	ofClock    bool   // it says what the clock shows
	mayBePlace bool   // a city of this name would be the zone
}

func isQuiet(word string) bool { return values.HasWord(quietWords, strings.ToLower(word)) }

// mentionOfClock returns what stands before or after the word at index i, if that is about time.
func mentionOfClock(words []string, i int) (m clockMention) {
	const longest = 12 // words of a name
	is := func(list string, at int) bool {
		return 0 <= at && at < len(words) && values.HasWord(list, strings.ToLower(words[at]))
	}
	isCapital := func(at int) bool { return words[at] != strings.ToLower(words[at]) }
	m.ofZone = is(zoneWords, i) || is("time", i) && is("zone", i+1)
	if m.ofZone || is("time", i) { // as in "show Central European Time"
		from := i
		for from > max(i-longest, 0) && (isCapital(from-1) || is("local", from-1)) && !isQuiet(words[from-1]) {
			from--
		}
		if from < i {
			m.name, m.mayBePlace = strings.Join(words[from:i], " "), true
			if from+1 < i && is("local", i-1) {
				m.name = strings.Join(words[from:i-1], " ")
			}
			// At the start of a sentence, any word has a capital.
			m.ofClock = is("local", i-1) || from > 0 && !isCapital(from-1) && field.Named(m.name+" time") == field.Other
			return m
		}
	}
	m.ofClock = is(clockWords, i) || is(timeWords, i) && (is(linkWords, i+1) || i < 2 && !is("time timestamp", i))
	if m.ofZone || m.ofClock { // as in "times are local"
		from, to := i+1, min(len(words), i+1+longest)
		for from < to && isQuiet(words[from]) {
			from++
		}
		for from < to && isQuiet(words[to-1]) {
			to--
		}
		m.name, m.mayBePlace = strings.Join(words[from:to], " "), m.ofZone
	}
	return m
}
