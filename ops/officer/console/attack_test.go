package console

import (
	"errors"
	"html"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// watch is the operator and the liaison of one party. They play exercises, which need no releaser.
type watch struct {
	*farBrowser
	liaison *farBrowser
}

const anyTrips = 100

func playAttack(t *testing.T, parties int, play func(xa, xb *watch)) {
	t.Parallel()
	far.TestOf(t, parties, 1, func(t *testing.T, w *far.Network) {
		open := func(n int) *watch { return &watch{openFarConsole(t, w, n, "O1"), openFarConsole(t, w, n, "L1")} }
		play(open(0), open(1))
	})
}

func (b *farBrowser) session() *session.Session { return b.console.site.Sessions.Current()[0] }

func (b *farBrowser) must(err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

// answersOf reads answers of the form name=value.
func answersOf(pairs ...string) form.Answers {
	a := form.Answers{}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		a[name] = append(a[name], value)
	}
	if a["status"] == nil {
		a["status"] = []string{"EXERCISE"}
	}
	return a
}

func (b *farBrowser) send(k hotline.Kind, about *hotline.Statement, pairs ...string) *hotline.Statement {
	b.Helper()
	s, form, id := b.session(), form.Of(k), ""
	if about != nil {
		id = about.ID.String()
	}
	m, err := s.Composer().Fill(b.Context(), form, id, answersOf(pairs...))
	b.must(err)
	act, err := s.PrepareMessages(b.Context(), m)
	b.must(err)
	b.must(act.Sign(b.Context(), passingAll()))
	time.Sleep(5 * time.Second)
	return act.Sent().Statement
}

// warn sends one IMMEDIATE alert to each party, in one case.
func (b *farBrowser) warn(parties []string, lists ...string) (alerts []*hotline.Statement) {
	b.Helper()
	detection := b.send(hotline.KindDetection, nil, "text=Seen.", "detected="+time.Now().UTC().Format(time.RFC3339))
	for _, p := range parties {
		assessment := b.send(hotline.KindAssessment, detection, "verdict=notifiable", "notify="+p, "answer=yes",
			"answer=yes", "answer=yes", "answer=yes", "nature=attack", "category=other", "relation=origin", "state=ongoing")
		alerts = append(alerts, b.send(hotline.KindAlert, assessment, append(lists, "to="+p, "text=A worm in clinics.")...))
	}
	return alerts
}

func (w *watch) acknowledge(in *hotline.Statement) {
	w.Helper()
	w.liaison.do("review", anyTrips, "/review/hotline/"+in.InCase().Key()).do("sign", anyTrips, w.liaison.next, "do", "sign")
	time.Sleep(5 * time.Second)
}

// shows checks a page, or what the command "status" prints. A text that begins with ! must be
// absent.
func (b *farBrowser) shows(path string, texts ...string) {
	b.Helper()
	var out strings.Builder
	if r := b.session().Reader(); path == "status" {
		o := new(board.Overview)
		b.must(r.ReadBoard(b.Context(), o, cases.BoardRequest{Parts: board.AllParts &^ (board.BusinessPart | board.UnsentPart)}))
		b.must(errors.Join(o.Failures(board.AttacksPart)...))
		terminal.NewSheet(&out, codebook.Open(codebook.English)).WriteOverview(o, func(*board.Task) string { return "" })
	} else {
		out.WriteString(html.UnescapeString(b.do(path, anyTrips, path).page))
	}
	page := strings.Join(strings.Fields(codebook.WithoutIsolates(out.String())), " ")
	for _, text := range texts {
		if words, absent := strings.CutPrefix(text, "!"); strings.Contains(page, words) == absent {
			b.Errorf("%s of %s: want %q in\n%s", path, b.session().Self.Name, text, page)
		}
	}
}

// said returns what a cell says for a code, for the screens that have no markup.
func said(code string, values ...string) string {
	return prose.English(codebook.Key("situation.said-"+code), values...)
}

// theirTurn marks a line of a table in which the other state must act.
const theirTurn = `class="theirs"`

// waitsFor checks that Now, Shift, the handover and the status give the turn to a state.
func (w *watch) waitsFor(state string) {
	w.Helper()
	if now := w.open("/", nil); now.first("tr", "class=theirs").first("bdi").text() != state {
		w.Errorf("Now does not wait for %s: %s", state, now.text())
	}
	w.handsOver(prose.English("console.move-theirs", "parties", state))
}

// hasStep checks that a next step is on Now, on Shift, in the handover and in the status.
func (w *watch) hasStep(text string) {
	w.Helper()
	w.shows("/", text)
	w.handsOver(text)
}

func (w *watch) handsOver(text string) {
	w.Helper()
	w.shows("status", text)
	b := w.liaison // who has a successor
	b.shows("/shift", "!Nothing is open")
	if list, handover, _ := strings.Cut(b.page, "<textarea"); !strings.Contains(list, text) || !strings.Contains(handover, text) {
		b.Errorf("Shift or the handover lacks %q:\n%s", text, b.page)
	}
}

func stopAndReply(xa, xb *watch) (inquiry, reply *hotline.Statement) {
	inquiry = xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=A flood of packets.")
	xa.acknowledge(inquiry)
	return inquiry, xa.send(hotline.KindReply, inquiry, "outcome=stop=done")
}

// Promise: while the victim says that the traffic continues, the case is open on both sides, with a
// next step.
func TestCaseIsOpenWhileTheTrafficContinues(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		q, _ := stopAndReply(xa, xb)
		xb.acknowledge(q)
		xb.hasStep("whether the traffic has ended")
		xb.send(hotline.KindInformation, nil, "re="+q.ID.String(), "traffic=continues")
		xa.acknowledge(q)
		xa.hasStep("Our turn")
		xb.waitsFor("XA")
		for _, side := range []*watch{xa, xb} {
			side.shows("/", "!Nothing needs you")
			side.shows("/cases?show=open", "A flood of packets.", "says that the traffic continues")
			side.shows("/print/hotline/"+q.InCase().Key(), "XA must act next")
		}
		xa.send(hotline.KindText, nil, "re="+q.ID.String(), "to=XB", "text=We have blocked another host.")
		xb.acknowledge(q)
		xa.hasStep(said("message"))
		xa.shows(casePathOf(q), "Our turn", "!Look again")

		xb.send(hotline.KindInformation, nil, "re="+q.ID.String(), "traffic=ended")
		xa.acknowledge(q)
		for _, side := range []*watch{xa, xb} {
			side.shows("/shift", "Nothing is open")
			side.shows("status", "Nothing needs you")
		}
	})
}

// Promise: the warner's final report does not close a case against the victim's word, in whichever
// way the victim says it. Its buttons sign a confirmation where the ledger takes one.
func TestVictimHasTheLastWord(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"})[0]
		path := casePathOf(alert)
		press := func(b *farBrowser, word string) *hotline.Header {
			b.do("press", anyTrips, "/traffic/hotline", "case", alert.ID.String(), "to", "XA", "traffic", word)
			b.do("sign", anyTrips, b.next, "do", "sign")
			time.Sleep(5 * time.Second)
			c, err := b.session().Reader().Case(b.Context(), new(cases.Index), *alert.InCase(), 0)
			b.must(err)
			xa.acknowledge(alert)
			return &c.Entries[len(c.Entries)-1].Header
		}
		xa.send(hotline.KindFinal, alert, "state=ended", "text=The server is off.")
		xb.acknowledge(alert)
		xb.shows(path, `standing closed`, "has not said whether", `value="stop"`, `value="continues"`, `value="ended"`)
		xa.shows(path, `standing closed`, `!value="continues"`)

		for _, b := range []*farBrowser{xb.liaison, xb.farBrowser} {
			if h := press(b, "continues"); h.Confirms != 0 {
				xb.Errorf("%s has signed a confirmation before any reply", b.session().Self.Name)
			}
			xb.waitsFor("XA")
			xa.shows(path, "Look again")
			xa.send(hotline.KindText, nil, "re="+alert.ID.String(), "to=XB", "text=We no longer see the harmful traffic.")
			xb.acknowledge(alert)
			xa.hasStep("Our turn")
		}
		xa.shows(path, `standing bad`, "Our turn")
		xb.shows(path, `standing bad`, "Waiting for XA", "Auditors cannot read")

		if h := press(xb.farBrowser, "stop"); h.Kind != hotline.KindInquiry || len(h.Requests) != 1 || h.Precedence != hotline.Immediate {
			xb.Fatalf("the request: %+v", h)
		}
		xb.shows(path, `!value="stop"`)
		c, err := xa.session().Reader().Case(xa.Context(), new(cases.Index), *alert.InCase(), 0)
		xa.must(err)
		xa.send(hotline.KindReply, &hotline.Statement{ID: c.Words[0].Stop.ID}, "outcome=stop=done")
		xb.acknowledge(alert)
		xb.shows(path, `standing bad`, "Say whether the traffic has ended")
		if h := press(xb.farBrowser, "ended"); h.Confirms != hotline.TrafficEnded {
			xb.Errorf("no confirmation after the reply: %+v", h)
		}
		for _, side := range []*watch{xa, xb} {
			side.shows(path, `standing closed`, "says that the traffic has ended")
			side.shows("/shift", "Nothing is open")
		}
	})
}

// Promise: a phrase is as secret as its message. Who may not read bodies does not learn it from the
// next step, and a handover that repeats it takes its label.
func TestVictimsPhraseKeepsItsLabel(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa, xb := openFarConsole(t, w, 0, "O1"), openFarConsole(t, w, 1, "O1")
		alert := xa.warn([]string{"XB"})[0]
		xb.send(hotline.KindText, nil, "re="+alert.ID.String(), "to=XA", "tlp=RED", "text=We still see the harmful traffic.")
		xa.shows("status", said("continues"))
		technician := openFarConsole(t, w, 0, "T1")
		for _, path := range []string{"status", "/", "/cases", "/shift"} {
			technician.shows(path, "!traffic continues", "!"+said("continues"))
		}
		// An auditor's desk is fit for a wall: it has the attack, and none of its words.
		auditor := openFarConsole(t, w, 0, "U1")
		time.Sleep(5 * time.Second)
		auditor.shows("/", `data-said="warns"`, `!data-said="continues"`, "!A worm")
		openFarConsole(t, w, 0, "L1").shows("/shift", `data-said="continues"`, `name="quoted" value="TLP:RED"`)
	})
}

// Promise: a request to stop traffic needs the operator now, however long the term to reply, and is
// as urgent as its case. The form of a warning asks for the title that names the case.
func TestRequestToStopIsNotDueLater(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		xa.acknowledge(xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=A flood of packets."))
		for _, path := range []string{"/", "status"} {
			xa.shows(path, said("asks"), "Our turn", "!Nothing needs you", "!Due later")
			xa.liaison.shows(path, prose.English("situation.due-reply"), "!We wait for")
		}
		alert := xa.warn([]string{"XB"})[0]
		g, err := xb.session().Composer().Guide(xb.Context(), form.Of(hotline.KindInquiry), alert.ID.String(), nil)
		xb.must(err)
		q := xb.send(hotline.KindInquiry, nil, "re="+alert.ID.String(), "to=XA", "request=stop", "question=Stop it.")
		if g.Message.Precedence != hotline.Immediate || q.Header.Precedence != hotline.Immediate {
			xb.Errorf("the form proposes %s, and the command sends %s", g.Message.Precedence, q.Header.Precedence)
		}
		if !strings.Contains(xa.do("form", anyTrips, "/warn/hotline").find(`(?s)(id="seen".*?id="address")`), `name="title"`) {
			xa.Error("the warning's title is folded away")
		}
	})
}

// Promise: a case whose last answer was retracted is open on both sides.
func TestRetractedReplyKeepsItsCaseOpen(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		q, reply := stopAndReply(xa, xb)
		xa.send(hotline.KindRetract, reply, "reason=mistaken", "text=Another host.")
		xb.acknowledge(q)
		for _, side := range []*watch{xa, xb} {
			side.hasStep(said("stop-retracted"))
			side.shows("/cases?show=open", "A flood of packets.")
			side.shows(casePathOf(q), "nothing stands in its place", "!Nothing owed")
		}
		xa.shows(casePathOf(q), "/reply?about="+q.ID.String())
	})
}

// Promise: a correction is one card with what was wrong and what holds, takes one signature, and
// leaves the case its name.
func TestCorrectionIsOneCard(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"}, "indicator=192.0.2.90", "indicator=192.0.2.91")[0]
		xa.send(hotline.KindSupplement, alert, "text=It spreads.")
		xb.acknowledge(alert)
		xa.send(hotline.KindSupplement, alert, "wrong=192.0.2.91", "text=A typing error.")
		says := []string{"Correction from", "Wrong, and taken back: 192.0.2.91", "The rest still holds: 192.0.2.90"}
		xb.shows(casePathOf(alert), says...)
		xb.shows(casePathOf(alert), `<del class="mono" dir="ltr">192.0.2.91</del>`, `!<del class="mono" dir="ltr">192.0.2.90`, "! void")
		for _, side := range []*watch{xa, xb} {
			side.shows("/cases", "A worm in clinics.", "!this replaces")
		}
		l := xb.liaison
		l.shows("status", append(says, "!Retraction")...)
		if l.shows("/", append(says, "!Retraction")...); strings.Count(l.page, `class="card alarm`) != 1 {
			l.Fatalf("%d cards", strings.Count(l.page, `class="card alarm`))
		}
		sheet := l.do("review", anyTrips, l.find(`href="(/review/[^"]+)"`)).next
		l.shows(sheet, says...)
		xa.send(hotline.KindSupplement, alert, "text=Not yet shown.", "indicator=192.0.2.90", "indicator=192.0.2.92")
		l.do("sign", anyTrips, sheet, "do", "sign")
		l.shows("status", "Not yet shown.", "!Correction from", "!Retraction")
		for _, path := range []string{"status", "/"} {
			l.shows(path, "New in this report: 192.0.2.92")
		}
		xb.shows(casePathOf(alert), `192.0.2.92</span> <b class="badge info">`, `!192.0.2.90</span> <b class="badge info">`)
	})
}

// Promise: after a correction to one victim, the desk says that the other still has the address.
func TestCorrectionIsOwedToEachVictim(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 3, func(xa, _ *watch) {
		const step = "still lists what we have corrected"
		alerts := xa.warn([]string{"XB", "XC"}, "indicator=192.0.2.90", "indicator=192.0.2.91")
		first := xa.send(hotline.KindSupplement, alerts[0], "wrong=192.0.2.91", "text=192.0.2.91 is a vendor.")
		xa.hasStep(step)
		xa.shows(casePathOf(alerts[0]), step, alerts[1].ID.String()+"&change=correct")
		xa.do("form", anyTrips, "/write/hotline/supplement", "about", alerts[1].ID.String(), "wrong", "192.0.2.91", "do", "review")
		xa.shows(xa.next, alerts[1].ID.Short(), "!"+first.ID.Short()) // the first correction is right to name it
		xa.send(hotline.KindSupplement, alerts[1], "wrong=192.0.2.91")
		xa.shows("/", "!"+step)
	})
}

// Promise: a correction does not list again what was removed before it.
func TestCorrectionKeepsARemoval(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		for _, format := range []string{"indicator=%", "observation=%:4000->*:443"} {
			alert := xa.warn([]string{"XB"}, strings.Replace(format, "%", "192.0.2.90", 1))[0]
			for _, change := range []string{strings.Replace(format, "%", "192.0.2.91", 1), "remove=192.0.2.90", "wrong=192.0.2.91"} {
				xa.send(hotline.KindSupplement, alert, change)
			}
			for _, text := range []string{"Nothing new.", "Still nothing."} {
				c, err := xb.session().Reader().Case(xb.Context(), new(cases.Index), *alert.InCase(), 0)
				xb.must(err)
				if a := c.Addresses; len(a) != 2 || a[0].State != indicators.NoLongerListed || a[1].State != indicators.Retracted {
					xb.Errorf("%s: the receiver has %+v", format, a)
				}
				xa.send(hotline.KindSupplement, alert, "text="+text)
			}
		}
	})
}

// Promise: a supplement that was taken back with its alert is offered to no provider.
func TestWithdrawnSupplementOffersNoAbuseReport(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"}, "observation=198.51.100.9 -> 203.0.113.60")[0]
		xa.send(hotline.KindSupplement, alert, "text=More.", "observation=198.51.100.8 -> 203.0.113.60")
		xb.shows(casePathOf(alert), "XARF")
		xa.send(hotline.KindRetract, alert, "reason=mistaken", "text=Innocent.")
		xb.shows(casePathOf(alert), "!XARF")
	})
}

// Promise: Now and the status are not calm while an attack goes on. They list it with its urgency,
// its last word and who must act, until the victim sees its end.
func TestAttacksThatGoOnAreListed(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"})[0]
		xb.acknowledge(alert)
		for _, path := range []string{"/", "status"} {
			xb.shows(path, "IMMEDIATE", "A worm in clinics.", said("warns"), "!Nothing needs you", "!ROUTINE", "!We wait for")
		}
		xb.waitsFor("XA")
		xb.send(hotline.KindText, nil, "re="+alert.ID.String(), "to=XA", "text=We no longer see the harmful traffic.")
		xa.acknowledge(alert)
		for _, path := range []string{"/", "status"} {
			xb.shows(path, "!"+said("warns"), "Nothing needs you")
		}
	})
}

// Promise: a warning that is corrected before anybody has read it stands on every screen, and only
// its wrong address is struck.
func TestCorrectedWarningStandsEverywhere(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"}, "indicator=192.0.2.90", "indicator=192.0.2.91")[0]
		xa.send(hotline.KindSupplement, alert, "wrong=192.0.2.91", "observation=192.0.2.19 -> *:443", "text=A typing error.")
		xb.shows(casePathOf(alert), "The rest still holds: 192.0.2.90<", "New in this report: 192.0.2.19", "×2")
		l, id := xb.liaison, alert.ID.String()
		l.shows("/", `<del class="mono">192.0.2.91`, `!<del class="mono">192.0.2.90`)
		for _, path := range []string{"/", "status", "/statement/hotline/" + id, l.do("ack", anyTrips, "/acknowledge/hotline/"+id).next,
			l.do("review", anyTrips, "/review/hotline/"+alert.InCase().Key()).next} {
			l.shows(path, "Wrong, and taken back: 192.0.2.91", "!RETRACTED")
		}
		l.shows("/search?q=192.0.2.91", "<del>")
		l.shows("/search?q=192.0.2.90", "<mark>", "!<del>", "!RETRACTED")
		for _, path := range []string{"/", "status"} {
			xa.shows(path, "!RETRACTED")
		}
		if xa.shows("/", "Our correction to XB"); strings.Count(xa.page, `<li id="hotline-`) > 3 {
			xa.Errorf("more rows than the follow-up, the warning and its correction:\n%s", xa.page)
		}
	})
}

// Promise: the state that passes a request on has one row for the attack, and one timeline under
// the stricter label. It never reads that nothing is owed while the trail is open.
func TestTrailIsOneAttack(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 3, func(xa, xb *watch) {
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=A flood of packets.")
		xa.acknowledge(q)
		xa.send(hotline.KindReply, q, "outcome=stop=leads-on", "leads-to=XC")
		xb.acknowledge(q)
		onward := xa.send(hotline.KindInquiry, nil, "onward="+q.ID.String(), "to=XC", "tlp=RED", "question=Is it yours?")
		for _, path := range []string{casePathOf(q), casePathOf(onward)} {
			xa.shows(path, "XB to XA", "XA to XC", `With the linked case <b class="badge"><bdi>TLP:RED`, "!No one owes", "!Nothing owed")
		}
		xa.shows(casePathOf(q), `name="tlp" value="TLP:AMBER"`, "Write to XB")
		if xa.waitsFor("XC"); strings.Count(xa.page, `id="attack-`) != 1 {
			xa.Errorf("not one row:\n%s", xa.page)
		}
	})
}

// Promise: a third state's report is an attack on the victim's list. The victim's own request for
// the same address takes its place, a refusal leaves it on both lists, and the victim's end of the
// request ends the report too.
func TestReportAndRequestAreOneAttack(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		open := func(n int) *watch { return &watch{openFarConsole(t, w, n, "O1"), openFarConsole(t, w, n, "L1")} }
		xa, xb, xc := open(0), open(1), openFarConsole(t, w, 2, "O1")
		const row = "observation=198.51.100.9 -> 203.0.113.60"
		xb.acknowledge(xc.send(hotline.KindThirdPartyReport, nil, "to=XB", "concerned=XA", row, "text=A scan of clinics.",
			"nature=attack", "category=other", "relation=origin", "state=ongoing"))
		for _, path := range []string{"/", "status"} {
			xb.shows(path, "A scan of clinics.", "from XA against XB", said("reports"), "Our turn", "!Nothing needs you")
		}
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", row, "question=Stop the scan.")
		xa.acknowledge(q)
		xa.send(hotline.KindReply, q, "outcome=stop=refused", "ground=needs-legal-request")
		xb.acknowledge(q)
		xa.hasStep(prose.English("situation.we-declined"))
		xb.hasStep(said("declined"))
		if xb.shows("/", "Reported by XC", "!A scan of clinics.", `!id="tasks"`); strings.Count(xb.page, `id="attack-`) != 1 {
			xb.Errorf("not one row:\n%s", xb.page)
		}
		xb.send(hotline.KindInformation, nil, "re="+q.ID.String(), "traffic=ended")
		xa.acknowledge(q)
		xa.shows("status", "Nothing needs you")
		xb.shows("status", said("ended"), "Tell XC", "!A scan of clinics.")
		xb.shows("/print/hotline", `class="situation ended"`, said("ended"), `!class="situation live"`, "!Nothing owed")
	})
}

// passingAll returns the consent of an officer who means whatever a test has them sign.
func passingAll() (c review.Consent) {
	for _, code := range officer.Doubts() {
		c.Despite = append(c.Despite, review.Code(code))
	}
	return c
}
