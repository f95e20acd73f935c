package technician

import (
	"context"
	"encoding/hex"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// proofFile holds the output paths for a proof and its log entry. An empty path writes no file.
type proofFile struct {
	out, entry string
	wait       bool
}

func newProofCmd(a *cli.App) *cobra.Command {
	var f proofFile
	cmd := &cobra.Command{
		Use:   "proof ID",
		Short: "Prove to an outsider that a statement is in your log, and name the witnesses",
		Long: "Prints a C2SP tlog-proof (https://c2sp.org/tlog-proof): the place of the statement's entry in the group's log, the path to the\n" +
			"log's root, and a checkpoint that witnesses have cosigned. It is verified here before it is shown. It says nothing about the text\n" +
			"of the statement. An outsider checks it with hotline-audit inclusion, with the documents of the convention and either the\n" +
			"entry (--entry writes it: the signed statement, its time and place; a sealed body stays sealed) or the leaf hash, which is\n" +
			"told beside. While no cosigned checkpoint covers the entry the verb refuses, or with --wait asks again until one does.",
		Args: cobra.ExactArgs(1),
	}
	cmd.PreRunE = cli.NormalizeAndCheckIDs
	cmd.Flags().StringVar(&f.out, "out", "",
		"write the proof to this file, by custom NAME.tlog-proof, and not to standard output")
	cmd.Flags().StringVar(&f.entry, "entry", "", "write the bytes of the entry to this file")
	cmd.Flags().BoolVar(&f.wait, "wait", false, "ask again until a cosigned checkpoint covers the entry")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		v, err := fetchProof(ctx, s, args[0], f.wait)
		if err != nil {
			return err
		}
		log, err := newLogVerifier(s).VerifyProof(args[0], v)
		if err != nil {
			return err
		}
		return writeProofFiles(s, v, log, &f)
	})
	return cmd
}

// fetchProof asks the node for the inclusion proof of a statement. With wait it retries until a
// cosigned checkpoint covers the entry.
func fetchProof(ctx context.Context, s *cli.Session, id string, wait bool) (*desk.ProofView, error) {
	for {
		v, err := s.Connection().LogProof(ctx, id)
		switch {
		case err != nil:
			return nil, err
		case len(v.Proof) > 0:
			return v, nil
		case !wait:
			return nil, officer.Refuse(hotline.CodeBusy,
				"ask again later, or with --wait: hotline status shows the newest checkpoint",
				"entry %d is not under a cosigned checkpoint yet: the newest covers %d entries", v.Index, v.Cosigned)
		}
		if !sleep.For(ctx, hotline.RecordFresh) {
			// The node refreshes its cosigned checkpoint only at this interval.
			return nil, ctx.Err()
		}
	}
}

// writeProofFiles writes the proof, and the log entry if a file is named for it. If the proof goes
// to standard output, the explanation for people goes to standard error.
func writeProofFiles(s *cli.Session, v *desk.ProofView, log *officer.VerifiedLog, f *proofFile) error {
	head, leaf := log.Checkpoint, tlog.LeafHash(v.Entry)
	if f.entry != "" {
		if err := keys.Write(f.entry, v.Entry); err != nil {
			return err
		}
	}
	words := s.Out
	if f.out != "" {
		if err := keys.Write(f.out, v.Proof); err != nil {
			return err
		}
	} else if !s.JSON {
		words = s.Err
		if _, err := s.Out.Write(v.Proof); err != nil {
			return err
		}
	}
	told := map[string]any{"origin": head.Origin, "index": v.Index, "size": head.Size,
		"leaf": hex.EncodeToString(leaf[:]), "witnesses": view.JSONValue(log.Witnesses), "proof": string(v.Proof)}
	return s.PrintJSONOrText(told, func(io.Writer) {
		p := s.NewPrinter(words)
		p.Line(p.Say("proven", "index", strconv.FormatUint(v.Index, 10), "log", head.Origin, "size",
			strconv.FormatUint(head.Size, 10)))
		p.Line(p.Say("leaf", "leaf", hex.EncodeToString(leaf[:])))
		p.WriteWitnesses(log.View, head.Size, uint64(len(s.Convention().Parties)), s.Time())
	})
}

func newLogVerifier(s *cli.Session) officer.LogVerifier {
	return officer.LogVerifier{Directory: s.Directory(), Convention: s.Convention(),
		Directories: s.Documents.AllDirectories()}
}
