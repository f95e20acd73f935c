package rootkey

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

func newConventionCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("convention", "Draft, sign and verify the convention", newConventionNewCmd(a),
		newConventionSignCmd(a),
		newConventionFinishCmd(a), newConventionVerifyCmd(a), newConventionShowCmd(a))
}

// proposalFlags are the flags of convention new, as they were given.
type proposalFlags struct {
	name, profile, amend, scale, validFrom, overlap, depositary        string
	parties, remove, observers, speakers, reserve, settings, questions []string
	always, amends, signers, secretariat, technical, advisers, accede  []string
	witnesses, suite                                                   uint64
}

func (f *proposalFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.name, "name", "", "name of the convention")
	flags.StringVar(&f.profile, "profile", "", "terms to begin with: crisis (minutes) or standard (hours)")
	flags.StringArrayVar(&f.parties, "party", nil,
		"CODE=ROOT.pub: a party with its root key; in an amendment a new party, or a new root key (repeat)")
	flags.StringArrayVar(&f.remove, "remove", nil, "CODE: a party that leaves (repeat)")
	flags.StringArrayVar(&f.observers, "observer", nil,
		"CODE: a member that only witnesses and audits, and neither gives nor takes statements (repeat)")
	flags.StringArrayVar(&f.speakers, "full-party", nil,
		"CODE: an observer until now that takes full part from this version on (repeat)")
	flags.StringVar(&f.depositary, "depositary", "",
		"CODE: a member that signs accessions, so that a state joins without the others (suite 2)")
	flags.StringArrayVar(&f.accede, "accede", nil,
		"CODE=ROOT.pub: a party that joins by its own signature and that of the depositary, without a vote until the next amendment (repeat)")
	flags.StringArrayVar(&f.secretariat, "secretariat", nil,
		"CODE: a new member that sends tests and exercises, and takes no other statements (suite 2; repeat)")
	flags.StringArrayVar(&f.technical, "technical", nil,
		"CODE: a new member, such as a response team, that gives and takes information, reports and evidence alone (suite 2; repeat)")
	flags.StringArrayVar(&f.advisers, "adviser", nil,
		"CODE: a new member, such as an expert or a court, that reads only cases to which a party admits it (suite 3; repeat)")
	flags.StringArrayVar(&f.reserve, "reserve", nil,
		"CODE=automatic-alert or CODE=line-test: a party's reservation (repeat)")
	flags.StringVar(&f.amend, "amend", "", "share of the parties that must sign an amendment (2/3 in version 1)")
	flags.StringVar(&f.scale, "scale", "", "multiply every duration of the terms, each at least 1 s, for drills: 1/60")
	flags.StringArrayVar(&f.settings, "set", nil,
		"NAME=VALUE, after --scale: acknowledge.FLASH=20s, line_test=0s, automatic_alert=false (repeat)")
	flags.StringVar(&f.validFrom, "valid-from", "",
		fmt.Sprintf("2026-03-01T12:00:00Z or 2026-03-01 (version 1: now; an amendment: in %d days, so that every party can sign it and take it up)",
			hotline.AmendmentLead/(24*time.Hour)))
	flags.StringVar(&f.overlap, "overlap", "",
		"how long the version before is still good for statements in flight (24h in version 1)")
	flags.Uint64Var(&f.witnesses, "witnesses", 0, "most witnesses of one log (7 in version 1)")
	flags.Uint64Var(&f.suite, "suite", 0,
		"forms of the convention: 2 adds questions and seats, 3 requests with outcomes and advisers; "+
			"every program of every party must speak it first (1 in version 1)")
	flags.StringArrayVar(&f.questions, "question", nil,
		"a question that an assessment answers (repeat); default: the four that ship with the profiles")
	flags.StringArrayVar(&f.always, "always", nil,
		"an always-notifiable item (repeat); default: the list that ships with the profiles")
	flags.StringArrayVar(&f.amends, "amends", nil, "the versions before: files, or a directory of documents (repeat)")
	flags.StringSliceVar(&f.signers, "signers", nil, "which parties of the version before sign an amendment (all)")
}

// toProposal parses the flags into a proposal for a convention version.
func (f *proposalFlags) toProposal(cmd *cobra.Command) (*ceremony.Proposal, error) {
	p := &ceremony.Proposal{Name: f.name, Profile: f.profile, Settings: f.settings, Questions: f.questions,
		Always: f.always, Suite: f.suite,
		Remove: cli.PartyCodes(f.remove), Observers: cli.PartyCodes(f.observers), Speakers: cli.PartyCodes(f.speakers),
		Secretariat: cli.PartyCodes(f.secretariat), Technical: cli.PartyCodes(f.technical),
		Advisers:   cli.PartyCodes(f.advisers),
		Depositary: hotline.Party(f.depositary)}
	for list, texts := range map[*[]ceremony.PartyRoot][]string{&p.Parties: f.parties, &p.Accede: f.accede} {
		for _, text := range texts {
			root, err := ceremony.LoadPartyRoot(text)
			if err != nil {
				return nil, err
			}
			*list = append(*list, root)
		}
	}
	for _, text := range f.reserve {
		r, err := ceremony.ParseReservation(text)
		if err != nil {
			return nil, err
		}
		p.Reserve = append(p.Reserve, r)
	}
	for text, target := range map[*string]**hotline.Share{&f.amend: &p.Amend, &f.scale: &p.Scale} {
		if *text == "" {
			continue
		}
		num, den, err := ceremony.ParseFraction(*text)
		if err != nil {
			return nil, err
		}
		*target = &hotline.Share{Num: num, Den: den}
	}
	if cmd.Flags().Changed("witnesses") {
		p.Witnesses = &f.witnesses
	}
	if f.overlap != "" {
		ms, err := ceremony.ParseDuration(f.overlap)
		if err != nil {
			return nil, err
		}
		p.Overlap = &ms
	}
	var err error
	if f.validFrom != "" {
		p.ValidFrom, err = ceremony.ParseTime(f.validFrom)
	}
	return p, err
}

func newConventionNewCmd(a *cli.App) *cobra.Command {
	var f proposalFlags
	cmd := &cobra.Command{
		Use:   "new -o DRAFT",
		Short: "Draft a convention, or an amendment of one",
		Long: "Writes a draft as text (TOML) that people read, compare, and change until the first of them has signed. Version 1 is\n" +
			"signed by every party. With --amends, the draft begins with the version before, and everything not given stays as it is.",
		Example: "  hotline convention new --name \"Early warning\" --profile crisis --party XA=XA/root.pub --party XB=XB/root.pub -o draft.toml\n" +
			"  hotline convention new --amends documents --set acknowledge.FLASH=5m --signers XA,XB -o draft-2.toml",
		Args: cobra.NoArgs,
	}
	f.register(cmd)
	out := cmd.Flags().StringP("output", "o", "", "the draft to write")
	markFlagsRequired(cmd, "output")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		p, err := f.toProposal(cmd)
		if err != nil {
			return err
		}
		now := a.NowMillis()
		before, err := verifyEarlierVersions(f.amends)
		if err != nil {
			return err
		}
		p.Begin(before, now)
		c, err := p.Version(before)
		if err != nil {
			return err
		}
		d, err := ceremony.DraftConvention(c, before, cli.PartyCodes(f.signers), now)
		if err != nil {
			return err
		}
		if err := d.Save(*out, ceremony.WriteDraft); err != nil {
			return err
		}
		return showConventionDraft(a, d, *out, writtenConvention{})
	}
	return cmd
}

// verifyEarlierVersions verifies the earlier versions of the convention and returns the newest, or
// nil if paths is empty.
func verifyEarlierVersions(paths []string) (*hotline.SignedConvention, error) {
	documents, err := ceremony.LoadChain(paths, hotline.ID{})
	if err != nil {
		return nil, err
	}
	if len(paths) > 0 && documents.Convention() == nil {
		return nil, hotline.Refuse(hotline.CodeNeed, "there is no convention among the documents given")
	}
	return documents.Convention(), nil
}

// draftView shows who has signed a draft convention so far.
type draftView struct {
	Draft string `json:"draft"`
	// path of the finished document; set after the last signature
	Document string   `json:"document,omitempty"`
	Version  uint64   `json:"version"`
	Hash     string   `json:"hash"`
	From     int64    `json:"valid_from"`
	Missing  []string `json:"missing"`
}

// writtenConvention is the document of a draft. It is zero until the last signature.
type writtenConvention struct {
	path      string
	notSigned []hotline.Party
}

// votersNotSigning returns the voters that do not sign d, including those that d removes.
func votersNotSigning(d *ceremony.ConventionDraft, before *hotline.SignedConvention) []hotline.Party {
	voters := d.Convention.Voters()
	if before != nil {
		voters = append(voters, before.Voters()...)
	}
	slices.Sort(voters)
	return slices.DeleteFunc(slices.Compact(voters), func(p hotline.Party) bool {
		return slices.ContainsFunc(d.Signers, func(s ceremony.ConventionSigner) bool { return s.Party == p })
	})
}

func showConventionDraft(a *cli.App, d *ceremony.ConventionDraft, draftPath string, document writtenConvention) error {
	hash, err := d.Hash()
	if err != nil {
		return err
	}
	v := draftView{Draft: draftPath, Document: document.path, Version: d.Convention.Version, Hash: hash.String(),
		From: int64(d.Convention.ValidFrom), Missing: d.WaitsFor()}
	if c := &d.Convention; c.Terms.Threshold > uint64(len(c.Questions)) {
		fmt.Fprintf(a.Err, "hotline: warning: the threshold is %d answers of yes, but there are %d questions, so the "+
			"answers never make a case notifiable: lower the threshold, or add questions\n", c.Terms.Threshold, len(c.Questions))
	}
	for _, text := range DoubtfulTerms(&d.Convention.Terms) {
		fmt.Fprintf(a.Err, "hotline: warning: %s\n", text)
	}
	if text := distantDateWarning(&d.Convention, a.NowMillis()); text != "" {
		fmt.Fprintf(a.Err, "hotline: warning: %s\n", text)
	}
	return a.PrintJSONOrText(v, func(w io.Writer) {
		fmt.Fprintf(w, "version %d, hash of the content %s\nvalid from %s\n", v.Version, v.Hash,
			prose.Clock(d.Convention.ValidFrom))
		switch {
		case document.path == "":
			fmt.Fprintf(w, "%s waits for the signature of %s\n", draftPath, strings.Join(v.Missing, ", "))
		case len(document.notSigned) > 0:
			fmt.Fprintf(w, "enough parties have signed, without %s: %s\n",
				strings.Join(hotline.Strings(document.notSigned), ", "), document.path)
		default:
			fmt.Fprintf(w, "every party has signed: %s\n", document.path)
		}
	})
}

// distantDateWarning returns a warning if an amendment begins later than usual, and otherwise "".
func distantDateWarning(c *hotline.Convention, now hotline.Time) string {
	const usual = hotline.AmendmentLead + 24*time.Hour // the drafter's clock may be ahead
	if c.Version == 1 || c.ValidFrom <= now+hotline.Time(usual.Milliseconds()) {
		return ""
	}
	return fmt.Sprintf("version %d is valid only from %s. Versions come into force in order, so "+
		"no later amendment can apply sooner, not even to replace a root key. Nobody can withdraw an imported "+
		"version: check the date first", c.Version, prose.Clock(c.ValidFrom))
}

// ConfirmDate has people agree to a distant date before they sign a draft.
func (p *prompter) ConfirmDate(c *hotline.Convention, givenDay string) error {
	return p.confirmDate(c, givenDay, p.AtTerminal())
}

// confirmDate takes givenDay, the value of --valid-from, as the answer. --yes is none: another party
// may have chosen the date, and the script's author has never seen it.
func (p *prompter) confirmDate(c *hotline.Convention, givenDay string, mayAsk bool) error {
	const earlier = "ask the drafter for a draft with an earlier date: hotline convention new --help"
	day := c.ValidFrom.Std().UTC().Format(time.DateOnly)
	if givenDay != "" {
		given, err := ceremony.ParseTime(givenDay)
		if err == nil && given.Std().UTC().Format(time.DateOnly) != day {
			err = fault.Refuse(hotline.CodeDocument, "ask the drafter which day was agreed: see hotline convention sign --help",
				"the draft is valid from %s in UTC, and not from the day of --valid-from", day)
		}
		return err
	}

	text := distantDateWarning(c, p.NowMillis())
	if text == "" {
		return nil
	}
	if !mayAsk {
		return fault.Refuse(fault.CodeStopped, "if that day was agreed, add --valid-from "+day+"; or else "+earlier, "%s", text)
	}
	fmt.Fprintln(p.Err, p.wrapToTerminal("    WARNING: "+text+"."))
	if yes, err := p.Agree("Hold back all other amendments until then?"); err != nil || yes {
		return err
	}
	return fault.Refuse(fault.CodeStopped, earlier, "nothing is signed")
}

func loadConventionDraft(path string) (*ceremony.ConventionDraft, error) {
	text, err := chain.ReadFile(path, ceremony.MaxDraft)
	if err != nil {
		return nil, err
	}
	if !ceremony.IsDraft(text) {
		return nil, fault.Refuse(hotline.CodeDocument, "name the draft", "%s is a signed document, not a draft", path)
	}
	d, err := ceremony.ParseConventionDraft(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return d, nil
}

// conventionOutputFlags name the output file and the earlier versions of the convention.
type conventionOutputFlags struct {
	before []string
	out    string
}

func (f *conventionOutputFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.before, "before", nil,
		"for an amendment, the versions before: files, or a directory of documents (repeat)")
	cmd.Flags().StringVarP(&f.out, "output", "o", "", "the document (convention-VERSION.cbor beside the draft)")
}

// writeDocument writes the document of a completely signed draft.
func (f *conventionOutputFlags) writeDocument(d *ceremony.ConventionDraft, draft string) (writtenConvention, error) {
	before, err := verifyEarlierVersions(f.before)
	if err != nil {
		return writtenConvention{}, err
	}
	if before == nil && d.Convention.Version > 1 && len(d.Missing()) == 0 {
		return writtenConvention{}, fault.Refuse(hotline.CodeNeed,
			"name their folder: hotline convention finish "+strict.Shell(draft)+" --before DIR",
			"%s has every signature, but no document was written: version %d needs the versions before it",
			draft, d.Convention.Version)
	}
	c, err := d.Finish(before)
	if err != nil {
		return writtenConvention{}, err
	}
	path, err := storeDocument(c.Raw, f.out, draft)
	return writtenConvention{path: path, notSigned: votersNotSigning(d, before)}, err
}

// storeDocument writes a signed document to outPath, or beside its draft if outPath is empty. It
// returns the document's path.
func storeDocument(raw []byte, outPath, draftPath string) (writtenPath string, err error) {
	if outPath == "" {
		return ceremony.StoreDocument(filepath.Dir(draftPath), raw)
	}
	return outPath, ceremony.WriteDocument(outPath, raw)
}

func newConventionSignCmd(a *cli.App) *cobra.Command {
	var f conventionOutputFlags
	cmd := &cobra.Command{
		Use:   "sign DRAFT --key ROOT.key",
		Short: "Sign a draft with a party's root key",
		Long: "Shows what the draft changes, or all of its terms, and then adds the signature of one party. The draft travels to the next;\n" +
			"their order does not matter. Read the draft first (hotline convention show) and compare the hash of its content with the\n" +
			"others: the signature covers that content.\n" +
			"After the last signature, the document is written too. Comments that people put into the draft are lost when it is signed.",
		Args: cobra.ExactArgs(1),
	}
	key := cmd.Flags().String("key", "", "the root key file of the party")
	markFlagsRequired(cmd, "key")
	day := cmd.Flags().String("valid-from", "", "the day from which the draft is valid: agrees to a distant one without a question")
	f.register(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		d, err := loadConventionDraft(args[0])
		if err != nil {
			return err
		}
		earlier := findEarlierVersions(&d.Convention, f.before, args[0], *key)
		if d.Convention.Version == uint64(len(earlier.Conventions))+1 {
			if _, err := earlier.IfSigned(d); err != nil {
				return err
			}
		}
		showTerms := sync.OnceFunc(func() { // on standard error, since scripts read the output
			if !a.JSON {
				writeTerms(a.Err, a.ReaderCodebook(), &d.Convention,
					ceremony.UnverifiedAmendment(earlier.Conventions, &d.Convention, d.SigningKeys()), false)
			}
		})
		// A person can still stop at the question for the passphrase. For a script, a refusal
		// stays one line.
		if a.Passphrase == "prompt" {
			showTerms()
		}
		if err := (&prompter{App: a}).confirmDate(&d.Convention, *day, a.IsAttended()); err != nil {
			return err
		}
		root, err := openRootKey(a, *key)
		if err != nil {
			return err
		}
		if err := ceremony.SignConvention(d, root); err != nil {
			return err
		}
		if err := d.Save(args[0], ceremony.ReplaceDraft); err != nil {
			return err
		}
		var document writtenConvention
		if len(d.Missing()) == 0 {
			if document, err = f.writeDocument(d, args[0]); err != nil {
				return errors.Join(fmt.Errorf("%s has every signature, but no document was written (hotline convention finish)",
					args[0]), err)
			}
		}
		showTerms()
		return showConventionDraft(a, d, args[0], document)
	}
	return cmd
}

func newConventionFinishCmd(a *cli.App) *cobra.Command {
	var f conventionOutputFlags
	cmd := &cobra.Command{
		Use:   "finish DRAFT",
		Short: "Write the document of a completely signed draft",
		Args:  cobra.ExactArgs(1),
	}
	f.register(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		d, err := loadConventionDraft(args[0])
		if err != nil {
			return err
		}
		document, err := f.writeDocument(d, args[0])
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		return showConventionDraft(a, d, args[0], document)
	}
	return cmd
}

// DoubtfulTerms warns of each term that gives more time at one precedence than at the next lower
// one. That is valid, but mostly a slip of the unit.
func DoubtfulTerms(t *hotline.Terms) (list []string) {
	for _, term := range []struct {
		name string
		hotline.Durations
	}{{"alert", t.Alert}, {"acknowledge", t.Acknowledge}, {"progress", t.Progress}, {"reply", t.Reply},
		{"assist", t.Assist}} {
		for p := hotline.Flash; p < hotline.Routine; p++ {
			if lower := term.At(p + 1); lower != 0 && term.At(p) > lower {
				list = append(list, fmt.Sprintf("the term %[1]s.%[2]s is longer than %[1]s.%[3]s, so the more urgent "+
					"statement may wait longer: check the number and its unit", term.name, p, p+1))
			}
		}
	}
	return list
}
