package audit_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// assembly is five parties: XA lapses twice, XB asks about it, XB, XC and XD agree, XA dissents
// after another position, and XE is silent.
type assembly struct {
	*world
	question *hotline.Statement
	asks     *hotline.Question
	bodies   []string // disclosed by XB
}

// newSuite2 returns a world with a convention of suite 2.
func newSuite2(t *testing.T, codes ...hotline.Party) *world {
	return newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(terms(), all...)
		c.Suite = hotline.Suite2
		return hotlinetest.Amend(nil, c, all...)
	}, codes...)
}

func newAssembly(t *testing.T) *assembly {
	a := &assembly{world: newSuite2(t, "XA", "XB", "XC", "XD", "XE")}
	b := a.at("XB")
	begin := a.now
	for _, text := range []string{"One.", "Two."} {
		st := b.submit(b.Text(a.now, "XA", text))
		b.send(st, "XA")
		a.pass(4 * 60 * minute)
		b.tick()
		a.at("XA").tick()
		if text == "One." {
			ack := a.at("XA").submit(a.at("XA").Acknowledgement(a.now, st))
			a.at("XA").send(ack, "XB")
		}
	}
	a.asks = &hotline.Question{Matter: hotline.RepeatedLapses, Text: "Did XA keep its terms?",
		Options: []string{"No", "Yes"}, Closes: a.now + 60*minute,
		Share: hotline.Share{Num: 1, Den: 2}, Concerned: []hotline.Party{"XA"}, Record: lapsesIn(t, b, begin)}
	a.question = b.submit(b.By(b.Header(hotline.KindQuestion, a.now, hotlinetest.To("XA", "XC", "XD", "XE")), a.asks, "A1"))
	b.send(a.question, "XA", "XC", "XD", "XE")
	a.bodies = append(a.bodies, b.disclosureOf(a.question))
	for _, p := range []hotline.Party{"XC", "XB", "XD", "XA"} {
		a.position(p, 1)
	}
	a.position("XA", 2)
	a.pass(61 * minute)
	a.position("XC", 2)
	return a
}

// lapsesIn returns the record of XA's duties by the log of a party.
func lapsesIn(t *testing.T, p *peer, from hotline.Time) *hotline.Record {
	t.Helper()
	list, err := tally.NewRecord(audited(t, p.pair("XA")), "XA", from, p.w.now)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// position gives the position of a party to all others that have the question.
func (a *assembly) position(p hotline.Party, choice uint8) {
	a.pass(minute)
	by, to := a.at(p), slices.DeleteFunc([]hotline.Party{"XA", "XB", "XC", "XD", "XE"}, func(q hotline.Party) bool { return q == p })
	st := by.submit(by.By(by.Header(hotline.KindPosition, a.now, hotlinetest.To(to...),
		hotlinetest.In(*a.question.InCase()), hotlinetest.Re(a.question.ID)),
		&hotline.Position{Choice: choice, Confidence: 2, Text: "By our log."}, "A1"))
	by.send(st, to...)
	a.bodies = append(a.bodies, by.disclosureOf(st))
}

// Promise: from a dossier alone, every reader counts the same positions, the same dissent and the
// same silence, and sees every change of a position with the signatures for it. The record of the
// lapses is in the question.
func TestDossierCountsPositions(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	a := newAssembly(t)
	if r := a.asks.Record.Duties; len(r) != 2 || r[0].LateBy() == 0 || r[1].Done != 0 {
		t.Errorf("record %+v", r)
	}
	// One log suffices: it holds the positions with the tenders of their parties.
	out, sum := dossierOf(t, *a.question.InCase(), []string{a.at("XB").export(), a.at("XE").export()}, a.bodies...)
	if sum.Disclosed != len(a.bodies) {
		t.Errorf("%+v", sum)
	}
	exports, bodies, err := export.ExpandDossiers([]string{out})
	if err != nil {
		t.Fatal(err)
	}
	counts, unread, err := audited(t, exports...).CountDisclosedQuestions(bodies)
	if err != nil || len(counts) != 1 || len(unread) != 0 {
		t.Fatalf("%d counts, %d unread, %v", len(counts), len(unread), err)
	}
	n := counts[0]
	if n.Parties != 5 || n.Needed != 3 || !n.Reached || !slices.Equal(n.Options[0].Parties, []hotline.Party{"XB", "XC", "XD"}) ||
		!slices.Equal(n.Options[1].Parties, []hotline.Party{"XA"}) || !slices.Equal(n.Silent, []hotline.Party{"XE"}) ||
		len(n.Positions) != 6 {
		t.Errorf("%+v", n)
	}
	if b := mustRead(t, out, "bodies/"+a.question.ID.String()+".txt"); !bytes.Contains(b, []byte(", 3h30m0s late")) ||
		!bytes.Contains(b, []byte(", not done")) {
		t.Errorf("the question does not show the record:\n%s", b)
	}
	var text bytes.Buffer
	if err := render.WriteQuestions(&text, counts, unread); err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{"3 of 5 parties are for option 1, 3 are needed: share reached",
		"no position: XE", "replaced by a later position", "not counted: no other party logged it"} {
		if !bytes.Contains(text.Bytes(), []byte(part)) {
			t.Errorf("the count does not say %q:\n%s", part, &text)
		}
	}
	if _, err := dossier.Check(t.Context(), out, audit.Options{TempDir: t.TempDir()}); err != nil {
		t.Error(err)
	}
	if counts, unread, err = audited(t, exports...).CountDisclosedQuestions(bodies[:0]); err != nil || len(counts) != 0 || len(unread) != 1 {
		t.Errorf("without bodies: %d counts, %d unread, %v", len(counts), len(unread), err)
	}
}

// Promise: the verifier that shares no code with this one counts the same from the same dossier.
func TestTheOtherVerifierCountsPositions(t *testing.T) {
	t.Parallel()
	verifier(t)
	a := newAssembly(t)
	out, _ := dossierOf(t, *a.question.InCase(), []string{a.at("XB").export()}, a.bodies...)
	theirs, err := exec.CommandContext(t.Context(), "node", filepath.Join(verifierDir, "verify.mjs"), "question", out, "--json").Output()
	if exit, ok := err.(*exec.ExitError); err != nil && (!ok || exit.ExitCode() != audit.ExitTerms) {
		t.Fatalf("%v: %s", err, exit.Stderr)
	}
	ours, err := os.ReadFile(filepath.Join(out, export.FileQuestions))
	if err != nil {
		t.Fatal(err)
	}
	var x, y any
	if err := json.Unmarshal(theirs, &x); err != nil {
		t.Fatalf("%v: %s", err, theirs)
	}
	if err := json.Unmarshal(ours, &y); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(x, y) {
		t.Errorf("the other verifier counts\n%s\nthis one\n%s", theirs, ours)
	}
}

// Promise: the party that opened a case opens it to a further party with one statement to all. The
// further party can then speak in the case, and its log shows nothing from before (SPEC §6.14).
func TestCaseOpensToAFurtherParty(t *testing.T) {
	t.Parallel()
	a := &assembly{world: newSuite2(t, "XA", "XB", "XC")}
	b, c := a.at("XB"), a.at("XC")
	a.asks = &hotline.Question{Matter: 1, Text: "Who sees this?", Options: []string{"Both", "None"},
		Closes: a.now + 60*minute, Share: hotline.Share{Num: 1, Den: 1}}
	a.question = b.submit(b.By(b.Header(hotline.KindQuestion, a.now, hotlinetest.To("XA")), a.asks, "A1"))
	b.send(a.question, "XA")
	in := hotlinetest.In(*a.question.InCase())
	shown := b.submit(b.By(b.Header(hotline.KindEvidence, a.now, hotlinetest.To("XA", "XC"), in),
		&hotline.Evidence{Obtained: 1, Text: "Our log"}, "O1", "R1"))
	b.send(shown, "XA", "XC")
	answer := c.submit(c.By(c.Header(hotline.KindText, a.now, hotlinetest.To("XA", "XB"), in), &hotline.Note{Text: "We saw it too."}, "O1"))
	c.send(answer, "XA", "XB")
	wantFound(t, audited(t, a.at("XA").export(), b.export(), c.export()))
	if k := c.state.Case(*a.question.InCase()); len(k.Known) != 2 {
		t.Errorf("the further party knows %d statements of the case", len(k.Known))
	}
}
