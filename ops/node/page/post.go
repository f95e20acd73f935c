package page

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/wneessen/go-mail"

	"example.org/hotline/ops/party/config"
)

// Post mails files through the SMTP server of a paging channel.
type Post struct {
	mailer  *mailer
	pager   *Pager
	channel string // its name
}

// NewPost returns a sender that mails files through the server of an smtp channel. Its
// connections count towards the limit of p's channel with that name.
func (p *Pager) NewPost(smtpChannel *config.Page) (fileMailer *Post, err error) {
	trust, err := loadCertificates(smtpChannel.CA)
	if err != nil {
		return nil, err
	}
	own := *smtpChannel
	own.To = nil
	channel, err := newMailer(&own, trust)
	if err != nil {
		return nil, fmt.Errorf("page channel %s: %w", smtpChannel.Name, err)
	}
	return &Post{channel.(*mailer), p, smtpChannel.Name}, nil
}

// Refused reports whether err is the answer of a mail server that refused one mail, or its address.
// The server may take the next mail.
func Refused(err error) bool {
	var at *mail.SendError
	return errors.As(err, &at) && at.ErrorCode() != 0
}

// Send sends a file as the attachment of one mail. It returns nil once the server has accepted the
// mail.
func (p *Post) Send(ctx context.Context, to, subject, text, name string, file []byte) error {
	msg, err := p.mailer.newMessage(subject, []string{to}, asciiOnly...)
	if err != nil {
		return err
	}
	msg.SetDate()
	msg.SetMessageID()
	msg.SetBodyString(mail.TypeTextPlain, text, mail.WithPartEncoding(mail.NoEncoding))
	if err := msg.AttachReader(name, bytes.NewReader(file),
		mail.WithFileContentType(mail.TypeAppOctetStream)); err != nil {
		return err
	}

	if l := p.pager.findChannel(p.channel); l != nil {
		// A file has no other channel to try, so it waits until an attempt must have ended.
		releaseSlot := l.acquireSlot(ctx, false, l.timeout+resultGrace)
		if releaseSlot == nil {
			return cmp.Or(ctx.Err(), errBusy)
		}
		defer releaseSlot()
	}
	return p.mailer.connectAndSubmit(ctx, msg)
}
