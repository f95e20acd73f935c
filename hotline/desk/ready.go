package desk

import (
	"context"
	"fmt"

	"example.org/hotline/hotline/ready"
)

// ReadyRequest asks whether the party is ready.
type ReadyRequest struct {
	Desks   bool `cbor:"1,keyasint,omitempty"` // asks for Report.Desks
	Listing bool `cbor:"2,keyasint,omitempty"` // asks for Report.Listing
}

// Ready returns the readiness findings of the node that answers.
func (c *Client) Ready(ctx context.Context) (*ready.Report, error) {
	r, err := c.Do(ctx, &Request{Ready: &ReadyRequest{Desks: true}})
	if err != nil {
		return nil, err
	}
	if r.Ready == nil {
		return nil, fmt.Errorf("%w: it holds no findings", ErrAnswer)
	}
	return r.Ready, nil
}
