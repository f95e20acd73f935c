package audit

import (
	"fmt"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// maxClosings bounds the closing heads of one log.
const maxClosings = 1 << 12

// closing is the head at which a party's root key closed a generation of its log, by a directory of
// the next generation (SPEC §7.5).
type closing struct {
	size      uint64
	root      tlog.Hash
	directory uint64 // number of the directory
	holder    hotline.Party
}

// close keeps the closing heads of directories: the first of each generation, and the first other
// head of the same generation.
func (c *chain) close(d *hotline.SignedDirectory) {
	if d.Closed == nil {
		return
	}
	log := logKey{d.Party, d.Generation - 1}
	list, x := c.closings[log], closing{d.Closed.Size, tlog.Hash(d.Closed.Root), d.Number, c.self}
	switch {
	case len(list) == 0 && len(c.closings) >= maxClosings:
		c.moreClosings++
	case len(list) == 0, len(list) == 1 && !list[0].same(&x):
		c.closings[log] = append(list, x)
	}
}

func (x *closing) same(y *closing) bool { return x.size == y.size && x.root == y.root }

// words returns the place of the closing head for people.
func (x *closing) words() string {
	return fmt.Sprintf("directory %d, in the log of %s", x.directory, x.holder)
}

// closed holds the evidence about one closed generation.
type closed struct {
	closing
	shown bool   // an export or a proof reaches this head
	at    uint64 // lowest place that contradicts the head
	text  string // the contradiction for people; "": none
	count uint64
}

// closings gathers the closing heads of all logs and compares them.
func (c *crossing) closings() {
	for _, j := range c.logs {
		for log, list := range j.chain.closings {
			for i := range list {
				x := &list[i]
				if f := c.closed[log]; f == nil {
					c.closed[log] = &closed{closing: *x}
				} else if !f.same(x) {
					f.contradict(x.size-1, fmt.Sprintf("%s names another head of size %d", x.words(), x.size))
				}
			}
		}
		if n := j.chain.moreClosings; n > 0 {
			j.note(unjudgedSignatures, "%d directories in the log of %s that close a generation: they are too many",
				n, j.x.head.Party)
		}
	}
}

func (f *closed) contradict(at uint64, text string) {
	if f.count++; f.text == "" || at < f.at {
		f.at, f.text = at, text
	}
}

// closedBy compares a signature of a log with the head at which the log was closed.
func (c *crossing) closedBy(holder int, p *proof) {
	f := c.closed[p.log()]
	if f == nil || p.Kind == headProof || p.Index+1 < f.size {
		return
	}
	f.shown = true
	if at := p.Index + 1; at > f.size || p.Root != f.root {
		f.contradict(p.Index, fmt.Sprintf("it signed another head of size %d (%s)", at,
			c.signature(&unseenPlace{uint64(holder), *p})))
	}
}

// tellClosings compares the closing heads with the exports, and observes each contradiction.
func (c *crossing) tellClosings() error {
	for _, j := range c.logs {
		f := c.closed[j.x.head.log()]
		if f == nil || j.marks.size < f.size {
			continue
		}
		f.shown = true
		k, err := j.marks.at(f.size - 1)
		switch {
		case err != nil:
			return err
		case k.root != f.root:
			f.contradict(f.size-1, "the log that it shows has another root there")
		case j.marks.size > f.size:
			f.contradict(f.size, fmt.Sprintf("the log that it shows goes on to size %d", j.marks.size))
		}
	}
	for log, f := range c.closed {
		if f.count > 0 {
			c.observe(observe(ClosedOtherwise, log.Party, f.at,
				fmt.Sprintf("the root key of %s closed generation %d of its log at size %d (%s), but %s (%d such in all)",
					log.Party, log.Generation, f.size, f.words(), f.text, f.count)))
			continue
		}
		if !f.shown {
			c.report.limit(endsEarly, log.Party,
				"the last head of the log of %s (generation %d), which its root key closed at size %d: it lies beyond the end of everything that was given of that log",
				log.Party, log.Generation, f.size)
		}
		if given := c.given(log); given < f.size {
			c.report.limit(endsEarly, log.Party,
				"entries %d to %d of the log of %s (generation %d) are lost, or were not given: its root key closed it at size %d",
				given, f.size-1, log.Party, log.Generation, f.size)
		}
	}
	return nil
}

// given returns the size of the longest export of a log.
func (c *crossing) given(log logKey) (size uint64) {
	for _, j := range c.logs {
		if j.x.head.log() == log {
			size = max(size, j.marks.size)
		}
	}
	return size
}
