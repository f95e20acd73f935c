package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/officer"
)

// proofFile holds the files for a proof and its entry; "": no file.
type proofFile struct {
	out, entry string
	wait       bool
}

// newProofCmd makes a proof for outsiders that a statement was logged, with its witnesses.
func newProofCmd(a *app) *cobra.Command {
	var f proofFile
	cmd := &cobra.Command{
		Use:   "proof ID",
		Short: "Prove to an outsider that a statement stands in the own log, and name the witnesses",
		Long: "Prints a C2SP tlog-proof (https://c2sp.org/tlog-proof): the place of the statement's entry in the group's log, the path to the\n" +
			"log's root, and a checkpoint that witnesses have cosigned. It is verified here before it is shown. It says nothing about the text\n" +
			"of the statement. An outsider checks it with hotline-audit inclusion, with the documents of the convention and either the\n" +
			"entry (--entry writes it: the signed statement, its time and place; a sealed body stays sealed) or the leaf hash, which is\n" +
			"told beside. While no cosigned checkpoint covers the entry the verb refuses, or with --wait asks again until one does.",
		Args: cobra.ExactArgs(1),
	}
	cmd.PreRunE = checkIDs
	cmd.Flags().StringVar(&f.out, "out", "",
		"write the proof to this file, by custom NAME.tlog-proof, and not to standard output")
	cmd.Flags().StringVar(&f.entry, "entry", "", "write the bytes of the entry to this file")
	cmd.Flags().BoolVar(&f.wait, "wait", false, "ask again until a cosigned checkpoint covers the entry")
	cmd.RunE = a.withSession(func(ctx context.Context, s *session, args []string) error {
		p, err := s.proof(ctx, args[0], f.wait)
		if err != nil {
			return err
		}
		return s.handOut(p, &f)
	})
	return cmd
}

// provenEntry is a statement's entry with a proof that was verified.
type provenEntry struct {
	view *desk.ProofView
	leaf tlog.Hash
	head tlog.Checkpoint
	by   []hotline.Cosigned
}

// proof gets the proof of a statement and verifies it, waiting for a cosigned checkpoint if it is
// told to.
func (s *session) proof(ctx context.Context, id string, wait bool) (*provenEntry, error) {
	for {
		v, err := s.LogProof(ctx, id)
		switch {
		case err != nil:
			return nil, err
		case len(v.Proof) > 0:
			return s.verifyProof(id, v)
		case !wait:
			return nil, officer.Refuse(hotline.CodeBusy,
				"ask again later, or with --wait: hotline status shows the newest checkpoint",
				"entry %d is not under a cosigned checkpoint yet: the newest covers %d entries", v.Index, v.Cosigned)
		}
		if !sleep.For(ctx, hotline.RecordFresh) { // the node looks for a newer one no more often
			return nil, ctx.Err()
		}
	}
}

// verifyProof believes the node in nothing: the entry holds the statement that was asked for, and
// the proof leads from it to a checkpoint of the own log.
func (s *session) verifyProof(id string, v *desk.ProofView) (*provenEntry, error) {
	wrong := func(err error) error { return fmt.Errorf("%w: %w", desk.ErrAnswer, err) }
	_, st, err := hotline.StatementIn(v.Entry)
	if err != nil {
		return nil, wrong(err)
	}
	p, err := tlog.ParseProof(v.Proof)
	if err != nil {
		return nil, wrong(err)
	}
	if !officer.HasID(st, id) || p.Index != v.Index {
		return nil, wrong(fmt.Errorf("it is of %s at entry %d", st.ID, p.Index))
	}
	own, x := s.Directory(), &provenEntry{view: v, leaf: tlog.LeafHash(v.Entry)}
	if x.head, err = p.Verify(x.leaf, tlog.Origin(string(own.Party), own.Generation), own.Log); err != nil {
		return nil, wrong(err)
	}
	if x.by, err = s.cosignedBy(p.Checkpoint, x.head); err != nil {
		return nil, wrong(err)
	}
	return x, nil
}

// cosignedBy returns the witnesses that have cosigned a checkpoint of the own log, by the local
// documents.
func (s *session) cosignedBy(note []byte, c tlog.Checkpoint) ([]hotline.Cosigned, error) {
	list, _, err := hotline.CosignedBy(note, c, s.Documents.AllDirectories())
	return list, err
}

// handOut writes the proof, and the entry if a file is named for it. Words for people go to
// standard error where the proof goes to standard output.
func (s *session) handOut(x *provenEntry, f *proofFile) error {
	v := x.view
	for _, file := range []struct {
		path string
		b    []byte
	}{{f.entry, v.Entry}, {f.out, v.Proof}} {
		if file.path == "" {
			continue
		}
		if err := keys.Write(file.path, file.b); err != nil {
			return err
		}
	}
	words, proof := s.out, io.Discard
	if f.out == "" {
		words, proof = s.err, s.out
	}
	if s.json {
		proof = io.Discard
	}
	if _, err := proof.Write(v.Proof); err != nil {
		return err
	}
	told := map[string]any{"origin": x.head.Origin, "index": v.Index, "size": x.head.Size,
		"leaf": hex.EncodeToString(x.leaf[:]), "witnesses": officer.Plain(x.by), "proof": string(v.Proof)}
	return s.show(told, func(io.Writer) {
		p := s.newPrinter(words)
		p.Line(p.Say("proven", "index", strconv.FormatUint(v.Index, 10), "log", x.head.Origin, "size",
			strconv.FormatUint(x.head.Size, 10)))
		p.Line(p.Say("leaf", "leaf", hex.EncodeToString(x.leaf[:])))
		p.WriteWitnesses(s.cosignedView(x.head.Size, x.by), x.head.Size, uint64(len(s.Convention().Parties)), s.Time())
	})
}

// cosignedView returns the witnesses of a checkpoint in the form of the desk.
func (s *session) cosignedView(size uint64, by []hotline.Cosigned) *desk.CosignedView {
	v, c := &desk.CosignedView{Size: size}, s.Convention()
	for _, w := range by {
		v.By = append(v.By, desk.WitnessView{Party: w.Party, At: hotline.Time(w.Seconds * 1000),
			Observer: c.Observes(w.Party)})
	}
	return v
}
