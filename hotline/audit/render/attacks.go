package render

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// attackGroup is a tally.AttackGroup in the sentences of one language.
type attackGroup struct {
	Heading, Note string
	Attacks       []*attackText
	More          string // says what is left out, or is ""
}

type attackText struct {
	Case   string
	Began  hotline.Time
	Number int // of its case on the page; 0 if the page does not show that
	Lines  []attackLine

	cases []string // its own, and those of its trails
}

// attackLine is a paragraph, or a sentence and two answers that stand side by side.
type attackLine struct {
	Lead, Text, Last string // Lead and Last are the request to stop, and the victim's last word
	Got, Gave        string
}

var courseKeys = [...]codebook.Key{tally.Continuing: "audit.attacks-continuing",
	tally.Unconfirmed: "audit.attacks-unconfirmed", tally.EndedUnread: "audit.attacks-ended-unread",
	tally.Relayed: "audit.attacks-passed-on", tally.Ended: "audit.attacks-ended", tally.OnlyWarned: "audit.attacks-other"}

func (w translator) describeAttacks(groups []tally.AttackGroup) (list []attackGroup) {
	for _, g := range groups {
		out := attackGroup{Heading: w.underStatus(g.Status, w.book.Text(courseKeys[g.Course])),
			More: w.describeOmitted(&g)}
		if g.Course == tally.OnlyWarned {
			out.Note = w.book.Text("audit.attacks-other-note")
		}
		for _, a := range g.Attacks {
			text := &attackText{Case: a.Case, Began: a.Began, cases: []string{a.Case}}
			if len(a.Warnings) > 0 {
				text.Lines = []attackLine{{Text: w.describeWarnings(a.Warnings)}}
			}
			if len(a.Reports) > 0 {
				text.Lines = append(text.Lines, attackLine{Text: w.describeReports(a.Reports)})
			}
			for _, t := range a.Trails {
				w.addTrail(text, t)
			}
			for _, word := range a.Words {
				text.Lines = append(text.Lines, w.describeWord(word))
			}
			if a.More > 0 {
				text.Lines = append(text.Lines, attackLine{Text: w.book.Text("audit.more", "count", fmt.Sprint(a.More))})
			}
			out.Attacks = append(out.Attacks, text)
		}
		list = append(list, out)
	}
	return list
}

// describeOmitted counts the attacks that a group leaves out, in all and by pair.
func (w translator) describeOmitted(g *tally.AttackGroup) string {
	if g.More == 0 {
		return ""
	}
	var pairs []string
	for _, p := range g.MoreByPair[:min(len(g.MoreByPair), MaxPageGroups)] {
		names := w.partyNames([]hotline.Party{p.Victim, p.Other})
		pairs = append(pairs, string(w.labelWithCount(rendered(names), p.Count)))
	}
	if len(pairs) < len(g.MoreByPair) {
		pairs = append(pairs, "…")
	}
	return w.joinSentences(w.book.Text("audit.more", "count", formatCount(g.More)),
		w.book.Text("audit.attacks-more-pairs", "list", w.book.List(pairs)))
}

var warningKeys = map[audit.ActKind]codebook.Key{audit.Warned: "audit.warned-of",
	audit.WarnedUnreadably: "audit.conduct-unreadable-warning", audit.WarningRejected: "audit.conduct-rejected-warning",
	audit.RetractedAlert: "audit.conduct-retracted-alert"}

// warningKey names the sentence that says what became of a warning.
func warningKey(a *audit.Act) codebook.Key {
	switch a.Receipts {
	case audit.NoReceipt:
		return "audit.conduct-warned-no-receipt"
	case audit.SomeReceipts:
		return "audit.warned-partly"
	}
	return warningKeys[a.Kind]
}

// describeWarnings returns one sentence for each sender and each fate of its warnings.
func (w translator) describeWarnings(acts []audit.Act) string {
	var list []string
	for rest := slices.Clone(acts); len(rest) > 0; {
		first, to := rest[0], []hotline.Party(nil)
		rest = slices.DeleteFunc(rest, func(a audit.Act) bool {
			if warningKey(&a) != warningKey(&first) || a.Party != first.Party {
				return false
			}
			to = append(to, a.To)
			return true
		})
		slices.Sort(to)
		list = append(list, w.book.Text(warningKey(&first), "party", string(first.Party), "others",
			w.partyNames(slices.Compact(to))))
	}
	return w.joinSentences(list...)
}

// describeReports returns one sentence for each third state that has reported traffic.
func (w translator) describeReports(pairs []audit.Word) string {
	told := map[hotline.Party][]hotline.Party{}
	for _, p := range pairs {
		told[p.To] = append(told[p.To], p.Victim)
	}
	var list []string
	for _, by := range slices.Sorted(maps.Keys(told)) {
		list = append(list, w.book.Text("audit.reported-to", "party", string(by), "others", w.partyNames(told[by])))
	}
	return w.joinSentences(list...)
}

// about returns a sentence about an inquiry, which may quote the words of a code.
func (w translator) about(t *tally.Trail, name, words string) string {
	return w.book.Text(codebook.Key("audit."+name), "asker", string(t.Asker), "party", string(t.Asked),
		"others", string(t.Asker), "words", words)
}

func (w translator) answer(t *tally.Trail, r hotline.Result) string {
	text := w.about(t, "answered", w.book.Word("result", r.String()))
	if r == hotline.ResultRefused {
		return w.joinSentences(text, w.describeGround(tally.GroundOf(&t.RequestState)))
	}
	return text
}

func (w translator) describeGround(g tally.Ground) string {
	if g.Code == 0 {
		return w.book.Text("audit.ground-sealed")
	}
	return w.book.Text("audit.ground", "party", string(g.By), "words", w.book.Fact("ground", int(g.Code)))
}

// quoteWord says what a victim has last said, and whether that is on record.
func (w translator) quoteWord(word audit.Word) string {
	if word.Disclosed { // only that the traffic continues counts, and the body has words of its own
		return w.book.Text("audit.disclosed-word", "asker", string(word.Victim), "party", string(word.To))
	}
	return w.book.Text("audit.last-word", "asker", string(word.Victim), "party", string(word.To),
		"words", w.book.Word("confirmation", word.Says.String()))
}

// describeWord says what the lines of the inquiries leave out of a victim's word.
func (w translator) describeWord(word audit.Word) (line attackLine) {
	if word.Disclosed && !word.Asked {
		line.Lead = w.quoteWord(word)
	}
	unread := cmp.Or(word.Unread, word.UnreadSinceRequest)
	slots := []string{"asker", string(word.Victim), "party", string(word.To), "count", fmt.Sprint(unread)}
	if word.EndDisclosed {
		line.Text = w.book.Text("audit.disclosed-end", slots...)
	}
	switch {
	case word.UnreadSinceRequest > 0:
		line.Text = w.joinSentences(line.Text, w.book.Text("audit.sealed-since-request", slots...))
	case word.Unread == 0:
	case word.Says == 0:
		line.Text = w.joinSentences(line.Text, w.book.Text("audit.sealed-only", slots...))
	default:
		line.Text = w.joinSentences(line.Text, w.book.Text("audit.sealed-later", slots...))
	}
	return line
}

// addTrail tells of one inquiry of the case: who asked whom, what was answered, and the last word.
func (w translator) addTrail(a *attackText, t *tally.Trail) {
	line := attackLine{Lead: w.about(t, "asked", "")}
	if t.Request == hotline.RequestStop && t.Again {
		line.Lead = w.book.Text("audit.asked-stop-again", "asker", string(t.Asker), "party", string(t.Asked),
			"time", audit.FormatSecond(t.Time))
	} else if t.Request == hotline.RequestStop {
		line.Lead = w.about(t, "asked-stop", "")
	}
	a.Lines = append(a.Lines, line)
	if t.First != t.Inquiry.Inquiry {
		a.say(w, w.about(t, "corrected-request", ""))
	}
	w.addAnswers(a, t)
	if t.Continues && t.Word.LastClaim == casefile.ChangeRelapse {
		a.say(w, w.about(t, "conduct-relapse", ""))
	}
	switch word := w.lastWord(t); {
	case word != "" && t.Word.RepliedSince:
		// The reader must not take the victim's word for a denial of an answer that came after it.
		a.say(w, word)
		if t.Request == hotline.RequestStop && t.Word.DoneSince() {
			a.say(w, w.about(t, "conduct-done-since", ""))
		}
	case word != "":
		a.lastLine().Last = word
	case t.Withdrawn && t.Confirms == hotline.TrafficContinues:
		a.say(w, w.about(t, "conduct-continues-withdrawn", ""))
	case t.Withdrawn:
		a.say(w, w.about(t, "withdrew", ""))
	case t.EndOutdated:
		a.say(w, w.book.Text("audit.former-end", "asker", string(t.Asker), "time", audit.FormatSecond(t.Confirmed)))
	case t.Course == tally.Unconfirmed && t.Word.Says != hotline.TrafficEnded:
		a.say(w, w.about(t, map[bool]string{false: "no-word", true: "no-word-since"}[t.Again], ""))
	}
}

// lastWord returns what the asker last said of the traffic, or "" if nothing of that stands.
func (w translator) lastWord(t *tally.Trail) string {
	if t.Withdrawn || t.Confirms == 0 || t.Confirms != t.Word.Says {
		return ""
	}
	return w.quoteWord(t.Word)
}

// addAnswers tells what the addressee of an inquiry did, and so of the whole trail from there.
func (w translator) addAnswers(a *attackText, t *tally.Trail) {
	if t.LedOn {
		a.say(w, w.answer(t, hotline.ResultLeadsOn))
	}
	if t.LedOn && t.Further == nil {
		a.say(w, w.about(t, map[bool]string{true: "asked-no-further", false: "asked-unseen"}[t.Whole], ""))
	}
	// An answer that was passed back unchanged needs no comparison.
	passedBack := slices.ContainsFunc(t.Further, func(x *tally.Trail) bool { return x.Result == t.Result })
	compared := false
	for i, next := range t.Further {
		a.cases = append(a.cases, next.CaseKey)
		a.say(w, w.about(next, "asked-on", ""))
		compared = i == len(t.Further)-1 && !passedBack && isOutcome(t.Result) && isOutcome(next.Result)
		if compared && next.Further == nil {
			a.Lines = append(a.Lines, attackLine{Text: w.about(t, "answers-differ", ""),
				Got: w.answer(next, next.Result), Gave: w.answer(t, t.Result)})
		} else if w.addAnswers(a, next); compared {
			a.say(w, w.answer(t, t.Result), w.about(t, "answers-differ", ""))
		}
		if next.Withdrawn {
			a.say(w, w.about(next, "withdrew", ""))
		} else if next.Continues && !t.Continues {
			a.say(w, w.lastWord(next))
		}
	}
	if t.DoneRetracted {
		a.say(w, w.about(t, "done-retracted", ""))
	}
	if t.RefusalRetracted {
		a.say(w, w.about(t, "conduct-refusal-retracted", ""))
	}
	switch {
	case compared:
	case t.Result == 0 && t.Counts != 0:
	case isOutcome(t.Result) && passedBack:
		a.say(w, w.answer(t, t.Result), w.about(t, "answers-agree", ""))
	case isOutcome(t.Result):
		a.say(w, w.answer(t, t.Result))
	case t.Final && !t.LedOn:
		a.say(w, w.about(t, "answered-sealed", ""))
	case t.Final || t.Withdrawn || t.Rejected.Reason != "":
	case t.Answered != 0:
		a.say(w, w.about(t, "answered-interim", ""))
	case t.Received:
		a.say(w, w.about(t, "answered-not", ""))
	default:
		a.say(w, w.about(t, "conduct-unreceived-request", ""))
	}
	if t.Rejected.Result != 0 && t.Rejected.Result != t.Result {
		a.say(w, w.about(t, "answered", w.book.Word("result", t.Rejected.Result.String())))
	}
	if t.Rejected.Reason != "" {
		a.say(w, w.describeRejection(t.Asked, t.Asker, t.Rejected.Reason))
	}
	if t.Counts != t.Result && t.Counts != 0 {
		a.say(w, w.about(t, "answered-earlier", w.book.Word("result", t.Counts.String())))
	}
}

// describeRejection says why the system of an asker did not accept a reply of p.
func (w translator) describeRejection(p, asker hotline.Party, reason hotline.Code) string {
	return w.book.Text("audit.reply-rejected", "party", printableParty(p), "others", printableParty(asker),
		"reason", string(w.renderCode("refusal", reason)))
}

// isOutcome reports whether a result says more than that the trail leads on.
func isOutcome(r hotline.Result) bool { return r != 0 && r != hotline.ResultLeadsOn }

// lastLine returns the paragraph that goes on.
func (a *attackText) lastLine() *attackLine {
	if a.Lines[len(a.Lines)-1].Got != "" {
		a.Lines = append(a.Lines, attackLine{})
	}
	return &a.Lines[len(a.Lines)-1]
}

func (a *attackText) say(w translator, sentences ...string) {
	line := a.lastLine()
	line.Text = w.joinSentences(append([]string{line.Text}, sentences...)...)
}

func (w translator) writeAttacks(out io.Writer, groups []attackGroup) {
	note := w.book.Text("audit.attacks-note")
	if len(groups) == 0 {
		note = w.book.Text("audit.attacks-none")
	}
	fmt.Fprintf(out, "\n%s\n  %s\n", w.book.Text("audit.attacks"), note)
	for _, g := range groups {
		fmt.Fprintf(out, "\n%s\n", strings.TrimRight(g.Heading+"\n  "+g.Note, " \n"))
		for _, a := range g.Attacks {
			fmt.Fprintf(out, "  %s  %s\n", audit.FormatSecond(a.Began), shortID(a.Case))
			for _, l := range a.Lines {
				fmt.Fprintf(out, "    %s\n", w.joinSentences(l.Lead, l.Text, l.Last))
				if l.Got != "" {
					fmt.Fprintf(out, "      %s\n      %s\n", l.Got, l.Gave)
				}
			}
		}
		if g.More != "" {
			fmt.Fprintf(out, "  %s\n", g.More)
		}
	}
}

// partiesInRow is how many parties of the table fit a terminal.
const partiesInRow = 6

// writeStandings writes the table on its side, with the words last, so that it lines up in every
// script.
func (w translator) writeStandings(out io.Writer, c *conclusion) {
	for _, t := range c.Standings {
		status := cmp.Or(hotline.StatusByName(t.Status), hotline.Actual)
		fmt.Fprintf(out, "\n%s\n", w.underStatus(status, w.book.Text("audit.standing")))
		for rows := range slices.Chunk(t.Rows, partiesInRow) {
			for _, row := range rows {
				fmt.Fprintf(out, "%10s", row.Party)
			}
			for i, name := range tally.StandingColumns {
				fmt.Fprintln(out)
				for _, row := range rows {
					fmt.Fprintf(out, "%10d", row.Counts[i])
				}
				fmt.Fprint(out, "   ", w.book.Text(codebook.Key("audit.standing-"+name)))
			}
			fmt.Fprintln(out)
		}
	}
	for _, note := range c.StandingNotes {
		fmt.Fprintln(out, note)
	}
}
