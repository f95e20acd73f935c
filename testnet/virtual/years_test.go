package virtual_test

import (
	"flag"
	"fmt"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/world"
)

var virtualYears = flag.Int("virtual.years", 0, "years of virtual time with key renewals; 0 skips that test")

const (
	quarter = 365 * day / 4
	// busyDays is the start of each quarter, in which cases begin and faults happen. A run costs
	// only its events, so the quiet rest is nearly free.
	busyDays = 2 * day
	// officerKeyLife is so short that a single missed renewal locks the officers out.
	officerKeyLife = quarter + 30*day
)

// Promise: the checks of TestObligationsOverDays hold for years, while every party replaces its
// officers' keys and its log, service and sealing keys each quarter, with cases open.
//
// SIGTERM ends the run after the current quarter, and the logs so far are checked.
func TestObligationsOverYears(t *testing.T) {
	if *virtualYears == 0 {
		t.Skip("runs only with -virtual.years")
	}
	stopped, stop := signal.NotifyContext(t.Context(), syscall.SIGTERM)
	defer stop()
	terms := virtualTerms()
	terms.LineTest, terms.WatchTest = int64(30*day), int64(30*day)
	quarters := 0
	checkObligations(t, terms, func(w *network, begin hotline.Time) {
		for ; quarters < 4**virtualYears && stopped.Err() == nil; quarters++ {
			w.playQuarter(begin + hotline.Time(quarters)*quarter)
			w.T.Logf("quarter %d is over", quarters+1)
		}
	})
	if !t.Failed() {
		t.Logf("%g years checked, with %d renewals by each party", float64(quarters)/4, quarters)
	}
}

// playQuarter runs one quarter of a year. The parties renew their keys during its busy days.
func (w *network) playQuarter(begin hotline.Time) {
	w.End = begin + quarter
	w.planBusyDays(begin, begin+busyDays)
	w.Run(begin + busyDays/2)
	sealing := map[*party]*keys.SealingPrivate{}
	for _, p := range w.parties {
		// No officer may sign during a renewal, and all nodes must confirm the new keys.
		for w.AwaitActs(); p.hasFault(); w.AwaitActs() {
			w.Run(w.Now() + hour)
		}
		sealing[p] = p.renewKeys()
	}
	// Officers seal to a new key only once all cut lines are back and have carried its directory.
	w.Run(begin + busyDays + day)
	w.AwaitActs()
	for p, key := range sealing {
		p.Sealing = key
	}
	w.Run(w.End)
}

func (p *party) hasFault() bool {
	return p.Failing.Load()
}

// renewKeys gives the nodes new group keys, and publishes a directory with these and with new keys
// for all officers. It returns the new sealing key, which no officer uses yet.
func (p *party) renewKeys() *keys.SealingPrivate {
	p.Number++
	name := func(key string) string { return fmt.Sprintf("%s-%d", key, p.Number) }
	for _, post := range hotlinetest.Posts {
		p.Officers[p.Name(post.Name)] = p.Key(post.Algorithm, name(post.Name))
	}
	p.Log, p.Service = p.Key(keys.Ed25519, name(keys.PurposeLog)), p.Key(keys.Ed25519, name(keys.PurposeService))
	sealing, err := keys.SealingFromSeed(p.Seed(name(keys.PurposeSealing)))
	p.World.Must(err)
	for purpose, encrypt := range map[string]func(string, []byte, keys.Cost) ([]byte, error){
		keys.PurposeLog: p.Log.Encrypt, keys.PurposeService: p.Service.Encrypt, keys.PurposeSealing: sealing.Encrypt,
	} {
		file, err := encrypt(purpose, world.Passphrase, keys.TestnetCost())
		p.World.Must(err)
		for _, s := range p.Seats {
			p.World.Must(keys.Write(filepath.Join(s.Config.Keys.Dir, name(purpose)+".key"), file))
		}
	}

	now := p.World.Now()
	d := p.Page(p.Number)
	d.Nodes, d.Sealing, d.Issued, d.Confirmed = p.Listed, sealing.Public(), now, now
	for i := range d.Officers {
		d.Officers[i].From, d.Officers[i].Until = now-hour, now+officerKeyLife
	}
	_, err = p.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: p.SignDirectory(d)}})
	p.World.Must(err)
	p.World.History.Note(p.World.Now(), "%s publishes directory %d", p.Code, p.Number)
	time.Sleep(world.Settle) // so that every node of the group has applied it
	return sealing
}
