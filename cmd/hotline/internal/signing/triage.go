package signing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

func newTriageCmd(a *cli.App) *cobra.Command {
	var match string
	cmd := &cobra.Command{
		Use:   "triage",
		Short: "List the sensor hits that wait for an operator",
		Args:  cobra.NoArgs,
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			hits, lost, err := s.Reader().Hits(ctx)
			if err != nil {
				return err
			}
			hits = officer.FilterHits(hits, match)
			asked, drafts := s.Reader().FindDraftInquiries(ctx, hits), map[string]string{}
			for key, d := range asked {
				drafts[key] = d.Statement.ID.String()
			}
			adopted := s.Log().AdoptedHits(ctx, hits)
			result := map[string]any{"hits": words.JSONValue(hits), "lost": lost, "asked": drafts,
				"adopted": words.JSONValue(adopted)}
			return s.PrintJSONOrSheet(result,
				func(p *terminal.Sheet) {
					for i := range hits {
						line := p.Formatter().TriageLine(s.Documents, &hits[i], asked[hits[i].Key])
						if id, ok := adopted[hits[i].Key]; ok {
							line += "; " + p.Say("hit-adopted", "id", id.Short())
						}
						p.Line(p.Isolate(hits[i].Key[:12]), p.Isolate(prose.Clock(hotline.Time(hits[i].Last))), line)
					}
					p.Line(p.Say("hits", "count", strconv.Itoa(len(hits)), "lost", strconv.FormatUint(lost, 10)))
					p.WriteNotice()
				})
		}),
	}
	cmd.Flags().StringVar(&match, "match", "", matchHelp)
	cmd.AddCommand(newDismissCmd(a))
	return cmd
}

const matchHelp = "only hits with all these words: an address, network, port or direction, or a part of a rule"

func newDismissCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dismiss KEY... | --match WORDS",
		Short: "Take hits out of the queue without adopting them",
		Long: "Dismisses the hits for all officers. This cannot be undone, and the node's log names the officer.\n" +
			"A hit returns with a further rule or a new victim, or after its sensor's window.\n" +
			"With --match it lists the hits and asks first.",
		Example: "  hotline triage dismiss 3fa9c2d1 77b0e4aa\n  hotline triage dismiss --match 'scan 192.0.2.0/24' --yes",
	}
	match, yes := cmd.Flags().String("match", "", matchHelp), cmd.Flags().Bool("yes", false, "ask nothing")
	cmd.Args = func(_ *cobra.Command, args []string) error {
		switch filtered := strings.Trim(*match, ", \t\n") != ""; {
		case filtered == (len(args) > 0):
			return cli.NewUsageError("give the keys of hits, or --match")
		case filtered && !*yes && !a.IsInteractive():
			return cli.NewUsageError("no one can be asked here: look at hotline triage --match first, then give --yes")
		}
		return nil
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) (err error) {
		var keys []string
		if len(args) == 0 {
			keys, err = confirmMatchingHits(ctx, s, *match, *yes)
		} else {
			keys, err = findHitKeys(ctx, s, args)
		}
		if err != nil {
			return err
		}
		dismissed, err := s.Connection().DismissHits(ctx, keys)
		if len(dismissed) == 0 {
			return cmp.Or(err, fault.Refuse(hotline.CodeNotFound, "hotline triage lists the hits", "no such hit waits"))
		}
		result := map[string]any{"dismissed": dismissed[0], "keys": dismissed}
		return errors.Join(err, s.PrintJSONOrText(result, func(w io.Writer) {
			for _, key := range dismissed {
				fmt.Fprintf(w, "dismissed %s\n", key[:12])
			}
		}))
	})
	return cmd
}

// findHitKeys expands each prefix to the full key of a hit in the triage queue.
func findHitKeys(ctx context.Context, s *cli.Session, prefixes []string) (keys []string, err error) {
	for _, prefix := range prefixes {
		h, err := s.Reader().Hit(ctx, prefix)
		if err != nil {
			return nil, err
		}
		keys = append(keys, h.Key)
	}
	return keys, nil
}

// confirmMatchingHits lists the hits that match a filter, and returns their keys if the officer
// agrees to dismiss them.
func confirmMatchingHits(ctx context.Context, s *cli.Session, match string, yes bool) (keys []string, err error) {
	hits, _, err := s.Reader().Hits(ctx)
	if err != nil {
		return nil, err
	}
	p := s.NewPrinter(s.Err)
	shown := map[string]hotline.Hit{}
	for _, h := range officer.FilterHits(hits, match) {
		keys, shown[h.Key] = append(keys, h.Key), h
		p.Line(p.Isolate(h.Key[:12]), p.Formatter().HitLine(&h))
	}
	if yes || len(keys) == 0 {
		return keys, nil
	}
	if err := s.PromptForYes(p.Text("write.dismiss-ask", "count", strconv.Itoa(len(keys))) + " [y/N] "); err != nil {
		return nil, err
	}
	if hits, _, err = s.Reader().Hits(ctx); err != nil {
		return nil, err
	}
	grown := slices.DeleteFunc(hits, func(h hotline.Hit) bool {
		old, ok := shown[h.Key]
		return !ok || len(h.Signatures) == len(old.Signatures) && h.ToTotal == old.ToTotal
	})
	if len(grown) > 0 {
		p.Line(p.Text("write.dismiss-grown"))
	}
	for _, h := range grown {
		keys = slices.DeleteFunc(keys, func(key string) bool { return key == h.Key })
		p.Line(p.Isolate(h.Key[:12]), p.Formatter().HitLine(&h))
	}
	if len(keys) == 0 {
		return nil, fault.Refuse(hotline.CodeStale, "hotline triage lists the hits", "no hit was dismissed")
	}
	return keys, nil
}
