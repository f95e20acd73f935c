package console

import (
	"context"
	"net/url"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

func playAmongThree(t *testing.T, play func(xa, xb, xc *watch)) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		open := func(n int) *watch { return &watch{openFarConsole(t, w, n, "O1"), openFarConsole(t, w, n, "L1")} }
		play(open(0), open(1), open(2))
	})
}

// endReportedAttack has XC report an attack from XA, which XA stops at the request of XB.
func endReportedAttack(xa, xb, xc *watch) (report *hotline.Statement) {
	report = xc.send(hotline.KindThirdPartyReport, nil, "to=XB", "concerned=XA", "text=A scan of clinics.", "tlp=GREEN",
		"observation=198.51.100.9 -> 203.0.113.60", "nature=attack", "category=other", "relation=origin", "state=ongoing")
	xb.acknowledge(report)
	q := xb.send(hotline.KindInquiry, report, "to=XA", "request=stop", "question=Stop the scan.")
	xa.acknowledge(q)
	xa.send(hotline.KindReply, q, "outcome=stop=done")
	xb.acknowledge(q)
	xb.send(hotline.KindInformation, nil, "re="+q.ID.String(), "traffic=ended")
	xa.acknowledge(q)
	return report
}

// Promise: a source that a third state adds to its report is on the victim's list until the victim
// has asked to stop it, and the request that the desk makes from the report names it.
func TestAddedSourceIsAnAttack(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		report := endReportedAttack(xa, xb, xc)
		xc.send(hotline.KindSupplement, report, "observation=198.51.100.10 -> 203.0.113.60", "tlp=AMBER")
		xb.acknowledge(report)
		xb.hasStep("Ask to stop it")
		xb.shows("/print/hotline", `class="situation live"`)

		q := xb.send(hotline.KindInquiry, report, "to=XA", "request=stop", "question=Stop this one too.")
		_, _, body, err := xb.session().Reader().Read(xb.Context(), q.ID.String())
		xb.must(err)
		if rows := history.TrafficOf(body).Rows; len(rows) != 2 || q.Header.TLP != hotline.TLPAmber {
			xb.Errorf("the request has %v under %s", rows, q.Header.TLP)
		}
		xb.shows("status", "Reported by XC", "!Ask to stop it")
	})
}

// Promise: an attack that its warner sees again is back on both lists, after the victim's end and
// after a final report. A follow-up that says nothing new leaves it ended.
func TestResumedAttackReturns(t *testing.T) {
	playAmongThree(t, func(xa, xb, _ *watch) {
		alert := xa.warn([]string{"XB"}, "indicator=192.0.2.90")[0]
		listed := func(text string) {
			xb.Helper()
			xa.shows("status", text)
			xb.shows("status", text)
		}
		xb.send(hotline.KindText, nil, "re="+alert.ID.String(), "to=XA", "text=We no longer see the harmful traffic.")
		xa.send(hotline.KindSupplement, alert, "text=Nothing new.")
		listed("!Incidents that go on")
		xa.send(hotline.KindSupplement, alert, "state=ongoing", "indicator=192.0.2.91", "text=From a new host.")
		listed(said("source"))
		xa.send(hotline.KindFinal, alert, "state=ended", "text=Both are off.")
		xa.send(hotline.KindSupplement, alert, "state=ended", "text=For the record.")
		listed("!Incidents that go on")
		xa.send(hotline.KindSupplement, alert, "state=ongoing", "text=They are on again.")
		listed(said("ongoing"))
		xb.send(hotline.KindText, nil, "re="+alert.ID.String(), "to=XA", "text=We no longer see the harmful traffic.")
		listed("!Incidents that go on")
	})
}

// refuseOnTrail has XA pass a request of XB on to XC, which declines.
func refuseOnTrail(xa, xb, xc *watch) (asked, onward *hotline.Statement) {
	asked = xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=A flood of packets.")
	xa.acknowledge(asked)
	xa.send(hotline.KindReply, asked, "outcome=stop=leads-on", "leads-to=XC")
	xb.acknowledge(asked)
	onward = xa.send(hotline.KindInquiry, nil, "onward="+asked.ID.String(), "to=XC", "question=Is it yours?")
	xc.acknowledge(onward)
	xc.send(hotline.KindReply, onward, "outcome=stop=refused", "ground=law-forbids")
	xa.acknowledge(onward)
	return asked, onward
}

// Promise: no list blames a state for a refusal that it only passes back. If its reply does not say
// whose the refusal is, neither does the list.
func TestRefusalThatIsPassedBack(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		for _, c := range []struct{ text, want string }{
			{"text=", said("passes-back-of", "party", "XC")},
			{"text=We are sorry.", said("declined-on-trail")},
		} {
			asked, _ := refuseOnTrail(xa, xb, xc)
			xa.send(hotline.KindReply, asked, "outcome=stop=refused", "ground=law-forbids", "disposition=final", c.text)
			xb.acknowledge(asked)
			xb.hasStep(c.want)
			xb.shows("/print/hotline", c.want, "Our law does not", "!Declines")
			xb.shows("/print/hotline/"+asked.InCase().Key(), c.want, "Our law does not", "!XA declined", "!Declines")
		}
	})
}

// Promise: the state in the middle of a trail reads in its row what the further state has answered,
// and that it must pass this back.
func TestRowTellsTheFurtherAnswer(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		refuseOnTrail(xa, xb, xc)
		xa.hasStep(said("declined"))
		xa.hasStep("Pass the news on to XB")
		xa.shows("/print/hotline", said("declined"), "Our law does not")
	})
}

// Promise: who knows of an attack's end keeps its row until the further state, or the state that
// reported it, knows too.
func TestEndReachesEveryList(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		asked, onward := refuseOnTrail(xa, xb, xc)
		xa.send(hotline.KindReply, asked, "outcome=stop=refused", "ground=law-forbids", "disposition=final")
		xb.send(hotline.KindInformation, nil, "re="+asked.ID.String(), "traffic=ended")
		xa.acknowledge(asked)
		xa.hasStep("Tell XC that it has ended")
		xa.shows("status", "A flood of packets.", "--traffic ended")
		xa.shows("/print/hotline", "Tell XC that it has ended", `!class="situation live"`)
		xa.send(hotline.KindInformation, nil, "re="+onward.ID.String(), "traffic=ended")

		report := endReportedAttack(xa, xb, xc)
		xb.hasStep("Tell XC that it has ended")
		xb.shows("status", "hotline confirm "+report.ID.Short())
		xb.shows("/", casePathOf(report))
		xb.send(hotline.KindInformation, nil, "case="+report.ID.String(), "to=XC", "traffic=ended")
		for _, side := range []*watch{xa, xb, xc} {
			side.shows("status", "!Incidents that go on")
		}
		xb.shows("/print/hotline", "Reported by XC", "!Tell XC")
	})
}

// Promise: an address that we have passed on and then corrected stays a step until that request is
// retracted, whatever else we write. Passing the request on again leaves the address out.
func TestCorrectionReachesTheTrail(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 3, func(xa, xb *watch) {
		const step = "still lists something that has been taken back"
		alert := xa.warn([]string{"XB"}, "observation=192.0.2.90:4000->*:443", "observation=192.0.2.91:4000->*:443")[0]
		xb.acknowledge(alert)
		q := xb.send(hotline.KindInquiry, nil, "case="+alert.ID.String(), "to=XA", "request=stop", "question=Stop it.")
		xa.acknowledge(q)
		passOn := func() *hotline.Statement {
			return xa.send(hotline.KindInquiry, nil, "onward="+q.ID.String(), "to=XC", "question=Is it yours?")
		}
		onward := passOn()
		xa.shows("/statement/hotline/"+onward.ID.String(), "192.0.2.91")
		xa.send(hotline.KindSupplement, alert, "wrong=192.0.2.91", "text=A typing error.")
		xa.shows("status", step)
		xa.send(hotline.KindText, nil, "case="+onward.ID.String(), "to=XC", "text=Any news?")
		xa.shows("status", step)
		xa.send(hotline.KindRetract, onward, "reason=mistaken", "text=One address was wrong.")
		xa.shows("/statement/hotline/"+passOn().ID.String(), "192.0.2.90", "!192.0.2.91")
		xa.shows("status", "!"+step)
	})
}

// Promise: when the victim corrects a request that we have passed on, one button takes the wrong
// source back from the further state. For that state the attack goes on, unless no source remains.
func TestVictimsCorrectionReachesTheTrail(t *testing.T) {
	for name, wrong := range map[string][]string{
		"one source": {"wrong=192.0.2.91"},
		"all":        {"wrong=192.0.2.90", "wrong=192.0.2.91", "observation=192.0.2.92:4000->*:443"},
	} {
		t.Run(name, func(t *testing.T) {
			playAmongThree(t, func(xa, xb, xc *watch) { correctAlongTrail(xa, xb, xc, wrong) })
		})
	}
}

func correctAlongTrail(xa, xb, xc *watch, wrong []string) {
	q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Stop it.",
		"observation=192.0.2.90:4000->*:443", "observation=192.0.2.91:4000->*:443")
	xa.acknowledge(q)
	xa.send(hotline.KindReply, q, "outcome=stop=leads-on", "leads-to=XC", "disposition=interim")
	onward := xa.send(hotline.KindInquiry, nil, "onward="+q.ID.String(), "to=XC", "question=Is it yours?")
	corrected := xb.send(hotline.KindSupplement, q, append(wrong, "text=A typing error.")...)
	xa.acknowledge(q)
	xc.send(hotline.KindReply, onward, "outcome=stop=done")
	page := xa.open(xa.session().ProposalURL(hotline.KindReply, corrected.ID), nil)
	if len(wrong) == 1 && page.signButton().Node == nil {
		xa.Errorf("the result cannot be passed back: %s", page.text())
	}
	xa.acknowledge(onward)
	take := func(step string, typed url.Values) {
		page := xa.refreshed().open(casePathOf(q), nil)
		form := xa.press(page.first("id=step-"+step).first("href=/"), nil)
		xa.press(xa.press(form.reviewButton(), typed).signButton(), nil)
		time.Sleep(5 * time.Second)
	}
	want := "192.0.2.90"
	if len(wrong) == 1 {
		requests, err := xa.session().Reader().InquiryRequestProgress(xa.Context(), corrected)
		xa.must(err)
		if got := requests.Next.Command; got != "hotline send supplement "+onward.ID.Short()+" --wrong 192.0.2.91" {
			xa.Errorf("a terminal proposes %q", got)
		}
		take("correct-onward", nil)
	} else {
		want = "192.0.2.92"
		take("correct-onward", url.Values{"reason": {"mistaken"}, "text": {"The addresses were wrong."}})
		xc.shows("status", "!Incidents that go on")
		take("onward", nil)
	}
	xa.shows("status", "!still lists something")
	xc.shows("status", "Incidents that go on")
	if rows := xc.refreshed().session().CurrentStatus().Attacks; len(rows) != 1 ||
		!slices.Equal(rows[0].First.Sources(), []string{want}) {
		xc.Errorf("XC does not see one attack from %s: %+v", want, rows)
	}
}

// Promise: nobody is sent after a colleague while our only step is to say when the traffic ends.
func TestWaitingForTheEndIsNotUrgent(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	c := &playedCase{caseGame: &caseGame{bed: b}, origin: b.XB, victim: b.XA}
	send := func(author *hotlinetest.Party, h hotline.Header, body hotline.Body, posts ...string) *hotline.Statement {
		st := author.By(h, body, posts...)
		c.note(st)
		c.deliver(st)
		c.deliver(c.otherThan(author.Code).Acknowledgement(c.tick(), st))
		return st
	}
	h := c.header(b.XA, hotline.KindInquiry, hotlinetest.Precedence(hotline.Flash))
	h.Requests = []hotline.Request{hotline.RequestStop}
	q := send(b.XA, h, &hotline.Inquiry{Questions: []string{"A flood of packets."}}, "O1", "R1")
	h = c.header(b.XB, hotline.KindReply, hotlinetest.Re(q.ID), hotlinetest.Disposes(hotline.Conclusive))
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	send(b.XB, h, &hotline.Reply{Text: "Done."}, "O1", "R1")
	h = c.header(b.XA, hotline.KindInformation, hotlinetest.Re(q.ID))
	h.Confirms = hotline.TrafficContinues
	send(b.XA, h, &hotline.Information{Text: "We have looked."}, "O1")
	b.catchUp()
	b.Browser.Get("/").Has(`data-said="continues"`).Lacks(`id="for-colleague"`, `id="calm"`)
}

// Promise: a slow fetch that began before an attack does not take that attack off the desk again.
func TestSlowFetchHidesNoAttack(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.catchUp()
	i, ctx := b.Console.site.Sessions.Current()[0], t.Context()
	fetches := make(chan chan struct{}) // each waits at its first request, until its channel closes
	b.Group.Refuse(func(q *desk.Request) error {
		if q.Ladder == nil {
			return nil
		}
		goOn := make(chan struct{})
		select {
		case fetches <- goOn:
		case <-ctx.Done():
		}
		select {
		case <-goOn:
		case <-ctx.Done():
		}
		return nil
	})
	i.Refresh(ctx)
	slow := <-fetches

	b.Group.Take(b.alert())
	i.Refresh(ctx)
	i.RefreshAttacks(ctx)
	if n := len(i.CurrentStatus().Attacks); n != 1 {
		t.Fatalf("%d attacks after the warning", n)
	}
	abandoned, cancel := context.WithCancel(ctx)
	cancel()
	i.RefreshBackgroundData(abandoned)
	if failed := new(i.CurrentStatus()).Failures(board.AllParts); failed != nil {
		t.Errorf("a second fetch ran during the first: %v", failed)
	}

	close(slow)
	<-fetches // The next fetch begins only when the slow one has stored its result.
	if n := len(i.CurrentStatus().Attacks); n != 1 {
		t.Errorf("%d attacks after the slow fetch", n)
	}
}

// Promise: a desk is not calm between a new status and the fetch of its attacks.
func TestNoCalmBeforeTheAttacksAreRead(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xb := p.desks["XB"].refreshed()
		xb.shows("/", `id="calm"`)
		p.report()
		p.acknowledge()
		time.Sleep(5 * time.Second)
		xb.session().Refresh(p.Context())
		xb.shows("/", `!id="calm"`)
		xb.shows("/shift", playTitle)
	})
}

// Promise: the list of cases follows a third state's reports before any attack has been read.
func TestCasesFollowAThirdStatesReports(t *testing.T) {
	after(t, (*play).report, nil, func(p *play) {
		i := p.desks["XB"].session()
		for _, state := range []string{"ongoing", "ended", "ongoing"} {
			p.desks["XC"].send(hotline.KindThirdPartyReport, nil, "case="+p.id.ID.String(), "to=XB", "concerned=XA",
				"state="+state, "text=News.")
			_, err := i.Cases.Read(p.Context(), i.Session.Connection(), i.Session.Time())
			list := i.Cases.List(i.Profile().Viewpoint(), cases.CaseFilter{Open: true}, nil, 1)
			if err != nil || (list.Total == 1) != (state == "ongoing") {
				p.Errorf("%s: %d open cases, %v", state, list.Total, err)
			}
		}
	})
}

// Promise: the list of cases keeps a case open whose final report does not say "ended", even if
// there were too many attacks for the desk to read that one.
func TestCasesFollowFinalReports(t *testing.T) {
	for state, want := range map[string]int{"ongoing": 1, "contained": 1, "ended": 0} {
		t.Run(state, func(t *testing.T) {
			after(t, (*play).warn, nil, func(p *play) {
				alert := p.newest("XB", hotline.KindAlert).Statement
				p.desks["XA"].send(hotline.KindFinal, alert, "state="+state, "text=That is all.")
				p.acknowledge()
				i, index := p.desks["XB"].session(), new(cases.Index)
				_, err := index.Read(p.Context(), i.Session.Connection(), i.Session.Time())
				list := index.List(i.Profile().Viewpoint(), cases.CaseFilter{Open: true}, nil, 1)
				if err != nil || list.Total != want {
					p.Errorf("%d open cases, want %d: %v", list.Total, want, err)
				}
			})
		})
	}
}

// Promise: a node lists a step when the victim corrects a request that we have passed on, although
// it does not read which address was wrong.
func TestNodeListsACorrectionOnTheTrail(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on", "XA onward", "XB correct"}, func(p *play) {
		time.Sleep(5 * time.Second)
		status, err := p.desks["XA"].session().Reader().StatusWithAllDuties(p.Context())
		p.desks["XA"].must(err)
		if !slices.ContainsFunc(status.Attention.Items, func(it desk.Item) bool { return it.Cause == "correct-onward" }) {
			p.Errorf("the status lists %+v", status.Attention.Items)
		}
	})
}

// Promise: a node reads a final report before it calls the case closed, so that one which says
// "ongoing" stays on the list, and closed cases do not fill it.
func TestNodeReadsWhetherAFinalReportEnds(t *testing.T) {
	for mark, want := range map[string]int{"ongoing": 1, "ended": 0} {
		t.Run(mark, func(t *testing.T) {
			after(t, (*play).warn, []string{"XA final=" + mark}, func(p *play) {
				live := 0
				for _, state := range []string{"XB", "XC"} {
					status, err := p.desks[state].session().Reader().StatusWithAllDuties(p.Context())
					p.desks[state].must(err)
					live += len(status.Attention.Live)
				}
				if live != 1+want { // one of the two victims has no final report
					p.Errorf("%d cases are live", live)
				}
			})
		})
	}
}

// Promise: if "ended" and then "continues" wait together, the first cannot pass for the newer.
func TestOlderWordOnTrafficIsMarked(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	h := b.XB.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XA"))
	h.Requests = []hotline.Request{hotline.RequestStop}
	request := b.XB.By(h, &hotline.Inquiry{Questions: []string{"A flood of packets."}}, "O1", "R1")
	h = b.XA.Header(hotline.KindReply, b.Time(), hotlinetest.To("XB"), hotlinetest.In(*request.InCase()),
		hotlinetest.Re(request.ID), hotlinetest.Disposes(hotline.Conclusive))
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	reply := b.XA.By(h, &hotline.Reply{Text: "Done."}, "O1", "R1")
	word := func(after hotline.Time, says hotline.Confirmation, p hotline.Precedence) *hotline.Statement {
		h := b.XB.Header(hotline.KindInformation, b.Time()+after, hotlinetest.To("XA"), hotlinetest.In(*request.InCase()),
			hotlinetest.Re(request.ID), hotlinetest.Precedence(p))
		h.Confirms = says
		return b.XB.By(h, &hotline.Information{Text: "We have looked."}, "O1")
	}
	ended := word(1000, hotline.TrafficEnded, hotline.Priority)
	b.Group.Take(request, reply, ended, word(2000, hotline.TrafficContinues, hotline.Flash))

	f := &words.Formatter{Book: codebook.Open(codebook.English)}
	b.Until("/", f.Text("attention.ended", "party", "XB")+" · "+f.Text("console.attack-overtaken", "party", "XB"))
	for _, task := range b.Console.site.Sessions.Current()[0].CurrentStatus().Alarms {
		if task.Overtaken != (task.Subject == ended.ID) {
			t.Errorf("%s is overtaken: %t", task.Header.Confirms, task.Overtaken)
		}
	}
}
