package node

import (
	"context"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
)

// An officer's machine looks for an earlier adoption of a hit before the officer signs. Two
// officers may still sign for one hit in the same second, and two cases would pass for two attacks.
// So the leader takes one adoption after the other.

// keptAdoptions is the number of adoptions in the leader's memory. The log holds the older ones.
const keptAdoptions = 64

// adoptions holds the newest hits with the detections that adopted them, oldest first.
type adoptions struct {
	mu   sync.Mutex // held during a proposal: the second officer gets the outcome of the first
	list []adoption
}

type adoption struct {
	hit string
	by  hotline.ID
}

// adopt proposes a detection that adopts a hit, unless another detection has adopted the hit.
func (n *Node) adopt(ctx context.Context, c *ledger.Command) *group.Reply {
	st, err := c.ParseStatement()
	if err != nil {
		return group.Refusal(err)
	}
	a := &n.adoptions
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := slices.IndexFunc(a.list, func(x adoption) bool { return x.hit == c.Key }); i >= 0 && a.list[i].by != st.ID {
		return group.Refusal(hotline.Refuse(hotline.CodeDuplicate,
			"detection %s has adopted this hit: read its case before you report a second attack", a.list[i].by.Short()))
	}
	t := n.lead(ctx, c)
	if t.Code == "" {
		a.list = append(a.list[max(0, len(a.list)+1-keptAdoptions):], adoption{c.Key, st.ID})
	}
	return t
}
