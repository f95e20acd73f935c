package technician

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

// proofFile holds the output paths for a proof and its log entry. An empty path writes no file.
type proofFile struct {
	out, entry    string
	wait, outside bool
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
			"told beside. While no cosigned checkpoint covers the entry the verb refuses, or with --wait asks again until one does.\n\n" +
			"With --outside the checkpoint is one that a witness outside the convention has cosigned, so the proof needs no other party.\n" +
			"Make it soon: it bears the time of the witness's newest cosignature. The outsider gets the documents from the folder\n" +
			"documents of your desk, and the witness's key from its operator.",
		Args: cobra.ExactArgs(1),
	}
	cmd.PreRunE = cli.NormalizeAndCheckIDs
	cmd.Flags().StringVar(&f.out, "out", "",
		"write the proof to this file, by custom NAME.tlog-proof, and not to standard output")
	cmd.Flags().StringVar(&f.entry, "entry", "", "write the bytes of the entry to this file")
	cmd.Flags().BoolVar(&f.wait, "wait", false, "ask again until a cosigned checkpoint covers the entry")
	cmd.Flags().BoolVar(&f.outside, "outside", false, "use a checkpoint that a witness outside the convention has cosigned")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		if f.wait {
			// An old answer during the wait does not make the result old.
			if _, err := fetchProof(desk.TrackStale(ctx), s, args[0], &f); err != nil {
				return err
			}
		}
		v, err := fetchProof(ctx, s, args[0], &f)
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

// fetchProof asks the node for the inclusion proof of a statement. With f.wait it retries until a
// cosigned checkpoint covers the entry.
func fetchProof(ctx context.Context, s *cli.Session, id string, f *proofFile) (*desk.ProofView, error) {
	fetch := s.Connection().LogProof
	if f.outside {
		fetch = s.Log().Conn.OutsideProof
	}
	var told string
	for {
		v, err := fetch(ctx, id)
		if err != nil || len(v.Proof) > 0 {
			return v, err
		}
		advice := adviseOnOutside(ctx, s, id, f.outside)
		if !f.wait {
			hint := "ask again later, or with --wait: hotline status shows the newest checkpoint"
			if advice != "" {
				hint = "ask again later, or with --wait; " + advice
			}
			return nil, fault.Refuse(hotline.CodeBusy,
				hint,
				"entry %d is not under a cosigned checkpoint yet: the newest covers %d entries", v.Index, v.Cosigned)
		}
		if advice != "" && advice != told && !s.JSON {
			fmt.Fprintf(s.Err, "waiting for a cosignature of entry %d: %s\n", v.Index, advice)
			told = advice
		}
		if !timing.Sleep(ctx, hotline.RecordFresh) {
			// The node refreshes its cosigned checkpoint only at this interval.
			return nil, ctx.Err()
		}
	}
}

// adviseOnOutside returns what somebody without a proof should know about outside witnesses, or "".
func adviseOnOutside(ctx context.Context, s *cli.Session, id string, askedForOutside bool) string {
	if askedForOutside {
		return "if the outside witness takes long, hotline ready may say why"
	}
	// An error only means that there is no advice: the node is older, or has no such witness.
	if v, err := s.Log().Conn.OutsideProof(ctx, id); err == nil && len(v.Proof) > 0 {
		return "an outside witness has cosigned the entry, so --outside gives a proof now"
	}
	return ""
}

// outsideCosignature is a verified cosignature of a witness outside the convention.
type outsideCosignature struct {
	Name    string `json:"name"`
	Seconds uint64 `json:"seconds"` // Unix time by the witness's clock
}

// verifyOutsideCosignatures verifies the lines of the witnesses whose keys the node has named. That
// shows that the proof is whole, but not whose keys they are: the outsider gets them elsewhere.
func verifyOutsideCosignatures(v *desk.ProofView, log *officer.VerifiedLog) (list []outsideCosignature, _ error) {
	var witnesses []tlog.Cosigner
	for _, text := range v.OutsideKeys {
		key, err := tlog.ParseCosigner(text)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", desk.ErrAnswer, err)
		}
		witnesses = append(witnesses, key)
	}
	found, _, err := tlog.VerifyCosignatures(log.Cosigned, log.Checkpoint, witnesses)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", desk.ErrAnswer, err)
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%w: the proof has no cosignature of an outside witness", desk.ErrAnswer)
	}
	for _, c := range found {
		list = append(list, outsideCosignature{c.Name, c.Seconds})
	}
	return list, nil
}

// writeProofFiles writes the proof, and the log entry if a file is named for it. If the proof goes
// to standard output, the explanation for people goes to standard error.
func writeProofFiles(s *cli.Session, v *desk.ProofView, log *officer.VerifiedLog, f *proofFile) error {
	head, leaf := log.Checkpoint, tlog.LeafHash(v.Entry)
	var outside []outsideCosignature
	if f.outside {
		var err error
		if outside, err = verifyOutsideCosignatures(v, log); err != nil {
			return err
		}
	}
	if f.entry != "" {
		if err := keys.Write(f.entry, v.Entry); err != nil {
			return err
		}
	}
	remarks := s.Out
	if f.out != "" {
		if err := keys.Write(f.out, v.Proof); err != nil {
			return err
		}
	} else if !s.JSON {
		remarks = s.Err
		if _, err := s.Out.Write(v.Proof); err != nil {
			return err
		}
	}
	told := map[string]any{"origin": head.Origin, "index": v.Index, "size": head.Size,
		"leaf": hex.EncodeToString(leaf[:]), "witnesses": words.JSONValue(log.Witnesses), "proof": string(v.Proof)}
	if f.outside {
		told["outside_witnesses"] = outside
	}
	return s.PrintJSONOrText(told, func(io.Writer) {
		p := s.NewPrinter(remarks)
		p.Line(p.Say("proven", "index", strconv.FormatUint(v.Index, 10), "log", head.Origin, "size",
			strconv.FormatUint(head.Size, 10)))
		p.Line(p.Say("leaf", "leaf", hex.EncodeToString(leaf[:])))
		if !f.outside || len(log.Witnesses) > 0 {
			p.WriteWitnesses(log.View, head.Size, uint64(len(s.Convention().Parties)), s.Time())
		}
		for _, c := range outside {
			p.Line(p.Say("outside-witness", "name", c.Name, "time", p.Clock(hotline.Time(c.Seconds*1000))))
		}
	})
}

func newLogVerifier(s *cli.Session) officer.LogVerifier {
	return officer.LogVerifier{Directory: s.Directory(), Convention: s.Convention(),
		Directories: s.Documents.AllDirectories()}
}
