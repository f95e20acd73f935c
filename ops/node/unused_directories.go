package node

import (
	"fmt"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
)

const (
	// unusedAfter is for how long all of a peer's hellos must name an earlier directory. A single
	// one may come from a node that lags behind its group.
	unusedAfter = 2 * link.HelloInterval
	// unusedForgotten is the silence after which those hellos no longer say anything.
	unusedForgotten = 10 * link.HelloInterval
)

// unusedDirectories notices that we hold a directory which its own party has signed, but not
// imported. Setup's mails carry all signed directories, so a party that joins can spread one. We
// then seal statements to keys that their addressee may lack, and only we can tell it.
type unusedDirectories struct {
	mu     sync.Mutex
	behind map[hotline.Party]earlierHellos
}

// earlierHellos is a series of hellos that all named an earlier directory than the one we hold.
type earlierHellos struct {
	held        uint64
	first, last time.Time
}

// noteHello compares the directory that a peer's hello names with the newest one in our log. If
// ours is newer, the leader shows it to the peer at once.
func (dl *deliverer) noteHello(from hotline.Party, h *link.Hello) {
	d := dl.directoryOf(from)
	if d == nil || !dl.unused.note(from, h.Directory, d.Number) {
		return
	}
	if s := dl.current.Load(); s != nil {
		if x := s.senderFor(from); x != nil {
			timing.Wake(x.documentsChanged)
		}
	}
}

// directoryOf returns the newest directory of a party in our log, or nil.
func (dl *deliverer) directoryOf(p hotline.Party) (d *hotline.SignedDirectory) {
	dl.store.View(func(s *ledger.State) { d = s.Directory(p) })
	return d
}

// showUnusedDirectory offers the peer its own directory if its last hello named an earlier one, so
// that its nodes tell its people. The answer does not matter: the offers end with those hellos.
func (x *sender) showUnusedDirectory() {
	if d := x.directoryOf(x.peer); d != nil && x.unused.isBehind(x.peer) {
		_, _ = x.offerDocument(d.Raw)
	}
}

// note records the number that a hello names, and reports whether it begins a series.
func (u *unusedDirectories) note(from hotline.Party, named, held uint64) (begins bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if named >= held {
		delete(u.behind, from)
		return false
	}
	now := time.Now()
	series := u.behind[from]
	begins = series.held != held || now.Sub(series.last) > unusedForgotten
	if begins {
		series = earlierHellos{held: held, first: now}
	}
	series.last = now
	if u.behind == nil {
		u.behind = map[hotline.Party]earlierHellos{}
	}
	u.behind[from] = series
	return begins
}

// isBehind reports whether a peer's last hello is recent, and named an earlier directory.
func (u *unusedDirectories) isBehind(p hotline.Party) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	series, ok := u.behind[p]
	return ok && time.Since(series.last) <= unusedForgotten
}

// alarms returns a text for each peer whose nodes do not use the directory that we hold.
func (u *unusedDirectories) alarms() map[string]hotline.Party {
	u.mu.Lock()
	defer u.mu.Unlock()
	partyByText := map[string]hotline.Party{}
	for p, series := range u.behind {
		lasts := series.last.Sub(series.first) >= unusedAfter
		if lasts && time.Since(series.last) <= unusedForgotten {
			text := fmt.Sprintf("we hold directory %d of %s, but its nodes say that they use an earlier one, "+
				"so they may be unable to read our statements", series.held, p)
			partyByText[text] = p
		}
	}
	return partyByText
}
