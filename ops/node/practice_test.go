package node_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: practising with a real hit leaves it in triage, whichever desk submits the detection.
func TestExerciseAdoptsNoHit(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p, hit := w.parties["XA"], reported("0a", "")
		if _, err := p.ask(t, 0, &desk.Request{Hits: &desk.HitsRequest{Hits: []hotline.Hit{hit}}}); err != nil {
			t.Fatal(err)
		}
		for _, status := range []hotline.Status{hotline.Exercise, hotline.Test, hotline.Actual} {
			st := p.Detection(now(), hotlinetest.Status(status))
			_, err := p.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw, Adopts: hit.Key}})
			if waits := len(p.waiting(t, 0)) == 1; err != nil || waits != (status != hotline.Actual) {
				t.Errorf("after a detection of status %s the hit waits: %t, %v", status, waits, err)
			}
		}
	})
}
