package audit_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// newAccession returns a world of the voters XA to XD, and XE, which acceded. XD keeps no log.
func newAccession(t *testing.T) *world {
	var all []*hotlinetest.Party
	w := newWorldUnder(t, func(founders []*hotlinetest.Party) *hotline.SignedConvention {
		all, founders[3].OfficersOnly = founders, true
		c := hotlinetest.Draft(terms(), founders...)
		c.Suite, c.Depositary = hotline.Suite2, "XA"
		return hotlinetest.Amend(nil, c, founders...)
	}, "XA", "XB", "XC", "XD")
	e := &peer{Party: hotlinetest.NewParty("XE", "audit"), w: w, state: ledger.New(),
		results: map[hotline.ID]*ledger.Result{}}
	w.parties["XE"] = e
	first := all[0].Convention
	next := first.Convention
	next.Version, next.Previous = 2, first.Hash
	next.Parties = append(slices.Clone(next.Parties), hotline.Member{Party: "XE", Root: e.Root.Public(), Acceded: true})
	second := hotlinetest.Amend(first, &next, all[0], e.Party)
	all = append(all, e.Party)
	for _, p := range all {
		p.Convention = second
		for _, q := range all {
			p.Introduce(q)
		}
	}
	e.do(&ledger.Command{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: "XE", Generation: 1, Convention: first.ID, Rules: 1}})
	e.do(&ledger.Command{Type: ledger.Members, Voters: []string{e.Name("1"), e.Name("2"), e.Name("3")}})
	e.do(&ledger.Command{Type: ledger.Document, Document: first.Raw})
	for _, code := range []hotline.Party{"XA", "XB", "XC", "XE"} {
		p := w.at(code)
		p.do(&ledger.Command{Type: ledger.Document, Document: second.Raw})
		for _, q := range all {
			if p == e || q == e.Party {
				p.do(&ledger.Command{Type: ledger.Document, Document: q.Directory(1).Raw})
			}
		}
	}
	return w
}

// voteOfFive returns the dossier of a question that needs three of four voters. XB, XC and XE say
// yes. The question never reaches XA, and XD acknowledges it by envelope without a position.
func voteOfFive(t *testing.T) string { return disclosedVote(t, 3, hotline.Share{Num: 2, Den: 3}) }

// disclosedVote is voteOfFive with its first positions disclosed, and any share.
func disclosedVote(t *testing.T, positions int, share hotline.Share) string {
	w := newAccession(t)
	b := w.at("XB")
	asks := &hotline.Question{Matter: 1, Text: "Is it one worm?", Options: []string{"Yes", "No"},
		Closes: w.now + 60*minute, Share: share}
	question := b.submit(b.By(b.Header(hotline.KindQuestion, w.now, hotlinetest.To("XA", "XC", "XD", "XE")), asks, "A1"))
	b.send(question, "XC", "XE")
	b.do(&ledger.Command{Type: ledger.Hand, Handed: &hotline.Handed{Statement: question.ID,
		Index: b.results[question.ID].Index, To: "XD", By: b.Name("L1")}})
	b.do(&ledger.Command{Type: ledger.Bring, Statement: w.at("XD").Acknowledgement(w.now, question).Raw, By: b.Name("L1")})
	bodies := []string{b.disclosureOf(question)}
	for _, route := range [][2]hotline.Party{{"XB", "XC"}, {"XC", "XB"}, {"XE", "XB"}} {
		p := w.at(route[0])
		h := p.Header(hotline.KindPosition, w.now, hotlinetest.To(route[1]), hotlinetest.In(*question.InCase()),
			hotlinetest.Re(question.ID))
		st := p.submit(p.By(h, &hotline.Position{Choice: 1, Confidence: 2}, "A1"))
		p.send(st, route[1])
		bodies = append(bodies, p.disclosureOf(st))
	}
	out, _ := dossierOf(t, *question.InCase(), []string{b.export()}, bodies[:1+positions]...)
	return out
}

// Promise: the auditor shows the position of a member without a vote and doesn't count it. It calls
// only a party silent that had the question.
func TestAuditorCountsVotersOnly(t *testing.T) {
	t.Parallel()
	text := string(mustRead(t, voteOfFive(t), "questions.txt"))
	for _, part := range []string{
		"2 of 4 parties are for option 1, 3 are needed: the result is not certain\n",
		"could change the result: XA, XD\n",
		"this rests on the logs of: XB\n",
		"before the question closes: positions could still be given or changed\n",
		"option 1, Yes: XB, XC\n",
		"not counted: this member has no vote\n",
		"no position: XD\n",
		"no position, and no proof here that the question arrived before it closed: XA\n",
	} {
		if !strings.Contains(text, part) {
			t.Errorf("the count does not say %q:\n%s", part, text)
		}
	}
}

// Promise: the second verifier also counts voters only, and finds the same parties silent.
func TestTheOtherVerifierCountsVotersOnly(t *testing.T) {
	t.Parallel()
	verifier(t)
	out := voteOfFive(t)
	theirs, err := exec.CommandContext(t.Context(), "node", filepath.Join(verifierDir, "verify.mjs"),
		"question", out, "--json").CombinedOutput()
	var x, y any
	if err != nil || json.Unmarshal(theirs, &x) != nil || json.Unmarshal(mustRead(t, out, export.FileQuestions), &y) != nil {
		t.Fatalf("%v: %s", err, theirs)
	}
	if !reflect.DeepEqual(x, y) || !bytes.Contains(theirs, []byte(`"for":2,`)) {
		t.Errorf("the other verifier counts\n%v\nthis one\n%v", x, y)
	}
}

// Promise: a dossier with the count of an earlier release still opens, and the check says that the
// count is outdated. Any other count is refused.
func TestDossierWithEarlierCountOpens(t *testing.T) {
	t.Parallel()
	out := voteOfFive(t)
	check := func(edits ...string) (*dossier.Dossier, error) {
		text := strings.NewReplacer(edits...).Replace(string(mustRead(t, out, export.FileQuestions)))
		root, err := os.OpenRoot(out)
		if err != nil {
			t.Fatal(err)
		}
		defer root.Close()
		if err := root.WriteFile(export.FileQuestions, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		manifest, err := export.BuildManifest(root)
		if err != nil {
			t.Fatal(err)
		}
		if err := root.WriteFile(export.FileManifest, manifest, 0o600); err != nil {
			t.Fatal(err)
		}
		return dossier.Check(t.Context(), out, audit.Options{TempDir: t.TempDir()})
	}
	if sum, err := check(); err != nil || sum.Outdated {
		t.Errorf("today's count: %+v, %v", sum, err)
	}
	sum, err := check(`"for":2,"reached":false`, `"for":3,"reached":true`, `["XB","XC"]`, `["XB","XC","XE"]`,
		`"silent":["XD"],"unreached":["XA"]`, `"silent":["XA","XD"]`, `"no-vote"`, `"counted"`)
	if err != nil || !sum.Outdated {
		t.Errorf("the earlier count: %+v, %v", sum, err)
	}
	if _, err := check(`"for":3`, `"for":4`); err == nil {
		t.Error("a false count passes")
	}
}

// Promise: while undisclosed positions decide the result, both verifiers say that the question
// cannot be counted. A dossier that lacks this finding still opens.
func TestUndisclosedPositionsGiveNoResult(t *testing.T) {
	t.Parallel()
	out := disclosedVote(t, 0, hotline.Share{Num: 2, Den: 3})
	if text := mustRead(t, out, "questions.txt"); bytes.Contains(text, []byte("cannot be counted")) {
		t.Errorf("two positions cannot make three:\n%s", text)
	}
	out = disclosedVote(t, 0, hotline.Share{Num: 1, Den: 2})
	text, ours := string(mustRead(t, out, "questions.txt")), mustRead(t, out, export.FileQuestions)
	if !strings.Contains(text, "cannot be counted") || strings.Contains(text, "share not reached") {
		t.Fatalf("two undisclosed positions could reach the share:\n%s", text)
	}
	root, err := os.OpenRoot(out)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := root.WriteFile(export.FileQuestions, bytes.Replace(ours, []byte(`,"undecided":true`), nil, 1), 0o600); err != nil {
		t.Fatal(err)
	}
	manifest, err := export.BuildManifest(root)
	if err = errors.Join(err, root.WriteFile(export.FileManifest, manifest, 0o600)); err != nil {
		t.Fatal(err)
	}
	if sum, err := dossier.Check(t.Context(), out, audit.Options{TempDir: t.TempDir()}); err != nil || !sum.Outdated {
		t.Errorf("the earlier count: %+v, %v", sum, err)
	}
	verifier(t)
	theirs, err := exec.CommandContext(t.Context(), "node", filepath.Join(verifierDir, "verify.mjs"),
		"question", out, "--json").CombinedOutput()
	var x, y any
	if errors.Join(err, json.Unmarshal(theirs, &x), json.Unmarshal(ours, &y)) != nil || !reflect.DeepEqual(x, y) {
		t.Errorf("the other verifier counts\n%s\nthis one\n%s\n%v", theirs, ours, err)
	}
}

// Promise: a question that was retracted while it was open has no result in a recount. One that
// was retracted later keeps its result.
func TestRecountKnowsRetraction(t *testing.T) {
	t.Parallel()
	for wait, want := range map[hotline.Time]casefile.VoteResult{minute: casefile.VoteRetracted, 61 * minute: casefile.VoteReached} {
		w, a, b, _ := newTrio(t, terms())
		question, bodies := a.putToVote(b, nil)
		w.pass(wait)
		a.takeBack(question)
		counts, _, err := audited(t, a.export(), b.export()).CountDisclosedQuestions(bodies)
		if err != nil {
			t.Fatal(err)
		}
		v := casefile.VoteOn(counts[0], counts[0].Closes)
		if v.Result != want || v.Retracted != w.now || !slices.Equal(v.Logs, []hotline.Party{"XA", "XB"}) {
			t.Errorf("got %+v, want %s", v, want)
		}
		var text strings.Builder
		if err := render.WriteQuestions(&text, counts, nil); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), "share reached") != (want == casefile.VoteReached) ||
			!strings.Contains(strings.ToLower(text.String()), "retracted") {
			t.Errorf("want %s in:\n%s", want, &text)
		}
	}
}

// putToVote asks a question that closes in an hour, and passes with the position of one voter. It
// returns the disclosures of both. in may be nil.
func (p *peer) putToVote(voter *peer, in *hotline.CaseID) (question *hotline.Statement, bodies []string) {
	h := p.Header(hotline.KindQuestion, p.w.now, hotlinetest.To(voter.Code))
	h.Case = in
	question = p.tell(h, &hotline.Question{Matter: 1, Text: "Is it one worm?", Options: []string{"Yes", "No"},
		Closes: p.w.now + 60*minute, Share: hotline.Share{Num: 1, Den: 3}}, "A1")
	position := voter.tell(voter.about(hotline.KindPosition, question, p.Code), &hotline.Position{Choice: 1, Confidence: 2}, "A1")
	return question, []string{p.disclosureOf(question), voter.disclosureOf(position)}
}
