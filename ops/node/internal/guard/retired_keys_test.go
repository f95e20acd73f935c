package guard

import (
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a retired key is good only for what was in flight. A node that cannot tell lets nothing
// pass.
func TestRetiredKeyEndsAtItsSuccessor(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		now := nodetest.Now()
		text := w.B.Text(now, "XA", "in flight")
		tender := func(j *hotlinetest.Journal) *hotline.Delivery {
			d := j.Send(text, now)
			return &hotline.Delivery{Statement: text.Raw, Sender: d.Sender, Tender: d.Tender}
		}
		inFlight := tender(w.PeerLog)
		copied := hotlinetest.NewJournal(w.B, now)
		copied.Send(w.B.Detection(now), now)
		late := tender(copied) // at the index that the new key signs first
		altered := *inFlight
		altered.Statement = w.B.Text(now, "XA", "other words").Raw

		w.B.Log = w.B.Key(keys.Ed25519, "next log key")
		w.B.Number = 2
		n.Publish(w.B.Directory(2).Raw)
		n.Receive(w.B.Text(now, "XA", "under the new key"))
		f := &RetiredKeys{Party: "XA", Store: n.Store, Group: n.Group}
		check := func(what string, d *hotline.Delivery, want hotline.Code) {
			t.Helper()
			if err := f.CheckTender(t.Context(), d); hotline.CodeOf(err) != want {
				t.Errorf("%s: %v, want %q", what, err, want)
			}
		}
		check("in flight", inFlight, "")
		check("too late", late, hotline.CodeTender)
		check("with other words", &altered, hotline.CodeTender)
		f.Store = n.Lagging().Store
		check("without the history", inFlight, hotline.CodeBusy)
		n.Stop()
		check("without a leader", inFlight, hotline.CodeNotLeader)
		r := &hotline.Receipt{Claims: hotline.Claims{Party: "XB"}}
		if err := f.CheckReceipt(t.Context(), r, text, inFlight); hotline.CodeOf(err) != hotline.CodeNotLeader {
			t.Errorf("a receipt without a leader: %v", err)
		}
	})
}
