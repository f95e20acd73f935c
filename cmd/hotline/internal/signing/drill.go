package signing

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/drill"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

const (
	codeNotMet   hotline.Code = "not-met"  // an expectation was not met in time
	codeUnusable hotline.Code = "unusable" // the script or the case cannot be judged
)

func newDrillCmd(a *cli.App) *cobra.Command {
	cmd := cli.NewParentCmd("drill", "Announce, run and evaluate a scripted EXERCISE with other parties",
		newDrillCheckCmd(a), newDrillAnnounceCmd(a), newDrillRunCmd(a), newDrillEvaluateCmd(a))
	cmd.Long = `An exercise is a script that all parties have on their own machines: the steps of each party with their times, the expected results,
and the marks for success. ops/deploy/drill.example.toml is one. A script with injects is for officers, who announce, join and end it in
hotline console, where three scenarios are built in.

It begins with consent. An operator of the leading party announces it (hotline drill announce): an ACTUAL advance notice, since that it
is coming is no exercise, with its window and the SHA-256 of the script. Each other party acknowledges that in its own name (hotline ack).
Without it nothing runs; a dispute of the notice, or its retraction, takes it away again. If a secretariat takes part, the notice is
marked EXERCISE, because a secretariat exchanges nothing ACTUAL.

Everything after that bears the status EXERCISE, in the header and in the signed context beside it: it never verifies as ACTUAL, and it has
cases and duties of its own. People are woken as by the real thing, and told so in the first word.`
	return cmd
}

// unusableScriptError returns the error for a script or case that cannot be evaluated.
func unusableScriptError(hint, format string, args ...any) error {
	return &fault.Failure{Effect: fault.Invalid, Code: string(codeUnusable), Text: fmt.Sprintf(format, args...),
		Next: hint}
}

// loadScript reads an exercise script. Its error names the file and each faulty line.
func loadScript(path string) (*exercise.Script, error) {
	text, err := chain.ReadFile(path, exercise.MaxFile)
	if err != nil {
		return nil, unusableScriptError("check the name", "%v", err)
	}
	s, err := exercise.Read(text)
	if err != nil {
		return nil, unusableScriptError("correct the script", "%s: %v", path, err)
	}
	return s, nil
}

// keepScript gives the officer's desk the script, so that it can show and judge the exercise.
func keepScript(s *cli.Session, path string) {
	text, err := chain.ReadFile(path, exercise.MaxFile)
	if err == nil {
		_, err = exercise.Keep(s.Settings.Home, text)
	}
	if err != nil {
		s.Warn(err)
	}
}

func newDrillCheckCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "check FILE", Short: "Check a script, and show its timeline", Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			s, err := loadScript(args[0])
			if err != nil {
				return err
			}
			if local, err := officer.Local(a.Home, a.Clock); err == nil { // anybody may check a script
				for _, p := range exercise.Unfit(local.Convention(), s) {
					a.PrintWarning(fault.Refuse(hotline.CodeNoPart, "leave it out of the script",
						"%s (%s) has no part in alerts, so this exercise cannot be announced", p,
						local.Convention().Member(p).Type()))
				}
			}
			view := map[string]any{"name": s.Name, "lead": s.Lead, "with": s.With,
				"digest": fmt.Sprintf("%x", s.Digest), "lasts_ms": int64(s.Lasts),
				"steps": words.JSONValue(s.Steps), "expect": words.JSONValue(s.Expect), "pass": words.JSONValue(s.Pass)}
			return a.PrintJSONOrSheet(view, func(p *terminal.Sheet) { PrintDrillScript(a, p, s) })
		},
	}
}

// PrintDrillScript prints the timeline of an exercise.
func PrintDrillScript(a *cli.App, p *terminal.Sheet, s *exercise.Script) {
	p.Line(p.Sign(hotline.Exercise)+" "+p.Status(hotline.Exercise), p.Isolate(s.Name),
		p.Isolate(prose.JoinParties(s.Parties())), p.Isolate(fmt.Sprintf("SHA-256 %x", s.Digest)))
	for i := range s.Steps {
		x := &s.Steps[i]
		line := fmt.Sprintf("  +%-9s %-8s %-12s %-16s", x.At, x.Party, x.Do, x.ID)
		if x.Of != "" {
			line += " of " + x.Of
		}
		if to := s.To(x); len(to) > 0 {
			line += " to " + prose.JoinParties(to) + ", " + x.Precedence.String()
		}
		fmt.Fprintln(p, strings.TrimRight(line, " "))
	}
	for _, x := range s.Expect {
		fmt.Fprintln(p, "  expects "+describeExpectation(&x))
	}
	fmt.Fprintf(p, "  suffices: %d %% on time, at most %d missing\n", s.Pass.OnTime, s.Pass.Missing)
}

// describeExpectation describes what a drill script expects, for the evaluation.
func describeExpectation(x *exercise.Expectation) string {
	line := fmt.Sprintf("%s %s by %s", x.Of, x.Is, x.From)
	if x.Is == exercise.Replied || x.Is == exercise.Escalated {
		line = fmt.Sprintf("%s to be %s by %s", x.Of, x.Is, x.From)
	}
	if x.Within > 0 {
		line += fmt.Sprintf(" within %s", x.Within)
	} else {
		line += " as the terms say"
	}
	if x.Precedence != 0 {
		line += ", " + x.Precedence.String()
	}
	return line
}

func newDrillAnnounceCmd(a *cli.App) *cobra.Command {
	var from, precedence string
	cmd := &cobra.Command{
		Use: "announce FILE", Short: "Announce an exercise to the other parties; each must acknowledge it",
		Args: cobra.ExactArgs(1),
		Long: "Signs an ACTUAL advance notice of an exercise, with its window and the SHA-256 of the script. Send them the file by another way:\n" +
			"they acknowledge that very file. If a secretariat takes part, the notice is marked EXERCISE.",
	}
	cmd.Flags().StringVar(&from, "from", "now",
		"when the window begins, as 2026-12-01T09:00:00Z, or now; it lasts as long as the script says")
	cmd.Flags().StringVar(&precedence, "precedence", "ROUTINE", "FLASH, IMMEDIATE, PRIORITY or ROUTINE")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		x, err := loadScript(args[0])
		if err != nil {
			return err
		}
		begins, err := a.ParseTime(from)
		if err != nil || begins == 0 {
			return cli.NewUsageError("--from %q is no time as 2026-12-01T09:00:00Z", from)
		}
		urgency, err := form.ParsePrecedence(precedence)
		if err != nil {
			return err
		}
		return a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			if s.Party() != x.Lead {
				return fault.Refuse(hotline.CodeWrongSender, "have them announce it",
					"%s leads the exercise %s", x.Lead, x.Name)
			}
			keepScript(s, args[0])
			return SignAndSend(ctx, s, exercise.Announcement(s.Convention(), x, begins, urgency))
		})(cmd, args)
	}
	return cmd
}

func newDrillRunCmd(a *cli.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "run FILE", Short: "Play your own party's steps of an announced exercise, then evaluate it",
		Args: cobra.ExactArgs(1),
		Long: "Refuses to begin, or to go on, without the announcement of this very file, within its window, acknowledged by every other party. Plays the\n" +
			"steps of your own party that your role may sign, each at its time and after the statement that it refers to; the other steps are\n" +
			"other people's, at their own machines. Asks before each signature, unless --yes. A step that is already in the log is not played\n" +
			"again, so a run that broke off goes on when it is started again. When everything expected is decided it prints the evaluation.\n\n" +
			"Exit codes: 0 everything expected was met, 1 not everything or refused, 2 the script is unusable.",
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask before each step")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		x, err := loadScript(args[0])
		if err != nil {
			return err
		}
		return a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			keepScript(s, args[0])
			d := drill.Desk{Session: s.Session, Progress: func(line string) { printDrillProgress(s, line) }}
			if !yes {
				d.Confirm = func(ctx context.Context, step *exercise.Step, act *officer.Act) (review.Consent, error) {
					p := s.NewPrinter(s.Err)
					r, err := act.Review(ctx, p.Formatter())
					if err != nil {
						return review.Consent{}, err
					}
					writeReview(p, r)
					return s.ConsentAfter(r), s.PromptForYes(fmt.Sprintf("%s: sign this %s of the EXERCISE %s as %s? [y/N] ",
						step.ID, step.Do, x.Name, s.Self.Name))
				}
			}
			v, err := drill.Play(ctx, d, x)
			if err != nil {
				return err
			}
			return showEvaluation(s, v)
		})(cmd, args)
	}
	return cmd
}

// printDrillProgress prints to standard error, leaving standard output to the evaluation.
func printDrillProgress(s *cli.Session, line string) {
	p := s.NewPrinter(s.Err)
	fmt.Fprintf(s.Err, "%s %s  %s  %s\n", p.Sign(hotline.Exercise), p.Status(hotline.Exercise),
		prose.Clock(s.Time()), prose.OneLine(line))
}

func newDrillEvaluateCmd(a *cli.App) *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use: "evaluate CASE", Short: "Judge an exercise from your own party's ledger", Args: cobra.ExactArgs(1),
		PreRunE: cli.NormalizeAndCheckIDs,
		Long: "Judges by the script that is given, which must be that of the exercise, or else by the terms alone: that everything was received\n" +
			"and acknowledged in time, and each inquiry answered. Only entries of the ledger count.\n\n" +
			"Exit codes: 0 everything expected was met, 1 not everything, 2 this script or case cannot be judged.",
	}
	cmd.Flags().StringVar(&file, "script", "", "the script by which it is judged; default: the terms")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		var x *exercise.Script
		if file != "" {
			if x, err = loadScript(file); err != nil {
				return err
			}
		}
		return a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
			st, in, err := s.Reader().FindCase(ctx, args[0])
			if err != nil {
				return err
			}
			if st.Header.Status != hotline.Exercise {
				return unusableScriptError("name a case of an EXERCISE", "case %s is %s", in, st.Header.Status)
			}
			v, err := drill.EvaluateLog(ctx, s.Session, x, in)
			if errors.Is(err, drill.ErrOtherScript) {
				return unusableScriptError("give the file that was announced",
					"no statement of case %s carries the mark of this script, %s", in, x.Short())
			}
			if err != nil {
				return err
			}
			return showEvaluation(s, v)
		})(cmd, args)
	}
	return cmd
}

// showEvaluation prints an evaluation. It returns an error unless every expectation is met.
func showEvaluation(s *cli.Session, v *exercise.Evaluation) error {
	err := s.PrintJSONOrSheet(words.JSONValue(v), func(p *terminal.Sheet) { WriteEvaluation(p, v) })
	if err == nil && !v.AllMet {
		err = fault.Refuse(codeNotMet, "read the evaluation, and talk about it with the others",
			"%d of %d expectations are met", v.OnTime, v.Judged)
	}
	return err
}

// WriteEvaluation prints how an exercise went.
func WriteEvaluation(p *terminal.Sheet, v *exercise.Evaluation) {
	p.Line(p.Sign(hotline.Exercise)+" "+p.Status(hotline.Exercise), p.Isolate(strings.TrimSpace(v.Name+" "+v.Script)),
		p.Isolate("case "+v.Case.String()),
		p.Isolate("by the ledger of "+string(v.Party)))
	fmt.Fprintf(p, "  T0 %s  adopted %s  assessed %s\n", formatMillis(v.T0), formatMillis(v.Adopted),
		formatMillis(v.Assessed))
	for i := range v.Ways {
		w := &v.Ways[i]
		fmt.Fprintf(p, "  %-8s %s %s %s→%s  tendered %s  received %s", w.Step, w.Precedence, w.Kind,
			w.From, w.To, formatMillis(w.Tendered), formatMillis(w.Received))
		if w.Kind.Rules().OpensAck {
			fmt.Fprintf(p, "  acknowledged %s", formatMillis(w.Acknowledged))
		}
		fmt.Fprintln(p)
	}
	for i := range v.Results {
		x := &v.Results[i]
		line := fmt.Sprintf("  %-8s %s", strings.ToUpper(string(x.Outcome)), describeExpectation(&x.Expectation))
		if x.At != 0 {
			line += fmt.Sprintf(": %s, after %s", formatMillis(x.At), exercise.Millis(x.Took()))
		}
		if x.By != "" {
			line += ", signed by " + x.By
		}
		if x.Outcome == exercise.Late {
			line += fmt.Sprintf(", late by %s", time.Duration(x.LateBy)*time.Millisecond)
		}
		if x.Due != 0 && x.Outcome != exercise.Met {
			line += ", due " + formatMillis(x.Due)
		}
		if x.Why != "" {
			line += " (" + x.Why + ")"
		}
		fmt.Fprintln(p, line)
	}
	verdict := "does not suffice"
	if v.Passed {
		verdict = "suffices"
	}
	fmt.Fprintf(p, "  %d of %d on time (%d %%), %d late, %d missing, %d open: %s by the script's marks\n",
		v.OnTime, v.Judged, v.Share, v.Late, v.Missing, v.Open, verdict)
	p.WriteNotice()
}

// formatMillis formats t in UTC with milliseconds, the precision of a script's expectations.
func formatMillis(t hotline.Time) string {
	if t == 0 {
		return "-"
	}
	return t.Std().Format("2006-01-02T15:04:05.000Z")
}
