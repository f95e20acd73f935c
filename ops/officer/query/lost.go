package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/kept"
	"example.org/hotline/ops/officer/words"
)

// This file compares what the desk has kept with what the nodes hold. One list of the log usually
// accounts for every record. A record that it lacks is lost only if a current node, asked for that
// id, says that it has no such statement.

// confirmTimeout limits the questions about single records, so that no other alarm waits long.
const confirmTimeout = 10 * time.Second

// Kept returns the store of this desk's submissions.
func (s *Log) Kept() kept.Store { return kept.In(s.Settings.Home) }

// HomeKeys returns the source of the keys that seal this officer's files.
func (s *Log) HomeKeys() home.KeySource {
	return home.KeySource{Client: s.Conn.Client, Directories: s.Documents.Of(s.Party()), Officer: s.Self.Name, Key: s.Self.Key}
}

func (s *Log) keptRecords() ([]*kept.Record, error) {
	if s.Offline() {
		return nil, nil
	}
	list, err := s.Kept().List()
	isForeign := func(r *kept.Record) bool { return r.Statement.Header.Convention != s.Convention().ID }
	return slices.DeleteFunc(list, isForeign), err
}

// ExpectKept asks for what [Log.Lost] reads first.
func (s *Log) ExpectKept(ctx context.Context) {
	list, _ := s.keptRecords() // Lost reports the error
	if len(list) == 0 {
		return
	}
	s.Conn.Client.Expect(ctx, &desk.Request{Inbox: listOfKept(list)})
	if slices.ContainsFunc(list, mayWaitAsDraft) {
		s.Conn.Client.Expect(ctx, &desk.Request{Drafts: &desk.DraftsRequest{}})
	}
}

func mayWaitAsDraft(r *kept.Record) bool {
	return len(r.Statement.Header.Authors) > 1 && (r.IsDraft() || r.Lost != 0)
}

// listOfKept returns the request for the part of the log in which the records should be.
func listOfKept(list []*kept.Record) *desk.InboxRequest {
	r := &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Since: list[0].Statement.Header.Issued}
	for _, x := range list {
		r.Kinds = append(r.Kinds, x.Statement.Header.Kind)
		r.Since = min(r.Since, x.Taken)
		r.Before = max(r.Before, x.Index+1)
	}
	slices.Sort(r.Kinds)
	r.Kinds = slices.Compact(r.Kinds)

	// A colleague may have released or resent these since, at any index.
	if slices.ContainsFunc(list, func(x *kept.Record) bool { return x.IsDraft() || x.Lost != 0 }) {
		r.Before = 0
	}
	return r
}

// Lost returns the statements and drafts of this desk that the nodes have lost, the oldest first.
// It forgets those whose receipts it sees. After an error, as when no node is current, the result
// holds what was found lost before, and there may be more.
func (s *Log) Lost(ctx context.Context) (lost []words.Lost, _ error) {
	list, damaged := s.keptRecords()
	if len(list) == 0 {
		return nil, damaged
	}
	err := s.compareKept(ctx, list)
	if err != nil {
		err = fmt.Errorf("it is not known whether our nodes still have what this desk gave them: %w", err)
	}

	for _, r := range list {
		if r.Lost == 0 {
			continue
		}
		st, h := r.Statement, &r.Statement.Header
		retracts := func(x *kept.Record) bool {
			other := &x.Statement.Header
			return other.Kind == hotline.KindRetract && other.Re != nil && *other.Re == st.ID
		}
		lost = append(lost, words.Lost{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence, Case: st.InCase(),
			To: r.Awaited(), Issued: h.Issued, Found: r.Lost, Draft: r.IsDraft(), Header: h,
			Retracted: slices.ContainsFunc(list, retracts)})
	}
	return lost, errors.Join(err, damaged)
}

// RepeatSuspensions suspends again the keys whose suspension by this desk the nodes have lost, and
// warns of that.
func (s *Log) RepeatSuspensions(ctx context.Context) {
	if !s.Offline() && s.Self.Has(hotline.Authority) {
		s.Warn(kept.RepeatSuspensions(ctx, s.Conn.Client, s.Settings.Home, s.Directory()))
	}
}

// errNotCurrent keeps a node that is behind, or has no leader, from raising or ending an alarm.
var errNotCurrent = errors.New("no node within reach is up to date")

// compareKept brings the records up to date, in memory and on disk.
func (s *Log) compareKept(ctx context.Context, list []*kept.Record) error {
	ctx = desk.TrackStale(ctx)
	logged, isWhole, err := s.scanForKept(ctx, list)
	var drafts []*hotline.Statement
	if err == nil && slices.ContainsFunc(list, mayWaitAsDraft) {
		drafts, err = s.WaitingStatements(ctx)
	}
	if err == nil && desk.StaleAnswer(ctx) != nil {
		err = errNotCurrent
	}
	if err != nil {
		return err
	}

	var missing []*kept.Record
	for _, r := range list {
		switch it := logged[r.Statement.ID]; {
		case it != nil:
			err = errors.Join(err, s.noteLogged(r, it))
		case waitsAmong(drafts, r):
			err = errors.Join(err, s.noteLost(r, 0))
		case r.Lost == 0 || !isWhole:
			missing = append(missing, r)
		}
	}
	if missing != nil {
		err = errors.Join(err, s.confirmMissing(ctx, missing))
	}
	return err
}

// scanForKept returns the items of the log that belong to records. isWhole is false if it stopped
// early, as when another party has sent very many statements of the same kinds.
func (s *Log) scanForKept(ctx context.Context, list []*kept.Record) (logged map[hotline.ID]*desk.InboxItem, isWhole bool, err error) {
	logged = map[hotline.ID]*desk.InboxItem{}
	for _, r := range list {
		logged[r.Statement.ID] = nil
	}
	wanted, room := len(list), hotline.MaxDeskInbox*(1+len(list)/(hotline.MaxDeskInbox/2))
	err = s.Conn.ScanLog(ctx, *listOfKept(list), func(it *desk.InboxItem) (bool, error) {
		if _, isKept := logged[it.ID]; isKept {
			logged[it.ID] = it
			wanted--
		}
		room--
		return wanted > 0 && room > 0, nil
	})
	return logged, room > 0, err
}

// WaitingStatements returns the drafts that can still be released, without verifying them. It
// returns none for a role that sees no drafts.
func (s *Log) WaitingStatements(ctx context.Context) (list []*hotline.Statement, err error) {
	seen := 0
	err = s.Conn.Client.Stream(ctx, &desk.Request{Drafts: &desk.DraftsRequest{}}, func(r *desk.Reply) error {
		if seen++; r.Draft == nil || seen > hotline.MaxDrafts {
			return fault.BadAnswer("no draft")
		}
		st, err := hotline.Parse(r.Draft.Raw)
		if err == nil && !(&history.Draft{Statement: st, Since: r.Draft.Since}).Expired(s.Time()) {
			list = append(list, st)
		}
		return nil
	})
	if hotline.CodeOf(err) == hotline.CodeDenied {
		return nil, nil
	}
	return list, err
}

// waitsAmong reports whether a record is a draft that waits, also as one that was written anew.
func waitsAmong(drafts []*hotline.Statement, r *kept.Record) bool {
	return slices.ContainsFunc(drafts, r.IsOutdatedBy)
}

// Fresh returns a context that ends with ctx, and whose requests get no answer that an act has
// kept.
func Fresh(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	fresh, cancel := context.WithTimeout(desk.TrackStale(context.Background()), timeout)
	stop := context.AfterFunc(ctx, cancel)
	return fresh, func() { stop(); cancel() }
}

// confirmMissing asks for each record by its id. Drafts come first: one that is released meanwhile
// is then found in the log.
func (s *Log) confirmMissing(ctx context.Context, missing []*kept.Record) (err error) {
	ctx, cancel := Fresh(ctx, confirmTimeout)
	defer cancel()
	var drafts []*hotline.Statement
	if slices.ContainsFunc(missing, func(r *kept.Record) bool { return len(r.Statement.Header.Authors) > 1 }) {
		if drafts, err = s.WaitingStatements(ctx); err != nil {
			return err
		}
	}

	_, err = ChangeEach(ctx, ReviewWorkers, missing, func(r *kept.Record) (bool, error) {
		if waitsAmong(drafts, r) {
			return true, nil
		}
		return true, s.confirmOne(ctx, r)
	})
	return err
}

func (s *Log) confirmOne(ctx context.Context, r *kept.Record) error {
	it, err := s.Logged(ctx, r.Statement.ID)
	switch {
	case hotline.CodeOf(err) == hotline.CodeDenied && !errors.Is(err, desk.ErrKeyRefused):
		return s.noteLost(r, 0) // the nodes have it, under a label that this key may not read
	case err != nil:
		return err
	case it != nil:
		return s.noteLogged(r, it)
	case !r.IsDraft() || r.Lost != 0:
		return s.noteLost(r, cmp.Or(r.Lost, s.Time()))
	}

	if !r.Before.IsZero() {
		if it, err = s.Logged(ctx, r.Before); err != nil {
			return err
		} else if it == nil {
			return s.noteLost(r, s.Time())
		}
	}
	withdrawn := *r
	withdrawn.Received = r.Statement.Header.To // nothing is awaited
	return s.Kept().Update(r, &withdrawn)
}

// Logged returns the item of a statement, or nil if a current node says that the log lacks it. ctx
// must come from [desk.TrackStale].
func (s *Log) Logged(ctx context.Context, id hotline.ID) (*desk.InboxItem, error) {
	v, _, err := s.Conn.Find(ctx, id.String())
	switch {
	case desk.StaleAnswer(ctx) != nil:
		return nil, errNotCurrent
	case fault.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return &v.Item, nil
}

// noteLogged records where the log has a statement, and who has received it. A rejection ends the
// wait too: the nodes raise an alarm for that.
func (s *Log) noteLogged(r *kept.Record, it *desk.InboxItem) error {
	listed := *r
	r.Index, r.Lost = it.Index, 0
	final := []desk.Stage{desk.StageReceived, desk.StageAcknowledged, desk.StageHanded, desk.StageRejected}
	for _, to := range it.Addressees {
		if slices.Contains(final, to.Stage) && !slices.Contains(r.Received, to.Party) {
			r.Received = append(r.Received, to.Party)
		}
	}
	if r.Index == listed.Index && listed.Lost == 0 && len(r.Received) == len(listed.Received) {
		return nil
	}
	return s.Kept().Update(&listed, r)
}

// noteLost records since when a record is lost; 0 means that it is not.
func (s *Log) noteLost(r *kept.Record, since hotline.Time) error {
	if r.Lost == since {
		return nil
	}
	r.Lost = since
	return s.Kept().Update(r, r)
}

// FindLost returns the record of something lost by a prefix of its id. It asks no node.
func (s *Log) FindLost(prefix string) (*kept.Record, error) {
	list, _ := s.keptRecords() // a damaged file must not hold up another statement
	list = slices.DeleteFunc(list, func(r *kept.Record) bool { return r.Lost == 0 })
	r, err := findByPrefix(list, prefix, "hotline status lists what is lost",
		func(r **kept.Record) string { return (*r).Statement.ID.String() })
	if err != nil {
		return nil, err
	}
	return *r, nil
}

// KeysOfKept returns the keys that may open the bodies of records: that of the officer's present
// key, and those of earlier ones. There are none for a role that reads no bodies.
func (s *Log) KeysOfKept(ctx context.Context) ([]home.SealingKey, error) {
	key, err := home.FetchKey(ctx, s.HomeKeys(), home.ForSubmitted)
	if key == nil {
		return nil, err
	}
	earlier, err := home.FetchEarlierKeys(ctx, s.HomeKeys(), home.ForSubmitted)
	return append(earlier, *key), err
}
