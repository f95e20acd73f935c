package officer

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// twoConventions returns XA's desk under a convention with XB, and its session under one named
// nuclear, in which only XC has sent its networks.
func twoConventions(t *testing.T) (w *parties, here *partyDesk, nuclear *Session) {
	w, nuclear = newParties(t), newParties(t).onlyListOf("XC")
	here, xb := w.desks["XA"], w.desks["XB"]
	c, docs := hotlinetest.Draft(hotlinetest.Terms("crisis"), here.keys, xb.keys), new(ceremony.Documents)
	c.Suite = hotline.Suite3
	w.must(docs.Add(hotlinetest.Amend(nil, c, here.keys, xb.keys).Raw))
	for _, d := range []*partyDesk{here, xb} {
		w.must(docs.Add(d.keys.Directory(1).Raw))
		d.Documents, d.log = docs, nil
	}
	texts, id := splitNetworkList([]netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")})
	w.must(w.send(xb, &compose.Message{Kind: hotline.KindNetworks, Status: hotline.Actual, Precedence: hotline.Routine,
		To: []hotline.Party{"XA"}, Body: &hotline.Networks{List: id, Part: 1, Parts: 1, Networks: texts[0]}}))

	nuclear.Settings.Home = filepath.Join(here.Settings.Home, "nuclear")
	for i, s := range []*home.Settings{here.Settings, nuclear.Settings} {
		s.Pin = hotline.ID{byte(i + 1)}
		w.must(os.MkdirAll(s.Home, 0o700))
		w.must(os.WriteFile(filepath.Join(s.Home, home.SettingsFile), fmt.Appendf(nil, "party = 'XA'\nconvention = '%s'\n", s.Pin), 0o600))
	}
	return w, here, nuclear
}

// onlyListOf returns XA's session, whose log holds only the networks of p.
func (w *parties) onlyListOf(p hotline.Party) *Session {
	d := w.desks["XA"]
	d.log = slices.DeleteFunc(d.log, func(v *desk.ShowView) bool { return v.Item.From != p })
	return d.Session
}

// TestReviewNamesTheStateOfAnotherConvention: nobody signs a warning or a request without learning
// that a state of another convention lists an address in it. A script signs what it did before.
func TestReviewNamesTheStateOfAnotherConvention(t *testing.T) {
	const ofXB, ofXC = "TCP 198.51.100.23:50731 -> 203.0.113.88:22", "TCP 198.51.100.23:50731 -> 192.0.2.88:22"
	w, d, nuclear := twoConventions(t)
	p := &words.Formatter{Book: codebook.Open(codebook.English)}
	answers := func(rows ...string) form.Answers {
		return form.Answers{"observation": rows, "precedence": {"FLASH"}, "answer": {"yes", "yes", "yes", "yes"},
			"releaser": {d.keys.Name("R1")}, "incident": {"scanner"}, "state": {"ongoing"}}
	}
	expect := func(r *review.Review, code review.Code, words ...string) {
		t.Helper()
		if !slices.ContainsFunc(r.Cautions, func(c review.Caution) bool {
			return c.Code == code && !slices.ContainsFunc(words, func(x string) bool { return !strings.Contains(c.Text+c.Next, x) })
		}) {
			t.Errorf("no caution %s with %q in %+v", code, words, r.Cautions)
		}
	}
	reviewOf := func(a form.Answers) *review.Review {
		t.Helper()
		plan, err := w.plan(d, "", a)
		w.must(err)
		r, err := plan.Review(t.Context(), p)
		w.must(err)
		return r
	}
	expect(reviewOf(answers(ofXB, ofXC)), review.Targets, "--home "+nuclear.Settings.Home) // no copy of its lists yet

	w.must(nuclear.Log().KeepNetworks(t.Context()))
	named := []string{"192.0.2.88", "XC", "--home " + nuclear.Settings.Home}
	expect(reviewOf(answers(ofXB, ofXC)), review.ForeignAddress, named...)
	a := answers(ofXB)
	if r := reviewOf(a); r.Texts(review.ForeignAddress) != nil {
		t.Errorf("about a target of XB: %+v", r.Cautions)
	}
	a["text"] = []string{"Host of ours scans 203.0.113.88 and 192.0.2.88"}
	expect(reviewOf(a), review.ForeignAddress, named...)
	a = answers(ofXC)
	a["to"] = []string{"XB"}
	expect(reviewOf(a), review.Misdirected, named...)
	m, err := w.fill(d, hotline.KindInquiry, "", form.Answers{"to": {"XB"}, "request": {"stop"}, "question": {"Stop it."},
		"observation": {"TCP 192.0.2.88:50731 -> 198.51.100.23:22"}})
	w.must(err)
	r, err := d.Composer().reviewMessage(t.Context(), p, m)
	w.must(err)
	expect(r, review.ForeignAddress, named...)

	proposes := func(plans func(context.Context, string, form.Answers) (*Warning, error), a form.Answers, field string) bool {
		plan, _ := plans(t.Context(), "", a) // the questions are there despite a refusal
		return slices.ContainsFunc(plan.Questions, func(q guide.Question) bool { return q.Name == field && len(q.Usual) > 0 })
	}
	for field, a := range map[string]form.Answers{"to": answers(ofXC), "target": a} {
		if proposes(d.Composer().PlanWarning, a, field) || proposes(d.Composer().PlanWarningToAsk, a, field) {
			t.Errorf("%s: the victim in another convention is a default", field)
		}
	}
}
