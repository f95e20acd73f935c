package page

import (
	"context"
	"fmt"
	"time"

	"github.com/wneessen/go-mail"

	"example.org/hotline/ops/config"
)

// Item is content for a ticket queue or a webhook. Unlike a page, it may hold what a statement
// says.
type Item struct {
	// ID is the same in every attempt. It becomes the Webhook-Id, or the first part of the
	// Message-ID.
	ID string
	// Thread is the ID of the first mail of this item's thread, or "" if this item starts a thread.
	Thread  string
	Subject string
	Text    string // the body of a mail
	JSON    []byte // the body of a webhook
}

// NewForwarder returns a function that sends items through a channel of kind smtp or webhook, and
// returns nil once the server has accepted the item.
func NewForwarder(c *config.Page) (func(context.Context, *Item) error, error) {
	channel, err := openChannel(c, config.Proxy{})
	if err != nil {
		return nil, err
	}
	f, ok := channel.(interface {
		sendForwardedItem(context.Context, *Item) error
	})
	if !ok {
		return nil, fmt.Errorf("a channel of kind %s only sends pages", c.Kind)
	}
	return func(ctx context.Context, it *Item) error {
		ctx, cancel := context.WithTimeout(ctx, c.AttemptTimeout())
		defer cancel()
		return f.sendForwardedItem(ctx, it)
	}, nil
}

func (w *webhook) sendForwardedItem(ctx context.Context, item *Item) error {
	return w.post(ctx, item.ID, time.Now(), item.JSON)
}

func (m *mailer) sendForwardedItem(ctx context.Context, item *Item) error {
	// The default is UTF-8 in quoted-printable, which needs no extension of the server.
	msg, err := m.newMessage(item.Subject, m.to)
	if err != nil {
		return err
	}
	msg.SetDate()
	msg.SetMessageIDWithValue(item.ID + "@" + m.domain)
	if item.Thread != "" {
		msg.SetGenHeader(mail.HeaderInReplyTo, "<"+item.Thread+"@"+m.domain+">")
		msg.SetGenHeader(mail.HeaderReferences, "<"+item.Thread+"@"+m.domain+">")
	}
	msg.SetGenHeader("Auto-Submitted", "auto-generated")
	msg.SetBodyString(mail.TypeTextPlain, item.Text)
	return m.connectAndSubmit(ctx, msg)
}
