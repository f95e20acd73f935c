package testnet_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// The officers of the night game know no kind of statement. They answer the questions of its form.

// precedence draws a precedence, mostly an urgent one.
func (n *night) precedence() hotline.Precedence {
	return pick(n.world, hotline.Flash, hotline.Flash, hotline.Flash, hotline.Immediate, hotline.Immediate,
		hotline.Priority, hotline.Routine)
}

// sendForm answers the open questions of a form and sends the statement. If the form needs a
// subject and has none, it picks one of those that the desk offers.
func (d *atDesk) sendForm(f *officer.Form, subject string, given officer.Answers) error {
	if subject == "" && f.About != "" && f.Kind != hotline.KindDetection {
		list, err := d.Reader().Subjects(d.ctx, f)
		if err != nil {
			return err
		}
		if len(list) == 0 {
			return errNothingToDo
		}
		subject = pick(d.n.world, list...).ID.String()
	}
	answers := officer.Answers{}
	maps.Copy(answers, given)
	for again := true; again; {
		g, err := d.Composer().Guide(d.ctx, f, subject, answers)
		if err != nil {
			return err
		}
		// A choice may change the other questions, so they are asked anew after each.
		again = slices.ContainsFunc(g.Questions, func(q officer.Question) bool {
			if _, done := answers[q.Name]; done {
				return false
			}
			answers[q.Name] = d.answer(&q)
			return len(answers[q.Name]) > 0 && len(q.Choices) > 1
		})
	}
	maps.DeleteFunc(answers, func(_ string, list []string) bool { return len(list) == 0 })
	m, err := d.Composer().Fill(d.ctx, f, subject, answers)
	if err != nil {
		return err
	}
	return d.noteSent(d.Signer().Deliver(d.ctx, m))
}

// answer draws the answer to a question; nil leaves it open.
func (d *atDesk) answer(q *officer.Question) []string {
	n := d.n
	choose := func() string { return pick(n.world, q.Choices...).Answer }
	switch {
	case q.Name == "precedence" && n.chance(80):
		return []string{n.precedence().String()}
	case q.Name == "status" && n.chance(15):
		return []string{choose()}
	case len(q.Usual) > 0:
		return q.Usual
	case q.Name == "text" || q.Name == "question":
		return []string{fmt.Sprintf("Words of %s, number %d.", d.Self.Name, len(n.story))}
	case len(q.Asks) > 0:
		return slices.Repeat([]string{pick(n.world, "yes", "yes", "no")}, len(q.Asks))
	case !q.Must:
		return nil
	case len(q.Choices) > 0 && q.Many && n.chance(40):
		return slices.Compact([]string{choose(), choose()})
	case len(q.Choices) > 0:
		return []string{choose()}
	case q.Time && q.Name == "begins":
		return []string{n.clock().UTC().Format(time.RFC3339)}
	case q.Time:
		return []string{n.clock().Add(time.Hour).UTC().Format(time.RFC3339)}
	case q.Name == "share":
		return []string{"2/3"}
	case q.Many:
		return []string{"One", "Another"}
	}
	return []string{"Words."}
}
