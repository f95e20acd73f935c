package store

import (
	"slices"
	"sort"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Applied is one applied command with the entries that it made. Neither may be changed.
type Applied struct {
	Command  *ledger.Command
	Result   *ledger.Result
	Verified bool // this node verified the signatures before it proposed the command

	once sync.Once // ensures that the statement is decoded only once
	own  *ledger.Own
	err  error
}

// Recent returns the command that made entry i, or nil if it is no longer cached. The files hold
// every entry.
func (s *Store) Recent(i uint64) *Applied { return s.recents.commandAt(i) }

// recentCommands caches the most recently applied commands, contiguously and in log order.
type recentCommands struct {
	mu    sync.Mutex
	list  []*Applied
	bytes int
}

// maxRecents and maxRecentBytes limit the cache to about one second of heavy traffic, because every
// garbage collection has to scan it.
const (
	maxRecents     = 1024
	maxRecentBytes = 4 << 20
)

// add appends a command. If its first log index does not follow the previous command's entries, the
// earlier commands are dropped.
func (x *recentCommands) add(a *Applied) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if n := len(x.list); n > 0 && x.list[n-1].End() != a.Result.First {
		x.list, x.bytes = nil, 0
	}
	x.list = append(x.list, a)
	x.bytes += a.sizeInBytes()
	if x.bytes <= maxRecentBytes && len(x.list) <= maxRecents {
		return
	}
	// Evict an eighth at a time, because each deletion moves the rest of the list.
	drop := 0
	for ; x.bytes > maxRecentBytes/8*7 || len(x.list)-drop > maxRecents/8*7; drop++ {
		x.bytes -= x.list[drop].sizeInBytes()
	}
	x.list = slices.Delete(x.list, 0, drop)
}

// clear drops all commands, after the state was replaced.
func (x *recentCommands) clear() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.list, x.bytes = nil, 0
}

// commandAt returns the command that made an entry, or nil.
func (x *recentCommands) commandAt(index uint64) *Applied {
	x.mu.Lock()
	defer x.mu.Unlock()
	i := sort.Search(len(x.list), func(i int) bool { return x.list[i].End() > index })
	if i == len(x.list) || index < x.list[i].Result.First {
		return nil
	}
	return x.list[i]
}

// End returns the index after this command's last entry.
func (a *Applied) End() uint64 { return a.Result.First + uint64(len(a.Result.Entries)) }

func (a *Applied) sizeInBytes() int {
	c := a.Command
	n := len(c.Statement) + len(c.Sender) + len(c.Tender) + len(c.Receipt)
	for _, e := range a.Result.Entries {
		n += len(e)
	}
	return n
}

// isStatementEntry reports whether the entry at index holds the command's statement. A command may
// make other entries too, such as due entries.
func (a *Applied) isStatementEntry(index uint64) bool {
	return a.Result.Placed && a.Result.Index == index
}

func (a *Applied) entryAt(index uint64) []byte { return a.Result.Entries[index-a.Result.First] }

func (a *Applied) localStatementAt(entryIndex uint64) (*ledger.Own, error) {
	sent, ok := a.Result.Content.(*hotline.Sent)
	if !ok || !a.isStatementEntry(entryIndex) {
		// The entry holds no local statement, so let ledger.ReadOwn produce the error.
		return ledger.ReadOwn(a.entryAt(entryIndex))
	}
	a.once.Do(func() {
		var st *hotline.Statement
		if st, a.err = a.Command.ParseStatement(); a.err == nil {
			// Parsing costs nothing here, because Apply has already parsed the statement and cached
			// the result.
			a.own = ledger.OwnOf(st, a.Result.Entry, sent)
		}
	})
	return a.own, a.err
}

// proposalCache holds the commands that this node has proposed and not yet applied, keyed by their
// bytes, so that Apply need not parse or verify them again.
type proposalCache struct {
	mu  sync.Mutex
	all map[string]*ledger.Command
}

// Expect caches a parsed and verified command, so that Apply need not parse it again. Call it
// before proposing raw, and call done once the proposal has finished or been abandoned.
func (s *Store) Expect(raw []byte, parsedToCache *ledger.Command) (done func()) {
	return s.proposals.register(raw, parsedToCache)
}

func (p *proposalCache) register(encoded []byte, c *ledger.Command) (evict func()) {
	key := string(encoded)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = map[string]*ledger.Command{}
	}
	p.all[key] = c
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.all, key)
	}
}

// takeCommand removes and returns the proposed command with exactly these bytes, or nil.
func (p *proposalCache) takeCommand(encoded []byte) *ledger.Command {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.all[string(encoded)]
	delete(p.all, string(encoded))
	return c
}
