package ledger

import "example.org/hotline/hotline"

// Written implements hotline.Coded.
//
// Deprecated: use hotline.Marshal and hotline.Unmarshal.
func (c *Command) Written(w *hotline.Wire) { w.ByTags(c) }
