package casefile

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// The fixed phrases that change an attack. Officers sign them in English, and the desks of all
// versions know them by this wording.
const (
	phraseContinues = "We still see the harmful traffic."
	phraseEnded     = "We no longer see the harmful traffic."

	PhraseLives = "Human life may be at risk. Please act at once."
	// PhraseStopped lets a state say that it has stopped the traffic when there is no open request
	// to which it could reply. Desks of version 0.9 show it as a message.
	PhraseStopped = "We have stopped the traffic."
)

// Phrase returns the signed wording of a word on the traffic.
func Phrase(says hotline.Confirmation) string {
	if says == hotline.TrafficEnded {
		return phraseEnded
	}
	return phraseContinues
}

// MayHoldPhrase reports whether the body of a kind can be a victim's word.
func MayHoldPhrase(k hotline.Kind) bool {
	return k == hotline.KindText || k == hotline.KindInformation || k == hotline.KindInquiry
}

// PhraseIn returns what the last phrase about the traffic in a body says, or 0.
func PhraseIn(k hotline.Kind, body hotline.Body) (says hotline.Confirmation) {
	for _, phrase := range phrasesIn(k, body) {
		says = cmp.Or(phrases[phrase], says)
	}
	return says
}

var phrases = map[string]hotline.Confirmation{phraseContinues: hotline.TrafficContinues,
	phraseEnded: hotline.TrafficEnded, PhraseLives: 0, PhraseStopped: 0}

// phrasesIn takes a phrase only as a line of its own, so that a quotation or a question is none.
func phrasesIn(k hotline.Kind, body hotline.Body) (list []string) {
	var text string
	switch b := body.(type) {
	case *hotline.Note:
		text = b.Text
	case *hotline.Information:
		text = b.Text
	case *hotline.Inquiry:
		text = strings.Join(b.Questions, "\n")
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if _, known := phrases[line]; known && MayHoldPhrase(k) {
			list = append(list, line)
		}
	}
	return list
}

// Says returns what a statement says of the traffic, whoever its author is, or 0.
func (x *Statement) Says() hotline.Confirmation { return cmp.Or(x.Confirms, x.Phrase) }

// readPhrases notes whether the body has PhraseLives or PhraseStopped, so that this is still known
// after the body is dropped.
func (x *Statement) readPhrases() {
	list := phrasesIn(x.Kind, x.Body)
	x.lives = x.lives || slices.Contains(list, PhraseLives)
	x.stopped = x.stopped || slices.Contains(list, PhraseStopped)
}
