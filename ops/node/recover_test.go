package node_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/quick"
)

func recoveryOptions(t *testing.T) node.Options {
	opt := node.Options{Passphrase: testPassphrase}
	wire(t, &opt)
	return opt
}

func (p *party) recover(t *testing.T, o recovery.Order, want recovery.Stage) *recovery.Record {
	t.Helper()
	if o.Wait == 0 {
		o.Wait = deadline
	}
	r, err := node.Recover(t.Context(), p.cfgs[0], o, recoveryOptions(t))
	if err != nil || r.Stage != want {
		t.Fatalf("stage %q, want %q: %v, %v", r.Stage, want, r.Record, err)
	}
	return r.Record
}

// hasDuty reports whether the party's first node has an open duty about a statement.
func (p *party) hasDuty(t *testing.T, id hotline.ID) bool {
	for _, d := range p.status(t).Duties {
		if d.Subject == id && d.Class == hotline.DutyAcknowledge {
			return true
		}
	}
	return false
}

// Promise: a party that lost entries opens a new generation while its peer is connected, with or
// without a backup. Unacknowledged warnings are delivered again, the sender is told of those that
// cannot be, and a lost ladder is a finding. Its own warnings are no longer watched, so its
// officers are asked to telephone the peer until one has.
func TestNewGenerationGetsUnacknowledgedWarningsAgain(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	for name, backup := range map[string]bool{"backup": true, "none": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
			w.ready()
			a, b := w.parties["XA"], w.parties["XB"]
			a.submit(t, 0, a.Ladder(now(), 1))
			order := recovery.Order{NoBackup: true}
			if backup {
				order = recovery.Order{Sources: []string{w.backUp(a)}}
			}
			seen := b.watch(t, 0)
			ours := w.warn("XA", "XB")
			until(t, "our alert at XB", func() bool { return b.hasDuty(t, ours.ID) })
			inOurCase := b.Text(now(), "XA", "words", func(h *hotline.Header) { h.Case = ours.InCase() })
			b.submit(t, 0, inOurCase)
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == inOurCase.ID })
			receipted := w.warn("XB", "XA")
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == receipted.ID })
			cursor := a.events(t, hotline.Auditor, "")[0].Cursor
			a.lose(t)
			waiting := w.warn("XB", "XA")

			last := a.recover(t, order, recovery.NeedsRoot).LargestHead()
			w.startAll(a)
			a.untilAlarmed(t, "are lost; the root key must close")
			a.untilBehind(t, true)
			a.stop(t, 0)
			a.nodes = nil
			page := *a.page
			page.Number, page.Generation = 2, 2
			page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
			w.write("directory-XA-2.cbor", a.SignDirectory(&page))
			a.recover(t, order, recovery.Opened)
			w.startAll(a)

			until(t, "both warnings", func() bool { return a.hasDuty(t, receipted.ID) && a.hasDuty(t, waiting.ID) })
			if e := a.events(t, hotline.Auditor, cursor)[0]; e.Type != desk.EventRecovered ||
				a.events(t, hotline.Auditor, e.Cursor)[0].Type == desk.EventRecovered {
				t.Errorf("a cursor of the closed log must lead to the event recovered, once: %+v", e)
			}
			b.untilAlarmed(t, "does not take again: "+inOurCase.ID.Short())
			a.untilAlarmed(t, "ladder was lost")
			a.submit(t, 0, a.Ladder(now(), 1))
			if alarms := strings.Join(a.status(t).Alarms, "\n"); strings.Contains(alarms, "ladder was lost") ||
				strings.Contains(alarms, "refused") {
				t.Errorf("alarms stay:\n%s", alarms)
			}
			w.settled("XA", "XB")

			for _, listed := range []bool{true, false} { // restarts neither end the item nor revive it
				a.stop(t, 0)
				a.nodes[0] = w.start(a.cfgs[0])
				until(t, "the log", func() bool { return a.hasDuty(t, waiting.ID) })
				items := a.commit(t, 0, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}}).Attention.Items
				if slices.ContainsFunc(items, func(it desk.Item) bool { return it.Cause == "log-lost" && it.Duty.Peer == "XB" }) != listed {
					t.Errorf("XB has to be telephoned: %v, but the items are %+v", listed, items)
				} else if listed {
					a.commit(t, 0, 0, &desk.Request{Take: &desk.TakeRequest{Peer: "XB"}})
				}
			}
		})
	}
}

// Promise: an amendment that only the lost log held comes back from a peer that has run all the
// time. Without it the party could not warn once the amendment is in force.
func TestNewGenerationGetsTheAmendmentAgain(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	order := recovery.Order{Sources: []string{w.backUp(a)}}
	next := b.Convention.Convention
	next.Version, next.Previous, next.Overlap = 2, b.Convention.Hash, time.Hour.Milliseconds()
	next.ValidFrom = now() + hotline.Time(24*time.Hour.Milliseconds())
	amendment := hotlinetest.SignConvention(b.Convention, &next, a.Party, b.Party)
	b.publish(t, amendment)
	hasAmendment := func() bool {
		re, err := a.ask(t, 0, &desk.Request{Documents: &desk.DocumentsRequest{Convention: 1}})
		return err == nil && re.Documents != nil &&
			slices.ContainsFunc(re.Documents.Raw, func(raw []byte) bool { return bytes.Equal(raw, amendment) })
	}
	until(t, "the amendment at XA", hasAmendment)
	alert := w.warn("XA", "XB") // proves to XB that the log went on after the backup
	until(t, "our alert at XB", func() bool { return b.hasDuty(t, alert.ID) })
	a.lose(t)

	last, page := a.recover(t, order, recovery.NeedsRoot).LargestHead(), *a.page
	page.Number, page.Generation, page.Issued = 2, 2, now()
	page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
	w.write("directory-XA-2.cbor", a.SignDirectory(&page))
	a.recover(t, order, recovery.Opened)
	w.startAll(a)
	until(t, "the amendment in the new generation", hasAmendment)
}

// Promise: a receipt of a lost log that a courier brings after the recovery does not end the
// delivery. The new generation gets the statement.
func TestLateReceiptOfALostLogEndsNoDelivery(t *testing.T) {
	t.Parallel()
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	open := new(atomic.Int64)
	w.startBehindTunnels(open)
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	a.submit(t, 0, a.Text(now(), "XB", "proves to XB that this log existed"))
	if _, err := b.take(t, a.envelopes(t, desk.OutgoingRequest{To: "XB"})[0].Envelope); err != nil {
		t.Fatal(err)
	}
	text := b.Text(now(), "XA", "words")
	b.submit(t, 0, text)
	taken, err := a.take(t, b.envelopes(t, desk.OutgoingRequest{To: "XA"})[0].Envelope)
	if err != nil {
		t.Fatal(err)
	}
	a.lose(t)
	open.Store(1 << 16)

	order, page := recovery.Order{NoBackup: true}, *a.page
	last := a.recover(t, order, recovery.NeedsRoot).LargestHead()
	page.Number, page.Generation, page.Issued = 2, 2, now()
	page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
	w.write("directory-XA-2.cbor", a.SignDirectory(&page))
	a.recover(t, order, recovery.Opened)
	b.publish(t, a.SignDirectory(&page))
	if v, err := b.take(t, a.receiptsTo(t, b, [][]byte{taken.Receipt})[0].Raw); err != nil || v.Receipted[0].Code != "" {
		t.Fatalf("%+v, %v", v, err)
	}
	w.startAll(a)
	until(t, "the text in the new generation", func() bool { return a.hasDuty(t, text.ID) })

	// A new leader delivers again whatever is not acknowledged, but the loss took only the first
	// text.
	seen, later := b.watch(t, 0), b.Text(now(), "XA", "after the recovery")
	b.submit(t, 0, later)
	wait(t, seen, hasEvent(desk.EventSettled, later))
	a.stop(t, 0)
	b.stop(t, 0)
	b.nodes[0] = w.start(b.cfgs[0])
	awaitFindingText(t, b.nodes[0], ready.PeerLostLog, "delivered again: 1")
	if fix := finding(b.nodes[0], ready.PeerLostLog).Fix; !strings.Contains(fix, "hotline card XA") {
		t.Errorf("the command cannot be typed: %s", fix)
	}
}

// Promise: a recovery waits for a party that does not answer, and goes on in the same generation
// once that party has said that it holds nothing newer.
func TestRecoveryWaitsAndKeepsTheGeneration(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	w.settled("XA", "XB")
	b.stop(t, 0)
	order := recovery.Order{Sources: []string{w.backUp(a)}, Wait: time.Second}
	a.lose(t)
	if r := a.recover(t, order, recovery.Waiting); len(r.Absent) != 1 {
		t.Errorf("absent: %v", r.Absent)
	}
	b.nodes = nil
	w.startAll(b)
	a.recover(t, recovery.Order{}, recovery.NeedsRoot) // it may have signed without XB meanwhile
	a.recover(t, recovery.Order{NotSigned: true}, recovery.Resumed)
	w.startAll(a)
	a.untilBehind(t, false)
	if g := a.status(t).Generation; g != 1 {
		t.Errorf("generation %d", g)
	}
}

// Promise: if the documents name a generation that the recovery did not ask for, it recovers that
// one. No party holds a head of it here, so it opens without the root key.
func TestRecoveryFollowsALaterGeneration(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	w.settled("XA", "XB")
	a, order := w.parties["XA"], recovery.Order{NoBackup: true}
	a.lose(t)
	last := a.recover(t, order, recovery.NeedsRoot).LargestHead()
	later := *a.page
	later.Number, later.Generation = 2, 2
	later.Closed = &hotline.ClosedLog{Size: last.Size + 1, Root: hotline.ID{1}}
	w.write("directory-XA-2.cbor", a.SignDirectory(&later))
	a.recover(t, order, recovery.Opened)
	if saved, err := recovery.ReadFromDataDir(a.cfgs[0].Data); err != nil || saved.Generation != 2 {
		t.Errorf("the saved record is %+v, %v; want generation 2", saved, err)
	}
}

// Promise: an interrupted recovery marks no party as absent, and resumes on the next run.
func TestInterruptedRecoveryGivesNoResult(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, alert := w.parties["XA"], w.warn("XA", "XB")
	until(t, "our alert at XB", func() bool { return w.parties["XB"].hasDuty(t, alert.ID) })
	a.lose(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	order := recovery.Order{NoBackup: true, Wait: deadline, Asking: interrupt}
	if r, err := node.Recover(ctx, a.cfgs[0], order, recoveryOptions(t)); !errors.Is(err, context.Canceled) {
		t.Fatalf("stage %q, %v", r.Stage, err)
	}
	a.recover(t, recovery.Order{NoBackup: true}, recovery.NeedsRoot)
}

// Promise: after a recovery, the desks of both sides ask for the numbers and networks that the lost
// log held, until they are sent again. The readiness check asks for the report of the loss.
func TestRecoveryAsksForTheListsAgain(t *testing.T) {
	t.Parallel()
	w := prepareChanged(t, hotlinetest.Terms("crisis"), 1, func(c *hotline.Convention) { c.Suite = hotline.Suite2 }, "XA", "XB")
	a, b := w.parties["XA"], w.parties["XB"]
	a.cfgs[0].MustSend = []string{"contacts"}
	w.startAll(a)
	w.startAll(b)
	w.ready()
	sendNumbers := func(from *party, to hotline.Party) {
		h := from.Header(hotline.KindContacts, now())
		h.To = []hotline.Party{to}
		from.submit(t, 0, from.By(h, &hotline.Contacts{Points: []hotline.ContactPoint{{Office: "desk", Number: "0"}}}, "L1"))
	}
	asks := func(p *party, about hotline.Party) bool {
		items := p.commit(t, 0, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}}).Attention.Items
		return slices.ContainsFunc(items, func(it desk.Item) bool { return it.Cause == "lists-lost" && it.Duty.Peer == about })
	}
	sendNumbers(a, "XB")
	sendNumbers(b, "XA")
	w.settled("XA", "XB")
	a.lose(t)
	order := recovery.Order{NoBackup: true}
	last := a.recover(t, order, recovery.NeedsRoot).LargestHead()
	page := *a.page
	page.Number, page.Generation, page.Issued = 2, 2, now()
	page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
	w.write("directory-XA-2.cbor", a.SignDirectory(&page))
	a.recover(t, order, recovery.Opened)
	w.startAll(a)

	until(t, "both sides ask", func() bool { return asks(a, "") && asks(b, "XA") })
	for p, advice := range map[*party]string{a: "hotline contacts send again", b: "hotline resend XA"} {
		if report := p.nodes[0].Ready(); !strings.Contains(report.String(), advice) || finding(p.nodes[0], "no-lists") != nil {
			t.Errorf("want only the advice %q: %s", advice, report)
		}
	}
	sendNumbers(a, "XB")
	sendNumbers(b, "XA")
	until(t, "neither does", func() bool { return !asks(a, "") && !asks(b, "XA") })

	namesLastStep := func(p *party) bool { return strings.Contains(p.nodes[0].Ready().String(), "recover finish") }
	if !namesLastStep(a) || namesLastStep(b) {
		t.Errorf("only XA has a recovery to finish:\n%s%s", a.nodes[0].Ready(), b.nodes[0].Ready())
	}
	h := a.Header(hotline.KindText, now())
	h.To = []hotline.Party{"XB"}
	h.Precedence = hotline.Priority
	a.submit(t, 0, a.By(h, &hotline.Note{Language: "en", Text: "Our log was lost."}, "A1"))
	until(t, "the recovery is finished", func() bool { return !namesLastStep(a) })
}

// Promise: a case that a peer has lost is listed once, and its reports are no longer awaited. Our
// own ends when we have warned again, and the peer's when we have telephoned, also if it has
// rejected our acknowledgement.
func TestCaseThatAPeerHasLostEnds(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	seen := b.watch(t, 0)
	theirs, ours := w.warn("XA", "XB"), w.warn("XB", "XA")
	until(t, "both alerts", func() bool { return a.hasDuty(t, ours.ID) && b.hasDuty(t, theirs.ID) })
	ack := a.Acknowledgement(now(), ours)
	a.submit(t, 0, ack)
	wait(t, seen, hasEvent(desk.EventReceived, ack))
	a.lose(t)
	order, page := recovery.Order{NoBackup: true}, *a.page
	last := a.recover(t, order, recovery.NeedsRoot).LargestHead()
	page.Number, page.Generation, page.Issued = 2, 2, now()
	page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
	w.write("directory-XA-2.cbor", a.SignDirectory(&page))
	a.recover(t, order, recovery.Opened)
	w.startAll(a)

	until(t, "both cases are lost", func() bool { return len(b.items(t, "case-lost")) == 2 })
	ack = b.Acknowledgement(now(), theirs)
	b.submit(t, 0, ack)
	wait(t, seen, hasEvent(desk.EventSettled, ack))
	if i := slices.IndexFunc(b.status(t).Duties, func(d desk.DutyView) bool { return d.Class.AwaitsReport() }); i >= 0 {
		t.Errorf("we still wait: %+v", b.status(t).Duties[i])
	}
	items := b.items(t, "case-lost")
	write := slices.IndexFunc(items, func(it desk.Item) bool { return it.Step == desk.StepWrite })
	if len(items) != 2 || write < 0 || items[write].Duty.Subject != *ours.Header.Re {
		t.Fatalf("want one item to warn again, and one to telephone: %+v", items)
	}
	shown := b.commit(t, 0, 0, &desk.Request{Show: &desk.ShowRequest{ID: ours.Header.Re.String()}}).Show
	assessment, err := hotline.Parse(shown.Raw)
	if err != nil {
		t.Fatal(err)
	}
	again := b.Alert(now(), assessment, []hotline.Party{"XA"})
	b.submit(t, 0, again)
	b.commit(t, 0, 0, &desk.Request{Take: &desk.TakeRequest{Peer: "XA"}})
	until(t, "both have ended", func() bool { return len(b.items(t, "case-lost")) == 0 && a.hasDuty(t, again.ID) })
}

// Promise: a recovery stops waiting for a party as soon as it has the amendment that removed it.
func TestRecoveryWaitsForNobodyWhoLeft(t *testing.T) {
	quick.Omit(t, "waits in real time")
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
	w.ready()
	a := w.parties["XA"]
	order := recovery.Order{Sources: []string{w.backUp(a)}, Wait: time.Second}
	w.settled("XA", "XB")
	w.parties["XC"].stop(t, 0)
	a.lose(t)
	a.recover(t, order, recovery.Waiting)
	w.write("convention-2.cbor", w.without("XC", now()))
	a.recover(t, recovery.Order{}, recovery.NeedsRoot)
}
