package signing

import (
	"context"
	"fmt"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// settleEnds asks which end is the attacker's wherever the facts contradict a row, and adds the
// decisions to the answers.
func settleEnds(ctx context.Context, s *cli.Session, k hotline.Kind, subjectID string, answers form.Answers) error {
	for {
		a, err := s.Composer().ReadAttack(ctx, k, subjectID, answers)
		if err != nil || !a.Asks() {
			return nil // the form reports a subject that cannot be read
		}
		if err := promptEnds(s, a, answers); err != nil {
			return err
		}
	}
}

func promptEnds(s *cli.Session, a *guide.Attack, answers form.Answers) error {
	b := s.ReaderCodebook()
	list := a.Doubt.Answers(b, s.Convention().Suite)
	var labels []string
	for _, x := range list {
		labels = append(labels, x.Text)
	}
	n, err := promptNumber(s, a.Doubt.Question(b), labels)
	if err == nil {
		list[n].AddTo(answers)
	}
	return err
}

// askedInstead is returned by the prompts of a warning when the officer says that we are attacked.
type askedInstead struct {
	subjectID string
	answers   form.Answers // the first answers of the request
}

func (*askedInstead) Error() string { return "the officer has chosen a request instead of a warning" }

// promptWhoIsAttacked asks whether a warning is the right act for rows that show an attack on us.
func promptWhoIsAttacked(s *cli.Session, a *guide.Attack, subjectID string, answers form.Answers) error {
	b := s.ReaderCodebook()
	question := strings.Join([]string{a.Sentence(b), b.Text("write.check-we-are-attacked"), b.Text("write.attack-ask")}, "\n")
	n, err := promptNumber(s, question,
		[]string{b.Text("write.attack-on-us") + " (hotline inquire)", b.Text("write.attack-by-us")})
	if err != nil || n == 1 {
		return err
	}
	first, _ := a.Begin(hotline.KindInquiry, answers, b.Language())
	return &askedInstead{subjectID, first}
}

// promptNumber asks a question that has no default, and returns the index of the answer.
func promptNumber(s *cli.Session, question string, labels []string) (int, error) {
	p := s.NewPrinter(s.Err)
	fmt.Fprintln(p)
	cli.WriteWrappedText(p, strings.Split(question, "\n")...)
	for i, label := range labels {
		fmt.Fprintf(p, "  %2d  %s\n", i+1, label)
	}
	for {
		line, err := s.PromptLine("> ")
		if err != nil {
			return 0, err
		}
		if n, err := strict.Number(line); err == nil && n >= 1 && n <= len(labels) {
			return n - 1, nil
		}
		fmt.Fprintln(p, p.Text("terminal.no-answer", "answer", p.Isolate(line)))
	}
}
