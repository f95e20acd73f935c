package board

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// wordLine is the line of text in an attack's row that tells what one state has said last.
type wordLine struct {
	Party string
	Word  *casefile.Statement
	Text  string
	Words string // the first words of the statement, if they say more than Text; another party's text
	Grave bool   // the victim still sees the traffic, or the other state declines to stop it
}

// wordLines returns what each side has said last, the newer first. If we have forwarded the request
// and the further state has spoken, the two sides are that state and the victim.
func wordLines(p *words.Formatter, a *casefile.Attack) (lines []wordLine) {
	add := func(of *casefile.Attack, w casefile.LastWord) {
		lines = append(lines, wordLine{Party: p.PartyName(w.From), Word: w.Statement, Text: prose.LastWord(p.Book, w, of),
			Grave: of.GoesOn() && (w.Means == casefile.SeesTraffic || w.Means == casefile.SeesTrafficAndAsks || w.Answer == casefile.Declined)})
	}
	for _, further := range a.Further {
		w := further.WordOf(further.Other)
		if w.Statement != nil && !slices.ContainsFunc(lines, func(l wordLine) bool { return l.Word.From == w.From }) {
			add(&further, w)
		}
	}
	isTrail := lines != nil
	for _, w := range a.LastWords {
		if !isTrail || w.From == a.Victim {
			add(a, w)
		}
	}
	if isTrail {
		slices.SortFunc(lines, func(x, y wordLine) int { return cmp.Compare(y.Word.Index, x.Word.Index) })
	}
	for n := 1; n < len(lines); n++ {
		lines[n].Grave = false // it has been answered, or overtaken
	}
	return lines
}

// rowLines adds to the last words of an attack the answers and later messages that are none, the
// newer first. Those pass no turn, so the other lines stay as grave as they are.
func rowLines(p *words.Formatter, a *AttackRow) []wordLine {
	lines := wordLines(p, &a.First)
	words := len(lines)
	lacks := func(x *casefile.Statement) bool {
		return x != nil && !slices.ContainsFunc(lines[:words], func(l wordLine) bool { return l.Word.ID == x.ID })
	}
	for _, last := range a.Answers {
		if lacks(last.Answer) {
			lines = append(lines, answerLine(p, &last, a.TLP))
		}
		if lacks(last.Message) {
			lines = append(lines, messageLine(p, last.Message, a.TLP))
		}
	}
	if a.First.GoesOn() { // the sentence about an end has them
		lines = withNatures(p, lines, a)
	}
	if len(lines) > words {
		slices.SortStableFunc(lines, func(x, y wordLine) int { return cmp.Compare(y.Word.Index, x.Word.Index) })
	}
	return lines
}

// withNatures adds what each side calls the event, to the line of the statement that says so. A
// changed word is quoted, for its reasons.
func withNatures(p *words.Formatter, lines []wordLine, a *AttackRow) []wordLine {
	for _, x := range a.First.Natures {
		text := prose.Nature(p.Book, x)
		n := slices.IndexFunc(lines, func(l wordLine) bool { return l.Word.ID == x.ID })
		if n < 0 {
			n, lines = len(lines), append(lines, wordLine{Party: p.PartyName(x.From), Word: x.Statement, Text: text})
		} else {
			lines[n].Text = followedBy(lines[n].Text, text)
		}
		if x.Former != nil {
			lines[n].Words = quoteInRow(p, x.Statement, a.TLP)
		}
	}
	return lines
}

// followedBy joins two sentences. The first may be a heading without a full stop.
func followedBy(first, second string) string {
	if strings.HasSuffix(first, ".") || strings.HasSuffix(first, "。") {
		return first + " " + second
	}
	return first + " · " + second
}

// answerLine tells an answer in a row with a label.
func answerLine(p *words.Formatter, last *history.LastAnswer, label hotline.TLP) wordLine {
	x := last.Answer
	isToConsult := last.Request != nil && last.Request.Kind == hotline.KindConsult
	var parts []string
	switch {
	case x.Kind == hotline.KindFinding:
		parts = []string{codebook.Sentence(p.KindName(x.Kind))}
	case x.Kind != hotline.KindReply:
		parts = []string{codebook.Sentence(p.KindName(x.Kind)) + p.Colon() + p.Disposition(x.Disposition)}
	case !x.Disposition.Concludes():
		parts = []string{p.Text("console.word-interim")}
	case isToConsult && x.Disposition == hotline.Denied:
		parts = []string{p.Text("console.word-consult-declined")}
	case isToConsult:
		parts = []string{p.Text("console.word-consult")}
	default:
		parts = []string{p.Text("console.word-reply")}
	}
	if x.Kind == hotline.KindReply && x.Disposition == hotline.Denied && !isToConsult {
		parts = append(parts, p.Disposition(x.Disposition))
	}
	if len(x.Outcomes) > 0 {
		parts = append(parts, strings.Split(prose.OutcomesAsText(p.Book, x.Outcomes, 0), "\n")...)
	}
	if ground := hotline.AsReply(x.Body).Ground; ground != 0 {
		parts = append(parts, p.Text("console.word-ground", "words", p.Fact("ground", int(ground))))
	}
	return wordLine{Party: p.PartyName(x.From), Word: x, Text: strings.Join(parts, " "), Words: quoteInRow(p, x, label)}
}

func messageLine(p *words.Formatter, x *casefile.Statement, label hotline.TLP) wordLine {
	text := p.Text("console.word-message")
	if x.Kind != hotline.KindText {
		text = codebook.Sentence(p.KindName(x.Kind))
	}
	return wordLine{Party: p.PartyName(x.From), Word: x, Text: text, Words: quoteInRow(p, x, label)}
}

// quoteInRow returns the first words of a statement for a row with a label. It returns "" for words
// that a desk has proposed, and for those of a stricter statement: any message could otherwise keep
// the whole row from telephones and handovers.
func quoteInRow(p *words.Formatter, x *casefile.Statement, label hotline.TLP) string {
	text := prose.WordsBeyondCodes(x, history.TextOf(x.Body), history.LanguageOf(x.Body))
	if text == "" || x.TLP < label {
		return ""
	}
	return p.FirstWords(&hotline.Note{Text: text}) // without the title, which a follow-up only copies
}

// trailText names the states to which the trail of an attack was said to lead. It returns "" if
// there are none, or if the only one is in the last word of an attack that goes on.
func trailText(p *words.Formatter, a *casefile.Attack) string {
	var sentences []string
	for _, x := range append([]casefile.Attack{*a}, a.Further...) {
		replies := x.Leads()
		last := x.WordOf(x.Other)
		hasLine := a.GoesOn() && x.Further == nil && last.Answer == casefile.LeadsOn
		if replies == nil || hasLine && slices.Equal(replies, []*casefile.Statement{last.Statement}) {
			continue
		}
		to := seq.Map(replies, func(r *casefile.Statement) hotline.Party { return hotline.AsReply(r.Body).LeadsTo })
		sentences = append(sentences,
			p.Text("console.attack-trail", "party", p.PartyName(x.Other), "parties", p.PartyNames(seq.Unique(to))))
	}
	return strings.Join(sentences, " ")
}

// remarksOn returns the remarks for an attack's row, such as that an answer was retracted. lines
// are those of the row.
func remarksOn(p *words.Formatter, a *casefile.Attack, lines []wordLine) (remarks []string) {
	for _, r := range history.RemarksOn(a) {
		hasLine := slices.ContainsFunc(lines, func(l wordLine) bool { return l.Word == r.About })
		if r.Kind != history.NewerMessage || !hasLine {
			remarks = append(remarks, p.Text(remarkTexts[r.Kind], "party", p.PartyName(r.Party), "other", p.PartyName(a.Other)))
		}
	}
	return remarks
}

var remarkTexts = map[history.RemarkKind]codebook.Key{
	history.WarningRetracted: "console.stands-retracted",
	history.StopRetracted:    "console.attack-stop-retracted",
	history.AnswerRetracted:  "console.attack-answer-retracted",
	history.RequestCorrected: "console.attack-corrected",
	history.WordUnread:       "attention.word-unknown",
	history.NewerMessage:     "console.attack-newer",
}

// sentenceOn says in one sentence how an attack has ended, or else what each side has said last. It
// also returns the newest statement that the sentence describes.
func sentenceOn(p *words.Formatter, a *casefile.Attack, victims string) (string, *casefile.Statement) {
	other := p.PartyName(a.Other)
	switch a.Traffic {
	case casefile.Ended:
		return p.Text("attention.ended", "party", p.PartyName(a.Victim)), a.Last
	case casefile.ReportedEnded:
		if a.Last.Kind == hotline.KindFinal {
			return p.Text("console.stands-final", "party", other, "parties", victims), a.Last
		}
		if a.IsCalledAccident() {
			return p.Text("console.stands-reported-ended-incident", "party", other), a.Last
		}
		return p.Text("console.stands-reported-ended", "party", other), a.Last
	case casefile.TakenBack:
		return p.Text("console.case-retracted"), a.Last
	case casefile.EndNotConfirmed:
		return p.Text("console.case-unconfirmed"), a.Last
	}
	var parts []string
	var newest *casefile.Statement
	for _, l := range wordLines(p, a) {
		parts = append(parts, p.Isolate(l.Party)+p.Colon()+l.Text)
		newest = cmp.Or(newest, l.Word)
	}
	return strings.Join(parts, " "), cmp.Or(newest, a.Last)
}
