package node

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

// The gateway's own mail: envelopes for parties without a log go to a mail server, and the answers
// come from a Maildir (SPEC §5.5).

// postOf returns the post of the mail channel that the configuration names, or nil.
func (n *Node) postOf(c *config.Envelopes) (*page.Post, error) {
	i := slices.IndexFunc(n.cfg.Pages, func(p config.Page) bool { return c.Mail != "" && p.Name == c.Mail })
	if i < 0 {
		return nil, nil
	}
	return page.NewPost(&n.cfg.Pages[i])
}

// heldMail is the reason for which an address gets no mail until a time.
type heldMail struct {
	until time.Time
	why   error
}

// mail gives a file to the mail server. After a refused address this address gets no mail for a
// minute, and after a failure of the server no address.
func (g *gateway) mail(ctx context.Context, to, subject string, f *hotline.EnvelopeFile) error {
	err := g.post.Send(ctx, to, subject, coverLetter, f.Name, f.Raw)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("mail to %s: %w", to, err)
	if !page.Refused(err) {
		to = ""
	}
	g.held[to] = heldMail{g.n.opt.Now().Add(gatewayArrival), err}
	return err
}

func (g *gateway) isHeld(address string) bool {
	return address != "" && (g.held[address].why != nil || g.held[""].why != nil)
}

func (g *gateway) mailFaults() (err error) {
	for _, address := range slices.Sorted(maps.Keys(g.held)) {
		err = errors.Join(err, g.held[address].why)
	}
	return err
}

// coverLetter tells the reader of a mail what to do with its attachment.
const coverLetter = "Save the attached file on the officers' machine, and open it there:\r\n\r\n    hotline envelope read FILE\r\n\r\n" +
	"Send the files that hotline names back to this address, each as an attachment.\r\n"

func subjectOf(h *hotline.EnvelopeHead) string {
	return fmt.Sprintf("%s hotline %s: envelope for %s", h.Precedence, h.From, h.To)
}

// mailAddress returns the address to which this gateway mails the envelopes of a party without a
// log, or "".
func (g *gateway) mailAddress(p hotline.Party) (to string) {
	if g.post == nil {
		return ""
	}
	g.n.store.View(func(s *ledger.State) {
		if d := s.Directory(p); d != nil && !d.KeepsLog() {
			if a, err := config.MailAddress(d.Post); err == nil {
				to = a
			}
		}
	})
	return to
}
