package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// These tests need no systemd. .ci/systemd adds the printed lines to a real unit.

// Promise: a check gets every line that shapes the node's process, in order, and none that would
// start a second node or act on its failure.
func TestSettingsOfUnitAndDropIns(t *testing.T) {
	got := processSettings(`# /usr/lib/systemd/system/hotlined@.service
[Unit]
OnFailure=wake.service
[Service]
Type=notify
ExecStart=/usr/bin/hotlined run \
  User=root
User=hotline
WatchdogSec = 30
[Install]
WantedBy=multi-user.target

# /etc/systemd/system/hotlined@XA-1.service.d/override.conf
[Service]
ExecStopPost=/bin/false
; ProtectHome=no
ReadWritePaths=/a\
# a comment
  /b/%i
ExecPaths=/usr
`)
	if want := []string{"User=hotline", "ReadWritePaths=/a /b/%i", "ExecPaths=/usr"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Promise: the probe tells a need that is met from one that is not.
func TestProbe(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "hook")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	request, _ := json.Marshal([]serviceNeed{{Access: needsRead, Path: file}, {Access: needsWrite, Path: dir},
		{Access: needsCredential, Path: "/etc/x/hook"}, {Access: needsListen},
		{Access: needsExecute, Path: file}, {Access: needsRead, Path: file + "2"}, {Access: needsCredential, Path: "/etc/x/other"}})
	var out bytes.Buffer
	var report probeReport
	if err := probeService(bytes.NewReader(request), &out); err != nil || json.Unmarshal(out.Bytes(), &report) != nil {
		t.Fatal(err, &out)
	}
	if want := []syscall.Errno{0, 0, 0, 0, syscall.EACCES, syscall.ENOENT, syscall.ENOENT}; !slices.Equal(report.Errors, want) {
		t.Errorf("got %v, want %v", report.Errors, want)
	}
}

// Promise: each lack gets the narrowest lines that fix it, and never root's group.
func TestRemedies(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root gives files away")
	}
	dir, err := os.MkdirTemp("/var/tmp", "100% ")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	file := func(name string, mode os.FileMode, gid int) string {
		path := filepath.Join(dir, name)
		for _, err := range []error{os.Chmod(dir, 0o755), os.WriteFile(path, nil, 0), os.Chmod(path, mode), os.Chown(path, 0, gid)} {
			if err != nil {
				t.Fatal(err)
			}
		}
		return path
	}
	bind := fmt.Sprintf("BindReadOnlyPaths=%q", strings.ReplaceAll(dir, "%", "%%"))
	u := &serviceUnit{instance: "XA-1", settings: []string{"ReadWritePaths=/var"}}
	for _, c := range []struct {
		need  serviceNeed
		lines []string
		says  string
	}{
		{serviceNeed{Access: needsRead, Path: file("group", 0o640, 54321)}, []string{bind, "SupplementaryGroups=54321"}, "hides /var/tmp"},
		{serviceNeed{Access: needsRead, Path: file("ours", 0o640, 900)}, []string{bind}, "systemctl edit hotlined@XA-1"},
		{serviceNeed{Access: needsRead, Path: file("root", 0o640, 0)}, []string{bind}, "mode 640"},
		{serviceNeed{Access: needsRead, Path: "/home"}, []string{"ProtectHome=tmpfs", "BindReadOnlyPaths=/home"}, "hides /home"},
		{serviceNeed{Access: needsWrite, Path: "/etc"}, []string{"ReadWritePaths=/etc"}, "cannot write to /etc"},
		{serviceNeed{Access: needsWrite, Path: "/var"}, nil, "mode 755"},
		{serviceNeed{Access: needsCredential, Path: "/nowhere/hook"}, []string{"LoadCredential=hook:/nowhere/hook"}, "put the secret"},
		{serviceNeed{Access: needsListen, Port: 443}, []string{"CapabilityBoundingSet=CAP_NET_BIND_SERVICE",
			"AmbientCapabilities=CAP_NET_BIND_SERVICE"}, "port 443"},
	} {
		// Neither a need that is met nor a file that does not exist is a lack.
		lacks := u.explain([]serviceNeed{c.need, c.need, {Access: needsRead, Path: "/nowhere"}},
			probeReport{UID: 900, Groups: []int{900}, Errors: []syscall.Errno{syscall.EACCES, 0, syscall.ENOENT}})
		var out strings.Builder
		lacks.Print(&out, u)
		if len(lacks) != 1 || !slices.Equal(lacks[0].lines, c.lines) || !strings.Contains(out.String(), c.says) {
			t.Errorf("%+v: want %q and %q:\n%s", c.need, c.lines, c.says, &out)
		}
	}
}
