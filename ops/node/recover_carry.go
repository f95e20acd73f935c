package node

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// This file works out what a recovery carries over from its sources. An earlier run of the same
// recovery counts as one more source, through its record.

// recordOf returns the record of a recovery from these sources, and the one that it restores. That
// is the longest of the lost generation, or nil.
func (r *recoverer) recordOf(sources []*source) (record *recovery.Record, longest *source, err error) {
	record = &recovery.Record{Party: hotline.Party(r.cfg.Party), Generation: r.lostGeneration(),
		Heads: map[hotline.Party]*recovery.Head{}}
	var current []*source
	for _, s := range sources {
		if s.head != nil && s.head.Generation >= record.Generation {
			record.Generation = s.head.Generation
			current = append(current, s)
		}
	}
	current = slices.DeleteFunc(current, func(s *source) bool { return s.head.Generation < record.Generation })
	if len(current) > 0 {
		longest = current[len(current)-1]
		record.Backup, record.BackupTime = longest.head, longest.state.Time()
		record.Open = describeOpenDuties(longest.state)
	}
	record.Ladders = r.newestLadders(sources)
	record.Sources = r.describeSources(sources)

	if old := r.record; old != nil {
		record.MustClose, record.Diverges = old.MustClose, old.Diverges
		if old.Backup.Equal(record.Backup) { // the parties' answers were compared with this very log
			record.Heads, record.Absent, record.NoHead = old.Heads, old.Absent, old.NoHead
		}
	}
	if err := r.compareHeads(record, sources, longest); err != nil {
		return nil, nil, err
	}

	tips := slices.DeleteFunc(slices.Clone(current), func(s *source) bool {
		return s != longest && !slices.ContainsFunc(record.Others, s.head.Equal)
	})
	return record, longest, r.listUnsent(record, current, tips)
}

// describeSources adds sources to those that earlier runs have read.
func (r *recoverer) describeSources(sources []*source) (list []recovery.Source) {
	if r.record != nil {
		list = slices.Clone(r.record.Sources)
	}
	for _, s := range sources {
		d := s.describe()
		if isSameDir(s.dir, r.cfg.Data) {
			if r.record != nil { // it is only the copy that this recovery has restored
				continue
			}
			d.Path = r.aside
		}
		if !slices.Contains(list, d) {
			list = append(list, d)
		}
	}
	return list
}

// compareHeads notes each known head of the lost generation that the longest source does not
// extend, and whether one contradicts it.
func (r *recoverer) compareHeads(record *recovery.Record, sources []*source, longest *source) error {
	var known []*recovery.Head
	if r.record != nil {
		known = r.record.SignedHeads()
	}
	for _, s := range sources {
		if s.head != nil {
			known = append(known, s.head)
		}
		if s.isData {
			known = append(known, slices.DeleteFunc(guard.SavedIn(s.dir), r.isUnproven)...)
		}
	}
	known = slices.DeleteFunc(known, func(h *recovery.Head) bool {
		return h.Generation != record.Generation || h.Equal(record.Backup)
	})

	roots, err := longest.rootsAt(known)
	if err != nil {
		return err
	}
	for _, h := range known {
		root, isWithin := roots[h.Size]
		if isWithin && slices.Equal(root[:], h.Root) || slices.ContainsFunc(record.Others, h.Equal) {
			continue
		}
		record.Others = append(record.Others, h)
		record.Diverges = record.Diverges || isWithin
	}
	return nil
}

func (r *recoverer) isUnproven(h *recovery.Head) bool {
	party := hotline.Party(r.cfg.Party)
	var logKeys []keys.Public
	for _, d := range r.docs.Of(party) {
		logKeys = append(logKeys, d.Log)
	}
	return h.Verify(party, r.docs.Conventions[0].ID, logKeys) != nil
}

// newestLadders returns, for each seat, the ladder with the highest number in the latest generation
// that has one.
func (r *recoverer) newestLadders(sources []*source) (list []recovery.Ladder) {
	type version struct{ generation, number uint64 }
	newest, versions := map[hotline.Seats]recovery.Ladder{}, map[hotline.Seats]version{}
	offer := func(generation uint64, ladders []recovery.Ladder) {
		for _, l := range ladders {
			var body hotline.Ladder
			_ = hotline.Unmarshal(l.Body, &body, len(l.Body)) // the authority's desk refuses a damaged one
			had := versions[l.Seat]
			if cmp.Or(cmp.Compare(generation, had.generation), cmp.Compare(body.Number, had.number)) >= 0 {
				newest[l.Seat], versions[l.Seat] = l, version{generation, body.Number}
			}
		}
	}

	// The ladder of an earlier recovery may not have been signed again yet.
	if old := cmp.Or(r.record, r.finished); old != nil {
		offer(old.Generation, old.Ladders)
	}
	for _, s := range sources {
		if s.fault == nil {
			offer(s.state.Generation(), guard.NonDefaultLadders(s.state))
		}
	}
	for _, seat := range slices.Sorted(maps.Keys(newest)) {
		list = append(list, newest[seat])
	}
	return list
}

// suspensionsIn returns the suspensions of all sources whose keys would work under one of some
// directories.
func (r *recoverer) suspensionsIn(sources []*source, under ...*hotline.SignedDirectory) (list []ledger.Suspension) {
	var inLogs []ledger.Suspension
	for _, s := range sources {
		if s.state != nil {
			inLogs = append(inLogs, s.state.Suspensions()...)
		}
	}
	// A damaged log leaves only the node's cache, which knows neither the authority nor the day.
	cached := map[string]time.Time{}
	for _, s := range sources {
		ids, written := keyring.SavedSuspended(s.dir, r.log)
		for _, id := range ids {
			cached[id] = written
		}
	}

	for _, d := range under {
		for _, o := range d.Officers {
			key := o.Key.ID()
			isOfKey := func(x ledger.Suspension) bool { return x.Key == key }
			written, isCached := cached[key.String()]
			switch i := slices.IndexFunc(inLogs, isOfKey); {
			case o.Revoked != 0 || slices.ContainsFunc(list, isOfKey):
			case i >= 0:
				list = append(list, inLogs[i])
			case isCached:
				list = append(list, ledger.Suspension{Officer: o.Name, Key: key, By: "an authority", Since: hotline.TimeOf(written)})
			}
		}
	}
	return list
}

// carryFiles gives a new data directory the attached files of all sources. Old files, and those of
// our own officers, may exist nowhere else, and each node may have kept others.
func carryFiles(data string, sources []*source) error {
	to := fileDir(&config.Config{Data: data})
	carried := map[string]bool{}
	for _, s := range slices.Backward(sources) {
		from := fileDir(&config.Config{Data: s.dir})
		list, _ := os.ReadDir(from) // most sources have none
		if !s.isData || s.fault != nil || len(list) == 0 {
			continue
		}
		if err := keys.MkdirAll(to, 0o700); err != nil {
			return err
		}
		for _, e := range list {
			if carried[e.Name()] {
				continue
			}
			carried[e.Name()] = true
			if err := linkOrCopy(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
				return err
			}
		}
		if err := keys.SyncDir(to); err != nil {
			return err
		}
	}
	return nil
}

// linkOrCopy copies a file only if it lies on another disk.
func linkOrCopy(from, to string) error {
	if os.Link(from, to) == nil {
		return nil
	}
	b, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return keys.Replace(to, b, 0o600)
}

// maxUnsent limits Record.Unsent, so that the record stays within its size.
const maxUnsent = 1000

// listUnsent finds what our officers have signed, and no source shows as delivered. tips are those
// of the sources that no other extends.
func (r *recoverer) listUnsent(record *recovery.Record, sources, tips []*source) error {
	var list []recovery.Unsent
	if r.record != nil {
		list, record.MoreUnsent = slices.Clone(r.record.Unsent), r.record.MoreUnsent
	}
	for _, s := range tips {
		for _, u := range unsentIn(s.state) {
			i := slices.IndexFunc(list, func(x recovery.Unsent) bool { return x.ID == u.ID && x.To == u.To })
			switch {
			case i < 0:
				list = append(list, u)
			case list[i].Index == 0: // a draft that was released
				list[i] = u
			}
		}
	}
	for _, s := range sources {
		var err error
		if list, err = settleUnsent(list, s); err != nil {
			return fmt.Errorf("%s: %w", s.dir, err)
		}
	}

	urgency := func(u recovery.Unsent) hotline.Urgency {
		return hotline.Urgency{Status: u.Status, Precedence: u.Precedence, Since: u.Time}
	}
	slices.SortStableFunc(list, func(a, b recovery.Unsent) int { return urgency(a).Compare(urgency(b)) })
	record.Unsent = list[:min(len(list), maxUnsent)]
	record.MoreUnsent = max(record.MoreUnsent, len(list)-maxUnsent)
	return nil
}

// unsentIn returns the officers' statements that wait in a state, for a receipt or for their
// release.
func unsentIn(s *ledger.State) (list []recovery.Unsent) {
	for _, p := range s.Peers() {
		for _, o := range s.Outbox(p) {
			if o.Kind.Rules().Class == hotline.ByOfficers {
				list = append(list, recovery.Unsent{ID: o.ID.String(), Kind: o.Kind, Status: o.Status,
					Precedence: o.Precedence, To: p, Time: o.Time, Index: o.Index})
			}
		}
	}
	for _, d := range s.Drafts() {
		st, err := hotline.Parse(d.Raw)
		if err != nil || d.Expired(s.Time()) {
			continue
		}
		for _, p := range st.Header.To {
			list = append(list, recovery.Unsent{ID: d.ID.String(), Kind: st.Header.Kind, Status: st.Header.Status,
				Precedence: st.Header.Precedence, To: p, Time: d.Since})
		}
	}
	return list
}

// settleUnsent drops the statements that a source has delivered, and marks those that it has
// retracted.
func settleUnsent(list []recovery.Unsent, s *source) ([]recovery.Unsent, error) {
	size := s.state.Size()
	from := size
	for _, u := range list {
		from = min(from, cmp.Or(u.Index, size))
	}
	logged, retractions := map[string]bool{}, map[string][]*hotline.Statement{}
	for raw, err := range s.backup.archive.Entries(from, size) {
		if err != nil {
			return nil, err
		}
		_, content, err := hotline.DecodeEntry(raw)
		sent, isSent := content.(*hotline.Sent)
		if err != nil || !isSent {
			continue
		}
		st, err := hotline.Parse(sent.Statement)
		if err != nil {
			return nil, err
		}
		logged[st.ID.String()] = true
		if h := st.Header; h.Kind == hotline.KindRetract {
			retractions[h.Re.String()] = append(retractions[h.Re.String()], st)
		}
	}

	var open []recovery.Unsent
	for _, u := range list {
		waits := slices.ContainsFunc(s.state.Outbox(u.To), func(o *ledger.Sent) bool { return o.ID.String() == u.ID })
		if logged[u.ID] && !waits {
			continue
		}
		for _, st := range retractions[u.ID] {
			if slices.Contains(st.Header.To, u.To) {
				u.RetractedBy = st.ID.String()
			}
		}
		open = append(open, u)
	}
	return open, nil
}

// describeOpenDuties returns one line for each open duty about a statement. People need the list
// because the log's next generation starts without these duties.
func describeOpenDuties(s *ledger.State) (list []string) {
	var v desk.StatusView
	v.SetDuties(attention.Shared{}.OpenDuties(s, s.Time()))
	for _, d := range v.Duties {
		if !d.Subject.IsZero() {
			list = append(list, fmt.Sprintf("%s: %s %s %s, party %s",
				d.Class, d.Status, d.Precedence, d.Subject.Short(), cmp.Or(d.Peer, s.Self())))
		}
	}
	if v.MoreDuties > 0 {
		list = append(list, fmt.Sprintf("and %d more", v.MoreDuties))
	}
	return list
}
