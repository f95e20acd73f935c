package node_test

import (
	"context"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

func reported(key, reporter string) hotline.Hit {
	return hotline.Hit{Key: strings.Repeat(key, 32), Source: "intelmq", First: 1, Last: 1, Count: 1, Direction: hotline.HitOutbound,
		From: []string{"192.0.2.1"}, FromTotal: 1, To: []string{"198.51.100.1"}, ToTotal: 1, Protocol: "TCP",
		Signatures: []string{"scanner"}, Evidence: hotline.HitObserved, Reporter: reporter}
}

// Promise: a reporter's hit waits in triage under the reporter's own name, replaces no other hit,
// and gets a receipt with a signature that covers the hit.
func TestReporterGetsAReceiptAndIsNamed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, _ := startScriptedPeer(t, nil)
		p := w.parties["XA"]
		put := func(who string, roles []hotline.Role, hits ...hotline.Hit) *desk.HitsView {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), deadline)
			defer cancel()
			var view *desk.HitsView
			err := p.nodes[0].Handle(ctx, desk.Officer{Name: p.Name(who), Roles: roles}, &desk.Request{Hits: &desk.HitsRequest{Hits: hits}},
				func(r *desk.Reply) error { view = r.Hits; return nil })
			if err != nil || view == nil || view.Taken != uint64(len(hits)) {
				t.Fatalf("%s: %v, %+v", who, err, view)
			}
			return view
		}
		put("O1", []hotline.Role{hotline.Operator}, reported("0a", "XA-C9"))
		handed := []hotline.Hit{reported("0a", "XA-C9"), reported("0b", "")}
		view := put("C1", []hotline.Role{hotline.Reporter}, handed...)
		put("C2", []hotline.Role{hotline.Reporter}, handed[0])
		receipt, err := hotline.OpenHitReceipt(view.Receipt, p.Service.Public())
		if err != nil {
			t.Fatal(err)
		}
		if receipt.From != "XA-C1" || receipt.Party != "XA" || receipt.Node != "XA-1" || receipt.Convention != p.Convention.ID ||
			receipt.Digest != hotline.HitsDigest(handed) || len(receipt.Keys) != 2 {
			t.Errorf("the receipt says %+v", receipt)
		}
		r, err := p.ask(t, 0, &desk.Request{Triage: &desk.TriageRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		by := map[string]string{}
		for _, h := range r.Triage.Hits {
			by[h.Key] = h.Reporter
		}
		if len(by) != 4 || by[handed[0].Key] != "" || by[receipt.Keys[0]] != "XA-C1" || by[receipt.Keys[1]] != "XA-C1" {
			t.Errorf("in triage wait %v", by)
		}
	})
}

// Promise: only a signed detection takes a hit out of triage, and only one. Another statement would
// make a warning vanish, and a second detection would open a second case for one attack.
func TestOnlyADetectionAdoptsAHit(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		hit := reported("0a", "")
		if _, err := p.ask(t, 0, &desk.Request{Hits: &desk.HitsRequest{Hits: []hotline.Hit{hit}}}); err != nil {
			t.Fatal(err)
		}
		adopt := func(st *hotline.Statement) error {
			_, err := p.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw, Adopts: hit.Key}})
			return err
		}
		if err := adopt(p.Text(now(), "XB", "words")); hotline.CodeOf(err) != hotline.CodeMalformed {
			t.Errorf("a text adopts a hit: %v", err)
		}
		if len(p.waiting(t, 0)) != 1 {
			t.Error("the hit waits no more, and nobody has adopted it")
		}
		first := p.Detection(now())
		for range 2 { // resubmitting is idempotent
			if err := adopt(first); err != nil || len(p.waiting(t, 0)) != 0 {
				t.Errorf("a detection adopts the hit: %v", err)
			}
		}
		if err := adopt(p.Detection(now() + 1)); hotline.CodeOf(err) != hotline.CodeDuplicate ||
			!strings.Contains(err.Error(), first.ID.Short()) {
			t.Errorf("two detections adopt one hit: %v", err)
		}
	})
}

// Promise: a node proposes no hit that an older node of its group would refuse for a character that
// is newer than Unicode 15. The receipt still covers the hit as it was handed in.
func TestProposedHitHoldsOnlyUnicode15(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, _ := startScriptedPeer(t, nil)
		p := w.parties["XA"]
		hits := []hotline.Hit{reported("0a", "")}
		hits[0].Signatures = []string{"scanner \U0001FAEA"}
		r, err := p.ask(t, 0, &desk.Request{Hits: &desk.HitsRequest{Hits: hits}})
		if err != nil {
			t.Fatal(err)
		}
		receipt, err := hotline.OpenHitReceipt(r.Hits.Receipt, p.Service.Public())
		if err != nil || receipt.Digest != hotline.HitsDigest(hits) {
			t.Errorf("the receipt says %+v, %v", receipt, err)
		}
		r, err = p.ask(t, 0, &desk.Request{Triage: &desk.TriageRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Triage.Hits) != 1 || r.Triage.Hits[0].Signatures[0] != "scanner ?" {
			t.Errorf("in triage wait %+v", r.Triage.Hits)
		}
	})
}
