package ledger

import "example.org/hotline/hotline"

// Head is the newest tree head of a peer's log that we hold proof of, from a tender or receipt in
// our log.
type Head struct {
	Generation uint64
	Size       uint64 // size of the peer's log; 0 if no head is proven
	Entry      uint64 // the local entry that holds the tender or receipt
}

// advanceIfNewer updates h to the head in a tender or receipt, if that is newer. entry is the index
// at which we logged it.
func (h *Head) advanceIfNewer(c *hotline.Claims, entry uint64) {
	size := c.Index + 1
	if c.Generation > h.Generation || c.Generation == h.Generation && size > h.Size {
		*h = Head{Generation: c.Generation, Size: size, Entry: entry}
	}
}
