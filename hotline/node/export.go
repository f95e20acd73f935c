package node

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// export streams the log up to the size that this node can sign now.
func (n *Node) export(ctx context.Context, r *desk.ExportRequest, send func(*desk.Reply) error) error {
	c, note, err := n.prover.signCheckpoint()
	if err != nil {
		return err
	}
	err = n.chunks(min(r.From, c.Size), c.Size, func(from uint64, list [][]byte) error {
		return send(&desk.Reply{Export: &desk.ExportChunk{From: from, Entries: list, Size: c.Size}})
	})
	if err != nil {
		return err
	}
	return send(&desk.Reply{Export: &desk.ExportChunk{From: c.Size, Size: c.Size, Checkpoint: note,
		Cosigned: n.cosigned(ctx, c.Size)}})
}

// chunks sends the entries of a range in parts that fit one message each. from is the number of the
// first entry of a part; the last part may be empty.
func (n *Node) chunks(from, to uint64, send func(from uint64, list [][]byte) error) error {
	var list [][]byte
	size := 0
	for raw, err := range n.store.Entries(from, to) {
		if err != nil {
			return err
		}
		list = append(list, raw)
		if size += len(raw) + 8; size < hotline.ExportChunk && len(list) < hotline.MaxArrayItems {
			continue
		}
		if err := send(from, list); err != nil {
			return err
		}
		from, list, size = from+uint64(len(list)), nil, 0
	}
	return send(from, list)
}
