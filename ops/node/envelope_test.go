package node_test

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
)

// envelopes asks the party's node for outgoing envelopes and returns the replies.
func (p *party) envelopes(t *testing.T, r desk.OutgoingRequest) (list []desk.OutgoingView) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	err := p.nodes[0].Handle(ctx, desk.Officer{Name: p.Name("T1"), Roles: []hotline.Role{hotline.Technician}}, &desk.Request{Outgoing: &r},
		func(re *desk.Reply) error { list = append(list, *re.Outgoing); return nil })
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// take imports an envelope through an officer's desk.
func (p *party) take(t *testing.T, envelope []byte) (*desk.IncomingView, error) {
	t.Helper()
	re, err := p.ask(t, 0, &desk.Request{Incoming: &desk.IncomingRequest{Envelope: envelope}})
	if err != nil {
		return nil, err
	}
	return re.Incoming, nil
}

// receiptsTo seals receipts in envelopes, as an officer's machine does.
func (p *party) receiptsTo(t *testing.T, to *party, receipts [][]byte) []hotline.EnvelopeFile {
	t.Helper()
	files, err := hotline.SealReceipts(p.Directory(1), to.Directory(1), p.Convention.ID, hotline.Flash, receipts)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Promise: of forty envelopes in any order, some duplicated and one damaged, thirty-nine statements
// arrive exactly once. Their receipts return by envelope and complete the deliveries. The last
// statement arrives when the line is back.
func TestEnvelopesCarryWhatNoLineCarries(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const all = 40
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		open := new(atomic.Int64) // largest datagram that passes; 0 blocks all
		w.startBehindTunnels(open)
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		for range all {
			a.submit(t, 0, a.Text(now(), "XB", "no line carries this"))
		}
		list := a.envelopes(t, desk.OutgoingRequest{To: "XB"})
		if len(list) != all {
			t.Fatalf("%d envelopes, want %d", len(list), all)
		}
		damaged := list[0].Statement.ID
		list[0].Envelope[len(list[0].Envelope)/2] ^= 1
		list = append(list, list[:7]...)
		rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		var receipts [][]byte
		known := 0
		for i := range list {
			v, err := b.take(t, list[i].Envelope)
			if list[i].Statement.ID == damaged {
				if hotline.CodeOf(err) != hotline.CodeUnreadable {
					t.Errorf("the damaged envelope: %v", err)
				}
				continue
			}
			if err != nil || v.Statement.ID != list[i].Statement.ID || len(v.Receipt) == 0 {
				t.Fatalf("envelope %d: %+v, %v", i, v, err)
			}
			if v.Statement.Known {
				known++
			} else {
				receipts = append(receipts, v.Receipt)
			}
		}
		if len(receipts) != all-1 || known != 6 {
			t.Errorf("%d statements taken and %d known, want %d and 6", len(receipts), known, all-1)
		}
		answered := 0
		for _, f := range b.receiptsTo(t, a, receipts) {
			for _, again := range []bool{false, true} {
				v, err := a.take(t, f.Raw)
				if err != nil {
					t.Fatal(err)
				}
				for _, r := range v.Receipted {
					if r.Code != "" || r.Known != again {
						t.Errorf("a receipt for %s: %+v, the second time: %v", r.ID.Short(), r, again)
					}
					answered++
				}
			}
		}
		if answered != 2*(all-1) {
			t.Errorf("%d receipts, want each of %d twice", answered, all-1)
		}
		if left := a.envelopes(t, desk.OutgoingRequest{To: "XB", List: true}); len(left) != 1 ||
			left[0].Statement.ID != damaged || left[0].Envelope != nil {
			t.Errorf("%d statements still wait, want the one of the damaged envelope", len(left))
		}
		atA := a.watch(t, 0)
		open.Store(ofMTU1500)
		wait(t, atA, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == damaged })
		count := map[hotline.ID]int{}
		re, err := b.ask(t, 0, &desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})
		if err != nil {
			t.Fatal(err)
		}
		for _, it := range re.Inbox.Items {
			if it.Kind == hotline.KindText {
				count[it.ID]++
			}
		}
		if len(count) != all || count[damaged] != 1 {
			t.Errorf("the log of XB holds %d statements, want %d", len(count), all)
		}
	})
}

// Promise: an envelope that an officer imports includes the directory under which its statement was
// logged. A peer cannot use envelopes to bypass the rate limit on documents.
func TestEnvelopeBringsItsDocuments(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.startBehindTunnels(new(atomic.Int64))
		w.ready()
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		next := *a.page
		next.Number, next.Issued = 2, now()
		if _, err := a.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: a.SignDirectory(&next)}}); err != nil {
			t.Fatal(err)
		}
		st := a.Text(now(), "XB", "under directory 2")
		a.submit(t, 0, st)
		list := a.envelopes(t, desk.OutgoingRequest{To: "XB", ID: st.ID.String()[:8]})
		if len(list) != 1 {
			t.Fatalf("%d envelopes", len(list))
		}
		if answer := b.nodes[0].Carry(t.Context(), "XC", &link.Question{Envelope: list[0].Envelope}); answer.Code != hotline.CodeBusy {
			t.Errorf("XC brings documents past the bound on its documents: %+v", answer)
		}
		if v, err := b.take(t, list[0].Envelope); err != nil || len(v.Receipt) == 0 {
			t.Errorf("%+v, %v", v, err)
		}
		if _, err := c.take(t, list[0].Envelope); hotline.CodeOf(err) != hotline.CodeWrongAddressee {
			t.Errorf("XC takes an envelope to XB: %v", err)
		}
	})
}

// Promise: as over a line, an authentic statement that XB cannot accept gets a signed rejection,
// here by envelope. A delivery without proof is refused and leaves no trace in the log.
func TestStatementInAnEnvelopeIsJudgedAsOnTheLine(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(b)
		w.ready()
		journal := hotlinetest.NewJournal(a.Party, now())
		seal := func(d *hotlinetest.Delivery) []byte {
			c := &hotline.EnvelopeContent{Delivery: &hotline.Delivery{Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender}}
			raw, err := hotline.SealEnvelope(hotline.EnvelopeHead{From: "XA", To: "XB", Convention: a.Convention.ID, Precedence: hotline.Flash},
				c, b.Sealing.Public())
			if err != nil {
				t.Fatal(err)
			}
			return raw
		}
		atB := b.watch(t, 0)
		unknown := hotline.CaseID{Party: "XB", ID: hotline.ID{1}}
		d := journal.Send(a.Text(now(), "XB", "of a case that XB does not know", hotlinetest.In(unknown)), now())
		v, err := b.take(t, seal(d))
		if err != nil || v.Statement.Code != hotline.CodeCase || len(v.Receipt) > 0 {
			t.Fatalf("%+v, %v", v, err)
		}
		wait(t, atB, func(e desk.Event) bool { return e.Kind == hotline.KindReject })
		back := b.envelopes(t, desk.OutgoingRequest{To: "XA"})
		if len(back) != 1 || back[0].Statement.Kind != hotline.KindReject {
			t.Errorf("the reject does not wait for an envelope: %+v", back)
		}
		other := journal.Send(a.Text(now(), "XB", "with the proof of another"), now())
		other.Tender = d.Tender
		if _, err := b.take(t, seal(other)); hotline.CodeOf(err) != hotline.CodeTender {
			t.Errorf("a delivery with another's tender: %v", err)
		}
		if _, err := b.ask(t, 0,
			&desk.Request{Show: &desk.ShowRequest{ID: other.Statement.ID.String()}}); hotline.CodeOf(err) != hotline.CodeNotFound {
			t.Errorf("the refused statement is in the log: %v", err)
		}
	})
}
