package main

import (
	"strings"
	"testing"
)

// TestVerbsRefuseBadCommandLinesBeforeTheyAskAnybody: exit code 2 and one line, without settings,
// network or key.
func TestVerbsRefuseBadCommandLinesBeforeTheyAskAnybody(t *testing.T) {
	for line, want := range map[string]string{
		"detect": "give either --text", "detect --from suricata": "give either --text", "detect --from snort x": "no feed that is known",
		"detect --from suricata x --private where": "neither inside nor outside", "adopt": "give the key of a hit",
		"assess":      "accepts 1 arg",
		"assess 0123": "is no id", "assess 01234567": "give one of notifiable",
		"assess 01234567 --below --notify XB":                  "notifies no party",
		"assess 01234567 --below --verdict notifiable":         "contradicts",
		"assess 01234567 --verdict notifiable --nature attack": "category, relation, state, notify",
		"ack XYZ": "is no id", "show": "give either an id", "show 01234567 --disclosed f": "give either an id",
		"inbox --limit 101": "1 to 100",
		"send alert 012":    "is no id", "send ratification 0123456G": "is no id", "release 01": "is no id",
		"watch now": "unknown command", "ladder check": "accepts 1 arg", "ladder show --at noon": "is no time",
		"ladder submit":    "accepts 1 arg",
		"documents import": "requires at least 1 arg", "export": "accepts 1 arg", "backup": "accepts 1 arg",
		"proof": "accepts 1 arg", "proof 0123": "is no id", "drill run --bogus": "unknown flag",
	} {
		root := newRootCmd()
		root.SetArgs(append(strings.Fields(line), "--home", t.TempDir()))
		err := root.Execute()
		if err == nil {
			t.Errorf("%s: accepted", line)
			continue
		}
		if f, code := classifyFailure(root, err); code != exitUsage || !strings.Contains(f.Text, want) {
			t.Errorf("%s: exit %d, %q; want %d, %q", line, code, f.Text, exitUsage, want)
		}
	}
}
