package gateway

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/page"
)

// newMailer returns a mail sender for the page channel with this name, or nil if there is none.
func newMailer(name string, channels []config.Page) (*page.Post, error) {
	i := slices.IndexFunc(channels, func(p config.Page) bool { return name != "" && p.Name == name })
	if i < 0 {
		return nil, nil
	}
	return page.NewPost(&channels[i])
}

// mailBackoff says until when and why mail to an address is suspended.
type mailBackoff struct {
	until time.Time
	why   error
}

// mailEnvelope sends an envelope as an attachment. If the server rejects the address, mail to that
// address is suspended for gracePeriod; after any other failure, all mail is.
func (g *Gateway) mailEnvelope(ctx context.Context, to, subject string, f *hotline.EnvelopeFile) error {
	err := g.post.Send(ctx, to, subject, mailBody, f.Name, f.Raw)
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

func (g *Gateway) inBackoff(address string) bool {
	return address != "" && (g.backoff[address].why != nil || g.backoff[""].why != nil)
}

func (g *Gateway) mailErrors() (err error) {
	for _, address := range slices.Sorted(maps.Keys(g.backoff)) {
		err = errors.Join(err, g.backoff[address].why)
	}
	return err
}

// mailBody tells the reader of a mail what to do with its attachment.
const mailBody = "Save the attached file on the officers' machine, and open it there:\r\n\r\n" +
	"    hotline envelope read FILE\r\n\r\n" +
	"Send the files that hotline names back to this address, each as an attachment.\r\n"

func mailSubject(h *hotline.EnvelopeHead) string {
	return fmt.Sprintf("%s hotline %s: envelope for %s", h.Precedence, h.From, h.To)
}

// mailAddress returns the address for a party's envelopes. It returns "" unless mail is configured
// and the party keeps no log.
func (g *Gateway) mailAddress(p hotline.Party) (to string) {
	if g.post == nil {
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
