package ledger_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: a test whose request has lapsed is taken for SubmitWindow more, and no longer, whatever
// else the group has signed meanwhile (SPEC §6.8 rule 5).
func TestLapsedAskIsForgottenOnTime(t *testing.T) {
	const hour = 3600_000
	w, a, b := pairWorld(t, func(c *hotline.Convention) { c.Terms.WatchTest, c.Terms.LineAlarm = 0, 0 })
	w.now += hour
	w.must(a, &ledger.Command{Type: ledger.Tick})
	asks := a.state.Asks(w.now) // the line tests of XB and XC
	w.now += 2 * hour
	w.must(a, &ledger.Command{Type: ledger.Tick})
	last := w.now + hotline.Time(hotline.SubmitWindow.Milliseconds())

	w.now += hour
	wantCode(t, "the test of XB", w.submit(a, w.answer(a, asks[0])).Code, "")
	text := b.Text(w.now, "XA", "words")
	w.submit(b, text)
	wantCode(t, "a notice", w.submit(a, a.Unreadable(w.now, text, w.deliver(text, a).Index+1)).Code, "")

	w.now = last
	test := &ledger.Command{Type: ledger.Submit, Time: last, Statement: w.answer(a, asks[1]).Raw,
		Readings: []hotline.Reading{{Node: "XA-1", Time: last}}}
	wantCode(t, "the test of XC, at the last moment", restored(t, a.state).Apply(test).Code, "")
	test.Time++
	wantCode(t, "the test of XC, too late", a.state.Apply(test).Code, hotline.CodeNotOwed)
}

// Promise: a missed delivery is marked in the outbox, and its record gives no other reason than the
// one that the entry asks for (SPEC §6.8 rule 3).
func TestMissedDeliveryIsMarkedWithItsReason(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	w.send(a, "text to=XB prec=flash")
	w.now += 4 * 60_000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	if !a.state.Outbox("XB")[0].Undelivered {
		t.Error("the statement is not marked as undelivered")
	}
	ask := a.state.Asks(w.now)[0]
	other := *ask
	other.Reason = hotline.CodeBusy
	wantCode(t, "another reason", w.submit(a, w.answer(a, &other)).Code, hotline.CodeHeader)
	wantCode(t, "what is asked", w.submit(a, w.answer(a, ask)).Code, "")
}
