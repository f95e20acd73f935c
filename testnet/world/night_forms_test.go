package world

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// The officers of the night game know no kind of statement. They answer the questions of its form.

// precedence draws a precedence, mostly an urgent one.
func (n *night) precedence() hotline.Precedence {
	return pick(n.World, hotline.Flash, hotline.Flash, hotline.Flash, hotline.Immediate, hotline.Immediate,
		hotline.Priority, hotline.Routine)
}

// sendForm answers the open questions of a form and sends the statement. If the form needs a
// subject and has none, it picks one of those that the desk offers.
func (d *atDesk) sendForm(f *form.Form, subject string, given form.Answers) error {
	if subject == "" && f.About != "" && f.Kind != hotline.KindDetection {
		list, err := d.Reader().Subjects(d.ctx, f)
		if err != nil {
			return err
		}
		if len(list) == 0 {
			return errNothingToDo
		}
		subject = pick(d.n.World, list...).ID.String()
	}
	answers := form.Answers{}
	maps.Copy(answers, given)
	d.choseLabel = given["tlp"] != nil
	// A script gives only what it must; a form shows the defaults, and sends them back.
	script := d.n.Chance(50)
	var g *guide.Guide
	for again := true; again; {
		var err error
		if g, err = d.Composer().Guide(d.ctx, f, subject, answers); err != nil {
			return err
		}
		// A choice may change the other questions, so they are asked anew after each.
		again = slices.ContainsFunc(g.Questions, func(q guide.Question) bool {
			if _, done := answers[q.Name]; done {
				return false
			}
			if answers[q.Name] = d.answer(&q); script && !q.Must && slices.Equal(answers[q.Name], q.Usual) {
				answers[q.Name] = nil
			}
			return len(answers[q.Name]) > 0 && len(q.Choices) > 1
		})
	}
	if err := d.plant(g, answers); err != nil {
		return err
	}
	maps.DeleteFunc(answers, func(_ string, list []string) bool { return len(list) == 0 })
	m, err := d.Composer().Fill(d.ctx, f, subject, answers)
	if err != nil {
		return err
	}
	sent, err := d.Signer().Deliver(d.ctx, m)
	if err == nil && f.Kind == hotline.KindAlert && given["to"] == nil {
		note := alertNote{sent.Statement, sent.Statement.Header.To}
		for _, part := range sent.Further {
			note.to = slices.Concat(note.to, part.Statement.Header.To)
		}
		d.n.alerts = append(d.n.alerts, note)
	}
	return d.noteSent(sent, err)
}

// notProse lists the questions without choices whose answer has a fixed form.
var notProse = []string{"language", "share", "network", "observation", "target", "concerned", "choice", "adviser"}

// plant writes a mark into any one field that takes text: a new one, or one of the case. It takes
// only one field, so that a guard of one does not hide the lack of one for another.
func (d *atDesk) plant(g *guide.Guide, answers form.Answers) error {
	n := d.n
	fields := slices.DeleteFunc(slices.Clone(g.Questions), func(q guide.Question) bool {
		return !q.Body && q.Name != "named" || q.Time || q.Choices != nil || slices.Contains(notProse, q.Name)
	})
	if len(fields) == 0 {
		return nil
	}
	in := g.Message.Case
	if onward := n.sentOne(func(st *hotline.Statement) bool { return st.ID.String() == answers.Text("onward") }); onward != nil {
		in = onward.InCase()
	}
	q, value := pick(n.World, fields...), ""
	if n.Chance(50) {
		value = n.carelessMention(d.p, in)
	}
	if value != "" && !d.choseLabel {
		answers["tlp"] = nil // the form could not know of the value when it proposed a label
	}
	if answers.Text("state") == "" && slices.ContainsFunc(g.Questions, func(q guide.Question) bool {
		return q.Name == "state" && len(q.Usual) == 0
	}) && q.Name != "text" {
		answers["state"] = []string{"contained"} // without which a form takes no other fact
	}
	text := d.words(value)
	n.note("%s writes in %s of a %s: %s", d.Self.Name, q.Name, g.Kind, text)
	switch {
	case q.Name == "named" || q.Name == "attached":
		text = filepath.Join(n.Dir, strings.ReplaceAll(text, "/", " "))
		answers[q.Name] = []string{text}
		return os.WriteFile(text, []byte("A capture."), 0o600)
	case q.Name == "ticket":
		answers[q.Name] = []string{cmp.Or(value, n.newName().String())}
	case q.Many:
		answers[q.Name] = append(slices.Clone(answers[q.Name]), pick(n.World, text, cmp.Or(value, text)))
	default:
		answers[q.Name] = []string{text}
	}
	return nil
}

// words returns a sentence with a value, or with a new mark if that is "".
func (d *atDesk) words(value string) string {
	if value == "" {
		value = d.n.newName().String()
	}
	return fmt.Sprintf(pick(d.n.World, "Look at %s.", "%s is in our logs", "Seen (%s), twice"), value)
}

// answer draws the answer to a question; nil leaves it open.
func (d *atDesk) answer(q *guide.Question) []string {
	n := d.n
	choose := func() string { return pick(n.World, q.Choices...).Answer }
	switch {
	case q.Name == "precedence" && n.Chance(80):
		return []string{n.precedence().String()}
	case q.Name == "status" && n.Chance(15):
		return []string{choose()}
	case len(q.Usual) > 0:
		return q.Usual
	case q.Name == "text" || q.Name == "question":
		return []string{fmt.Sprintf("Words of %s, number %d.", d.Self.Name, len(n.story))}
	case len(q.Asks) > 0:
		return slices.Repeat([]string{pick(n.World, "yes", "yes", "no")}, len(q.Asks))
	case !q.Must:
		return nil
	case len(q.Choices) > 0 && q.Many && n.Chance(40):
		return slices.Compact([]string{choose(), choose()})
	case len(q.Choices) > 0:
		return []string{choose()}
	case q.Time && q.Name == "begins":
		return []string{n.Clock().UTC().Format(time.RFC3339)}
	case q.Time:
		return []string{n.Clock().Add(time.Hour).UTC().Format(time.RFC3339)}
	case q.Name == "share":
		return []string{"2/3"}
	case q.Many:
		return []string{"One", "Another"}
	}
	return []string{"Words."}
}
