package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// importResult is the outcome of importing one document.
type importResult struct {
	File     string `json:"file"`
	Document string `json:"document,omitempty"`
	// Outcome is "published", "known already", "superseded", "not imported", "not confirmed" or
	// "refused".
	Outcome string         `json:"outcome"`
	Code    hotline.Code   `json:"code,omitempty"` // of a refusal
	Why     string         `json:"why,omitempty"`
	Warning string         `json:"warning,omitempty"`
	Preview *ready.Preview `json:"preview,omitempty"`
}

const (
	outcomePublished   = "published"
	outcomeKnown       = "known already"
	outcomeRefused     = "refused"
	outcomeUnconfirmed = "not confirmed"
	// importTimeout limits how long the node tries to import a document. It outlasts an election,
	// and ends before the command's own timeout.
	importTimeout = controlTimeout * 2 / 3
)

func newImportCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{
		Use: "import PATH...", Short: "hand signed documents to the node, without an officer",
		Args: cobra.MinimumNArgs(1),
		Long: "import hands directories and versions of the convention to the node that runs on this machine, and\n" +
			"says what each directory changes. It needs no key: the root key's signature is the authority.\n" +
			"PATH is a file, or a folder or ZIP archive with files *.cbor. A known document is no error.\n" +
			"It also saves our own accepted directory in the node's folder of documents, so that the node still\n" +
			"knows its group if it starts without its data.\n\n" +
			"A directory of our own party that leaves no officer able to act is refused, unless --lock-out is\n" +
			"given. So is one that brings back a key, unless --reinstate is given.\n" +
			"The exit code is 1 if a document was refused or not confirmed.",
	}
	lockOut := cmd.Flags().Bool("lock-out", false,
		"take a directory that locks every officer out, when all keys are stolen")
	reinstate := cmd.Flags().Bool("reinstate", false,
		"take a directory that brings back a key which was removed, replaced or revoked")
	dryRun := cmd.Flags().Bool("dry-run", false, "only say what would change")
	asJSON := cmd.Flags().Bool("json", false, "print one JSON value instead of text")
	cmd.RunE = func(c *cobra.Command, args []string) error {
		cfg, _, err := packaged.findAndLoadConfig(*path)
		if err != nil {
			return err
		}
		requestURI := fmt.Sprintf("/import?lock-out=%t&reinstate=%t&dry-run=%t", *lockOut, *reinstate, *dryRun)
		results, err := importDocuments(c.Context(), cfg, requestURI, args, *dryRun)
		if len(results) == 0 {
			return err
		}
		if slices.ContainsFunc(results, func(r importResult) bool { return r.Outcome == outcomeRefused }) {
			err = cmp.Or(err, error(runFailure{errors.New("a document was refused")}))
		}
		if slices.ContainsFunc(results, func(r importResult) bool { return r.Outcome == outcomeUnconfirmed }) {
			err = cmp.Or(err, error(runFailure{errors.New("a document was not confirmed")}))
		}
		return errors.Join(err, printImported(c.OutOrStdout(), results, *asJSON))
	}
	return cmd
}

// importDocuments submits documents in the order that the ledger needs. It continues after a
// refusal.
func importDocuments(ctx context.Context, cfg *config.Config, requestURI string,
	documentPaths []string, dryRun bool) (results []importResult, err error) {
	var list []ceremony.Gathered
	for _, path := range documentPaths {
		found, err := ceremony.GatherDocuments(path)
		if err != nil {
			return nil, err
		}
		for _, f := range found {
			if f.Err != nil {
				results = append(results, importResult{File: f.Path, Outcome: outcomeRefused, Why: f.Err.Error()})
			} else {
				list = append(list, f)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b ceremony.Gathered) int {
		return chain.Compare(a.Statement, b.Statement)
	})
	known, err := node.OpenDocuments(cfg)
	if err != nil { // a running node takes a document even if its folder is damaged
		known = new(ceremony.Documents)
	}
	var accepted []ceremony.Gathered
	for _, f := range list {
		var r importResult
		err := askRunningNode(ctx, cfg.Data, http.MethodPost, requestURI, bytes.NewReader(f.Statement.Raw), &r)
		if errors.Is(err, errNotRunning) {
			err = fmt.Errorf("%s: %w: start it; if it needs these documents to start, copy them to %s. "+
				"A node of testnet runs without hotlined: there a desk takes them, with hotline documents import",
				cfg.Node, err, cfg.Documents)
		}
		if err != nil {
			return results, runFailure{err}
		}
		r.File, r.Warning = f.Path, known.SuiteWarning(f.Statement.Raw)
		// DocumentName cannot fail here: the node has already refused anything but a document.
		r.Document, _ = ceremony.DocumentName(f.Statement.Raw)
		if r.Outcome == outcomePublished && r.Preview == nil && f.Statement.Header.Kind == hotline.KindDirectory {
			r.Warning = ceremony.NotInForce
		}
		if r.Code == hotline.CodeOldNumber && ceremony.OvertakenByPeer(list, f, hotline.Party(cfg.Party), known) {
			r.Outcome, r.Code, r.Why = ceremony.OutcomeSuperseded, "", ""
		}
		if !dryRun && (r.Outcome == outcomePublished || r.Outcome == outcomeKnown) {
			accepted = append(accepted, f)
		}
		results = append(results, r)
	}
	excuseSuperseded(list, results)
	if own := newestOwnDirectory(cfg, accepted); own != nil {
		if err := saveAcceptedDirectory(cfg, own.Statement, conventionsOf(known, accepted)); err != nil {
			r := resultOf(results, *own)
			r.Warning = strings.TrimPrefix(r.Warning+"; "+warningOfUnsaved(cfg, err), "; ")
		}
	}
	return results, nil
}

func resultOf(results []importResult, f ceremony.Gathered) *importResult {
	return &results[slices.IndexFunc(results, func(r importResult) bool { return r.File == f.Path })]
}

// excuseSuperseded takes back the refusals of old directories that came with a known later one.
func excuseSuperseded(list []ceremony.Gathered, results []importResult) {
	isKnown := func(f ceremony.Gathered) bool { return resultOf(results, f).Outcome == outcomeKnown }
	for _, f := range list {
		if r := resultOf(results, f); r.Code == hotline.CodeOldNumber && ceremony.Superseded(list, f, isKnown) {
			r.Outcome, r.Code, r.Why = ceremony.OutcomeSuperseded, "", ""
		}
	}
}

func printImported(out io.Writer, results []importResult, asJSON bool) error {
	if asJSON {
		e := json.NewEncoder(out)
		e.SetIndent("", "  ")
		return e.Encode(results)
	}
	var b bytes.Buffer
	for _, r := range results {
		fmt.Fprintf(&b, "%s  %s\n", cmp.Or(r.Document, r.File), r.Outcome)
		if r.Preview != nil {
			b.WriteString(r.Preview.String())
		}
		if r.Warning != "" {
			fmt.Fprintf(&b, "    WARNING: %s\n", r.Warning)
		}
		if r.Why != "" {
			fmt.Fprintf(&b, "    %s\n", r.Why)
		}
	}
	_, err := io.WriteString(out, hotline.Printable(b.String()))
	return err
}

// serveImport returns the handler with which a running node answers hotlined import on its control
// socket.
func serveImport(n *node.Node) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		raw, err := io.ReadAll(req.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		given := func(flag string) bool { return req.URL.Query().Get(flag) == "true" }
		order := desk.PublishRequest{Document: raw, LockOut: given("lock-out"), Reinstate: given("reinstate")}
		r := importResult{Outcome: outcomePublished}
		r.Preview, err = n.Preview(req.Context(), raw)
		switch {
		case errors.Is(err, node.ErrKnown):
			r.Outcome, err = outcomeKnown, nil
		case given("dry-run"):
			if r.Outcome = "not imported"; r.Preview != nil && order.Reinstate {
				err = nil
			}
			if r.Preview != nil && !order.LockOut {
				err = cmp.Or(err, r.Preview.Err())
			}
		default: // Let the leader decide on the document, because this node's ledger may be behind.
			ctx, cancel := context.WithTimeout(req.Context(), importTimeout)
			defer cancel()
			err = retryUntilAcceptedOrRefused(ctx,
				func(ctx context.Context) error { return n.Publish(ctx, order) })
			if hotline.CodeOf(err) == hotline.CodeOldNumber {
				// An earlier attempt that got no answer may have imported the document after all.
				if _, now := n.Preview(ctx, raw); errors.Is(now, node.ErrKnown) {
					err = nil
				}
			}
		}
		if isOutcomeUnknown(err) {
			r.Outcome = outcomeUnconfirmed
			r.Why = "no leader has answered: run hotlined ready, then this command again; a second import does no harm. " +
				"If most nodes have a new address, see MACHINES.md, Change a node's address"
		} else if err != nil {
			r.Outcome, r.Code, r.Why = outcomeRefused, hotline.CodeOf(err), err.Error()
		}
		_ = json.NewEncoder(w).Encode(r) // writing fails only if the client has disconnected
	}
}

// isOutcomeUnknown reports whether err leaves it unknown if the group accepted a document.
func isOutcomeUnknown(err error) bool {
	code := hotline.CodeOf(err)
	return code == hotline.CodeUnknown || code == hotline.CodeNotLeader || code == hotline.CodeBusy
}

// retryUntilAcceptedOrRefused retries handIn until the group accepts or refuses the document, or
// ctx ends.
func retryUntilAcceptedOrRefused(ctx context.Context, handIn func(context.Context) error) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
		err := handIn(attempt)
		cancel()
		if !isOutcomeUnknown(err) || !timing.Sleep(ctx, hotline.DeskRetry) {
			return err
		}
	}
}
