package console

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
	_ "example.org/hotline/testnet/quick"
)

// bed is the test fixture: a console of XA over an in-memory group, with a logged-in browser. XB is
// another party.
type bed struct {
	testing.TB
	XA, XB  *hotlinetest.Party
	Group   *memory
	Second  *memory // group under a second convention; nil means there is none
	Console *Console
	Browser *browser
	closed  []error   // errors of conventions that failed to open
	now     time.Time // the console's clock
	mu      sync.Mutex
}

// passphrase opens the officer's key in a bed.
const passphrase = "only for tests"

// patience is the timeout for a test that hangs. Nothing asserts on it.
const patience = 3 * time.Minute

// newBed starts a console for a post of XA, as L1.
func newBed(t testing.TB, post string) *bed {
	t.Helper()
	return newBedOf(t, post, "hotline")
}

// newBedOf starts a console for one or two instruments.
func newBedOf(t testing.TB, post string, instruments ...string) *bed {
	t.Helper()
	return newBedUnder(t, hotline.Suite2, post, instruments...)
}

// newBedUnder is newBedOf for a convention of any suite.
func newBedUnder(t testing.TB, suite uint64, post string, instruments ...string) *bed {
	t.Helper()
	b := &bed{TB: t, XA: hotlinetest.NewParty("XA", "console"), XB: hotlinetest.NewParty("XB", "console"),
		now: time.UnixMilli(int64(hotlinetest.Epoch)).Add(time.Minute)}
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), b.XA, b.XB)
	if draft.Suite = suite; suite >= hotline.Suite3 {
		draft.Translations = []hotline.Translation{{Language: "ru", Always: []string{"больница", "реактор"},
			Questions: []string{"Первый вопрос?", "Второй вопрос?", "Третий вопрос?", "Четвёртый вопрос?"}}}
	}
	convention := hotlinetest.Amend(nil, draft, b.XA, b.XB)
	b.Group = newMemory(b.XA)
	groups := []*memory{b.Group}
	if len(instruments) == 2 {
		b.Second = newMemory(b.XA)
		groups = append(groups, b.Second)
	}
	var sessions []*officer.Session
	for i, name := range instruments {
		s := b.session(groups[i], post, convention.Raw, b.XA.Directory(1).Raw, b.XB.Directory(1).Raw)
		s.Settings.Name = name
		sessions = append(sessions, s)
	}
	b.run(sessions...)
	return b
}

// run serves the console of these sessions until the test ends.
func (b *bed) run(sessions ...*officer.Session) {
	b.Helper()
	c, err := Open(Options{Home: b.TempDir(), Sessions: sessions, Closed: b.closed, Language: codebook.English, Lock: time.Hour, Now: b.Now,
		Warn: func(err error) { b.Error(err) }})
	if err != nil {
		b.Fatal(err)
	}
	b.Console = c
	b.serve(c)
	b.Browser = b.enter()
}

// serve runs a console until the test ends.
func (b *bed) serve(c *Console) {
	ctx, cancel := context.WithCancel(b.Context())
	ended := make(chan error)
	go func() { ended <- c.Run(ctx) }()
	b.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			b.Error(err)
		}
	})
}

// Now returns the time of the console, and Pass sets it forward.
func (b *bed) Now() time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.now
}

// Pass sets the console's clock forward.
func (b *bed) Pass(d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.now = b.now.Add(d)
}

// session makes the session of an officer with a key file, over a group in memory.
func (b *bed) session(group *memory, post string, documents ...[]byte) *officer.Session {
	b.Helper()
	docs, home, key := new(ceremony.Documents), b.TempDir(), b.XA.Officer(post)
	folder := filepath.Join(home, "documents")
	if err := os.Mkdir(folder, 0o700); err != nil {
		b.Fatal(err)
	}
	for _, raw := range documents {
		name, err := ceremony.DocumentName(raw)
		if err := errors.Join(err, docs.Add(raw), ceremony.WriteDocument(filepath.Join(folder, name), raw)); err != nil {
			b.Fatal(err)
		}
	}
	sealed, err := key.Encrypt(keys.PurposeOfficer, []byte(passphrase), keys.Cost{MemoryKiB: 8, Passes: 1, Lanes: 1})
	if err != nil {
		b.Fatal(err)
	}
	path := filepath.Join(home, "officer.key")
	if err := keys.Write(path, sealed); err != nil {
		b.Fatal(err)
	}
	node := group.serve(b.TB, b.XA.Name("1"), b.XA.Name(post))
	client, err := desk.Connect(b.Context(), key, []desk.Node{node})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(client.Close)
	s := &officer.Session{Settings: &officer.Settings{Party: "XA", Officer: b.XA.Name(post), Key: path,
		Documents: folder, Home: home, Pin: docs.Conventions[0].ID, Node: []string{node.Name + "=" + node.Addr}}, Documents: docs,
		Key: key, Client: client, Now: b.Now, Warn: func(err error) { b.Error(err) }}
	if err := s.Identify(); err != nil {
		b.Fatal(err)
	}
	return s
}

// memory is a fake group: it holds statements and notifies watches of new ones.
type memory struct {
	stale atomic.Pointer[desk.Stale] // marks every reply
	party *hotlinetest.Party
	// the list of what needs a person; while it is nil, the desk makes one from the duties
	attention atomic.Pointer[desk.AttentionView]

	mu        sync.Mutex
	items     []*desk.ShowView // the oldest first
	watches   map[chan *desk.Event]bool
	status    desk.StatusView // without the duties
	documents [][]byte        // newer than those of the officers
	submits   atomic.Int64
	drafts    []*desk.DraftView
	hits      []hotline.Hit
	findings  []ready.Finding
	sealed    []byte // a sealed file
	decayed   bool   // the sealed file is corrupt until a request asks the node to verify it
	file      desk.FileView
	watched   chan struct{} // closed by the first watch
	begin     func()
	silent    atomic.Bool // inbox requests get no answer
	fault     error       // if set, status requests fail with it

	draftFault error // if set, drafts are refused with it
}

func newMemory(p *hotlinetest.Party) *memory {
	watched := make(chan struct{})
	return &memory{watched: watched, begin: sync.OnceFunc(func() { close(watched) }), party: p,
		watches: map[chan *desk.Event]bool{}, status: desk.StatusView{Party: p.Code, Node: p.Name("1"), Role: "leader", Leader: p.Name("1"),
			Voters: []string{p.Name("1"), p.Name("2"), p.Name("3")},
			Peers:  []desk.PeerView{{Party: "XB", Link: desk.LinkUp, Tested: hotlinetest.Epoch}}}}
}

// serve has a node answer the connections of one officer on loopback until the test ends.
func (m *memory) serve(t testing.TB, at, name string) desk.Node {
	t.Helper()
	node := m.party.Nodes[at]
	cert, err := node.Certificate()
	if err != nil {
		t.Fatal(err)
	}
	l, err := quic.ListenAddr("127.0.0.1:0",
		keys.ServerTLS(cert, []string{desk.ALPN2}, func(tls.ConnectionState, keys.Public) error { return nil }), desk.QUICConfig())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := l.Accept(ctx)
			if err != nil {
				return
			}
			wg.Go(func() { desk.Serve(ctx, conn, desk.Officer{Name: name, Roles: hotline.Roles}, m) })
		}
	})
	t.Cleanup(func() {
		cancel()
		wg.Wait()
		_ = l.Close()
	})
	return desk.Node{Name: at, Addr: l.Addr().String(), Key: node.Public()}
}

// Take enters a statement as the ledger does. A received one that a person must acknowledge gets a
// duty with a deadline in five minutes.
func (m *memory) Take(st *hotline.Statement) {
	m.mu.Lock()
	defer m.mu.Unlock()
	h := &st.Header
	v := &desk.ShowView{Raw: st.Raw,
		Item: desk.InboxItem{Index: uint64(len(m.items)), Time: h.Issued, ID: st.ID, Kind: h.Kind, From: h.From, To: h.To,
			Case: st.InCase(), Re: h.Re, Precedence: h.Precedence, Status: h.Status, Verdict: h.Verdict,
			Direction: desk.Received}}
	if h.Kind.Rules().Sealed {
		if blind, body, err := st.OpenSealed(m.party.Sealing); err == nil {
			v.Blind, v.Body = blind[:], body
		}
	}
	event := desk.EventReceived
	if h.From == m.party.Code {
		v.Item.Direction, event = desk.Sent, desk.EventAccepted
		for _, p := range h.To {
			v.Item.Addressees = append(v.Item.Addressees, desk.AddresseeView{Party: p, Stage: desk.StageTendered, Sequence: 1})
		}
		if h.Kind == hotline.KindAcknowledgement {
			for _, of := range m.items {
				if of.Item.ID == *h.Re && of.Item.Ack != nil {
					of.Item.Ack = &desk.AckView{Acknowledged: true}
				}
			}
		}
	} else if h.Kind.Rules().OpensAck {
		v.Item.Ack = &desk.AckView{Deadline: h.Issued + 5*60_000}
	}
	m.items = append(m.items, v)
	for w := range m.watches {
		w <- &desk.Event{Type: event, Index: v.Item.Index, Time: v.Item.Time, ID: st.ID, Kind: h.Kind, From: h.From, Re: h.Re}
	}
}

// Set changes the group while no officer reads from it.
func (m *memory) Set(change func(*memory)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(m)
}

// Publish tells the officers of a newer document.
func (m *memory) Publish(raw []byte) {
	m.Set(func(m *memory) { m.documents = append(m.documents, raw) })
	m.Tell(&desk.Event{Type: desk.EventPublished})
}

// Tell sends an event to the watches, as soon as there is one.
func (m *memory) Tell(e *desk.Event) {
	<-m.watched
	m.mu.Lock()
	defer m.mu.Unlock()
	for w := range m.watches {
		w <- e
	}
}

// Handle answers the requests of an officer.
func (m *memory) Handle(ctx context.Context, _ desk.Officer, r *desk.Request, reply func(*desk.Reply) error) error {
	send := func(answer *desk.Reply) error {
		answer.Stale = m.stale.Load()
		return reply(answer)
	}
	switch {
	case r.Status != nil:
		m.mu.Lock()
		fault := m.fault
		m.mu.Unlock()
		if fault != nil {
			return fault
		}
		return send(&desk.Reply{Status: m.state(), Attention: m.attention.Load()})
	case r.Take != nil:
		it := m.attention.Load().Items[0]
		if r.Take.Peer == it.Duty.Peer && r.Take.Seen != 0 {
			it.Rings, it.TakenBy, it.TakenUntil = false, "XA-O1", r.Take.Seen
		}
		m.attention.Store(&desk.AttentionView{Items: []desk.Item{it}})
		return send(&desk.Reply{Take: &desk.TakeView{Count: 1}})
	case r.Show != nil:
		return m.show(r.Show.ID, send)
	case r.Inbox != nil && !m.silent.Load():
		return m.inbox(r.Inbox, send)
	case r.Documents != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: m.documents}})
	case r.Draft != nil:
		return m.keep(r.Draft.Statement, send)
	case r.Drafts != nil:
		return m.listDrafts(send)
	case r.Withdraw != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		m.drafts = slices.DeleteFunc(m.drafts, func(d *desk.DraftView) bool { return d.ID == r.Withdraw.ID })
		return send(&desk.Reply{})
	case r.Triage != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		return send(&desk.Reply{Triage: &desk.TriageView{Hits: m.hits}})
	case r.Files != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		return send(&desk.Reply{File: &m.file})
	case r.Piece != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		m.decayed = m.decayed && !r.Piece.Verify
		piece := slices.Clone(m.sealed[r.Piece.From:])
		if m.decayed {
			piece[len(piece)/2]++
		}
		return send(&desk.Reply{Piece: &desk.PieceView{Bytes: piece}})
	case r.Dismiss != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		m.hits = slices.DeleteFunc(m.hits, func(h hotline.Hit) bool { return h.Key == r.Dismiss.Key })
		return send(&desk.Reply{})
	case r.Ready != nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		return send(&desk.Reply{Ready: &ready.Report{Findings: m.findings}})
	case r.Ladder != nil:
		return send(&desk.Reply{Ladder: m.party.Rungs(1)})
	case r.Submit != nil:
		return m.submit(r.Submit.Statement, send)
	case r.Watch != nil:
		return m.watch(ctx, send)
	}
	return hotline.Refuse(hotline.CodeDenied, "this group does not know the request")
}

func (m *memory) state() *desk.StatusView {
	m.mu.Lock()
	defer m.mu.Unlock()
	v := m.status
	v.Size, v.Triage = uint64(len(m.items)), uint64(len(m.hits))
	for _, of := range m.items {
		if a := of.Item.Ack; a != nil && !a.Acknowledged {
			v.Duties = append(v.Duties,
				desk.DutyView{Class: hotline.DutyAcknowledge, Subject: of.Item.ID, Case: of.Item.Case, Peer: of.Item.From,
					Precedence: of.Item.Precedence, Status: of.Item.Status, Opened: of.Item.Time, Deadline: a.Deadline})
		}
	}
	return &v
}

func (m *memory) show(id string, send func(*desk.Reply) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, v := range slices.Backward(m.items) {
		if strings.HasPrefix(v.Item.ID.String(), id) {
			return send(&desk.Reply{Show: v})
		}
	}
	return hotline.Refuse(hotline.CodeNotFound, "no statement has this id")
}

func (m *memory) inbox(r *desk.InboxRequest, send func(*desk.Reply) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	end := uint64(len(m.items))
	if r.Before > 0 {
		end = min(end, r.Before)
	}
	v := &desk.InboxView{More: end > r.Limit}
	for _, of := range slices.Backward(m.items[end-min(end, r.Limit) : end]) {
		v.Items = append(v.Items, of.Item)
	}
	return send(&desk.Reply{Inbox: v})
}

func (m *memory) submit(raw []byte, send func(*desk.Reply) error) error {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	m.Take(st)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.submits.Add(1)
	return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: uint64(len(m.items) - 1), Time: st.Header.Issued}})
}

// keep holds a draft until all its authors have signed.
func (m *memory) keep(raw []byte, send func(*desk.Reply) error) error {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	blind, body, err := st.OpenSealed(m.party.Sealing)
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.draftFault != nil {
		return m.draftFault
	}
	m.drafts = append(m.drafts, &desk.DraftView{ID: st.ID, Raw: raw, Since: st.Header.Issued, Body: body, Blind: blind[:]})
	m.status.Drafts++
	return send(&desk.Reply{})
}

// listDrafts sends the drafts without a statement in the log.
func (m *memory) listDrafts(send func(*desk.Reply) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, d := range m.drafts {
		if slices.ContainsFunc(m.items, func(v *desk.ShowView) bool { return v.Item.ID == d.ID }) {
			continue
		}
		if err := send(&desk.Reply{Draft: d}); err != nil {
			return err
		}
	}
	return nil
}

func (m *memory) watch(ctx context.Context, send func(*desk.Reply) error) error {
	events := make(chan *desk.Event, 1000)
	m.mu.Lock()
	m.watches[events] = true
	m.begin()
	m.mu.Unlock()
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.watches, events)
	}()
	e := &desk.Event{Type: desk.EventBegin}
	for {
		if err := send(&desk.Reply{Event: e}); err != nil {
			return err
		}
		select {
		case e = <-events:
		case <-ctx.Done():
			return nil
		}
	}
}

// browser is a browser of one user: it keeps cookies, and resolves localhost as browsers do.
type browser struct {
	testing.TB
	*http.Client
	base string // http://HOST
}

// newBrowser returns a browser without cookies.
func (b *bed) newBrowser() *browser {
	jar := new(jar)
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, b.Console.listeners[0].Addr().String())
	}
	transport := &http.Transport{DialContext: dial}
	b.Cleanup(transport.CloseIdleConnections)
	return &browser{b.TB, &http.Client{Transport: transport, Jar: jar}, "http://" + b.Console.auth.host}
}

// Colleague starts a console of another officer of XA over the same group.
func (b *bed) Colleague(post string) *bed {
	b.Helper()
	other := &bed{TB: b.TB, XA: b.XA, XB: b.XB, Group: b.Group, now: b.Now()}
	s := other.session(b.Group, post, b.XA.Convention.Raw, b.XA.Directory(1).Raw, b.XB.Directory(1).Raw)
	other.run(s)
	return other
}

// enter opens the entry file with a new browser.
func (b *bed) enter() *browser {
	b.Helper()
	file, err := os.ReadFile(b.Console.Entry())
	if err != nil {
		b.Fatal(err)
	}
	x := b.newBrowser()
	link := regexp.MustCompile(`href="([^"]+)"`).FindStringSubmatch(string(file))
	r, err := x.Client.Get(link[1])
	if err != nil {
		b.Fatal(err)
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		b.Fatalf("the entry file leads to %s", r.Status)
	}
	return x
}

// shown is an HTTP response as the browser received it.
type shown struct {
	testing.TB
	Status int
	Path   string // after all redirects
	Text   string
}

// Get fetches a path.
func (x *browser) Get(path string) *shown {
	x.Helper()
	r, err := x.Client.Get(x.base + path)
	return x.read(r, err)
}

// Post sends a form, given as alternating names and values.
func (x *browser) Post(path string, form ...string) *shown {
	x.Helper()
	values := url.Values{}
	for i := 0; i < len(form); i += 2 {
		values.Add(form[i], form[i+1])
	}
	r, err := x.Client.PostForm(x.base+path, values)
	return x.read(r, err)
}

func (x *browser) read(r *http.Response, err error) *shown {
	x.Helper()
	if err != nil {
		x.Fatal(err)
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		x.Fatal(err)
	}
	return &shown{x.TB, r.StatusCode, r.Request.URL.Path, string(text)}
}

// Has fails the test for each text that the answer lacks.
func (s *shown) Has(texts ...string) *shown {
	s.Helper()
	for _, text := range texts {
		if !strings.Contains(s.Text, text) {
			s.Errorf("%s (%d) lacks %q:\n%s", s.Path, s.Status, text, s.Text)
		}
	}
	return s
}

// Link returns the path of the first link or form that leads to a path with this beginning.
func (s *shown) Link(start string) string {
	s.Helper()
	m := regexp.MustCompile(`(?:href|action)="(` + regexp.QuoteMeta(start) + `[^"]*)"`).FindStringSubmatch(s.Text)
	if m == nil {
		s.Fatalf("%s (%d) has no link to %s:\n%s", s.Path, s.Status, start, s.Text)
	}
	return m[1]
}

// Until fetches a path again after each change in the group, until the answer has the text.
func (b *bed) Until(path, text string) *shown {
	b.Helper()
	window := b.Console.subscribers.add()
	defer b.Console.subscribers.remove(window)
	limit := time.After(patience)
	for {
		if s := b.Browser.Get(path); strings.Contains(s.Text, text) {
			return s
		}
		select {
		case <-window:
		case <-limit:
			b.Browser.Get(path).Has(text)
			b.FailNow()
		}
	}
}

// jar keeps the cookies of one host.
type jar struct {
	mu   sync.Mutex
	list map[string]*http.Cookie
}

func (j *jar) SetCookies(_ *url.URL, cookies []*http.Cookie) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, c := range cookies {
		if j.list == nil {
			j.list = map[string]*http.Cookie{}
		}
		j.list[c.Name] = c
	}
}

func (j *jar) Cookies(*url.URL) []*http.Cookie {
	j.mu.Lock()
	defer j.mu.Unlock()
	var list []*http.Cookie
	for _, c := range j.list {
		list = append(list, c)
	}
	return list
}
