package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Events returns the next events of the log after a cursor. Package client iterates over them.
func (s *Connection) Events(ctx context.Context, r *desk.EventsRequest) (*desk.EventsView, error) {
	v, err := sendRequest(ctx, s, &desk.Request{Events: r}, func(r *desk.Reply) *desk.EventsView { return r.Events })
	switch hotline.CodeOf(err) {
	case hotline.CodeInconsistent:
		err = withHint(err, "hotline events without --after starts again: skip the statements that you have")
	case hotline.CodeMalformed:
		err = withHint(err, "hotline events lists the cursors")
	}
	return v, err
}
