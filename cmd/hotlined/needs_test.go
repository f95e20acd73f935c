package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: check tries each file, credential and low port that the configuration names.
func TestNeedsOfANode(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "log", "eve-01.json"), "")
	cfg := &config.Config{Data: dir + "/new/data", Documents: "/documents", Listen: "[::]:4870", ListenTCP: "[::]:443",
		Keys:    config.Keys{Dir: "/keys", Passphrase: "credential:passphrase"},
		Sensors: []config.Sensor{{Name: "a", File: dir + "/log/eve-%d.json"}, {Name: "b", File: "/later/eve.json"}},
		Pages: []config.Page{{Name: "hook", Secret: "credential:hook", Password: "file:/password", CA: "/ca"},
			{Name: "sms", Argv: []string{"/bin/sms", "/argument"}}}}
	var got []string
	for _, n := range nodeNeeds(cfg, "/folder") {
		got = append(got, fmt.Sprint(n.Access, " ", strings.Replace(n.Path, dir, "DIR", 1), " ", n.Port))
	}
	want := []string{"load the credential /folder/passphrase 0", "load the credential /folder/hook 0", "read /password 0",
		"read /ca 0", "run /bin/sms 0", "read /keys 0", "read /documents 0", "write to DIR 0",
		"read DIR/log/eve-01.json 0", "read DIR/log 0", "read /later 0", "listen on port  443"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// Promise: test-page finds the directory that a command could not write to, in the words of the
// usual languages.
func TestDirectoryOfARefusedWrite(t *testing.T) {
	dir := t.TempDir()
	for _, words := range []string{"sh: 2: cannot create DIR/x: Read-only file system",
		"touch: cannot touch 'DIR/a/b': Read-only file system", "open DIR/x: read-only file system",
		"cannot create DIR/x: Permission denied", "OSError: [Errno 30] Read-only file system: 'DIR/x'"} {
		got := needsOfFailedCommands("  | /bin/sms: " + strings.Replace(words, "DIR", dir, 1))
		if len(got) != 1 || got[0].Path != dir || got[0].Access != "write to" {
			t.Errorf("%s: %+v", words, got)
		}
	}
}
