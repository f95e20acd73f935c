package node_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
)

func (p *party) publish(t *testing.T, raw []byte) {
	t.Helper()
	if _, err := p.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: raw}}); err != nil {
		t.Fatal(err)
	}
}

// Promise: a peer that floods us with documents is refused before any signature is verified. Its
// statements and those of other peers are still accepted.
func TestDocumentsComeAtAPace(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		node := w.parties["XA"].nodes[0]
		hand := func(from hotline.Party) hotline.Code {
			return node.Document(t.Context(), from, []byte("no document")).Code
		}
		if code := hand("XB"); code != hotline.CodeMalformed {
			t.Errorf("the first is answered %q", code)
		}
		code := hotline.Code("")
		for n := 0; code != hotline.CodeBusy && n < 10*hotline.DocumentBurst; n++ {
			code = hand("XB")
		}
		if code != hotline.CodeBusy {
			t.Errorf("after %d at once the answer is %q", 10*hotline.DocumentBurst, code)
		}
		if code := hand("XC"); code != hotline.CodeMalformed {
			t.Errorf("another party is answered %q", code)
		}
		w.settled("XB", "XA")
	})
}

// Promise: documents spread by themselves. A new party knows one other party, and only that party
// knows the new one: soon all parties have lines to each other. The new party is an observer,
// without officers that could import documents.
func TestDocumentsReachEverybody(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepareObserved(t, hotlinetest.Terms("crisis"), 1, []hotline.Party{"XD"}, "XA", "XB", "XC", "XD")
		for code, lacks := range map[hotline.Party][]hotline.Party{"XA": nil, "XB": {"XD"}, "XC": {"XD"}, "XD": {"XB", "XC"}} {
			p, folder := w.parties[code], t.TempDir()
			if err := os.CopyFS(folder, os.DirFS(w.docs)); err != nil {
				t.Fatal(err)
			}
			for _, of := range lacks {
				if err := os.Remove(filepath.Join(folder, fmt.Sprintf("directory-%s-1.cbor", of))); err != nil {
					t.Fatal(err)
				}
			}
			p.cfgs[0].Documents = folder
			w.startAll(p)
		}
		for _, p := range w.parties {
			until(t, "lines from "+string(p.Code)+" to everybody", func() bool {
				up := 0
				for _, v := range p.status(t).Peers {
					if v.Link == desk.LinkUp {
						up++
					}
				}
				return up == len(w.parties)-1
			})
		}
	})
}

// Promise: a new convention and a new directory during an open case lose no statement. Statements
// logged under the old numbers are judged by the old documents, and later ones by the new
// documents. A party that lacks a document gets it.
func TestDocumentsChangeWhileStatementsAreInFlight(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		w.ready()
		alert := w.warn("XA", "XB") // in flight: no officer has answered at XB yet

		// Revoke the author's key, renew the directory twice, and amend the terms.
		revoked := now() + 1
		for number := uint64(2); number <= 3; number++ {
			page := a.Page(number)
			page.Nodes, page.Issued = a.page.Nodes, now()
			for i := range page.Officers {
				if page.Officers[i].Name == "XA-O1" {
					page.Officers[i].Revoked = revoked
				}
			}
			a.publish(t, a.SignDirectory(page))
		}
		next := a.Convention.Convention
		next.Version, next.Previous, next.ValidFrom = 2, a.Convention.Hash, now()
		next.Terms.Acknowledge[hotline.Immediate-1] = 20 * 60 * 1000
		amended := hotlinetest.SignConvention(a.Convention, &next, a.Party, b.Party)
		a.publish(t, amended)

		// This statement is drafted under the old documents during the overlap, and logged under the
		// new ones.
		overlap := a.Text(now(), "XB", "drafted before the change", func(h *hotline.Header) { h.Authors = nil })
		overlap = a.By(overlap.Header, &hotline.Note{Text: "drafted before the change"}, "O2")
		a.submit(t, 0, overlap)
		until(t, "the revocation", func() bool { return now() > revoked })
		late := a.Text(now(), "XB", "signed with a revoked key")
		if _, err := a.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: late.Raw}}); hotline.CodeOf(err) != hotline.CodeRevoked {
			t.Errorf("a revoked officer's statement is answered %v, want %s", err, hotline.CodeRevoked)
		}

		seenA := a.watch(t, 0)
		w.startAll(b)
		for _, st := range []*hotline.Statement{alert, overlap} {
			wait(t, seenA, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
		}
		re, err := b.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: alert.ID.String()}})
		if err != nil {
			t.Fatal(err)
		}
		if re.Show.Item.Code != "" {
			t.Errorf("the alert is at the receiver with code %q, want accepted", re.Show.Item.Code)
		}
		status, err := b.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if v := status.Status; v.ConventionVersion != 2 || v.Peers[0].Directory != 3 {
			t.Errorf("receiver holds version %d and directory %d, want 2 and 3", v.ConventionVersion, v.Peers[0].Directory)
		}
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		wait(t, seenA, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.Kind == hotline.KindAcknowledgement })
	})
}

// Promise: our new directory does not wait behind third parties' directories, even if the peer
// refuses every offer.
func TestNewDirectoryOvertakesRefusedOffers(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, peer := startScriptedPeer(t, nil)
		a := w.parties["XA"]
		offers := make(chan hotline.Party, 64)
		peer.offered.Store(new(func(raw []byte) *link.Answer {
			if st, err := hotline.Parse(raw); err == nil && st.Header.Kind == hotline.KindDirectory {
				offers <- st.Header.From
				time.Sleep(time.Second)
			}
			return &link.Answer{Code: hotline.CodeDocument}
		}))
		for <-offers != "XA" {
		}
		page := a.Page(2)
		page.Nodes = a.page.Nodes
		a.publish(t, a.SignDirectory(page))
		if first, second := <-offers, <-offers; first != "XA" || second != "XC" {
			t.Errorf("the directories of %s and %s follow, want ours and then that of XC", first, second)
		}
	})
}

// Promise: if we hold a directory of another party that its nodes have not imported, we learn of it
// before a warning is sealed to a key that they may lack. The finding ends with their import.
func TestDirectoryThatItsOwnerDoesNotUseIsFound(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const code = "peer-directory-unused"
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		w.startAll(b)
		w.ready()
		page := b.Page(2)
		page.Nodes, page.Issued = b.page.Nodes, now()
		signed := b.SignDirectory(page)

		a.publish(t, signed)
		time.Sleep(link.HelloInterval)
		if list := findingsOf(a.nodes[0], code); len(list) > 0 {
			t.Errorf("one hello, which may be from a node that lags, raises %v", list)
		}
		time.Sleep(10 * link.HelloInterval)
		if list := findingsOf(a.nodes[0], code); len(list) != 1 || !slices.Equal(list[0].About, []string{"XB"}) {
			t.Fatalf("findings %v, want one about XB", list)
		}

		b.publish(t, signed)
		until(t, "the end of the finding", func() bool { return len(findingsOf(a.nodes[0], code)) == 0 })
	})
}

// Promise: a party does not read "ready" while others hold a directory of its own that it has not
// imported. Every node says so, also after a restart. Only an import puts that directory in force.
func TestPartyLearnsOfTheDirectoryThatItHasNotImported(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const code = "directory-not-imported"
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		reporting := func() (count int) {
			for _, n := range b.nodes {
				if hasFinding(n, code) {
					count++
				}
			}
			return count
		}
		signed := b.next(2, func(*hotline.Officer) {})

		a.publish(t, signed)
		time.Sleep(link.HelloInterval)
		until(t, "the finding on every node", func() bool { return reporting() == len(b.nodes) })

		for i := range b.nodes {
			b.stop(t, i)
		}
		b.nodes = nil
		w.startAll(b)
		time.Sleep(link.HelloInterval)
		until(t, "the finding after a restart", func() bool { return reporting() == len(b.nodes) })
		if _, err := b.nodes[0].Preview(t.Context(), signed); err != nil {
			t.Fatalf("the directory is no longer one to import: %v", err)
		}

		b.publish(t, signed)
		until(t, "the end of the finding", func() bool { return reporting() == 0 })
		time.Sleep(3 * link.HelloInterval)
		if reporting() > 0 || hasFinding(a.nodes[0], "peer-directory-unused") {
			t.Errorf("after the import:\nXA: %v\nXB: %v", a.nodes[0].Ready(), b.nodes[0].Ready())
		}
	})
}

// Promise: only a newer directory that our own root key has signed raises the finding, and a later
// directory ends it too. No directory of ours enters our log from a peer.
func TestPeerCannotClaimADirectoryOfOurs(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const code = "directory-not-imported"
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		unchanged := func(*hotline.Officer) {}
		skipped, inForce, newer := a.next(2, unchanged), a.next(3, unchanged), a.next(4, unchanged)
		a.publish(t, inForce)
		forger := *a.Party
		forger.Root = hotlinetest.NewParty("XZ", "seed").Root
		handIn := func(raw []byte) hotline.Code { return a.nodes[0].Document(t.Context(), "XB", raw).Code }

		if got := cmp.Or(handIn(skipped), handIn(inForce)); got != "" {
			t.Errorf("a directory that is not newer is answered with %q", got)
		}
		if handIn(forger.SignDirectory(forger.Page(9))) == "" {
			t.Error("a forged directory is accepted")
		}
		if hasFinding(a.nodes[0], code) {
			t.Fatalf("a finding without proof: %v", a.nodes[0].Ready())
		}

		if got := handIn(newer); got != hotline.CodeDenied || !hasFinding(a.nodes[0], code) {
			t.Errorf("a newer directory is answered with %q: %v", got, a.nodes[0].Ready())
		}
		a.publish(t, a.next(5, unchanged))
		until(t, "the end of the finding", func() bool { return !hasFinding(a.nodes[0], code) })
	})
}

// Promise: a party counts as unable to be warned while others seal to a key that it has not put in
// force. A directory that keeps the key is a lesser fault.
func TestUnimportedKeysBreakReadiness(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		severityAfter := func(directory []byte) ready.Severity {
			a.nodes[0].Document(t.Context(), "XB", directory)
			list := findingsOf(a.nodes[0], "directory-not-imported")
			if len(list) != 1 {
				t.Fatalf("findings %v, want one", list)
			}
			return list[0].Severity
		}

		if got := severityAfter(a.next(2, func(*hotline.Officer) {})); got != ready.Degraded {
			t.Errorf("with the same keys: %s", got)
		}
		rotated, _ := a.nextKeys(t)
		rotated.Number = 3
		if got := severityAfter(a.SignDirectory(rotated)); got != ready.Broken {
			t.Errorf("with new keys: %s", got)
		}
	})
}
