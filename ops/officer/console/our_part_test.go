package console

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/network"
)

// Promise: a further state's message that it has stopped the traffic does not reach the victim as
// our "stopped", if a source is in our own networks.
func TestPartialStopIsPassedBackAsAPart(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on"}, func(p *play) {
		p.do("XA onward")
		p.desks["XA"].session().Settings.Prefixes = network.SampleTerritory
		p.doAll("XC reply=refused", "XA reply=refused", "XC stopped")

		p.do("XA pass")
		p.desks["XB"].refreshed().shows(p.cases["XB"], prose.English("write.passes-part"))
		if told := history.TextOf(p.newest("XB", hotline.KindText).Body); strings.Contains(told, casefile.PhraseStopped) {
			p.Errorf("XB is told %q", told)
		}
	})
}

// Promise: while we have not answered for a source in our own networks, it is our turn and "We
// stopped it" is on offer, whatever we have passed along the trail.
func TestTrailLeavesOurOwnSourcesToUs(t *testing.T) {
	for _, disposition := range []string{"interim", "final"} {
		t.Run(disposition, func(t *testing.T) {
			playTrail(t, disposition, func(p *trailPlay) {
				xa := p.desks["XA"]
				xa.session().Settings.Prefixes = network.SampleTerritory
				request := p.newest("XA", hotline.KindInquiry).Statement
				expectOurTurn := func(when string) {
					r := p.rowAt("XA", "XB")
					if r.turn != "XA" || !strings.Contains(r.text(), "We stopped it") {
						p.Errorf("%s, it is the turn of %s: %s", when, r.turn, r.text())
					}
					xa.shows("status", "!Waiting for XC")
					asked, err := xa.session().Reader().InquiryRequestProgress(p.Context(), request)
					if xa.must(err); asked.Next != nil && asked.Next.Do == string(casefile.Wait) {
						p.Errorf("%s, the request says to wait for %s", when, asked.Next.Party)
					}
				}
				expectOurTurn("after forwarding")

				p.doAll("XB add=continues", "XA pass")
				expectOurTurn("after a new source")

				p.doAll("XC reply=done", "XB continues", "XA pass")
				expectOurTurn("in the second round")

				p.doInRow("XA proposed-reply", "XB")
				if r := p.rowAt("XA", "XB"); r.turn == "XA" {
					p.Errorf("we have answered, and read %s", r.text())
				}
			})
		})
	}
}
