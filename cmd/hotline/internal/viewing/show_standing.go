package viewing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// Standing is what the case of a statement says about it. The zero value says nothing.
type Standing struct {
	words      []casefile.Attack
	correction *casefile.Correction // that has replaced the statement, or nil
	stages     *desk.CaseView       // see CaseStages
	elsewhere  cases.Elsewhere
	votes      *hotline.Count // nil unless the statement is a question
	// These are of the whole case.
	samples     []words.Sample
	file        *casefile.File
	corrections []*casefile.Correction
}

// fetchStanding is silent about an error, because the lookup of the case's addresses has met and
// reported the same.
func fetchStanding(ctx context.Context, s *cli.Session, st *hotline.Statement) (x Standing) {
	if st.InCase() == nil {
		return x
	}
	if f, err := s.Reader().FileOfCase(ctx, *st.InCase()); err == nil {
		x = Standing{words: f.Words(s.Party()), correction: f.CorrectedBy(st.ID),
			file: f, samples: words.SamplesIn(f), corrections: f.Corrections()}
	}
	return x
}

// writeCorrection says that a report was corrected, in place of its retraction.
func (x *Standing) writeCorrection(p *terminal.Sheet) {
	if x.correction == nil {
		return
	}
	since := x.correctionsSince()
	for _, c := range since {
		p.Line(p.Text("console.corrected") + ". " + whatWasWrong(p, c))
	}
	p.Line(p.Text("attention.corrected-stands"))
	fmt.Fprintf(p, "  %s %s\n\n", codebook.Command(p.Book, "hotline show"), since[len(since)-1].Main.ID.Short())
}

// writeForwardRest names the command that passes on what did not fit into our admissions.
func (x *Standing) writeForwardRest(p *terminal.Sheet, self hotline.Party) {
	if x.file == nil {
		return
	}
	for _, st := range history.UnfinishedAdmissions(x.file, self) {
		a := st.Body.(*hotline.Admission)
		p.Line()
		p.Line(p.Text("terminal.forward-rest", "party", string(a.Adviser)))
		fmt.Fprintf(p, "  %s %s --adviser %s --withhold %s --text QUESTION --releaser OFFICER\n",
			codebook.Command(p.Book, "hotline admit"),
			st.ID.Short(), a.Adviser, strings.Join(history.WithheldFromAdviser(x.file, self, a.Adviser), ","))
	}
}

// correctionsSince returns the correction that has replaced the statement, and the later ones
// between the same parties.
func (x *Standing) correctionsSince() (list []*casefile.Correction) {
	if x.correction == nil {
		return nil
	}
	first := x.correction.Main
	for _, c := range x.corrections {
		if c.Main.From == first.From && slices.Equal(c.Main.To, first.To) && c.Main.Signed() > first.Signed() {
			list = append(list, c)
		}
	}
	return slices.Insert(list, 0, x.correction)
}

func whatWasWrong(p *terminal.Sheet, c *casefile.Correction) string {
	return p.Formatter().Labelled(c.Label(), prose.OneLine(prose.WrongInFull(p.Book, c)))
}

// writeSampleNote says if some statements of a case name only a part of a flood's sources.
func writeSampleNote(p *terminal.Sheet, f *casefile.File, statements ...*casefile.Statement) {
	if note := history.SampleNote(p.Book, f, statements...); note != "" {
		cli.WriteWrappedText(p, note)
	}
}

// hasListOf reports whether the list of a sample has arrived.
func (x *Standing) hasListOf(sample hotline.ID) bool {
	return slices.ContainsFunc(x.samples, func(s words.Sample) bool { return s.Of == sample })
}

// writeLists says how to get each list of sources in the case, the newest first. It begins with
// a newer round that has no list, and the size of the shown statement's sample or the newest one.
func (x *Standing) writeLists(p *terminal.Sheet, shown hotline.ID) {
	if len(x.samples) == 0 {
		return
	}
	f := p.Formatter()
	own := slices.IndexFunc(x.samples, func(s words.Sample) bool { return s.Of == shown || s.List == shown })
	name := p.Text("console.save-list")
	newer, size := flood.NewerRound(p.Book, x.file, x.samples[0].Of)
	if newer != nil {
		p.Line(p.Text("console.round-newest"), "·", size)
		fmt.Fprintf(p, "  %s %s\n", codebook.Command(p.Book, "hotline show"), newer.ID.Short())
		if history.TrafficOf(newer.Body).Omitted > 0 {
			cli.WriteWrappedText(p, p.Text("console.list-awaited"))
		}
		name = p.Text("console.list-older")
	}
	if own >= 0 || newer == nil {
		cli.WriteWrappedText(p, f.SampleText(x.samples[max(0, own)]))
	}
	for _, s := range x.samples {
		p.Line(name, "·", p.Isolate(f.Clock(s.LastSeen)))
		fmt.Fprintf(p, "  %s %s\n", codebook.Command(p.Book, "hotline file save"), s.List.Short())
		name = p.Text("console.list-older")
	}
	cli.WriteWrappedText(p, p.Text("console.list-spared"))
}

// writeTakenOffLists names the wrong addresses that were only in a list of sources. The rows of the
// case and its exports have only the sample, so they cannot mark those as retracted.
func (x *Standing) writeTakenOffLists(p *terminal.Sheet, except ...*casefile.Correction) {
	for _, c := range x.corrections {
		inRows, _ := c.Wrong()
		if !slices.Contains(except, c) && len(prose.AllWrong(c)) > len(inRows) {
			cli.WriteWrappedText(p, whatWasWrong(p, c))
		}
	}
}

// apply returns the record for a screen. The ledger calls a corrected report retracted, and a case
// closed whatever its victim says; JSON keeps both.
func (x *Standing) apply(v desk.ShowView) *desk.ShowView {
	if x.correction != nil {
		v.Item.Retracted = nil
	}
	v.Case = cmp.Or(x.stages, v.Case)
	return &v
}

// The last two stages of a case between two parties (SPEC §6.9).
const (
	stageFinal  desk.Stage = "FINAL"
	stageClosed desk.Stage = "CLOSED"
)

// CaseStages returns the ledger's view of a case as a screen shows it. The ledger reads no bodies,
// so [casefile.File.Stage] decides whether the case is closed with a peer. Otherwise, and if the
// case cannot be read, it has only had its final report. c may be nil.
func CaseStages(ctx context.Context, s *cli.Session, c *desk.CaseView) *desk.CaseView {
	if c == nil || !slices.ContainsFunc(c.Lives, func(l desk.LifeView) bool { return l.Stage == stageClosed }) {
		return c
	}
	f, err := s.Reader().FileOfCase(ctx, c.ID)
	shown := *c
	shown.Lives = slices.Clone(c.Lives)
	for i, l := range c.Lives {
		// From the peer's viewpoint, the other parties of the case do not count.
		peer := casefile.Viewpoint{Self: l.Told, Convention: s.Convention()}
		if l.Told == s.Party() {
			peer.Self = l.Teller
		}
		if l.Stage == stageClosed && (err != nil || f.Stage(peer, nil) != casefile.Closed) {
			shown.Lives[i].Stage = stageFinal
		}
	}
	return &shown
}

// fetchWordsAfterPhrase returns the victims' words after a statement that may hold our word as a
// phrase. It only gives a hint, and the statement has been sent, so an error is dropped.
func fetchWordsAfterPhrase(s *cli.Session, st *hotline.Statement) []casefile.Attack {
	if st.Header.Kind != hotline.KindInformation || st.Header.Confirms != 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), inquiryProgressTimeout)
	defer cancel()
	return fetchStanding(ctx, s, st).words
}

// victimsWord is an element of the JSON field "traffic".
type victimsWord struct {
	Victim    hotline.Party `json:"victim"`
	To        hotline.Party `json:"to"`
	Says      string        `json:"says"` // continues, ended or unknown
	Statement string        `json:"statement,omitempty"`
	TLP       string        `json:"tlp,omitempty"` // of that statement
}

func wordsJSON(words []casefile.Attack) (list []victimsWord) {
	for _, w := range words {
		x := victimsWord{Victim: w.Victim, To: w.Other, Says: "unknown"}
		if w.Known() {
			x.Says, x.Statement, x.TLP = w.Says.String(), w.Word.ID.String(), w.Word.TLP.String()
		}
		list = append(list, x)
	}
	return list
}

// attackState is an element of the JSON field "attacks". Unlike a victim's word, it is also there
// after a retraction, and for a third state's report.
type attackState struct {
	Victim hotline.Party `json:"victim"`
	Other  hotline.Party `json:"other"`
	// State can go on after the victim's "ended", because the other party has named a new source.
	State casefile.Traffic `json:"state"`
}

// attacksJSON returns the attacks of the case in which self is one of the two parties.
func (x *Standing) attacksJSON(self hotline.Party) (list []attackState) {
	if x.file == nil {
		return nil
	}
	for _, a := range x.file.Attacks() {
		if a.Victim == self || a.Other == self {
			list = append(list, attackState{Victim: a.Victim, Other: a.Other, State: a.Traffic})
		}
	}
	return list
}

// writeVictimsWords prints what victims have said, and offers a request to stop where our word is
// sealed.
func writeVictimsWords(s *cli.Session, p *terminal.Sheet, attacks []casefile.Attack) {
	var lines, commands []string
	for _, w := range attacks {
		if w.Known() {
			line := p.Text(codebook.Key("attention."+w.Says.String()), "party", string(w.Victim)) +
				" (" + p.Isolate(p.Formatter().Clock(w.Word.Time)) + ")"
			lines = append(lines, p.Formatter().Labelled(w.Word.TLP, line))
		}
		if w.Victim == s.Party() && w.Sealed() {
			commands = append(commands, fmt.Sprintf("inquire --case %s --to %s --request stop --question TEXT",
				w.About.ID.Short(), w.Other))
		}
	}
	if lines == nil {
		return
	}
	if commands != nil {
		lines = append(lines, p.Text("attention.word-sealed"))
	}
	fmt.Fprintln(p)
	p.WriteRows(words.Row{Name: p.Label("last-word"), Value: strings.Join(lines, "\n")})
	for _, command := range commands {
		fmt.Fprintln(p, "  "+s.Command(command))
	}
}
