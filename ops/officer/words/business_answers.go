package words

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
)

// AnswerTo returns the answer that counts to a request in a case, or the retraction of the newest
// one. A state that backs out must not look silent.
func AnswerTo(f *casefile.File, q *casefile.Request) BusinessAnswer {
	x := q.Answer
	if n := len(q.Answers); n > 0 && !q.Concluded() && f.Retracted(q.Answers[n-1]) {
		x = f.Retraction(q.Asked, q.Answers[n-1].ID)
	}
	if x == nil {
		return noAnswerTo(f, q)
	}
	return answerIn(q, x)
}

// noAnswerTo keeps a state's refusal of the last call that it has answered. Unlike a promise to
// come, a refusal may hold for another time too.
func noAnswerTo(f *casefile.File, q *casefile.Request) BusinessAnswer {
	var last BusinessAnswer
	for _, earlier := range f.Requests() {
		isSameCall := q.Kind == hotline.KindConsult && earlier.Kind == q.Kind && earlier.From == q.From
		if isSameCall && earlier.Asked == q.Asked && earlier.Index < q.Index && earlier.Answer != nil {
			last = answerIn(earlier, earlier.Answer)
		}
	}
	if last.Refuses() {
		return BusinessAnswer{Party: q.Asked, Label: last.Label, DeclinedEarlier: true}
	}
	return BusinessAnswer{Party: q.Asked}
}

func answerIn(q *casefile.Request, x *casefile.Statement) BusinessAnswer {
	return BusinessAnswer{Party: q.Asked, ID: x.ID, Time: x.Time, Disposition: x.Disposition, Body: x.Body,
		Label: cmp.Or(x.TLP, hotline.TLPRed), IsRetraction: x.Kind == hotline.KindRetract}
}

var attendanceTexts = map[codebook.Key]codebook.Key{prose.TakesPart: "situation.take-part",
	prose.DoesNotAttend: "situation.not-take-part", prose.AnotherTime: "situation.another-time"}

// Says tells what the codes and the fixed phrase of an answer say. Without either, it only names
// the author, because the officer must then read the words.
func (a *BusinessAnswer) Says(p *Formatter) string {
	phrase, _ := prose.AttendanceIn(a.Body)
	key := codebook.Key("situation.writes")
	switch {
	case a.IsRetraction:
		key = "situation.retracts"
	case a.Disposition == hotline.Denied:
		key = "situation.declines"
	case a.Disposition == hotline.Approved:
		key = "situation.approves"
	case phrase != "":
		key = attendanceTexts[phrase]
	case !a.Disposition.Concludes():
		key = "situation.writes-interim"
	}
	return p.Text(key, "party", p.PartyName(a.Party))
}

// Refuses reports whether the party will not help, will not meet, or has taken its answer back.
func (a *BusinessAnswer) Refuses() bool {
	phrase, _ := prose.AttendanceIn(a.Body)
	return a.IsRetraction || a.Disposition == hotline.Denied || phrase == prose.DoesNotAttend
}

// ProposesAnotherTime reports whether the party would meet, but not at the time of the call.
func (a BusinessAnswer) ProposesAnotherTime() bool {
	phrase, _ := prose.AttendanceIn(a.Body)
	return phrase == prose.AnotherTime
}

// OwnWords returns the text of an answer without the phrase that Says tells.
func (a *BusinessAnswer) OwnWords() string {
	if a.IsRetraction || a.Disposition == hotline.Denied || a.Disposition == hotline.Approved { // Says tells no phrase
		return hotline.AsReply(a.Body).Text
	}
	_, rest := prose.AttendanceIn(a.Body)
	return rest
}

// answerLines returns a line for each answer, the refusals first, and then names who has given
// none.
func (r *BusinessRow) answerLines(p *Formatter) []BusinessLine {
	var refusals, others []BusinessLine
	var silent, absent []string
	var awaited *BusinessAnswer
	for n := range r.Answers {
		a := &r.Answers[n]
		line := BusinessLine{Answer: a, Text: a.Says(p) + " (" + p.Isolate(Minute(a.Time)) + ")",
			Words: p.FirstWords(&hotline.Note{Text: a.OwnWords()})}
		switch {
		case a.Refuses():
			refusals = append(refusals, line)
		case !a.ID.IsZero():
			others = append(others, line)
		case a.HasLeft:
			absent = append(absent, p.PartyName(a.Party))
		default:
			silent, awaited = append(silent, p.PartyName(a.Party)), a
		}
	}
	if silent != nil {
		others = append(others, BusinessLine{Answer: awaited, Text: p.Text("console.business-silent", "parties", p.List(silent))})
	}
	for _, a := range r.Answers {
		if a.DeclinedEarlier {
			others = append(others, BusinessLine{Text: p.Text("situation.declined-earlier-call", "party", p.PartyName(a.Party))})
		}
	}
	if absent != nil {
		others = append(others, BusinessLine{Text: p.Text("situation.absent", "parties", p.List(absent))})
	}
	return append(refusals, others...)
}
