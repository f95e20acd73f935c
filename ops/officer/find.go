package officer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/strict"
)

// ask sends a request to the group and returns the part of the reply that pick names.
func ask[V any](ctx context.Context, s *Session, req *desk.Request, pick func(*desk.Reply) *V) (*V, error) {
	r, err := s.Client.Do(ctx, req)
	if err != nil {
		return nil, tooOld(err)
	}
	v := pick(r)
	if v == nil {
		return nil, fmt.Errorf("%w: the reply holds no %T", desk.ErrAnswer, v)
	}
	return v, nil
}

// Status returns the state of the group, its lines and its duties.
func (s *Session) Status(ctx context.Context) (*desk.StatusView, error) {
	return ask(ctx, s, &desk.Request{Status: &desk.StatusRequest{}},
		func(r *desk.Reply) *desk.StatusView { return r.Status })
}

// minDrift is the least difference between two clocks that counts. A slow network delays an answer
// for less.
const minDrift = 10_000

// Drift returns the time by which this machine's clock is behind that of the node that gave a
// status. Deadlines run by the clocks of the group.
func (s *Session) Drift(v *desk.StatusView) hotline.Time {
	if d := v.Clock - s.Time(); v.Clock != 0 && max(d, -d) >= minDrift {
		return d
	}
	return 0
}

// Ladder returns the escalation ladder in force.
func (s *Session) Ladder(ctx context.Context) (*hotline.Ladder, error) { return s.LadderOf(ctx, 0) }

// LadderOf gets the ladder in force for a seat, or for the party as a whole.
func (s *Session) LadderOf(ctx context.Context, seat hotline.Seats) (*hotline.Ladder, error) {
	return ask(ctx, s, &desk.Request{Ladder: &desk.LadderRequest{Seat: seat}},
		func(r *desk.Reply) *hotline.Ladder { return r.Ladder })
}

// LogProof returns the proof that a statement stands in the own log. The caller verifies the proof.
func (s *Session) LogProof(ctx context.Context, id string) (*desk.ProofView, error) {
	return ask(ctx, s, &desk.Request{Proof: &desk.ProofRequest{ID: id}},
		func(r *desk.Reply) *desk.ProofView { return r.Proof })
}

// Inbox returns at most limit statements before an entry of the log, the newest first; before 0
// means the end of the log.
func (s *Session) Inbox(ctx context.Context, limit, before uint64) (*desk.InboxView, error) {
	return s.inbox(ctx, &desk.InboxRequest{Limit: limit, Before: before})
}

func (s *Session) inbox(ctx context.Context, r *desk.InboxRequest) (*desk.InboxView, error) {
	v, err := ask(ctx, s, &desk.Request{Inbox: r}, func(r *desk.Reply) *desk.InboxView { return r.Inbox })
	if err != nil && (r.NoLineTests || r.InCases) && Explain(err).Code == string(hotline.CodeVersion) {
		r.NoLineTests, r.InCases = false, false // an older node sends more, and the caller chooses
		return s.inbox(ctx, r)
	}
	if err == nil && uint64(len(v.Items)) > r.Limit {
		return nil, fmt.Errorf("%w: %d statements instead of %d", desk.ErrAnswer, len(v.Items), r.Limit)
	}
	return v, err
}

// searchDepth bounds the statements that one search reads.
const searchDepth = 100_000

// Search calls visit for the newest statements of the log, the newest first, until visit returns
// false.
func (s *Session) Search(ctx context.Context, visit func(*desk.InboxItem) (more bool, err error)) error {
	return s.search(ctx, desk.InboxRequest{}, visit)
}

// search is Search among the statements that a request chooses. The group may add others: nodes of
// a release without suite 2 cannot choose.
func (s *Session) search(ctx context.Context, r desk.InboxRequest,
	visit func(*desk.InboxItem) (more bool, err error)) error {
	r.Limit = cmp.Or(r.Limit, hotline.MaxDeskInbox) // of the first answer
	for seen := 0; seen < searchDepth; {
		v, err := s.inbox(ctx, &r)
		chooses := r.Kinds != nil || r.Since != 0
		if err != nil && chooses && Explain(err).Code == string(hotline.CodeVersion) {
			r.Kinds, r.Since = nil, 0
			continue
		}
		if err != nil {
			return err
		}
		next := v.Before
		for i := range v.Items {
			if more, err := visit(&v.Items[i]); err != nil || !more {
				return err
			}
			next = cmp.Or(v.Before, v.Items[i].Index)
		}
		if seen += len(v.Items); !v.More || next == 0 || r.Before != 0 && next >= r.Before {
			return nil
		}
		r.Before, r.Limit = next, hotline.MaxDeskInbox
	}
	s.warn(fmt.Errorf("the search ended after %d statements: hotline inbox --before %d lists older ones",
		searchDepth, r.Before))
	return nil
}

// Waiting returns the received statements that wait for an acknowledgement, in the order of
// WaitingIn.
func (s *Session) Waiting(ctx context.Context) ([]desk.DutyView, error) {
	v, err := s.Status(ctx)
	if err != nil {
		return nil, err
	}
	return s.WaitingIn(v), nil
}

// WaitingIn returns the duties to acknowledge a received statement, one for each statement: first
// those of this officer's seat, each part with the most urgent first. The seat of a duty holds all
// seats that still have to answer.
func (s *Session) WaitingIn(v *desk.StatusView) []desk.DutyView {
	var list []desk.DutyView
	for _, d := range v.Waiting() {
		if i := slices.IndexFunc(list, func(x desk.DutyView) bool {
			return x.Subject == d.Subject && x.Peer == d.Peer
		}); i >= 0 {
			list[i].Seat |= d.Seat
		} else {
			list = append(list, d)
		}
	}
	s.OwnSeatFirst(list)
	return list
}

// OwnSeatFirst puts the acknowledgements that a seat of other officers owes behind all other
// duties.
func (s *Session) OwnSeatFirst(list []desk.DutyView) {
	slices.SortStableFunc(list, func(a, b desk.DutyView) int { return cmp.Compare(s.OthersOwe(&a), s.OthersOwe(&b)) })
}

// OthersOwe returns 1 for an acknowledgement that a seat of other officers owes, else 0.
func (s *Session) OthersOwe(d *desk.DutyView) int {
	if d.Class == hotline.DutyAcknowledge && d.Seat != 0 && s.Self.Among(d.Seat) == 0 {
		return 1
	}
	return 0
}

// UrgentFirst returns statements in another order: first those that wait for an acknowledgement,
// the most urgent first, then the rest. At most limit waiting statements are added that the list
// lacks.
func (s *Session) UrgentFirst(ctx context.Context, list []desk.InboxItem, limit uint64) ([]desk.InboxItem, error) {
	open, err := s.Waiting(ctx)
	if err != nil {
		return nil, err
	}
	return s.putFirst(ctx, open, list, limit)
}

// putFirst puts the statements of open duties before the rest of a list, and adds at most limit.
func (s *Session) putFirst(ctx context.Context, open []desk.DutyView, list []desk.InboxItem,
	limit uint64) ([]desk.InboxItem, error) {
	var first []desk.InboxItem
	rest := slices.Clone(list)
	for i := range open {
		if n := slices.IndexFunc(rest, func(it desk.InboxItem) bool { return it.ID == open[i].Subject }); n >= 0 {
			first = append(first, rest[n])
			rest = slices.Delete(rest, n, n+1)
			continue
		}
		if limit == 0 {
			continue
		}
		limit--
		v, _, err := s.Find(ctx, open[i].Subject.String())
		switch {
		case err == nil:
			first = append(first, v.Item)
		case concernsOne(err):
			first = append(first, waitingItem(&open[i]))
		default:
			return nil, err
		}
	}
	return append(first, rest...), nil
}

// waitingItem returns all that the duty to acknowledge a statement tells of the statement.
func waitingItem(d *desk.DutyView) desk.InboxItem {
	return desk.InboxItem{Time: d.Opened, ID: d.Subject, From: d.Peer, Case: d.Case, Precedence: d.Precedence,
		Status: d.Status, Direction: desk.Received,
		Ack: &desk.AckView{Deadline: d.Deadline, Overdue: d.Overdue, Seats: d.Seat}}
}

// Find gets a statement by its id or a unique beginning of the id, and checks that the node sent
// this statement. The id of an assessment that only an automatic alert carries finds the alert.
func (s *Session) Find(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, error) {
	if err := CheckID(id); err != nil {
		return nil, nil, err
	}
	v, err := ask(ctx, s, &desk.Request{Show: &desk.ShowRequest{ID: id}},
		func(r *desk.Reply) *desk.ShowView { return r.Show })
	if err != nil {
		return nil, nil, err
	}
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", desk.ErrAnswer, err)
	}
	if !HasID(st, id) || st.ID != v.Item.ID {
		return nil, nil, fmt.Errorf("%w: asked for %s, got %s", desk.ErrAnswer, id, st.ID)
	}
	return v, st, nil
}

// Read finds a statement and opens its body. The body is nil where the group did not show it.
func (s *Session) Read(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, hotline.Body, error) {
	v, st, err := s.Find(ctx, id)
	if err != nil {
		return nil, nil, nil, err
	}
	body, err := OpenBody(st, v.Body, v.Blind)
	options.learn(st, body)
	if _, ok := body.(*hotline.Position); ok && st.Header.Re != nil && options.of(st.Header.Re) == nil {
		if of, asked, err := s.Find(ctx, st.Header.Re.String()); err == nil {
			// else the position shows the number of its option alone
			asks, _ := OpenBody(asked, of.Body, of.Blind)
			options.learn(asked, asks)
		}
	}
	return v, st, body, err
}

// FindCase finds a case by the id of any of its statements, or by PARTY/ID. It returns the named
// statement and the case. The detection that gives a case its id stays in the log of its party:
// elsewhere the newest statement of the case stands for the detection.
func (s *Session) FindCase(ctx context.Context, name string) (*hotline.Statement, *hotline.CaseID, error) {
	id := statementOf(name)
	_, st, err := s.Find(ctx, id)
	if hotline.CodeOf(err) == hotline.CodeNotFound && len(id) == 2*len(hotline.ID{}) {
		// a shorter id could begin several cases
		missing := err
		err = s.search(ctx, desk.InboxRequest{Kinds: caseKinds(), InCases: true},
			func(it *desk.InboxItem) (more bool, err error) {
				if it.Case == nil || it.Case.ID.String() != id {
					return true, nil
				}
				_, st, err = s.Find(ctx, it.ID.String())
				return false, err
			})
		if st == nil && err == nil {
			err = missing
		}
	}
	if err != nil {
		return nil, nil, err
	}
	in := st.InCase()
	if in == nil {
		return nil, nil, Say(hotline.CodeCase, "hotline inbox --kind detection,alert lists statements of cases",
			"no-case", "kind", st.Header.Kind, "id", st.ID.Short())
	}
	return st, in, nil
}

// Hits returns the sensor hits that wait for an operator, oldest first, and the number of hits that
// the queue has lost.
func (s *Session) Hits(ctx context.Context) (list []hotline.Hit, lost uint64, err error) {
	seen := 0
	err = s.Client.Stream(ctx, &desk.Request{Triage: &desk.TriageRequest{}}, func(r *desk.Reply) error {
		if r.Triage == nil || seen+len(r.Triage.Hits) > hotline.MaxTriage {
			return fmt.Errorf("%w: no triage queue", desk.ErrAnswer)
		}
		seen += len(r.Triage.Hits)
		for i := range r.Triage.Hits {
			if err := r.Triage.Hits[i].Validate(); err != nil {
				s.warn(fmt.Errorf("hit %s is left out: %w", OneLine(Cut(r.Triage.Hits[i].Key, 12)), err))
			} else {
				list = append(list, r.Triage.Hits[i])
			}
		}
		lost = r.Triage.Lost
		return nil
	})
	relabel(list)
	return list, lost, err
}

// Hit finds a waiting hit by the beginning of its key.
func (s *Session) Hit(ctx context.Context, prefix string) (*hotline.Hit, error) {
	if len(prefix) < hotline.MinIDDigits || !lowerHex(prefix) {
		return nil, follow(SayWrong("", "no-key", "answer", prefix, "least", hotline.MinIDDigits),
			"hotline triage lists the keys")
	}
	list, _, err := s.Hits(ctx)
	if err != nil {
		return nil, err
	}
	return only(list, prefix, "hotline triage lists the keys that wait", func(h *hotline.Hit) string { return h.Key })
}

// only returns the one element with a key that begins with prefix. next is the move after a
// refusal.
func only[E any](list []E, prefix, next string, key func(*E) string) (*E, error) {
	var found *E
	for i := range list {
		if !strings.HasPrefix(key(&list[i]), prefix) {
			continue
		}
		if found != nil {
			return nil, Say(hotline.CodeReference, next, "several-keys", "id", prefix)
		}
		found = &list[i]
	}
	if found == nil {
		return nil, Say(hotline.CodeNotFound, next, "no-such-key", "id", prefix)
	}
	return found, nil
}

func lowerHex(s string) bool { return strings.Trim(s, "0123456789abcdef") == "" }

// statementOf returns the id in PARTY/ID, or name itself.
func statementOf(name string) string {
	if _, id, ok := strings.Cut(name, "/"); ok {
		return id
	}
	return name
}

// PlainID returns an id, or a case as PARTY/ID, without blanks and without the dots of a shortened
// id, with small digits.
func PlainID(text string) string {
	s := strings.ReplaceAll(strict.Bare(text), " ", "")
	s = strings.TrimRight(s, "….")
	party, id, ok := strings.Cut(s, "/")
	if !ok {
		return strings.ToLower(s)
	}
	return strict.Party(party) + "/" + strings.ToLower(id)
}

// CheckID refuses a text that is neither an id, nor a long enough beginning of one, nor PARTY/ID.
func CheckID(text string) error {
	id := statementOf(text)
	if n := len(id); n < hotline.MinIDDigits || n > 2*len(hotline.ID{}) || !lowerHex(id) {
		return follow(SayWrong("", "no-id", "answer", id, "least", hotline.MinIDDigits, "most", 2*len(hotline.ID{})),
			"hotline inbox lists the ids")
	}
	return nil
}

// HasID reports whether the id of a statement, or of the assessment that the statement carries,
// begins with these digits.
func HasID(st *hotline.Statement, digits string) bool {
	in := st.Carried()
	return strings.HasPrefix(st.ID.String(), digits) || in != nil && strings.HasPrefix(in.ID.String(), digits)
}
