package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
)

// verbs holds the commands of forms that do not stand below send.
var verbs = map[hotline.Kind]string{hotline.KindDetection: "adopt", hotline.KindAssessment: "assess",
	hotline.KindInquiry: "inquire",
	hotline.KindReply:   "reply", hotline.KindRetract: "retract", hotline.KindQuestion: "ask",
	hotline.KindPosition: "position"}

// newFormCmds makes a command for each form: those in verbs, and send with the others below.
func newFormCmds(a *app) []*cobra.Command {
	send := newGroupCmd("send", "Sign a statement for another party, or draft it for a second officer")
	send.Long = send.Short +
		".\n\nOn a terminal, send alone asks which kind you want to send, and each kind asks for the answers that you do not give."
	help := send.RunE
	send.RunE = func(cmd *cobra.Command, args []string) error {
		if !a.asks() {
			return help(cmd, args)
		}
		return a.withSession(func(ctx context.Context, s *session, _ []string) error {
			f, err := s.chooseForm(s.sheet(s.err))
			if err != nil {
				return err
			}
			return s.lead(ctx, f, "", officer.Answers{})
		})(cmd, args)
	}
	list := []*cobra.Command{send}
	for i := range officer.Forms {
		f := &officer.Forms[i]
		switch verb := verbs[f.Kind]; {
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
func newFormCmd(a *app, verb string, f *officer.Form) *cobra.Command {
	cmd := &cobra.Command{Use: verb, Short: f.Short, Long: f.Short + ".", Args: cobra.NoArgs}
	if f.Long != "" {
		cmd.Long += "\n\n" + f.Long
	}
	var file string
	var below bool
	a.takeSubject(cmd, f)
	addAnswers(cmd, f)
	a.completeAnswers(cmd, f)
	if f.Kind == hotline.KindAssessment {
		cmd.Flags().BoolVar(&below, "below", false, "the same as --verdict below-threshold")
	} else if f.Kind != hotline.KindDetection {
		cmd.Flags().StringVar(&file, "file", "", "the body as JSON")
		cmd.Long += "\n\n--file holds the whole body as JSON, as hotline show --json prints it; then no other flag may set a part of the body."
	}
	var given officer.Answers
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		given = answers(cmd)
		for _, name := range []string{"attached", "named"} {
			// a script's empty variable must not leave the evidence without its file
			if list, set := given[name]; set && list[0] == "" {
				return usage("--%s names no file", name)
			}
		}
		if v := given.Text("verdict"); below && v != "" && !strings.EqualFold(v, "below-threshold") {
			return usage("--below contradicts --verdict %s", v)
		} else if below {
			given["verdict"] = []string{"below-threshold"}
		}
		for _, x := range f.Fields() {
			if file != "" && x.Body && given.Text(x.Name) != "" {
				return usage("--file holds the whole body: leave out --%s and every other flag of the body", x.Name)
			}
		}
		return checkIDs(cmd, args)
	}
	run := a.withSession(func(ctx context.Context, s *session, args []string) error {
		return s.fillOrLead(ctx, f, strings.Join(args, ""), given, file == "" && a.asks())
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if file != "" {
			text, err := ceremony.ReadFile(file, maxBodyFile)
			if err != nil {
				return err
			}
			given["body"] = []string{string(text)}
		}
		err := f.Check(strings.Join(args, ""), given) // before the officer types a passphrase
		if a.asks() && file == "" && (err == nil || lacks(err, given)) {
			err = a.checkChoices(f, given)
		}
		if err != nil {
			return inFile(file, err)
		}
		return run(cmd, args)
	}
	return cmd
}

// takeSubject sets the argument of a form's command. At a terminal the officer may leave it out.
func (a *app) takeSubject(cmd *cobra.Command, f *officer.Form) {
	switch {
	case f.Kind == hotline.KindDetection:
		cmd.Use, cmd.Args = cmd.Use+" KEY | "+cmd.Use+" INQUIRY | "+cmd.Use+" --text TEXT", cobra.MaximumNArgs(1)
	case f.Kind == hotline.KindInquiry:
		cmd.Use, cmd.Args = cmd.Use+" KEY | "+cmd.Use+" --to PARTY", cobra.MaximumNArgs(1)
	case f.About != "":
		cmd.Use += " " + f.About
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && a.asks() {
				return nil
			}
			return cobra.ExactArgs(1)(cmd, args)
		}
	case f.To == officer.Chosen:
		cmd.Use += " --to PARTY"
	default:
		cmd.Use += " --releaser OFFICER"
	}
	if f.About != "" || f.Kind == hotline.KindInquiry {
		cmd.ValidArgsFunction = a.completeID(a.subjectIDs(f))
	}
}

// fillOrLead fills a form. With asks, the officer is asked for each answer that the form lacks.
func (s *session) fillOrLead(ctx context.Context, f *officer.Form, about string, given officer.Answers,
	asks bool) error {
	if asks && about == "" && f.About != "" && f.Kind != hotline.KindDetection ||
		asks && lacks(f.Check(about, given), given) {
		return s.lead(ctx, f, about, given)
	}
	err := s.fill(ctx, f, about, given)
	if asks && lacks(err, given) {
		return s.lead(ctx, f, about, given)
	}
	return err
}

// fill makes the statement of a form, signs and sends it.
func (s *session) fill(ctx context.Context, f *officer.Form, about string, given officer.Answers) error {
	given, err := s.Propose(ctx, f, about, given)
	if err != nil {
		return err
	}
	m, err := s.Fill(ctx, f, about, given)
	assumed := f.Kind == hotline.KindAssessment && given.Text("state") == ""
	if !s.asks() && assumesState(f, given, err) {
		given["state"], assumed = []string{"ongoing"}, true
		m, err = s.Fill(ctx, f, about, given)
	}
	if err != nil {
		return err
	}
	h, p := m.Header(), s.sheet(s.err)
	p.WriteCautions(m)
	writeSentence(p, s.Voteless(ctx, p.Book, &h))
	if m.Cosigner != nil {
		h.Authors = []keys.ID{s.Self.Key.ID(), m.Cosigner.Key.ID()}
	}
	if err := s.agreeToLabel(ctx, &h, m.Hit); err != nil {
		return err
	}
	if err := s.agreeToRepeat(ctx, &h, m.Body, m.Hit, s.asks()); err != nil {
		return err
	}
	if err := s.deliver(ctx, m); err != nil {
		return err
	}
	if assumed {
		fmt.Fprintln(s.err, "hotline: no --state was given, so the facts say ongoing: give --state")
	}
	writeSentence(p, s.Overtaken(ctx, p.Book, &h))
	return nil
}

// assumesState reports whether a form lacks only the state, in a command line for which released
// versions sent the facts as ongoing. Scripts rely on that, so they get a warning and no refusal.
func assumesState(f *officer.Form, given officer.Answers, err error) bool {
	var wrong *officer.Failure
	if !errors.As(err, &wrong) || wrong.Field != "state" || given.Text("state") != "" {
		return false
	}
	switch f.Kind {
	case hotline.KindThirdPartyReport:
		return true
	case hotline.KindInformation, hotline.KindEvidence:
		return given.Text("nature")+given.Text("category")+given.Text("relation") != ""
	}
	return false
}

// lacks reports whether a form was refused for an answer that was not given: a person at a terminal
// is asked for it.
func lacks(err error, given officer.Answers) bool {
	var f *officer.Failure
	if !errors.As(err, &f) {
		return false
	}
	return f.Effect == officer.Invalid && given.Text(f.Field) == "" ||
		f.Code == string(hotline.CodeMissingAuthor) && given.Text("releaser") == ""
}

// checkChoices refuses an answer that the documents on this machine rule out.
func (a *app) checkChoices(f *officer.Form, given officer.Answers) error {
	s, err := officer.Local(a.home, a.now)
	if err != nil {
		return err
	}
	return s.CheckChoices(f, given)
}

// addAnswers adds a flag for each answer of a form.
func addAnswers(cmd *cobra.Command, f *officer.Form) {
	flags := cmd.Flags()
	for _, x := range f.Fields() {
		switch {
		case x.Commas:
			flags.StringSlice(x.Name, nil, x.Help)
		case x.Many:
			flags.StringArray(x.Name, nil, x.Help)
		default:
			flags.String(x.Name, x.Default, x.Help)
		}
	}
}

// answers returns the flags that were given.
func answers(cmd *cobra.Command) officer.Answers {
	given := officer.Answers{}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if list, ok := f.Value.(pflag.SliceValue); ok {
			given[f.Name] = list.GetSlice()
		} else {
			given[f.Name] = []string{f.Value.String()}
		}
	})
	return given
}

// maxBodyFile bounds the file of a body, in bytes.
const maxBodyFile = 256 << 10

// checkIDs reads the arguments of a command as ids or cases, and refuses others.
func checkIDs(_ *cobra.Command, args []string) error {
	for i := range args {
		args[i] = officer.PlainID(args[i]) // the command gets the same list
		if err := officer.CheckID(args[i]); err != nil {
			return err
		}
	}
	return nil
}
