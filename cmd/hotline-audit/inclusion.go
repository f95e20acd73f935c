package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/codebook"
)

// inclusionFlags holds the flags for checking an inclusion proof, which needs no exported log.
type inclusionFlags struct {
	auditFlags                   // only pin, witnesses and banner
	documents, entry, leaf, lang string
	json                         bool
}

// checkedInclusion is a verified proof, with the convention under which it holds.
type checkedInclusion struct {
	*audit.Inclusion
	Convention string `json:"convention"`
	Pinned     bool   `json:"pinned"` // whether the reader gave the convention's id
}

func newInclusionCmd() *cobra.Command {
	var o inclusionFlags
	c := &cobra.Command{
		Use:   "inclusion FILE",
		Short: "check a proof that a statement was logged and witnessed",
		Long: "inclusion checks a C2SP tlog-proof, as `hotline proof` writes it (SPEC §7.9): that an entry is in a party's log, and which parties\n" +
			"have cosigned the log with it. It needs the entry or its leaf hash, and the documents of the convention; no export, no network\n" +
			"and no private key. The directories must be those of the log's party and of its witnesses.\n\n" +
			"The documents are signed, so you can take them from whoever gave you the proof: they are the folder documents of a desk.\n" +
			"Take the convention's id from a state's official publication, and the key of an outside witness from its operator.\n\n" +
			"Exit codes: 0 it proves what is printed, 2 it proves nothing.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			x, err := o.verifyProofFile(args[0])
			if err != nil {
				return o.writeBanner(cmd, o.lang, checkResult{err: err})
			}
			return o.writeBanner(cmd, o.lang, checkResult{err: o.print(cmd.OutOrStdout(), x), inclusion: x.Inclusion})
		},
	}
	f := c.Flags()
	f.StringVar(&o.documents, "documents", "", "directory of the convention and the directories")
	f.StringVar(&o.pin, "convention", "", "the convention's id, known from elsewhere: 64 hexadecimal digits")
	f.StringVar(&o.entry, "entry", "", "file with the bytes of the entry")
	f.StringVar(&o.leaf, "leaf", "", "leaf hash of the entry, 64 hexadecimal digits, in place of --entry")
	f.BoolVar(&o.json, "json", false, "print one JSON object")
	o.addWitnessFlag(c)
	o.addBannerFlag(c)
	f.StringVar(&o.lang, "lang", string(codebook.English), "language of the banner")
	f.Lookup("lang").Hidden = true
	return c
}

func (o *inclusionFlags) print(w io.Writer, x *checkedInclusion) error {
	if o.json {
		return json.NewEncoder(w).Encode(x)
	}
	if err := render.WriteInclusion(x.Inclusion, w); err != nil || x.Pinned {
		return err
	}
	_, err := fmt.Fprintln(w, notProven+"These documents claim\n  "+x.Convention)
	return err
}

func (o *inclusionFlags) verifyProofFile(file string) (*checkedInclusion, error) {
	if o.documents == "" || (o.entry == "") == (o.leaf == "") {
		return nil, errors.New("give --documents, and either --entry or --leaf")
	}
	pin, err := parseConventionID(o.pin)
	if err != nil {
		return nil, err
	}
	var leaf hotline.ID
	var entry []byte
	if o.leaf != "" {
		if leaf, err = export.ParseID(o.leaf); err != nil {
			return nil, fmt.Errorf("--leaf: %w", err)
		}
	} else if entry, err = chain.ReadFile(o.entry, hotline.MaxEntry); err != nil {
		return nil, err
	}
	proof, err := chain.ReadFile(file, tlog.MaxProof)
	if err != nil {
		return nil, err
	}
	docs, err := chain.Load(o.documents, pin)
	switch {
	case hotline.CodeOf(err) == hotline.CodeNeed:
		return nil, err // documents are missing, which says nothing of the proof
	case err != nil:
		return nil, markUnusable(err)
	}
	x, err := audit.CheckInclusion(proof, entry, leaf, docs.Convention(), docs.AllDirectories(), o.witnesses)
	switch {
	case lacksDirectory(err):
		return nil, fmt.Errorf("%s: %w", file, err)
	case err != nil:
		return nil, markUnusable(fmt.Errorf("%s: %w", file, err))
	}
	return &checkedInclusion{x, docs.Convention().ID.String(), !pin.IsZero()}, nil
}

// lacksDirectory reports whether err says that no given directory has the key that signed a proof.
func lacksDirectory(err error) bool {
	return errors.Is(err, tlog.ErrCheckpoint) && hotline.CodeOf(err) == hotline.CodeNeed
}

// markUnusable makes the banner blame the files for err, and keeps its text.
func markUnusable(err error) error {
	return renamedError{errors.Join(err, export.ErrUnusable), err.Error()}
}

// independentWitnesses returns the independent parties and outside witnesses that have cosigned.
func independentWitnesses(x *audit.Inclusion) (list []audit.OutsideWitness) {
	for _, w := range x.Witnesses {
		if w.Independent {
			list = append(list, audit.OutsideWitness{Name: string(w.Party), Seconds: w.Seconds})
		}
	}
	return append(list, x.Outside...)
}

// describeInclusion returns the banner's sentences on what was logged, and who confirms it.
func describeInclusion(book *codebook.Book, x *audit.Inclusion) (list []string) {
	format := func(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }
	if s := x.Statement; s != nil {
		kind := book.Word("kind", s.Kind)
		if s.Status != hotline.Actual {
			kind += " (" + book.Status(s.Status) + ")"
		}
		list = append(list, book.Text("dossier.proof-holds", "party", string(x.Party), "from", string(s.From),
			"kind", kind, "time", format(s.Time.Std())))
		if len(s.To) > 0 && s.From == x.Party {
			list = append(list, book.Text("dossier.proof-to", "parties", book.List(hotline.Strings(s.To))))
		}
	}
	for _, w := range independentWitnesses(x) {
		at := time.Unix(int64(min(w.Seconds, latestSeconds)), 0)
		list = append(list, book.Text("dossier.proof-witness", "name", w.Name, "time", format(at)))
	}
	for _, name := range x.Unmatched {
		list = append(list, book.Text("dossier.proof-unmatched", "name", name))
	}
	return list
}

// latestSeconds is the end of the year 9999. A witness's larger time must not wrap into the past.
const latestSeconds = 253_402_300_799
