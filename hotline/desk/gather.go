package desk

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
)

// GatherRequest requests in one stream what would take an inbox request for each page and a show
// request for each statement (SPEC §12.5). Exactly one of ID and Inbox is set. Pass it to
// [Client.Expect], and then send those requests as usual.
type GatherRequest struct {
	// ID names a statement as in ShowRequest. Its case follows, as if Inbox were [InboxOfCase].
	ID    string        `cbor:"1,keyasint,omitempty"`
	Inbox *InboxRequest `cbor:"2,keyasint,omitempty"`
	Only  Selection     `cbor:"3,keyasint,omitempty"`
	// Most limits the listed statements that are shown, the newest first; 0 leaves it to the node.
	Most uint64 `cbor:"4,keyasint,omitempty"`
}

// Selection says which of the listed statements the answer to a GatherRequest shows.
type Selection uint8

// The selections. The zero value shows all.
const (
	OnlyOurs   Selection = 1 // those of our party
	OnlyLatest Selection = 2 // each party's newest, and those logged shortly before it
)

// InboxOfCase returns the request for the first page of a case's statements.
func InboxOfCase(id hotline.CaseID) *InboxRequest {
	return &InboxRequest{Limit: hotline.MaxDeskInbox, Case: &id}
}

// Next returns the request for the page after v, or nil if v is the last.
func (r *InboxRequest) Next(v *InboxView) *InboxRequest {
	next := *r
	if next.Limit, next.Before = hotline.MaxDeskInbox, v.Before; v.Before == 0 && len(v.Items) > 0 {
		next.Before = v.Items[len(v.Items)-1].Index
	}
	if !v.More || next.Before == 0 || r.Before != 0 && next.Before >= r.Before {
		return nil
	}
	return &next
}

// first returns the request that the first reply answers.
func (g *GatherRequest) first() *Request {
	if g.Inbox != nil {
		return &Request{Inbox: g.Inbox}
	}
	return &Request{Show: &ShowRequest{ID: g.ID}}
}

func (g *GatherRequest) check() error {
	if g.Inbox != nil && g.ID != "" || g.Only > OnlyLatest {
		return hotline.Refuse(hotline.CodeMalformed, "gather names a statement or a list, and a known selection")
	}
	return g.first().check()
}

// gather sends g and returns the answer to its first request. It passes each other reply to keep,
// with the request that it answers. If the stream breaks off later, the rest is simply not kept.
func (c *Client) gather(ctx context.Context, g *GatherRequest, keep func(*Request, *Reply) error) (*Reply, error) {
	var first *Reply
	page := g.Inbox
	err := c.transport.stream(ctx, &Request{Gather: g}, func(r *Reply) error {
		var asked Request
		switch {
		case r.Inbox != nil && page != nil:
			asked.Inbox, page = page, page.Next(r.Inbox)
		case r.Show != nil && (first != nil || g.Inbox == nil):
			asked.Show = &ShowRequest{ID: r.Show.Item.ID.String()}
			if in := r.Show.Item.Case; first == nil && in != nil {
				page = InboxOfCase(*in)
			}
		default:
			return fmt.Errorf("%w: neither the next page nor a statement", ErrAnswer)
		}
		if first == nil {
			first = r
		}
		return keep(&asked, r)
	})
	switch {
	case first != nil:
		return first, nil
	case hotline.CodeOf(err) == hotline.CodeNotFound, errors.Is(err, ErrUnreachable), ctx.Err() != nil:
		return nil, err
	}
	return c.transport.do(ctx, g.first()) // which an archive knows, and which is retried until a node can answer
}
