package audit_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// archiveStory is a story in which an officer of XD, which keeps no log, acknowledges an alert of
// XA and writes a text later. It returns the export of XA, and a function that writes an archive of
// XD with some of the statements.
func archiveStory(t *testing.T) (export string, ack, text *hotline.Statement, archive func(...*hotline.Statement) string) {
	t.Helper()
	w := newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		all[1].OfficersOnly = true
		c := hotlinetest.Draft(terms(), all...)
		c.Suite = hotline.Suite2
		return hotlinetest.Amend(nil, c, all...)
	}, "XA", "XD")
	a, d := w.at("XA"), w.parties["XD"].Party
	question := a.submit(a.Text(w.now, "XD", "Is this yours?"))
	bring := func(st *hotline.Statement) *hotline.Statement {
		w.pass(minute)
		a.do(&ledger.Command{Type: ledger.Bring, Statement: st.Raw, By: a.Name("L1")})
		return st
	}
	a.do(&ledger.Command{Type: ledger.Hand,
		Handed: &hotline.Handed{Statement: question.ID, Index: a.results[question.ID].Index, To: "XD", By: a.Name("L1")}})
	ack = bring(d.Acknowledgement(w.now, question))
	text = bring(d.Text(w.now, "XA", "We look at it."))
	return a.export(), ack, text, func(list ...*hotline.Statement) string {
		dir := t.TempDir()
		for i, st := range list {
			raw := hotline.MustMarshal(&hotline.Archived{At: st.Header.Issued, Statement: st.Raw})
			if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%08d", i+1)), raw, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
}

// Promise: a party without a log cannot deny its acknowledgement: both verifiers name the party by
// the signature in the other log. A complete archive, and one that ends before the acknowledgement,
// accuse no party.
func TestArchiveCannotDenyAnAcknowledgement(t *testing.T) {
	export, ack, text, archive := archiveStory(t)
	for _, x := range []struct {
		what string
		dir  string
		code audit.Code
	}{
		{"complete", archive(ack, text), ""},
		{"without the acknowledgement", archive(text), audit.NotInArchive},
		{"ended before the text", archive(ack), ""},
	} {
		t.Run(x.what, func(t *testing.T) {
			dirs := map[hotline.Party][]string{"XD": {x.dir}}
			r, err := audit.Replay(t.Context(), []string{export}, audit.Options{TempDir: t.TempDir(), Archives: dirs})
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()
			if got := first(r.Observations); got != x.code ||
				x.code != "" && (r.Observations[0].Party != "XD" || len(r.Observations) != 1) {
				t.Errorf("observed %+v, want %q of XD alone", r.Observations, x.code)
			}
			if s := verifier(t).judgeWith(t, export, hotline.ID{}, dirs); first(s.Observations) != x.code {
				t.Errorf("the other verifier observed %+v, want %q", s.Observations, x.code)
			}
		})
	}
}

// Promise: the page of a case says which third party passed a statement on, and when, according to
// that party's signature.
func TestPageNamesTheCarrierOfAnEnvelope(t *testing.T) {
	w := newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(terms(), all...)
		c.Suite = hotline.Suite2
		return hotlinetest.Amend(nil, c, all...)
	}, "XA", "XB", "XC")
	alert := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	c := w.at("XC")
	word := c.Make(c.Header(hotline.KindPassedOn, w.now, hotlinetest.To("XA")),
		&hotline.PassedOn{To: "XB", Statement: alert.ID, Envelope: hotline.ID{1}}, c.Service)
	c.deliver(c.submit(word), "XA")
	r := audited(t, w.at("XA").export())
	var page strings.Builder
	if err := render.WriteHTMLReport(r, &page, codebook.English); err != nil {
		t.Fatal(err)
	}
	if want := "passed on by XC at 00:02:00"; !strings.Contains(page.String(), want) {
		t.Errorf("no %q on the page", want)
	}
}
