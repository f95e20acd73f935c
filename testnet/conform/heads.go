package conform

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/light"
)

// badCheckpoint spoils a checkpoint that would be cosigned. The true one must be cosigned afterwards.
func (s *session) badCheckpoint(ctx context.Context) error {
	if err := s.cosigns(ctx); err != nil {
		return err
	}
	if err := s.send(ctx, s.text()); err != nil {
		return err
	}
	c, good := s.us.Checkpoint(s.us.Entries(), s.cosigned)
	k, text := s.us.Keys(), c.Text()
	withNote := func(note []byte) tlog.Extension { return tlog.Extension{Old: good.Old, Proof: good.Proof, Note: note} }
	signed := func(text string, key keys.Signer) tlog.Extension { return withNote(signNote(good.Note, text, key)) }
	ofOrigin := func(party hotline.Party, generation uint64) tlog.Extension {
		other := tlog.Checkpoint{Origin: tlog.Origin(string(party), generation), Size: c.Size, Root: c.Root}
		return tlog.Extension{Note: must(tlog.SignCheckpoint(other, k.Log))}
	}
	for _, x := range []struct {
		what string
		tlog.Extension
	}{
		{"that a stranger signed", withNote(must(tlog.SignCheckpoint(c, s.stranger())))},
		{"that a stranger signed under the hash of the log key", signed(text, s.stranger())},
		{"that the service key signed", withNote(must(tlog.SignCheckpoint(c, k.Service)))},
		{"without a signature", withNote([]byte(text + "\n"))},
		{"of another party's log", ofOrigin(s.peer, 1)},
		{"of a generation that no directory opens", ofOrigin(s.us.Code, 2)},
		{"with an extension line", signed(text+"more\n", k.Log)},
		{"with a zero before its size", signed(strings.Replace(text, "\n", "\n0", 1), k.Log)},
		{"with an old size beyond its own", tlog.Extension{Old: c.Size + 1, Note: good.Note}},
	} {
		if err := s.expectRefusal(ctx, "a checkpoint "+x.what, &link.Question{Checkpoint: x.Encode()}); err != nil {
			return err
		}
	}
	return within("after the refusals", s.cosigns(ctx))
}

// signNote signs any text with any key, under the name and the key's hash in the last line of model.
func signNote(model []byte, text string, key keys.Signer) []byte {
	fields := bytes.Fields(model)
	name, hash := fields[len(fields)-2], must(base64.StdEncoding.DecodeString(string(fields[len(fields)-1])))[:4]
	signature := base64.StdEncoding.EncodeToString(slices.Concat(hash, must(key.Sign([]byte(text)))))
	return fmt.Appendf(nil, "%s\n\u2014 %s %s\n", text, name, signature)
}

// unprovenHead names heads that the peer's log does not extend. A peer that believed one could be
// silenced by any member.
func (s *session) unprovenHead(ctx context.Context) error {
	ours := s.us.Tender(s.text())
	if err := s.accepts(ctx, ours); err != nil {
		return err
	}
	proven := s.us.Hello(s.peer).Hello
	longer := hotline.PeerHead{Origin: proven.Head.Origin, Size: proven.Head.Size + 1<<20, Root: proven.Head.Root}
	otherRoot := hotline.PeerHead{Origin: proven.Head.Origin, Size: proven.Head.Size, Root: [32]byte{1}}
	// headOf returns the head that a tender or receipt would prove for a leaf that it was not made for.
	headOf := func(raw []byte) (*hotline.PeerHead, *link.HeadProof) {
		r, leaf := must(hotline.ParseReceipt(raw)), [32]byte{1}
		return &hotline.PeerHead{Origin: proven.Head.Origin, Size: r.Index + 1, Root: must(r.Root(leaf))},
			&link.HeadProof{Leaf: leaf, Receipt: raw}
	}
	for _, x := range []struct {
		what  string
		claim func(*link.Hello)
	}{
		{"without a proof", func(h *link.Hello) { h.Head = &longer }},
		{"with the receipt of a smaller tree", func(h *link.Hello) { h.Head, h.Proof = &longer, proven.Proof }},
		{"with the receipt of another root", func(h *link.Hello) { h.Head, h.Proof = &otherRoot, proven.Proof }},
		{"with the receipt of another leaf", func(h *link.Hello) { h.Head, h.Proof = headOf(proven.Proof.Receipt) }},
		{"with a tender of the tester", func(h *link.Hello) { h.Head, h.Proof = headOf(ours.Tender) }},
		{"with a checkpoint that the tester signed", func(h *link.Hello) {
			c := tlog.Checkpoint{Origin: longer.Origin, Size: longer.Size, Root: longer.Root}
			h.Head, h.Checkpoint = &longer, must(tlog.SignCheckpoint(c, s.us.Keys().Log))
		}},
	} {
		q := s.us.Hello(s.peer)
		q.Hello.Proof = nil
		x.claim(q.Hello)
		if err := s.expectCode(ctx, "a hello that names a head "+x.what, q, ""); err != nil {
			return err
		}
		if err := s.send(ctx, s.text()); err != nil {
			return within("after a head "+x.what, err)
		}
	}
	return nil
}

// silence is how long a node that is behind must give no receipt. One that is only slow to start
// answers busy too.
const silence = 3 * time.Second

// provenHead has the node restored from a copy that lacks a receipted statement. The tester's hello
// proves that receipt.
func (s *session) provenHead(ctx context.Context) error {
	if err := s.killAndStart(ctx, askBackup); err != nil {
		return err
	}
	if err := s.send(ctx, s.text(), s.text()); err != nil {
		return err
	}
	if err := s.killAndStart(ctx, askRestore); err != nil {
		return err
	}
	conn, err := s.connect(ctx)
	if err != nil {
		return err
	}
	const what = "the code busy from a log that lacks a proven head"
	q := s.us.Tender(s.text()).Question()
	for until := time.Now().Add(silence); time.Now().Before(until) && timing.Sleep(ctx, light.RetryPause); {
		a, err := light.AskOn(ctx, conn, q)
		switch {
		case errors.Is(err, light.ErrNoAnswer):
			if conn, err = s.connect(ctx); err != nil {
				return err
			}
		case err != nil:
			return expected(what, err)
		case a.Code != hotline.CodeBusy && a.Code != hotline.CodeNotLeader || a.Receipt != nil:
			return expected(what, describe(a))
		}
	}
	return nil
}
