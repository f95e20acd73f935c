package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

func newReadyCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "ready",
		Short: "Say whether a FLASH would work now, and still in 90 days",
		Long: "Checks the officers' keys, the ladder, every node of the group and every line, and prints each finding with its fix.\n" +
			"The exit code is 0 without findings, and 1 otherwise. On a node's machine, hotlined ready needs no officer's key.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			var report *ready.Report
			err := a.withSession(func(ctx context.Context, s *session, _ []string) (err error) {
				if report, err = s.Client.Ready(ctx); err != nil {
					return err
				}
				if keys.IsCheap(s.Settings.Key) {
					report.Advice = append(report.Advice, "the key file of "+s.Self.Name+" was made with --kdf testnet, so its "+
						"passphrase is quick to guess: unless this is a test network, lock it again (KEYS.md, Passphrases)")
				}
				asked := s.Time()
				v, err := s.Connection().Status(ctx)
				if err != nil {
					report.Advice = append(report.Advice, "This machine's clock was not checked: "+err.Error())
					return nil
				}
				if text := describeDrift(s.readerCodebook(), s.Profile().DriftSince(asked, v), report); text != "" {
					report.Advice = append([]string{text}, report.Advice...)
				}
				return nil
			})(cmd, args)
			if err != nil {
				if report = a.reportForUnreachableGroup(err); report == nil {
					return err
				}
			}
			if err := a.printJSONOrText(report, func(w io.Writer) { fmt.Fprint(w, report) }); err != nil || report.Ready {
				return err
			}
			return officer.Refuse("not-ready", "fix the first, then run hotline ready again",
				"findings: %d", len(report.Findings))
		},
	}
}

// describeDrift says that this machine's clock is wrong. It returns "" if the clock agrees with
// the node's, or if the report doubts that one.
func describeDrift(b *codebook.Book, drift hotline.Time, r *ready.Report) string {
	if drift == 0 || slices.ContainsFunc(r.Findings, func(f ready.Finding) bool {
		return f.Code == ready.LogTimeAhead || f.Code == ready.ClockJumped || f.Code == "clock-contradicted"
	}) {
		return ""
	}
	return b.Text("console.clock-wrong", "span", view.FormatDuration(time.Duration(drift).Abs()*time.Millisecond))
}

// reportForUnreachableGroup turns a failure to reach the group into a readiness report with that
// finding. It returns nil for local errors.
func (a *app) reportForUnreachableGroup(err error) *ready.Report {
	failure := officer.Explain(err)
	var f ready.Finding
	switch {
	case failure.Effect == officer.Unreachable:
		f = ready.NotRunning.Finding("no node of the group answers this desk: " + failure.Text)
	case failure.Code == string(hotline.CodeDenied):
		f = ready.NoOfficer.Finding(failure.Text)
	default:
		return nil
	}
	f.Fix = "run hotlined ready on a node's machine"
	report := &ready.Report{Findings: []ready.Finding{f}}
	if settings, _, err := officer.Load(a.home); err == nil {
		report.Party = hotline.Party(settings.Party)
	}
	return report
}
