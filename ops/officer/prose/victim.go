package prose

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// Word says what a victim, whose name is given, has last said of the traffic.
func Word(b *codebook.Book, w *casefile.Attack, victim string) string {
	key := codebook.Key("attention.no-word")
	if w.Known() {
		key = codebook.Key("attention." + w.Says.String())
	} else if w.Unread > 0 {
		key = "attention.word-unknown"
	}
	return b.Text(key, "party", victim)
}

var wordCodes = map[casefile.Meaning]WordCode{casefile.Warns: WordWarns,
	casefile.NamesSource: wordSource, casefile.NamesTraffic: wordTraffic,
	casefile.MarksOngoing: wordOngoing, casefile.MarksContained: wordContained,
	casefile.MarksEnded: wordMarksEnded, casefile.AsksToStop: wordAsks,
	casefile.SeesTraffic: wordContinues, casefile.SeesEnd: wordEnded,
	casefile.SeesTrafficAndAsks: wordContinuesAsks}

var answerCodes = map[casefile.Answer]WordCode{casefile.SaidStopped: wordStopped,
	casefile.NotFound: wordNotFound, casefile.NotOurs: wordNotOurs,
	casefile.LeadsOn: wordLeadsOn, casefile.Declined: wordDeclined,
	casefile.NoResult: wordAnswered}

// MeaningOf tells what one side has last said in an attack. It returns the code, and the further
// state that its sentence names, if any.
func MeaningOf(w casefile.LastWord, in *casefile.Attack) (code WordCode, further hotline.Party) {
	reply := hotline.AsReply(w.Body)
	switch {
	case w.Means == casefile.Warns && w.Kind == hotline.KindThirdPartyReport:
		return WordReports, ""
	case w.Means == casefile.MarksEnded && w.Body == nil:
		return wordFinal, ""
	case w.Means != casefile.Answers:
		return wordCodes[w.Means], ""
	case w.Answer == casefile.LeadsOn && reply.LeadsTo != "":
		return wordLeadsTo, reply.LeadsTo
	case w.Answer == casefile.NotFound && PassesNotFoundBack(reply):
		return wordPassesNotFound, ""
	case w.Answer != casefile.Declined:
		return answerCodes[w.Answer], ""
	// The codes of a refusal say "we decline" even if the sender only forwards another's refusal.
	case PassesRefusalBack(reply) && in.LeadsTo != "":
		return wordPassesBackOf, in.LeadsTo
	case PassesRefusalBack(reply):
		return wordPassesBack, ""
	case w.OnTrail:
		return wordDeclinedOnTrail, ""
	}
	return wordDeclined, ""
}

// SpeaksOfIncident reports whether a last word must not be said to speak of an attack.
func SpeaksOfIncident(w casefile.LastWord, in *casefile.Attack) bool {
	// The line has the time of w, so a later change of mind must not make it speak of an attack.
	wasAccident := slices.ContainsFunc(in.Natures, func(n casefile.Nature) bool { return n.From == in.Other && n.NamesAccident() })
	return wasAccident && w.NatureCode() != casefile.NatureAttack
}

// LastWord describes what one side has last said in an attack, without naming that side.
func LastWord(b *codebook.Book, w casefile.LastWord, in *casefile.Attack) string {
	code, further := MeaningOf(w, in)
	sentence := code.key()
	if SpeaksOfIncident(w, in) {
		sentence = cmp.Or(incidentTexts[code], sentence)
	}
	text := b.Text(sentence, "party", b.Named(string(further)))
	if ground := hotline.AsReply(w.Body).Ground; w.Answer == casefile.Declined && ground != 0 {
		text += " " + b.Text("console.word-ground", "words", b.Fact("ground", int(ground)))
	}
	return text
}

// WordsBeyondCodes returns the text of a statement without what its author's desk has proposed.
// Those lines say nothing beyond the codes.
func WordsBeyondCodes(x *casefile.Statement, text, language string) string {
	codes := &hotline.Header{Requests: x.Requests, Outcomes: x.Outcomes, Confirms: x.Confirms}
	if text == "" || RepeatsCodes(codes, text, language) {
		return ""
	}
	lines := slices.DeleteFunc(strings.Split(OwnWords(text), "\n"), func(line string) bool { return IsStock(line, language) })
	return strings.Join(lines, "\n")
}

// PassedBack returns the text with which a state in the middle of a trail tells the victim what a
// further state has said. It is English, in lines that the victim's desk can translate. isPart
// is set if that state's word does not cover all sources. The text then lacks the phrase by which
// the victim's desk shows the attack as stopped.
func PassedBack(s *casefile.Step, isPart bool) string {
	lines := []string{English("write.passes-back", "party", string(s.Party))}
	w := s.Untold.Word
	if w.Means != 0 && w.Answer != casefile.SaidStopped {
		lines = append(lines, English(wordCodes[w.Means].key()))
	}
	for _, q := range s.Further {
		lines = append(lines, outcomeLines(q)...)
	}
	isDone := func(q *casefile.Request) bool {
		result, _ := q.Result(hotline.RequestStop)
		return result == hotline.ResultDone
	}
	switch isStopped := w.Answer == casefile.SaidStopped || slices.ContainsFunc(s.Further, isDone); {
	case isStopped && isPart:
		lines = append(lines, English("write.passes-part"))
	case isStopped:
		lines = append(lines, casefile.PhraseStopped)
	}
	if s.Untold.LifeAtRisk {
		lines = append(lines, casefile.PhraseLives)
	}
	return strings.Join(lines, "\n")
}

// outcomeLines returns each thing that was asked with its outcome, and the details of those.
func outcomeLines(q *casefile.Request) (lines []string) {
	b := codebook.Open(codebook.English)
	for _, r := range q.Requests {
		if result, _ := q.Result(r); result != 0 {
			lines = append(lines, OutcomesAsText(b, []hotline.Outcome{{Request: r, Result: result}}, 0))
		}
	}
	if ground := q.Details(hotline.ResultRefused).Ground; ground != 0 {
		lines = append(lines, b.Fact("ground", int(ground)))
	}
	if to := q.Details(hotline.ResultLeadsOn).LeadsTo; to != "" {
		lines = append(lines, English(wordLeadsTo.key(), "party", string(to)))
	}
	return lines
}
