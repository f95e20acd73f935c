package signing

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/query"
)

// newFormCmds returns a command for each kind of statement that officers compose. Kinds that are
// not in TopLevelCommands become subcommands of send.
func newFormCmds(a *cli.App) []*cobra.Command {
	send := cli.NewParentCmd("send", "Sign or draft any other statement for another party")
	send.Long = send.Short +
		".\n\nOn a terminal, send alone asks which kind you want to send, and each kind asks for the answers that you do not give."
	help := send.RunE
	send.RunE = func(cmd *cobra.Command, args []string) error {
		if !a.IsInteractive() {
			return help(cmd, args)
		}
		return a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			f, err := chooseForm(s, s.NewPrinter(s.Err))
			if err != nil {
				return err
			}
			return promptForm(ctx, s, f, "", form.Answers{})
		})(cmd, args)
	}
	list := []*cobra.Command{send, newConfirmCmd(a)}
	for i := range form.Forms {
		f := &form.Forms[i]
		switch verb := cli.TopLevelCommands[f.Kind]; {
		case f.Kind == hotline.KindQuestion:
			list = append(list, newQuestionCmd(a, newFormCmd(a, verb, f)))
		case verb != "":
			list = append(list, newFormCmd(a, verb, f))
		default:
			send.AddCommand(newFormCmd(a, f.Kind.String(), f))
		}
	}
	return list
}

// newFormCmd makes the command of a form, with a flag for each answer.
func newFormCmd(a *cli.App, verb string, f *form.Form) *cobra.Command {
	cmd := &cobra.Command{Use: verb, Short: f.Short, Long: f.Short + ".", Args: cobra.NoArgs}
	if f.Long != "" {
		cmd.Long += "\n\n" + f.Long
	}
	var file string
	var below bool
	addSubjectArg(a, cmd, f)
	addFieldFlags(cmd, f.Fields())
	registerFormCompletions(a, cmd, f)
	if f.Kind.Rules().Delivered || f.Kind == hotline.KindAssessment || f.Kind == hotline.KindLateReason {
		a.AddAllowFlag(cmd)
	}
	if f.Kind == hotline.KindAssessment {
		cmd.Flags().BoolVar(&below, "below", false, "the same as --verdict below-threshold")
	} else if f.Kind != hotline.KindDetection {
		cmd.Flags().StringVar(&file, "file", "", "the body as JSON")
		cmd.Long += "\n\n--file holds the whole body as JSON, as hotline show --json prints it; then no other flag may set a part of the body."
	}
	var answers form.Answers
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		answers = answersFromFlags(cmd)
		for _, name := range []string{schema.Attached, schema.Named} {
			// Refuse an empty file name, as from an unset shell variable, or the evidence would be
			// sent without its file.
			if list, set := answers[name]; set && list[0] == "" {
				return cli.NewUsageError("--%s names no file", name)
			}
		}
		if v := answers.Text(schema.Verdict); below && v != "" && !strings.EqualFold(v, "below-threshold") {
			return cli.NewUsageError("--below contradicts --verdict %s", v)
		} else if below {
			answers[schema.Verdict] = []string{"below-threshold"}
		}
		for _, x := range f.Fields() {
			if file != "" && x.Body && answers.Text(x.Name) != "" {
				return cli.NewUsageError("--file holds the whole body: leave out --%s and every other flag of the body", x.Name)
			}
		}
		return cli.NormalizeAndCheckIDs(cmd, args)
	}
	needs := func(args []string) query.Needs { return query.NeedsOfForm(f, strings.Join(args, ""), answers) }
	run := a.WithAct(needs, func(ctx context.Context, s *cli.Session, args []string) error {
		return sendOrPrompt(ctx, s, f, strings.Join(args, ""), answers, file == "" && a.IsInteractive())
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if file != "" {
			text, err := chain.ReadFile(file, maxBodyFile)
			if err != nil {
				return err
			}
			answers[schema.WholeBody] = []string{string(text)}
		}
		err := f.Check(strings.Join(args, ""), answers) // Validate before asking for a passphrase.
		if a.IsInteractive() && file == "" && (err == nil || isMissingAnswer(err, answers)) {
			err = checkChoices(a, f, answers)
		}
		if err != nil {
			return addFileToError(file, err)
		}
		return run(cmd, args)
	}
	if f.Kind == hotline.KindInquiry {
		addByState(a, cmd)
	}
	return cmd
}

// addSubjectArg declares the command's positional argument: the hit, case or statement that the
// form refers to. At a terminal it is optional.
func addSubjectArg(a *cli.App, cmd *cobra.Command, f *form.Form) {
	switch {
	case f.Kind == hotline.KindDetection:
		cmd.Use, cmd.Args = cmd.Use+" KEY | "+cmd.Use+" INQUIRY | "+cmd.Use+" --text TEXT", cobra.MaximumNArgs(1)
	case f.Kind == hotline.KindInquiry:
		cmd.Use, cmd.Args = cmd.Use+" KEY | "+cmd.Use+" --to PARTY | "+cmd.Use+" --onward INQUIRY",
			cobra.MaximumNArgs(1)
	case f.About != "":
		cmd.Use += " " + f.About
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && a.IsInteractive() {
				return nil
			}
			return cobra.ExactArgs(1)(cmd, args)
		}
	case f.To == form.Chosen:
		cmd.Use += " --to PARTY"
	default:
		cmd.Use += " --releaser OFFICER"
	}
	if f.About != "" || f.Kind == hotline.KindInquiry {
		cmd.ValidArgsFunction = a.NewIDCompleter(subjectCompleter(f))
	}
}

// sendOrPrompt sends a form with the given answers. If mayPrompt is set, it prompts for missing
// ones.
func sendOrPrompt(ctx context.Context, s *cli.Session, f *form.Form, subjectID string, answers form.Answers,
	mayPrompt bool) error {
	if mayPrompt {
		if err := settleObservations(s, f.Kind, answers); err != nil {
			return err
		}
		if err := settleEnds(ctx, s, f.Kind, subjectID, answers); err != nil {
			return err
		}
		if findFlood(ctx, s, f.Kind, subjectID, answers) != nil { // the prompts lead into it, or say why not
			return promptForm(ctx, s, f, subjectID, answers)
		}
	}
	if mayPrompt && (subjectID == "" && f.About != "" && f.Kind != hotline.KindDetection ||
		isMissingAnswer(f.Check(subjectID, answers), answers)) {
		return promptForm(ctx, s, f, subjectID, answers)
	}
	given := answers
	if mayPrompt && leavesReleaserOpen(f, subjectID, answers) {
		given = maps.Clone(answers)
		given[schema.Releaser] = nil // so that a draft has a missing answer
	}
	err := SendForm(ctx, s, f, subjectID, given)
	if mayPrompt && isMissingAnswer(err, answers) {
		return promptForm(ctx, s, f, subjectID, answers)
	}
	if mayPrompt && err == nil { // nothing was asked, so the officer has seen no list yet
		viewing.WriteMarksAtHandover(ctx, s, s.NewPrinter(s.Err), f.Kind)
	}
	return err
}

// leavesReleaserOpen reports whether a command names no releaser. A person then expects the
// questions of a draft, except for a request that is filled in from its subject.
func leavesReleaserOpen(f *form.Form, subjectID string, answers form.Answers) bool {
	_, isAnswered := answers[schema.Releaser]
	isFilledIn := f.Kind == hotline.KindInquiry && subjectID+answers.Text(schema.Onward) != ""
	isAsked := slices.ContainsFunc(f.Fields(), func(x form.Field) bool { return x.Name == schema.Releaser })
	return isAsked && !isAnswered && !isFilledIn
}

// SendForm makes the statement of a form, signs and sends it.
func SendForm(ctx context.Context, s *cli.Session, f *form.Form, subjectID string, answers form.Answers) error {
	prepare := func() (*officer.Act, error) { return s.Prepare(ctx, f, subjectID, answers) }
	return consent{prepare: prepare, confirm: confirmStatement(ctx, s), alwaysAsks: showsPastedRows(s, f, answers)}.send(ctx, s)
}

// showsPastedRows reports whether a person is to see what a detection has made of their text.
func showsPastedRows(s *cli.Session, f *form.Form, answers form.Answers) bool {
	return s.IsInteractive() && f.Kind == hotline.KindDetection && answers.Text(schema.Observation) != ""
}

// isMissingAnswer reports whether err is about a missing answer, which an officer at a terminal can
// be prompted for.
func isMissingAnswer(err error, answers form.Answers) bool {
	var f *fault.Failure
	if !errors.As(err, &f) {
		return false
	}
	return f.Effect == fault.Invalid && answers.Text(f.Field) == "" ||
		f.Code == string(hotline.CodeMissingAuthor) && answers.Text(schema.Releaser) == ""
}

// checkChoices refuses answers that the local convention and directories rule out, such as an
// unknown party. It leaves our own officers to the session: the local directory may not be in force.
func checkChoices(a *cli.App, f *form.Form, answers form.Answers) error {
	s, err := officer.Local(a.Home, a.Clock)
	if err == nil {
		err = s.Composer().CheckChoices(f, answers)
	}
	if err == nil {
		return nil
	}
	if failure := fault.Explain(err); failure.Field == schema.Releaser || failure.Code == string(hotline.CodeNeed) {
		return nil
	}
	return err
}

// addFieldFlags adds a flag for each answer of a form.
func addFieldFlags(cmd *cobra.Command, fields []form.Field) {
	flags := cmd.Flags()
	for _, x := range fields {
		switch {
		case IsRequestOutcomeField(x.Name): // --outcome gives them all
		case x.Switch:
			flags.Bool(x.Name, false, x.Help)
		case x.Commas:
			flags.StringSlice(x.Name, nil, x.Help)
		case x.Many:
			flags.StringArray(x.Name, nil, x.Help)
		default:
			flags.String(x.Name, x.Default, x.Help)
		}
		if x.Name == schema.Observation {
			flags.String(TrafficFileFlag, "", "file with rows, addresses, log lines, a table or a mail; -: standard input")
			flags.StringArray(mapFlag, nil, "roles of the observations' fields, as source=FIELD,target=FIELD; also source-port, "+
				"target-port, time, protocol, end, count; may be given again for other records")
			flags.StringArray(linesFlag, nil, "your answer about lines in doubt, as the refusal gives it, such as 'last forwarded'")
		}
	}
}

// answersFromFlags returns the flags that were given.
func answersFromFlags(cmd *cobra.Command) form.Answers {
	answers := form.Answers{}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if list, ok := f.Value.(pflag.SliceValue); ok {
			answers[f.Name] = list.GetSlice()
		} else if f.Value.Type() == "bool" {
			answers[f.Name] = []string{map[string]string{"true": "yes", "false": "no"}[f.Value.String()]}
		} else {
			answers[f.Name] = []string{f.Value.String()}
		}
	})
	// ReadObservationsFile has already copied the file's text to --observation.
	if answers[TrafficFileFlag] != nil && len(answers[schema.Observation]) == 1 {
		answers[schema.LogFile] = []string{"yes"}
	}
	delete(answers, TrafficFileFlag)
	delete(answers, mapFlag)
	delete(answers, linesFlag)
	if list, ok := answers[cli.AllowFlag]; ok {
		answers[cli.AllowFlag] = strings.Fields(list[0])
	}
	answers[schema.Own] = slices.Sorted(maps.Keys(answers))
	return answers
}

// maxBodyFile limits the size of a file that holds a statement's body.
const maxBodyFile = 256 << 10

// addFileToError adds the file name, if there is one, to an error about a statement's body.
func addFileToError(path string, err error) error {
	var f *fault.Failure
	if path == "" || !errors.As(err, &f) || f.Field != "" {
		return err
	}
	named := *f
	named.Text = path + ": " + f.Text
	return &named
}
