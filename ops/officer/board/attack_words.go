package board

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// wordLine is the part of a sentence that tells what one state has said last.
type wordLine struct {
	Party string
	Word  *casefile.Statement
	Text  string
}

// wordLines returns what each side has said last, the newer first. If we have forwarded the request
// and the further state has spoken, the two sides are that state and the victim.
func wordLines(p *words.Formatter, a *casefile.Attack) (lines []wordLine) {
	add := func(of *casefile.Attack, w casefile.LastWord) {
		lines = append(lines, wordLine{Party: p.PartyName(w.From), Word: w.Statement, Text: prose.LastWord(p.Book, w, of)})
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
	return lines
}

// followedBy joins two sentences. The first may be a heading without a full stop.
func followedBy(first, second string) string {
	if strings.HasSuffix(first, ".") || strings.HasSuffix(first, "。") {
		return first + " " + second
	}
	return first + " · " + second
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
