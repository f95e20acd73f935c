package prose

import (
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// Word says what a victim, whose name is given, has last said of the traffic.
func Word(b *codebook.Book, w *casefile.Word, victim string) string {
	key := codebook.Key("attention.no-word")
	if w.Known() {
		key = codebook.Key("attention." + w.Says.String())
	} else if w.Unknown {
		key = "attention.word-unknown"
	}
	return b.Text(key, "party", victim)
}
