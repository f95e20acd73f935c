package link

import "example.org/hotline/hotline"

// Written implements hotline.Coded.
//
// Deprecated: use hotline.Marshal and hotline.Unmarshal.
func (q *Question) Written(w *hotline.Wire) { w.ByTags(q) }

// Written implements hotline.Coded.
//
// Deprecated: use hotline.Marshal and hotline.Unmarshal.
func (a *Answer) Written(w *hotline.Wire) { w.ByTags(a) }
