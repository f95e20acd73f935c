package bridge

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/officer/words"
)

// newSink returns the sink for a target's kind.
func newSink(t *target, language string) (sink, error) {
	if t.Kind == kindFeed {
		return &feed{dir: t.Dir, cases: filepath.Join(t.dir, "cases"), ceiling: t.TLP, publish: t.Publish,
			list: &t.list, confirmationsOfEnd: t.confirmationsOfEnd}, nil
	}
	send, err := page.NewForwarder(&t.Page)
	if t.Kind == kindWebhook {
		return webhook{send}, err
	}
	return &ticketMailer{send: send, threads: filepath.Join(t.dir, "threads"), language: language}, err
}

// webhook posts every statement as JSON, with the statement's id as Webhook-Id.
type webhook struct {
	send func(context.Context, *page.Item) error
}

func (webhook) initStorage() error         { return nil }
func (webhook) caughtUp() error            { return nil }
func (webhook) accepts(*client.Event) bool { return true }

func (w webhook) deliver(ctx context.Context, it *outgoingStatement) error {
	post := map[string]any{"event": words.JSONValue(it.event)}
	if st := it.statement; st != nil {
		post["header"], post["body"] = words.JSONValue(st.Header), words.BodyJSONValue(st.Body)
	} else {
		post["unreadable"] = it.unreadable
	}
	body, err := json.Marshal(post)
	if err != nil {
		return err
	}
	return w.send(ctx, &page.Item{ID: it.event.ID.String(), JSON: body})
}

// ticketMailer mails statements to a ticket queue. Every later mail of a case refers to its first.
type ticketMailer struct {
	send     func(context.Context, *page.Item) error
	threads  string // directory with the id of each case's first mail
	language string
}

func (q *ticketMailer) initStorage() error { return makeDir(q.threads, 0o700) }
func (q *ticketMailer) caughtUp() error    { return nil }

// accepts leaves out routine statements outside any case, which would only clutter a ticket queue.
func (q *ticketMailer) accepts(e *client.Event) bool {
	rules := e.Kind.Rules()
	return e.Case != nil || rules.OpensAck && !rules.TestOnly
}

func (q *ticketMailer) deliver(ctx context.Context, it *outgoingStatement) error {
	e := it.event
	// The mail's subject has none of the author's text, because ticket systems route mail by tags
	// in the subject.
	mail := &page.Item{ID: "hotline." + e.ID.String(),
		Subject: fmt.Sprintf("%s %s %s from %s, %s", e.Status, e.Precedence, e.Kind, e.From, e.TLP)}
	if it.statement != nil {
		mail.Text = it.statement.Render(q.language)
	} else {
		mail.Text = fmt.Sprintf("%s %s\n\n%s\n", e.Kind, e.ID, hotline.Printable(it.unreadable))
		if e.Re != nil {
			mail.Text += fmt.Sprintf("\nIt refers to statement %s.\n", e.Re.Short())
		}
	}
	if e.Case == nil {
		mail.Subject = "Hotline: " + mail.Subject
		return q.send(ctx, mail)
	}
	mail.Subject = fmt.Sprintf("Hotline case %s: %s", e.Case, mail.Subject)
	path := filepath.Join(q.threads, caseFileName(e.Case))
	var first string
	if err := readJSON(path, &first); err != nil {
		return err
	}
	if first != mail.ID {
		mail.Thread = first
	}
	err := q.send(ctx, mail)
	if first != "" || err != nil && !is[partialDelivery](err) {
		return err
	}
	return cmp.Or(writeJSON(path, mail.ID), err)
}
