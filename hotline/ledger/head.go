package ledger

import "example.org/hotline/hotline"

// Head is the newest proven head of a peer's log: the tree behind a tender or receipt in an own
// entry.
type Head struct {
	Generation uint64
	Size       uint64 // 0: no head is proven
	Entry      uint64 // the own entry that holds the tender or receipt
}

// saw takes the head claimed by the tender or receipt in an own entry, if it is newer.
func (h *Head) saw(c *hotline.Claims, entry uint64) {
	size := c.Index + 1
	if c.Generation > h.Generation || c.Generation == h.Generation && size > h.Size {
		*h = Head{Generation: c.Generation, Size: size, Entry: entry}
	}
}
