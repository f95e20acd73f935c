package signing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// This file shows the table of an act with many states to its drafter and its releaser, and then
// what became of each state.

// writeGrid prints a table after an empty line.
func writeGrid(p *terminal.Sheet, g flood.Grid) {
	if g == nil {
		return
	}
	widths := make([]int, len(g[0]))
	for _, row := range g {
		for i, cell := range row {
			widths[i] = max(widths[i], prose.Width(cell))
		}
	}
	p.Line()
	for _, row := range g {
		var cells []string
		for i, cell := range row {
			cells = append(cells, terminal.Pad(cell, widths[i]))
		}
		p.Line(strings.TrimRight(strings.Join(cells, "  "), " "))
	}
}

// writeTable prints a review: each different wording once, and then the table of states.
func writeTable(s *cli.Session, p *terminal.Sheet, t *flood.Table) {
	for _, l := range t.Representatives() {
		p.Line()
		p.WriteStatement(s.Documents, l.Request, l.WithoutRows())
	}
	p.Line()
	cli.WriteWrappedText(p, t.Caption(p.Formatter().Book))
	writeGrid(p, t.Grid(p.Formatter()))
	p.Line()
	cli.WriteWrappedText(p, t.Notes...)
	writeReview(p, t.Review)
}

// confirmTable asks whether to sign a table, and shows the statement and the list of each state
// that the officer names. It returns the line that the officer wants ticked or unticked first, or
// nil.
func confirmTable(s *cli.Session, p *terminal.Sheet, t *flood.Table, mayUntick bool) (toggled *flood.Line, _ error) {
	if mayUntick {
		cli.WriteWrappedText(p, p.Text("write.flood-untick"))
	}
	for {
		answer, err := s.PromptLine(p.Text("write.flood-confirm", "officer", s.Self.Name) + " [y/N] ")
		if err != nil {
			return nil, err
		}
		code, unticks := strings.CutPrefix(answer, "-")
		i := slices.IndexFunc(t.Lines, func(l *flood.Line) bool { return string(l.Party) == strict.Party(code) })
		if i < 0 || cli.YesOrNo[answer] != "" { // "no" is an answer, and NO a state
			return nil, cli.RequireYes(answer)
		}
		l := t.Lines[i]
		if unticks && mayUntick {
			return l, nil
		}
		if l.Request != nil {
			p.WriteStatement(s.Documents, l.Request, l.Body)
		}
		if l.HasList {
			fmt.Fprintf(p, "%s", l.List())
		}
	}
}

// signPlan shows a plan, and signs it. If mayAsk is set, the officer must agree first, and can have
// it planned again for other states unless replan is nil.
func signPlan(ctx context.Context, s *cli.Session, plan *flood.Plan, mayAsk bool,
	replan func(ticked []hotline.Party) (*flood.Plan, error)) error {
	p := s.NewPrinter(s.Err)
	given := s.Consent()
	for {
		if s.JSON {
			writeCautions(p, plan.Review)
		} else {
			writeTable(s, p, &plan.Table)
		}
		if !mayAsk || !slices.ContainsFunc(plan.Lines, func(l *flood.Line) bool { return l.Step.MayTick() }) {
			break
		}
		toggled, err := confirmTable(s, p, &plan.Table, replan != nil)
		if err != nil {
			return err
		}
		if toggled == nil {
			given = s.ConsentAfter(plan.Review)
			break
		}
		toggled.Ticked = !toggled.Ticked
		if plan, err = replan(tickedStates(&plan.Table)); err != nil {
			return err
		}
	}
	if len(plan.Lines) == 0 {
		return cmp.Or(plan.Incomplete(), plan.Err())
	}
	err := plan.Send(ctx, s.Session, given)
	if replan != nil && needsNewReview(p, given, err) {
		if plan, err = replan(tickedStates(&plan.Table)); err == nil {
			return signPlan(ctx, s, plan, mayAsk, replan)
		}
	}
	if err != nil {
		return err
	}
	result := map[string]any{"not_sent": plan.NotSent, "in_doubt": plan.InDoubt()}
	return cmp.Or(showTable(s, &plan.Table, result), plan.Incomplete())
}

// tickedStates returns a list that is not nil, which would tick all.
func tickedStates(t *flood.Table) []hotline.Party {
	ticked := []hotline.Party{}
	for _, l := range t.Ticked() {
		ticked = append(ticked, l.Party)
	}
	return ticked
}

// releaseByState shows the drafts of an act, asks once unless yes is set, and releases them.
func releaseByState(ctx context.Context, s *cli.Session, r *flood.Release, yes bool) error {
	p := s.NewPrinter(s.Err)
	given := s.Consent()
	writeTable(s, p, &r.Table)
	for !yes {
		toggled, err := confirmTable(s, p, &r.Table, true)
		if err != nil {
			return err
		}
		if toggled == nil {
			given = s.ConsentAfter(r.Review)
			break
		}
		toggled.Ticked = !toggled.Ticked
		writeGrid(p, r.Grid(p.Formatter()))
	}
	if err := r.Send(ctx, s.Session, given); err != nil {
		return err
	}
	return showTable(s, &r.Table, map[string]any{})
}

// showTable prints what became of each state, and returns a failure if one has failed. result holds
// further fields for the JSON.
func showTable(s *cli.Session, t *flood.Table, result map[string]any) error {
	var sent, placed []*words.Sent
	states := []map[string]any{}
	for _, l := range t.Lines {
		state := map[string]any{"party": l.Party, "step": l.Step, "ticked": l.Ticked, "sources": l.Sources, "count": l.Count,
			"request_waits": l.RequestWaits, "list_waits": l.ListWaits}
		if l.Later != nil {
			state["later"] = l.Later
		}
		request, list := l.Places()
		if request != nil {
			state["request"], placed = viewing.SentStatementJSON(request), append(placed, request)
		}
		if list != nil {
			state["list"], placed = viewing.SentStatementJSON(list), append(placed, list)
		}
		sent = append(sent, l.Sent, l.ListSent)
		if l.Err != nil {
			state["error"] = fault.Explain(l.Err)
			s.Warn(fmt.Errorf("%s: %w", l.Party, fault.Explain(l.Err)))
		}
		states = append(states, state)
	}
	result["states"], result["notes"], result["cautions"] = states, t.Notes, viewing.CautionsJSON(t.Review)
	sent = slices.DeleteFunc(sent, func(x *words.Sent) bool { return x == nil })

	// The new drafts come first, because older ones may belong to another release.
	waiting := slices.DeleteFunc(slices.Concat(sent, placed), func(x *words.Sent) bool { return x.Place != nil })
	if len(waiting) > 0 {
		result["release"] = waiting[0].Statement.ID.String()
	}
	s.CompareClocksAfter(sent)
	err := s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		for _, x := range sent {
			h := &x.Statement.Header
			cells := []string{p.Signed(h.Status), p.Column("kind", p.Kind(h.Kind)), p.Isolate(x.Statement.ID.Short()),
				p.Formatter().Parties(h.To)}
			if x.WaitsFor != nil {
				cells = append(cells, p.Text("write.flood-is-draft"))
			}
			p.Line(cells...)
			if len(x.Files) > 0 {
				p.WriteSent(x)
			}
		}
		if len(waiting) > 0 {
			cli.WriteWrappedText(p, p.Text("write.flood-waits", "releaser", waiting[0].WaitsFor.Name))
			p.Line(codebook.Command(p.Book, "    hotline release "+waiting[0].Statement.ID.Short()))
		}
		if slices.ContainsFunc(t.Lines, func(l *flood.Line) bool { return l.ListWaits || l.RequestWaits }) {
			cli.WriteWrappedText(p, p.Text("write.flood-then"))
			p.Line(codebook.Command(p.Book, "    hotline inquire --by-state"))
		}
	})
	return cmp.Or(partialFailure(t.Err(), len(sent) > 0), err)
}

// partialFailure returns the error of an act in which a state has failed. If others have not, the
// exit code must not say that nothing was done.
func partialFailure(cause error, someSent bool) error {
	if cause == nil {
		return nil
	}
	f := *fault.Explain(cause)
	if f.Effect == fault.Unreachable && someSent {
		f.Effect = fault.Unknown
	}
	if f.Effect == fault.Unknown {
		f.Next = "run the same command again: it sends only what is missing"
	}
	return &f
}
