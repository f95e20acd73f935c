package prose

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// KeyNamed returns a notice that the parties in namers have replaced the root key of a statement's
// sender, or nil if namers is empty.
func KeyNamed(b *codebook.Book, h *hotline.Header, namers []hotline.Party) []string {
	if len(namers) == 0 {
		return nil
	}
	return []string{b.Text("attention.key-named", "party", string(h.From), "others", b.List(hotline.Strings(namers)))}
}
