package gateway

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// OpenMail opens the one of these page channels that carries envelopes, if any does. The gateway
// changes over to it when use is called. g may be nil.
func (g *Gateway) OpenMail(channels []config.Page) (use func(), err error) {
	if g == nil || g.Settings.Mail == "" {
		return func() {}, nil
	}
	i := slices.IndexFunc(channels, func(p config.Page) bool { return p.Name == g.Settings.Mail && p.Kind == "smtp" })
	if i < 0 {
		return nil, fmt.Errorf("envelopes: the node mails them by the page channel %s: keep it, or restart the node",
			g.Settings.Mail)
	}
	post, err := g.Pager.NewPost(&channels[i])
	if err != nil {
		return nil, fmt.Errorf("envelopes: %w", err)
	}
	return func() { g.post.Store(post) }, nil
}

// mailBackoff says until when and why mail to an address is suspended.
type mailBackoff struct {
	until time.Time
	why   error
}

// sendFileByMail sends a file as an attachment. If the server rejects the address, mail to that
// address is suspended for gracePeriod; after any other failure, all mail is.
func (g *Gateway) sendFileByMail(ctx context.Context, to, subject, body string, f *hotline.EnvelopeFile) error {
	err := g.post.Load().Send(ctx, to, subject, body, f.Name, f.Raw)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("mail to %s: %w", to, err)
	if !page.Refused(err) {
		to = ""
	}
	g.backoff[to] = mailBackoff{g.Now().Add(gracePeriod), err}
	return err
}

func (g *Gateway) isMailSuspended(address string) bool {
	return address != "" && (g.backoff[address].why != nil || g.backoff[""].why != nil)
}

func (g *Gateway) joinedMailErrors() (err error) {
	for _, address := range slices.Sorted(maps.Keys(g.backoff)) {
		err = errors.Join(err, g.backoff[address].why)
	}
	return err
}

// These mail bodies tell the recipient what to do with the attachment.
const (
	saveAttachment   = "Save the attached file on the officers' machine, and run there:\r\n\r\n"
	envelopeMailBody = saveAttachment + "    hotline envelope read FILE\r\n\r\n" +
		"Send the files that hotline names back to this address, each as an attachment.\r\n" +
		"Anyone can forge a mail: believe only what hotline shows.\r\n"
	documentMailBody = saveAttachment + "    hotline documents import FILE\r\n\r\n" +
		"Hotline checks the signatures. Import conventions first, the lowest number first.\r\n"
)

// mailSubject returns a subject line with the statement's status, precedence and kind, so that a
// person or a mail filter can tell an alert from an exercise. It reveals nothing of the statement's
// body.
func (g *Gateway) mailSubject(x *pendingStatement) string {
	b := codebook.Open(codebook.English)
	what := fmt.Sprintf("%s %s hotline %s: %s for %s", x.Status, x.Precedence, g.Party, b.Kind(x.Kind), x.to)
	if !x.Kind.Rules().OpensAck {
		return what + ", no acknowledgement needed"
	}
	var term int64
	g.Store.View(func(s *ledger.State) { term = s.Convention(g.nowMillis()).Terms.Acknowledge.At(x.Precedence) })
	return what + ", acknowledge within " + b.Length(time.Duration(term)*time.Millisecond)
}

// partyMailAddress returns the address for a party's envelopes. It returns "" unless mail is
// configured and the party keeps no log.
func (g *Gateway) partyMailAddress(p hotline.Party) (to string) {
	if g.post.Load() == nil {
		return ""
	}
	g.Store.View(func(s *ledger.State) {
		if d := s.Directory(p); d != nil && !d.KeepsLog() {
			if a, err := config.MailAddress(d.Post); err == nil {
				to = a
			}
		}
	})
	return to
}
