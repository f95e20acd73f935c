package sensor

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

const (
	// readAtOnce is the approximate number of bytes that one Poll reads.
	readAtOnce = 8 << 20
	// retellAfter is the time between two reports of a growing hit.
	retellAfter = 10 * time.Second
	// saveAfter is the time between two savings of a position. After a crash the feed reads the
	// lines since the last saving again, and gives the same hits.
	saveAfter = 2 * time.Second
	// MaxOpenHits bounds the growing hits of a followed feed: so many that ring, and as many
	// others.
	MaxOpenHits = 1024
	// maxState bounds the state file of a feed in bytes.
	maxState = 64 << 20
	// stateVersion is the form of the state file.
	stateVersion = 1
)

// FeedConfig holds the file of a feed and the rules for its hits.
type FeedConfig struct {
	Source    string // SourceSuricata or SourceIntelMQ
	Path      string
	State     string // file that keeps the position; its directory exists
	Territory *Prefixes
	Options   Options
}

// Stats are counts of a feed since it was opened.
type Stats struct {
	Lines, Events, Skipped, Broken uint64
	// Gaps counts possible losses of lines: the file was rotated away, and no file held its rest.
	Gaps uint64
	// LeftOut counts hits that ring nowhere by the options.
	LeftOut uint64
	// Problem is the reason why the last broken line could not be used.
	Problem string
}

// Feed follows a growing file of lines. One goroutine calls Poll, passes the hits on, calls Commit,
// and begins again.
type Feed struct {
	cfg     FeedConfig
	g       *gatherer
	d       decoder
	tail    tail
	records records
	report  Report
	stats   Stats
	told    []*aggregate // returned by Poll, not yet confirmed by Commit
	savedAt time.Time
	saved   places
}

// OpenFeed returns a feed at the place in its state file, or at the beginning of its file. An error
// that comes with a feed tells of an unreadable state file: the feed begins at the beginning, and
// its hits have the same keys as before.
func OpenFeed(c FeedConfig) (*Feed, error) {
	if c.Source != SourceSuricata && c.Source != SourceIntelMQ {
		return nil, fmt.Errorf("sensor: %s writes whole files and none that grows: read them with hotline detect",
			c.Source)
	}
	if c.Options.MaxHits == 0 {
		c.Options.MaxHits = MaxOpenHits
	}
	if err := c.Options.Settle(); err != nil {
		return nil, err
	}
	f := &Feed{cfg: c, tail: tail(newFollower(c.Path))}
	if isPattern(c.Path) {
		f.tail = newPattern(c.Path)
	}
	f.g = newGatherer(c.Source, c.Territory, &f.cfg.Options)
	f.g.follow = true
	var err error
	if f.d, err = newDecoder(c.Source, f.g); err != nil {
		return nil, err
	}
	return f, f.load()
}

// Poll reads the added lines, and returns the ringing hits that are new or have grown. Without a
// Commit since the last call Poll returns the same hits and reads nothing. more is true if more can
// be read at once. An error concerns the file: try again later; hits that come with the error are
// valid.
func (f *Feed) Poll(now time.Time) (hits []hotline.Hit, more bool, err error) {
	if f.told == nil {
		f.g.now = now
		f.spread()
		if err := f.begin(now); err != nil {
			return nil, false, err
		}
		more, err = f.tail.read(readAtOnce, func(line []byte, long bool) {
			f.records.take(line, long, func(raw []byte, long bool) {
				f.report.take(f.records.first, raw, long, f.d, f.g)
			})
		})
		f.g.flush()
		f.count()
		f.told = f.due(now)
	}
	for _, a := range f.told {
		hits = append(hits, f.g.close(a))
	}
	return hits, more, err
}

// spread follows the files of the sensor's threads in place of a single file that never existed.
func (f *Feed) spread() {
	if one, ok := f.tail.(*follower); ok && !one.living() && f.saved.Position.Offset == 0 {
		if threads := threadsOf(f.cfg.Path); threads != nil {
			f.tail, f.saved = threads, places{}
		}
	}
}

// begin saves the first position of a new feed, with the time after which files count as unread.
// Without this time a stop before the first Commit would lose a file that was rotated meanwhile.
// The next Commit saves at once.
func (f *Feed) begin(now time.Time) error {
	if !f.saved.equal(places{}) {
		return nil
	}
	if err := f.tail.begin(now); err != nil {
		return err
	}
	err := f.save(now)
	f.savedAt = time.Time{}
	return err
}

// count moves the figures of the last reading into the totals.
func (f *Feed) count() {
	r := &f.report
	f.stats.Lines += uint64(r.Lines)
	f.stats.Events += uint64(r.Events)
	f.stats.Skipped += uint64(r.Skipped)
	f.stats.Broken += uint64(r.Broken)
	f.stats.Gaps += uint64(f.tail.missed())
	if n := len(r.Problems); n > 0 {
		f.stats.Problem = r.Problems[n-1].Text
	}
	*r = Report{}
}

// due returns the hits that the node must commit now: new ones at once, grown ones once in
// retellAfter, and those that ended or made room for others.
func (f *Feed) due(now time.Time) (due []*aggregate) {
	consider := func(a *aggregate, last bool) {
		switch {
		case !a.dirty || !a.reached(f.g.opt):
		case a.room == &f.g.rooms[1]:
			f.g.leaveOut(a)
		case !a.told || last || now.Sub(a.toldAt) >= retellAfter:
			due = append(due, a)
		}
	}
	for _, a := range f.g.evicted {
		consider(a, true)
	}
	f.g.evicted = nil
	f.g.all = slices.DeleteFunc(f.g.all, func(a *aggregate) bool {
		over := now.Sub(a.touched) > f.g.opt.Window
		consider(a, over)
		if over {
			f.g.forget(a)
		}
		return over
	})
	f.stats.LeftOut += f.g.left
	f.g.left = 0
	return due
}

// Commit confirms that the group has the hits of the last Poll, and saves the position. Lines
// behind a saved position are not read again. An error means that the disk fails; the hits are read
// again after a restart.
func (f *Feed) Commit(now time.Time) error {
	for _, a := range f.told {
		a.dirty, a.told, a.toldAt = false, true, now
	}
	f.told = nil
	if f.tail.places().equal(f.saved) || now.Sub(f.savedAt) < saveAfter {
		return nil
	}
	return f.save(now)
}

// Close saves the position, if nothing waits to be confirmed, and closes the file.
func (f *Feed) Close(now time.Time) error {
	defer f.tail.close()
	if f.told != nil {
		return nil
	}
	return f.save(now)
}

// Discard closes the file and saves nothing.
func (f *Feed) Discard() { f.tail.close() }

// Living reports whether a file of the feed is open.
func (f *Feed) Living() bool { return f.tail.living() }

// Stats returns the counts.
func (f *Feed) Stats() Stats { return f.stats }

// makeRoom ends hits of a full room, and reports whether there is a place now. Of hits that ring,
// it ends the one without an event for the longest time. Of all others it ends every one, because a
// followed feed reports only their number. A feed that is read once ends no hit, and refuses new
// ones.
func (g *gatherer) makeRoom(r *room) bool {
	if !g.follow {
		return false
	}
	if r == &g.rooms[1] {
		g.all = slices.DeleteFunc(g.all, func(a *aggregate) bool {
			if a.room != r {
				return false
			}
			g.leaveOut(a)
			g.forget(a)
			return true
		})
		return true
	}
	oldest := -1
	for i, a := range g.all {
		if a.room == r && (oldest < 0 || a.touched.Before(g.all[oldest].touched)) {
			oldest = i
		}
	}
	if oldest < 0 {
		return false
	}
	a := g.all[oldest]
	g.all = slices.Delete(g.all, oldest, oldest+1)
	g.forget(a)
	g.evicted = append(g.evicted, a)
	return true
}

// leaveOut counts a hit that rings nowhere, once.
func (g *gatherer) leaveOut(a *aggregate) {
	if a.dirty && !a.told && a.reached(g.opt) {
		g.left++
	}
	a.dirty, a.told = false, true
}

// forget ends the growth of a hit, and frees its room.
func (g *gatherer) forget(a *aggregate) {
	if o := g.opening(a.id, a.anchor); g.open[o] == a {
		delete(g.open, o)
	}
	a.room.hits--
	a.room.spare += len(a.from) + len(a.to) + len(a.ports)
}

// feedState is the content of a feed's state file.
type feedState struct {
	Version int    `json:"version"`
	Source  string `json:"source"`
	Path    string `json:"path"`
	places
	Hits []savedHit `json:"hits"`
}

// savedHit is a growing hit in the state file. It has the totals of addresses and ports in place of
// the values, so after a restart the totals are lower bounds.
type savedHit struct {
	groupID
	Anchor  time.Time   `json:"anchor"`
	Touched time.Time   `json:"touched"`
	Told    bool        `json:"told"`
	Dirty   bool        `json:"dirty"`
	Lines   int         `json:"lines"`
	Totals  [3]uint     `json:"totals"`
	Ports   []uint16    `json:"ports"` // null: none, or too many to save
	Remarks remark      `json:"remarks"`
	Hit     hotline.Hit `json:"hit"`
}

func (f *Feed) save(now time.Time) error {
	st := feedState{Version: stateVersion, Source: f.cfg.Source, Path: f.cfg.Path, places: f.tail.places(),
		Hits: []savedHit{}}
	for _, a := range f.g.all {
		var ports []uint16
		if len(a.ports) <= hotline.MaxHitAddresses {
			ports = slices.Sorted(maps.Keys(a.ports))
		}
		st.Hits = append(st.Hits,
			savedHit{groupID: a.id, Anchor: a.anchor, Touched: a.touched, Told: a.told, Dirty: a.dirty, Lines: a.lines,
				Totals: [3]uint{a.total(0), a.total(1), a.total(2)}, Ports: ports, Remarks: a.remarks, Hit: a.hit})
	}
	data, err := json.Marshal(&st)
	if err != nil {
		return fmt.Errorf("sensor position: %w", err)
	}
	if err := keys.Replace(f.cfg.State, data, 0o600); err != nil {
		return fmt.Errorf("sensor position: %w", err)
	}
	f.saved, f.savedAt = st.places, now
	return nil
}

// load reads the state file, and continues at its position. After an error the feed begins at the
// beginning.
func (f *Feed) load() error {
	info, err := os.Stat(f.cfg.State)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var data []byte
	if err == nil && info.Size() > maxState {
		err = fmt.Errorf("it is larger than %d bytes", maxState)
	}
	if err == nil {
		data, err = os.ReadFile(f.cfg.State)
	}
	var st feedState
	if err == nil {
		err = json.Unmarshal(data, &st)
	}
	if err == nil && (st.Version != stateVersion || st.Source != f.cfg.Source || st.Path != f.cfg.Path ||
		st.Position.Offset < 0 || len(st.Hits) > len(f.g.rooms)*f.g.opt.MaxHits) {
		err = fmt.Errorf("it is of version %d, source %q, file %s", st.Version, st.Source, st.Path)
	}
	for i := range st.Hits {
		if err == nil {
			err = f.g.restore(&st.Hits[i])
		}
	}
	if err != nil {
		f.g.all, f.g.open, f.g.rooms = nil, make(map[opening]*aggregate),
			[2]room{{spare: maxDistinct}, {spare: maxDistinct}}
		return fmt.Errorf("sensor position in %s cannot be used, the feed is read from its beginning: %w",
			f.cfg.State, err)
	}
	f.saved = st.places
	if one, ok := f.tail.(*follower); ok && len(st.Files) > 0 {
		ext := filepath.Ext(one.path)
		f.tail = newPattern(one.path, strings.TrimSuffix(one.path, ext)+".[0-9]*"+ext)
	}
	return f.tail.resume(st.places)
}

// restore continues a saved hit.
func (g *gatherer) restore(s *savedHit) error {
	a := &aggregate{
		id:     s.groupID,
		anchor: s.Anchor, touched: s.Touched, told: s.Told, dirty: s.Dirty, lines: s.Lines, base: s.Totals,
		remarks: s.Remarks, hit: s.Hit,
		from: make(map[netip.Addr]struct{}), to: make(map[netip.Addr]struct{}), ports: make(map[uint16]struct{}),
	}
	a.room = g.room(&a.id)
	for text, set := range map[*[]string]map[netip.Addr]struct{}{&a.hit.From: a.from, &a.hit.To: a.to} {
		for _, t := range *text {
			addr, err := netip.ParseAddr(t)
			if err != nil {
				return err
			}
			distinguish(set, addr, a.room)
		}
	}
	for _, port := range s.Ports {
		distinguish(a.ports, port, a.room)
	}
	if s.Totals[0] > uint(len(a.from)) || s.Totals[1] > uint(len(a.to)) || s.Totals[2] > uint(len(a.ports)) {
		a.remarks |= remarkInexact
	}
	if h := g.close(a); h.Source != g.source || h.Validate() != nil {
		return fmt.Errorf("hit %.12s is not one of this feed", s.Hit.Key)
	}
	g.enter(a)
	return nil
}
