package client

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
)

// Prefetched holds the statements of some events. See [Client.Prefetch].
type Prefetched struct {
	client *Client
	bodies map[uint64]*desk.BodyView // by entry
}

// Prefetch fetches the statements of "received" and "accepted" events of one [Batch], in their
// order. That costs the nodes far less than a call of [Client.Read] for each.
func (c *Client) Prefetch(ctx context.Context, events []Event) (*Prefetched, error) {
	p := &Prefetched{client: c, bodies: map[uint64]*desk.BodyView{}}
	if len(events) == 0 {
		return p, nil
	}
	r := &desk.BodiesRequest{From: events[0].Index, Before: events[len(events)-1].Index + 1}
	wanted := map[uint64]bool{}
	for _, e := range events {
		wanted[e.Index] = true
		if !slices.Contains(r.Kinds, e.Kind) {
			r.Kinds = append(r.Kinds, e.Kind)
		}
	}

	for r.Before > r.From {
		page, err := c.currentSession().Connection().FetchBodies(ctx, r)
		switch {
		case hotline.CodeOf(err) == hotline.CodeDenied:
			return p, nil // nodes of 0.13 show a reader only single statements
		case err != nil:
			return nil, toClientError(ctx, err)
		case page.Before >= r.Before:
			return nil, toClientError(ctx, fault.BadAnswer("the list of statements does not advance"))
		}
		for _, item := range page.Items {
			if wanted[item.Index] {
				p.bodies[item.Index] = &item
			}
		}
		r.Before = page.Before
	}
	return p, nil
}

// Read is like [Client.Read] for the statement of an event, but it leaves Retracted zero: a program
// that follows the events gets each retraction as a statement of its own.
func (p *Prefetched) Read(ctx context.Context, e *Event) (*Statement, error) {
	return readCurrent(ctx, func(ctx context.Context) (*Statement, error) {
		v, st, err := p.find(ctx, e)
		if err != nil {
			return nil, err
		}
		read, err := p.client.verifyAndOpen(ctx, v, st)
		if err != nil {
			return nil, err
		}
		return read, p.client.completeReport(ctx, &v.Item, read)
	})
}

// find returns the statement of an event. If that was not fetched whole, it asks the group, which
// then says why.
func (p *Prefetched) find(ctx context.Context, e *Event) (*desk.ShowView, *hotline.Statement, error) {
	if b := p.bodies[e.Index]; b != nil {
		st, err := hotline.Parse(b.Raw)
		if err == nil && st.ID == e.ID && (b.Blind != nil || st.SealedPart() == nil) {
			h := &st.Header
			item := desk.InboxItem{Index: b.Index, Time: b.Time, ID: st.ID, Kind: h.Kind, From: h.From, To: h.To,
				Case: st.InCase(), Re: h.Re, Precedence: h.Precedence, Status: h.Status}
			return &desk.ShowView{Item: item, Raw: b.Raw, Body: b.Body, Blind: b.Blind}, st, nil
		}
	}
	return p.client.currentSession().Connection().Find(ctx, e.ID.String())
}
