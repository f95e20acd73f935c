package rootkey

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

func newDocumentsCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "documents",
		Short: "Get newer documents from the group, verify them, and show those in force and what each amendment changes",
		Args:  cobra.NoArgs,
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			// Opening the session has fetched them too, but does not tell the age of that answer.
			if !s.Self.Has(hotline.Reporter) { // nodes send a reporter no documents
				if err := s.Update(ctx); err != nil {
					return err
				}
			}
			return s.PrintJSONOrText(documentsJSON(s), func(w io.Writer) { writeDocuments(s, w) })
		}),
	}
	cmd.AddCommand(newImportCmd(a))
	return cmd
}

func documentsJSON(s *cli.Session) any {
	c := s.Convention()
	var versions, pages []any
	for _, v := range s.Documents.Conventions {
		versions = append(versions,
			map[string]any{"changes": changesOf(s, v), "version": v.Version, "valid_from": int64(v.ValidFrom), "name": v.Name,
				"parties": len(v.Parties), "observers": len(v.Parties) - len(v.Speakers())})
	}
	for _, p := range s.Documents.Parties() {
		d := s.Documents.Directory(p)
		var officers []any
		for _, o := range d.Officers {
			of := map[string]any{"name": o.Name, "roles": o.Roles, "from": int64(o.From),
				"until": int64(o.Until), "revoked": int64(o.Revoked)}
			if o.Seat != 0 {
				of["seat"] = o.Seat
			}
			officers = append(officers, of)
		}
		pages = append(pages, map[string]any{"party": p, "observer": c.Observes(p), "number": d.Number,
			"adviser": c.IsAdviser(p),
			"issued":  int64(d.Issued), "generation": d.Generation,
			"nodes": len(d.Nodes), "officers": officers})
	}
	return map[string]any{"convention": c.ID.String(), "in_force": c.Version, "versions": versions,
		"directories": pages,
		"questions":   c.Questions, "always": c.Always, "witnesses": c.WitnessesOf(s.Party())}
}

// changesOf returns what a version changes, in the officer's language; nothing for version 1.
func changesOf(s *cli.Session, c *hotline.SignedConvention) []string {
	if a := ceremony.SignedAmendment(s.Documents.Conventions, c.Version); a != nil {
		return a.Changes(s.ReaderCodebook())
	}
	return []string{}
}

// describeWitnesses lists the witnesses of our log, and those that are independent of every pair of
// parties.
func describeWitnesses(s *cli.Session, c *hotline.SignedConvention, self hotline.Party) string {
	list := slices.DeleteFunc(c.WitnessesOf(self), func(p hotline.Party) bool {
		d := s.Documents.Directory(p)
		return d != nil && !d.KeepsLog()
	})
	independent := slices.DeleteFunc(slices.Clone(list), func(p hotline.Party) bool { return !c.Observes(p) })
	witnessed := "the log of " + string(self) + " is witnessed by " + prose.JoinParties(list)
	switch {
	case len(list) == 0:
		return "no party witnesses the log of " + string(self)
	case len(c.Parties) == 2:
		return witnessed + ": in a convention of two no party is independent, agree on an observer or on outside witnesses"
	case len(independent) == 0:
		return witnessed + ": each is independent where it has no part itself"
	}
	return witnessed + "; independent of every pair: " + prose.JoinParties(independent)
}

func writeDocuments(s *cli.Session, w io.Writer) {
	c := s.Convention()
	fmt.Fprintf(w, "convention %s %q, version %d in force of %d, terms %s\n", c.ID, c.Name, c.Version,
		len(s.Documents.Conventions), c.Terms.Profile)
	fmt.Fprintf(w, "  %s\n", describeWitnesses(s, c, s.Party()))
	for i, q := range c.Questions {
		fmt.Fprintf(w, "  question %d: %s\n", i+1, q)
	}
	for _, item := range c.Always {
		fmt.Fprintf(w, "  always notifiable: %s\n", item)
	}
	for _, p := range s.Documents.Parties() {
		d := s.Documents.Directory(p)
		role := ""
		if m := c.Member(p); m != nil && m.Type() != hotline.FullParty {
			role = " (" + m.Type().String() + ")"
		}
		fmt.Fprintf(w, "directory %d of %s%s, issued %s, nodes: %d\n", d.Number, p, role,
			prose.Clock(d.Issued), len(d.Nodes))
		if p != s.Party() {
			continue
		}
		for _, o := range d.Officers {
			mark := ""
			if o.Seat != 0 {
				mark = ", " + o.Seat.InWords()
			}
			if o.Revoked != 0 {
				mark += ", REVOKED " + prose.Clock(o.Revoked)
			}
			fmt.Fprintf(w, "  %-10s %s, until %s%s\n", o.Name, strings.Join(hotline.Strings(o.Roles), " "),
				prose.Clock(o.Until), mark)
		}
	}
	for _, v := range s.Documents.Conventions[1:] {
		writeChanges(w, s.ReaderCodebook(), ceremony.SignedAmendment(s.Documents.Conventions, v.Version))
	}
}
