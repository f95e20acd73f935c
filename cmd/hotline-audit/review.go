package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
)

// reviewFlags holds the flags of the command hotline-audit review.
type reviewFlags struct {
	from, to, articles string
	html, lang         string
	csv, json          bool
}

func newReviewCmd(code *int) *cobra.Command {
	var in auditFlags
	var flags reviewFlags
	c := &cobra.Command{
		Use:   "review --from DAY --to DAY DIR...",
		Short: "requests to stop and duties of a period, for a review conference",
		Long: "review audits the exports in these directories together. For each party it counts the requests to stop that were open in a period, and what came\n" +
			"of them, beside the period before. It then counts the duties with a deadline in the period: done in time, late, by how much, and for\n" +
			"which signed reason, by article, party and direction. The period begins with the day --from and ends before the day --to, in UTC, so that each duty\n" +
			"belongs to one of two periods that follow each other.\n" +
			"The counts name no case, statement or person. Duties that the exports do not show are listed as not shown.\n\n" +
			"--articles FILE gives the articles of the convention, each with its duties:\n\n" +
			"  [[article]]\n  name = \"Article 7: warning\"\n  duties = [\"assess\", \"alert\", \"ratify\"]\n\n" +
			"Without FILE each duty of SPEC §6.3 is an article of its own. The duties are: " +
			dutyNames() + ".",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			from, until, err := flags.parseClosedPeriod()
			if err != nil {
				return err
			}
			articles, err := flags.readConventionArticles()
			if err != nil {
				return err
			}
			language, ok := codebook.ParseLanguage(flags.lang)
			if !ok {
				return fmt.Errorf("--lang: %q is not one of %s", flags.lang, languageList())
			}
			return in.withAuditReport(cmd, dirs, code, func(out io.Writer, r *audit.Report) error {
				s, err := tally.NewReview(r, articles, from, until)
				if err != nil {
					return err
				}
				return flags.writeReview(out, s, language)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&flags.from, "from", "", "first day of the period, as 2026-01-01")
	f.StringVar(&flags.to, "to", "", "first day after the period, as 2027-01-01")
	f.StringVar(&flags.articles, "articles", "",
		"file of the articles with their duties (default: each duty by itself)")
	f.StringVar(&flags.html, "html", "", "write a page of HTML to this file, - is standard output")
	f.StringVar(&flags.lang, "lang", string(codebook.English), "language of the page: "+languageList())
	f.BoolVar(&flags.csv, "csv", false, "print a table for a spreadsheet")
	f.BoolVar(&flags.json, "json", false, "print one JSON object")
	c.MarkFlagsMutuallyExclusive("html", "csv", "json")
	return in.overExports(c)
}

// dutyNames lists the duties that an article can demand.
func dutyNames() string {
	var list []string
	for _, d := range tally.ReviewDuties {
		list = append(list, d.String())
	}
	return strings.Join(list, ", ")
}

// parseClosedPeriod is parsePeriod for a review, which needs both ends.
func (f *reviewFlags) parseClosedPeriod() (from, until hotline.Time, err error) {
	const missing = "%s DAY is missing: give the period, as --from 2026-01-01 --to 2027-01-01"
	switch {
	case f.from == "":
		return 0, 0, fmt.Errorf(missing, "--from")
	case f.to == "":
		return 0, 0, fmt.Errorf(missing, "--to")
	}
	return parsePeriod(f.from, f.to)
}

// parsePeriod returns the period that the flags --from and --to give, as starts of UTC days.
// A flag that is missing gives 0.
func parsePeriod(fromFlag, toFlag string) (from, until hotline.Time, err error) {
	for _, day := range []struct {
		flag, text string
		to         *hotline.Time
	}{{"--from", fromFlag, &from}, {"--to", toFlag, &until}} {
		if day.text == "" {
			continue
		}
		t, _, err := strict.Time(day.text)
		if err != nil || !t.Equal(t.Truncate(24*time.Hour)) || t.UnixMilli() <= 0 {
			return 0, 0, fmt.Errorf("%s: %q is no day: write it like 2026-01-01; days begin at 00:00 UTC",
				day.flag, day.text)
		}
		*day.to = hotline.TimeOf(t)
	}
	if until != 0 && until <= from {
		return 0, 0, errors.New("--to is not after --from: --to is the first day after the period")
	}
	return from, until, nil
}

// maxArticlesFile limits the size of the file given with --articles, in bytes.
const maxArticlesFile = 1 << 16

// readConventionArticles reads the file given with --articles, which groups duties by the
// convention's articles. Without the flag, each duty is its own article.
func (f *reviewFlags) readConventionArticles() (dutiesByArticle []tally.Article, err error) {
	if f.articles == "" {
		return tally.OneArticlePerDuty(), nil
	}
	text, err := readLimited(f.articles, maxArticlesFile)
	if err != nil {
		return nil, fmt.Errorf("--articles: %w", err)
	}
	list, err := parseArticles(text)
	if err != nil {
		return nil, fmt.Errorf("--articles %s: %w", f.articles, err)
	}
	return list, nil
}

// parseArticles parses a TOML file that groups duties into articles. A duty may be in one article
// at most, so that nothing is counted twice.
func parseArticles(text []byte) (list []tally.Article, err error) {
	var in struct {
		Article []struct {
			Name   string   `toml:"name"`
			Duties []string `toml:"duties"`
		} `toml:"article"`
	}
	file, err := strict.Read(text, maxArticlesFile, &in)
	if err != nil {
		return nil, err
	}
	if len(in.Article) == 0 {
		return nil, errors.New("the file has no article: begin each one with [[article]]")
	}
	duties, taken := map[string]hotline.Duty{}, map[string]bool{}
	for _, d := range tally.ReviewDuties {
		duties[d.String()] = d
	}
	for i, a := range in.Article {
		path := fmt.Sprintf("article[%d]", i)
		article := tally.Article{Name: strict.Bare(a.Name)}
		if article.Name == "" || len(a.Duties) == 0 {
			file.Fault(path, "an article needs a name and at least one duty")
		}
		for _, name := range a.Duties {
			switch d, known := duties[strings.ToLower(strict.Bare(name))]; {
			case !known:
				file.Fault(path+".duties", "%q is no duty: choose from %s", name, dutyNames())
			case taken[d.String()]:
				file.Fault(path+".duties", "%s stands twice: leave it in one article", d)
			default:
				taken[d.String()] = true
				article.Duties = append(article.Duties, d)
			}
		}
		list = append(list, article)
	}
	return list, file.Err()
}

// readLimited reads a file of at most limit bytes.
func readLimited(name string, limit int64) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	// the extra byte lets strict.Read detect an oversized file
	return io.ReadAll(io.LimitReader(f, limit+1))
}

// writeReview prints the review in the chosen form.
func (f *reviewFlags) writeReview(out io.Writer, s *tally.Review, language codebook.Language) error {
	switch {
	case f.json:
		return render.WriteCountsJSON(s, out)
	case f.csv:
		return render.WriteReviewCSV(s, out)
	case f.html != "":
		return writeOutput(out, f.html, func(w io.Writer) error { return render.WriteHTMLReview(s, w, language) })
	}
	return render.WriteReview(s, out, render.TextOptions{Colour: tty.TakesColour(out)})
}
