package ledger_test

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/long"
)

// parties is the number of parties in TestAnHourOfManyParties: up to hotline.MaxParties, which
// takes a minute of processor time.
var parties = flag.Int("parties", 25, "number of parties that test their lines for an hour")

// Promise: many parties test all their lines within an hour and exchange 100 alerts of 24
// addressees, and no duty is late. Every statement, tender and receipt is signed and verified as
// between nodes; time is virtual, and no network lies between the ledgers.
func TestAnHourOfManyParties(t *testing.T) {
	long.Test(t, "signs and verifies thousands of statements")
	var codes []hotline.Party
	for i := range min(*parties, hotline.MaxParties) {
		codes = append(codes, hotline.Party(fmt.Sprintf("X%03d", i)))
	}
	begin := time.Now()
	// the next line tests are half an hour away
	w := newParties(t, setup{parties: codes, at: 1_767_261_600_000 + 30*60_000})
	w.twins = 1 << 30
	for _, m := range w.members {
		// the fewest keys: every ledger verifies the proof of each key in every directory
		page := m.Page(1)
		page.Nodes = page.Nodes[:1]
		page.Officers = slices.DeleteFunc(page.Officers, func(o hotline.Officer) bool {
			return !slices.Contains([]string{"L1", "O1", "R1"}, o.Name[len(m.Code)+1:])
		})
		w.documents[string(m.Code)+"/1"] = m.SignDirectory(page)
	}
	w.each(func(m *member) { w.found(m, false, 1) })
	t.Logf("%d ledgers hold all documents after %v", len(codes), time.Since(begin))

	w.now += 30 * 60_000
	tests := w.settle()
	t.Logf("%d line tests and replies after %v", tests, time.Since(begin))
	w.now += 10 * 60_000
	if n := w.warn(100); n != 100*hotline.MaxAddressees {
		t.Errorf("%d acknowledgements of 100 alerts", n)
	}
	t.Logf("100 alerts after %v", time.Since(begin))

	w.now += 20 * 60_000
	w.settle()
	tested := 0
	for _, m := range w.members {
		for _, d := range m.state.OpenDuties() {
			if d.Overdue {
				t.Fatalf("%s is late: duty %s about %s", m.Code, d.Class, d.Subject.Short())
			}
		}
		for _, p := range codes {
			if pair := m.state.Pair(p); pair != nil && pair.Tested != 0 {
				tested++
			}
		}
	}
	if lines := len(codes) * (len(codes) - 1) / 2; tested != lines || tests != 2*lines {
		t.Errorf("%d of %d lines were tested, with %d statements", tested, lines, tests)
	}
}

// each runs act for every member, concurrently. act may change only its own member.
func (w *world) each(act func(m *member)) {
	var wg sync.WaitGroup
	next := make(chan *member)
	for range runtime.NumCPU() {
		wg.Go(func() {
			for m := range next {
				act(m)
			}
		})
	}
	for _, code := range w.order {
		next <- w.members[code]
	}
	close(next)
	wg.Wait()
}

// exchange lets every member make and submit statements, carries them to their addressees, and the
// receipts back. It returns the statements.
func (w *world) exchange(made func(m *member) []*hotline.Statement) (all []*hotline.Statement) {
	var mu sync.Mutex
	sent, waiting := map[hotline.Party][]*hotline.Statement{}, map[hotline.Party][]*hotline.Statement{}
	w.each(func(m *member) {
		list := made(m)
		for _, st := range list {
			w.must(m, &ledger.Command{Type: ledger.Submit, Statement: st.Raw})
		}
		mu.Lock()
		defer mu.Unlock()
		sent[m.Code], all = list, append(all, list...)
		for _, st := range list {
			for _, to := range st.Header.To {
				waiting[to] = append(waiting[to], st)
			}
		}
	})
	w.each(func(m *member) {
		for _, st := range waiting[m.Code] {
			if r := w.deliver(st, m); r.Code != "" {
				w.t.Errorf("%s refuses %s of %s: %s", m.Code, st.Header.Kind, st.Header.From, r.Code)
			}
		}
	})
	w.each(func(m *member) {
		for _, st := range sent[m.Code] {
			for _, to := range st.Header.To {
				w.must(m, &ledger.Command{Type: ledger.Receipt, Receipt: w.members[to].receipts[st.ID], Tender: m.tenders[st.ID].tender})
			}
		}
	})
	return all
}

// settle commits the time everywhere, and exchanges the statements of the groups until none is
// asked for. It returns their number.
func (w *world) settle() (statements int) {
	for {
		sent := w.exchange(func(m *member) (list []*hotline.Statement) {
			w.must(m, &ledger.Command{Type: ledger.Tick})
			for _, a := range m.state.Asks(w.now) {
				list = append(list, w.answer(m, a))
			}
			return list
		})
		if len(sent) == 0 {
			return statements
		}
		statements += len(sent)
	}
}

// warn has the parties take turns to detect, assess and send an alert to the parties that follow
// them, and has every addressee acknowledge it. It returns the number of acknowledgements.
func (w *world) warn(alerts int) int {
	sent := w.exchange(func(m *member) (list []*hotline.Statement) {
		place := slices.Index(w.order, m.Code)
		var to []hotline.Party
		for i := range hotline.MaxAddressees {
			to = append(to, w.order[(place+1+i)%len(w.order)])
		}
		for n := place; n < alerts; n += len(w.order) {
			detection := m.Detection(w.now)
			assessment := m.Assessment(w.now, detection, to)
			list = append(list, detection, assessment, m.Alert(w.now, assessment, to))
		}
		return list
	})
	return len(w.exchange(func(m *member) (list []*hotline.Statement) {
		for _, st := range sent {
			if slices.Contains(st.Header.To, m.Code) {
				list = append(list, m.Acknowledgement(w.now, st))
			}
		}
		return list
	}))
}
