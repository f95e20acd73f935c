package officer

import (
	"errors"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a node cannot pass off another statement, another index, or a checkpoint that our log
// key did not sign as the proof that an officer asked for.
func TestLogVerifierRefusesFalseProofs(t *testing.T) {
	t.Parallel()
	a, b := hotlinetest.NewParty("XA", "verifier"), hotlinetest.NewParty("XB", "verifier")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	directory := a.Directory(1)
	st := a.Text(hotlinetest.Epoch, "XB", "words")
	j := hotlinetest.NewJournal(a, hotlinetest.Epoch)
	j.Append(hotline.EntrySent, hotlinetest.Epoch, hotline.Scope{Class: hotline.ScopePair,
		Parties: []hotline.Party{"XA", "XB"}}, hotline.Outside, &hotline.Sent{Directory: 1, Convention: 1, Voters: 1,
		Sequences: []hotline.Sequence{{To: "XB", N: 1}}, Statement: st.Raw})
	var tree tlog.Frontier
	for _, raw := range j.Entries {
		tree.Append(tlog.LeafHash(raw))
	}
	head := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 2, Root: tree.Root()}
	v := LogVerifier{Directory: directory}
	for name, c := range map[string]struct {
		signer *hotlinetest.Party
		id     hotline.ID
		index  uint64
		want   error
	}{
		"true proof":        {a, st.ID, 1, nil},
		"another statement": {a, hotline.ID{1}, 1, desk.ErrAnswer},
		"another index":     {a, st.ID, 0, desk.ErrAnswer},
		"another key":       {b, st.ID, 1, desk.ErrAnswer},
	} {
		note, err := tlog.SignCheckpoint(head, c.signer.Log)
		if err != nil {
			t.Fatal(err)
		}
		proof := tlog.Proof{Index: 1, Path: []tlog.Hash{tlog.LeafHash(j.Entries[0])}, Checkpoint: note}
		log, err := v.VerifyProof(c.id.String(), &desk.ProofView{Index: c.index, Entry: j.Entries[1], Proof: proof.Encode()})
		if !errors.Is(err, c.want) || err == nil && log.Checkpoint.Root != head.Root {
			t.Errorf("%s: got %+v, %v; want error %v", name, log, err, c.want)
		}
	}
}
