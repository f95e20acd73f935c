package prose

import "example.org/hotline/hotline/codebook"

// WordCode names what one side has last said in an attack. The codebook has a sentence for each,
// and a shorter text for the table of a situation.
type WordCode string

// The codes.
const (
	WordWarns           WordCode = "warns"
	WordReports         WordCode = "reports"
	wordSource          WordCode = "source"
	wordTraffic         WordCode = "traffic"
	wordOngoing         WordCode = "ongoing"
	wordContained       WordCode = "contained"
	wordMarksEnded      WordCode = "marks-ended"
	wordFinal           WordCode = "final"
	wordAsks            WordCode = "asks"
	wordContinues       WordCode = "continues"
	wordContinuesAsks   WordCode = "continues-asks"
	wordEnded           WordCode = "ended"
	wordStopped         WordCode = "stopped"
	wordNotFound        WordCode = "not-found"
	wordNotOurs         WordCode = "not-ours"
	wordLeadsOn         WordCode = "leads-on"
	wordLeadsTo         WordCode = "leads-to"
	wordDeclined        WordCode = "declined"
	wordPassesNotFound  WordCode = "passes-not-found"
	wordPassesBack      WordCode = "passes-back"
	wordPassesBackOf    WordCode = "passes-back-of"
	wordDeclinedOnTrail WordCode = "declined-on-trail"
	wordAnswered        WordCode = "answered"
)

// key returns the key of the code's sentence.
func (c WordCode) key() codebook.Key { return codebook.Key("console.word-" + c) }
