package technician

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

func newExportCmd(a *cli.App) *cobra.Command {
	var pair, inCase string
	var withProofs bool
	cmd := &cobra.Command{
		Use:   "export DIR",
		Short: "Fetch the group's log and write it for auditors",
		Long: "Fetches every entry of the log, checks that they are the tree that the checkpoint names and that the log key of the directory\n" +
			"signed it, and writes them to DIR, which must not exist, in the form that hotline-audit reads. With --pair it shows only entries\n" +
			"of your party and one other, with --case only entries of one case, and every other leaf as its hash. A case is named\n" +
			"by its id or that of any of its statements, or at least 8 of the first digits. Every export also shows your ladders, with\n" +
			"the watches and leave of your officers, and the directories of all parties.\n\n" + previousHelp,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&pair, "pair", "", "show only entries of this party and yours")
	cmd.Flags().StringVar(&inCase, "case", "", "show only entries of this case")
	cmd.Flags().BoolVar(&withProofs, "proofs", false,
		"also write the proofs of other parties' forks that your nodes have saved, beside DIR")
	previous := addPreviousFlag(cmd)
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		var write func(full, dir string) error
		switch {
		case pair != "" && inCase != "":
			return cli.NewUsageError("--pair and --case: give one of them")
		case pair != "":
			other := hotline.Party(pair)
			if err := checkPair(s, other); err != nil {
				return err
			}
			write = func(full, dir string) error { return export.WritePairExport(full, dir, other) }
		case inCase != "":
			_, id, err := s.Reader().FindCase(ctx, inCase)
			if err != nil {
				return err
			}
			inCase = id.Key()
			write = func(full, dir string) error { return export.WriteCaseExport(full, dir, *id) }
		}
		log, err := exportLog(ctx, s, args[0], previous, write)
		if err != nil {
			return err
		}
		c := log.Checkpoint
		if err := checkCopyIsCurrent(ctx, args[0]); err != nil {
			return err
		}
		told := map[string]any{"dir": args[0], "size": c.Size, "root": words.JSONValue(c.Root),
			"pair": pair, "case": inCase, "cosigned": words.JSONValue(log.View),
			"reused": previous.reused}
		shown, err := DescribeWhatExportShows(args[0], told)
		if err != nil {
			return err
		}
		var forks savedForks
		if withProofs {
			if forks, err = saveForkProofs(ctx, s, filepath.Dir(filepath.Clean(args[0]))); err != nil {
				return err
			}
			told["proofs"] = forks
		}
		return s.PrintJSONOrText(told, func(w io.Writer) {
			fmt.Fprintf(w, "%s holds %d entries of %s, root %s\n", args[0], c.Size, c.Origin,
				hotline.ID(c.Root).Short())
			previous.printReusedEntryCount(w, c.Size)
			writeExportWitnesses(s, w, log)
			fmt.Fprint(w, shown)
			if withProofs {
				forks.print(w)
			}
		})
	})
	return cmd
}

// DescribeWhatExportShows returns the lines that say what the export in dir tells its readers about
// officers. It adds the end of the rota, if there is one, to the fields of the answer in JSON.
func DescribeWhatExportShows(dir string, fields map[string]any) (string, error) {
	x, err := export.Open(dir)
	if err != nil {
		return "", err
	}
	defer x.Close()

	text := "It holds the directories of all parties: its readers see their officers' roles, " +
		"and their nodes' addresses.\n"
	until, err := x.RotaUntil()
	if err != nil || until == 0 {
		return text, err
	}
	fields["rota_until"] = words.JSONValue(until)
	return text + fmt.Sprintf("It holds the rota of %s until %s: its readers see who is on watch, and who is on leave.\n",
		x.Head.Party, prose.Clock(until)), nil
}

// writeExportWitnesses names who has cosigned an export. A desk has no keys of outside witnesses,
// so it only repeats the names in their lines.
func writeExportWitnesses(s *cli.Session, w io.Writer, log *officer.VerifiedLog) {
	_, lines, _ := tlog.SplitNote(log.Cosigned) // it is verified, or absent
	var outside []string
	for _, line := range lines {
		if !strings.HasPrefix(line.Name, "hotline/") {
			outside = append(outside, line.Name)
		}
	}
	p, total := s.NewPrinter(w), log.Checkpoint.Size
	if len(outside) == 0 || len(log.Witnesses) > 0 {
		p.WriteWitnesses(log.View, total, uint64(len(s.Convention().Parties)), s.Time())
	}
	for _, name := range outside {
		p.Line(p.Say("outside-enclosed", "name", name, "size", fmt.Sprint(log.View.Size), "total", fmt.Sprint(total)))
	}
}

// checkPair fails unless the value of --pair is or was another party of the convention.
func checkPair(s *cli.Session, other hotline.Party) error {
	if !other.Valid() {
		return fault.Wrong("pair", "%q is no party code", other)
	}
	if other == s.Party() {
		return cli.NewUsageError("--pair: %s is your own party: name the other one", other)
	}
	if !slices.ContainsFunc(s.Documents.Conventions,
		func(c *hotline.SignedConvention) bool { return c.Member(other) != nil }) {
		return fault.Refuse(hotline.CodeNotFound, "hotline documents lists the parties",
			"%s is no party of the convention", other)
	}
	return nil
}

// exportLog fetches the log into a temporary directory next to outDir, verifies it, and writes it
// to outDir. If writeExcerpt is not nil, it is called to write a part of the log instead.
func exportLog(ctx context.Context, s *cli.Session, outDir string, previous *previousLog,
	writeExcerpt func(fullLogDir, outDir string) error,
) (_ *officer.VerifiedLog, err error) {
	if _, err := os.Lstat(outDir); err == nil {
		return nil, &os.PathError{Op: "create", Path: outDir, Err: os.ErrExist}
	}
	tmp, err := makeSiblingTempDir(outDir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	fullLogDir, err := keys.MkdirPrivateTemp(tmp, "full-") // it leaves tmp, and must stay private
	if err != nil {
		return nil, err
	}
	tiles := tlog.NewArchiveWriter(fullLogDir)
	if err := previous.copyEntries(ctx, s, tiles); err != nil {
		return nil, err
	}
	log, err := newLogVerifier(s).Fetch(ctx, s.Client, tiles)
	if err != nil {
		return nil, err
	}
	own := s.Directory()
	head := export.Head{Format: export.FormatVersion, Kind: export.Full, Party: own.Party,
		Generation: own.Generation, Convention: s.Convention().ID.String(), Size: log.Checkpoint.Size}
	files := map[string][]byte{export.FileHead: head.Encode(), export.FileCheckpoint: log.Note,
		export.FileCosigned: log.Cosigned}
	if err := tiles.Finish(); err != nil {
		return nil, err
	}
	for name, data := range files {
		if len(data) == 0 {
			continue
		}
		if err := keys.Write(filepath.Join(fullLogDir, name), data); err != nil {
			return nil, err
		}
	}
	if writeExcerpt != nil {
		return log, writeExcerpt(fullLogDir, outDir)
	}
	return log, keys.Rename(fullLogDir, outDir)
}

// makeSiblingTempDir makes a temporary directory beside dir, and dir's parents if they are missing.
func makeSiblingTempDir(dir string) (string, error) {
	parent := filepath.Dir(filepath.Clean(dir))
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return "", err
	}
	return keys.MkdirPrivateTemp(parent, ".export-")
}

// checkCopyIsCurrent fails if the backup or export in dir was made from stale answers. The copy is
// kept, since it may be all that is left of a group.
func checkCopyIsCurrent(ctx context.Context, dir string) error {
	err := query.CheckCurrent(ctx)
	if err == nil {
		return nil
	}
	return fault.Refuse(hotline.CodeNotLeader, "fetch it again when hotline status shows a leader",
		"%s is written, but is not current: %s", dir, fault.Explain(err).Text)
}
