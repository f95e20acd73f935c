package mobile

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/desktest"
)

const (
	bedTime = hotlinetest.Epoch + 60_000
	phoneID = "cGhvbmU"
	// cardWords is the heading of every card. It stands for words that quote a statement.
	cardWords = "words of the card"
)

// bed is the site of an officer of XA, with one telephone. It shows up to AMBER, and both
// permissions to release are given. The test says what desk and node answer.
type bed struct {
	*testing.T
	XA, XB *hotlinetest.Party
	site   *Site
	desk   *fakeDesk
	node   *fakeNode
}

var parties = sync.OnceValues(func() (xa, xb *hotlinetest.Party) {
	xa = hotlinetest.NewParty("XA", "mobile")
	xb = hotlinetest.NewParty("XB", "mobile")
	desktest.Convene(hotline.Suite2, xa, xb, hotlinetest.NewParty("XC", "mobile"))
	return xa, xb
})

var documents = sync.OnceValues(func() (*ceremony.Documents, error) {
	xa, xb := parties()
	docs := new(ceremony.Documents)
	for _, raw := range [][]byte{xa.Convention.Raw, xa.Directory(1).Raw, xb.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			return nil, err
		}
	}
	return docs, nil
})

func newBed(t *testing.T, post string) *bed {
	t.Helper()
	b := &bed{T: t, node: &fakeNode{log: map[string]*desk.ShowView{}, faults: map[string]error{}}}
	b.XA, b.XB = parties()
	docs, err := documents()
	b.must(err)
	s := &officer.Session{Settings: &home.Settings{Party: "XA", Officer: b.XA.Name(post), Home: t.TempDir()},
		Documents: docs, Key: b.XA.Officer(post), Client: desk.Local(desk.Officer{Roles: hotline.Roles}, b.node),
		Now: func() time.Time { return time.UnixMilli(int64(bedTime)) }, Warn: func(error) {}}
	b.must(s.Identify())
	m := &s.Settings.Mobile
	m.Address = "https://desk.example"
	m.Certificate, m.Key = "site.crt", "site.key"
	m.Networks = []string{"192.0.2.0/24"}
	m.Release = true
	b.desk = &fakeDesk{state: State{Session: session.New(s, func() {}).Load()}}
	b.desk.state.Status = new(desk.StatusView)
	b.site, err = New(b.desk, s.Warn)
	b.must(err)
	b.must(b.site.telephones.write(&List{Telephones: []Telephone{{ID: phoneID, Releases: true}}}))
	return b
}

var phoneAddress = netip.MustParseAddr("192.0.2.1")

func (b *bed) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// call returns a call of the telephone, after its passkey has got in.
func (b *bed) call() *call {
	return &call{book: codebook.Open(codebook.English), state: b.desk.state, board: b.desk.board,
		telephone: &b.site.Status().Telephones[0]}
}

// rows returns what words the rows of a call.
func (b *bed) rows() *rowWriter { return &rowWriter{Site: b.site, call: b.call(), format: english()} }

func (b *bed) open(t board.Task) *screen { return b.site.newTaskScreen(b.Context(), b.call(), &t) }

// html returns all that the telephone receives of a screen.
func (b *bed) html(x *screen) string {
	b.Helper()
	r, err := b.site.show(b.Context(), b.call(), &visit{screen: x})
	b.must(err)
	return r.HTML
}

// shows checks which texts reach the telephone.
func (b *bed) shows(x *screen, want map[string]bool) {
	b.Helper()
	html := b.html(x)
	for text, shown := range want {
		if strings.Contains(html, text) != shown {
			b.Errorf("%q is shown: %v, want %v\n%s", text, !shown, shown, html)
		}
	}
}

// log puts a statement into the node's log, as one that waits for an acknowledgement.
func (b *bed) log(st *hotline.Statement) *hotline.Statement {
	v := &desk.ShowView{Raw: st.Raw, Scope: hotline.Common(), Item: desk.InboxItem{ID: st.ID, Kind: st.Header.Kind,
		From: st.Header.From, Direction: desk.Received, Ack: new(desk.AckView)}}
	if blind, body, err := st.OpenSealed(b.XA.Sealing); err == nil {
		v.Body, v.Blind = body, blind[:]
	}
	b.node.log[st.ID.String()] = v
	return st
}

// receive logs a text of XB.
func (b *bed) receive(label hotline.TLP, text string, options ...hotlinetest.Option) *hotline.Statement {
	return b.log(b.XB.Text(bedTime, "XA", text, append(options, labelled(label))...))
}

// draft has XA-O1 sign a statement that then waits for XA-R1.
func (b *bed) draft(kind hotline.Kind, body hotline.Body, options ...hotlinetest.Option) board.Task {
	b.Helper()
	h := b.XA.Header(kind, bedTime, slices.Insert(options, 0, hotlinetest.To("XB"))...)
	h.Authors = []keys.ID{b.XA.Officer("O1").Public().ID(), b.XA.Officer("R1").Public().ID()}
	payload := b.XA.Seal(&h, hotline.MustMarshal(body))
	raw, err := hotline.Sign(h, payload, b.XA.Officer("O1"))
	b.must(err)
	st, err := hotline.Parse(raw)
	b.must(err)
	blind, plain, err := st.OpenSealed(b.XA.Sealing)
	b.must(err)
	b.node.drafts = append(b.node.drafts, &desk.DraftView{ID: st.ID, Raw: raw, Since: bedTime, Body: plain, Blind: blind[:]})
	return board.Task{DutyView: desk.DutyView{Subject: st.ID}, Header: &h, Kind: board.DraftTask, Action: board.Release, Signer: "XA-R1"}
}

func labelled(label hotline.TLP) hotlinetest.Option { return func(h *hotline.Header) { h.TLP = label } }

// alarm returns the task to acknowledge a statement of XB.
func alarm(subject hotline.ID) board.Task {
	return board.Task{Action: board.Acknowledge, Count: 1, DutyView: desk.DutyView{Class: hotline.DutyAcknowledge,
		Subject: subject, Peer: "XB", Status: hotline.Actual, Precedence: hotline.Immediate}}
}

// about returns a task with the header of its subject, as a desk has it once it has read that.
func about(st *hotline.Statement, task func(hotline.ID) board.Task) board.Task {
	t := task(st.ID)
	t.Header = &st.Header
	return t
}

// owedEntries returns an entry that this officer owes for each task.
func owedEntries(tasks ...board.Task) (entries []entry) {
	for _, t := range tasks {
		entries = append(entries, entry{Item: board.Item{Task: &t}, heading: owed})
	}
	return entries
}

// unanswered returns the task to telephone XB, which has not acknowledged a statement in time.
func unanswered(subject hotline.ID) board.Task {
	t := alarm(subject)
	t.Class = hotline.DutyAwait
	t.Overdue = true
	t.Action = board.Telephone
	t.Item.Cause = desk.CauseDuty
	return t
}

var someCase = hotline.CaseID{Party: "XA", ID: hotline.ID{0xca}}

func english() *words.Formatter { return &words.Formatter{Book: codebook.Open(codebook.English)} }

// says reports whether a sentence has the text with a key. The empty key stands for no sentence.
func says(s sentence, key codebook.Key) bool {
	if s == nil || key == "" {
		return s == nil && key == ""
	}
	return slices.Contains(strings.Split(s(english()), "\n"), english().Text(key))
}

func idsOf(list []statement) (ids []hotline.ID) {
	for _, st := range list {
		ids = append(ids, st.id)
	}
	return ids
}

// fakeDesk lays out only the author's words. Like a console, it ignores labels.
type fakeDesk struct {
	state    State
	board    Board
	review   review.Review
	lockings uint64
}

func (d *fakeDesk) State() State                                 { return d.state }
func (d *fakeDesk) Board(*codebook.Book) Board                   { return d.board }
func (d *fakeDesk) Lockings() uint64                             { return d.lockings }
func (*fakeDesk) Formatter(codebook.Language) *words.Formatter   { return english() }
func (*fakeDesk) Escape(html string, _ codebook.Language) string { return html }
func (d *fakeDesk) Acted(context.Context, ...*words.Sent)        { d.board.Rings = nil }
func (*fakeDesk) Changed()                                       {}

func (*fakeDesk) Card(_ *codebook.Book, t *board.Task) Card {
	return Card{Heading: cardWords, Trouble: "the trouble", Unhurried: t.Class == hotline.DutyFinal}
}

func (*fakeDesk) LayOut(_ *codebook.Book, _ *hotline.Statement, body hotline.Body) Reading {
	return Reading{Words: history.TextOf(body)}
}

func (d *fakeDesk) Review(_ context.Context, b *codebook.Book, draft *history.Draft) *DraftReview {
	return &DraftReview{Readings: []Reading{d.LayOut(b, draft.Statement, draft.Body)}, Review: new(d.review),
		Act: d.state.PrepareRelease(draft)}
}

func (d *fakeDesk) ReviewFlood(*codebook.Book, *flood.Table) *DraftReview {
	return &DraftReview{Review: new(d.review)}
}

func (*fakeDesk) Addresses(*codebook.Book, []indicators.Listing) []AddressList { return nil }

// fakeNode shows statements and drafts, and takes whatever is signed.
type fakeNode struct {
	log         map[string]*desk.ShowView
	faults      map[string]error // by the id of the statement that is asked for
	inbox       []desk.InboxItem
	drafts      []*desk.DraftView
	draftsFault error
	submitFault error
	signed      []*hotline.Statement
}

func (n *fakeNode) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case r.Show != nil && n.faults[r.Show.ID] != nil:
		return n.faults[r.Show.ID]
	case r.Show != nil && n.log[r.Show.ID] != nil:
		return send(&desk.Reply{Show: n.log[r.Show.ID]})
	case r.Show != nil:
		return hotline.Refuse(hotline.CodeNotFound, "no such statement")
	case r.Status != nil:
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA", Clock: bedTime}})
	case r.Inbox != nil:
		return send(&desk.Reply{Inbox: &desk.InboxView{Items: n.inbox}})
	case r.Note != nil:
		return send(&desk.Reply{Notebook: new(desk.NotebookView)})
	case r.Drafts != nil:
		for _, d := range n.drafts {
			if err := send(&desk.Reply{Draft: d}); err != nil {
				return err
			}
		}
		return n.draftsFault
	case r.Submit != nil && n.submitFault != nil:
		return n.submitFault
	case r.Submit != nil:
		st, err := hotline.Parse(r.Submit.Statement)
		if err != nil {
			return err
		}
		n.signed = append(n.signed, st)
		return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID}})
	}
	return hotline.Refuse(hotline.CodeMalformed, "unknown request")
}
