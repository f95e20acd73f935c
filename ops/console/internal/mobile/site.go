// Package mobile lets an officer on call read and acknowledge from a paired telephone.
//
// An acknowledgement must be the officer's own signature, and no key may move to a node, a web
// server or a telephone. So the officer's console, which holds the key anyway, serves a second,
// small [Site] for each convention whose settings ask for one:
//
//	open the site → passkey → read → Acknowledge → passkey → the console signs
//
// # Files
//
//	config.go      the table [mobile] of profile.toml
//	listen.go      who may connect, the certificate, and the limits for strangers
//	routes.go      all that the listener answers
//	passkey.go     WebAuthn, by github.com/go-webauthn/webauthn
//	telephones.go  the list of paired telephones, which the officer's key signs
//	access.go      pairing codes, challenges and visits, all in memory
//	pairing.go     from the desk's QR code to a new passkey
//	screen.go      what a visit shows; acts.go has what it can sign
//	page.go        lays a screen out in the reader's language; files.go has templates and icon
//
// # Design
//
//   - TLS ends here. A passkey displays nothing, so a proxy could show one statement and have
//     another signed.
//   - A screen never changes once it is shown. Each of its buttons has a challenge that binds the
//     convention, the act and the statements on it, and works once.
//   - The token of a visit lives in the memory of the page. A cookie would be stored on the
//     telephone, and be sent to every port of the host.
//   - Passkeys are discoverable, so a stranger is told no name and no credential id.
//   - A passkey's counter is not checked, because synced passkeys have none.
//   - A fault of the port or the certificate never stops the desk. The desk shows it, and the site
//     tries again.
package mobile

import (
	"context"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// Desk is the console that a site belongs to, for one convention.
type Desk interface {
	// State returns what the desk shows now. It sends no request.
	State() State
	// Formatter returns the desk's formatter for a language, with its names of states.
	Formatter(codebook.Language) *view.Formatter
	// LayOut arranges a statement as the desk does before an acknowledgement.
	LayOut(*codebook.Book, *hotline.Statement, hotline.Body) Reading
	// Escape makes finished HTML safe against text that would hide or reorder its surroundings.
	Escape(html string, l codebook.Language) string
	// Acted tells the desk what a telephone has done, and returns once State has caught up.
	Acted(context.Context, ...*view.Sent)
	// Changed makes the desk's windows show the site's new [Status].
	Changed()
}

// State is what a desk knows about its group.
type State struct {
	*officer.Session
	Status  *desk.StatusView // nil before the group's first answer
	Agenda  *view.Agenda     // set whenever Status is
	Drift   hotline.Time     // how far this machine's clock is behind the group's
	Lost    error            // why no node gives a current answer, or nil
	Refused bool             // the group refuses the officer's key, as after a suspension
}

// hasGroup reports whether a new alarm would arrive.
func (s *State) hasGroup() bool { return s.Status != nil && s.Lost == nil }

// Reading is a whole statement, laid out for its reader.
type Reading struct {
	Headline, Title string
	Words, Language string // the author's text, and the tag of its language
	Advice          []string
	Traffic         view.TrafficTable
	Rows            []view.Row // the rest of the content
	Protocol        []view.Row // ids, signers and times of issue
	Meaning         []string   // what the statement does not imply
	Retracted       bool
	Corrects        []string // what a later correction has taken back
}

// Site is the mobile desk of one officer under one convention.
type Site struct {
	desk   Desk
	config *config
	now    func() time.Time
	warn   func(error)

	port       *port
	telephones *telephoneFile
	access     *access
	numbers    numberCache
}

// New returns the site that the settings of a desk ask for, or nil if they ask for none. It opens
// no port before [Site.Run]. warn receives the faults that the site survives.
func New(d Desk, warn func(error)) (*Site, error) {
	session := d.State().Session
	c, err := readConfig(session)
	if c == nil {
		return nil, err
	}
	return &Site{desk: d, config: c, now: session.Now, warn: warn, port: newPort(c, session.Now),
		telephones: newTelephoneFile(session, c.host), access: newAccess(session.Now)}, nil
}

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
	Address string
	Label   hotline.TLP // the strictest label that a telephone shows
	Fault   error       // why no telephone can work now, or nil
	// CertificateEnds is set once the end of the certificate is near.
	CertificateEnds hotline.Time
	Pairing         *Pairing // the code that waits for a telephone, or nil
}

// Status returns the state of the site and its telephones.
func (s *Site) Status() *Status {
	status := &Status{Address: s.config.origin, Label: s.config.label, Pairing: s.pendingPairing()}
	status.List, status.Fault = s.telephones.read()
	ends, fault := s.port.health()
	status.CertificateEnds = ends
	if fault != nil {
		status.Fault = fault
	}
	return status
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

// Resume undoes [Site.Stop]. The caller has checked the officer's passphrase.
func (s *Site) Resume() error {
	defer s.desk.Changed()
	return s.telephones.update(func(l *List) error {
		l.Stopped = false
		return nil
	})
}

func (s *Site) time() hotline.Time { return hotline.Time(s.now().UnixMilli()) }
