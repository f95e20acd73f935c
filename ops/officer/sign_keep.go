package officer

import (
	"context"
	"fmt"
	"sync"
	"time"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/kept"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
)

const (
	// keepPatience limits how long a statement that is taken waits for the rest of its record.
	keepPatience = 3 * time.Second
	// checkEvery is the number of records after which a submission looks for receipts. A program
	// that only sends would otherwise never see one.
	checkEvery = 64
)

// remember tells the signer the bodies of statements that it is about to send, in the same order.
// Without that it asks the group for them, which costs a round trip.
func (s *Signer) remember(signed [][]byte, bodies []hotline.Body) {
	s.bodies = kept.Bodies{}
	for n, raw := range signed {
		if st, err := hotline.Parse(raw); err == nil {
			s.bodies.Add(st.ID, bodies[n])
		}
	}
}

// submitAndKeep submits a statement or a draft, and keeps a record of it if the group takes it.
// What the record needs from the group is fetched concurrently, so it costs no round trip.
func (s *Signer) submitAndKeep(ctx context.Context, req *desk.SubmitRequest) (*desk.SubmitView, error) {
	st, err := hotline.Parse(req.Statement)
	if err != nil || s.Offline() || !kept.Keeps(&st.Header) {
		return s.Conn.SendSubmission(ctx, req)
	}

	reading, cancel := query.Fresh(ctx, hotline.DeskExchange+keepPatience)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	c := &keptCopy{Record: kept.Record{Raw: st.Raw, Statement: st}}
	s.gather(reading, &wg, c)

	place, err := s.Conn.SendSubmission(ctx, req)
	if err != nil {
		return nil, err
	}
	defer time.AfterFunc(keepPatience, cancel).Stop()
	wg.Wait()
	if err := s.keep(reading, c, place); err != nil {
		s.Warn(fmt.Errorf("%s is submitted, but keeping its copy on this machine: %w", st.ID.Short(), err))
	}
	return place, nil
}

// keptCopy is a record in the making. A part that could not be fetched stays empty: the alarm
// needs none of them.
type keptCopy struct {
	kept.Record
	key   *home.SealingKey
	basis [2]struct { // of a warning: its detection and its assessment
		statement *hotline.Statement
		body      hotline.Body
	}
}

// gather starts the requests for the parts of a record.
func (s *Signer) gather(ctx context.Context, wg *sync.WaitGroup, c *keptCopy) {
	h := &c.Statement.Header
	wg.Go(func() { c.key, _ = home.FetchKey(ctx, s.HomeKeys(), home.ForSubmitted) })
	if h.Kind == hotline.KindAlert {
		for n, id := range []hotline.ID{h.Case.ID, *h.Re} {
			wg.Go(func() { _, c.basis[n].statement, c.basis[n].body, _ = s.Read(ctx, id.String()) })
		}
	}
	if !c.Statement.Complete() {
		wg.Go(func() {
			if v, err := s.Conn.Inbox(ctx, 1, 0); err == nil && len(v.Items) > 0 {
				c.Before = v.Items[0].ID
			}
		})
	}
	if n := s.Kept().Count(); n > 0 && n%checkEvery == 0 {
		wg.Go(func() { _, _ = s.Lost(ctx) }) // the status reports what it finds
	}
}

func (s *Signer) keep(ctx context.Context, c *keptCopy, place *desk.SubmitView) error {
	st := c.Statement
	c.Index, c.Taken = place.Index, place.Time
	if c.IsDraft() {
		c.Taken = s.Time()
	}

	bodies := kept.Bodies{}
	bodies.Add(st.ID, s.bodyOf(ctx, st))
	hasBody := len(bodies) > 0
	for _, x := range c.basis {
		if x.statement != nil {
			c.Basis = append(c.Basis, x.statement.Raw)
			bodies.Add(x.statement.ID, x.body)
		}
	}
	if c.key != nil && hasBody {
		c.SealBodies(c.key, bodies)
	}
	return s.Kept().Add(&c.Record)
}

// bodyOf returns the body of a statement or a draft that the group has just taken, or nil.
func (s *Signer) bodyOf(ctx context.Context, st *hotline.Statement) hotline.Body {
	if body := s.bodies.Of(st); body != nil {
		return body
	}
	if st.Complete() {
		_, _, body, _ := s.Read(ctx, st.ID.String())
		return body
	}
	drafts, _ := s.Drafts(ctx)
	for _, d := range drafts {
		if d.Statement.ID == st.ID {
			return d.Body
		}
	}
	return nil
}

// AsSigned returns a lost statement as one that [Signer.Sign] only passes on, with its id and its
// author's signature. If it has two authors, the second must release it again. found is the result
// of its check.
func AsSigned(st *hotline.Statement, body hotline.Body, found *review.Check) (u *Unsigned, err error) {
	u = &Unsigned{Header: st.Header, Body: body, payload: st.Payload, check: found, signed: st.Raw}
	if st.Signed > 1 {
		u.signed, err = seal.WithoutLastSignature(st.Raw)
	}
	return u, err
}
