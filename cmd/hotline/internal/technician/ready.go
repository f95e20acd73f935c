package technician

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer"
)

func newReadyCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "ready",
		Short: "Say whether a FLASH would work now, and still in 90 days",
		Long: "Checks the officers' keys, the ladder, every node of the group and every line, and prints each finding with its fix.\n" +
			"The exit code is 0 without findings, and 1 otherwise. On a node's machine, hotlined ready needs no officer's key.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			var report *ready.Report
			err := a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) (err error) {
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
				if err := addLostAmendment(ctx, report, s, v); err != nil {
					report.Advice = append(report.Advice, "This desk's amendments were not checked: "+err.Error())
				}
				if text := cli.DescribeDrift(s.ReaderCodebook(), s.Profile().DriftSince(asked, v), report); text != "" {
					report.Advice = append([]string{text}, report.Advice...)
				}
				return nil
			})(cmd, args)
			if err != nil {
				if report = reportForUnreachableGroup(a, err); report == nil {
					return err
				}
			}
			if err := a.PrintJSONOrText(report, func(w io.Writer) { fmt.Fprint(w, report) }); err != nil || report.Ready {
				return err
			}
			return officer.Refuse("not-ready", "fix the first, then run hotline ready again",
				"findings: %d", len(report.Findings))
		},
	}
}

// addLostAmendment adds a finding if this desk has a version of the convention that the group once
// had and now lacks, as after a recovery from an older backup. Only a desk can see that.
func addLostAmendment(ctx context.Context, report *ready.Report, s *cli.Session, v *desk.StatusView) error {
	newest := s.Documents.Convention()
	if newest.Version <= max(v.ConventionVersion, 1) {
		return nil
	}
	// The status names only the version in force, and the group may hold later ones.
	published, err := s.Connection().FetchGroupDocuments(ctx)
	if err != nil {
		return err
	}
	for _, raw := range published {
		st, err := hotline.Parse(raw)
		if err == nil && st.Header.Kind == hotline.KindConvention && st.Header.ConventionVersion >= newest.Version {
			return nil
		}
	}
	f := ready.AmendmentWaits.Finding(fmt.Sprintf("our nodes have lost version %d of the convention: "+
		"once it is in force, they refuse every statement of this desk", newest.Version))
	f.Severity = ready.Broken
	f.Fix = "have a technician or an authority run hotline documents import with this desk's folder of documents"
	report.Ready, report.Findings = false, slices.Insert(report.Findings, 0, f)
	return nil
}

// reportForUnreachableGroup turns a failure to reach the group into a readiness report with that
// finding. It returns nil for local errors.
func reportForUnreachableGroup(a *cli.App, err error) *ready.Report {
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
	if settings, _, err := officer.Load(a.Home); err == nil {
		report.Party = hotline.Party(settings.Party)
	}
	return report
}
