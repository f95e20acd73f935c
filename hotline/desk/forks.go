package desk

import (
	"context"

	"example.org/hotline/hotline"
)

// ForksRequest requests the proofs of forks (SPEC §7.11) that the answering node has saved.
type ForksRequest struct{}

// ForkPiece is the next bytes of a proof, which can be longer than a message.
type ForkPiece struct {
	Bytes []byte `cbor:"1,keyasint" json:"bytes"`
	Last  bool   `cbor:"2,keyasint,omitempty" json:"last,omitempty"` // of this proof
}

// maxForks limits the proofs that one node may send. It saves fewer.
const maxForks = 64

// Forks asks every node in turn, since only the one that saw a fork has its proof. It returns the
// proofs unverified, and by name the error of each node that gave no whole answer. Other requests of
// the client may fail meanwhile.
func (c *Client) Forks(ctx context.Context) (proofs [][]byte, failed map[string]error) {
	nodes, failed := c.transport.nodesInUse(), map[string]error{}
	defer c.Use(nodes)
	for _, n := range nodes {
		c.Use([]Node{n})
		var proof []byte
		count := 0
		err := c.transport.stream(ctx, &Request{Forks: &ForksRequest{}}, func(r *Reply) error {
			if r.Fork == nil || len(r.Fork.Bytes) == 0 || count == maxForks ||
				len(proof)+len(r.Fork.Bytes) > hotline.MaxForkProof {
				return ErrAnswer
			}
			if proof = append(proof, r.Fork.Bytes...); r.Fork.Last {
				proofs, proof, count = append(proofs, proof), nil, count+1
			}
			return nil
		})
		if err == nil && proof != nil {
			err = ErrAnswer
		}
		if err != nil {
			failed[n.Name] = err
		}
	}
	return proofs, failed
}
