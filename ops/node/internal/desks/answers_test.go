package desks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/board"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/internal/witness"
)

// answering is a dispatcher whose ledger holds one case: XB's warning.
type answering struct {
	*Dispatcher
	t     *testing.T
	node  *nodetest.Node
	alert *hotline.Statement
}

func newAnswering(t *testing.T, w *nodetest.World, n *nodetest.Node) *answering {
	ring := n.Keys()
	current := func(context.Context) error { return nil }
	b := board.Open(board.Config{DataDir: t.TempDir(), Store: n.Store, Keys: ring, Log: nodetest.Log,
		Clock: group.NewSteadyClock(group.WallAndUptime(time.Now)), Officers: func() []*hotline.Officer { return n.Roster.Get().Officers },
		ListsLost: func(*ledger.State) []attention.ListsLost { return nil }, LacksClockQuorum: func() bool { return false }})
	d := &Dispatcher{Store: n.Store, Now: nodetest.Now, Log: nodetest.Log, CatchUp: current,
		Behind: func() error { return nil },
		Reader: &Reader{Store: n.Store, Now: nodetest.Now, Keys: ring, RecordsRelays: func() bool { return false }},
		Status: &Status{Store: n.Store, Now: nodetest.Now, Board: b, Cosigned: func() *desk.CosignedView { return nil },
			Lines: func() []link.PeerStatus { return nil },
			Ready: func() ready.Report { return ready.Report{Desks: make([]ready.DeskVisit, 1)} }},
		Notes: &Notes{Store: n.Store, Keys: ring, Board: b, CatchUp: current,
			Commit: func(_ context.Context, note *hotline.SignedCaseNote) error {
				n.Commit(&ledger.Command{Type: ledger.Note, Note: note.Raw})
				return nil
			}},
		Submitter: &Submitter{Store: n.Store, Group: n.Group, Board: b},
		Events:    &Events{Store: n.Store},
		Visitors:  &Visitors{Docs: n.Docs, Now: nodetest.Now}}
	alert := w.B.FlashAlert(nodetest.Now(), w.B.Detection(nodetest.Now()), []hotline.Party{"XA"})
	n.Receive(alert)
	return &answering{d, t, n, alert}
}

var liaison = desk.Officer{Name: "XA-L1", Roles: []hotline.Role{hotline.Liaison}}

// ask returns the replies to a request, which must end with this code.
func (a *answering) ask(who desk.Officer, r *desk.Request, want hotline.Code) (replies []*desk.Reply) {
	a.t.Helper()
	err := a.Handle(a.t.Context(), who, r, func(reply *desk.Reply) error {
		replies = append(replies, reply)
		return nil
	})
	if hotline.CodeOf(err) != want {
		a.t.Fatalf("%v, want %q", err, want)
	}
	return replies
}

// Promise: an officer who withdraws a draft that has just been released is told so.
func TestDraftThatIsGoneCannotBeWithdrawn(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		a.ask(liaison, &desk.Request{Withdraw: &desk.WithdrawRequest{ID: hotline.ID{1}}}, hotline.CodeNotFound)
	})
}

// Promise: a search gets each body of its range once, newest first, in pages that fit a message.
func TestBodiesComeInPages(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		words := strings.Repeat("x", hotline.MaxText)
		var indexes, got []uint64
		for range 10 {
			indexes = append(indexes, a.node.Receive(w.B.Text(nodetest.Now(), "XA", words)))
		}
		r := &desk.BodiesRequest{Kinds: []hotline.Kind{hotline.KindText}, From: indexes[1]}
		for range indexes {
			reply := a.ask(liaison, &desk.Request{Bodies: r}, "")[0]
			if size := len(hotline.MustMarshal(reply)); size > hotline.MaxDeskMessage {
				t.Errorf("a page has %d bytes", size)
			}
			for _, it := range reply.Bodies.Items {
				if bytes.Contains(it.Body, []byte(words)) {
					got = slices.Insert(got, 0, it.Index)
				}
			}
			r.Before = reply.Bodies.Before
			if r.Before == 0 {
				break
			}
		}
		if !slices.Equal(got, indexes[1:]) {
			t.Errorf("the bodies of %v, want %v", got, indexes[1:])
		}
	})
}

// Promise: a reader gets exactly the bodies within its ceiling, and no acknowledgement of a
// stricter statement.
func TestReaderGetsOnlyBodiesWithinItsCeiling(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		labels := map[uint64]hotline.TLP{}
		for label := hotline.TLPRed; label <= hotline.TLPClear; label++ {
			text := w.B.Text(nodetest.Now(), "XA", "words", func(h *hotline.Header) { h.TLP = label })
			labels[a.node.Receive(text)] = label
			ack := w.A.Acknowledgement(nodetest.Now(), text, func(h *hotline.Header) { h.TLP = hotline.TLPClear })
			labels[a.node.Submit(ack)] = label
		}

		r := &desk.BodiesRequest{Kinds: []hotline.Kind{hotline.KindText, hotline.KindAcknowledgement}}
		for _, role := range hotline.Roles {
			if role.Ceiling() == 0 {
				continue
			}
			page := a.ask(desk.Officer{Roles: []hotline.Role{role}}, &desk.Request{Bodies: r}, "")[0].Bodies
			for index, label := range labels {
				given := slices.ContainsFunc(page.Items, func(b desk.BodyView) bool { return b.Index == index })
				if given != (label >= role.Ceiling()) {
					t.Errorf("%s, entry %d under %s: given %t", role, index, label, given)
				}
			}
		}
	})
}

// Promise: a node that lacks history gives no list that would look complete, and shows a reader
// nothing whose label it cannot check.
func TestLaggingNodeGivesNoPartialList(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		lagging := a.node.Lagging().Store
		a.Reader.Store = lagging
		a.Events.Store = lagging
		a.ask(liaison, &desk.Request{Bodies: new(desk.BodiesRequest)}, hotline.CodeBusy)
		a.ask(liaison, &desk.Request{Events: new(desk.EventsRequest)}, hotline.CodeBusy)
		reader := &desk.Officer{Roles: []hotline.Role{hotline.ReaderAmber}}
		log := &store.Cursor{Store: lagging}
		if visible, err := mayLearnOf(log, reader, w.B.Text(nodetest.Now(), "XA", "words"), true); visible || err == nil {
			t.Errorf("visible is %v: %v", visible, err)
		}
		if _, err := findByID(log, a.alert.ID); hotline.CodeOf(err) != hotline.CodeBusy {
			t.Errorf("a statement that the node lacks: %v", err)
		}
	})
}

// Promise: a list since a time has all of that time, and says "more" only if that time has more.
func TestListEndsWithItsPeriod(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		list := func(since hotline.Time, limit uint64) *desk.InboxView {
			r := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindText}, Since: since, Limit: limit}
			return a.ask(liaison, &desk.Request{Inbox: &r}, "")[0].Inbox
		}
		for range 3 {
			time.Sleep(time.Second)
			a.node.Receive(w.B.Text(nodetest.Now(), "XA", "words"))
		}
		second := list(0, 3).Items[1].Time

		for _, c := range []struct {
			since       hotline.Time
			limit, want uint64
			more        bool
		}{{second, 1, 1, true}, {second, 2, 2, false}, {second, 3, 2, false}, {second + 1, 3, 1, false},
			{1, 3, 3, false}, {nodetest.Now() + 1000, 3, 0, false}} {
			if v := list(c.since, c.limit); uint64(len(v.Items)) != c.want || v.More != c.more {
				t.Errorf("%+v: %d items, more: %v", c, len(v.Items), v.More)
			}
		}
	})
}

// Promise: a node stops answering at whichever reply a desk has gone.
func TestAnswerEndsWithItsDesk(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		a.node.Receive(w.B.Ratification(nodetest.Now(), a.alert))
		for name, r := range map[string]*desk.Request{
			"gather":    {Gather: &desk.GatherRequest{ID: a.alert.ID.String()}},
			"latest":    {Gather: &desk.GatherRequest{Inbox: &desk.InboxRequest{Limit: 1}, Only: desk.OnlyLatest}},
			"documents": {Documents: new(desk.DocumentsRequest)},
		} {
			for last := range a.ask(liaison, r, "") {
				sent := 0
				err := a.Handle(t.Context(), liaison, r, func(*desk.Reply) error {
					sent++
					if sent > last {
						return io.ErrClosedPipe
					}
					return nil
				})
				if !errors.Is(err, io.ErrClosedPipe) || sent != last+1 {
					t.Errorf("%s: reply %d fails, and %d are sent: %v", name, last+1, sent, err)
				}
			}
		}
	})
}

// Promise: a party's latest statements are those of the ten minutes up to its newest.
func TestLatestStatementsSpanTenMinutes(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		for range 3 {
			time.Sleep(5 * time.Minute)
			a.node.Receive(w.B.Text(nodetest.Now(), "XA", "words"))
		}
		r := &desk.GatherRequest{Inbox: &desk.InboxRequest{Limit: 1}, Only: desk.OnlyLatest}
		replies := a.ask(liaison, &desk.Request{Gather: r}, "")
		if shown := slices.DeleteFunc(replies, func(r *desk.Reply) bool { return r.Show == nil }); len(shown) != 3 {
			t.Errorf("%d of 4 statements are shown", len(shown))
		}
	})
}

// Promise: live cases and the times of desks go only to a desk that asks for them, since an older
// one would refuse the answer. Live cases go only to an officer who may read everything.
func TestNewFieldsComeOnlyOnRequest(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Group(1)[0])
		a.Status.Member = a.node.Group.Member
		for _, asks := range []bool{false, true} {
			if r := a.ask(liaison, &desk.Request{Ready: &desk.ReadyRequest{Desks: asks}}, "")[0]; (r.Ready.Desks != nil) != asks {
				t.Errorf("asks %v: desks %v", asks, r.Ready.Desks)
			}
			for _, role := range []hotline.Role{hotline.Liaison, hotline.Technician, hotline.ReaderAmber} {
				r := &desk.Request{Status: &desk.StatusRequest{Attention: true, Attacks: asks}}
				v := a.ask(desk.Officer{Roles: []hotline.Role{role}}, r, "")[0].Attention
				if (v.Live != nil) != (asks && role == hotline.Liaison) || v.Items[0].Cause != desk.CauseDuty {
					t.Errorf("%s asks %v: %+v", role, asks, v)
				}
			}
		}
	})
}

// Promise: only its author adds a note. A list has the case with the newest note first, and opens
// only the texts that were asked for.
func TestNotesAreListedAsAsked(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		detection := w.A.Detection(nodetest.Now())
		a.node.Submit(detection)
		author := liaison
		author.Key = w.A.Officer("L1").Public().ID()
		for i, about := range []*hotline.Statement{a.alert, a.alert, detection} {
			time.Sleep(time.Second)
			note := hotline.CaseNote{Convention: w.A.Convention.ID, Case: hotlinetest.CaseOf(about), Status: hotline.Actual,
				Issued: nodetest.Now(), Act: hotline.NoteWrites}
			raw, err := hotline.SignCaseNote(note, fmt.Sprint(i), &a.node.Docs.OwnDirectory().Directory, w.A.Officer("L1"))
			nodetest.Must(t, err)
			r := &desk.Request{Note: &desk.NoteRequest{Note: raw}}
			a.ask(liaison, r, hotline.CodeDenied)
			a.ask(author, r, "")
		}
		outside := w.B.Text(nodetest.Now(), "XA", "in no case")
		a.node.Receive(outside)
		for r, want := range map[desk.NotesRequest]string{
			{}: "", {All: true}: "2;01;", {Newest: true}: "2;1;", {ID: a.alert.ID.String()}: "01;", {ID: outside.ID.String()}: "",
			{All: true, Limit: 1}: "2;", {All: true, Limit: 1, After: detection.InCase()}: "01;",
			{All: true, After: a.alert.InCase()}: "", {Newest: true, Limit: 1}: "2;1;", // the alert has an open duty
		} {
			got := ""
			for _, reply := range a.ask(liaison, &desk.Request{Notes: &r}, "") {
				for _, note := range reply.Notebook.Notes {
					got += string(note.Text)
				}
				got += ";"
			}
			if got != want {
				t.Errorf("%+v: %q, want %q", r, got, want)
			}
		}
		a.ask(liaison, &desk.Request{Notes: &desk.NotesRequest{ID: hotline.ID{1}.String()}}, hotline.CodeNotFound)
	})
}

// Promise: a cursor that no node has written is refused.
func TestCursorNamesAnEntry(t *testing.T) {
	for _, text := range []string{"XA.1.7.0123abc", "XA.0.7.0123abcd", "xa.1.7.0123abcd", "XA.1.07.0123abcd"} {
		if _, err := parseCursor(text); hotline.CodeOf(err) != hotline.CodeMalformed {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Promise: third parties cannot make a statement's view too large by saying that they relayed it.
func TestRelayReportsHaveALimit(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		id := hotline.ID{1}
		h := w.B.Header(hotline.KindPassedOn, nodetest.Now(), hotlinetest.To("XA"))
		report := &hotline.Received{Statement: w.B.ByGroup(h, &hotline.PassedOn{To: "XC", Statement: id, Envelope: id}).Raw}
		entries := func(yield func(*hotline.Entry, any) bool) {
			for range hotline.MaxDeskDuties + 1 {
				if !yield(nil, report) {
					return
				}
			}
		}
		if got := len(findRelayReports(entries, id)); got != hotline.MaxDeskDuties {
			t.Errorf("%d reports", got)
		}
	})
}

// Promise: a desk that fetches documents counts as having the directory in force, and shows which
// suite it still lacks.
func TestRequestForDocumentsIsAVisit(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		a := newAnswering(t, w, w.Alone())
		next := w.A.Convention.Convention
		next.Version = 2
		next.Previous = w.A.Convention.ID
		next.Suite = hotline.Suite3
		next.ValidFrom = nodetest.Now() + 3600_000
		a.node.Publish(hotlinetest.SignConvention(w.A.Convention, &next, w.A, w.B))
		a.ask(liaison, &desk.Request{Documents: &desk.DocumentsRequest{Convention: 1}}, "")
		if a.Visitors.Report().Last["XA-L1"].Directory != 1 || a.Progress.Report()["XA-L1"].Lacks != hotline.Suite3 {
			t.Errorf("%+v, %+v", a.Visitors.Report(), a.Progress.Report())
		}
	})
}

// Promise: a node gives no proof from files that differ from the log that was cosigned.
func TestProofIsVerifiedBeforeItLeaves(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		cosigned, other := w.Group(1)[0], w.Alone()
		st := w.A.Text(nodetest.Now(), "XB", "words")
		size := cosigned.Submit(st) + 1
		time.Sleep(time.Second) // so that the entries differ
		other.Submit(st)
		root, err := cosigned.Store.RootAt(size)
		nodetest.Must(t, err)
		note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size, Root: root}, w.A.Log)
		nodetest.Must(t, err)
		cosigned.Answer(func(*group.Request) *group.Reply { return &group.Reply{Cosigned: note} })
		heads := &witness.HeadCache{Context: t.Context(), Store: cosigned.Store, Group: cosigned.Group,
			Keys: cosigned.Keys(), Collector: new(witness.Collector)}
		for n, want := range map[*nodetest.Node]bool{cosigned: true, other: false} {
			ex := &Exporter{Store: n.Store, Heads: heads}
			proved := false
			err := ex.sendInclusionProof(t.Context(), &desk.ProofRequest{ID: st.ID.String()}, func(r *desk.Reply) error {
				proved = len(r.Proof.Proof) > 0
				return nil
			})
			if proved != want || (err == nil) != want {
				t.Errorf("proved is %v, want %v: %v", proved, want, err)
			}
		}
	})
}
