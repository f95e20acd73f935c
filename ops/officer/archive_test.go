package officer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// offline makes XA, and XD without a log with the homes of its officers on one machine. XD is a
// founding party, unless joins names the time of an amendment that adds it.
func offline(t *testing.T, joins hotline.Time) (a, d *hotlinetest.Party, homes []string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	a, d = hotlinetest.NewParty("XA", t.Name()), hotlinetest.NewParty("XD", t.Name())
	d.OfficersOnly = true
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), a, d)
	draft.Suite = hotline.Suite2
	var first *hotline.SignedConvention
	var versions [][]byte
	signers := []*hotlinetest.Party{a, d}
	if joins != 0 {
		b := hotlinetest.NewParty("XB", t.Name())
		founding := hotlinetest.Draft(draft.Terms, a, b)
		founding.Suite = draft.Suite
		first = hotlinetest.Amend(nil, founding, a, b)
		versions, signers = append(versions, first.Raw), []*hotlinetest.Party{a, b, d}
		*draft = first.Convention
		draft.Version, draft.Previous, draft.ValidFrom = 2, first.Hash, joins
		draft.Parties = hotlinetest.Draft(draft.Terms, signers...).Parties
	}
	c := hotlinetest.Amend(first, draft, signers...)
	root := t.TempDir()
	must(os.WriteFile(filepath.Join(root, "pass"), []byte("only for tests\n"), 0o600))
	for _, post := range []string{"O1", "L1", "R1", "O2"} {
		name := d.Name(post)
		homeDir := filepath.Join(root, name)
		documents := filepath.Join(homeDir, "documents")
		must(os.MkdirAll(documents, 0o700))
		for _, raw := range append(versions, c.Raw, d.Directory(1).Raw) {
			// XA's directory arrives with the first envelope
			_, err := ceremony.StoreDocument(documents, raw)
			must(err)
		}
		key, err := d.Officer(post).Encrypt(keys.PurposeOfficer, []byte("only for tests"), keys.TestnetCost())
		must(err)
		must(keys.Write(filepath.Join(homeDir, "officer.key"), key))
		sealing, err := d.Sealing.Encrypt(keys.PurposeSealing, []byte("only for tests"), keys.TestnetCost())
		must(err)
		must(keys.Write(filepath.Join(homeDir, "sealing.key"), sealing))
		must(os.WriteFile(filepath.Join(homeDir, home.SettingsFile),
			fmt.Appendf(nil, "party = 'XD'\nofficer = '%s'\nkey = 'officer.key'\nsealing = 'sealing.key'\n"+
				"passphrase = 'file:../pass'\nsealing_passphrase = 'file:../pass'\narchive = '../archive'\nconvention = '%s'\n",
				name, c.ID), 0o600))
		homes = append(homes, homeDir)
	}
	return a, d, homes
}

func openHome(t *testing.T, home string) *Session {
	t.Helper()
	s, err := Open(t.Context(), Options{Home: home, Now: func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch) + 3600_000) }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

// opened returns the statement in a file that XD gives to XA.
func opened(t *testing.T, a *hotlinetest.Party, path string) *hotline.Statement {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	e, err := hotline.ParseEnvelope(raw)
	if err != nil {
		t.Fatal(err)
	}
	c, err := e.Open(a.Sealing)
	if err != nil || len(c.Statement) == 0 || len(c.Documents) != 1 {
		t.Fatalf("%+v, %v", c, err)
	}
	st, err := hotline.Parse(c.Statement)
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// Promise: on a machine without network the officers of a party without a log open an envelope,
// read and acknowledge the alert in it, and release a warning of their own. Each signed statement
// is in a file for its addressee. The same step twice makes no second statement. A damaged file in
// the archive is an alarm, and hides no other.
func TestOfficersWithoutNodesWorkOffline(t *testing.T) {
	a, d, homes := offline(t, 0)
	at := hotlinetest.Epoch + 1
	detection := a.Detection(at)
	assessment := a.Assessment(at, detection, []hotline.Party{"XD"})
	alert := hotlinetest.NewJournal(a, at).Send(a.Alert(at, assessment, []hotline.Party{"XD"}), at)
	content := &hotline.EnvelopeContent{Documents: [][]byte{a.Directory(1).Raw},
		Delivery: &hotline.Delivery{Statement: alert.Statement.Raw, Sender: alert.Sender, Tender: alert.Tender}}
	raw, err := hotline.SealEnvelope(hotline.EnvelopeHead{From: "XA", To: "XD", Convention: a.Convention.ID, Precedence: hotline.Flash},
		content, d.Sealing.Public())
	if err != nil {
		t.Fatal(err)
	}
	stick := t.TempDir()
	if err := os.WriteFile(filepath.Join(stick, "renamed.envelope"), raw, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx := t.Context()
	liaison := openHome(t, homes[1])
	for _, want := range []string{words.EnvelopeTaken, words.EnvelopeKnown} {
		if list, files, err := liaison.Courier().ReadEnvelopes(ctx, []string{stick}, stick); err != nil ||
			len(list) != 1 || list[0].Result != want || len(files) > 0 {
			t.Fatalf("%+v, %v, %v", list, files, err)
		}
	}
	waiting, err := liaison.Reader().Waiting(ctx)
	if err != nil || len(waiting) != 1 || waiting[0].Subject != alert.Statement.ID {
		t.Fatalf("waiting: %+v, %v", waiting, err)
	}
	wantAnswersLikeANode(t, liaison, alert.Statement)
	then := liaison.Now
	liaison.Now = func() time.Time { return then().Add(24 * time.Hour) }
	late, err := liaison.Connection().Status(ctx)
	if err != nil || !late.Duties[0].Overdue {
		t.Errorf("a day later: %+v, %v", late, err)
	}
	if list, err := liaison.Connection().Inbox(ctx, 1, 0); err != nil || !list.Items[0].Ack.Overdue {
		t.Errorf("a day later: %+v, %v", list, err)
	}
	liaison.Now = then
	v, st, body, err := liaison.Reader().Read(ctx, alert.Statement.ID.String())
	if err != nil || history.FactsOf(body) == nil || liaison.Profile().SignatureStatus(st) != home.Verified {
		t.Fatalf("%+v, %v", body, err)
	}
	m, err := liaison.Composer().Acknowledge(v, st, &hotline.Note{})
	if err != nil {
		t.Fatal(err)
	}
	sent, err := liaison.Signer().Deliver(ctx, m)
	if err != nil || len(sent.Files) != 1 {
		t.Fatalf("%+v, %v", sent, err)
	}
	if ack := opened(t, a, sent.Files[0].File); ack.Header.Kind != hotline.KindAcknowledgement ||
		*ack.Header.Re != st.ID || ack.Verify(d.Keys) != nil {
		t.Errorf("the file holds %+v", ack.Header)
	}
	if _, err := liaison.Signer().Deliver(ctx, m); err == nil || fault.Explain(err).Code != string(hotline.CodeNotOwed) {
		t.Errorf("a second acknowledgement, which XA could not take: %v", err)
	}
	operator, releaser := openHome(t, homes[0]), openHome(t, homes[2])
	if waiting, err := operator.Reader().Waiting(ctx); err != nil || len(waiting) != 0 {
		t.Errorf("another officer of the machine still waits for %+v, %v", waiting, err)
	}
	text := &compose.Message{Kind: hotline.KindInquiry, Status: hotline.Actual, Precedence: hotline.Flash, To: []hotline.Party{"XA"},
		Cosigner: operator.Directory().OfficerByName(d.Name("R1")), Body: &hotline.Inquiry{Questions: []string{"Is this from you?"}}}
	if sent, err := operator.Signer().Deliver(ctx, text); err != nil || sent.WaitsFor == nil {
		t.Fatalf("the draft: %+v, %v", sent, err)
	}
	if v, err := releaser.Connection().Status(ctx); err != nil || v.Drafts != 1 {
		// the console fetches drafts only if the status counts some
		t.Errorf("%+v, %v", v, err)
	}
	if _, err := operator.Signer().Deliver(ctx, text); err == nil || fault.Explain(err).Code != string(hotline.CodeDuplicate) {
		t.Errorf("the same draft a second time: %v", err)
	}
	drafts, err := releaser.Reader().Drafts(ctx)
	if err != nil || len(drafts) != 1 || drafts[0].Body == nil {
		t.Fatalf("drafts: %+v, %v", drafts, err)
	}
	if sent, err = releaser.PrepareRelease(&drafts[0]).signUnseen(ctx); err != nil || len(sent.Files) != 1 {
		t.Fatalf("%+v, %v", sent, err)
	}
	if st := opened(t, a, sent.Files[0].File); !st.Complete() || st.Verify(d.Keys) != nil {
		t.Errorf("the file holds %+v", st.Header)
	}
	if again, err := releaser.PrepareRelease(&drafts[0]).signUnseen(ctx); err != nil || again.Statement.ID != sent.Statement.ID {
		t.Errorf("the same release again, as after a lost answer: %+v, %v", again, err)
	}
	if _, err := releaser.Reader().Draft(ctx, sent.Statement.ID.String()); err == nil || fault.Explain(err).Code != string(hotline.CodeDuplicate) {
		t.Errorf("a released draft is looked for: %v", err)
	}
	if drafts, err := releaser.Reader().Drafts(ctx); err != nil || len(drafts) != 0 {
		t.Errorf("a released draft stays: %+v, %v", drafts, err)
	}
	archive := filepath.Join(homes[0], "..", "archive")
	for _, name := range []string{"00000001", "drafts/cut"} {
		if err := os.WriteFile(filepath.Join(archive, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	after := openHome(t, homes[0])
	if list, err := after.Connection().Inbox(ctx, 10, 0); err != nil || len(list.Items) != 2 {
		t.Errorf("beside a damaged statement stand %+v, %v", list, err)
	}
	if v, err := after.Connection().Status(ctx); err != nil || len(v.Alarms) != 1 || !strings.Contains(v.Alarms[0], "2 files") {
		t.Errorf("the status beside damaged files: %+v, %v", v, err)
	}
}

// Promise: Open needs no option but the home directory, which defaults to the current one.
func TestOpenGivesDefaults(t *testing.T) {
	_, _, homes := offline(t, 0)
	t.Chdir(homes[0])
	s, err := Open(t.Context(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if d := time.Since(s.Now()); d.Abs() > time.Hour {
		t.Errorf("the default clock is off by %v", d)
	}
}

// Promise: a party without nodes sends nothing before it takes part, since nobody could answer.
func TestPartyWithoutNodesWaitsUntilItJoins(t *testing.T) {
	const day = 24 * 3600_000
	_, d, homes := offline(t, hotlinetest.Epoch+day)
	s := openHome(t, homes[1])
	for at, want := range map[hotline.Time]hotline.Code{day - 1000: hotline.CodeConvention, day: ""} {
		at += hotlinetest.Epoch
		s.Now = func() time.Time { return time.UnixMilli(int64(at)) }
		_, err := s.Connection().SendSubmission(t.Context(), &desk.SubmitRequest{Statement: d.Text(at, "XA", "words").Raw})
		if (err == nil) != (want == "") || err != nil && fault.Explain(err).Code != string(want) {
			t.Errorf("at %d: %v, want the code %q", at, err, want)
		}
	}
}

// Promise: a party without nodes is not ready once it has left, and drafts nothing new.
func TestPartyWithoutNodesKnowsThatItHasLeft(t *testing.T) {
	a, _, homes := offline(t, hotlinetest.Epoch+1000)
	before := openHome(t, homes[0]).Documents.Convention()
	next := before.Convention
	next.Version, next.Previous, next.ValidFrom = 3, before.Hash, before.ValidFrom+1000
	next.Parties = next.Parties[:2]
	raw := hotlinetest.SignConvention(before, &next, a, hotlinetest.NewParty("XB", t.Name()))
	if _, err := ceremony.StoreDocument(filepath.Join(homes[0], "documents"), raw); err != nil {
		t.Fatal(err)
	}
	report, err := openHome(t, homes[0]).Client.Ready(t.Context())
	if err != nil || report.Ready || report.Findings[0].Code != "left" {
		t.Errorf("%v: %v", report, err)
	}
	text := &compose.Message{Kind: hotline.KindText, Status: hotline.Actual, Precedence: hotline.Priority,
		To: []hotline.Party{"XA"}, Body: &hotline.Note{Text: "words"}}
	_, err = openHome(t, homes[0]).PrepareMessages(t.Context(), text)
	if err == nil || fault.Explain(err).Code != string(hotline.CodeConvention) {
		t.Errorf("a new statement: %v", err)
	}
}

// wantAnswersLikeANode asks an archive for what it answers otherwise than a node, or not at all.
// alert is its only statement, and waits for an acknowledgement.
func wantAnswersLikeANode(t *testing.T, s *Session, alert *hotline.Statement) {
	t.Helper()
	ctx, c := t.Context(), s.Connection()
	if v, err := c.StatusWithAttention(ctx); err != nil || len(v.Attention.Items) != 1 || len(v.Rows.Rows) != 1 {
		t.Errorf("status: %+v, %v", v, err)
	}
	if v, err := c.FetchOpenDuties(ctx, &desk.StatusView{MoreDuties: 1}, &desk.DutiesRequest{}); err != nil || len(v.Rows) != 1 {
		t.Errorf("duties: %+v, %v", v, err)
	}

	for kind, want := range map[hotline.Kind]int{hotline.KindAlert: 1, hotline.KindText: 0} {
		if v, err := c.List(ctx, &query.Filter{Kinds: []hotline.Kind{kind}}, 10, 0); err != nil || len(v.Items) != want {
			t.Errorf("list of %s: %+v, %v", kind, v, err)
		}
	}
	if list, err := c.FetchCase(ctx, *alert.InCase(), s.Party()); err != nil || len(list) != 1 || list[0].Body == nil {
		t.Errorf("case: %+v, %v", list, err)
	}
	if list, err := s.Reader().NewestNotes(ctx); err != nil || list != nil {
		t.Errorf("notes: %+v, %v", list, err)
	}
	if key, err := c.FetchSearchCacheKey(ctx); err != nil || key == nil {
		t.Errorf("key of the search cache: %v", err)
	}

	if r, err := s.Client.Ready(ctx); err != nil || r.Party != s.Party() {
		t.Errorf("ready: %+v, %v", r, err)
	}
	if b, err := s.Client.Build(ctx); err != nil || b == nil {
		t.Errorf("build: %v, %v", b, err)
	}
	if list, err := s.Client.Paths(ctx, desk.PathsRequest{}); err != nil || list != nil {
		t.Errorf("paths: %v, %v", list, err)
	}
}
