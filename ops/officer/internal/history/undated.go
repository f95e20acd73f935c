package history

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/view"
)

// Undated returns the rows of the case whose time was not observed.
func (c *Case) Undated() (u reading.Undated) {
	for _, e := range c.Entries {
		ReadUndated(&u, e.Body)
	}
	return u
}

// ReadUndated adds to u the rows of a body whose time it says was not observed. b may be nil.
func ReadUndated(u *reading.Undated, b hotline.Body) {
	if rows := view.TrafficOf(b).Rows; len(rows) > 0 {
		u.Read(rows, Texts(b))
	}
}
