package mobile

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	qr "github.com/piglig/go-qr"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// maxName limits the name of a telephone, in columns.
const maxName = 40

var errTooMany = sync.OnceValue(func() error {
	return fault.Say(hotline.CodeTooLarge, "remove one first", "mobile-too-many", "most", maxPaired)
})

// Pairing is a code that waits for a telephone.
type Pairing struct {
	origin, code string
	Until        hotline.Time
}

// Link returns the address that pairs a telephone. The code is its fragment, which the preview of
// a scanner does not send anywhere.
func (p *Pairing) Link(l codebook.Language) string {
	return p.origin + "/?language=" + string(l) + "#" + p.code
}

// QR is a QR code for an SVG picture.
type QR struct {
	Size int    // of each side, with the margin
	Path string // fills the dark squares
}

// QR returns Link as a QR code.
func (p *Pairing) QR(l codebook.Language) (*QR, error) {
	code, err := qr.EncodeText(p.Link(l), qr.Medium)
	if err != nil {
		return nil, err
	}
	const margin = 4 // ISO/IEC 18004 asks for this quiet zone
	var path strings.Builder
	for y := range code.Size() {
		for x := range code.Size() {
			if code.Module(x, y) {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x+margin, y+margin)
			}
		}
	}
	return &QR{code.Size() + 2*margin, path.String()}, nil
}

// BeginPairing makes the code that [Site.Status] shows. It resumes a stopped site, and then keeps
// only the telephones with these ids. The caller has checked the officer's passphrase.
func (s *Site) BeginPairing(name string, keep []string) error {
	defer s.desk.Changed()
	if err := s.telephones.update(func(l *List) error {
		l.resume(keep, s.time())
		if len(l.Paired()) >= maxPaired {
			return errTooMany()
		}
		return nil
	}); err != nil {
		return err
	}
	s.access.newCode(prose.Cut(prose.OneLine(strings.TrimSpace(name)), maxName))
	return nil
}

// CancelPairing ends the code that waits, if there is one.
func (s *Site) CancelPairing() {
	if c := s.access.pendingCode(); c != nil && s.access.spendCode(c) {
		s.desk.Changed()
	}
}

func (s *Site) pendingPairing() *Pairing {
	c := s.access.pendingCode()
	if c == nil {
		return nil
	}
	return &Pairing{s.config.origin, c.code, hotline.TimeOf(c.until)}
}

// offerPairing tells the holder of the code how to make a passkey. It leaves the code valid, since
// the officer may cancel the telephone's question.
func (s *Site) offerPairing(_ context.Context, c *call) (*reply, error) {
	code := s.access.findCode(c.Code)
	if code == nil || c.state.Refused {
		return nil, errCode
	}
	l, err := s.telephones.read()
	if err != nil {
		return nil, errCode
	}
	s.access.prolongCode(code)
	return &reply{Challenge: code.challenge, Create: newCreation(c.state.Session.Session, &l)}, nil
}

// pair adds the passkey that the holder of the code has made, and leads on to its trial.
func (s *Site) pair(ctx context.Context, c *call) (*reply, error) {
	code := s.access.findCode(c.Code)
	if code == nil || c.state.Refused || !s.access.spendCode(code) {
		return nil, errCode
	}
	defer s.desk.Changed()
	t, err := verifyCreation(ctx, s.config, code.challenge, c.Answer)
	if err != nil {
		return nil, err
	}
	t.Name = code.name
	t.Paired = s.time()
	if err := s.telephones.update(func(l *List) error {
		if len(l.Paired()) >= maxPaired {
			return errTooMany()
		}
		if l.findPaired(t.ID) != nil {
			return errPasskey
		}
		l.Telephones = slices.Insert(l.Telephones, 0, *t)
		return nil
	}); err != nil {
		return nil, err
	}
	first := newTrialScreen(&c.state)
	first.notice = say("mobile.paired")
	c.telephone = t
	s.look(c)
	return s.begin(ctx, c, first)
}
