package console

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// wantRows checks how many attacks a state's Now lists, and returns the case of the first.
func (p *play) wantRows(state string, want int, texts ...string) (casePath string) {
	p.Helper()
	now := p.desks[state].refreshed().open("/", nil)
	rows := now.all("li", "id=attack-")
	if len(rows) != want {
		p.Fatalf("%s has %d rows, want %d: %s", state, len(rows), want, now.text())
	}
	if want == 0 {
		return ""
	}
	p.wantAll(rows[0].text(), rows[0].text(), texts)
	casePath, _, _ = strings.Cut(rows[0].first("href=/case/").attr("href"), "#")
	return casePath
}

// Promise: asking the origin again from a third state's report leaves no refusal on any list.
func TestAskingAgainKeepsTheCase(t *testing.T) {
	after(t, (*play).report, []string{"XB ask-origin"}, func(p *play) {
		p.cases["XA"] = p.wantRows("XA", 1)
		p.doAll("XA reply=refused", "XC add")
		p.wantRows("XB", 2)
		added := p.lastHost()
		p.do("XB ask-origin")
		p.wantRows("XA", 1)
		p.desks["XA"].shows(p.cases["XA"], added, "!"+playTitle)
		p.cases["XB"] = p.wantRows("XB", 1, playTitle)
		p.doAll("XA reply=done", "XB ended")
		p.wantRows("XA", 0)
		p.wantRows("XB", 1, "Tell XC")
		p.desks["XB"].shows("/print/hotline", `!class="situation live"`)
	})
}

// Promise: an attack that we take to another state keeps one row and its title, until the first
// state too knows of the end.
func TestAskingAnotherStateKeepsTheRow(t *testing.T) {
	after(t, (*play).ask, []string{"XB add=continues", "XA reply=not-our-network", "XB ask-other"}, func(p *play) {
		p.cases["XB"] = p.wantRows("XB", 1, playTitle)
		if r := p.rowAt("XB", "XB"); r.turn != "XC" {
			p.Errorf("XB does not wait for XC: %s", r.text())
		}
		p.cases["XC"] = p.wantRows("XC", 1)
		p.doAll("XC reply=done", "XB ended")
		p.wantRows("XB", 1, playTitle, "Tell XA that it has ended")
		p.desks["XB"].shows("/print/hotline", playTitle, `!class="situation live"`)
		p.cases["XB"] = p.cases["XA"]
		p.do("XB ended")
		p.wantRows("XB", 0)
	})
}

// Promise: a request to another state hides no source that it lacks.
func TestAskingAnotherStateHidesNoSource(t *testing.T) {
	after(t, (*play).ask, []string{"XB add=continues", "XA reply=not-our-network"}, func(p *play) {
		p.desks["XB"].send(hotline.KindInquiry, nil, "to=XC", "request=stop", "question=Stop it.",
			"observation="+rowFrom(p.lastHost()))
		p.acknowledge()
		p.wantRows("XB", 2)
	})
}
