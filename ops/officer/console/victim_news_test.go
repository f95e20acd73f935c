package console

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: the releaser of "We stopped it" learns what the victim has said since it was written,
// and nothing that its author knew.
func TestReleaserLearnsTheVictimsNews(t *testing.T) {
	for act, want := range map[string]struct{ source, continues bool }{
		"XB add=continues": {true, true},
		"XB correct":       {source: true},
		"XB say-continues": {continues: true},
		"XB say-stopped":   {},
	} {
		t.Run(act, func(t *testing.T) {
			after(t, (*play).ask, []string{"XB add=continues"}, func(p *play) {
				known, releaser := p.lastHost(), openIdleConsole(p.T, p.network, 0, "R1")
				draft := p.draftDone()
				path := "/release/hotline/" + draft.ID.String()
				if page := releaser.open(path, nil); page.signButton().Node == nil || page.all("data-code=victim-news") != nil {
					p.Fatalf("before any news: %s", page.text())
				}
				p.do(act)
				got := releaser.open(path, nil).first("data-code=victim-news").text()
				if strings.Contains(got, p.lastHost()) != want.source || strings.Contains(got, known) ||
					strings.Contains(got, "continues") != want.continues ||
					strings.Contains(got, "withdraw") != (want.source || want.continues) {
					p.Errorf("the caution is %q, want %+v", got, want)
				}
			})
		})
	}
}

// Promise: no form proposes "ended" to a victim that sees the traffic. A correction may keep
// the state, but the printed case does not take that for a new end.
func TestRelapseIsNotReportedAsEnded(t *testing.T) {
	after(t, (*play).warn, nil, func(p *play) {
		xa, alert := p.desks["XA"], p.newest("XB", hotline.KindAlert).Statement
		proposes := func(kind, want string) {
			p.Helper()
			about := "about=" + alert.ID.String()
			for _, path := range []string{p.cases["XA"] + "?write=" + kind + "&" + about, "/write/hotline/" + kind + "?" + about} {
				if got := xa.open(path, nil).reviewButton().form().answers().Get("state"); got != want {
					p.Errorf("%s proposes %q, want %q", path, got, want)
				}
			}
		}
		p.do("XB ended")
		xa.send(hotline.KindFinal, alert, "state=ended", "text=Over.")
		p.acknowledge()
		proposes("supplement", "ended")
		p.do("XB say-continues")
		proposes("supplement", "ongoing")
		proposes("progress", "ongoing")
		proposes("final", "")

		time.Sleep(time.Minute)
		xa.send(hotline.KindSupplement, alert, "wrong=worm.example", "state=ended", "text=A typo.")
		p.desks["XB"].shows("/print/hotline/"+alert.InCase().Key(), "XA had reported the event as ended",
			"!XA reported the event as")
	})
}

// Promise: the releaser is not told that the traffic continues if the victim has only corrected a
// source, even if that has outdated an answer.
func TestCorrectionIsNoComplaint(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on"}, func(p *play) {
		draft := p.draftDone()
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement,
			"wrong="+p.lastHost(), "observation="+p.freshRow())
		page := openIdleConsole(p.T, p.network, 0, "R1").open("/release/hotline/"+draft.ID.String(), nil)
		if got := page.first("data-code=victim-news").text(); !strings.Contains(got, p.lastHost()) || strings.Contains(got, "continues") {
			p.Errorf("the caution is %q", got)
		}
	})
}

// Promise: news that arrives while the releaser reads the draft stops the release, once for each
// piece of news.
func TestNewsBehindAnOpenReleasePage(t *testing.T) {
	after(t, (*play).ask, nil, func(p *play) {
		draft := p.draftDone()
		releaser := openIdleConsole(p.T, p.network, 0, "R1")
		page := releaser.open("/release/hotline/"+draft.ID.String(), nil)
		releaser.refusable = true
		for range 2 {
			p.do("XB add=continues")
			page = releaser.press(page.signButton(), nil)
			if !strings.Contains(page.first("data-code=victim-news").text(), p.lastHost()) {
				p.Fatalf("no caution: %s", page.text())
			}
		}
		releaser.press(page.signButton(), nil)
		p.acknowledge()
		if p.newest("XB", hotline.KindReply).Statement.ID != draft.ID {
			p.Error("the draft was not released after its caution")
		}
	})
}
