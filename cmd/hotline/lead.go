package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
)

// mostOffered limits the lines of a list that are shown at once.
const mostOffered = 15

// lead asks for the answers that a form lacks, shows the whole statement, and signs and sends it
// once the officer agrees.
func (s *session) lead(ctx context.Context, f *officer.Form, about string, given officer.Answers) error {
	p := s.sheet(s.err)
	if f.About != "" && about == "" {
		var err error
		if about, err = s.chooseSubject(ctx, p, f); err != nil {
			return err
		}
	}
	options := maps.Clone(given)
	for more := false; ; {
		u, hit, err := s.answerAll(ctx, p, f, about, options, given, more)
		if err != nil {
			return err
		}
		st := u.Whole()
		fmt.Fprintln(p)
		s.WriteStatement(p, st, u.Body)
		p.WriteMeaning(&st.Header, u.Body, nil)
		s.writeReaders(ctx, p, &st.Header, hit)
		answer, err := s.answer(p.Say("confirm", "kind", p.Kind(f.Kind), "officer", s.Self.Name) +
			"  " + p.Text("terminal.more") + " ")
		if err != nil {
			return err
		}
		if more = answer == "+"; more {
			continue
		}
		if err := agreed(answer); err != nil {
			return err
		}
		if err := s.agreeToRepeat(ctx, &st.Header, u.Body, hit, true); err != nil {
			return err
		}
		signed, err := s.SignAll(u)
		if err != nil {
			return err
		}
		key := ""
		if hit != nil {
			key = hit.Key
		}
		sent, err := s.SendAll(ctx, signed, key)
		if err != nil {
			return err
		}
		return s.showSent(sent)
	}
}

// answerAll asks until the form makes a statement. With more, the officer also gets the questions
// that need no answer. options holds the answers of the command line; given holds these and the
// typed ones.
func (s *session) answerAll(ctx context.Context, p *officer.Sheet, f *officer.Form, about string,
	options, given officer.Answers, more bool) (*officer.Unsigned, *hotline.Hit, error) {
	asked, refused := map[string]bool{}, ""
	for {
		g, err := s.Guide(ctx, f, about, given)
		if err != nil {
			return nil, nil, err
		}
		i := slices.IndexFunc(g.Questions, func(q officer.Question) bool {
			_, known := given[q.Name]
			return q.Name == refused || !asked[q.Name] && (more || !known && wanted(g, &q))
		})
		if i >= 0 {
			q := &g.Questions[i]
			asked[q.Name], refused = true, ""
			if given[q.Name], err = s.question(p, q); err != nil {
				return nil, nil, err
			}
			continue
		}
		u, hit, err := s.prepare(ctx, g, about, options, given)
		var wrong *officer.Failure
		if !errors.As(err, &wrong) ||
			!slices.ContainsFunc(g.Questions, func(q officer.Question) bool { return q.Name == wrong.Field }) {
			return u, hit, err
		}
		fmt.Fprintln(p, wrong.Text)
		refused = wrong.Field
	}
}

// prepare makes the statement of the answers. A question without an answer takes the proposed one.
// An option counts even if the form has no question for it, so that it is used or refused.
func (s *session) prepare(ctx context.Context, g *officer.Guide, about string,
	options, given officer.Answers) (*officer.Unsigned, *hotline.Hit, error) {
	all := officer.Answers{}
	maps.Copy(all, options)
	for _, q := range g.Questions {
		if list, ok := given[q.Name]; ok {
			all[q.Name] = list
		} else if len(q.Usual) > 0 {
			all[q.Name] = q.Usual
		}
	}
	m, err := s.Fill(ctx, g.Form, about, all)
	if err != nil {
		return nil, nil, err
	}
	if err = s.SendFile(ctx, m); err != nil {
		return nil, nil, err
	}
	u, err := s.Prepare(ctx, m)
	return u, m.Hit, err
}

// wanted reports whether a question is put to every officer: it needs an answer, or holds the
// officer's own words, or opens an exchange.
func wanted(g *officer.Guide, q *officer.Question) bool {
	return q.Must || q.Name == "text" || q.Name == "note" || q.Name == "precedence" && g.Subject == nil ||
		q.Name == "case" && g.Kind == hotline.KindHandover
}

// question asks until the answer fits.
func (s *session) question(p *officer.Sheet, q *officer.Question) ([]string, error) {
	if len(q.Asks) > 0 {
		return s.decide(p, q)
	}
	if len(q.Choices) == 1 && q.Must {
		q.Usual = []string{q.Choices[0].Answer}
	}
	fmt.Fprintln(p)
	fmt.Fprintln(p, p.Text(q.Label))
	for i, c := range q.Choices {
		fmt.Fprintf(p, "  %2d  %s\n", i+1, choiceText(p, c))
	}
	for {
		answer, err := s.answer(prompt(p, q))
		if err != nil {
			return nil, err
		}
		list, wrong := read(q, answer)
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

// answer asks a question and returns the officer's line. At the end of the input nothing is signed.
func (a *app) answer(question string) (string, error) {
	return a.line(question, officer.Refuse(officer.CodeStopped, "nothing was signed", "the input ended at a question"))
}

// prompt returns the beginning of the line on which the officer answers: the proposed answer, which
// an empty line takes.
func prompt(p *officer.Sheet, q *officer.Question) string {
	text := ""
	if q.Many && len(q.Choices) > 1 {
		text = p.Text("terminal.several") + " "
	}
	if len(q.Usual) > 0 {
		text += "[" + p.Isolate(strings.Join(q.Usual, ", ")) + "] "
	}
	return text + "> "
}

// choiceText returns an answer for people. A coded answer shows its text in the reader's language.
func choiceText(p *officer.Sheet, c officer.Choice) string {
	if c.Text == "" {
		return p.Isolate(cmp.Or(c.Words, c.Answer))
	}
	return p.Text(c.Text)
}

// read returns the answers in a typed line, or the part that is none. An empty line takes the
// proposed answers.
func read(q *officer.Question, line string) (list []string, wrong string) {
	if line == "" {
		return q.Usual, ""
	}
	parts := []string{line}
	if q.Commas || q.Many && len(q.Choices) > 0 {
		parts = strings.FieldsFunc(line, func(r rune) bool { return r == ',' || r == ' ' })
	}
	for _, part := range parts {
		if len(q.Choices) == 0 {
			text, err := part, error(nil)
			if read := readerOf(q.Name); read != nil {
				text, err = read(part)
			}
			if err != nil {
				return nil, part
			}
			list = append(list, text)
			continue
		}
		i, err := strconv.Atoi(part)
		if err != nil {
			i = 1 + slices.IndexFunc(q.Choices, func(c officer.Choice) bool {
				return strings.EqualFold(c.Answer, part) || strings.EqualFold(c.Words, part)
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

// decide asks the convention's decision questions.
func (s *session) decide(p *officer.Sheet, q *officer.Question) (list []string, err error) {
	for i, text := range q.Asks {
		for {
			answer, err := s.answer(fmt.Sprintf("%d. %s %s ", i+1, p.Isolate(text), p.Text("terminal.yes-no")))
			if err != nil {
				return nil, err
			}
			if word := map[string]string{"y": "yes", "yes": "yes", "n": "no",
				"no": "no"}[strings.ToLower(answer)]; word != "" {
				list = append(list, word)
				break
			}
		}
	}
	return list, nil
}

// nextWithout returns the next move where a form has no subject.
func nextWithout(f *officer.Form) string {
	switch f.Kind {
	case hotline.KindAssessment:
		return "hotline adopt begins a case"
	case hotline.KindAlert:
		return "hotline assess CASE judges a case first"
	}
	return "hotline inbox lists the statements"
}

// chooseSubject asks which statement, case or hit a form is about. "" means none, where a form may
// go without.
func (s *session) chooseSubject(ctx context.Context, p *officer.Sheet, f *officer.Form) (string, error) {
	var ids, lines []string
	if f.Kind == hotline.KindDetection {
		hits, _, err := s.Hits(ctx)
		if err != nil {
			return "", err
		}
		for i := range hits {
			ids, lines = append(ids, hits[i].Key), append(lines, p.HitLine(&hits[i]))
		}
	} else {
		list, err := s.Subjects(ctx, f)
		if err != nil {
			return "", err
		}
		for i := range list {
			line := p.ItemLine(&list[i].InboxItem)
			if list[i].Owed != nil {
				line = p.DutyLine(list[i].Owed, s.Time())
			}
			ids, lines = append(ids, list[i].ID.String()), append(lines, line)
		}
		if len(ids) == 0 {
			return "", officer.Refuse(hotline.CodeNotFound, nextWithout(f), "no case or statement waits for this")
		}
	}
	if len(ids) == 0 {
		return "", nil
	}
	own := ""
	if f.Kind == hotline.KindDetection {
		own = p.Text("terminal.own-words") + " "
	}
	for {
		i, typed, err := s.pick(p, p.Text("write.subject"), own, lines)
		if err != nil || i >= 0 {
			return append(ids, "")[max(i, 0)], err
		}
		if typed == "0" && own != "" {
			return "", nil
		}
		if id := officer.PlainID(typed); officer.CheckID(id) == nil {
			return id, nil
		}
	}
}

// pick shows lines with numbers under a title, and returns the place of the chosen one; an empty
// answer chooses the first. For another answer it returns -1 and the answer.
func (s *session) pick(p *officer.Sheet, title, hint string, lines []string) (int, string, error) {
	fmt.Fprintln(p, title)
	typed := "+"
	for shown := 0; typed == "+"; {
		for end := min(len(lines), shown+mostOffered); shown < end; shown++ {
			fmt.Fprintf(p, "  %2d  %s\n", shown+1, p.Short(lines[shown], 6))
		}
		if rest := len(lines) - shown; rest > 0 {
			fmt.Fprintln(p, p.Text("terminal.further", "count", strconv.Itoa(rest)))
		}
		var err error
		if typed, err = s.answer(hint + "[1] > "); err != nil {
			return -1, "", err
		}
	}
	if n, err := strconv.Atoi(cmp.Or(typed, "1")); err == nil && n >= 1 && n <= len(lines) {
		return n - 1, "", nil
	}
	return -1, typed, nil
}

// chooseForm asks which kind of statement the officer wants to send.
func (s *session) chooseForm(p *officer.Sheet) (*officer.Form, error) {
	var list []*officer.Form
	fmt.Fprintln(p, p.Text("write.choose"))
	for i := range officer.Forms {
		if f := &officer.Forms[i]; verbs[f.Kind] == "" && s.MaySign(f) {
			list = append(list, f)
			fmt.Fprintf(p, "  %2d  %s\n", len(list),
				p.Short(officer.Pad(f.Kind.String(), 22)+p.Text(codebook.Key("write.does-"+f.Kind.String())), 6))
		}
	}
	for {
		answer, err := s.answer("> ")
		if err != nil {
			return nil, err
		}
		if n, err := strconv.Atoi(answer); err == nil && n >= 1 && n <= len(list) {
			return list[n-1], nil
		}
		if i := slices.IndexFunc(list, func(f *officer.Form) bool {
			return strings.EqualFold(f.Kind.String(), answer)
		}); i >= 0 {
			return list[i], nil
		}
	}
}

// chooseDraft asks which draft this officer releases. It returns nil if none waits for them.
func (s *session) chooseDraft(ctx context.Context) (*officer.Draft, error) {
	all, err := s.storedDrafts(ctx)
	if err != nil {
		return nil, err
	}
	p := s.sheet(s.err)
	var ids, lines []string
	for i := range all {
		if d := &all[i]; d.Next() == s.Self.Key.ID() && !d.Expired(s.Time()) {
			ids, lines = append(ids, d.Statement.ID.String()),
				append(lines, p.DraftLine(&d.Statement.Header, d.Statement.ID, d.Since, s.Self.Name))
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	for {
		if i, _, err := s.pick(p, p.Text("console.waits-for-you"), "", lines); err != nil || i >= 0 {
			if err != nil {
				return nil, err
			}
			return s.Draft(ctx, ids[i])
		}
	}
}
