package rootkey

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

func newImportCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import PATH...",
		Short: "Hand signed convention versions and directories to the group",
		Long: "Hands documents to the group, conventions first and then by number, in any order of the files. Each is verified here before\n" +
			"it is sent. One that the group knows already is no error, nor are older directories beside it.\n" +
			"PATH is a file, or a directory or ZIP archive with files *.cbor.\n" +
			"It says what each directory changes, and refuses one of our own party that leaves no officer able to act.\n\n" +
			"If all nodes have moved, any officer imports the newest directory, and this desk finds them again.",
		Args: cobra.MinimumNArgs(1),
	}
	var allowed desk.PublishRequest
	cmd.Flags().BoolVar(&allowed.LockOut, "lock-out", false, lockOutHelp)
	cmd.Flags().BoolVar(&allowed.Reinstate, "reinstate", false,
		"allow a directory that brings back a key which was removed, replaced or revoked")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var list, unread []ceremony.Gathered
		for _, path := range args {
			found, err := ceremony.GatherDocuments(path)
			if err != nil {
				return fault.Explain(err)
			}
			for _, f := range found {
				if f.Err != nil {
					unread = append(unread, f)
				} else {
					list = append(list, f)
				}
			}
		}
		slices.SortStableFunc(list, func(a, b ceremony.Gathered) int {
			return chain.Compare(a.Statement, b.Statement)
		})
		for _, f := range list {
			a.Brought = append(a.Brought, f.Statement.Raw)
		}
		return a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			return publishDocuments(ctx, s, append(unread, list...), allowed)
		})(cmd, args)
	}
	return cmd
}

// importResult is the result of importing one document.
type importResult struct {
	Document string `json:"document"`
	File     string `json:"file"`
	Outcome  string `json:"outcome"`
	Why      string `json:"why,omitempty"`
	Warning  string `json:"warning,omitempty"`

	// preview is left out of the JSON output, because scripts expect every value there to be a
	// string.
	preview *ready.Preview
}

// publishDocuments submits documents to the group, each with what req allows. It continues after a
// failure, and returns the first error.
func publishDocuments(ctx context.Context, s *cli.Session, list []ceremony.Gathered, req desk.PublishRequest) error {
	alreadyPublished, err := s.Connection().FetchGroupDocuments(ctx)
	if err != nil {
		return err
	}
	isKnown := func(f ceremony.Gathered) bool {
		return slices.ContainsFunc(alreadyPublished, func(have []byte) bool { return bytes.Equal(have, f.Statement.Raw) })
	}
	results, failed := []importResult{}, error(nil)
	for _, f := range list {
		r, err := importResult{File: f.Path}, f.Err
		if err == nil {
			err = publishDocument(ctx, s, req, f.Statement, isKnown(f), &r)
			if hotline.CodeOf(err) == hotline.CodeOldNumber &&
				(ceremony.Superseded(list, f, isKnown) || ceremony.OvertakenByPeer(list, f, s.Party(), s.Documents)) {
				r.Outcome, err = ceremony.OutcomeSuperseded, nil
			} else if err != nil {
				err = fmt.Errorf("%s: %w", f.Path, err)
			}
		}
		if err != nil {
			failed = cmp.Or(failed, err)
			r.Outcome, r.Why = "refused", fault.Explain(err).Text
			if hotline.CodeOf(err) == hotline.CodeUnknown {
				r.Outcome = "unknown"
			}
		}
		results = append(results, r)
		if err != nil && f.Err == nil && !desk.Decided(err) {
			break // the remaining documents would fail in the same way
		}
	}
	return cmp.Or(s.PrintJSONOrText(results, func(w io.Writer) { printImportResults(w, results) }), failed)
}

func publishDocument(ctx context.Context, s *cli.Session, req desk.PublishRequest, st *hotline.Statement, known bool,
	r *importResult) (err error) {
	raw := st.Raw
	if r.Document, err = ceremony.DocumentName(raw); err != nil {
		return err
	}
	if known {
		r.Outcome = "known already"
		return s.StorePublishedDocument(raw)
	}
	r.Outcome, r.Warning = "published", s.Documents.SuiteWarning(raw)
	req.Document = raw
	if r.preview, err = s.Import(ctx, req); err == nil && st.Header.Kind == hotline.KindDirectory &&
		st.Header.From == s.Party() && st.Header.Directory < s.Directory().Number { // only an older node takes it
		r.Warning = ceremony.NotInForce
	}
	if r.preview != nil && r.preview.Warning != "" { // move it to where the JSON output has it too
		r.Warning = r.preview.Warning
		r.preview.Warning = ""
	}
	return err
}

func printImportResults(w io.Writer, results []importResult) {
	for _, r := range results {
		outcome := r.Outcome
		if r.Why != "" {
			outcome += ": " + prose.OneLine(r.Why)
		}
		fmt.Fprintf(w, "%s  %s\n", cmp.Or(r.Document, prose.OneLine(r.File)), outcome)
		if r.Warning != "" {
			fmt.Fprintf(w, "    WARNING: %s\n", r.Warning)
		}
		if r.preview != nil {
			fmt.Fprint(w, r.preview)
		}
	}
}
