package terminal

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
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

// Promise: the status only counts many lines that work, as the browser does, and names each other.
func TestManyWorkingLinesAreCounted(t *testing.T) {
	v := &desk.StatusView{Peers: []desk.PeerView{{Party: "XZ", Link: desk.LinkSilent}}}
	for _, party := range []hotline.Party{"XB", "XC", "XD", "XE"} {
		v.Peers = append(v.Peers, desk.PeerView{Party: party, Link: desk.LinkUp})
	}
	var out strings.Builder
	p := NewSheet(&out, codebook.Open(codebook.English))
	p.writeLineGroups(v)
	want := p.Text("console.lines-silent") + " XZ\n" + p.Text("console.lines-up-count", "count", "4") + "\n"
	if out.String() != want {
		t.Errorf("got:\n%swant:\n%s", &out, want)
	}
}

// Promise: the status names the way to the signed handovers, once there is one.
func TestPostsLeadToTheHandover(t *testing.T) {
	for _, posts := range [][]desk.PostView{nil, {{Role: hotline.Liaison, Officer: "XA-L2", Since: 1}}} {
		var out strings.Builder
		NewSheet(&out, codebook.Open(codebook.English)).writePosts(&desk.StatusView{Posts: posts})
		if strings.Contains(out.String(), "hotline inbox --kind handover") != (posts != nil) {
			t.Errorf("%v:\n%s", posts, &out)
		}
	}
}
