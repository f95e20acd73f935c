package words

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/sensor"
)

// Formatter turns models into phrases in the reader's language. It knows nothing of widths or
// colours.
type Formatter struct {
	*codebook.Book
	Zone    *time.Location // of the local time shown after UTC; nil for UTC only
	Compact bool           // join party codes as commands take them, without spaces
	Plain   bool           // leave out the protocol's own terms and numbers
	NoAck   bool           // the reader may not acknowledge, so no command for that is shown
	Heading hotline.TLP    // the label under which the phrases stand, if the screen has one
	Times   TimeStyle      // how the screen writes a time inside a phrase
	Now     hotline.Time   // tells [ShortTimes] which day is today
}

// PreSigningCautions returns the warnings about a hit and a body that an officer must see before
// signing. Some may be empty.
func (p *Formatter) PreSigningCautions(h *hotline.Hit, body hotline.Body) []string {
	return append(p.hitSharingRestrictions(h), p.untypedIndicatorsWarning(body))
}

// Parties joins the given parties into one text.
func (p *Formatter) Parties(list []hotline.Party) string {
	if !p.Compact {
		return p.Isolate(p.Named(strings.Join(hotline.Strings(list), ", ")))
	}
	return p.Isolate(p.Named(prose.JoinParties(list)))
}

// FormatAwaitedSeats returns a phrase that names the seats, diplomatic or technical, that have not
// acknowledged yet.
func (p *Formatter) FormatAwaitedSeats(unacknowledged hotline.Seats) string {
	return p.Say("seat-awaited", "seat", p.Word(codebook.Seats, unacknowledged.String()))
}

// DutySeatSuffix returns a suffix that names the seat which owes a duty, or "" if the whole party
// does.
func (p *Formatter) DutySeatSuffix(seat hotline.Seats) string {
	if seat == 0 {
		return ""
	}
	return " [" + p.Word(codebook.Seats, seat.String()) + "]"
}

// HitLine returns a sensor hit as one line.
func (p *Formatter) HitLine(h *hotline.Hit) string {
	text := p.Word(codebook.HitDirections, h.Direction.String()) + " " +
		p.Word(codebook.HitEvidence, h.Evidence.String())
	if from := h.SeenFrom(); from != nil {
		text = p.Say("seen-from", "parties", prose.JoinParties(from)) + ", " + text
	}
	if !h.RolesConfirmed {
		text += ", " + p.Say("hit-unconfirmed")
	}
	if h.Nature != 0 {
		text += ", " + p.Word(codebook.HitNatures, h.Nature.String())
	}
	to := ""
	if len(h.To) > 0 {
		to = " → " + formatFirstPlusCount(h.To, h.ToTotal)
	}
	port := ""
	if h.Port != 0 {
		port = " " + p.Say("hit-port", "port", strconv.Itoa(int(h.Port)))
	}
	if h.Reporter != "" {
		port += " [" + p.Isolate(h.Reporter) + "]"
	}
	text += " " + p.Isolate(formatFirstPlusCount(h.From, h.FromTotal)+to) + port +
		" " + p.Isolate(fmt.Sprintf("×%d %s: %s", h.Count, h.Protocol, sensor.RulesOfHit(h)))
	return strings.Join(append([]string{text}, p.hitSharingRestrictions(h)...), "; ")
}

// hitSharingRestrictions returns the notes of a hit that limit who may learn of it. h may be nil.
func (p *Formatter) hitSharingRestrictions(h *hotline.Hit) (list []string) {
	if h == nil {
		return nil
	}
	if slices.ContainsFunc(h.Notes, func(note string) bool { return strings.HasPrefix(note, history.StricterNote) }) {
		list = append(list, p.Say("hit-stricter", "tlp", history.HitLabel(h).String()))
	}
	if slices.Contains(h.Notes, sensor.NoteUnknownMarking) {
		list = append(list, p.Say("hit-marking"))
	}
	return list
}

// IncidentSentence describes in one sentence the incident that a party reports: its nature,
// category, relation and state.
func (p *Formatter) IncidentSentence(from hotline.Party, f *hotline.Facts) string {
	args := []string{"party", string(from), "what", p.incidentName(f), "state", p.Fact("state", int(f.State))}
	if prose.SaysNothing("relation", f.Relation) {
		return p.Text("console.facts-no-role", args...)
	}
	return p.Text("console.facts", append(args, "relation", p.Fact("relation", int(f.Relation)))...)
}

// FirstWords returns the beginning of a body: of its title, else of its text, else of its first
// question, else its coded facts. What a desk has written in the text is in the reader's language.
func (p *Formatter) FirstWords(body hotline.Body) string {
	return p.firstWords(body, func(text string) string { return prose.AsRead(p.Book, text) })
}

// FirstWordsAsSigned is FirstWords without any translation.
func (p *Formatter) FirstWordsAsSigned(body hotline.Body) string {
	return p.firstWords(body, func(text string) string { return text })
}

func (p *Formatter) firstWords(body hotline.Body, read func(string) string) string {
	if body == nil {
		return ""
	}
	text := history.TitleOf(body)
	if _, judges := body.(*hotline.Assessment); text == "" && !judges {
		text = read(prose.OwnWords(history.TextOf(body)))
	}
	if facts := history.FactsOf(body); text == "" && facts != nil {
		return codebook.Sentence(p.incidentName(facts))
	}
	text = strings.Join(strings.Fields(prose.OneLine(text)), " ")
	if part := prose.Cut(text, titleColumns); part != text {
		if end := strings.LastIndexByte(part, ' '); end > len(part)/2 {
			// Cut by width too, because some languages have no spaces between words.
			part = part[:end]
		}
		text = part + "…"
	}
	return p.Isolate(text)
}

// incidentName names an event by its nature and category, leaving out values such as "other" and
// "not assessed".
func (p *Formatter) incidentName(f *hotline.Facts) string {
	var words []string
	if !prose.SaysNothing("nature", f.Nature) {
		words = append(words, p.Fact("nature", int(f.Nature)))
	}
	if !prose.SaysNothing("category", f.Category) {
		words = append(words, p.Fact("category", int(f.Category)))
	}
	if words == nil {
		return p.Text("console.headline-incident")
	}
	return strings.Join(words, ", ")
}

// FormatDownloadProgress returns the size of an attached file, or how much of it has arrived if it
// is incomplete, or why it is gone.
func (p *Formatter) FormatDownloadProgress(download *desk.FileView) string {
	if download.Gone != "" {
		return p.Text("failure.file-gone-" + codebook.Key(download.Gone.Or(files.Missing)))
	}
	if download.Whole {
		return prose.Bytes(download.Size)
	}
	return p.Say("arrived", "part", prose.Bytes(download.Held), "whole", prose.Bytes(download.Total))
}

// FormatEventCounts returns a line for each count in a party's weekly picture, and one for the
// natures of event that have no count.
func (p *Formatter) FormatEventCounts(weeklyEventCounts []hotline.SeenCount) (lines []string) {
	rest := "seen-few"
	for _, x := range weeklyEventCounts {
		sector := p.Say("seen-mixed")
		if x.Sector != 0 {
			sector = p.Fact("sector", int(x.Sector))
		}
		words := p.List([]string{p.Word(codebook.HitNatures, x.Nature.String()), sector})
		lines, rest = append(lines, words+": "+decimal(x.Count)), "seen-rest"
	}
	return append(lines, p.Say(rest, "least", strconv.Itoa(hotline.LeastSeen)))
}

// FormatFoldedDutyCount returns a phrase that says how many similar duties a row represents, and
// how many of them are overdue.
func (p *Formatter) FormatFoldedDutyCount(row *desk.DutyRow) string {
	return p.Say("folded", "count", decimal(row.Count), "late", decimal(row.Overdue))
}

// untypedIndicatorsWarning warns of the indicators and networks in a body that tools will not
// recognise, or returns "".
func (p *Formatter) untypedIndicatorsWarning(body hotline.Body) string {
	facts := history.FactsOf(body)
	if facts == nil {
		return ""
	}
	list := indicators.FilterUnrecognised(slices.Concat(facts.Indicators, facts.Networks))
	if len(list) == 0 {
		return ""
	}
	return p.Say("only-text", "list", prose.OneLine(strings.Join(list, "; ")))
}

// Width limits for free text in one-line summaries.
const (
	titleColumns = 60
	factsColumns = 120
)

// formatFirstPlusCount returns the first of a list, with the number of the others.
func formatFirstPlusCount(list []string, total uint) string {
	if total > 1 {
		return fmt.Sprintf("%s (+%d)", list[0], total-1)
	}
	return list[0]
}

// FactsLine returns the coded facts of a statement and its first words as one line. For an
// automatic alert the line names the officer of the assessment, and says that no officer released
// the alert.
func (p *Formatter) FactsLine(docs *ceremony.Documents, st *hotline.Statement, body hotline.Body) string {
	var parts []string
	add := func(label, value string) { parts = append(parts, p.Label(label)+": "+value) }
	if in := st.Carried(); in != nil {
		add("released-by", p.Say("not-released"))
		add("assessed-by", home.AuthorName(docs, p.Book, in.Header.From, in.Header.Authors[0]))
	}
	f := history.FactsOf(body)
	if title := history.TitleOf(body); title != "" {
		add("title", p.Isolate(prose.Cut(title, factsColumns)))
	}
	for _, x := range []struct {
		name string
		code uint8
	}{{"incident", f.Incident}, {"severity", f.Severity}} {
		if x.code != 0 {
			add(x.name, p.codeText(x.name, int(x.code)))
		}
	}
	add("nature", p.codeText("nature", int(f.Nature)))
	add("category", p.codeText("category", int(f.Category)))
	add("relation", p.codeText("relation", int(f.Relation)))
	if len(f.Sectors) > 0 {
		add("sectors", p.codeListText("sectors", f.Sectors))
	}
	add("state", p.codeText("state", int(f.State)))
	if len(f.Networks) > 0 {
		add("networks", p.Isolate(prose.OneLine(formatFirstPlusCount(f.Networks, uint(len(f.Networks))))))
	}
	for _, name := range []string{"Text", "Note"} {
		if text := reflect.ValueOf(body).Elem().FieldByName(name); text.IsValid() && text.String() != "" {
			add(strings.ToLower(name),
				p.Isolate(prose.Cut(prose.OneLine(strings.Join(strings.Fields(text.String()), " ")), factsColumns)))
		}
	}
	return strings.Join(parts, "; ")
}

// TriageLine returns a hit as one line. draftInquiry asks about the hit, or is nil.
func (p *Formatter) TriageLine(docs *ceremony.Documents, h *hotline.Hit, draftInquiry *history.Draft) string {
	line := p.HitLine(h)
	if draftInquiry != nil {
		line += "; " + p.Say("hit-asked", "id", draftInquiry.Statement.ID.Short(), "officer",
			home.AuthorName(docs, p.Book, draftInquiry.Statement.Header.From, draftInquiry.Next()))
	}
	return line
}
