package prose

import (
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// Nature says what a party calls an event, such as "XA says: an accident."
func Nature(b *codebook.Book, n casefile.Nature) string {
	name := func(x *casefile.Statement) string { return NatureName(b, x.NatureCode()) }
	party := b.Named(string(n.From))
	if n.Former == nil {
		return b.Text("console.nature-says", "party", party, "nature", name(n.Statement))
	}
	return b.Text("console.nature-changed", "party", party, "nature", name(n.Statement), "former", name(n.Former))
}

// NatureName names the nature of an event, such as "an accident".
func NatureName(b *codebook.Book, code uint8) string {
	switch code {
	case casefile.NatureAccident:
		return b.Text("console.nature-accident")
	case casefile.NatureAttack:
		return b.Text("console.nature-attack")
	}
	return b.Fact("nature", int(code))
}

// incidentTexts replaces the texts of LastWord that speak of an attack.
var incidentTexts = map[WordCode]codebook.Key{
	WordWarns:      "console.word-warns-incident",
	WordReports:    "console.word-reports-incident",
	wordOngoing:    "console.word-ongoing-incident",
	wordContained:  "console.word-contained-incident",
	wordMarksEnded: "console.word-marks-ended-incident",
}
