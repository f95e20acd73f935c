package audit_test

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ledger"
)

// loseLog has a party recover into an empty log, and returns the export of the lost one.
func (p *peer) loseLog(others ...*peer) string {
	p.w.pass(second)
	lost := p.export()
	next := p.nextGeneration(renewed(p, func(d *hotline.Directory) {
		d.Generation, d.Issued = 2, p.w.now
		d.Closed = &hotline.ClosedLog{Size: uint64(len(p.entries)), Root: rootOf(p.entries)}
		d.Log = p.Key(keys.Ed25519, "log of the second generation").Public()
	}), others...)
	for _, q := range others {
		next.do(&ledger.Command{Type: ledger.Document, Document: q.Directory(1).Raw})
	}
	p.state, p.entries = next.state, next.entries
	return lost
}

// answerInVain gives a request to stop an outcome, which its asker rejects.
func (p *peer) answerInVain(q *hotline.Statement, result hotline.Result) {
	h := p.about(hotline.KindReply, q, q.Header.From)
	h.Disposition, h.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
	if receipt, _ := p.deliver(p.submit(p.By(h, &hotline.Words{Text: "Our reply."}, "O1", "R1")), q.Header.From); receipt != nil {
		p.w.t.Fatal("the reply was accepted")
	}
}

// Promise: the audit names a reply that the asker's new log rejected, with the reason. It does not
// say that no outcome was given, nor mark the party that replied. The counts stay.
func TestRejectedReplyIsNamed(t *testing.T) {
	t.Parallel()
	w, victim, helper, _ := newTrio(t, terms())
	began, q := w.now, victim.askToStop("XB")
	lost := victim.loseLog(helper)
	helper.answerInVain(q, hotline.ResultDone)
	book := codebook.Open(codebook.English)
	rejected := book.Text("audit.reply-rejected", "party", "XB", "others", "XA", "reason", book.Word("refusal", "case"))
	for _, dirs := range [][]string{{lost, victim.exportSecond(), helper.export()}, {victim.exportSecond(), helper.export()}} {
		r := audited(t, dirs...)
		var review bytes.Buffer
		if err := render.WriteReview(reviewSince(t, r, w, began), &review, render.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{conclusionOf(t, r), review.String()} {
			wantText(t, text, rejected)
			_, section, _ := strings.Cut(text, "\nXB\n")
			section, _, _ = strings.Cut(section, "\n\n")
			if strings.Contains(text, "given no outcome") || strings.Contains(text, "no answer from") ||
				strings.Contains(text, book.Text("audit.note-unanswered")) || strings.Contains(section, "!") {
				t.Errorf("XB is blamed:\n%s", text)
			}
		}
		wantText(t, findingsOf(conductIn(t, r, audit.Selection{}), "XB"), "no-outcome:1", "end-unconfirmed:1")
	}
}

// Promise: a rejected reply excuses no other request, and a rejected refusal keeps its mark.
func TestRejectedReplyExcusesNothingElse(t *testing.T) {
	t.Parallel()
	_, victim, refuser, other := newTrio(t, terms())
	q := victim.askToStop("XB")
	victim.loseLog(refuser)
	refuser.answerInVain(q, hotline.ResultRefused)
	text := conclusionOf(t, audited(t, victim.exportSecond(), refuser.export()))
	wantText(t, text, "!! XA asked XB")
	other.askToStop("XB")
	wantText(t, conclusionOf(t, audited(t, victim.exportSecond(), refuser.export())),
		codebook.Open(codebook.English).Text("audit.conduct-no-outcome", "party", "XB", "others", "XC"))
}

// Promise: the audit marks the deadlines that passed after a party lost its log, and no earlier
// ones. All stay missed.
func TestDeadlinesAfterLossAreMarked(t *testing.T) {
	t.Parallel()
	w, victim, loser, _ := newTrio(t, terms())
	missOne := func(meanwhile func()) {
		victim.say(victim.requestToStop("XB"))
		meanwhile()
		w.pass(20 * minute)
		victim.tickAndTell("XB")
	}
	missOne(func() {})
	missOne(func() { loser.loseLog(victim) })
	r := audited(t, victim.export())
	wantText(t, conclusionOf(t, r), codebook.Open(codebook.English).Text("audit.after-loss", "parties", "XB", "count", "1"))
	wantText(t, findingsOf(conductIn(t, r, audit.Selection{}), "XB"), "not-done/others-word:2")
}

// Promise: a dossier of 0.11 with a retracted question and a rejected reply still verifies, and its
// questions.json is what this release writes. In the fixture, which release ca28d054 wrote, XA asks
// XB to stop, puts a question in that case, retracts it, and loses its log before XB replies.
func TestReleasedDossierWithRetractionAndRejectionVerifies(t *testing.T) {
	t.Parallel()
	packed, err := export.Gather(t.Context(), []string{filepath.Join("testdata", "released-vote.tar.gz")}, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(filepath.Dir(packed.Dirs[0]))
	wantText(t, string(mustRead(t, dir, export.FileQuestions)), `"reached":true`)
	sum, err := dossier.Check(t.Context(), dir, audit.Options{TempDir: t.TempDir()})
	if err != nil || sum.Outdated || sum.OutdatedVerdicts || strings.Contains(sum.Reworded, export.FileQuestions) {
		t.Fatalf("%+v, %v", sum, err)
	}
	exports, _, err := export.ExpandDossiers([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, conclusionOf(t, audited(t, exports...)), "rejected that reply")
}
