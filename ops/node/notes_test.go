package node_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// note signs a note as an officer, sealed as directory d says, and gives it to a node. It retries
// while the group has no leader.
func (p *party) note(t *testing.T, node int, post string, d *hotline.Directory, n hotline.CaseNote,
	text string) (v *desk.NotebookView, err error) {
	t.Helper()
	n.Convention, n.Status, n.Issued = p.Convention.ID, hotline.Actual, now()
	raw, err := hotline.SignCaseNote(n, text, d, p.Officer(post))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	who := desk.Officer{Name: p.Name(post), Roles: hotline.Roles, Key: p.Officer(post).Public().ID()}
	for {
		err = p.nodes[node].Handle(ctx, who, &desk.Request{Note: &desk.NoteRequest{Note: raw}},
			func(r *desk.Reply) error { v = r.Notebook; return nil })
		if c := hotline.CodeOf(err); c != hotline.CodeNotLeader && c != hotline.CodeUnknown || ctx.Err() != nil {
			return v, err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (p *party) notebook(t *testing.T, node int, in hotline.CaseID) *desk.NotebookView {
	t.Helper()
	return p.commit(t, node, 0, &desk.Request{Notes: &desk.NotesRequest{Case: &in}}).Notebook
}

// Promise: a call pages the director until the director answers, and the page holds no word of the
// note. Nobody else can stop it, and a call that would reach nobody is refused.
func TestDirectorIsPagedUntilTheAnswer(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		bell := w.startPaged(a)
		w.startAll(w.parties["XB"])
		w.ready()
		detection := a.Detection(now())
		a.submit(t, 0, detection)
		call := hotline.CaseNote{Case: hotlinetest.CaseOf(detection), Act: hotline.NoteCalls}
		if _, err := a.note(t, 0, "A1", a.page, call, ""); hotline.CodeOf(err) != hotline.CodeLadder {
			t.Errorf("the only director calls: %v", err)
		}
		unknown := hotline.CaseNote{Case: hotline.CaseID{Party: "XB", ID: detection.ID}, Act: hotline.NoteCalls}
		if _, err := a.note(t, 0, "L1", a.page, unknown, ""); hotline.CodeOf(err) != hotline.CodeNotFound {
			t.Errorf("a call to no case: %v", err)
		}
		v, err := a.note(t, 0, "L1", a.page, call, "They threaten us.")
		if err != nil || !slices.Equal(v.Call.Who, []string{"XA-A1"}) || v.Call.Unpaged != nil {
			t.Fatalf("%+v, %v", v, err)
		}
		page := bell.wakes(t, string(desk.CauseDirector), "XA-A1", detection)
		status := a.commit(t, 0, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}})
		if !slices.ContainsFunc(status.Attention.Items, func(it desk.Item) bool { return it.Cause == desk.CauseDirector && it.Rings }) {
			t.Errorf("no item rings: %+v", status.Attention.Items)
		}
		end := hotline.CaseNote{Case: call.Case, Act: hotline.NoteEndsCall, Call: v.Call.Note}
		if _, err := a.note(t, 0, "L2", a.page, end, ""); hotline.CodeOf(err) != hotline.CodeDenied {
			t.Errorf("a colleague ends the call: %v", err)
		}
		if v, err = a.note(t, 0, "A1", a.page, end, ""); err != nil || v.Call != nil {
			t.Fatalf("%+v, %v", v, err)
		}
		bell.ends(t, page)
	})
}

// Promise: the first note waits until every node has said that it knows notes. After that the
// director can be called while a node is down, even by nodes that have started since.
func TestNotesWaitForEveryNode(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		a := w.parties["XA"]
		w.startAll(a)
		detection := a.Detection(now())
		a.submit(t, 0, detection)
		restartWithoutThird := func() {
			for _, n := range a.nodes {
				if err := n.Close(); err != nil {
					t.Fatal(err)
				}
			}
			a.nodes[0], a.nodes[1] = w.start(a.cfgs[0]), w.start(a.cfgs[1])
		}
		restartWithoutThird()
		n := hotline.CaseNote{Case: hotlinetest.CaseOf(detection), Act: hotline.NoteWrites}
		if _, err := a.note(t, 0, "O1", a.page, n, "first"); hotline.CodeOf(err) != hotline.CodeVersion ||
			!strings.Contains(err.Error(), a.cfgs[2].Node) {
			t.Fatalf("with a silent node: %v", err)
		}
		a.nodes[2] = w.start(a.cfgs[2])
		for end := time.Now().Add(deadline); ; time.Sleep(50 * time.Millisecond) {
			if _, err := a.note(t, 0, "O1", a.page, n, "first"); err == nil {
				break
			} else if time.Now().After(end) {
				t.Fatal(err)
			}
		}
		restartWithoutThird()
		n.Act = hotline.NoteCalls
		v, err := a.note(t, 1, "O1", a.page, n, "second")
		if err != nil || v.Call == nil || !slices.Equal(v.Call.Unpaged, []string{"XA-A1"}) {
			t.Fatalf("a call without channels: %+v, %v", v, err)
		}
		if notes := a.notebook(t, 0, n.Case).Notes; len(notes) != 2 || string(notes[0].Text) != "first" {
			t.Errorf("%+v", notes)
		}
	})
}

// Promise: a note stays readable after a rotation. Destroying its key erases the text and says so,
// and leaves the owner and the later notes.
func TestNotesFollowTheSealingKeys(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		d, give := a.nextKeys(t)
		old := a.Sealing.Public().ID()
		detection := a.Detection(now())
		a.submit(t, 0, detection)
		a.submit(t, 0, a.Assessment(now(), detection, nil))
		n := hotline.CaseNote{Case: hotlinetest.CaseOf(detection), Act: hotline.NoteAssigns, Owner: "XA-O2"}
		if _, err := a.note(t, 0, "O1", a.page, n, "old"); err != nil {
			t.Fatal(err)
		}
		give(0)
		a.publish(t, a.SignDirectory(d))
		n.Act, n.Owner = hotline.NoteWrites, ""
		if _, err := a.note(t, 0, "O1", a.page, n, "late"); hotline.CodeOf(err) != hotline.CodeUnreadable {
			t.Errorf("sealed to the retired key: %v", err)
		}
		if _, err := a.note(t, 0, "O1", d, n, "new"); err != nil {
			t.Fatal(err)
		}
		if v := a.notebook(t, 0, n.Case); string(v.Notes[0].Text) != "old" {
			t.Fatalf("after the rotation: %+v", v)
		}
		order := *d
		order.Number, order.Prefixes = 3, []hotline.ID{hotline.DestructionMark(old)}
		until(t, "the line, without which no key is destroyed", func() bool { return a.line(t, 0).Link == desk.LinkUp })
		a.publish(t, a.SignDirectory(&order))
		v := a.notebook(t, 0, n.Case)
		for end := time.Now().Add(deadline); !v.Notes[0].Destroyed && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
			v = a.notebook(t, 0, n.Case)
		}
		if !v.Notes[0].Destroyed || v.Notes[0].Text != nil || string(v.Notes[1].Text) != "new" || v.Owner != "XA-O2" {
			t.Errorf("after the destruction: %+v", v)
		}
	})
}

// Promise: a new node that has not started holds up neither the first call nor a later one.
func TestNotesDoNotWaitForANewNode(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	for _, notesBefore := range []int{0, 1} {
		simulate(t, func(t *testing.T) {
			w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
			a := w.parties["XA"]
			w.startAll(a)
			detection := a.Detection(now())
			a.submit(t, 0, detection)
			note := func(act hotline.NoteAct) {
				if _, err := a.note(t, 0, "O1", a.page, hotline.CaseNote{Case: hotlinetest.CaseOf(detection), Act: act}, "x"); err != nil {
					t.Fatal(err)
				}
			}
			for range notesBefore {
				note(hotline.NoteWrites)
			}
			w.listReplacement(a, 2, "127.0.0.1:9")
			until(t, "the old node has left", func() bool { return len(a.status(t).Voters) == 2 })
			note(hotline.NoteCalls)
		})
	}
}
