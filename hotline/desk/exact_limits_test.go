package desk

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: each limit of a request or reply admits the largest value that it names, and refuses the
// next.
func TestLimitsOfMessagesAreExact(t *testing.T) {
	for name, c := range map[string]struct {
		largest int
		try     func(n int) error
	}{
		"cursor": {maxText / 10, func(n int) error {
			return (&Request{Events: &EventsRequest{After: strings.Repeat("x", n)}}).check()
		}},
		"file": {hotline.MaxSealedFile, func(n int) error {
			return (&Request{Keep: &KeepRequest{Size: uint64(n), Piece: []byte{1}}}).check()
		}},
		"kinds of bodies": {hotline.MaxDeskInbox, func(n int) error {
			return (&Request{Bodies: &BodiesRequest{Kinds: make([]hotline.Kind, n)}}).check()
		}},
		"kinds of the inbox": {hotline.MaxDeskInbox, func(n int) error {
			return (&Request{Inbox: &InboxRequest{Limit: 1, Kinds: make([]hotline.Kind, n)}}).check()
		}},
		"text of a reply": {maxText, func(n int) error {
			_, err := decodeReply(hotline.MustMarshal(&Reply{Version: hotline.Protocol, Text: strings.Repeat("x", n)}))
			return err
		}},
	} {
		if err := c.try(c.largest); err != nil {
			t.Errorf("%s: %d is refused: %v", name, c.largest, err)
		}
		if c.try(c.largest+1) == nil {
			t.Errorf("%s: %d is admitted", name, c.largest+1)
		}
	}
}
