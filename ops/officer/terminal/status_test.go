package terminal

import (
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// Promise: a node that does not listen on TCP is not shown as failing, unless UDP fails too. A
// fault of our own proxy always is.
func TestTCPIsOptional(t *testing.T) {
	for _, c := range []struct {
		udp         desk.PathState
		path, cause string
		fails       bool
	}{
		{desk.PathInUse, "tcp", "refused", false}, {desk.PathInUse, "tcp", "no-answer", false},
		{desk.PathInUse, "proxy", "proxy-failed", false}, {desk.PathInUse, "proxy", "proxy-login", true},
		{desk.PathInUse, "tcp", "wrong-key", true}, {desk.PathFails, "tcp", "refused", true},
	} {
		var out strings.Builder
		p := NewSheet(&out, codebook.Open(codebook.English))
		p.writePaths([]desk.PathsView{{Paths: []desk.PathView{{Path: "udp", State: c.udp},
			{Path: c.path, State: desk.PathFails, Cause: c.cause}}}})
		if strings.Contains(out.String(), p.Say("path-cause-"+c.cause)) != c.fails {
			t.Errorf("%+v:\n%s", c, &out)
		}
	}
}
