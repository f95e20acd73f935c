package node_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

var flash = hotlinetest.Precedence(hotline.Flash)

// hastyTerms returns terms by which every deadline of a FLASH passes within a second.
func hastyTerms() hotline.Terms {
	terms := hotlinetest.Terms("crisis")
	terms.Acknowledge[0], terms.Alert[0], terms.NonDelivery[0] = 1000, 1000, 1000
	terms.FirstAttempt[0], terms.NextPath[0] = 1000, 1000
	return terms
}

// startPaged starts a party whose nodes page a webhook of its own.
func (w *network) startPaged(p *party) *webhook {
	bell := newWebhook(w.t, nil)
	for _, c := range p.cfgs {
		c.Pages = []config.Page{bell.channel(w.t, "bell")}
	}
	w.startAll(p)
	return bell
}

// until waits for a page that fits.
func (b *webhook) until(t *testing.T, what string, fits func(receivedPage) bool) receivedPage {
	t.Helper()
	for limit := time.After(deadline); ; {
		select {
		case x := <-b.got:
			if fits(x) {
				return x
			}
		case <-limit:
			t.Fatalf("no page came for %s", what)
		}
	}
}

// wakes waits for a page with an event that names an officer, and is about a statement.
func (b *webhook) wakes(t *testing.T, event, officer string, about *hotline.Statement) receivedPage {
	t.Helper()
	return b.until(t, officer+" with the event "+event, func(x receivedPage) bool {
		return x.Event == event && x.Statement == about.ID.String() && slices.Contains(x.Targets, officer)
	})
}

// ends waits until a page is resolved.
func (b *webhook) ends(t *testing.T, page receivedPage) {
	t.Helper()
	b.until(t, "the end of "+page.Event, func(x receivedPage) bool { return x.Event == "over" && x.Key == page.Key })
}

// Promise: a rejected FLASH pages both sides, and the sender again, whatever else it sends.
// Our node refuses at once what it knows that the peer will reject.
func TestRejectedFlashIsNotQuiet(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge[0] = hotline.MinRepeatPause.Milliseconds()
		w := prepare(t, terms, 1, "XA", "XB", "XC")
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		atA, atC := w.startPaged(a), w.startPaged(c)
		w.startAll(b)
		w.ready()
		events := a.watch(t, 0)
		alert := w.warn("XB", "XA")
		wait(t, events, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == alert.ID })
		inCase := hotlinetest.In(*alert.Header.Case)

		step(t, "refused at once", func(t *testing.T) {
			st := a.Text(now(), "XC", "first", flash, inCase)
			_, err := a.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
			if hotline.CodeOf(err) != hotline.CodeCase {
				t.Errorf("a text to XC in XB's case: %v, want a refusal", err)
			}
		})
		step(t, "paged if an older leader has logged it", func(t *testing.T) {
			st := a.Text(now(), "XC", "second", flash, inCase)
			if r, err := a.nodes[0].ProposeUnverified(t.Context(),
				&ledger.Command{Type: ledger.Submit, Statement: st.Raw}); err != nil || r.Code != "" {
				t.Fatal(r, err)
			}
			page := atA.wakes(t, "rejected", "XA-O1", st)
			atC.wakes(t, "refused", "XC-L1", st)
			other := a.Text(now(), "XC", "about something else", flash)
			a.submit(t, 0, other)
			atC.wakes(t, "page", "XC-L1", other)
			c.submit(t, 0, c.Acknowledgement(now(), other))
			if again := atA.wakes(t, "rejected", "XA-O1", st); again.ID == page.ID {
				t.Errorf("the reminder has the id %s of the first page", page.ID)
			}
		})
	})
}

// Promise: a FLASH pages a liaison after the ladder has moved on to officers who cannot
// acknowledge, and the sender's watch, until it is acknowledged.
func TestUnacknowledgedFlashIsNotQuiet(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hastyTerms(), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		atA, atB := w.startPaged(a), w.startPaged(b)
		w.ready()
		st := a.Text(now(), "XB", "words", flash)
		a.submit(t, 0, st)
		reminder := func(x receivedPage) bool {
			return x.Event == "page" && x.Office == "reminder" && slices.Contains(x.Targets, "XB-L1")
		}
		first := atB.until(t, "a liaison after the deadline", reminder)
		call := atA.wakes(t, "telephone", "XA-L1", st)
		if again := atB.until(t, "a liaison after the last rung", reminder); again.Key != first.Key || again.ID == first.ID {
			t.Errorf("the repeat %+v is no new message under the key of %+v", again, first)
		}
		b.submit(t, 0, b.Acknowledgement(now(), st))
		atB.ends(t, first)
		atA.ends(t, call)
	})
}

// Promise: a FLASH without a receipt pages the officers on call, and stands above a report that is
// due in a month.
func TestUndeliveredFlashIsNotQuiet(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hastyTerms()
		terms.Alert[0] = time.Hour.Milliseconds()
		w := prepare(t, terms, 1, "XA", "XB")
		a := w.parties["XA"]
		bell := w.startPaged(a)
		detection := a.Detection(now(), flash)
		a.submit(t, 0, detection)
		assessment := a.Assessment(now(), detection, []hotline.Party{"XB"}, flash)
		a.submit(t, 0, assessment)
		alert := a.Alert(now(), assessment, []hotline.Party{"XB"}, flash)
		a.submit(t, 0, alert)
		bell.wakes(t, "page", "XA-L1", alert)
		r, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil || len(r.Status.Duties) < 2 || r.Status.Duties[0].Class != hotline.DutyDeliver {
			t.Errorf("the delivery is not the first duty: %+v, %v", r, err)
		}
	})
}

// Promise: a waiting FLASH draft pages its releaser, and its author if a suspension drops it. A
// missed deadline to alert pages the officers although the automatic alert ends the duty at once.
func TestDraftAndAutomaticAlertAreNotQuiet(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hastyTerms(), 1, "XA", "XB")
		a := w.parties["XA"]
		bell := w.startPaged(a)
		w.startAll(w.parties["XB"])
		w.ready()
		step(t, "draft", func(t *testing.T) {
			h := a.Header(hotline.KindInquiry, now(), hotlinetest.To("XB"), flash)
			h.Authors = append(h.Authors, a.Officer("O1").Public().ID(), a.Officer("R2").Public().ID())
			body := a.Seal(&h, hotline.MustMarshal(&hotline.Inquiry{Questions: []string{"words"}}))
			raw, err := hotline.Sign(h, body, a.Officer("O1"))
			if err != nil {
				t.Fatal(err)
			}
			draft, err := hotline.Parse(raw)
			if err != nil {
				t.Fatal(err)
			}
			a.commit(t, 0, h.Kind, &desk.Request{Draft: &desk.DraftRequest{Statement: draft.Raw}})
			bell.wakes(t, "draft", "XA-R2", draft)
			a.commit(t, 0, 0, &desk.Request{Suspend: &desk.SuspendRequest{Officer: "XA-R2"}})
			bell.wakes(t, "draft-dropped", "XA-O1", draft)
		})
		step(t, "automatic alert", func(t *testing.T) {
			detection := a.Detection(now(), flash)
			a.submit(t, 0, detection)
			a.submit(t, 0, a.Assessment(now(), detection, []hotline.Party{"XB"}, flash))
			bell.until(t, "the automatic alert", func(x receivedPage) bool {
				return x.Event == "automatic-alert" && slices.Contains(x.Targets, "XA-A1")
			})
		})
	})
}

// Promise: notices cannot use up the cases that a peer remembers of us: an ACTUAL FLASH still gets
// its receipt.
func TestNoticesCannotQuietAFlash(t *testing.T) {
	quick.Omit(t, "fills a limit with signed statements")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		notice := func(n int, options ...hotlinetest.Option) *hotline.Statement {
			h := a.Header(hotline.KindInformation, now()-hotline.Time(n), append(options, hotlinetest.To("XB"))...)
			return a.By(h, &hotline.Information{Text: "words"}, "O1")
		}
		var refused atomic.Int32
		var wg sync.WaitGroup
		slots := make(chan struct{}, 16)
		for n := 0; n < hotline.MaxCasesOfOne && refused.Load() == 0; n++ {
			st := notice(n, hotlinetest.Status(hotline.Exercise), flash)
			slots <- struct{}{}
			wg.Go(func() {
				defer func() { <-slots }()
				_, err := a.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
				if hotline.CodeOf(err) == hotline.CodeBusy && strings.Contains(err.Error(), "kept for urgent") {
					refused.Add(1)
				}
			})
		}
		if wg.Wait(); refused.Load() == 0 {
			t.Fatalf("exercises have opened %d cases", hotline.MaxCasesOfOne)
		}
		st := notice(0, flash)
		a.submit(t, 0, st)
		for end := time.Now().Add(deadline); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
			r, err := a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}})
			if err == nil && len(r.Show.Receipts) == 1 {
				return
			}
		}
		t.Error("the FLASH got no receipt")
	})
}

// Promise: if the first node's channel is dead when the line breaks, another pages the technicians.
func TestDeadChannelCannotQuietAFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		bell := newWebhook(t, func(x receivedPage) int {
			if x.Node == "XA-1" && x.Event == "not-ready" {
				<-t.Context().Done() // it hangs, and so looks healthy to the other nodes
			}
			return http.StatusOK
		})
		begun := time.Now()
		for _, c := range w.parties["XA"].cfgs {
			c.Pages = []config.Page{bell.channel(t, "bell")}
			c.Pages[0].Timeout.Duration = time.Hour
			w.startAt(c, func() time.Time { return begun.Add(15 * time.Since(begun)) })
		}
		bell.until(t, "the line", func(x receivedPage) bool {
			return x.Event == "not-ready" && x.Node != "XA-1" && strings.Contains(x.Duty, "line-down")
		})
	})
}

// Promise: after a spare has taken a page that is no rung, the officer's own channel is tried
// again.
func TestSpareCannotQuietASuspension(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		var repaired atomic.Bool
		own := newWebhook(t, func(x receivedPage) int {
			if x.Event == "key-suspended" && !repaired.Swap(true) {
				return http.StatusBadGateway
			}
			return http.StatusOK
		})
		spare, a := newWebhook(t, nil), w.parties["XA"]
		a.cfgs[0].Pages = []config.Page{own.channel(t, "own"), spare.channel(t, "spare")}
		w.startAll(a)
		a.commit(t, 0, 0, &desk.Request{Suspend: &desk.SuspendRequest{Officer: "XA-L2"}})
		own.next(t, "key-suspended")
		spare.next(t, "key-suspended")
		own.next(t, "key-suspended")
	})
}
