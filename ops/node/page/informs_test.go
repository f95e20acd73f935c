package page

import (
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: syslog and chats only inform, and check warns of a node that has nothing else.
func TestOnlySyslogAndChatsInform(t *testing.T) {
	for _, c := range []struct {
		kind, preset string
		want         bool
	}{{"syslog", "", true}, {"http", "matrix", true}, {"http", "mattermost", true}, {"http", "slack", true},
		{"http", "ntfy", false}, {"http", "kannel", false}, {"command", "", false}} {
		channel := config.Page{Kind: c.kind, Preset: c.preset, URL: "http://127.0.0.1:1"}
		p := openOne(t, channel)
		if warnings := Unseen([]config.Page{channel}); p.Informs("one") != c.want || p.Informs("absent") ||
			(len(warnings) > 0) != c.want {
			t.Errorf("%s %s: informs is %t, with the warnings %q", c.kind, c.preset, p.Informs("one"), warnings)
		}
	}
}
