package audit_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// stranger is a party with the smallest log that CORE allows: genesis, documents, sent and
// received.
type stranger struct {
	*peer
	sequence uint64
	marks    hotline.Marks
}

func newStranger(p *peer) *stranger {
	p.entries = slices.Delete(p.entries[:6], 1, 2) // without the voters
	return &stranger{peer: p}
}

func (s *stranger) log(t hotline.EntryType, scope hotline.Scope, content any) *ledger.Result {
	raw, err := hotline.EncodeEntry(t, s.w.now, [16]byte{1}, scope, hotline.Outside, content)
	if err != nil {
		s.w.t.Fatal(err)
	}
	s.entries = append(s.entries, raw)
	var tree tlog.Frontier
	for _, e := range s.entries {
		tree.Append(tlog.LeafHash(e))
	}
	return &ledger.Result{Index: tree.Size - 1, Root: tree.Root(), Path: tree.LastProof()}
}

// take logs a FLASH of another party, and receipts it unless it is rejected.
func (s *stranger) take(from *peer, rejected hotline.Code) *hotline.Statement {
	st := from.submit(from.Text(s.w.now, s.Code, "Please call.", hotlinetest.Precedence(hotline.Flash)))
	sender, tender := from.tendered(st)
	r := s.log(hotline.EntryReceived, hotline.ReceivedScope(s.Code, st),
		&hotline.Received{Statement: st.Raw, Sender: sender, Tender: tender, Code: rejected, Voters: 1})
	if rejected == "" {
		from.do(&ledger.Command{Type: ledger.Receipt, Tender: tender, Receipt: s.prove(r, hotline.Claims{Statement: st.ID,
			Time: s.w.now, Voters: 1, Of: &hotline.Of{Party: from.Code, Generation: 1, Index: from.results[st.ID].Index,
				Sequence: 1, Salt: [16]byte{1}}})})
	}
	return st
}

func (s *stranger) tender(st *hotline.Statement) {
	s.sequence++
	s.results[st.ID] = s.log(hotline.EntrySent, hotlinetest.SentScope(st), &hotline.Sent{Directory: 1, Convention: 1,
		Voters: 1, Marks: s.marks, Statement: st.Raw, Sequences: []hotline.Sequence{{To: st.Header.To[0], N: s.sequence}}})
	s.deliver(st, st.Header.To[0])
}

func auditedAsOwnProgram(t *testing.T, p hotline.Party, dirs ...string) *audit.Report {
	t.Helper()
	r, err := audit.Replay(t.Context(), dirs, audit.Options{TempDir: t.TempDir(), OwnProgram: []hotline.Party{p}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r
}

// Promise: a log without clocks is judged fairly. It escapes no deadline by stopping early, by a
// false time, or by an answer that does not count.
func TestOwnProgramIsJudgedByWhatOthersSee(t *testing.T) {
	t.Parallel()
	const lapse = "acknowledge-overdue@XB"
	for name, c := range map[string]struct {
		after    hotline.Time // from receipt to acknowledgement, or 0 for none
		signer   string
		skip     uint64 // sequences
		cut      int    // entries that the export lacks
		rejected hotline.Code
		observed []string
		findings string
	}{
		"in time":              {after: 10*minute - 1, signer: "L1", findings: "own-program:1"},
		"at the deadline":      {after: 10 * minute, signer: "L1", observed: []string{lapse}, findings: "late/computed:1 own-program:1"},
		"never":                {observed: []string{lapse}, findings: "not-done/computed:1 own-program:1"},
		"never, old export":    {cut: 1, observed: []string{lapse}, findings: "not-done/computed:1 stale-export:1 own-program:1"},
		"in time, old export":  {after: minute, signer: "L1", cut: 1, findings: "stale-export:1 own-program:1"},
		"rejected":             {rejected: hotline.CodeBusy, findings: "own-program:1 own-rejections:1"},
		"by the wrong officer": {after: minute, signer: "O1", observed: []string{lapse, "decision-differs@XB"}},
		"after a gap":          {after: minute, signer: "L1", skip: 1, observed: []string{"decision-differs@XB"}},
		"dated back":           {after: -6 * minute, signer: "L1", observed: []string{"time-contradiction@XB"}},
		"dated back, cut off":  {after: -6 * minute, signer: "L1", cut: 1, observed: []string{"time-contradiction@XB"}},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, b, third := newTrio(t, terms())
			s := newStranger(b)
			s.sequence, s.marks = c.skip, hotline.MarkTimeUnproven
			st := s.take(a, c.rejected)
			if w.pass(c.after); c.after != 0 {
				s.tender(s.By(s.Acknowledgement(w.now, st).Header, &hotline.Note{}, c.signer))
			}
			w.pass(20 * minute)
			a.submit(a.Detection(w.now))
			r := auditedAsOwnProgram(t, "XB", a.export(), s.exportOf(s.entries[:len(s.entries)-c.cut]), third.export())
			if wantFound(t, r, c.observed...); c.findings != "" {
				wantText(t, wantConduct(t, r, len(c.observed), "", c.findings, ""), "By the auditor's choice")
			}
			if clear := conductIn(t, r, audit.Selection{}).AllClear; clear != (name == "in time") {
				t.Errorf("all-clear: %t", clear)
			}
		})
	}
}

// Promise: the newer log of a third party, which would not show an answer, makes nobody late.
func TestThirdLogEndsNoTermOfAnOwnProgram(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	newStranger(b).take(a, "")
	w.pass(20 * minute)
	c.submit(c.Detection(w.now))
	wantFound(t, auditedAsOwnProgram(t, "XB", a.export(), b.export(), c.export()))
}

// Promise: the computed duties towards other parties are those that a ledger records.
func TestComputedDutiesEqualReplayedOnes(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	alert := b.say(b.warn("XA", w.now))
	b.retract(b.respond(hotline.KindSupplement, alert, "XA", 0))
	b.retract(b.say(b.warn("XC", w.now)))
	a.retract(a.request(hotline.KindAssistanceRequest, "XB"))
	b.replyWith(a.askToStop("XB"), 0)
	w.pass(40 * oneDay)
	b.respond(hotline.KindFinal, alert, "XA", 0)
	for _, w := range []*world{w, lateStory(t), threePartyStory(t), requestStory(t), mixedStory(t)} {
		var dirs []string
		for _, p := range w.parties {
			p.tick()
			dirs = append(dirs, p.export())
		}
		facts := func(r *audit.Report) (list []string) {
			for _, v := range verdictsOf(t, r, func(v *audit.Verdict) bool { return owed(v) && v.Peer != "" }) {
				list = append(list, fmt.Sprintln(v.Party, v.Text, v.OpenedBy, v.Due, v.Outcome, v.Code, v.Entry, v.Ended, v.Retracted))
			}
			return slices.Sorted(slices.Values(list))
		}
		want := facts(audited(t, dirs...))
		for p := range w.parties {
			if r := auditedAsOwnProgram(t, p, dirs...); len(want) == 0 || !slices.Equal(facts(r), want) || r.ExitCode() == audit.ExitProtocol {
				t.Errorf("%s: %v; computed\n%s\nreplayed\n%s", p, observationCodes(r), facts(r), want)
			}
		}
	}
}

// Promise: a difference shows both entries, and mentions the option only for bookkeeping.
func TestDifferenceShowsBothEntries(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	newStranger(b).take(a, "")
	wantText(t, text(t, audited(t, b.export())), "--own-program XB")
	skipped := a.forge(a.entries, a.Text(w.now, "XB", "two").Raw, hotline.Sequence{To: "XB", N: 7})
	if got := text(t, audited(t, a.exportOf(skipped))); strings.Contains(got, "--own-program") {
		t.Errorf("a wrong sequence is called bookkeeping:\n%s", got)
	}
	w.pass(10 * minute)
	a.tick()
	i := last(t, a.entries, hotline.EntryDue)
	a.entries[i] = editEntry(t, a.entries[i], func(_ *hotline.Entry, c any) { c.(*hotline.Due).Office = "minister" })
	wantText(t, text(t, audited(t, a.export())), "expected {type 5", "found {type 5", `office "minister"`, "--own-program XA")
}

// Promise: the reader of a dossier chooses the option, not its maker; a mistyped party is refused.
func TestDossierWithAnOwnProgram(t *testing.T) {
	t.Parallel()
	_, a, b, _ := newTrio(t, terms())
	q, dir := a.askToStop("XB"), filepath.Join(t.TempDir(), "dossier")
	if _, err := dossier.Write(t.Context(), dir, *q.InCase(), []string{a.export(), b.export()}, nil,
		audit.Options{OwnProgram: []hotline.Party{"XB"}}); err != nil {
		t.Fatal(err)
	}
	wantText(t, string(mustRead(t, dir, "README.txt")), "--own-program XB", "The maker of this dossier chose")
	page := string(mustRead(t, dir, "REPORT.en.html"))
	if wantText(t, page, "The maker of this dossier chose"); strings.Contains(page, "auditor&#39;s choice") {
		t.Error("the page calls the maker's choice the auditor's")
	}
	if sum, err := dossier.Check(t.Context(), dir, audit.Options{OwnProgram: []hotline.Party{"XB"}}); err != nil || sum.Reworded != "" || sum.Exit != 0 {
		t.Errorf("%+v, %v", sum, err)
	}
	for _, own := range [][]hotline.Party{nil, {"XB", "XZ"}} {
		if _, err := dossier.Check(t.Context(), dir, audit.Options{OwnProgram: own}); !errors.Is(err, export.ErrUnusable) {
			t.Errorf("checked with %v: %v", own, err)
		}
	}
}

// unratifiedStory returns a case in which XB assessed late, and nobody ratified its alert.
func unratifiedStory(t *testing.T) (*world, *hotline.Statement) {
	terms := terms()
	terms.OneOfficer, terms.Ratify = true, int64(20*minute)
	w, a, b, c := newTrio(t, terms)
	detection := b.submit(b.Detection(w.now))
	w.pass(hotline.Time(terms.Assess) + minute)
	b.tick()
	to := []hotline.Party{"XA", "XC"}
	alert := b.say(b.FlashAlert(w.now, b.submit(b.Assessment(w.now, detection, to)), to))
	a.acknowledge(alert)
	c.acknowledge(alert)
	return w, alert
}

// Promise: no option hides a lapse that a log records itself, and a ratification is judged whether or
// not the log records that it was missed. Each lapse counts once, however many exports show it.
func TestOwnProgramHidesNoRecordedLapse(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]string{"recorded": {"ratify-overdue@XB"}, "unrecorded": {"ratify-overdue@XB"}, "ratified": nil} {
		t.Run(name, func(t *testing.T) {
			w, alert := unratifiedStory(t)
			a, b := w.at("XA"), w.at("XB")
			if name == "ratified" {
				b.say(b.Ratification(w.now, alert))
			}
			w.pass(hotline.Time(b.Convention.Terms.Ratify))
			if a.submit(a.Detection(w.now)); name == "recorded" {
				b.tick()
			}
			r := auditedAsOwnProgram(t, "XB", append(w.exports(), b.pair("XC"))...)
			duties := func(v *audit.Verdict) bool { return v.Party == "XB" && v.Class <= hotline.DutyRatify }
			wantFound(t, r, append(want, "assess-overdue@XB")...)
			if list := verdictsOf(t, r, duties); len(list) != 2 || list[0].Late != minute || list[1].Overdue != (want != nil) {
				t.Errorf("%+v", list)
			}
			wantText(t, findingsOf(conductIn(t, r, audit.Selection{}), "XB"), "late/own-log:1")
		})
	}
}

// Promise: a released dossier that lacks those verdicts is outdated, and not changed; its exit code
// has them. The fixture is the "recorded" story, as release f204c25e wrote it with --own-program XB.
func TestReleasedDossierWithAnOwnProgramIsOutdated(t *testing.T) {
	t.Parallel()
	packed, err := export.Gather(t.Context(), []string{filepath.Join("testdata", "released-dossier.tar.gz")}, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dir, opt := filepath.Dir(filepath.Dir(packed.Dirs[0])), audit.Options{OwnProgram: []hotline.Party{"XB"}}
	if sum, err := dossier.Check(t.Context(), dir, opt); err != nil || !sum.OutdatedVerdicts || sum.Exit != audit.ExitTerms {
		t.Fatalf("%+v, %v", sum, err)
	}
	forged := strings.Replace(string(mustRead(t, dir, export.FileVerdicts)), `"in-time"`, `"late"`, 1)
	if err := os.WriteFile(filepath.Join(dir, export.FileVerdicts), []byte(forged), 0o600); err != nil {
		t.Fatal(err)
	}
	rewriteManifest(t, dir)
	if _, err := dossier.Check(t.Context(), dir, opt); !errors.Is(err, export.ErrUnusable) {
		t.Errorf("a changed verdict passes as outdated: %v", err)
	}
}
