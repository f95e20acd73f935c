package signing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// promptForm prompts for the missing answers of a form, shows the whole statement, and signs and
// sends it once the officer agrees.
func promptForm(ctx context.Context, s *cli.Session, f *form.Form, subjectID string, answers form.Answers) error {
	p := s.NewPrinter(s.Err)
	if f.About != "" && subjectID == "" {
		var err error
		if subjectID, err = promptSubject(ctx, s, p, f); err != nil {
			return err
		}
	}
	viewing.WriteMarksAtHandover(ctx, s, p, f.Kind)
	fromFlags := maps.Clone(answers)
	askOptional := false
	prepare := func() (*officer.Act, error) {
		return PromptAnswers(ctx, s, p, f, subjectID, fromFlags, answers, askOptional)
	}
	confirm := func(a *officer.Act, r *review.Review) error {
		writeStatement(ctx, s, p, a.Parts[0].Unsigned)
		writeReview(p, r)
		answer, err := s.PromptLine(questionToSign(s, p.Book, a.Parts[0].Message) + "  " + p.Text("terminal.more") + " ")
		if err != nil {
			return err
		}
		if askOptional = answer == "+"; askOptional {
			return errChange
		}
		return cli.RequireYes(answer)
	}
	triesAgain := func(err error) (again bool) {
		_, isFlood := errors.AsType[*pastedFlood](err)
		if !isFlood && !maps.EqualFunc(fromFlags, answers, slices.Equal) {
			again, askOptional = offerAnotherTry(ctx, s, p, err)
		}
		return again
	}
	err := consent{prepare: prepare, confirm: confirm, alwaysAsks: true, triesAgain: triesAgain}.send(ctx, s)
	if pasted, ok := errors.AsType[*pastedFlood](err); ok {
		return pasted.ask(ctx, s)
	}
	return err
}

// PromptAnswers prompts until the answers make a valid statement. If askOptional is set, it also
// asks the optional questions. fromFlags holds the answers from the command line; afterPrompts
// holds those and the ones typed at prompts.
func PromptAnswers(ctx context.Context, s *cli.Session, p *terminal.Sheet, f *form.Form, subjectID string,
	fromFlags, afterPrompts form.Answers, askOptional bool) (*officer.Act, error) {
	asked, refused := map[string]bool{}, ""
	var takenUrgency []string // the proposed precedence, if the officer has agreed to it
	for {
		if err := settleObservations(s, f.Kind, afterPrompts); err != nil {
			return nil, err
		}
		if err := settleEnds(ctx, s, f.Kind, subjectID, afterPrompts); err != nil {
			return nil, err
		}
		if err := findFlood(ctx, s, f.Kind, subjectID, afterPrompts); err != nil {
			return nil, err
		}
		given := maps.Clone(afterPrompts)
		if f.Kind == hotline.KindQuestion && given.Text(schema.Language) == "" { // for the proposed options
			given[schema.Language] = []string{string(p.Language())}
		}
		g, err := s.Composer().Guide(ctx, f, subjectID, given)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(g.Questions, func(q guide.Question) bool {
			_, known := afterPrompts[q.Name]
			// Later answers can make a statement more urgent, such as that the traffic continues.
			isOutdated := q.Name == schema.Precedence && takenUrgency != nil && !slices.Equal(takenUrgency, q.Usual)
			return q.Name == refused || isOutdated || !asked[q.Name] && (askOptional || !known && isAlwaysAsked(g, &q))
		})
		if i >= 0 {
			q := &g.Questions[i]
			var earlier []string
			if askOptional && !asked[q.Name] {
				earlier = afterPrompts[q.Name]
			}
			asked[q.Name], refused = true, ""
			describeReleasers(ctx, s, q)
			if afterPrompts[q.Name], err = promptAgain(s, p, q, earlier); err != nil {
				return nil, err
			}
			if q.Name == schema.Precedence {
				takenUrgency = nil
				if slices.Equal(afterPrompts[q.Name], q.Usual) {
					takenUrgency = q.Usual
				}
			}
			continue
		}
		a, err := s.Prepare(ctx, f, subjectID, answersToSign(g, fromFlags, afterPrompts))
		if promptsToRepeat(g.Questions, err) == nil {
			return a, err
		}
		wrong := fault.Explain(err)
		text, _, _ := wrong.In(p.Book)
		cli.WriteWrappedText(p, text)
		refused = wrong.Field
	}
}

// answersToSign returns the answers to the present questions. It passes on flags for which the form
// has no question, so that they are used or refused, never dropped.
func answersToSign(g *guide.Guide, fromFlags, afterPrompts form.Answers) form.Answers {
	merged := form.Answers{}
	maps.Copy(merged, fromFlags)
	for _, q := range g.Questions {
		list, isAnswered := afterPrompts[q.Name]
		switch {
		case q.Name == schema.TLP && slices.Equal(list, q.Usual): // a value may still raise it
		case isAnswered:
			merged[q.Name] = list
		case q.Guessed, q.Name == schema.Option: // the review shows the first; the second is in our language
			merged[q.Name] = q.Usual
		}
	}
	return merged
}

// isAlwaysAsked reports whether the officer is prompted for q even when optional questions are
// skipped.
func isAlwaysAsked(g *guide.Guide, q *guide.Question) bool {
	return q.Must || q.Prominent || q.Name == schema.Text || q.Name == schema.Note || q.Name == schema.Precedence && g.Subject == nil ||
		q.Name == schema.Case && g.Kind == hotline.KindHandover ||
		q.Name == schema.Request || q.Name == schema.Tell || IsRequestOutcomeField(q.Name)
}

// promptQuestion prompts for the answer to q until it is valid.
func promptQuestion(s *cli.Session, p *terminal.Sheet, q *guide.Question) ([]string, error) {
	return promptAgain(s, p, q, nil)
}

// promptAgain is promptQuestion for a question that may have an earlier answer. An empty line keeps
// that, so that changing one answer does not cost the others.
func promptAgain(s *cli.Session, p *terminal.Sheet, q *guide.Question, earlier []string) ([]string, error) {
	isKept := len(earlier) > 0 && !slices.Equal(earlier, q.Usual)
	if isKept {
		q = new(*q)
		q.Usual = earlier
	}
	if len(q.Asks) > 0 {
		return promptDecisionQuestions(s, p, q)
	}
	if len(q.Choices) == 1 && q.Must && q.Name != schema.To { // the guide proposes addressees
		q.Usual = []string{q.Choices[0].Answer}
	}
	fmt.Fprintln(p)
	fmt.Fprintln(p, p.Text(q.Label))
	for i, c := range q.Choices {
		if q.Name == schema.Always {
			c.Words = words.TranslateDecisionText(p.Book, &s.Convention().Convention, c.Answer)
		}
		fmt.Fprintf(p, "  %2d  %s\n", i+1, choiceLabel(p, c))
	}
	mayRemove := isKept && !q.Must
	if mayRemove {
		fmt.Fprintln(p, p.Text("terminal.keep-or-remove"))
	}
	for {
		answer, err := s.PromptLine(formatInputPrompt(p, q))
		if err != nil || mayRemove && answer == "-" {
			return nil, err
		}
		if q.Name == schema.Observation && answer != "" {
			return promptObservations(s, answer)
		}
		if q.Name == schema.Option && answer != "" {
			return promptOptions(s, answer)
		}
		list, wrong := parseAnswer(q, answer)
		switch {
		case wrong != "":
			fmt.Fprintln(p, p.Text("terminal.no-answer", "answer", p.Isolate(wrong)))
		case len(list) == 0 && q.Must:
			fmt.Fprintln(p, p.Text("terminal.needed"))
		case q.Words > 0 && len(strings.Fields(strings.Join(list, " "))) > q.Words:
			fmt.Fprintln(p, p.Text("terminal.too-long", "most", strconv.Itoa(q.Words)))
		default:
			return list, nil
		}
	}
}

// formatInputPrompt returns the input prompt for q. It shows the default, which an empty line
// accepts.
func formatInputPrompt(p *terminal.Sheet, q *guide.Question) string {
	text := ""
	if q.Many && len(q.Choices) > 1 {
		text = p.Text("terminal.several") + " "
	}
	if q.Name == schema.Option {
		text = p.Text("terminal.options") + " "
	}
	usual := strings.Join(q.Usual, ", ")
	for _, c := range q.Choices {
		if c.Answer == usual && c.Text == "say.yes" {
			// Show "yes" as the default, because the value that it stands for may be a long list of
			// addresses.
			usual = p.Text(c.Text)
		}
	}
	if usual != "" {
		text += "[" + p.Isolate(usual) + "] "
	}
	return text + "> "
}

// choiceLabel returns the label of a choice, in the reader's language if it is a code.
func choiceLabel(p *terminal.Sheet, c form.Choice) string {
	if c.Text == "" {
		return p.Isolate(prose.OneLine(cmp.Or(prose.Option(p.Book, c.Words), c.Answer))) // a second line would pass for a choice
	}
	return p.Text(c.Text)
}

// parseAnswer parses a typed line into answers to q, or returns the part that is invalid. An empty
// line selects the defaults.
func parseAnswer(q *guide.Question, line string) (list []string, wrong string) {
	if line == "" {
		return q.Usual, ""
	}
	parts := []string{line}
	if q.Commas || q.Many && len(q.Choices) > 0 {
		parts = strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(", ،，、", r) })
	}
	for _, part := range parts {
		if len(q.Choices) == 0 {
			text, err := part, error(nil)
			if read := cli.FlagValueNormalizer(q.Name); read != nil && !isEndDate(q, part) {
				text, err = read(part)
			}
			if err != nil {
				return nil, part
			}
			list = append(list, text)
			continue
		}
		i, err := strict.Number(part)
		if err != nil {
			i = 1 + slices.IndexFunc(q.Choices, func(c form.Choice) bool {
				return strings.EqualFold(c.Answer, part) || strings.EqualFold(c.Words, part) || prose.IsSameOption(c.Words, part)
			})
		}
		if i < 1 || i > len(q.Choices) {
			return nil, part
		}
		list = append(list, q.Choices[i-1].Answer)
	}
	if len(list) > 1 && !q.Many {
		return nil, line
	}
	return list, ""
}

// isEndDate reports whether an answer ends a period with a date alone. The form must see that as
// typed, because it means the end of that day.
func isEndDate(q *guide.Question, answer string) bool {
	return schema.ByFlag(q.Name).IsEnd && strict.DateOnly(answer) != ""
}

// promptOptions reads the further options of a question, up to an empty line.
func promptOptions(s *cli.Session, first string) ([]string, error) {
	options := []string{first}
	for len(options) <= hotline.MaxOptions { // the form refuses one too many
		option, err := s.PromptLine("> ")
		if err != nil || option == "" {
			return options, err
		}
		options = append(options, option)
	}
	return options, nil
}

// promptDecisionQuestions asks the convention's decision questions.
func promptDecisionQuestions(s *cli.Session, p *terminal.Sheet, q *guide.Question) (list []string, err error) {
	for i, text := range q.Asks {
		text = words.TranslateDecisionText(p.Book, &s.Convention().Convention, text)
		for {
			answer, err := s.PromptLine(fmt.Sprintf("%d. %s %s ", i+1, p.Isolate(text), p.Text("terminal.yes-no")))
			if err != nil {
				return nil, err
			}
			if word := cli.YesOrNo[strings.ToLower(answer)]; word != "" {
				list = append(list, word)
				break
			}
		}
	}
	return list, nil
}

// nothingToReferenceHint returns the hint for a form that has no hit, case or statement to refer
// to.
func nothingToReferenceHint(f *form.Form) string {
	switch f.Kind {
	case hotline.KindAssessment:
		return "hotline adopt begins a case"
	case hotline.KindAlert:
		return "hotline assess CASE judges a case first"
	}
	return "hotline inbox lists the statements"
}

// promptSubject asks which statement, case or hit a form refers to. It returns "" if that is
// optional and the officer chose none.
func promptSubject(ctx context.Context, s *cli.Session, p *terminal.Sheet, f *form.Form) (string, error) {
	if f.Kind == hotline.KindDetection {
		return pickSubjectOrHit(ctx, s, p, p.Text("terminal.own-words")+" ", nil, nil)
	}
	list, err := s.Reader().Subjects(ctx, f)
	if err != nil {
		return "", err
	}
	if len(list) == 0 {
		return "", fault.Refuse(hotline.CodeNotFound, nothingToReferenceHint(f), "no case or statement waits for this")
	}
	var ids, lines []string
	for _, x := range list {
		line := p.ItemLine(&x.InboxItem)
		if x.Owed != nil {
			line = p.DutyLine(x.Owed, s.Time())
		}
		ids, lines = append(ids, x.ID.String()), append(lines, line)
	}
	return pickSubjectFromMenu(s, p, "", ids, lines)
}

// pickSubjectOrHit is pickSubjectFromMenu with the waiting hits added to the menu. If the menu is
// empty, it returns "" without asking.
func pickSubjectOrHit(ctx context.Context, s *cli.Session, p *terminal.Sheet, noSubjectLabel string,
	ids, labels []string) (subjectID string, err error) {
	hits, _, err := s.Reader().Hits(ctx)
	if err != nil {
		return "", err
	}
	for i := range hits {
		ids, labels = append(ids, hits[i].Key), append(labels, p.Formatter().HitLine(&hits[i]))
	}
	if len(ids) == 0 {
		return "", nil
	}
	return pickSubjectFromMenu(s, p, noSubjectLabel, ids, labels)
}

// pickSubjectFromMenu returns the id that the officer chooses from a menu or types. If
// noSubjectLabel is not "", the menu has an entry 0 with that label, for which the result is "".
func pickSubjectFromMenu(s *cli.Session, p *terminal.Sheet, noSubjectLabel string,
	ids, labels []string) (subjectID string, err error) {
	for {
		i, typed, err := s.PickFromMenu(p, p.Text("write.subject"), noSubjectLabel, labels)
		if err != nil || i >= 0 {
			return append(ids, "")[max(i, 0)], err
		}
		if typed == "0" && noSubjectLabel != "" {
			return "", nil
		}
		if id := form.PlainID(typed); form.CheckID(id) == nil {
			return id, nil
		}
	}
}

// chooseForm asks which kind of statement the officer wants to send.
func chooseForm(s *cli.Session, p *terminal.Sheet) (*form.Form, error) {
	var list []*form.Form
	if err := s.Profile().Restriction(s.Party()); err != nil {
		s.PrintWarning(err)
	}
	fmt.Fprintln(p, p.Text("write.choose"))
	for i := range form.Forms {
		if f := &form.Forms[i]; cli.TopLevelCommands[f.Kind] == "" && s.Profile().MaySign(f) {
			list = append(list, f)
			fmt.Fprintf(p, "  %2d  %s\n", len(list),
				p.Short(terminal.Pad(f.Kind.String(), 22)+p.Text(codebook.Key("write.does-"+f.Kind.String())), 6))
		}
	}
	for {
		answer, err := s.PromptLine("> ")
		if err != nil {
			return nil, err
		}
		if n, err := strict.Number(answer); err == nil && n >= 1 && n <= len(list) {
			return list[n-1], nil
		}
		if i := slices.IndexFunc(list, func(f *form.Form) bool {
			return strings.EqualFold(f.Kind.String(), answer)
		}); i >= 0 {
			return list[i], nil
		}
	}
}

// chooseDraft asks which draft the officer wants to release, and returns its id. For an alert it
// returns the id of the case. It returns "" if no draft waits for this officer.
func chooseDraft(ctx context.Context, s *cli.Session) (string, error) {
	all, err := storedDrafts(ctx, s)
	if err != nil {
		return "", err
	}
	p := s.NewPrinter(s.Err)
	var ids, lines []string
	for i := range all {
		if d := &all[i]; d.Next() == s.Self.Key.ID() && !d.Expired(s.Time()) {
			id := d.Statement.ID
			if h := &d.Statement.Header; h.Kind == hotline.KindAlert && h.Case != nil {
				id = h.Case.ID
			}
			h := d.Statement.Header
			if act := flood.Together(d.Statement, d.Body, all); act != nil && act[0] != d {
				continue
			} else if act != nil {
				h.To = flood.Parties(act)
			}
			ids, lines = append(ids, id.String()), append(lines, p.DraftLine(&h, d.Statement.ID, d.Since, s.Self.Name))
		}
	}
	if len(ids) == 0 {
		return "", nil
	}
	for {
		i, _, err := s.PickFromMenu(p, p.Text("console.waits-for-you"), "", lines)
		if err != nil {
			return "", err
		}
		if i >= 0 {
			return ids[i], nil
		}
	}
}
