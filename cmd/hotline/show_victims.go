package main

import (
	"context"
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

// fetchVictimsWords returns the victims' last words in a statement's case. It is silent about an
// error, because the lookup of the case's addresses has met and reported the same.
func (s *session) fetchVictimsWords(ctx context.Context, st *hotline.Statement) (words []casefile.Word) {
	if st.InCase() != nil {
		words, _ = s.Reader().VictimsWords(ctx, *st.InCase())
	}
	return words
}

// fetchWordsAfterPhrase is fetchVictimsWords after a statement that may hold our word as a phrase.
// It only gives a hint, and the statement has been sent, so an error is dropped.
func (s *session) fetchWordsAfterPhrase(st *hotline.Statement) []casefile.Word {
	if st.Header.Kind != hotline.KindInformation || st.Header.Confirms != 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), inquiryProgressTimeout)
	defer cancel()
	return s.fetchVictimsWords(ctx, st)
}

// victimsWord is an element of the JSON field "traffic".
type victimsWord struct {
	Victim    hotline.Party `json:"victim"`
	To        hotline.Party `json:"to"`
	Says      string        `json:"says"` // continues, ended or unknown
	Statement string        `json:"statement,omitempty"`
}

func wordsJSON(words []casefile.Word) (list []victimsWord) {
	for _, w := range words {
		x := victimsWord{Victim: w.Victim, To: w.To, Says: "unknown"}
		if w.Known() {
			x.Says, x.Statement = w.Says.String(), w.Statement.ID.String()
		}
		list = append(list, x)
	}
	return list
}

// writeVictimsWords prints what victims have said, and offers a request to stop where our word is
// sealed.
func (s *session) writeVictimsWords(p *terminal.Sheet, words []casefile.Word) {
	var lines, commands []string
	for _, w := range words {
		if w.Known() {
			lines = append(lines, p.Text(codebook.Key("attention."+w.Says.String()), "party", string(w.Victim))+
				" ("+p.Isolate(p.Formatter().Clock(w.Statement.Time))+")")
		}
		if w.Victim == s.Party() && w.Sealed() {
			commands = append(commands, fmt.Sprintf("hotline inquire --case %s --to %s --request stop --question TEXT",
				w.About.ID.Short(), w.To))
		}
	}
	if lines == nil {
		return
	}
	if commands != nil {
		lines = append(lines, p.Text("attention.word-sealed"))
	}
	fmt.Fprintln(p)
	p.WriteRows(view.Row{Name: p.Label("last-word"), Value: strings.Join(lines, "\n")})
	for _, command := range commands {
		fmt.Fprintln(p, "  "+command)
	}
}
