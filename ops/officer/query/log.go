// Package query sends the requests of the officer's side to our group, and reads its log. Start at
// [Log]. Each type uses those above it:
//
//   - [Connection] sends requests (connection.go), and fetches bodies (bodies.go).
//   - [Log] has the lookups that every part uses. Most other files add those of one subject.
//   - [Gatherer] fetches, as one value, all that the pure steps of a new statement need
//     (material.go, survey.go, circumstances.go).
//
// With [Needs], an act says beforehand what it will read, so that one round trip can fetch it all.
package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
)

// Log reads statements, cases, drafts and hits from our group, and verifies them. Only
// [Log.RepeatSuspensions] changes anything there.
type Log struct {
	home.Profile
	Conn *Connection
	Warn func(error) // reports a problem that does not stop the operation, and ignores nil
	// Register is shared by the list of open business and the reviews. It may be nil.
	Register *Register
}

// Read finds a statement and opens its body. The body is nil where the group did not show it.
func (s *Log) Read(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, hotline.Body, error) {
	v, st, err := s.Conn.Find(ctx, id)
	if err != nil {
		return nil, nil, nil, err
	}
	body, err := s.openBody(ctx, v, st)
	return v, st, body, err
}

func (s *Log) openBody(ctx context.Context, v *desk.ShowView, st *hotline.Statement) (hotline.Body, error) {
	body, err := history.OpenBody(st, v.Body, v.Blind)
	history.CacheVotingOptions(st, body)
	if _, ok := body.(*hotline.Position); ok && st.Header.Re != nil && history.CachedVotingOptions(st.Header.Re) == nil {
		if of, asked, err := s.Conn.Find(ctx, st.Header.Re.String()); err == nil {
			// If the question cannot be opened, the position is shown with only the option's
			// number.
			asks, _ := history.OpenBody(asked, of.Body, of.Blind)
			history.CacheVotingOptions(asked, asks)
		}
	}
	return body, err
}

// FindNamed finds a statement by an id that an officer has typed. That may be the id of a case
// whose first statement we do not hold, such as the detection behind another state's warning. It
// then finds the statement that names the case.
func (s *Log) FindNamed(ctx context.Context, name string) (*desk.ShowView, *hotline.Statement, error) {
	id := form.StripPartyPrefix(name)
	v, st, err := s.Conn.Find(ctx, id)
	if hotline.CodeOf(err) != hotline.CodeNotFound {
		return v, st, err
	}
	newest, failed := s.newestInCase(ctx, id)
	if newest == nil {
		return nil, nil, cmp.Or(failed, err)
	}
	c, err := s.History(ctx, *newest.InCase())
	if err != nil {
		return nil, nil, err
	}
	return s.Conn.Find(ctx, cmp.Or(c.File.Subject(), &casefile.Statement{ID: newest.ID}).ID.String())
}

// ReadNamed is like Read, but finds the statement as FindNamed does.
func (s *Log) ReadNamed(ctx context.Context, name string) (*desk.ShowView, *hotline.Statement, hotline.Body, error) {
	v, st, err := s.FindNamed(ctx, name)
	if err != nil {
		return nil, nil, nil, err
	}
	body, err := s.openBody(ctx, v, st)
	return v, st, body, err
}

// FindCase finds a case by the id of any of its statements, or by PARTY/ID, and returns that
// statement too. A case has the id of its detection, which only the detecting party holds; other
// parties get the newest statement of the case instead.
func (s *Log) FindCase(ctx context.Context, name string) (*hotline.Statement, *hotline.CaseID, error) {
	id := form.StripPartyPrefix(name)
	_, st, err := s.Conn.Find(ctx, id)
	if hotline.CodeOf(err) == hotline.CodeNotFound {
		if newest, failed := s.newestInCase(ctx, id); newest != nil || failed != nil {
			st, err = newest, failed
		}
	}
	if err != nil {
		return nil, nil, err
	}
	in := st.InCase()
	if in == nil {
		return nil, nil, fault.Say(hotline.CodeCase, "hotline inbox --kind detection,alert lists statements of cases",
			"no-case", "kind", st.Header.Kind, "id", st.ID.Short())
	}
	return st, in, nil
}

// newestInCase returns the newest statement of the one case whose id begins with caseIDPrefix, or
// nil.
func (s *Log) newestInCase(ctx context.Context, caseIDPrefix string) (*hotline.Statement, error) {
	var newest desk.InboxItem
	err := s.Conn.ScanLog(ctx, desk.InboxRequest{Kinds: KindsAllowedInCase(), InCases: true},
		func(it *desk.InboxItem) (more bool, err error) {
			switch {
			case it.Case == nil || !strings.HasPrefix(it.Case.ID.String(), caseIDPrefix):
			case newest.Case == nil:
				newest = *it
			case newest.Case.ID != it.Case.ID:
				return false, hotline.Refuse(hotline.CodeReference,
					"several cases' ids begin with %s; give more digits", caseIDPrefix)
			}
			// Stop at the first match of a full id. A prefix needs a further search, to detect
			// ambiguity.
			return newest.Case == nil || len(caseIDPrefix) < 2*len(hotline.ID{}), nil
		})
	if err != nil || newest.Case == nil {
		return nil, err
	}
	_, st, err := s.Conn.Find(ctx, newest.ID.String())
	return st, err
}

// Hits returns the sensor hits that wait for an operator, oldest first, and the number of hits that
// the queue has lost.
func (s *Log) Hits(ctx context.Context) (list []hotline.Hit, lost uint64, err error) {
	seen := 0
	err = s.Conn.Client.Stream(ctx, &desk.Request{Triage: &desk.TriageRequest{}}, func(r *desk.Reply) error {
		if r.Triage == nil || seen+len(r.Triage.Hits) > hotline.MaxTriage {
			return fault.BadAnswer("no triage queue")
		}
		seen += len(r.Triage.Hits)
		for i := range r.Triage.Hits {
			if err := r.Triage.Hits[i].Validate(); err != nil {
				s.Warn(fmt.Errorf("hit %s is left out: %w", prose.OneLine(prose.Cut(r.Triage.Hits[i].Key, 12)), err))
			} else {
				list = append(list, r.Triage.Hits[i])
			}
		}
		lost = r.Triage.Lost
		return nil
	})
	tightenTLPByAddress(list)
	return list, lost, err
}

// Hit finds a sensor hit in the triage queue by a prefix of its key.
func (s *Log) Hit(ctx context.Context, prefix string) (*hotline.Hit, error) {
	if len(prefix) < hotline.MinIDDigits || !form.IsLowerHex(prefix) {
		return nil, fault.WithHint(fault.SayWrong("", "no-key", "answer", prefix, "least", hotline.MinIDDigits),
			"hotline triage lists the keys")
	}
	list, _, err := s.Hits(ctx)
	if err != nil {
		return nil, err
	}
	return findByPrefix(list, prefix, "hotline triage lists the keys that wait",
		func(h *hotline.Hit) string { return h.Key })
}

// findByPrefix returns the single element whose key starts with prefix. errorHint goes into the
// error if there is none or several.
func findByPrefix[E any](list []E, prefix, errorHint string, key func(*E) string) (*E, error) {
	var found *E
	for i := range list {
		if !strings.HasPrefix(key(&list[i]), prefix) {
			continue
		}
		if found != nil {
			return nil, fault.Say(hotline.CodeReference, errorHint, "several-keys", "id", prefix)
		}
		found = &list[i]
	}
	if found == nil {
		return nil, fault.Say(hotline.CodeNotFound, errorHint, "no-such-key", "id", prefix)
	}
	return found, nil
}

// History fetches a case and returns its history. It has no entries if our log has none.
func (s *Log) History(ctx context.Context, id hotline.CaseID) (*history.Case, error) {
	entries, err := s.Conn.FetchCase(ctx, id, s.Party())
	if err != nil {
		return nil, err
	}
	return history.New(id, s.Party(), entries), nil
}

// CaseOf returns the history of a new statement's case. Both id and hit may be nil.
func (s *Log) CaseOf(ctx context.Context, id *hotline.CaseID, hit *hotline.Hit) (*history.Case, error) {
	if id == nil {
		return history.OfHit(s.Party(), hit), nil
	}
	c, err := s.History(ctx, *id)
	if fault.IsSingleStatementError(err) {
		// A warning without the earlier rows is better than none. The check says what it lacked.
		return history.Unread(*id, s.Party()), nil
	}
	return c, err
}

// Entry is like Read, but a faulty body is only left out: such a statement can still be answered.
func (s *Log) Entry(ctx context.Context, id string) (*history.Entry, error) {
	v, st, body, err := s.Read(ctx, id)
	if st == nil {
		return nil, err
	}
	return newEntry(v, st, body), nil
}

func newEntry(v *desk.ShowView, st *hotline.Statement, body hotline.Body) *history.Entry {
	return &history.Entry{InboxItem: v.Item, Statement: st, Record: v, Body: body}
}

// AdvisoryTimeout limits an advisory check, so that a slow node cannot hold up a warning.
const AdvisoryTimeout = 3 * time.Second

// Expect asks the group for all that n names, without waiting for the answers. It does nothing
// unless ctx belongs to a [desk.Act].
func (s *Log) Expect(ctx context.Context, n Needs) {
	requests := requestsFor(n, s.Time())
	if n.Notices {
		requests = append(requests, &desk.Request{Inbox: new(s.firstPage())}, otherCasesRequest(s.Time()))
	}
	s.Conn.Client.Expect(ctx, requests...)
	if n.Attention {
		s.ExpectKept(ctx)
	}
}

// ExpectListed asks for the statements that MarkRetracted and AddTitles read for a list.
func (s *Log) ExpectListed(ctx context.Context, items []*desk.InboxItem) {
	var n Needs
	for _, it := range items {
		if it.Direction == desk.Received && form.MayBeRetracted(it) ||
			s.Convention().Suite >= hotline.Suite3 && it.Code == "" && MayHaveTitle(it.Kind) {
			n.Statements = append(n.Statements, it.ID.String())
		}
	}
	s.Expect(ctx, n)
}

// MayHaveTitle reports whether the body of this kind of statement can hold a title.
func MayHaveTitle(k hotline.Kind) bool {
	f := form.Of(k)
	return k == hotline.KindAutomaticAlert ||
		f != nil && slices.ContainsFunc(f.Fields(), func(x form.Field) bool { return x.Name == schema.Title })
}

// maxAcknowledgementsSearched limits the search for a colleague's acknowledgement, which is among
// the newest when two officers race.
const maxAcknowledgementsSearched = hotline.MaxDeskInbox

// NameWhoHasIt explains why a statement needs no acknowledgement: it returns a failure that names
// the colleague who was faster. If refusal has another cause, or no such colleague is found, it
// returns refusal. in is the statement's case, or nil.
func (s *Log) NameWhoHasIt(ctx context.Context, id hotline.ID, in *hotline.CaseID, refusal error) error {
	if refusal == nil || fault.Explain(refusal).Code != string(hotline.CodeNotOwed) {
		return refusal
	}
	var found desk.InboxItem
	seen := 0
	err := s.Conn.ScanLog(ctx, desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindAcknowledgement}, Case: in},
		func(it *desk.InboxItem) (bool, error) {
			if it.Kind == hotline.KindAcknowledgement && it.From == s.Party() && it.Re != nil && *it.Re == id &&
				(it.Seats == 0 || s.Self.Among(it.Seats) != 0) {
				found = *it
			}
			seen++
			return found.ID.IsZero() && seen < maxAcknowledgementsSearched, nil
		})
	if err != nil || found.ID.IsZero() {
		return refusal
	}
	_, ack, err := s.Conn.Find(ctx, found.ID.String())
	if err != nil {
		return refusal
	}
	next := "nothing more is to be done"
	if s.Offline() {
		next = fault.Explain(refusal).Next
	}
	return fault.WithCause(fault.Say(hotline.CodeNotOwed, next, "acknowledged-by", "officer", s.OfficerName(s.Party(), ack.Header.Authors[0]),
		"time", found.Time.Std().Format("2006-01-02 15:04:05 UTC")), refusal)
}

// clockMargin allows for an author's clock that was ahead of ours.
const clockMargin = hotline.Time(time.Hour / time.Millisecond)

// MarkRetracted sets Retracted in each item that its author has retracted. It searches the log,
// because the ledger forgets settled cases. After an error, marks may be missing.
func (s *Log) MarkRetracted(ctx context.Context, items ...*desk.InboxItem) error {
	s.ExpectListed(ctx, items)
	alone := len(items) == 1
	items = slices.DeleteFunc(slices.Clone(items), func(it *desk.InboxItem) bool { return !form.MayBeRetracted(it) })
	if len(items) == 0 {
		return nil
	}
	since := items[0].Time
	for _, it := range items {
		since = min(since, it.Time)
	}
	request := desk.InboxRequest{Kinds: casefile.KindsFor()}
	if alone {
		request.Case = items[0].Case // which the act may have fetched
	} else {
		// This reaches far enough back unless a statement was on its way for over an hour.
		request.Since = max(0, since-2*clockMargin)
		s.Conn.Client.Expect(ctx, GatherRequest(request, 0, uint64(len(items))))
	}
	for _, it := range items {
		if it.Direction != desk.Received {
			continue
		}
		// A retraction can overtake its statement, but is signed after it.
		if _, st, err := s.Conn.Find(ctx, it.ID.String()); err == nil {
			since = min(since, st.Header.Issued)
		} else if !fault.IsSingleStatementError(err) {
			return err
		}
	}
	since = max(0, since-clockMargin)
	request.Since = since
	seen := 0
	err := s.Conn.ScanLog(ctx, request, func(by *desk.InboxItem) (bool, error) {
		if seen++; seen == SearchDepth {
			return false, fault.Say(hotline.CodeTooLarge, "hotline send text asks the author whether it still holds",
				"retraction-unsearched", "most", SearchDepth)
		}
		found := history.FilesOf(*by)
		for _, it := range items {
			if !found.Retracted(*it) {
				continue
			}
			it.Retracted = &desk.Retraction{ID: by.ID, Issued: by.Time}
			_, st, err := s.Conn.Find(ctx, by.ID.String())
			if err == nil {
				it.Retracted.Issued, it.Retracted.Reason = st.Header.Issued, st.Header.Reason
			} else if !fault.IsSingleStatementError(err) { // a reader may not open a stricter retraction
				return false, err
			}
		}
		return by.Time >= since, nil
	})
	if err != nil {
		return err
	}
	return markCorrected(ctx, s, items)
}

// maxCorrectedCases limits the cases that are read to tell corrections from retractions in a list.
const maxCorrectedCases = 8

// markCorrected finds the retracted statements that a correction has only replaced.
func markCorrected(ctx context.Context, s *Log, items []*desk.InboxItem) error {
	files := history.Files{}
	for _, it := range items {
		isCorrectable := casefile.IsReport(it.Kind) || slices.Contains(casefile.SaidAnew, it.Kind)
		if it.Retracted == nil || it.Case == nil || !isCorrectable {
			continue
		}
		if files[*it.Case] == nil && len(files) < maxCorrectedCases {
			c, err := s.History(ctx, *it.Case)
			if err != nil {
				return err
			}
			files[*it.Case] = c.File
		}
		if f := files[*it.Case]; f != nil && f.CorrectedBy(it.ID) != nil {
			it.Retracted.Corrected = true
			it.Retracted.Wrong = prose.AllWrongIn(f, f.Find(it.ID))
		}
	}
	return nil
}

const staleHint = "tell a technician: hotline ready names the cause; hotline card has the numbers to call meanwhile"

// CheckCurrent returns a failure with CodeNotLeader if a request made with ctx got a stale answer.
// The failure says how old that was. ctx must come from desk.TrackStale.
func CheckCurrent(ctx context.Context) error {
	s := desk.StaleAnswer(ctx)
	switch {
	case s == nil:
		return nil
	case s.AsOf == 0:
		return fault.Say(hotline.CodeNotLeader, staleHint, "stale-empty", "node", prose.OneLine(s.Node))
	}
	minutes := s.Age/uint64(time.Minute.Milliseconds()) + 1
	return fault.Say(hotline.CodeNotLeader, staleHint, "stale", "node", prose.OneLine(s.Node), "time", prose.Clock(s.AsOf),
		"minutes", minutes)
}

// DoubtIfStale returns err, unless it says that something does not exist or does not wait, and
// rests on a stale answer. It then returns the failure of CheckCurrent.
func DoubtIfStale(ctx context.Context, err error) error {
	if stale := CheckCurrent(ctx); err != nil && stale != nil {
		switch hotline.Code(fault.Explain(err).Code) {
		case hotline.CodeNotOwed, hotline.CodeNotFound:
			return stale
		}
	}
	return err
}
