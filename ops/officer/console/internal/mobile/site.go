// Package mobile lets an officer on call read, acknowledge and release from a paired telephone.
//
// An acknowledgement must be the officer's own signature, and no key may move to a node, a web
// server or a telephone. So the officer's console, which holds the key anyway, serves a second,
// small [Site] for each convention whose settings ask for one:
//
//	open the site → passkey → read → Acknowledge → passkey → the console signs
//
// # Files
//
//	desk.go         what a site needs from its console
//	config.go       the table [mobile] of profile.toml
//	listen.go       the port, with gate.go for who may connect, and certificate.go
//	rejections.go   who did not get in, for the desk
//	routes.go       all that the listener answers
//	passkey.go      WebAuthn, by github.com/go-webauthn/webauthn
//	telephones.go   the list of paired telephones, which the officer's key signs
//	access.go       pairing codes, challenges and visits, all in memory
//	pairing.go      from the desk's QR code to a new passkey
//	board.go        which open items the telephone lists, and under which heading
//	screen.go       what a visit shows, as far as label.go allows; also again.go and addresses.go
//	acts.go         what its buttons do; release.go has all about drafts, and trial.go the trial
//	page.go         lays a screen out in the reader's language, with list.go, rows.go and numbers.go
//	step.go         says what to do now
//	files.go        templates, script and icon
//
// # Design
//
//   - TLS ends here. A passkey displays nothing, so a proxy could show one statement and have
//     another signed.
//   - What a button signs never changes once it is shown. Its challenge binds the convention, the
//     act and the statements or the draft, and works once.
//   - Nothing is written on a telephone. A release is the second signature of a colleague's words,
//     so a thief alone cannot make a statement.
//   - The token of a visit lives in the memory of the page. A cookie would be stored on the
//     telephone, and be sent to every port of the host.
//   - Passkeys are discoverable, so a stranger is told no name and no credential id.
//   - A passkey's counter is not checked, because synced passkeys have none.
//   - A fault of the port or the certificate never stops the desk. The desk shows it, and the site
//     tries again.
package mobile

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
)

// Site is the mobile desk of one officer under one convention.
type Site struct {
	desk   Desk
	config *config
	now    func() time.Time
	warn   func(error)

	port       *port
	rejected   *rejections
	telephones *telephoneFile
	access     *access
	numbers    numberCache
}

// New returns the site that the settings of a desk ask for, or nil if they ask for none. It opens
// no port before [Site.Run]. warn receives the faults that the site survives.
func New(d Desk, warn func(error)) (*Site, error) {
	session := d.State().Session
	c, err := readConfig(session.Session)
	if c == nil {
		return nil, err
	}
	rejected := newRejections(session.Now, d.Changed)
	return &Site{desk: d, config: c, now: session.Now, warn: warn, port: newPort(c, session.Now, rejected),
		rejected: rejected, telephones: newTelephoneFile(session, c.host), access: newAccess(session.Now, d.Lockings)}, nil
}

// SharesHost reports whether telephones offer the passkeys of two sites together.
func (s *Site) SharesHost(other *Site) bool { return s != other && s.config.host == other.config.host }

// Run serves telephones until ctx ends.
func (s *Site) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	report := func(fault error) {
		if fault != nil {
			s.warn(fault)
		}
		s.desk.Changed()
	}
	wg.Go(func() { s.port.reloadLoop(ctx, report) })
	s.port.serveLoop(ctx, s.handler(), report)
}

// Status is what the desk shows about its site.
type Status struct {
	List
	Health
	Address       string
	Label         hotline.TLP // the strictest label that a telephone shows
	OffersRelease bool        // the officer can let a telephone release
	Pairing       *Pairing    // the code that waits for a telephone, or nil

	Rejections     []Rejection // of the last day, the newest first
	MoreRejections bool
}

// Status returns the state of the site and its telephones.
func (s *Site) Status() *Status {
	status := &Status{Health: s.port.health(), Address: s.config.origin, Label: s.config.label,
		OffersRelease: s.offersRelease(new(s.desk.State())), Pairing: s.pendingPairing()}
	var err error
	status.List, err = s.telephones.read()
	status.Fault = cmp.Or(status.Fault, err)
	status.Rejections, status.MoreRejections = s.rejected.recent()
	return status
}

// Releases reports whether some telephone can release now.
func (s *Status) Releases() bool {
	return s.OffersRelease && !s.Stopped && slices.ContainsFunc(s.Paired(), func(t Telephone) bool { return t.Releases })
}

// Remove ends the pairing of a telephone. What it has signed stays on the list.
func (s *Site) Remove(id string) error {
	defer s.desk.Changed()
	return s.telephones.restrict(func(l *List) { l.remove(id, s.time()) })
}

// Stop bars all telephones until [Site.Resume], and ends their visits.
func (s *Site) Stop() error {
	defer s.desk.Changed()
	defer s.access.endAll()
	return s.telephones.restrict(func(l *List) { l.Stopped = true })
}

// Resume undoes [Site.Stop] for the telephones with these ids, and removes the others. nil keeps
// all, for programs that post no choice. The caller has checked the officer's passphrase.
func (s *Site) Resume(keep []string) error {
	defer s.desk.Changed()
	return s.telephones.update(func(l *List) error {
		if keep == nil {
			l.Stopped = false
			return nil
		}
		isKept := func(t Telephone) bool { return slices.Contains(keep, t.ID) }
		if paired := l.Paired(); len(paired) > 0 && !slices.ContainsFunc(paired, isKept) {
			// An officer who has overlooked the boxes must not go home with a removed telephone.
			return fault.Say(hotline.CodeMalformed, "tick a telephone", "mobile-none-kept")
		}
		l.resume(keep, s.time())
		return nil
	})
}

func (s *Site) time() hotline.Time { return hotline.TimeOf(s.now()) }
