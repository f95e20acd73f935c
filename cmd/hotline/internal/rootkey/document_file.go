package rootkey

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// documentSummary summarises a convention or directory, signed or draft.
type documentSummary struct {
	File  string `json:"file"`
	Kind  string `json:"kind"`
	Draft bool   `json:"draft"`
	Hash  string `json:"hash"`
	// parties that have signed; the signatures are not verified here
	Signed  []string       `json:"signed,omitempty"`
	Missing []string       `json:"missing,omitempty"` // parties that have not signed
	Content map[string]any `json:"content"`
	// Articles and Changes are the terms of a convention in words, and what an amendment changes.
	Articles []codebook.Article `json:"articles,omitempty"`
	Changes  []string           `json:"changes,omitempty"`
	text     []byte
}

func (v *documentSummary) write(w io.Writer) {
	state := "document"
	if v.Draft {
		state = "draft"
	}
	fmt.Fprintf(w, "%s: %s of a %s\nhash of the content %s\n", v.File, state, v.Kind, v.Hash)
	if len(v.Signed) > 0 {
		fmt.Fprintf(w, "has the signature of %s (not verified here)\n", strings.Join(v.Signed, ", "))
	}
	if len(v.Missing) > 0 {
		fmt.Fprintf(w, "waits for the signature of %s\n", strings.Join(v.Missing, ", "))
	}
	fmt.Fprintf(w, "\n%s", v.text)
}

func newConventionShowCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show FILE",
		Short: "Show a convention or a draft of one as numbered terms, without verifying it",
		Long: "Shows the terms in the language of --lang, after a summary. For an amendment it also shows what changes; it looks for\n" +
			"the versions before in --before, beside the file, and in the folders documents and public there.",
		Args: cobra.ExactArgs(1),
	}
	before := cmd.Flags().StringArray("before", nil, "the versions before: files, or a directory of documents (repeat)")
	asTOML := cmd.Flags().Bool("toml", false, "show the content as a draft writes it, with the names that --set takes")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if _, err := verifyEarlierVersions(*before); err != nil {
			return err
		}
		v, c, signers, err := summarizeConventionFile(args[0])
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		book := a.ReaderCodebook()
		amendment := ceremony.UnverifiedAmendment(findEarlierVersions(c, *before, args[0]).Conventions, c, signers)
		if v.Articles = codebook.Articles(book, c); amendment != nil {
			v.Changes = amendment.Changes(book)
		}
		if !*asTOML {
			var text bytes.Buffer
			writeTerms(&text, book, c, amendment, true)
			v.text = text.Bytes()
		}
		return a.PrintJSONOrText(v, v.write)
	}
	return cmd
}

// summarizeConventionFile reads a draft or a signed version. signers are the root keys that sign
// it.
func summarizeConventionFile(path string) (v *documentSummary, c *hotline.Convention, signers []keys.ID, err error) {
	data, err := chain.ReadFile(path, ceremony.MaxDraft)
	if err != nil {
		return nil, nil, nil, err
	}
	v = &documentSummary{File: path, Kind: "convention", Draft: ceremony.IsDraft(data)}
	var d *ceremony.ConventionDraft
	strangers := 0
	if v.Draft {
		d, err = ceremony.ParseConventionDraft(data)
	} else {
		d, strangers, err = ceremony.InspectConvention(data)
	}
	if err != nil {
		return nil, nil, nil, err
	}
	signers = d.SigningKeys()
	if st, err := hotline.Parse(data); err == nil { // a document also has signers with former keys
		signers = st.Header.Authors
	}
	hash, err := d.Hash()
	if err != nil {
		return nil, nil, nil, err
	}
	v.Hash = hash.String()
	for _, s := range d.Signers {
		if len(s.Signature) > 0 {
			v.Signed = append(v.Signed, string(s.Party))
		} else {
			v.Missing = append(v.Missing, string(s.Party))
		}
	}
	if strangers > 0 {
		v.Signed = append(v.Signed, fmt.Sprintf("%d root key(s) that are not in this version", strangers))
	}
	return v, &d.Convention, signers, v.setContentFromTOML(d.Content())
}

func (v *documentSummary) setContentFromTOML(text []byte, err error) error {
	if err != nil {
		return err
	}
	v.text = text
	v.Content, err = ceremony.Values(text)
	return err
}

func newConventionVerifyCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify a convention, or the signatures of a draft",
		Long: "Verifies one version with every signature that it demands. A version after the first needs those before it (--before).\n" +
			"A draft is verified as far as it is signed, and refused while a signature is missing.",
		Args: cobra.ExactArgs(1),
	}
	before := cmd.Flags().StringArray("before", nil, "the versions before: files, or a directory of documents (repeat)")
	pin := cmd.Flags().String("id", "", "the id that the convention must have, 64 hexadecimal digits")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		id, err := ceremony.ParseID(*pin)
		if err != nil {
			return err
		}
		if *pin != "" && id.IsZero() { // a zero id would match any convention
			return fault.Refuse(hotline.CodeDocument, "give the id that you know from elsewhere",
				"--id: %s is the id of no convention", *pin)
		}
		raw, err := chain.ReadFile(args[0], ceremony.MaxDraft)
		if err != nil {
			return err
		}
		if ceremony.IsDraft(raw) {
			return unfinishedDraftError(args[0])
		}
		if _, _, err := ceremony.InspectConvention(raw); err != nil {
			// Name the file in the error, because the user may have passed a party's directory
			// instead of a convention.
			return fmt.Errorf("%s: %w", args[0], err)
		}
		earlier, err := ceremony.LoadChain(*before, id)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(earlier.Conventions,
			func(c *hotline.SignedConvention) bool { return bytes.Equal(c.Raw, raw) })
		if i < 0 {
			if err := earlier.Add(raw); err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			i = len(earlier.Conventions) - 1
		}
		c := earlier.Conventions[i]
		v := verificationResult{File: args[0], Kind: "convention", Convention: c.ID.String(),
			Number: c.Version, Hash: c.Hash.String()}
		return a.PrintJSONOrTextf(v, "%s: good: version %d\nconvention %s\nhash of the content %s\n",
			v.File, v.Number, v.Convention, v.Hash)
	}
	return cmd
}

// unfinishedDraftError returns an error that says what the draft still needs. Only finished
// documents can be verified.
func unfinishedDraftError(path string) error {
	d, err := loadConventionDraft(path)
	if err != nil {
		return err
	}
	if err := d.Check(); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if missing := d.WaitsFor(); len(missing) > 0 {
		return fmt.Errorf("%s: %w", path,
			hotline.Refuse(hotline.CodeMissingAuthor, "the signature of %s is missing", strings.Join(missing, ", ")))
	}
	return fault.Refuse(hotline.CodeDocument, "hotline convention finish DRAFT writes the document",
		"%s has every signature, but is only a draft", path)
}

// verificationResult is the output for a document that passed verification.
type verificationResult struct {
	File       string `json:"file"`
	Kind       string `json:"kind"`
	Party      string `json:"party,omitempty"`
	Number     uint64 `json:"number"`
	Convention string `json:"convention"`
	Hash       string `json:"hash,omitempty"`
}
