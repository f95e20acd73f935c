package node_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the receiver's officers read the facts of an automatic alert, and find the alert by the
// id of the assessment in it. The sender finds the assessment itself under this id.
func TestReceiverReadsAnAutomaticAlert(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Alert = allDurations(2000)
		w := newNetwork(t, terms, 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seenB := b.watch(t, 0)
		detection := a.Detection(now())
		a.submit(t, 0, detection)
		assessment := a.Assessment(now(), detection, []hotline.Party{"XB"}, func(h *hotline.Header) { h.TLP = hotline.TLPRed })
		a.submit(t, 0, assessment)
		alert := wait(t, seenB, received(hotline.KindAutomaticAlert)).ID
		for _, id := range []hotline.ID{alert, assessment.ID} {
			st, v := b.statement(t, id)
			if st.ID != alert || len(v.Blind) != 32 {
				t.Fatalf("%s shows %s %s, %q", id.Short(), st.Header.Kind, st.ID.Short(), v.Unreadable)
			}
			if st.Header.TLP != hotline.TLPRed {
				t.Errorf("the alert carries a TLP:RED assessment as %s", st.Header.TLP)
			}
			says, err := st.Carried().Disclose([32]byte(v.Blind), v.Body)
			if err != nil || says.(*hotline.Assessment).Facts.Nature != hotlinetest.Facts().Nature {
				t.Errorf("%+v, %v", says, err)
			}
		}
		if st, _ := a.statement(t, assessment.ID); st.ID != assessment.ID {
			t.Errorf("the sender shows %s under the id of its own assessment", st.Header.Kind)
		}
	})
}
