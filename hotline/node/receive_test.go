package node

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/node/internal/nodetest"
)

// Promise: on its line, a party can deliver only its own statements. The refusal of a copy does not
// block the true sender.
func TestLineCarriesOnlyItsPartysStatements(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rv := newTestRelay(t, w).envelopes.receiver
		d := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words"))
		for _, c := range []struct {
			line hotline.Party
			want hotline.Code
		}{{"XC", hotline.CodeWrongSender}, {"XB", ""}} {
			a := rv.handleDelivery(t.Context(), c.line, string(c.line), d)
			if a.Code != c.want || (a.Receipt != nil) != (c.want == "") {
				t.Errorf("on the line of %s: %+v, want %q", c.line, a, c.want)
			}
		}
	})
}

// Promise: a peer learns why its statement is refused, but neither that our log has lost entries
// nor the details of an internal error.
func TestPeerLearnsNothingOfOurFaults(t *testing.T) {
	const details = "details"
	rv := &receiver{now: nodetest.Now}
	for code, c := range map[hotline.Code]struct {
		want  hotline.Code
		shown bool
	}{
		hotline.CodeMalformed: {hotline.CodeMalformed, true},
		hotline.CodeBehind:    {hotline.CodeBusy, false},
		hotline.CodeInternal:  {hotline.CodeInternal, false},
	} {
		a := rv.convertReplyForPeer("XB", &group.Reply{Code: code, Text: details})
		if a.Code != c.want || (a.Text == details) != c.shown {
			t.Errorf("%s becomes %+v", code, a)
		}
	}
}
