package read

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
)

// handoverEdge is how many lines stay in sight at each end of a long handover. Officers mostly add
// their own words before or after the proposed text.
const handoverEdge = 5

// signedHandovers holds the handovers that have put today's officers on duty.
type signedHandovers struct {
	Instrument string
	List       []signedHandover
}

// signedHandover is the handover of one post, or of both if its officers have both roles.
type signedHandover struct {
	desk.PostView
	ID   hotline.ID
	From string // the officer who has left; "" if the statement cannot be read
	TLP  hotline.TLP
	// These three make up the signed text. A short one has only a Beginning.
	Beginning, Middle, End web.Words
	FoldedLines            int // in Middle
}

// newSignedHandovers reads the handover of each post. Its label is its own, because the next
// handover quotes nothing of it.
func newSignedHandovers(r *web.Request, i *session.Session, posts []desk.PostView) signedHandovers {
	all := signedHandovers{Instrument: i.Name}
	for _, post := range posts {
		h := signedHandover{PostView: post}
		if o := i.HandoverOf(r.Context(), post); o != nil && o.Body != nil {
			h.ID = o.ID
			h.From = i.Profile().AuthorName(o.Statement)
			h.TLP = o.Label()
			h.setText(history.TextOf(o.Body), history.LanguageOf(o.Body))
		}
		isShown := func(x signedHandover) bool { return x.From != "" && x.ID == h.ID }
		if !slices.ContainsFunc(all.List, isShown) {
			all.List = append(all.List, h)
		}
	}
	return all
}

func (h *signedHandover) setText(text, language string) {
	words := func(lines []string) web.Words {
		return web.Words{Text: strings.Join(lines, "\n"), Language: language, Whole: text}
	}
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) <= 3*handoverEdge {
		h.Beginning = words(lines)
		return
	}
	end := len(lines) - handoverEdge
	h.Beginning, h.Middle, h.End = words(lines[:handoverEdge]), words(lines[handoverEdge:end]), words(lines[end:])
	h.FoldedLines = end - handoverEdge
}
