package page

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wneessen/go-mail"

	"example.org/hotline/ops/party/config"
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
// returns nil once the server has accepted the item. An error that no retry would cure has the
// method ContentRefused, or PartlyDelivered if some of the addresses have the item.
func NewForwarder(c *config.Page) (func(context.Context, *Item) error, error) {
	trust, err := loadCertificates(c.CA)
	if err != nil {
		return nil, err
	}
	channel, err := openChannel(c, trust, config.Proxy{})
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
	err := w.post(ctx, item.ID, time.Now(), item.JSON)
	if answeredWith(err, contentRefusals) {
		return contentError{err}
	}
	return err
}

// sendForwardedItem sends one mail to all addresses. If the server refuses one of them, the library
// sends to none, so each then gets a mail of its own.
func (m *mailer) sendForwardedItem(ctx context.Context, item *Item) error {
	waiting := slices.DeleteFunc(slices.Clone(m.to), func(to string) bool {
		id, _ := m.forwarded.Load(to)
		return id == item.ID
	})
	taken, errs := len(m.to)-len(waiting), []error{m.forwardTo(ctx, item, waiting...)}
	if len(waiting) > 1 && refusalAt(mail.ErrSMTPRcptTo, errs[0]) != 0 {
		errs = nil
		for _, to := range waiting {
			if err := m.forwardTo(ctx, item, to); err != nil {
				errs = append(errs, err)
				continue
			}
			m.forwarded.Store(to, item.ID)
			taken++
		}
	}
	err := errors.Join(errs...)
	refusesContent := func(e error) bool { return refusalAt(mail.ErrSMTPDataClose, e) >= 500 }
	mayPass := func(e error) bool { return e != nil && !refusesContent(e) && refusalAt(mail.ErrSMTPRcptTo, e) < 500 }
	if slices.ContainsFunc(errs, mayPass) {
		return err
	}
	m.forwarded.Clear()
	switch {
	case err != nil && taken > 0:
		return partialError{err}
	case slices.ContainsFunc(errs, refusesContent):
		return contentError{err}
	}
	return err
}

func (m *mailer) forwardTo(ctx context.Context, item *Item, to ...string) error {
	// The default is UTF-8 in quoted-printable, which needs no extension of the server.
	msg, err := m.newMessage(item.Subject, to)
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
