package signing

import (
	"context"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// newPictureCmd returns the commands for the shared situation picture. Without a subcommand it
// shows our counts and sends nothing.
func newPictureCmd(a *cli.App) *cobra.Command {
	var week string
	cmd := cli.NewParentCmd("picture",
		"Count the events that your party saw in a week, and share the counts with all parties",
		newPictureSendCmd(a, &week), newPictureShowCmd(a, &week))
	cmd.Long = "picture alone shows your party's counts exactly as they would be sent, and sends nothing. It counts the events of a week that is over, by\n" +
		"nature and sector: those of the hits in triage, of ACTUAL detections, and of hits that your party inquired about.\n" +
		"A count below 5 could point at a single victim and is never sent."
	cmd.PersistentFlags().StringVar(&week, "week", "",
		"a day of the week, as 2026-01-05 (default: the last week that is over)")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		of, err := countWeeklyIncidents(ctx, s, week)
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(map[string]any{"picture": words.BodyJSONValue(of)},
			func(p *terminal.Sheet) { writeOurCounts(p, of) })
	})
	return cmd
}

// writeOurCounts shows our counts, and says what they count.
func writeOurCounts(p *terminal.Sheet, of *hotline.Picture) {
	p.WriteBody(of)
	cli.WriteWrappedText(p, p.Text("console.picture-counts"))
}

func newPictureSendCmd(a *cli.App, week *string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send",
		Short: "Read your party's counts, sign them, and send them to the other parties",
		Long: "Shows the counts, asks, and sends exactly these counts, sealed to the addressees. They replace the counts that your party sent about the\n" +
			"week before. No option skips the question. A party that does not want to take part sends nothing.",
		Args: cobra.NoArgs,
	}
	to := cmd.Flags().StringSlice("to", []string{form.Everybody}, "addressees, or all")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		of, err := countWeeklyIncidents(ctx, s, *week)
		if err != nil {
			return err
		}
		p := s.NewPrinter(s.Err)
		writeOurCounts(p, of)
		m := s.Composer().Share(of, cli.PartyCodes(*to)...)
		return consent{
			prepare:    func() (*officer.Act, error) { return s.PrepareMessages(ctx, m) },
			confirm:    func(_ *officer.Act, r *review.Review) error { return confirmSigning(s, p, m, r) },
			alwaysAsks: true,
		}.send(ctx, s)
	})
	return cmd
}

func newPictureShowCmd(a *cli.App, week *string) *cobra.Command {
	cmd := &cobra.Command{Use: "show", Short: "Show the counts of all parties for a week", Args: cobra.NoArgs}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		of, err := cases.WeekOf(*week, s.Time())
		if err != nil {
			return err
		}
		list, err := s.Reader().Pictures(ctx, of)
		if err != nil {
			return err
		}
		parties := []map[string]any{}
		for i := range list {
			result := map[string]any{"party": list[i].Party, "sent": int64(list[i].Sent), "picture": nil}
			if list[i].Picture != nil {
				result["picture"] = words.BodyJSONValue(list[i].Picture)
			}
			if why := list[i].Unreadable; why != "" {
				result["unreadable"] = why
			}
			parties = append(parties, result)
		}
		receives := s.Profile().Exchanges(hotline.KindPicture, hotline.Actual)
		result := map[string]any{"week": int64(of), "parties": parties, "receives": receives}
		// A reader is not shown stricter pictures, so it cannot know that a party has sent none.
		ceiling := s.Self.Roles[0].Ceiling()
		if ceiling != 0 {
			result["ceiling"] = ceiling.String()
		}
		return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
			if !receives {
				p.Line(p.Say("seen-barred"))
			}
			for _, x := range list {
				if x.Picture == nil && x.Unreadable == "" && ceiling > hotline.TLPRed {
					p.Line(p.Isolate(p.Named(string(x.Party))) + "  " + p.Say("seen-unshown", "tlp", ceiling.String()))
				} else {
					p.Line(p.PictureLine(&x))
				}
			}
			p.WriteNotice()
		})
	})
	return cmd
}

// countWeeklyIncidents counts the incidents that our party saw in the week of dateInWeek.
func countWeeklyIncidents(ctx context.Context, s *cli.Session, dateInWeek string) (*hotline.Picture, error) {
	week, err := cases.WeekOf(dateInWeek, s.Time())
	if err != nil {
		return nil, err
	}
	return s.Reader().Picture(ctx, week)
}
