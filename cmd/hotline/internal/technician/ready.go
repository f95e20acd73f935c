package technician

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/instrument"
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
			var program *hotline.Officer // set if the role of the key may not ask
			err := a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) (err error) {
				if report, err = s.Client.Ready(ctx); err != nil {
					isProgram := s.Self.IsReader() || s.Self.Has(hotline.Reporter)
					if isProgram && hotline.CodeOf(err) == hotline.CodeDenied && !errors.Is(err, desk.ErrKeyRefused) {
						program = s.Self
					}
					return err
				}
				if keys.IsCheap(s.Settings.Key) {
					report.Advice = append(report.Advice, "the key file of "+s.Self.Name+" was made with --kdf testnet, so its "+
						"passphrase is quick to guess: unless this is a test network, lock it again (KEYS.md, Passphrases)")
				}
				checkLost(ctx, report, s)
				asked := s.Time()
				v, err := s.Connection().Status(ctx)
				if err != nil {
					report.Advice = append(report.Advice, "This machine's clock was not checked: "+err.Error())
					CheckAmendments(ctx, report, s, 0)
					return nil
				}
				if text := cli.DescribeDrift(s.ReaderCodebook(), s.Profile().DriftSince(asked, v), report); text != "" {
					report.Advice = append([]string{text}, report.Advice...)
				}
				CheckAmendments(ctx, report, s, v.ConventionVersion)
				return nil
			})(cmd, args)
			if err != nil && fault.Explain(err).Code == cli.OldAnswer {
				doubtReadiness(report, err)
			} else if err != nil {
				if report = reportForUnreachableGroup(a, err); report == nil {
					return err
				}
			}
			if program != nil {
				return reportNotChecked(a, report, program)
			}
			err = a.PrintJSONOrText(report, func(w io.Writer) {
				report.Instrument = a.ConventionName()
				fmt.Fprint(w, report)
			})
			if err != nil || report.Ready {
				return err
			}
			return fault.Refuse("not-ready", "fix the first, then run hotline ready again",
				"findings: %d", len(report.Findings))
		},
	}
}

// doubtReadiness adds a finding to a report that is an old answer, unless it has one already.
func doubtReadiness(report *ready.Report, oldAnswer error) {
	if report.Ready {
		report.Ready = false
		report.Findings = append(report.Findings, ready.NoLeader.Finding(fault.Explain(oldAnswer).Text))
	}
}

// reportNotChecked says that the key of a program may not ask, and so gives people no verdict.
// Scripts get the report of a refused key and the code not-ready, since nothing shows readiness.
func reportNotChecked(a *cli.App, report *ready.Report, program *hotline.Officer) error {
	f := &report.Findings[0]
	f.Text = fmt.Sprintf("%s has the role %s, which may not ask about readiness", program.Name, program.Roles[0])
	f.Fix = "run hotline ready with an officer's key, or hotlined ready on a node's machine"
	err := a.PrintJSONOrText(report, func(w io.Writer) { fmt.Fprintf(w, "%s was not checked: %s.\n", report.Party, f.Text) })
	if err != nil {
		return err
	}
	return fault.Refuse("not-ready", f.Fix, "nothing was checked")
}

// CheckAmendments adds a finding unless the group is seen to have every version of the convention
// that this desk has. It may have lost one in a recovery from an older backup, and only a desk can
// see that. inForce is the version in the group's status, or 0 if that is unknown.
func CheckAmendments(ctx context.Context, report *ready.Report, s *cli.Session, inForce uint64) {
	lost, err := firstLostAmendment(ctx, s, inForce)
	f := ready.Finding{Code: ready.AmendmentWaits}
	switch {
	case err != nil:
		f.Severity = ready.Degraded
		f.Text = "it is not known whether our nodes have this desk's amendments: " + err.Error()
		f.Fix = "run hotline ready again; if this stays, run hotlined ready on a node's machine"
	case lost == nil:
		return
	default:
		f.Severity = ready.Broken
		if lost.ValidFrom > s.Time() {
			f.Severity, f.Date = ready.Soon, lost.ValidFrom
		}
		f.Text = fmt.Sprintf("our nodes have lost version %d of the convention: "+
			"once it is in force, they refuse every statement of this desk", lost.Version)
		f.Fix = "have a technician or an authority run hotline documents import with this desk's folder of documents"
	}
	addFinding(report, s, f)
}

// checkLost adds a finding unless the group is seen to have all that this desk has submitted.
func checkLost(ctx context.Context, report *ready.Report, s *cli.Session) {
	switch lost, err := s.Reader().Lost(ctx); {
	case len(lost) > 0:
		addFinding(report, s, words.LostFinding(lost))
	case err != nil && desk.StaleAnswer(ctx) == nil: // an old answer is a finding already
		addFinding(report, s, ready.Finding{Code: ready.SendAgain, Severity: ready.Degraded, Text: prose.OneLine(err.Error()),
			Fix: "run hotline ready again; if this stays, run hotlined ready on a node's machine"})
	}
}

// addFinding adds what only this desk can see.
func addFinding(report *ready.Report, s *cli.Session, f ready.Finding) {
	f.Fix = s.CompleteHint(f.Fix)
	report.Ready = false
	report.Findings = words.WorstFirst(slices.Insert(report.Findings, 0, f))
}

// firstLostAmendment returns the oldest version that this desk has and the group lacks, or nil.
func firstLostAmendment(ctx context.Context, s *cli.Session, inForce uint64) (*hotline.SignedConvention, error) {
	held := max(inForce, 1)
	if s.Documents.Convention().Version <= held {
		return nil, nil
	}
	// The group may hold later versions than the one in force.
	published, err := s.Connection().FetchGroupDocuments(ctx)
	if err != nil {
		return nil, err
	}
	for _, raw := range published {
		if st, err := hotline.Parse(raw); err == nil && st.Header.Kind == hotline.KindConvention {
			held = max(held, st.Header.ConventionVersion)
		}
	}
	for _, c := range s.Documents.Conventions {
		if c.Version > held {
			return c, nil
		}
	}
	return nil, nil
}

// reportForUnreachableGroup turns a failure to reach the group into a readiness report with that
// finding. It returns nil for local errors.
func reportForUnreachableGroup(a *cli.App, err error) *ready.Report {
	explained := fault.Explain(err)
	var f ready.Finding
	switch {
	case explained.Effect == fault.Unreachable:
		f = ready.NotRunning.Finding("no node of the group answers this desk: " + explained.Text)
	case explained.Code == string(hotline.CodeDenied):
		f = ready.NoOfficer.Finding(explained.Text)
	default:
		return nil
	}
	f.Fix = "run " + instrument.Command("hotlined", a.Instrument, "ready") + " on a node's machine"
	report := new(ready.Report)
	if settings, documents, err := officer.Load(a.Home); err == nil {
		report.Party = hotline.Party(settings.Party)
		if d := documents.Directory(report.Party); d != nil && explained.Effect == fault.Unreachable {
			f.Fix += adviceOnAddresses(d.Nodes)
		}
	}
	report.Findings = []ready.Finding{f}
	return report
}

// adviceOnAddresses names the addresses at which desks look for the nodes. A node with a mistyped
// one still works, because it listens on all addresses and dials the other parties itself.
func adviceOnAddresses(nodes []hotline.Node) string {
	var list []string
	for _, n := range nodes {
		list = append(list, n.Name+" at "+n.Addr)
	}
	return "; if the node works, check the firewall, and the addresses in the directory: " + strings.Join(list, ", ") +
		"; if the party has other nodes by now, copy its newest directory into this desk's folder of documents" +
		"; to correct an address, run hotline node replace --move NODE=ADDRESS in the party's folder"
}
