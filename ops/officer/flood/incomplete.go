package flood

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// SetDoubtsAside lets [Prepare] go on without the lines in doubt, for a caller that cannot ask. So
// one forged header holds back no request. The caller must then report [Plan.Incomplete].
func (l *Log) SetDoubtsAside() {
	if l.Counted > 0 && len(l.Doubts) > 0 {
		l.aside, l.Doubts = l.Doubts, nil
	}
}

// InDoubt is a kind of line that an act has left out, as programs read it.
type InDoubt struct {
	Kind    string   `json:"kind"`
	Lines   int      `json:"lines"`
	Line    int      `json:"line"` // the number of an example
	Text    string   `json:"text"` // that line; an attacker may have written it
	Answers []Answer `json:"answers"`
}

// Answer is one answer for [Reading], with what it means in English.
type Answer struct {
	Lines string `json:"lines"`
	Means string `json:"means"`
}

// InDoubt returns the kinds of lines that were set aside.
func (p *Plan) InDoubt() []InDoubt {
	list := []InDoubt{}
	if p.counts == nil {
		return list
	}
	english := &words.Formatter{Book: codebook.Open(codebook.English)}
	for _, d := range p.counts.aside {
		x := InDoubt{Kind: d.Name(), Lines: d.Lines, Line: d.Line, Text: prose.OneLine(d.Text)}
		for _, way := range waysOf(english, d) {
			x.Answers = append(x.Answers, Answer{way.Answer, way.Words})
		}
		list = append(list, x)
	}
	return list
}

// Incomplete returns a failure if a part of the act is not drafted, although no state has failed.
// Call it after Send, or in its place if the plan has no lines.
func (p *Plan) Incomplete() error {
	var withoutRoom, heldBack []hotline.Party
	for _, x := range p.items {
		switch {
		case x.Ticked && (x.RequestWaits || x.ListWaits):
			withoutRoom = append(withoutRoom, x.Party)
		case p.isHeldBack(x):
			heldBack = append(heldBack, x.Party)
		}
	}

	var causes, steps []string
	if p.counts != nil && p.counts.aside != nil {
		open := checkDoubts(p.counts.aside)
		if len(p.Lines) == 0 {
			return open
		}
		f := fault.Explain(open)
		causes = append(causes, strings.TrimSuffix(f.Text, "."))
		steps = append(steps, "run the command again, and "+f.Next)
	}
	if withoutRoom != nil {
		causes = append(causes, "the drafts have no room for what is left for "+prose.JoinParties(withoutRoom))
		steps = append(steps, "after a release, run hotline inquire --by-state without a log")
	}
	if heldBack != nil {
		causes = append(causes, "an earlier request to "+prose.JoinParties(heldBack)+" holds back further sources")
		steps = append(steps, "have it released or withdraw it, and run the command again")
	}
	if causes == nil {
		return nil
	}
	return fault.Refuse(fault.CodeIncomplete, strings.Join(steps, "; "),
		"a part is not drafted: %s", strings.Join(causes, "; "))
}

// isHeldBack reports whether an earlier request surely lacks some of an item's sources. The list of
// a draft is sealed, so it is taken to hold as many of them as it can.
func (p *Plan) isHeldBack(x *item) bool {
	if x.Step == Asked && !x.job.Replaces.IsZero() && x.request != nil {
		return true // The draft that it was to replace has just been released.
	}
	lacking, m := uint64(x.undrafted), p.act.matter()
	for n, d := range p.drafts {
		if m.isDrafted(p.drafts[n:n+1], x.Party) {
			lacking -= min(lacking, history.TrafficOf(d.Body).Omitted)
		}
	}
	return lacking > 0
}
