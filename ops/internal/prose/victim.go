package prose

import (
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

// Ground says why a state, whose name is given, has declined to stop an attack, or returns "". It
// names no state if the refusal may be a further one's.
func Ground(b *codebook.Book, a *casefile.Attack, asked string) string {
	reply := hotline.AsReply(a.Reply.Body)
	if reply.Ground == 0 {
		return ""
	}
	words := b.Fact("ground", int(reply.Ground))
	if a.Trail != nil || PassesRefusalBack(reply) {
		return b.Text("report.ground-on-trail", "words", words)
	}
	return b.Text("audit.ground", "party", asked, "words", words)
}
