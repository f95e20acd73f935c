package words

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Business is what stands between states without being an attack: advance notices, calls for
// consultations, requests for help, questions, admissions at an adviser, and suspensions. Package
// cases finds them, and every screen shows them in these words.

// BusinessRow is one piece of open business.
type BusinessRow struct {
	Header  *hotline.Header
	Body    hotline.Body
	Until   hotline.Time     // when the row leaves the list; 0 if only a statement ends it
	Answers []BusinessAnswer // to a call or a request for help, as far as our log can have them
	Count   *hotline.Count   // of a question; nil on a screen that may not show all positions
	Owed    hotline.Kind     // what our party must send without a duty, such as a position; or 0
	Closed  bool             // the question had closed when it was counted
}

// HasEnded reports whether the row has left the list by a time.
func (r *BusinessRow) HasEnded(now hotline.Time) bool { return r.Until != 0 && r.Until <= now }

// IsRunning reports whether the row is a vote that has not closed, or a notice of something that is
// not over. Neither has a duty, so its case alone would look settled.
func (r *BusinessRow) IsRunning(now hotline.Time) bool {
	isOpenVote := r.Count != nil && !r.Closed
	return isOpenVote || r.Header.Kind == hotline.KindAdvanceNotice && !r.HasEnded(now)
}

// BusinessAnswer is the reply of one party that counts. Its ID is zero if there is none.
type BusinessAnswer struct {
	Party        hotline.Party
	ID           hotline.ID
	Time         hotline.Time
	Disposition  hotline.Disposition
	Body         hotline.Body
	Label        hotline.TLP
	IsRetraction bool // the statement takes the party's newest answer back
	HasLeft      bool // the party no longer takes part in the convention, so no reply is awaited
	// DeclinedEarlier is set if the party has not answered this call, but has declined one that it
	// replaces. Label is then that of the refusal.
	DeclinedEarlier bool
}

// BusinessLine is one line of a row.
type BusinessLine struct {
	Text  string
	Words string // a party's own, which follow the text as a quotation
	// IsDeadline marks the line that says until when a vote is open. A screen that shows the
	// deadline of the row leaves it out.
	IsDeadline bool
	// Answer is the one that the line tells. If it names who has given none, it is one of those.
	Answer *BusinessAnswer
}

var names = map[hotline.Kind]codebook.Key{
	hotline.KindAdvanceNotice:     "console.business-advance-notice",
	hotline.KindConsult:           "console.business-consult",
	hotline.KindAssistanceRequest: "situation.asks-help",
	hotline.KindQuestion:          "console.business-question",
	hotline.KindAdmission:         "console.business-admission",
	hotline.KindSuspension:        "console.business-suspension",
}

// Name says who announces, asks or has suspended what. It quotes no words.
func (r *BusinessRow) Name(p *Formatter) string {
	h := r.Header
	key := names[h.Kind]
	activity := ""
	if notice, ok := r.Body.(*hotline.AdvanceNotice); ok {
		activity = p.Fact("activity", int(notice.Activity))
	}
	switch {
	case r.Closed:
		key = "console.business-question-closed"
	case h.Kind == hotline.KindSuspension && h.Case != nil:
		key = "console.business-suspension-case"
	}
	return p.Text(key, "party", p.PartyName(h.From), "parties", p.PartyNames(h.To), "activity", activity)
}

// maxNetworks is how many networks the row of an advance notice names.
const maxNetworks = 4

func firstNetworks(p *Formatter, networks []string) string {
	var shown []string
	for _, network := range networks[:min(len(networks), maxNetworks)] {
		shown = append(shown, p.Isolate(network))
	}
	if len(networks) > maxNetworks {
		shown = append(shown, "…")
	}
	return p.List(shown)
}

// Lines returns what a row says below its name and its author's words. The row may be nil.
func (r *BusinessRow) Lines(p *Formatter) (lines []BusinessLine) {
	if r == nil {
		return nil
	}
	add := func(text string) { lines = append(lines, BusinessLine{Text: text}) }
	switch b := r.Body.(type) {
	case *hotline.AdvanceNotice:
		add(p.Text("console.business-window", "from", Minute(b.From), "to", Minute(b.Until)))
		if len(b.Networks) > 0 {
			add(p.Text("console.business-networks", "networks", firstNetworks(p, b.Networks)))
		}
	case *hotline.Consult:
		if b.Proposed != 0 {
			add(p.Text("console.business-proposed", "time", Minute(b.Proposed)))
		}
		if place := p.FirstWords(&hotline.Note{Text: b.Means}); place != "" {
			lines = append(lines, BusinessLine{Text: p.Text("console.business-place"), Words: place})
		}
	case *hotline.Question:
		if r.Count != nil {
			return r.voteLines(p)
		}
	case *hotline.Admission:
		add(p.Say("selection"))
	}
	if r.Header.Kind == hotline.KindSuspension {
		add(p.Text("console.business-since", "time", Minute(r.Header.Issued)))
	}
	return append(lines, r.answerLines(p)...)
}

// Minute returns a time in UTC with its date.
func Minute(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04 UTC")
}
