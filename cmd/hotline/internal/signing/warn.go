package signing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

const warnHelp = `Signs the detection, the assessment and the draft of the alert in one act. A releaser then sends the
alert with hotline release. HIT is a key from hotline triage, INQUIRY the id of another party's
inquiry, CASE the id of any statement of a case of ours. Without one, give --observation or --text.
A warning tells a state that it is attacked. If we are attacked, use hotline inquire.

It proposes the parties that list the targets as theirs, asks what it cannot know, shows everything
that follows, and asks once. Each victim gets only its own addresses. A case below the threshold
ends with its assessment. With --yes it takes the proposed answers and asks nothing. A doubt then
stops it after the detection. So does an addressee that the addresses do not show (give --to), and
so do rows that cannot be read, and words or values that do not fit into a warning.

If it is interrupted, run the same command again: it signs only what is missing. For 24 hours the
same words, rows and ticket mean the same case. Without rows, the indicators count too.
--detected with a new time reports a new event.`

func newWarnCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "warn [HIT | INQUIRY | CASE]",
		Short: "Warn another party: from what was seen to a drafted alert",
		Long:  warnHelp,
		Args:  cobra.MaximumNArgs(1),
	}
	addFieldFlags(cmd, guide.WarningFields())
	a.AddAllowFlag(cmd)
	yes := cmd.Flags().Bool("yes", false, "ask nothing")
	cmd.ValidArgsFunction = a.NewIDCompleter(subjectCompleter(form.Of(hotline.KindDetection)))
	var answers form.Answers
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		answers = answersFromFlags(cmd)
		return cli.NormalizeAndCheckIDs(cmd, args)
	}
	needs := func(args []string) query.Needs { return officer.NeedsOfWarning(strings.Join(args, "")) }
	run := a.WithAct(needs, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := s.Signer().ResubmitPendingWarnings(ctx); err != nil {
			return err
		}
		return signWarning(ctx, s, strings.Join(args, ""), answers, *yes)
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !*yes && !a.IsInteractive() {
			return cli.NewUsageError("no one can be asked here: give the answers as options, and --yes")
		}
		return run(cmd, args)
	}
	return cmd
}

// signWarning plans a warning and signs it. Unless yes is set, it asks for the answers and for the
// officer's consent, and asks again if the review has become out of date.
func signWarning(ctx context.Context, s *cli.Session, subjectID string, answers form.Answers, yes bool) error {
	plan, p := promptWarning, s.NewPrinter(s.Err)
	if yes {
		plan = planWarning
	}
	for {
		w, err := plan(ctx, s, subjectID, answers)
		if instead, ok := errors.AsType[*askedInstead](err); ok {
			return promptForm(ctx, s, form.Of(hotline.KindInquiry), instead.subjectID, instead.answers)
		} else if err != nil {
			return err
		}

		given := s.Consent()
		if !yes {
			given, subjectID = s.ConsentAfter(w.review), w.subjectID
		}
		err = w.Sign(ctx, given)
		sent := w.Sent().All()
		switch {
		case err == nil:
			return showSentWarning(s, w.Warning, w.review, sent)
		case sent == nil && needsNewReview(p, given, err):
		case sent == nil && !yes && offerWarningAgain(ctx, s, p, w.Warning, answers, err):
		default:
			err = addWayOn(explainMissingAddressee(s, w.Warning, answers, err), answers, w.Unfit, yes)
			return partialWarningError(w.Warning, sent, err)
		}
	}
}

// addWayOn adds to the failure of a stopped warning the command that goes on with its case. That
// repeats the answers which the detection does not keep, or the warning would leave without them.
// Those with unfit content are only named. It passes only the doubts that were passed before.
func addWayOn(err error, answers form.Answers, unfit []string, yes bool) error {
	f := *fault.Explain(err)
	if f.Case == "" {
		return err
	}
	command := []string{"hotline", "warn", f.Case[:len(hotline.ID{}.Short())]}
	way := "to go on with this case"
	if yes {
		command = append(command, "--yes")
	} else {
		way += " at a terminal"
	}
	names := append(guide.FieldsAfterDetection(), cli.AllowFlag, cli.DespiteFlag)
	if len(unfit) > 0 {
		names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(unfit, name) })
		way += ", correct --" + strings.Join(unfit, " and --") + ", and add that to"
	} else {
		way += ", correct or complete this command"
	}
	for _, name := range names {
		for _, value := range answers[name] {
			command = append(command, "--"+name+"="+strict.Shell(value))
		}
	}
	f.Next = strings.TrimPrefix(f.Next+"; "+way+": "+strings.Join(command, " "), "; ")
	return &f
}

// explainMissingAddressee adds to the failure of a warning why no addressee could be proposed.
func explainMissingAddressee(s *cli.Session, w *officer.Warning, answers form.Answers, err error) error {
	if w.Err() == nil || len(w.Unfit) > 0 || answers.Text(schema.To) != "" || w.Victims == nil || len(w.Victims.Proposed) > 0 {
		return err
	}
	f := *fault.Explain(err)
	f.Text = strings.TrimSuffix(strings.Join(append([]string{f.Text}, w.DescribeTargetOwners(s.ReaderCodebook())...), "; "), ".")
	if w.Attack != nil && w.Attack.OnUs {
		const ask = "if we are attacked, hotline inquire --to PARTY asks the state that it comes from; add --request stop"
		f.Next = strings.TrimSuffix(ask+"; "+f.Next, "; ")
	}
	return &f
}

// reviewedWarning is a warning with the review that was shown.
type reviewedWarning struct {
	*officer.Warning
	review    *review.Review
	subjectID string
}

// planWarning plans a warning from the given answers, without prompting, and prints the statements
// to be signed.
func planWarning(ctx context.Context, s *cli.Session, subjectID string,
	answers form.Answers) (*reviewedWarning, error) {
	w, err := s.Composer().PlanWarning(ctx, subjectID, answers)
	if err != nil {
		return nil, err
	}
	p := s.NewPrinter(s.Err)
	r, err := w.Review(ctx, p.Formatter())
	switch {
	case err != nil:
		return nil, err
	case len(w.Steps) == 0 || r.Admit(s.Consent()) != nil: // a refusal stays one line
	case s.JSON:
		writeCautions(p, r)
	default:
		if answers.Text(schema.To) == "" && len(w.Done) == 0 {
			cli.WriteWrappedText(p, w.DescribeTargetOwners(p.Book)...)
		}
		writeWarningForReview(p, w, r)
	}
	return &reviewedWarning{w, r, subjectID}, nil
}

// promptWarning asks for the missing answers of a warning, and returns it once the officer agrees.
func promptWarning(ctx context.Context, s *cli.Session, subjectID string,
	answers form.Answers) (*reviewedWarning, error) {
	p := s.NewPrinter(s.Err)
	if subjectID == "" && answers.Text(schema.Text) == "" && answers.Text(schema.Observation) == "" {
		var err error
		if subjectID, err = promptWarningSubject(ctx, s, p); err != nil {
			return nil, err
		}
	}
	for resumed, fromUs, hasTyped := false, false, false; ; {
		if err := settleObservations(s, hotline.KindAssessment, answers); err != nil {
			return nil, err
		}
		w, err := s.Composer().PlanWarningToAsk(ctx, subjectID, answers)
		if a := w.Attack; a != nil && a.Asks() {
			if err := promptEnds(s, a, answers); err != nil {
				return nil, err
			}
			continue
		} else if a != nil && a.OnUs && !fromUs {
			if err := promptWhoIsAttacked(s, a, subjectID, answers); err != nil {
				return nil, err
			}
			fromUs = true
		}
		if !resumed && len(w.Done) > 0 && len(w.Missing)+len(w.Steps) > 0 {
			resumed = true
			cli.WriteWrappedText(p, p.Text("write.warn-resumes", "id", w.Case.ID.Short()))
		}
		ask := w.Missing[:min(len(w.Missing), 1)]
		if err != nil {
			if ask = promptsToRepeat(w.Questions, err); ask == nil {
				if !hasTyped || !offerWarningAgain(ctx, s, p, w, answers, err) {
					return nil, err
				}
				continue
			}
			text, _, _ := fault.Explain(err).In(p.Book)
			cli.WriteWrappedText(p, text)
		}
		if len(ask) == 0 && len(w.Steps) == 0 {
			return &reviewedWarning{w, new(review.Review), subjectID}, nil
		}
		if len(ask) == 0 {
			r, err := w.Review(ctx, p.Formatter())
			if err != nil && hasTyped && offerWarningAgain(ctx, s, p, w, answers, err) {
				continue
			} else if err != nil {
				return nil, err
			}
			writeWarningForReview(p, w, r)
			answer, err := s.PromptLine("\n" + p.Text("write.warn-confirm", "officer", s.Self.Name) + " ")
			if err != nil {
				return nil, err
			}
			if answer != "+" {
				return &reviewedWarning{w, r, subjectID}, cli.RequireYes(answer)
			}
			if ask, err = promptAnswersToChange(s, p, w, answers); err != nil {
				return nil, err
			}
		}
		for i := range ask {
			describeReleasers(ctx, s, &ask[i])
		}
		if err := promptWarningQuestions(s, p, w, ask, answers); err != nil {
			return nil, err
		}
		hasTyped = true
	}
}

// offerWarningAgain is offerAnotherTry for a warning.
func offerWarningAgain(ctx context.Context, s *cli.Session, p *terminal.Sheet, w *officer.Warning,
	answers form.Answers, refusal error) bool {
	again, changes := offerAnotherTry(ctx, s, p, refusal)
	if !changes || len(w.Questions) == 0 {
		return again
	}
	ask, err := promptAnswersToChange(s, p, w, answers)
	return err == nil && promptWarningQuestions(s, p, w, ask, answers) == nil
}

func promptWarningQuestions(s *cli.Session, p *terminal.Sheet, w *officer.Warning, ask []guide.Question,
	answers form.Answers) (err error) {
	for _, q := range ask {
		if q.Name == schema.To && w.Victims != nil {
			fmt.Fprintln(p)
			cli.WriteWrappedText(p, w.DescribeTargetOwners(p.Book)...)
		}
		if len(q.Asks) > 0 {
			fmt.Fprintf(p, "\n%s\n", p.Text(q.Label))
		}
		if answers[q.Name], err = promptQuestion(s, p, &q); err != nil {
			return err
		}
	}
	return nil
}

// promptsToRepeat returns the question whose answer caused err, or nil.
func promptsToRepeat(questions []guide.Question, err error) []guide.Question {
	var wrong *fault.Failure
	if !errors.As(err, &wrong) {
		return nil
	}
	i := slices.IndexFunc(questions, func(q guide.Question) bool { return q.Name == wrong.Field })
	if i < 0 {
		return nil
	}
	return questions[i : i+1]
}

// promptAnswersToChange asks which answers the officer wants to change or add. The first menu has
// the main questions and one entry for each topic of the others.
func promptAnswersToChange(s *cli.Session, p *terminal.Sheet, w *officer.Warning,
	answers form.Answers) (list []guide.Question, err error) {
	var names []string
	for topics := []codebook.Key{""}; len(topics) > 0; topics = topics[1:] {
		chosen, err := promptQuestion(s, p, newChangeAnswersMenu(w.Questions, topics[0]))
		if err != nil {
			return nil, err
		}
		for _, name := range chosen {
			if slices.Contains(guide.WarningTopics, codebook.Key(name)) {
				topics = append(topics, codebook.Key(name))
			}
		}
		names = append(names, chosen...)
	}
	for _, x := range w.Questions {
		if old := answers[x.Name]; len(old) > 0 {
			x.Usual = old
		}
		if slices.Contains(names, x.Name) {
			list = append(list, x)
		}
	}
	return list, nil
}

// newChangeAnswersMenu returns the menu from which the officer picks answers to change: the
// questions of one topic, or for topic "" the main questions and the topics.
func newChangeAnswersMenu(questions []guide.Question, topic codebook.Key) *guide.Question {
	menu := &guide.Question{Label: "write.warn-change", Field: form.Field{Many: true}}
	for _, x := range questions {
		if guide.WarningFormSection(x.Name) == topic {
			menu.Choices = append(menu.Choices, form.Choice{Answer: x.Name, Text: x.Label})
		}
	}
	for _, t := range guide.WarningTopics {
		if topic == "" && slices.ContainsFunc(questions, func(x guide.Question) bool {
			return guide.WarningFormSection(x.Name) == t
		}) {
			menu.Choices = append(menu.Choices, form.Choice{Answer: string(t), Text: t})
		}
	}
	return menu
}

// promptWarningSubject asks what a warning is about: an unfinished case or a hit. It returns "" for
// the officer's own observation.
func promptWarningSubject(ctx context.Context, s *cli.Session, p *terminal.Sheet) (string, error) {
	var ids, lines []string
	for _, k := range []hotline.Kind{hotline.KindAlert, hotline.KindAssessment} {
		list, err := s.Reader().Subjects(ctx, form.Of(k))
		if err != nil {
			return "", err
		}
		for _, x := range list {
			if x.Owed != nil && x.Case != nil && !slices.Contains(ids, x.Case.ID.String()) {
				ids, lines = append(ids, x.Case.ID.String()), append(lines, p.DutyLine(x.Owed, s.Time()))
			}
		}
	}
	return pickSubjectOrHit(ctx, s, p, p.Text("write.warn-own")+" ", ids, lines)
}

// writeWarningForReview prints a planned warning for review: each statement, then the consequences
// of signing.
func writeWarningForReview(p *terminal.Sheet, w *officer.Warning, r *review.Review) {
	for _, part := range w.TextsToReview(p.Formatter()) {
		fmt.Fprintln(p)
		p.Line(p.Signed(part.Header.Status), p.Precedence(part.Header.Precedence), part.Title)
		p.WriteRows(part.Rows...)
	}
	fmt.Fprintf(p, "\n%s\n", p.Text("write.warn-when"))
	item := func(mark, text string) {
		lines := []string{text}
		if p.Columns > 0 && !strings.Contains(text, "\u2068") {
			lines = terminal.Wrap(text, max(p.Columns-5, 10))
		}
		fmt.Fprintf(p, "  %s %s\n", mark, strings.Join(lines, "\n    "))
	}
	for _, text := range w.EffectsOfSigning(p.Formatter()) {
		item("-", text)
	}
	for _, c := range r.Cautions {
		if item("!", c.Text); c.Next != "" {
			item(" ", codebook.Command(p.Book, c.Next))
		}
	}
	p.WriteNotice()
}

// partialWarningError returns the error for a warning that stopped midway. If anything may have
// been sent, the exit code must not say that nothing was done.
func partialWarningError(w *officer.Warning, sent []*words.Sent, cause error) error {
	f := *fault.Explain(cause)
	isStopped := f.Case != "" // nothing is in doubt about what was sent
	if isStopped || len(sent) == 0 && f.Effect != fault.Unknown {
		return &f
	}
	if f.Effect != fault.Refused {
		f.Next = "run the same hotline warn again: it signs only what is missing"
	}
	f.Effect = fault.Unknown
	if len(sent) > 0 {
		f.Text = fmt.Sprintf("case %s is open, but the warning is not complete: %s", w.Case.ID.Short(), f.Text)
	}
	return &f
}

// showSentWarning prints where each statement of the warning now is, and what comes next.
func showSentWarning(s *cli.Session, w *officer.Warning, r *review.Review, sent []*words.Sent) error {
	s.CompareClocksAfter(sent)
	all := slices.Concat(w.Done, w.Steps)
	var statements []map[string]any
	var drafts []guide.WarningStep
	for i, step := range all {
		h := &step.Statement.Header
		fields := map[string]any{}
		if i >= len(w.Done) {
			fields = viewing.SentStatementJSON(sent[i-len(w.Done)])
		}
		if step.WaitsFor != nil {
			fields["draft"], fields["waits_for"] = step.Statement.ID.String(), step.WaitsFor.Name
			drafts = append(drafts, step)
		}
		fields["id"], fields["kind"], fields["earlier"] = step.Statement.ID.String(), h.Kind.String(), i < len(w.Done)
		fields["parties"] = append([]hotline.Party{}, slices.Concat(h.To, h.Notify)...)
		statements = append(statements, fields)
	}
	result := map[string]any{"case": w.Case.ID.String(), "below_threshold": w.Below, "statements": statements,
		"cautions": viewing.CautionsJSON(r)}
	if w.Automatic && len(drafts) > 0 {
		result["automatic_alert"] = int64(w.Due)
	}
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		if len(sent) == 0 {
			cli.WriteWrappedText(p, p.Text("write.warn-complete"))
			cli.WriteWrappedText(p, p.Text("write.warn-again", "withdraw", s.Command("withdraw"),
				"option", "--detected"))
		}
		for _, step := range all {
			h := &step.Statement.Header
			p.Line(strings.TrimSpace(strings.Join([]string{p.Signed(h.Status), p.Column("kind", p.Kind(h.Kind)),
				p.Isolate(step.Statement.ID.Short()), p.Formatter().Parties(slices.Concat(h.To, h.Notify))}, "  ")))
		}
		for _, x := range sent {
			if len(x.Files) > 0 {
				p.WriteSent(x)
			}
		}
		writeNextStep(p, w, drafts)
	})
}

func writeNextStep(p *terminal.Sheet, w *officer.Warning, drafts []guide.WarningStep) {
	next := func(text, command string) {
		cli.WriteWrappedText(p, text)
		fmt.Fprintf(p, "    %s\n", codebook.Command(p.Book, command))
	}
	fmt.Fprintln(p)
	switch id := w.Case.ID.Short(); {
	case w.Below:
		next(p.Text("write.warn-stopped"), "hotline warn "+id+" --verdict notifiable")
	case len(drafts) == 0:
		next(p.Text("write.warn-sent"), "hotline show "+id)
	default:
		if len(drafts) == 1 {
			id = drafts[0].Statement.ID.Short()
		}
		next(p.Text("write.warn-waits", "releaser", drafts[len(drafts)-1].WaitsFor.Name), "hotline release "+id)
	}
}
