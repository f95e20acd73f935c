// Package client connects a program to its party's Hotline nodes. It is the only package that an
// integration needs; ops/docs/INTEGRATORS.md is the guide.
//
// [Open] takes the home directory of a key. The role of that key decides what a program may do:
//
//   - A reader lists events with [Client.Events] and [Client.Follow], and reads statements with
//     [Client.Read], up to the TLP label in its role.
//   - A reporter hands in sensor hits with [Client.SubmitHits].
//   - An operator does all of that, and opens cases with [Client.Detect].
//
// Nothing here acknowledges a warning: an acknowledgement says that a person has it.
package client

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
)

// Error is the type of every error from this package, except that of an ended context. Programs
// match on its Code, which is that of the hotline command; Next is a hint for people.
type Error = fault.Failure

// Client is a connection to a party's nodes. It fails over between them, and takes up new
// directories by itself. It is safe for concurrent use.
type Client struct {
	mu      sync.Mutex
	session *officer.Session // replaced, never changed, when the documents are renewed
	renewed time.Time
}

// Open unlocks the key in a home directory, verifies the documents there, and connects. The
// passphrase comes from the file or credential that profile.toml names. Problems that do not fail
// a call, such as an outage that Follow waits out, go to the default logger of package slog.
func Open(ctx context.Context, home string) (*Client, error) {
	warn := func(err error) { slog.Warn("hotline: " + err.Error()) }
	s, err := officer.Open(ctx, officer.Options{Home: home, Warn: warn})
	if err != nil {
		return nil, toClientError(ctx, err)
	}
	return New(s), nil
}

// New returns a client for an open session, for programs that need more options than Open has.
func New(s *officer.Session) *Client { return &Client{session: s, renewed: time.Now()} }

// Close ends the connection and releases the key.
func (c *Client) Close() { c.currentSession().Close() }

func (c *Client) currentSession() *officer.Session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.session
}

// documentsMaxAge limits how old the documents may be when a client signs or checks a receipt,
// since the group's keys may have been rotated.
const documentsMaxAge = time.Minute

// refreshDocuments fetches new documents if the last fetch is older than maxAge, and returns the
// session.
func (c *Client) refreshDocuments(ctx context.Context, maxAge time.Duration) (*officer.Session, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if timing.Since(c.renewed) < maxAge || c.session.Self.Has(hotline.Reporter) {
		// Nodes do not send documents to a key with the reporter role.
		return c.session, nil
	}
	next, err := c.session.Renewed(ctx)
	if err != nil {
		return nil, err
	}
	c.session, c.renewed = next, time.Now()
	return next, nil
}

func (c *Client) reportNonFatalError(err error) {
	if warn := c.currentSession().Warn; warn != nil {
		warn(err)
	}
}

// toClientError returns err as an *Error, or ctx's error if ctx has ended. An error that means
// "outcome unknown" is never replaced, because the caller must know that the request may have
// succeeded.
func toClientError(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	f := fault.Explain(err)
	if ctx.Err() != nil && f.Effect != fault.Unknown {
		return ctx.Err()
	}
	return f
}
