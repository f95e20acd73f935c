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
