package officer

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/party/ceremony"
)

const victim = "203.0.113.1"

// bed is the desk of XA-O1 over a group that takes or refuses whatever it is given.
type bed struct {
	*testing.T
	Signer
	parties map[hotline.Party]*hotlinetest.Party
	refusal error
}

func newBed(t *testing.T) *bed {
	b, docs := &bed{T: t, parties: map[hotline.Party]*hotlinetest.Party{}}, new(ceremony.Documents)
	var all []*hotlinetest.Party
	for _, code := range []hotline.Party{"XA", "XB", "XC", "XE"} {
		b.parties[code] = hotlinetest.NewParty(code, "sign")
		all = append(all, b.parties[code])
	}
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"), all...)
	c.Suite, c.Member("XE").Adviser = hotline.Suite3, true
	b.must(docs.Add(hotlinetest.Amend(nil, c, all...).Raw))
	for _, p := range all {
		b.must(docs.Add(p.Directory(1).Raw))
	}
	client, ignore := desk.Local(desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, b), func(error) {}
	t.Cleanup(client.Close)
	b.key = all[0].Officer("O1")
	b.Signer.Log = &query.Log{Conn: &query.Connection{Client: client, Warn: ignore}, Warn: ignore,
		Profile: home.New(&home.Settings{Party: "XA", Home: t.TempDir()}, docs, docs.Directory("XA").Officer(b.key.Public().ID()),
			func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch)) }, ignore)}
	return b
}

func (b *bed) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *bed) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case r.Submit == nil:
		return send(&desk.Reply{Status: new(desk.StatusView)})
	case b.refusal != nil:
		return b.refusal
	}
	return send(&desk.Reply{Submit: new(desk.SubmitView)})
}

// seal checks and seals a text in a case whose victim is in the networks of XB.
func (b *bed) seal(to hotline.Party, text string) (*Unsigned, error) {
	detection := &hotline.Statement{ID: hotline.ID{1}, Header: hotline.Header{Kind: hotline.KindDetection, From: "XA"}}
	m := &compose.Message{Kind: hotline.KindText, To: []hotline.Party{to}, Case: detection.InCase(), Status: hotline.Actual,
		Precedence: hotline.Routine, Body: &hotline.Words{Text: text}}
	compose.SetCase(m, history.OfHit("XA", nil).With(detection,
		&hotline.Detection{Traffic: &hotline.Traffic{Rows: []hotline.TrafficRow{{First: 1, Source: "198.51.100.7", Target: victim}}}}))
	compose.KnownOf(m).Owners = new(history.Owners)
	compose.KnownOf(m).Owners.AddList("XB", []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")})
	found, err := review.OfMessage(m, nil)
	b.must(err)
	return (&Sealer{Log: b.Signer.Log}).Seal(b.Context(), m, found)
}

func (b *bed) signed(to hotline.Party, text string) *hotline.Statement {
	b.Helper()
	u, err := b.seal(to, text)
	b.must(err)
	signed, err := b.signParts(u, review.Consent{})
	b.must(err)
	st, err := hotline.Parse(signed[0])
	b.must(err)
	return st
}

// Promise: our party and the addressee can open a statement, and nobody else. Without a label it is
// AMBER.
func TestOnlyItsReadersOpenAStatement(t *testing.T) {
	b := newBed(t)
	st := b.signed("XB", "Words.")
	for code, p := range b.parties {
		if _, _, err := st.OpenSealed(p.Sealing); (err == nil) != slices.Contains([]hotline.Party{"XA", "XB"}, code) {
			t.Errorf("%s opens it: %v", code, err)
		}
	}
	if st.Header.TLP != hotline.TLPAmber {
		t.Errorf("the label is %s", st.Header.TLP)
	}
}

// Promise: one addressee's unusable sealing key keeps the statement from no other, and the officer
// is told. Its directory stays valid, but our own jobs would not sign it.
func TestBadSealingKeyStopsNobodyElse(t *testing.T) {
	b := newBed(t)
	xc, docs := b.parties["XC"], b.Signer.Log.Documents
	d := xc.Page(2)
	var err error
	d.Sealing, err = keys.NewSealingPublic(make([]byte, len(d.Sealing.Raw())))
	b.must(err)
	if _, err := ceremony.SignDirectory(d, docs, xc.Root); hotline.CodeOf(err) != hotline.CodeDocument {
		t.Errorf("signing a directory with that key: %v", err)
	}
	b.must(docs.Add(xc.SignDirectory(d)))
	var warned []error
	b.Signer.Log.Warn = func(err error) { warned = append(warned, err) }
	m := &compose.Message{Kind: hotline.KindText, To: []hotline.Party{"XB", "XC"}, Status: hotline.Actual,
		Precedence: hotline.Flash, Body: &hotline.Words{Text: "Words."}}
	compose.SetCase(m, history.OfHit("XA", nil))
	found, err := review.OfMessage(m, nil)
	b.must(err)
	u, err := (&Sealer{Log: b.Signer.Log}).Seal(t.Context(), m, found)
	b.must(err)
	var told []hotline.Party
	signed, err := b.signParts(u, review.Consent{})
	b.must(err)
	for _, raw := range signed {
		st, err := hotline.Parse(raw)
		b.must(err)
		told = append(told, st.Header.To...)
		if _, _, err := st.OpenSealed(b.parties["XB"].Sealing); (err == nil) != slices.Contains(st.Header.To, "XB") {
			t.Errorf("XB opens the statement to %v: %v", st.Header.To, err)
		}
	}
	if !slices.Equal(told, m.To) || len(warned) != 1 {
		t.Errorf("it goes to %v, with the warnings %v", told, warned)
	}
}

// Promise: nothing is sealed for ourselves, a stranger or an adviser, and no invalid body.
func TestWhatCannotLeaveIsNotSealed(t *testing.T) {
	b := newBed(t)
	for to, text := range map[hotline.Party]string{"XA": "Words.", "XZ": "Words.", "XE": "Words.", "XB": ""} {
		if _, err := b.seal(to, text); err == nil {
			t.Errorf("%q to %s is sealed", text, to)
		}
	}
}

// Promise: no way to a signature passes a victim's address that this officer has not allowed.
func TestEverySignatureNeedsConsent(t *testing.T) {
	b := newBed(t)
	u, err := b.seal("XC", "It hit "+victim+".")
	b.must(err)
	releaser := b.parties["XA"].Officer("R1")
	u.Header.Authors = append(u.Header.Authors, releaser.Public().ID())
	u.Header.Kind = hotline.KindInquiry // a kind that takes two
	raw, err := hotline.Sign(u.Header, u.payload, b.key)
	b.must(err)
	for _, allowed := range []string{"203.0.113.2", victim} {
		given := review.Consent{Addresses: []netip.Addr{netip.MustParseAddr(allowed)}}
		_, first := b.signParts(u, given)
		_, second := (&Signer{key: releaser}).countersignParts(&history.Draft{Statement: &hotline.Statement{Raw: raw}}, u.Check(), given)
		for i, err := range []error{first, second} {
			if (err == nil) != (allowed == victim) {
				t.Errorf("way %d, allowing %s: %v", i, allowed, err)
			}
		}
	}
}

// Promise: a submission stays on disk just as long as its outcome is unknown.
func TestOnlyAnUnknownOutcomeIsKept(t *testing.T) {
	for refusal, want := range map[error]int{nil: 0, hotline.Refuse(hotline.CodeDenied, "no"): 0, hotline.Refuse(hotline.CodeUnknown, "lost"): 1} {
		b := newBed(t)
		b.refusal = refusal
		_, err := b.Send(t.Context(), b.signed("XB", "Words.").Raw, "")
		kept, failed := b.listPendingFiles()
		if (err == nil) != (refusal == nil) || failed != nil || len(kept) != want {
			t.Errorf("after %v: %v kept, %v", refusal, kept, errors.Join(err, failed))
		}
	}
}
