package viewing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// searchPatience is how long a search runs before it explains the wait.
const searchPatience = 2 * time.Second

func newSearchCmd(a *cli.App) *cobra.Command {
	var limit int
	cmd := &cobra.Command{
		Use:   "search WORDS...",
		Short: "Find past cases by address, word, state, date, ticket or id",
		Long: "Lists the cases that match all the words, the most recently active first. Letter case and accents do not matter.\n\n" +
			"An address may be defanged, and also finds the networks that contain it. A network finds the addresses in it. " +
			"A date is a day, a month or a range in UTC: 2026-11-03, 2026-11, 2026-11-01..2026-11-15. " +
			"Words in double quotes must occur together.\n\n" +
			"The search runs on this machine. The first one reads the whole log; later ones use search.cache in your " +
			"home directory, which only opens with the help of your group.",
		Args: cobra.MinimumNArgs(1),
	}
	cmd.Flags().IntVar(&limit, "limit", 20, "how many cases to list")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if limit < 1 {
			return cli.NewUsageError("--limit: at least 1")
		}
		return nil
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, terms []string) error {
		found, err := searchLog(ctx, s, strings.Join(terms, " "), limit)
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(words.JSONValue(found), func(p *terminal.Sheet) { writeSearchResults(s, p, found) })
	})
	return cmd
}

// searchLog indexes the whole log and then searches it.
func searchLog(ctx context.Context, s *cli.Session, text string, limit int) (*words.Found, error) {
	book := s.ReaderCodebook()
	query, err := s.ParseQuery(book, text)
	if err != nil {
		return nil, err
	}
	var searcher officer.Searcher
	began, explained := time.Now(), false
	for done := false; !done; {
		if done, err = searcher.IndexOlderStatements(ctx, s.Session); err != nil {
			return nil, err
		}
		if !done && !explained && time.Since(began) > searchPatience {
			fmt.Fprintln(s.Err, book.Say("search-reading"))
			explained = true
		}
	}
	return searcher.Find(ctx, s.Session, query, 0, limit)
}

func writeSearchResults(s *cli.Session, p *terminal.Sheet, found *words.Found) {
	for _, m := range found.Matches {
		others := slices.DeleteFunc(slices.Clone(m.Parties), func(party hotline.Party) bool { return party == s.Party() })
		parts := []string{p.Sign(m.Status) + " " + p.Isolate(m.Statement[:len(hotline.ID{}.Short())]),
			p.Isolate(p.Clock(m.First)),
			p.Column("precedence", p.Precedence(m.Precedence)) + " " + p.Column("status", p.Status(m.Status)),
			cmp.Or(p.Formatter().Parties(others), p.Isolate(string(s.Party())))}
		if m.Retracted {
			parts = append(parts, p.Word(codebook.Stages, "retracted"))
		}
		// The heading comes last and is quoted, so that the sender's text cannot be mistaken for
		// another column.
		p.Line(append(parts, p.Isolate(m.TLP.String()), `"`+p.Isolate(p.Formatter().MatchHeading(&m))+`"`)...)
		p.Heading = m.TLP
		for _, e := range m.Excerpts {
			quote := `"` + p.Isolate(prose.OneLine(e.Before+e.Match+e.After)) + `"`
			line := "    " + p.Kind(e.Kind) + " " + p.Isolate(e.Statement[:len(hotline.ID{}.Short())]) + ": " +
				p.Formatter().Labelled(e.TLP, quote)
			if e.Wrong {
				line += "  " + p.Text("attention.corrected-wrong", "values", prose.OneLine(e.Match))
			} else if e.Retracted && !m.Retracted {
				line += "  " + p.Word(codebook.Stages, "retracted")
			}
			p.Line(line)
		}
		if m.Note != "" {
			p.Line("    " + p.Text("notes.heading") + `: "` + p.Isolate(prose.OneLine(m.Note)) + `"`)
		}
	}
	switch shown, total := len(found.Matches), strconv.Itoa(found.Total); {
	case found.Total == 0:
		p.Line(p.Say("search-none"))
	case shown < found.Total:
		p.Line(p.Say("search-more", "shown", strconv.Itoa(shown), "total", total, "flag", "--limit "+total))
	}
	for _, gap := range p.Formatter().DescribeSearchGaps(found) {
		p.Line(gap)
	}
	p.WriteNotice()
}
