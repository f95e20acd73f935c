package console

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
)

// ask has XB ask XA to stop an attack, and XA acknowledge that.
func ask(xa, xb *watch, more ...string) *hotline.Statement {
	request := xb.send(hotline.KindInquiry, nil, append(more, "to=XA", "request=stop", "question=Stop it.")...)
	xa.acknowledge(request)
	return request
}

// queueRow returns the one row in a section of Now, and fails if the other section has one.
func (b *farBrowser) queueRow(section string) element {
	b.Helper()
	now := b.refreshed().open("/", nil)
	rows := now.first("id="+section).all("li", "id=attack-")
	if len(rows) != 1 || len(now.all("li", "id=attack-")) != 1 {
		b.Fatalf("%s has no single row in %s: %s", b.session().Self.Name, section, now.text())
	}
	return rows[0]
}

// Promise: an attack is under "Our turn" only while we must act. A row that waits says that an
// interim reply has come, and that life is at risk.
func TestQueueFollowsTheTurn(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		request := ask(xa, xb)
		xb.queueRow("their-turn")
		if xa.queueRow("our-turn"); !strings.Contains(xa.page, `Now</span> <span class="counter">1<`) {
			t.Error("the counter of Now is not that of the list")
		}

		xb.acknowledge(xa.send(hotline.KindReply, request, "disposition=interim", "text=We are working on it."))
		if row := xb.queueRow("their-turn"); row.first("class=they", "td").first("data-said=interim").Node == nil {
			t.Errorf("after an interim reply, XB reads %q", row.text())
		}
		xa.queueRow("our-turn")

		xa.acknowledge(xb.send(hotline.KindText, nil, "case="+request.ID.String(), "to=XA", "text="+prose.English("phrase.lives")))
		if row := xb.queueRow("their-turn"); row.first("class=risk").Node == nil {
			t.Errorf("life is at risk, and the row reads %q", row.text())
		}
	})
}

// Promise: Now shows each kind of wait once, inside its attack, and marks one that is late.
func TestQueueShowsEachWaitOnce(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	playAttack(t, 2, func(_, xb *watch) {
		wantWaits := func() element {
			t.Helper()
			row := xb.queueRow("their-turn")
			first, reply := row.all("data-said=await-acknowledgement"), row.all("data-said=await-reply")
			if len(first) != 1 || len(reply) != 1 || len(row.all("data-until=")) != 2 || strings.Contains(xb.page, `id="waits"`) {
				t.Fatalf("the acknowledgement and the reply are not awaited in the row alone: %s", xb.page)
			}
			return first[0].first("data-until=")
		}
		request := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Stop it.", "precedence=FLASH")
		due := wantWaits().attr("data-until")
		xb.send(hotline.KindText, nil, "case="+request.ID.String(), "to=XA", "text=And this.", "precedence=PRIORITY")
		if wantWaits().attr("data-until") != due {
			t.Error("a later deadline hides the earlier")
		}
		time.Sleep(31 * time.Minute)
		if row := xb.queueRow("their-turn"); row.first("class=late").Node == nil {
			t.Errorf("XA is late, and XB reads %q", row.text())
		}
	})
}

// Promise: after a refusal, the row leads to the duty director, who is called only on a second
// press. Only an authority is offered consultations.
func TestRefusalOffersTheStepsThatExist(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		open := func(n int) *watch { return &watch{openFarConsole(t, w, n, "O1"), openFarConsole(t, w, n, "L1")} }
		xa, xb := open(0), open(1)
		xb.acknowledge(xa.send(hotline.KindReply, ask(xa, xb), "outcome=stop=refused", "ground=needs-legal-request"))

		authority := openFarConsole(t, w, 1, "A1")
		consultations := authority.queueRow("our-turn").first("href=/write/hotline/consult")
		if authority.press(consultations, nil).reviewButton().Node == nil {
			t.Error("the authority is not led to the form for consultations")
		}
		row := xb.queueRow("our-turn")
		if row.first("href=/consult").Node != nil {
			t.Error("an operator is offered consultations")
		}
		call := xb.press(row.first("href=/note/"), nil)
		if xb.queueRow("our-turn").first("href=/note/").Node == nil {
			t.Error("the first press has called the director")
		}
		form := call.first("id=note-form")
		answers := form.answers()
		answers.Set("do", form.first("id=keep-note").attr("value"))
		xb.fetch(form.attr("action"), answers)
		page := xb.open(row.first("href=/case/").attr("href"), nil)
		if page.first("id=calling").Node == nil {
			t.Errorf("the director is not called: %s", page.text())
		}
	})
}

// Promise: the alarm of a case has one button for all its statements, and one signature ends it. A
// text that only repeats the codes is not shown in another language than the reader's.
func TestAlarmOfACaseHasOneButton(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		request := ask(xa, xb, "precedence=FLASH")
		xb.acknowledge(xa.send(hotline.KindReply, request, "outcome=stop=done"))
		word := xb.send(hotline.KindInformation, request, "traffic=continues", "precedence=FLASH")
		xb.send(hotline.KindText, nil, "case="+request.ID.String(), "to=XA", "text=Ambulances wait.", "precedence=FLASH")
		xb.send(hotline.KindText, nil, "case="+request.ID.String(), "to=XA", "text=It spreads.", "precedence=FLASH")

		cards := xa.liaison.refreshed().open("/", nil).all("section", "class=alarm")
		if len(cards) != 1 || len(cards[0].all("href=/review/")) != 1 || cards[0].first("href=/acknowledge/").Node != nil {
			t.Fatalf("three statements of a case have no single button: %s", xa.liaison.page)
		}
		stock := prose.OutcomesAsText(codebook.Open(codebook.English), nil, word.Header.Confirms)
		if text := cards[0].text(); !strings.Contains(text, "Ambulances wait.") || !strings.Contains(text, "It spreads.") ||
			strings.Contains(text, stock) {
			t.Errorf("the card reads %q", text)
		}
		xa.liaison.press(xa.liaison.press(cards[0].first("id=act"), nil).signButton(), nil)
		time.Sleep(5 * time.Second)
		if left := xa.liaison.refreshed().open("/", nil).first("class=alarm"); left.Node != nil {
			t.Errorf("after one signature, this still rings: %s", left.text())
		}
	})
}

// Promise: under suite 3 the victim's request to stop offers to ask for logs, and never by default.
func TestRequestToStopOffersToAskForLogs(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"})[0]
		xb.acknowledge(alert)
		page := xb.open("/case/hotline/"+alert.InCase().Key(), nil)
		if box := page.first("name=preserve"); box.Node == nil || box.has("checked") {
			t.Fatalf("no unticked box: %s", page.text())
		}
		logs := prose.English("request.preserve-logs")
		if review := xb.press(page.first("value=stop"), nil); strings.Contains(review.text(), logs) {
			t.Error("logs are asked for without the tick")
		}
		if review := xb.press(page.first("value=stop"), url.Values{"preserve": {"yes"}}); !strings.Contains(review.text(), logs) {
			t.Errorf("logs are not asked for: %s", review.text())
		}
	})
}
