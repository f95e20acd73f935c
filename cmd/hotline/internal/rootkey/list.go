package rootkey

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/prose"
)

// unknown stands in a table for a value that the node has not given. JSON has null there.
const unknown = "unknown"

// groupFacts is what one node says about its group, for the lists of nodes and officers.
type groupFacts struct {
	directory *hotline.SignedDirectory // ours, as it is in force
	// status and report are nil if this key may read only the documents. report.Listing is nil
	// at a party without nodes.
	status *desk.StatusView
	report *ready.Report
}

func fetchGroupFacts(ctx context.Context, s *cli.Session) (*groupFacts, error) {
	g := &groupFacts{directory: s.Directory()}
	status, err := s.Connection().Status(ctx)
	if hotline.CodeOf(err) == hotline.CodeDenied {
		return g, nil
	}
	if err != nil {
		return nil, err
	}
	g.status = status
	for _, d := range s.Documents.Of(s.Party()) {
		if d.Number == status.Directory {
			g.directory = d
		}
	}
	reply, err := s.Client.Do(ctx, &desk.Request{Ready: &desk.ReadyRequest{Desks: true, Listing: true}})
	if err != nil {
		return nil, err
	}
	if g.report = reply.Ready; g.report == nil {
		return nil, desk.ErrAnswer
	}
	return g, nil
}

// hasFinding reports whether the readiness check has a finding about a node or an officer.
func (g *groupFacts) hasFinding(code ready.Code, name string) bool {
	return slices.ContainsFunc(g.report.Findings, func(f ready.Finding) bool {
		return f.Code == code && slices.Contains(f.About, name)
	})
}

// explainUnknown says why some columns are unknown in every row, or returns "".
func (g *groupFacts) explainUnknown() string {
	if g.report == nil {
		return "This key may read only the directory, so the rest is unknown."
	}
	return ""
}

// writeTable prints rows in aligned columns, and below them the notes that are not empty.
func writeTable(w io.Writer, rows [][]string, notes ...string) {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		var cells []string
		for _, cell := range row {
			cells = append(cells, strings.ReplaceAll(prose.OneLine(cell), "\t", " "))
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	table.Flush()
	for _, note := range notes {
		if note != "" {
			fmt.Fprintf(w, "\n%s\n", prose.OneLine(note))
		}
	}
}

// cellOf formats a value for a table, or says that it is unknown.
func cellOf[T any](value *T, format func(T) string) string {
	if value == nil {
		return unknown
	}
	return format(*value)
}
