package assign

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/internal/reading/internal/field"
	"example.org/hotline/ops/internal/reading/internal/scan"
	"example.org/hotline/ops/internal/reading/internal/split"
	"example.org/hotline/ops/internal/reading/internal/values"
)

// ReadText keeps what a line without a row says about the rows.
func (d *reader) readText(line string) {
	d.heading = field.Other
	d.Skip(d.line)
	d.Prose.Way |= field.WaysInText(line)
	text := d.NoteUnusedAddresses(line)
	if strings.Contains(text, "/") && strings.Contains(text, ".") {
		text = link().ReplaceAllString(text, " ")
	}
	stamps, rest, _ := values.FindStamps(text) // A sentence may hold anything.
	if len(stamps) == 0 && d.Prose.UnreadDate == "" {
		d.Prose.UnreadDate = values.UnreadDayIn(rest)
	}
	if !d.readZoneInWords(rest) {
		if z := values.ZoneInText(rest); z.Text != "" {
			d.addZone(z)
		}
	}
	var r field.Facts
	r.AddStamps(text, stamps)
	d.keepStamps(&r, d.line)
}

var link = lazy.Regexp(`(?:://|\.\pL+/)\S*`)

func (d *reader) keepStamps(r *field.Facts, line int) {
	if !r.First.IsZero() || r.Day.Month != 0 {
		d.addStamp(LineStamp{Line: line, First: r.First, Last: r.Last, Day: values.Stamp{Date: cmp.Or(r.First.Date, r.Day)}})
	}
}

func (d *reader) addZone(z values.Zone) { d.Prose.Zones = append(d.Prose.Zones, LineZone{d.line, z}) }

func (d *reader) addStamp(s LineStamp) {
	name, _, isValue := strings.Cut(d.Lines[s.Line-1], ": ")
	s.OfOther = isValue && s.Day.Year != 0 && strings.Count(name, " ") <= 2 && field.Named(name) != field.First
	d.Prose.Stamps = append(d.Prose.Stamps, s)
}

// readAside lists the addresses in lines that can hold no record.
func (d *reader) readAside(p split.Part) {
	if p.Shape == split.MailHeader {
		d.readTimeOfSending(p.Text)
	}
	for line := p.Line; line <= p.Last; line++ {
		d.NoteUnusedAddresses(d.Lines[line-1])
		d.Skip(line)
		d.Asides[line] = true
	}
}

// readTimeOfSending keeps the time in a header, which is not the time of the attack but limits it.
func (d *reader) readTimeOfSending(header string) {
	_, rest := values.FindAddresses(header)
	if stamps, _, _ := values.FindStamps(rest); len(stamps) > 0 && stamps[0].Year != 0 && !stamps[0].Either &&
		!scan.HasPrefixFold(header, "subject") {
		d.Prose.Sent = stamps[0]
	}
}

var (
	// zonesByName have the name of a zone as their group.
	zonesByName = []lazy.Pattern{
		lazy.Regexp(`(?i:time ?zone|zeitzone|fuseau horaire|zona horaria)(?: is| ist| est| es| of)?[ :=]+` + properName),
		lazy.Regexp(properName + `[ -](?i:time ?zone|zeitzone)`),
		lazy.Regexp(`(?i:time(?:stamp)?s? (?:is|are) (?:in )?(?:our )?)([A-Z][A-Z()/]{2,}[A-Z]|local\b)`),
	}
	// placeBeforeTime counts only with a city, since any word may come before "time".
	placeBeforeTime = lazy.Regexp(properName + ` (?:local )?[Tt]ime\b`)
	// bothSeasons matches the zone of central Europe with and without its summer time.
	bothSeasons = lazy.Regexp(`CE\(S\)T|ME\(S\)Z|CES?T ?/ ?CES?T|MES?Z ?/ ?MES?Z`)
)

const (
	properName = `(\p{Lu}\pL+(?:[ /]\p{Lu}\pL+)?)`
	// notZones may stand where the name of a zone would.
	notZones = "The A An Our Your My This That Its Local Server System Log Same Which What Note All Event Source Offset"
)

// maxPlaces limits the names that one text has looked up in the time zone database.
const maxPlaces = 64

// readZoneInWords reads a zone such as "Warsaw time", and reports whether it is a known one. It
// keeps any other as unread.
func (d *reader) readZoneInWords(text string) (known bool) {
	if !scan.ContainsFold(text, "zon", "horaire", "time", "zeit") {
		return false
	} else if name := bothSeasons().FindString(text); name != "" && d.places < maxPlaces {
		d.addZone(values.Zone{Text: name, At: values.PlaceNamed("Berlin")})
		d.places++
		return true
	}
	for i, pattern := range append(slices.Clip(zonesByName), placeBeforeTime) {
		m := pattern().FindStringSubmatch(text)
		if m == nil || values.ZoneInText(text).At != nil {
			continue
		}
		name := m[1]
		if first, rest, _ := strings.Cut(name, " "); scan.HasWord(notZones, first) {
			name = rest
		}
		if d.places++; d.places <= maxPlaces {
			if at := values.PlaceNamed(name); at != nil {
				d.addZone(values.Zone{Text: name, At: at})
				return true
			}
		}
		if i < len(zonesByName) && !scan.HasWord(notZones, name) {
			d.Prose.UnreadZone = cmp.Or(d.Prose.UnreadZone, name)
		}
	}
	return false
}
