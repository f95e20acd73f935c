package rootkey

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup"
)

func newDirectoryCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("directory", "Draft, sign and verify a party's directory", newDirectoryNewCmd(a),
		newDirectorySignCmd(a), newDirectoryVerifyCmd(a), newDirectoryShowCmd(a), newDirectoryUpdateCmd(a))
}

func newDirectoryUpdateCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "update FOLDER",
		Short: "Bring an old copy of the party's folder up to date",
		Long: "FOLDER is a copy of the folder accepted from a node's data directory; it holds no secret. The command\n" +
			"takes the group's documents from it, writes party.toml from the newest directory, and drops the\n" +
			"directories that were signed here on an old state. It shows the changes and asks first. It needs no\n" +
			"root key, and keeps what it replaces in DIR/replaced.",
		Example: "  hotline directory update accepted --dir XA",
		Args:    cobra.ExactArgs(1),
	}
	p := &prompter{App: a}
	c := &setup.Ceremony{People: p, Now: a.Clock}
	cmd.Flags().StringVar(&c.Dir, "dir", ".", "the party's folder, as hotline setup made it")
	cmd.Flags().BoolVar(&p.yes, "yes", false, "ask nothing")
	cmd.Flags().BoolVar(&c.Given.KeepGeneration, "keep-generation", false,
		"undo hotline recover sign, because a newer backup has saved the log")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if c.Given.Source, err = passphraseFlagValue(a, cmd); err != nil {
			return err
		}
		c.Given.Instrument = a.Instrument
		r, err := c.UpdateFolder(args[0])
		if err != nil {
			return err
		}
		return p.printSteps(r, fmt.Sprintf("The folder of %s is up to date with directory %d.", r.Party, r.Number))
	}
	return cmd
}

// directoryFlags are the flags that describe a directory, as an alternative to a TOML file.
type directoryFlags struct {
	party, offset, group, from, until, confirmed, closed, post string
	number, generation                                         uint64
	nodes, officers                                            []string
}

func (f *directoryFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.party, "party", "", "code of the party")
	flags.Uint64Var(&f.number, "number", 1, "number of the directory; each is above the one before")
	flags.Uint64Var(&f.generation, "generation", 1, "generation of the party's log")
	flags.StringVar(&f.closed, "closed", "",
		"SIZE:ROOT, the last head of the generation before, which a later one than the first closes")
	flags.StringVar(&f.offset, "utc-offset", "0s", "the party's offset from UTC, like 2h or -5h30m")
	flags.StringVar(&f.confirmed, "confirmed", "",
		"when every contact point was last tried and found right (never said)")
	flags.StringVar(&f.group, "group", "", "directory with the public files of the group's keys")
	flags.StringArrayVar(&f.nodes, "node", nil, "public file of a node (repeat)")
	flags.StringVar(&f.post, "post", "", "address for envelopes, of a party without nodes")
	flags.StringArrayVar(&f.officers, "officer", nil,
		"FILE.pub=ROLE[,ROLE][@SEAT]: public file, roles and seat of an officer (repeat)")
	flags.StringVar(&f.from, "from", "",
		"since when the officers' keys are good (as before; for a new key, a week ago)")
	flags.StringVar(&f.until, "until", "",
		"until when the officers' keys are good (as before; for a new key, in five years)")
}

func (f *directoryFlags) toDirectoryDraft() (*ceremony.Page, error) {
	p := &ceremony.Page{Party: f.party, Number: f.number, Generation: f.generation, Closed: f.closed,
		Group: f.group, Nodes: f.nodes, Post: f.post}
	if f.post != "" && f.generation == 1 {
		// A party without nodes has no log generation; 1 is only the flag's default.
		p.Generation = 0
	}
	if err := p.SetUTCOffset(f.offset); err != nil {
		return nil, err
	}
	if err := p.SetConfirmed(f.confirmed); err != nil {
		return nil, err
	}
	for _, text := range f.officers {
		file, roles, ok := strings.Cut(text, "=")
		if !ok {
			return nil, hotline.Refuse(hotline.CodeDocument, "%q gives no role: write it like XA-L3.pub=liaison", text)
		}
		o := ceremony.PageOfficer{Key: file}
		var err error
		if o.Roles, o.Seat, err = ceremony.ParseDuties(roles); err != nil {
			return nil, err
		}
		if err := o.SetValidity(f.from, f.until); err != nil {
			return nil, err
		}
		p.Officers = append(p.Officers, o)
	}
	return p, nil
}

const pageHelp = `Writes a draft as text with every key in it, fit to be carried to the machine with the root key. The content comes from
a page file, or from flags. A page file is TOML; paths in it are taken from where it lies, and times are UTC:

  party = "XA"
  number = 1                 # above the one before
  generation = 1             # of the log; left out: 1
  closed = "SIZE:ROOT"       # last head of the generation before; left out in the first
  utc_offset = "2h"          # left out: 0
  group = "group"            # directory with log.pub, service.pub, witness.pub, witness-pq.pub, sealing.pub
  nodes = ["XA-1.pub", "XA-2.pub", "XA-3.pub"]
  # post = "hotline@xa.example" # in the place of nodes: address for envelopes to a party without a log (suite 2)
  confirmed = 2026-01-01     # when every contact point was last tried and found right; left out: never said
  prefixes = []              # salted SHA-256 of network prefixes

  [[officers]]
  key = "XA-L3.pub"
  roles = ["liaison"]        # operator, releaser, liaison, authority, auditor, technician; or reporter alone
  # seat = "technical"       # or diplomatic; left out: both (suite 2)
  from = 2026-01-01          # left out: as in the directory before; for a new key, a week ago
  until = 2027-01-01         # left out: as in the directory before; for a new key, in five years
  # revoked = 2026-06-01T08:00:00Z
  # person = ""              # salted SHA-256 of the person's name`

func newDirectoryNewCmd(a *cli.App) *cobra.Command {
	var f directoryFlags
	cmd := &cobra.Command{
		Use:   "new [PAGE] -o DRAFT",
		Short: "Draft the next page of a party's directory",
		Long:  pageHelp,
		Args:  cobra.MaximumNArgs(1),
	}
	f.register(cmd)
	out := cmd.Flags().StringP("output", "o", "", "the draft to write")
	documents := cmd.Flags().StringArray("convention", nil,
		"documents with the directory before, whose dates are kept (repeat; the folder public beside PAGE)")
	markFlagsRequired(cmd, "output")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var p *ceremony.Page
		var err error
		switch {
		case len(args) == 1 && (f.party != "" || f.group != "" || len(f.nodes)+len(f.officers) > 0):
			return cli.NewUsageError("give a directory file or flags, not both")
		case len(args) == 1:
			p, err = ceremony.LoadPage(args[0])
		case f.party == "" || f.group == "":
			return cli.NewUsageError("give a directory file, or --party and --group")
		default:
			p, err = f.toDirectoryDraft()
		}
		if err != nil {
			return err
		}
		held, err := loadPreviousDirectory(p, *documents, args)
		if err != nil {
			return err
		}
		d, err := ceremony.DraftNextDirectory(held, p, a.NowMillis())
		if err != nil {
			return err
		}
		text, err := ceremony.EncodeDirectory(d)
		if err != nil {
			return err
		}
		warnAboutDirectory(a, d)
		if err := ceremony.WriteDraft(*out, text); err != nil {
			return err
		}
		return showDirectory(a, d, *out, "draft")
	}
	return cmd
}

// loadPreviousDirectory returns the directory that draft succeeds, or nil. If no documents
// are given, it looks in the public folder next to the draft, where setup keeps them.
func loadPreviousDirectory(draft *ceremony.Page,
	documentPaths, draftFileArgs []string) (*hotline.SignedDirectory, error) {
	if len(documentPaths) == 0 && len(draftFileArgs) == 1 {
		public := filepath.Join(filepath.Dir(draftFileArgs[0]), setup.PublicDir)
		if info, err := os.Stat(public); err == nil && info.IsDir() {
			documentPaths = []string{public}
		}
	}
	known, err := ceremony.LoadChain(documentPaths, hotline.ID{})
	if err != nil {
		return nil, err
	}
	return known.Directory(hotline.Party(draft.Party)), nil
}

// warnAboutDirectory prints problems of a directory, so that the holder of the root key sees them
// before signing.
func warnAboutDirectory(a *cli.App, d *hotline.Directory) {
	if fault := ceremony.Warning(d); fault != "" {
		fmt.Fprintf(a.Err, "hotline: warning: %s\n", fault)
	}
}

// directoryView summarises a directory or its draft.
type directoryView struct {
	File     string `json:"file"`
	Party    string `json:"party"`
	Number   uint64 `json:"number"`
	Nodes    int    `json:"nodes"`
	Officers int    `json:"officers"`
	Hash     string `json:"hash"`
}

func showDirectory(a *cli.App, d *hotline.Directory, path, draftOrDocument string) error {
	hash, err := directoryPayloadHash(d)
	if err != nil {
		return err
	}
	v := directoryView{File: path, Party: string(d.Party), Number: d.Number, Nodes: len(d.Nodes),
		Officers: len(d.Officers), Hash: hash}
	return a.PrintJSONOrTextf(v,
		"%s: %s of directory %d of %s: %d node(s), %d officer(s)\nhash of the content %s\n",
		path, draftOrDocument, v.Number, v.Party, v.Nodes, v.Officers, v.Hash)
}

func directoryPayloadHash(d *hotline.Directory) (string, error) {
	payload, err := hotline.Marshal(d)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%x", sha256.Sum256(payload)), nil
}

func newDirectorySignCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sign DRAFT --key ROOT.key --convention FILE",
		Short: "Sign a directory with the party's root key",
		Long: "Signs a draft and verifies the result against the documents given with --convention: files, or a directory of documents.\n" +
			"Give the party's earlier pages and the other parties' pages too, and a number that is not above the last one, or a key that\n" +
			"stands elsewhere already, is refused here and not later by every other party.",
		Args: cobra.ExactArgs(1),
	}
	key := cmd.Flags().String("key", "", "the root key file of the party")
	documents := cmd.Flags().StringArray("convention", nil,
		"the convention and other documents: files, or a directory (repeat)")
	out := cmd.Flags().StringP("output", "o", "", "the document (directory-PARTY-NUMBER.cbor beside the draft)")
	lockOut := cmd.Flags().Bool("lock-out", false, lockOutHelp)
	markFlagsRequired(cmd, "key", "convention")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		text, err := chain.ReadFile(args[0], ceremony.MaxDraft)
		if err != nil {
			return err
		}
		d, err := ceremony.ParseDirectoryDraft(text)
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		warnAboutDirectory(a, d)
		known, err := ceremony.LoadChain(*documents, hotline.ID{})
		if err != nil {
			return err
		}
		if held := known.Directory(d.Party); held != nil && held.Number < d.Number {
			preview := known.Preview(d, a.NowMillis())
			fmt.Fprintf(a.Err, "Since directory %d:\n%s", held.Number, preview)
			if err := preview.Err(); err != nil && !*lockOut {
				return fmt.Errorf("%s: %w", args[0], err)
			}
		}
		root, err := openRootKey(a, *key)
		if err != nil {
			return err
		}
		signed, err := ceremony.SignDirectory(d, known, root)
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		path, err := storeDocument(signed.Raw, *out, args[0])
		if err != nil {
			return err
		}
		return showDirectory(a, d, path, "document")
	}
	return cmd
}

func newDirectoryVerifyCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify FILE --convention FILE",
		Short: "Verify a directory against the convention and earlier directories",
		Args:  cobra.ExactArgs(1),
	}
	documents := cmd.Flags().StringArray("convention", nil,
		"the convention and other documents: files, or a directory (repeat)")
	markFlagsRequired(cmd, "convention")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		raw, err := chain.ReadFile(args[0], hotline.MaxDocument)
		if err != nil {
			return err
		}
		d, err := ceremony.InspectDirectory(raw)
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		known, err := ceremony.LoadChain(append([]string{args[0]}, *documents...), hotline.ID{})
		if err != nil {
			return err
		}
		hash, err := directoryPayloadHash(d)
		if err != nil {
			return err
		}
		v := verificationResult{File: args[0], Kind: "directory", Party: string(d.Party), Number: d.Number,
			Convention: known.Convention().ID.String(), Hash: hash}
		return a.PrintJSONOrTextf(v, "%s: good: directory %d of %s\nconvention %s\n", v.File, v.Number, v.Party, v.Convention)
	}
	return cmd
}

func newDirectoryShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Show a directory or a draft of one, without verifying it",
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			data, err := chain.ReadFile(args[0], ceremony.MaxDraft)
			if err != nil {
				return err
			}
			v := &documentSummary{File: args[0], Kind: "directory", Draft: ceremony.IsDraft(data)}
			var d *hotline.Directory
			if v.Draft {
				d, err = ceremony.ParseDirectoryDraft(data)
			} else if d, err = ceremony.InspectDirectory(data); err == nil {
				v.Signed = []string{string(d.Party)}
			}
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			if v.Hash, err = directoryPayloadHash(d); err != nil {
				return err
			}
			if err := v.setContentFromTOML(ceremony.DirectoryContent(d)); err != nil {
				return err
			}
			return a.PrintJSONOrText(v, v.write)
		},
	}
}
