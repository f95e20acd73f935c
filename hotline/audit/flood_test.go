package audit_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/quick"
)

// Promise: a flood is shown with the deadlines that were missed during it, and excuses none. A
// lapse after its end has no flood.
func TestFloodIsShownBesideItsLapses(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	b := w.at("XB")
	write := func(from hotline.Party) *hotline.Statement {
		p := w.at(from)
		st := p.submit(p.Text(w.now, "XB", "Is this yours?"))
		p.send(st, "XB")
		w.pass(1)
		return st
	}
	var waiting []*hotline.Statement
	for range audit.FloodSize {
		waiting = append(waiting, write("XA"))
	}
	waiting = append(waiting, write("XC"))
	w.pass(4 * 60 * minute)
	b.tick()
	for _, st := range waiting {
		b.submit(b.Acknowledgement(w.now, st))
	}
	w.pass(minute)
	write("XC")
	w.pass(4 * 60 * minute)
	b.tick()

	r := audited(t, b.export())
	var text, verdicts, object, page strings.Builder
	for _, err := range []error{render.WriteJSON(r, &object), render.WriteReport(r, &text, render.TextOptions{}), render.WriteVerdicts(r, &verdicts, render.TextOptions{}, nil),
		render.WriteHTMLReport(r, &page, codebook.English)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(r.Floods) != 1 || r.ExitCode() != audit.ExitTerms {
		t.Fatalf("exit code %d, floods %+v", r.ExitCode(), r.Floods)
	}
	if f := r.Floods[0]; f.Party != "XB" || f.From != "XA" || f.Peak != audit.FloodSize || f.Missed != audit.FloodSize+1 ||
		f.Others != 1 || f.Ended == 0 {
		t.Errorf("the flood is %+v", f)
	}
	if n := strings.Count(verdicts.String(), "during a flood"); n != audit.FloodSize+1 {
		t.Errorf("%d verdicts name the flood", n)
	}
	for out, want := range map[*strings.Builder]string{&text: "was given.\nOn ", &object: `"floods":[`, &page: "a flood of statements from"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in:\n%.2000s", want, out)
		}
	}
}
