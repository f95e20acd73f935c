package testnet

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: a group with a node of 0.13 stays in step at the 4,096th note. Until that node is
// updated, further notes and calls are refused, ready says so, and a call can still be ended.
// Afterwards they are taken, none is dropped, and a node that goes back to 0.13 stops.
func TestNotesWaitForTheLastOldNode(t *testing.T) {
	long.Test(t, "builds the last release and writes thousands of notes through six processes")
	a := startMixed(t, hotline.Suite3, network.FaultTerms(), func(o *network.Options) { o.FurtherLiaisons = 20 })
	old, current := a.XA.Nodes[0], a.XA.Nodes[1]
	a.update(current)
	a.update(a.XA.Nodes[2])
	a.leadWith(a.XA, false)
	operator, director := a.XA.Officer("O1"), a.XA.Officer("A1")

	called, oldest := a.settledCase(), a.settledCase()
	call := hotline.CaseNote{Case: called, Act: hotline.NoteCalls}
	open, err := a.writeNotes(operator, current, call, 1)
	a.must(err)
	_, err = a.writeNotes(operator, current, hotline.CaseNote{Case: oldest, Act: hotline.NoteWrites}, 1)
	a.must(err)
	a.fillNotes(ledger.FirstFormNotes - 2)
	a.wantNotes(ledger.FirstFormNotes)

	text := hotline.CaseNote{Case: called, Act: hotline.NoteWrites}
	secondCall := hotline.CaseNote{Case: oldest, Act: hotline.NoteCalls}
	wantRefusals := func(when string, through *network.Node) {
		t.Helper()
		for _, n := range []hotline.CaseNote{text, secondCall} {
			if _, err := a.writeNotes(operator, through, n, 1); hotline.CodeOf(err) != hotline.CodeVersion {
				t.Fatalf("%s, a %s: %v", when, n.Act, err)
			}
		}
	}
	wantRefusals("through the old node", old)
	wantRefusals("through a new node", current)
	_, err = a.try(a.newDesk, operator, "note", oldest.ID.Short(), "--call-director")
	a.must(contains(fmt.Sprint(err), "telephone the duty director"))
	a.must(contains(a.run(a.newDesk, operator, "search", "--limit", "99", "Noted"), oldest.ID.Short()))
	a.until("the finding", func() error { return a.checkNotesFull(current, true) })

	a.must(old.Stop())
	wantRefusals("while the old node is down", current)
	a.must(old.Start(t.Context()))
	a.leadWith(a.XA, true)
	wantRefusals("under the old leader", current)
	a.leadWith(a.XA, false)
	end := hotline.CaseNote{Case: called, Act: hotline.NoteEndsCall, Call: open.Call.Note}
	_, err = a.writeNotes(director, current, end, 1)
	a.must(err)
	a.wantNotes(ledger.FirstFormNotes + 1)

	// Nothing can keep an old leader from dropping a notebook for a note that it gets itself.
	a.leadWith(a.XA, true)
	_, err = a.writeNotes(operator, old, text, 1)
	a.must(err)
	a.wantNotes(ledger.FirstFormNotes + 1)

	a.update(old)
	a.until("the note is taken", func() error {
		_, err := a.writeNotes(operator, current, text, 1)
		return err
	})
	_, err = a.writeNotes(operator, old, secondCall, 1)
	a.must(err)
	a.wantNotes(ledger.FirstFormNotes + 3)
	a.until("the finding's end", func() error { return a.checkNotesFull(current, false) })

	a.must(old.Stop())
	network.SetProgram(old, a.oldNode)
	if old.Start(t.Context()) == nil { // it stops at a snapshot while it starts, or later at a command
		<-network.ExpectExit(old)
	}
	log, err := network.LogSinceStart(old)
	a.must(err)
	if !strings.Contains(log, "cannot be read") && !strings.Contains(log, "unknown field") {
		t.Errorf("the old program has stopped for another reason:\n%s", log)
	}
	a.update(old)
	a.wantNotes(ledger.FirstFormNotes + 3)
	a.must(a.CheckInvariants(t.Context()))
}

// settledCase opens a case of XA that has no duty left.
func (a *amendment) settledCase() hotline.CaseID {
	operator := a.XA.Officer("O1")
	detection, _, err := operator.Say(a.t.Context(), network.UnsignedDetection(hotline.Routine, "Told by telephone."))
	a.must(err)
	assessment := network.UnsignedAssessment(detection, network.SampleFacts, "")
	assessment.Verdict, assessment.Answers = hotline.BelowThreshold, make([]bool, len(assessment.Answers))
	_, _, err = operator.Say(a.t.Context(), assessment)
	a.must(err)
	return *detection.InCase()
}

// writeNotes has an officer write count notes like n through one node.
func (a *amendment) writeNotes(o *network.Officer, through *network.Node, n hotline.CaseNote,
	count int) (last *desk.NotebookView, err error) {
	key, err := keys.Load(filepath.Join(o.Home, o.Name+ceremony.KeyExt), keys.PurposeOfficer, []byte(network.Passphrase))
	if err != nil {
		return nil, err
	}
	o = network.CloneConnectedTo(o, through)
	defer network.Disconnect(o)
	for range count {
		n.Convention, n.Status, n.Issued = a.Net.Documents.Convention().ID, hotline.Actual, network.Now()
		raw, err := hotline.SignCaseNote(n, "Noted.", &a.Net.Documents.Directory(a.XA.Code).Directory, key)
		if err != nil {
			return nil, err
		}
		var r *desk.Reply
		request := &desk.Request{Note: &desk.NoteRequest{Note: raw}}
		a.until("an outcome of the note", func() error {
			r, err = o.Ask(a.t.Context(), request)
			if c := hotline.CodeOf(err); c == hotline.CodeNotLeader || c == hotline.CodeUnknown {
				return err
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		last = r.Notebook
	}
	return last, nil
}

// fillNotes has the liaisons of XA write count notes, each within the limits of a day and a case.
func (a *amendment) fillNotes(count int) {
	var wg sync.WaitGroup
	for i := 0; count > 0; i++ {
		liaison, share := a.XA.Officer(fmt.Sprint("L", i+1)), min(count, 200)
		n := hotline.CaseNote{Case: a.settledCase(), Act: hotline.NoteWrites}
		wg.Go(func() {
			if _, err := a.writeNotes(liaison, a.XA.Nodes[i%len(a.XA.Nodes)], n, share); err != nil {
				a.t.Error(err)
			}
		})
		count -= share
	}
	wg.Wait()
}

// wantNotes checks that every node of XA holds the same number of notes in each case, and total in
// all.
func (a *amendment) wantNotes(total int) {
	a.t.Helper()
	var first map[hotline.CaseID]uint64
	for _, node := range a.XA.Nodes {
		counts := map[hotline.CaseID]uint64{}
		reader := network.CloneConnectedTo(a.XA.Officer("L1"), node)
		defer network.Disconnect(reader)
		a.until("the notes of "+node.Name, func() error {
			clear(counts)
			sum := 0
			err := reader.Stream(a.t.Context(), &desk.Request{Notes: &desk.NotesRequest{Newest: true}},
				func(r *desk.Reply) error {
					if r.Notebook != nil {
						counts[r.Notebook.Case] = r.Notebook.Count
						sum += int(r.Notebook.Count)
					}
					return nil
				})
			if err == nil && sum != total {
				err = fmt.Errorf("%d notes, want %d", sum, total)
			}
			return err
		})
		if first == nil {
			first = counts
		}
		if !maps.Equal(counts, first) {
			a.t.Fatalf("%s holds other notes than %s", node.Name, a.XA.Nodes[0].Name)
		}
	}
}

func (a *amendment) checkNotesFull(n *network.Node, want bool) error {
	technician := network.CloneConnectedTo(a.XA.Officer("T1"), n)
	defer network.Disconnect(technician)
	r, err := technician.Ask(a.t.Context(), &desk.Request{Ready: &desk.ReadyRequest{}})
	if err != nil {
		return err
	}
	if slices.ContainsFunc(r.Ready.Findings, func(f ready.Finding) bool { return f.Code == "notes-full" }) != want {
		return fmt.Errorf("ready says: %s", r.Ready)
	}
	return nil
}
