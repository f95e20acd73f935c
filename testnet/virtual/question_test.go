package virtual_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/outside"
	"example.org/hotline/testnet/world"
)

// assembly is a question to a network of five parties, with the disclosed bodies of the question
// and its positions.
type assembly struct {
	*network
	question *hotline.Statement
	bodies   []string
}

// Promise: among five running parties, the lapses of XA lead to a question with the record of the
// lapses. Three parties agree, XA dissents and XE is silent. Two programs without common code count
// the same from nothing but the dossier and the id of the convention, which proves its root keys.
func TestFivePartiesAnswerAQuestion(t *testing.T) {
	t.Parallel()
	long.Test(t, "runs five daemons over six virtual hours")
	a, dir := &assembly{}, t.TempDir()
	var dirs []string
	synctest.Test(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.LineTest, terms.WatchTest = 0, 0
		a.network = newNetwork(t, dir, 1, terms, hotline.Suite2, false, 1, 1, 1, 1, 1)
		defer a.Close()
		for _, p := range a.parties {
			p.Start(p.Seats[0])
		}
		time.Sleep(world.Wary)
		a.End = a.Now() + day
		a.askAbout(a.lapses())
		for _, p := range []hotline.Party{"XB", "XC", "XD"} {
			a.position(p, 1)
		}
		a.position("XA", 2)
		a.wait(time.Hour)
		_, dirs = a.Export()
	})
	id := a.parties[0].Convention.ID
	folder := filepath.Join(t.TempDir(), "dossier")
	if _, err := dossier.Write(t.Context(), folder, *a.question.InCase(), dirs, a.bodies,
		audit.Options{Convention: id, TempDir: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	n := countOf(t, folder, id)
	if n.Parties != 5 || n.Needed != 3 || !n.Reached || !slices.Equal(n.Options[0].Parties, []hotline.Party{"XB", "XC", "XD"}) ||
		!slices.Equal(n.Options[1].Parties, []hotline.Party{"XA"}) || !slices.Equal(n.Silent, []hotline.Party{"XE"}) {
		t.Errorf("%+v", n)
	}
	n.Basis = hotline.CountBasis{} // which JSON lacks
	if theirs := otherCount(t, folder, id); theirs != nil && !reflect.DeepEqual(theirs, n) {
		t.Errorf("the other verifier counts %+v, this one %+v", theirs, n)
	}
}

// wait moves the time forward.
func (w *network) wait(d time.Duration) {
	for until := w.Now() + hotline.Time(d.Milliseconds()); w.Now() < until; {
		w.Pass(until)
	}
}

// lapses lets XA acknowledge one text of XB late and another not at all, and returns the record by
// the log of XB.
func (a *assembly) lapses() *hotline.Record {
	xa, xb, begin := a.party("XA"), a.party("XB"), a.Now()
	for _, late := range []bool{true, false} {
		xb.hand(func() *hotline.Statement { return xb.Text(a.Now(), "XA", "Please confirm.") }, func(st *hotline.Statement) {
			a.wait(time.Hour)
			if late {
				xa.hand(func() *hotline.Statement { return xa.Acknowledgement(a.Now(), st) }, nothing)
			}
		})
	}
	a.wait(time.Minute)
	dir := filepath.Join(a.Dir, "record")
	xb.ExportOf(xb.Seats[0], dir)
	r, err := audit.Replay(a.T.Context(), []string{dir}, audit.Options{Convention: xb.Convention.ID, TempDir: a.Dir})
	a.Must(err)
	defer r.Close()
	record, err := tally.NewRecord(r, "XA", begin, a.Now())
	a.Must(err)
	if d := record.Duties; len(d) != 2 || d[0].LateBy() == 0 || d[1].Done != 0 {
		a.T.Errorf("the record is %+v, want one duty done late and one not done", d)
	}
	return record
}

func (a *assembly) askAbout(record *hotline.Record) {
	xb := a.party("XB")
	asks := &hotline.Question{Matter: hotline.RepeatedLapses, Text: "Did XA keep its terms?",
		Options: []string{"No", "Yes"}, Closes: a.Now() + day/24,
		Share: hotline.Share{Num: 1, Den: 2}, Concerned: []hotline.Party{"XA"}, Record: record}
	xb.hand(func() *hotline.Statement {
		return xb.By(xb.Header(hotline.KindQuestion, a.Now(), hotlinetest.To("XA", "XC", "XD", "XE")), asks, "A1")
	}, func(st *hotline.Statement) { a.question = st })
	a.wait(time.Minute)
	a.disclose(xb, a.question)
}

// position lets a party choose an option, towards all others.
func (a *assembly) position(code hotline.Party, choice uint8) {
	p, to := a.party(code), []hotline.Party{}
	for _, q := range a.parties {
		if q != p {
			to = append(to, q.Code)
		}
	}
	p.hand(func() *hotline.Statement {
		return p.By(p.Header(hotline.KindPosition, a.Now(), hotlinetest.To(to...),
			hotlinetest.In(*a.question.InCase()), hotlinetest.Re(a.question.ID)),
			&hotline.Position{Choice: choice, Confidence: 2, Text: "By our log."}, "A1")
	}, func(st *hotline.Statement) { a.disclose(p, st) })
	a.wait(time.Minute)
}

// disclose writes the body of a party's own statement for readers without a key.
func (a *assembly) disclose(p *party, st *hotline.Statement) {
	blind, body, err := st.OpenSealed(p.Sealing)
	a.Must(err)
	file := filepath.Join(a.Dir, st.ID.String()+".json")
	a.Must(os.WriteFile(file, export.Disclose(st.Raw, blind[:], body).Encode(), 0o600))
	a.bodies = append(a.bodies, file)
}

// countOf checks a dossier and counts the positions in it.
func countOf(t *testing.T, folder string, convention hotline.ID) *hotline.Count {
	t.Helper()
	if _, err := dossier.Check(t.Context(), folder, audit.Options{Convention: convention, TempDir: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	exports, bodies, err := export.ExpandDossiers([]string{folder})
	if err != nil {
		t.Fatal(err)
	}
	r, err := audit.Replay(t.Context(), exports, audit.Options{Convention: convention, TempDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	counts, unread, err := r.CountDisclosedQuestions(bodies)
	if err != nil || len(counts) != 1 || len(unread) != 0 {
		t.Fatalf("%d counts, %d unread, %v", len(counts), len(unread), err)
	}
	return counts[0]
}

// otherCount returns the count of the verifier that shares no code with this program; nil if it
// cannot run.
func otherCount(t *testing.T, dossier string, convention hotline.ID) *hotline.Count {
	t.Helper()
	cmd := outside.VerifierCommand(t, "../..", "question", dossier, "--convention", convention.String(), "--json")
	if cmd == nil {
		return nil
	}
	out, err := cmd.Output()
	var seen struct{ Questions []*hotline.Count }
	if json.Unmarshal(out, &seen) != nil || len(seen.Questions) != 1 {
		t.Fatalf("%v: %s", err, out)
	}
	return seen.Questions[0]
}
