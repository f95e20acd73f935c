package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Promise: check lists the channels that wake people, warns if there is none, and names a channel
// with an unreadable secret.
func TestCheckNamesThePageChannels(t *testing.T) {
	path := prepared(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	plain := strings.Replace(string(text), "page = []", "", 1)
	plain = strings.Replace(plain, "officer = []", "", 1)
	dir := filepath.Dir(path)
	if err := os.WriteFile(filepath.Join(dir, "hook"), []byte("whsec_"+strings.Repeat("AAAA", 8)), 0o600); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "open"), "secret")
	if err := os.Chmod(filepath.Join(dir, "open"), 0o644); err != nil {
		t.Fatal(err)
	}
	hook := "\n[[page]]\nname = \"hook\"\nkind = \"webhook\"\nurl = \"https://page.example.org/\"\nsecret = \"file:"
	bell := "\n[[page]]\nname = \"bell\"\nkind = \"command\"\nargv = [\"/bin/true\"]\n"
	for _, c := range []struct {
		name, more string
		exit       int
		want       string
	}{
		{"none", "", exitOK, "no page channel is configured"},
		{"two", hook + "hook\"\n" + bell, exitOK, "page channels: hook, then bell; check does not try them"},
		{"alertmanager", "\n[[page]]\nname = \"alerts\"\nkind = \"alertmanager\"\nurl = \"http://127.0.0.1:9093\"\n",
			exitOK, "page channel alerts: the routes of Alertmanager cannot be seen from here"},
		{"mistyped officer", bell + "[[officer]]\nname = 'XA-01'\naddresses = { bell = 'o1' }\n",
			exitOK, "warning: page channel bell has no address for XA-"},
		{"proxy", "\n[proxy]\nurl = 'http://127.0.0.1:3128'\n", exitOK, "the proxy 127.0.0.1:3128 is used"},
		{"open password file", "\n[proxy]\nurl = '127.0.0.1:3128'\nuser = 'a'\npassword = 'file:open'\n",
			exitUsage, "proxy: password: " + filepath.Join(dir, "open") + " is open to others"},
		{"no secret", bell + hook + "nowhere\"\n", exitUsage, "page channel hook: secret: "},
		{"unknown key", bell + "colour = 1\n", exitUsage, `unknown key "page.colour"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			other := filepath.Join(dir, "other.toml")
			if err := os.WriteFile(other, []byte(plain+c.more), 0o600); err != nil {
				t.Fatal(err)
			}
			cmd := daemonCommand("check", "--config", other)
			out, _ := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() != c.exit || !strings.Contains(string(out), c.want) {
				t.Errorf("exit %d\n%s", cmd.ProcessState.ExitCode(), out)
			}
		})
	}
}

// Promise: check misses no address on a node that has yet to get the addresses of its group.
func TestCheckOfAJoiningNodeMissesNoAddress(t *testing.T) {
	path := prepared(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	joining := strings.NewReplacer("page = []", "", "officer = []", "", "join = false", "join = true").Replace(string(text))
	writeFile(t, path, joining+"\n[[page]]\nname = 'bell'\nkind = 'command'\nargv = ['/bin/true']\n"+
		"[[officer]]\nname = 'XA-O1'\naddresses = { bell = 'o1' }\n")
	out, err := daemonCommand("check", "--config", path).CombinedOutput()
	if err != nil || strings.Contains(string(out), "has no address") {
		t.Errorf("%v\n%s", err, out)
	}
}
