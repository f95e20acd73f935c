package node

import (
	"fmt"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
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
// then seal statements to keys that their addressee may lack, and it cannot know that.
type unusedDirectories struct {
	mu     sync.Mutex
	behind map[hotline.Party]earlierHellos
}

// earlierHellos is a series of hellos that all named an earlier directory than the one we hold.
type earlierHellos struct {
	held        uint64
	first, last time.Time
}

// noteHello compares the directory that a peer's hello names with the newest one in our log.
func (u *unusedDirectories) noteHello(log *store.Store, from hotline.Party, named uint64) {
	var held uint64
	log.View(func(s *ledger.State) {
		if d := s.Directory(from); d != nil {
			held = d.Number
		}
	})

	u.mu.Lock()
	defer u.mu.Unlock()
	if named >= held {
		delete(u.behind, from)
		return
	}
	now := time.Now()
	series := u.behind[from]
	if series.held != held || now.Sub(series.last) > unusedForgotten {
		series = earlierHellos{held: held, first: now}
	}
	series.last = now
	if u.behind == nil {
		u.behind = map[hotline.Party]earlierHellos{}
	}
	u.behind[from] = series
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
