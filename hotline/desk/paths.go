package desk

import (
	"context"

	"example.org/hotline/hotline"
)

// PathsRequest asks how the answering node reaches the nodes of other parties.
type PathsRequest struct {
	Party hotline.Party `cbor:"1,keyasint,omitempty"` // only the nodes of this party
	// Test asks the node to test its unused paths too. A request a few seconds later shows the
	// results.
	Test bool `cbor:"2,keyasint,omitempty"`
}

// PathsView is the state of the paths to one node of a peer.
type PathsView struct {
	Node string `cbor:"1,keyasint" json:"node"`
	Addr string `cbor:"2,keyasint" json:"addr"`
	// paths on which we dial that node, best first
	Paths []PathView `cbor:"3,keyasint,omitempty" json:"paths,omitempty"`
	// Accepted is the path on which the peer's node has dialled us: "udp", "tcp", or empty if it
	// has not.
	Accepted string `cbor:"4,keyasint,omitempty" json:"accepted,omitempty"`
}

// PathView is the state of one path (SPEC §9.1).
type PathView struct {
	Path  string    `cbor:"1,keyasint" json:"path"` // "udp", "tcp" or "proxy"
	State PathState `cbor:"2,keyasint" json:"state"`
	// when the path was last tested
	Tested hotline.Time `cbor:"3,keyasint,omitempty" json:"tested,omitempty"`
	// Cause says why the path fails (SPEC §12).
	Cause string `cbor:"4,keyasint,omitempty" json:"cause,omitempty"`
	// Detail describes the failure, or the key exchange of the path in use, in English.
	Detail string `cbor:"5,keyasint,omitempty" json:"detail,omitempty"`
}

// PathState says whether a path works.
type PathState string

// The states of a path.
const (
	PathInUse    PathState = "in-use"
	PathWorks    PathState = "works"
	PathFails    PathState = "fails"
	PathUntested PathState = "untested"
)

// Paths returns the paths to the nodes of other parties. The list is empty if our party has no nodes.
func (c *Client) Paths(ctx context.Context, req PathsRequest) (list []PathsView, err error) {
	if c.isLocal() {
		return nil, nil
	}
	err = c.Stream(ctx, &Request{Paths: &req}, func(r *Reply) error {
		if r.Paths == nil || len(list) == hotline.MaxParties*hotline.MaxNodes {
			return ErrAnswer
		}
		list = append(list, *r.Paths)
		return nil
	})
	return list, err
}
