package main

import (
	"cmp"
	"errors"
	"log"
	"slices"
	"time"
)

const (
	maxQueue    = 1024 // unfinished statements to one party
	maxInFlight = 8    // exchanges with one party
	second      = 1000
)

// A line is our traffic towards one party.
type line struct {
	party    string
	sequence uint64 // the last one given
	lastTest int64
	queue    []*outgoing
	links    []*link // the first is tried first
	inFlight int

	offering, witnessing job
	offered              map[*statement]bool
	witnessSize          int64 // of our log, as the party last cosigned it
	witnessDone          int64 // the size that needs no further question
}

type outgoing struct {
	*parcel
	job
	receiptedIn                     uint64 // generation of the addressee's log
	rejected, acknowledged, overdue bool
}

// finished keeps a statement until a person has it, since it must be tendered again if the
// addressee loses its log before that (CORE §6.6 rule 10).
func (o *outgoing) finished() bool {
	return o.rejected || o.receiptedIn > 0 && (o.acknowledged || !o.kind().is(acknowledged))
}

// A job is an exchange that is repeated, but never runs twice at once.
type job struct {
	running bool
	due     int64
}

// launch runs work, with the lock, if the job is due. Work returns the pause before the next run.
func (n *node) launch(l *line, j *job, work func() int64) {
	if j.running || now() < j.due || len(l.links) == 0 || l.inFlight >= maxInFlight {
		return
	}
	j.running = true
	l.inFlight++
	go func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		pause := work()
		*j = job{due: now() + pause}
		l.inFlight--
	}()
}

// work polls, well within the shortest term, instead of keeping timers.
func (n *node) work(e *endpoint) {
	for range time.Tick(100 * time.Millisecond) {
		n.mu.Lock()
		if n.waiting() { // Only hellos end the wait, and they need connections.
			for party := range n.unheard {
				e.dialAll(party)
			}
			n.mu.Unlock()
			continue
		}
		if !n.behind {
			n.settle()
			for _, l := range n.lines {
				e.dialAll(l.party)
				n.testLine(l)
				n.drive(l)
			}
		}
		n.mu.Unlock()
	}
}

func (n *node) drive(l *line) {
	terms := n.versionAt(now()).Terms
	l.queue = slices.DeleteFunc(l.queue, (*outgoing).finished)
	slices.SortStableFunc(l.queue, func(a, b *outgoing) int {
		return cmp.Compare(a.Precedence, b.Precedence) // FLASH first (CORE §9.6)
	})
	for _, o := range l.queue {
		if o.receiptedIn >= n.newest(l.party).Generation {
			continue
		}
		if !o.overdue && now() >= o.entry.Time+terms.NonDelivery.of(o.Precedence) {
			o.overdue = true
			log.Printf("ALARM: no receipt of %s for %x: use another channel", l.party, o.id())
		}
		n.launch(l, &o.job, func() int64 {
			return pauseAfter(n.deliver(l, o), terms.NextPath.of(o.Precedence))
		})
	}
	n.launch(l, &l.offering, func() int64 { return pauseAfter(n.spread(l), 30*second) })
	if l.witnessDone < n.log.size() && slices.Contains(n.witnesses(), l.party) {
		n.launch(l, &l.witnessing, func() int64 { return pauseAfter(n.askWitness(l), 10*second) })
	}
}

// passing faults are failed exchanges, and the codes that CORE §9.6 treats like them.
func passing(err error) bool {
	r, refused := errors.AsType[refusal](err)
	return err != nil && (!refused || r == "busy" || r == "not-leader" || r == "unknown-outcome")
}

func pauseAfter(err error, afterRefusal int64) int64 {
	if err == nil || passing(err) {
		return second
	}
	return afterRefusal
}

// ask gives up the lock while it waits. After a failure, another link has its turn.
func (n *node) ask(l *line, q question) (answer, error) {
	if len(l.links) == 0 {
		return answer{}, errors.New("no connection")
	}
	k := l.links[0]
	n.mu.Unlock()
	a, err := k.ask(q)
	n.mu.Lock()
	if err != nil {
		log.Printf("asking %s: %q %q", k.peer.name, err, a.Text)
		if len(l.links) > 0 && l.links[0] == k {
			l.links = append(l.links[1:], k)
		}
	}
	return a, err
}

// askSupplying follows a need with the documents, and the same question again (CORE §9.4).
func (n *node) askSupplying(l *line, q question) (answer, error) {
	a, err := n.ask(l, q)
	if a.Need == nil {
		return a, err
	}
	var missing []*statement
	for _, c := range n.versions {
		if c.Version > a.Need.Version {
			missing = append(missing, c.signed)
		}
	}
	if d := n.newest(n.me.Party); d.Number > a.Need.Directory {
		missing = append(missing, d.signed)
	}
	for _, s := range missing {
		if a, err := n.ask(l, question{Document: s.raw, Flash: q.Flash}); err != nil {
			return a, err
		}
	}
	return n.ask(l, q)
}

// deliver makes one attempt. A code is unsigned, and so never ends the delivery (CORE §9.4).
func (n *node) deliver(l *line, o *outgoing) error {
	a, err := n.askSupplying(l, question{Delivery: &o.wire, Flash: o.Precedence == flash})
	if err != nil {
		return err
	}
	r, err := parseProof(a.Receipt)
	if err == nil {
		err = o.checkReceipt(r, l.party, n.logKeys(l.party, r.Generation)...)
	}
	if err != nil {
		log.Printf("ALARM: bad receipt of %s for %x", l.party, o.id())
		return err
	}
	if o.receiptedIn > 0 { // The log keeps the first receipt (CORE §6.6 rule 10).
		o.receiptedIn = r.Generation
		return nil
	}
	content := receipted{o.id(), o.tender.Index, o.wire.Tender, a.Receipt}
	err = n.commit(n.newEntry(entryReceipted, o.scope(o.From, l.party), content))
	if err == nil {
		log.Printf("receipted %s %x by %s", o.kind().name, o.id(), l.party)
	}
	return err
}

// spread offers the newest documents until the party has taken each (CORE §5.4).
func (n *node) spread(l *line) (first error) {
	offers := []*statement{n.newestVersion().signed}
	for party := range n.directories {
		if party != l.party && n.lineVersion(party) != nil {
			offers = append(offers, n.newest(party).signed)
		}
	}
	for _, s := range offers {
		if !l.offered[s] {
			_, err := n.askSupplying(l, question{Document: s.raw})
			l.offered[s], first = err == nil, cmp.Or(first, err)
		}
	}
	return first
}
