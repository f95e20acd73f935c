package network

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/ceremony"
)

// Officer is one officer of a party with key and documents, as on their own machine. Every act goes
// through the desk protocol to any node of the officer's group.
type Officer struct {
	Name  string // the officer's role name, such as XA-L1
	Role  hotline.Role
	Party *Party
	Home  string // the directory to pass to hotline --home

	furtherRoles []hotline.Role
	key          *keys.Private
	documents    *ceremony.Documents
	nodes        []desk.Node

	mu     sync.Mutex // guards client
	client *desk.Client
}

// DeskClient returns the connection to the group, opened on first use. If its node ends,
// desk.Client connects to another.
func DeskClient(ctx context.Context, o *Officer) (*desk.Client, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.client != nil {
		return o.client, nil
	}
	c, err := desk.Connect(ctx, o.key, o.nodes)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	o.client = c
	return c, nil
}

// CloneConnectedTo returns the same officer with a connection to these nodes alone. The caller must
// close it.
func CloneConnectedTo(o *Officer, nodes ...*Node) *Officer {
	only := &Officer{Name: o.Name, Role: o.Role, Party: o.Party, Home: o.Home, key: o.key, documents: o.documents}
	for _, d := range o.nodes {
		if slices.ContainsFunc(nodes, func(n *Node) bool { return n.Name == d.Name }) {
			only.nodes = append(only.nodes, d)
		}
	}
	return only
}

// Disconnect closes the officer's connection. The next request opens another.
func Disconnect(o *Officer) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.client != nil {
		o.client.Close()
		o.client = nil
	}
}

// Node returns the name of the node that answered last, "" before the first request.
func (o *Officer) Node() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.client == nil {
		return ""
	}
	return o.client.Node()
}

// Ask sends a request with one reply to the group.
func (o *Officer) Ask(ctx context.Context, r *desk.Request) (*desk.Reply, error) {
	c, err := DeskClient(ctx, o)
	if err != nil {
		return nil, err
	}
	reply, err := c.Do(ctx, r)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	return reply, nil
}

// Stream sends a request with many replies to the group.
func (o *Officer) Stream(ctx context.Context, r *desk.Request, fn func(*desk.Reply) error) error {
	c, err := DeskClient(ctx, o)
	if err != nil {
		return err
	}
	if err := c.Stream(ctx, r, fn); err != nil {
		return fmt.Errorf("%s: %w", o.Name, err)
	}
	return nil
}

// Status returns the state of the group.
func (o *Officer) Status(ctx context.Context) (*desk.StatusView, error) {
	r, err := o.Ask(ctx, &desk.Request{Status: &desk.StatusRequest{}})
	if err != nil {
		return nil, err
	}
	if r.Status == nil {
		return nil, fmt.Errorf("%s: %w: no status", o.Name, desk.ErrAnswer)
	}
	return r.Status, nil
}

// Show returns one statement, and checks its id.
func (o *Officer) Show(ctx context.Context, id hotline.ID) (*desk.ShowView, *hotline.Statement, error) {
	r, err := o.Ask(ctx, &desk.Request{Show: &desk.ShowRequest{ID: id.String()}})
	if err != nil {
		return nil, nil, err
	}
	if r.Show == nil {
		return nil, nil, fmt.Errorf("%s: %w: no statement", o.Name, desk.ErrAnswer)
	}
	st, err := hotline.Parse(r.Show.Raw)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	if st.ID != id {
		return nil, nil, fmt.Errorf("%s: %w: asked for %s, got %s", o.Name, desk.ErrAnswer, id.Short(), st.ID.Short())
	}
	return r.Show, st, nil
}

// Letter is the content of a statement that an officer is about to sign. The rest of the header is
// derived from the author and the time.
type Letter struct {
	Kind       hotline.Kind
	Precedence hotline.Precedence
	To         []hotline.Party
	Case       *hotline.CaseID
	Re         *hotline.ID
	Detected   hotline.Time
	Assessed   hotline.Time
	Verdict    hotline.Verdict
	Answers    []bool // answers to the decision questions of an assessment
	Notify     []hotline.Party
	With       *Officer // the second signer; nil if there is none
	Body       hotline.Body

	Disposition hotline.Disposition
	Issued      hotline.Time // time of issue; 0 means now
	TLP         hotline.TLP  // 0 means AMBER
	Reason      hotline.Code
	Requests    []hotline.Request
	Outcomes    []hotline.Outcome
	Confirms    hotline.Confirmation
}

// Sign makes the ACTUAL statement of a letter, seals its body to every reader, and signs it. With a
// second signer the result is a draft.
func (o *Officer) Sign(l Letter) (*hotline.Statement, error) {
	at := cmp.Or(l.Issued, Now())
	convention, directory := o.documents.Convention(), o.documents.Directory(o.Party.Code)
	h := hotline.Header{Kind: l.Kind, Status: hotline.Actual, Precedence: l.Precedence,
		TLP: cmp.Or(l.TLP, hotline.TLPAmber), From: o.Party.Code, To: l.To,
		Authors: []keys.ID{o.key.Public().ID()}, Convention: convention.ID, ConventionVersion: convention.Version,
		Directory: directory.Number,
		Case:      l.Case, Re: l.Re, Issued: at, Detected: l.Detected, Assessed: l.Assessed, Verdict: l.Verdict,
		Notify: l.Notify, Answers: l.Answers,
		Disposition: l.Disposition, Reason: l.Reason, Requests: l.Requests, Outcomes: l.Outcomes,
		Confirms: l.Confirms}
	if l.With != nil {
		h.Authors = append(h.Authors, l.With.key.Public().ID())
	}
	if err := l.Body.Validate(); err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	payload, err := hotline.Marshal(l.Body)
	if err == nil && l.Kind.Rules().Sealed {
		payload, err = o.sealBody(&h, payload)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	raw, err := hotline.Sign(h, payload, o.key)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	return hotline.Parse(raw)
}

func (o *Officer) sealBody(h *hotline.Header, body []byte) ([]byte, error) {
	readers := append([]hotline.Party{h.From}, h.To...)
	readers = append(readers, h.Notify...)
	slices.Sort(readers[1:])
	var to []seal.Recipient
	for _, p := range slices.Compact(readers) {
		directory := o.documents.Directory(p)
		if directory == nil {
			return nil, hotline.Refuse(hotline.CodeWrongAddressee, "there is no directory of %s", p)
		}
		to = append(to, seal.Recipient{Party: string(p), Key: directory.Sealing})
	}
	payload, commitment, err := seal.SealBody(body, hotline.BodyContext(h.Convention, h.From, h.Status), to)
	h.Commitment = commitment
	return payload, err
}

// Submit submits a statement that every author has signed. adopts is the key of the sensor hit that
// a detection takes over, or "".
func (o *Officer) Submit(ctx context.Context, st *hotline.Statement, adopts string) (*desk.SubmitView, error) {
	r, err := o.Ask(ctx, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw, Adopts: adopts}})
	if err != nil {
		return nil, fmt.Errorf("submit %s: %w", st.Header.Kind, err)
	}
	if r.Submit == nil {
		return nil, fmt.Errorf("%s: %w: no log index for the %s", o.Name, desk.ErrAnswer, st.Header.Kind)
	}
	return r.Submit, nil
}

// Say signs the statement that l describes, and submits it.
func (o *Officer) Say(ctx context.Context, l Letter) (*hotline.Statement, *desk.SubmitView, error) {
	st, err := o.Sign(l)
	if err != nil {
		return nil, nil, err
	}
	v, err := o.Submit(ctx, st, "")
	return st, v, err
}

// SubmitWithTwoSignatures signs a letter with both officers at once and submits it.
func SubmitWithTwoSignatures(ctx context.Context, o *Officer, l Letter) (*hotline.Statement, error) {
	st, err := o.Sign(l)
	if err != nil {
		return nil, err
	}
	if st, err = Countersign(st.Raw, l.With); err != nil {
		return nil, err
	}
	_, err = o.Submit(ctx, st, "")
	return st, err
}

// Countersign adds the second officer's signature to a draft.
func Countersign(raw []byte, second *Officer) (*hotline.Statement, error) {
	raw, err := hotline.Countersign(raw, second.key)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", second.Name, err)
	}
	return hotline.Parse(raw)
}

// Draft signs a letter that needs a second officer's signature, and keeps it in the group.
func (o *Officer) Draft(ctx context.Context, l Letter) (hotline.ID, error) {
	st, err := o.Sign(l)
	if err != nil {
		return hotline.ID{}, err
	}
	_, err = o.Ask(ctx, &desk.Request{Draft: &desk.DraftRequest{Statement: st.Raw}})
	return st.ID, err
}

// Release signs the draft with an id as its next author and submits it.
func (o *Officer) Release(ctx context.Context, id hotline.ID) (*hotline.Statement, *desk.SubmitView, error) {
	var raw []byte
	err := o.Stream(ctx, &desk.Request{Drafts: &desk.DraftsRequest{}}, func(r *desk.Reply) error {
		if r.Draft != nil && r.Draft.ID == id {
			raw = r.Draft.Raw
		}
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	if raw == nil {
		return nil, nil, fmt.Errorf("%s: no draft %s waits", o.Name, id.Short())
	}
	st, err := Countersign(raw, o)
	if err != nil {
		return nil, nil, err
	}
	v, err := o.Submit(ctx, st, "")
	return st, v, err
}

// Acknowledge signs and submits the officer's acknowledgement of a statement.
func (o *Officer) Acknowledge(ctx context.Context,
	st *hotline.Statement) (*hotline.Statement, *desk.SubmitView, error) {
	return o.Say(ctx, UnsignedAcknowledgement(st))
}

// Watch holds every event that one officer has received since its beginning. It is for networks
// that run for minutes.
type Watch struct {
	officer *Officer
	cancel  context.CancelFunc
	done    chan struct{}
	begin   *desk.Event // the first event; only the goroutine that receives uses it

	mu     sync.Mutex
	events []desk.Event
	grown  chan struct{} // closed and replaced whenever an event comes
}

// WatchPause is the pause before a watch connects again after its connection has ended.
const WatchPause = 200 * time.Millisecond

// Watch starts to receive events. If its node ends, or is silent for a second on a busy machine,
// the watch connects again. It then has the events of the log's entries, some twice, and misses
// only the others, such as pages. Close ends it.
func (o *Officer) Watch(ctx context.Context) (*Watch, error) {
	ctx, cancel := context.WithCancel(ctx)
	w := &Watch{officer: o, cancel: cancel, done: make(chan struct{}), grown: make(chan struct{})}
	go func() {
		defer close(w.done)
		for ctx.Err() == nil {
			_ = o.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}},
				func(r *desk.Reply) error { return w.receive(ctx, r) })
			timing.Sleep(ctx, WatchPause)
		}
	}()
	_, err := w.Wait(ctx, "the watch of "+o.Name+" begins",
		func(e *desk.Event) bool { return e.Type == desk.EventBegin })
	if err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// receive records the event of a reply. If the watch begins anew, it reads the log first.
func (w *Watch) receive(ctx context.Context, r *desk.Reply) error {
	if r.Event == nil {
		return errors.New("a watch yields events alone")
	}
	if r.Event.Type == desk.EventBegin {
		if w.begin == nil {
			w.begin = r.Event
		} else if err := w.readLog(ctx); err != nil {
			return err
		}
	}
	w.record(*r.Event)
	return nil
}

// readLog records the events of all entries since the watch first began.
func (w *Watch) readLog(ctx context.Context) error {
	for after, more := "", true; more; {
		r, err := w.officer.Ask(ctx, &desk.Request{Events: &desk.EventsRequest{After: after}})
		if err != nil {
			return err
		}
		if r.Events == nil {
			return fmt.Errorf("%s: %w: no events", w.officer.Name, desk.ErrAnswer)
		}
		w.record(slices.DeleteFunc(r.Events.Events, func(e desk.Event) bool { return e.Index < w.begin.Index })...)
		after, more = r.Events.Next, r.Events.More
	}
	return nil
}

func (w *Watch) record(events ...desk.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events = append(w.events, events...)
	close(w.grown)
	w.grown = make(chan struct{})
}

// Wait returns the first matching event since the watch began. If none comes within WaitLimit, the
// error names the awaited event.
func (w *Watch) Wait(ctx context.Context, description string, matches func(*desk.Event) bool) (*desk.Event, error) {
	limit := time.After(WaitLimit)
	for seen := 0; ; {
		w.mu.Lock()
		fresh, grown := w.events[seen:], w.grown // events never change once they are appended
		w.mu.Unlock()
		for _, e := range fresh {
			if matches(&e) {
				return &e, nil
			}
		}
		seen += len(fresh)
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, fmt.Errorf("%s: waiting until %s: %w", w.officer.Name, description, context.Cause(ctx))
		case <-limit:
			return nil, fmt.Errorf("%s: waited %v until %s, in vain", w.officer.Name, WaitLimit, description)
		}
	}
}

// Close ends the watch and waits for it.
func (w *Watch) Close() {
	w.cancel()
	<-w.done
}

// StartAndAwaitReady starts every node and waits until the network is ready.
func (w *Network) StartAndAwaitReady(ctx context.Context) error {
	if err := w.Start(ctx); err != nil {
		return err
	}
	return w.Ready(ctx)
}

// Ready waits until every party has a leader, all its voters, and the directories of and lines to
// all others.
func (w *Network) Ready(ctx context.Context) error {
	return w.AwaitEachStatus(ctx, "%s is ready", w.WhyNotReady)
}

// AwaitEachStatus calls AwaitStatus for each party. The description has a %s for the party's code.
func (w *Network) AwaitEachStatus(ctx context.Context, description string,
	check func(*Party, *desk.StatusView) error) error {
	for _, p := range w.Parties {
		err := AwaitStatus(ctx, p, fmt.Sprintf(description, p.Code),
			func(s *desk.StatusView) error { return check(p, s) })
		if err != nil {
			return err
		}
	}
	return nil
}

// AwaitStatus polls the party's status, as its auditor, until check returns nil.
func AwaitStatus(ctx context.Context, p *Party, description string, check func(*desk.StatusView) error) error {
	return PollUntil(ctx, description, func() error {
		s, err := p.Officer("U1").Status(ctx)
		if err != nil {
			return err
		}
		return check(s)
	})
}

// Leader waits until the party has a leader, and returns it. If but is not nil, that node is
// neither accepted as the leader nor believed when it names one.
func (p *Party) Leader(ctx context.Context, but *Node) (*Node, error) {
	var leader *Node
	err := AwaitStatus(ctx, p, string(p.Code)+" has a new leader", func(s *desk.StatusView) error {
		if leader = NodeNamed(p, s.Leader); leader == nil || but != nil && (leader == but || s.Node == but.Name) {
			return fmt.Errorf("%s says that %q leads", s.Node, s.Leader)
		}
		return nil
	})
	return leader, err
}

// NodeNamed returns the node with this name, or nil.
func NodeNamed(p *Party, name string) *Node {
	for _, n := range p.Nodes {
		if n.Name == name {
			return n
		}
	}
	return nil
}

// WhyNotReady returns the reason why a party is not ready, or nil.
func (w *Network) WhyNotReady(p *Party, s *desk.StatusView) error {
	switch {
	case s.Leader == "":
		return errors.New("it has no leader")
	case s.Directory == 0 || len(s.Voters) != len(p.Nodes):
		return errors.New("its log has no directory or not all voters yet")
	case len(s.Peers) != len(w.allParties())-1:
		return errors.New("it does not know every party")
	}
	for _, peer := range s.Peers {
		if w.Offline != nil && peer.Party == w.Offline.Code {
			continue // A party without nodes has no line to wait for.
		}
		if peer.Directory == 0 || peer.Link != desk.LinkUp {
			return fmt.Errorf("its line to %s is %s", peer.Party, peer.Link)
		}
	}
	return nil
}

// SubmitWithRetry retries submitting a statement until it is accepted or refused. Submitting is
// idempotent.
func SubmitWithRetry(ctx context.Context, o *Officer, st *hotline.Statement) (refusalOrTimeout error) {
	err := PollUntil(ctx, "the outcome of statement "+st.ID.Short()+" is known", func() error {
		_, err := o.Submit(ctx, st, "")
		switch hotline.CodeOf(err) {
		case "", hotline.CodeBusy, hotline.CodeNotLeader, hotline.CodeUnknown, hotline.CodeInternal:
			return err
		}
		refusalOrTimeout = err
		return nil
	})
	return errors.Join(refusalOrTimeout, err)
}

// EventMatcher returns a condition for Watch.Wait: an event of this type about this statement.
func EventMatcher(t desk.EventType, id hotline.ID) func(*desk.Event) bool {
	return func(e *desk.Event) bool { return e.Type == t && e.ID == id }
}

// OpenSession opens a session in the officer's home, as every hotline command does.
func OpenSession(ctx context.Context, o *Officer) (*officer.Session, error) {
	s, err := officer.Open(ctx, officer.Options{Home: o.Home, Now: time.Now})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	return s, nil
}

// AwaitStatement waits until the party has received a statement.
func AwaitStatement(ctx context.Context, p *Party, st *hotline.Statement) (got *desk.ShowView, err error) {
	err = PollUntil(ctx, fmt.Sprintf("%s receives the %s", p.Code, st.Header.Kind), func() (err error) {
		got, _, err = p.Officer("L1").Show(ctx, st.ID)
		return err
	})
	return got, err
}
