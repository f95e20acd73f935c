//go:build unix

package setup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: a node's folder that has lost its permissions on a stick has closed secrets before it is
// checked.
func TestFolderFromAStick(t *testing.T) {
	a, _ := setUp(t, false)
	dir := filepath.Join(a, "XA-1")
	if err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { return os.Chmod(path, 0o755) }); err != nil {
		t.Fatal(err)
	}
	if managed, _ := exists(packaged.systemd); managed {
		t.Skip("with systemd the folder is copied, with new permissions")
	}
	var told []string
	refusing := filepath.Join(t.TempDir(), "hotlined")
	if err := os.WriteFile(refusing, []byte("#!/bin/sh\nexit 2\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	n := Node{Dir: dir, Program: refusing, Tell: func(format string, _ ...any) { told = append(told, format) }}
	if err := n.Start(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "hotlined check") || len(told) != 1 {
		t.Fatalf("%v after %q", err, told)
	}
	for file, open := range map[string]bool{passphraseFile: false, "keys/log.key": false, ConfigFile: true} {
		if _, err := os.Stat(filepath.Join(dir, file)); err != nil || isOpenToOthers(filepath.Join(dir, file)) != open {
			t.Errorf("%s: want open %t: %v", file, open, err)
		}
	}
}

// Promise: a node that was moved with its data, and has lost its permissions on the way, has closed
// secrets after a start, also if it runs already.
func TestMovedNodeIsClosed(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	self, err := user.Current()
	if err != nil || os.Geteuid() != 0 {
		t.Skip("only root starts services")
	}
	for _, managed := range []bool{true, false} {
		for _, runs := range []bool{true, false} {
			m := newMachine(t, managed, self.Username)
			if runs {
				m.answer(t, http.StatusOK)
			}
			for _, top := range []string{m.dir, m.data} {
				if err := filepath.WalkDir(top, func(path string, _ fs.DirEntry, _ error) error {
					return os.Chmod(path, 0o755)
				}); err != nil {
					t.Fatal(err)
				}
			}
			told, _ := m.start(t.Context(), false)
			for _, path := range []string{m.dir, m.data, m.dir + "/passphrase", m.dir + "/keys/log.key"} {
				if isOpenToOthers(path) || !strings.Contains(told, "were open") {
					t.Errorf("systemd %t, runs %t: %s is open after %q", managed, runs, path, told)
				}
			}
		}
	}
}

// machine has the installed folder of a node that has run, and programs that refuse everything.
type machine struct{ dir, data, programs string }

func newMachine(t *testing.T, managed bool, user string) machine {
	a, _ := setUp(t, false)
	top, usual := t.TempDir(), packaged
	t.Cleanup(func() { packaged = usual })
	packaged = servicePaths{systemd: top + "/none", folders: top + "/etc", data: top + "/var", user: user}
	if managed {
		packaged.systemd = top
	}
	m := machine{dir: top + "/etc/XA-1", data: top + "/var/XA-1", programs: top}
	if err := errors.Join(installNodeFolder(a+"/XA-1", m.dir, m.data), os.MkdirAll(m.data+"/raft", 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", top+":"+os.Getenv("PATH"))
	for _, name := range []string{"hotlined", "systemctl", "journalctl"} {
		m.program(t, name, "exit 2")
	}
	m.answer(t, 0).Close()
	return m
}

func (m machine) program(t *testing.T, name, script string) {
	if err := os.WriteFile(filepath.Join(m.programs, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
}

// answer makes the node's health check answer with a status.
func (m machine) answer(t *testing.T, status int) *httptest.Server {
	return m.answerWith(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
}

func (m machine) answerWith(t *testing.T, health http.HandlerFunc) *httptest.Server {
	s := httptest.NewServer(health)
	t.Cleanup(s.Close)
	path := filepath.Join(m.dir, ConfigFile)
	text, err := os.ReadFile(path)
	cfg, bad := config.Load(path)
	if err := errors.Join(err, bad); err != nil {
		t.Fatal(err)
	}
	moved := strings.Replace(string(text), cfg.Metrics.Listen, s.Listener.Addr().String(), 1)
	if err := os.WriteFile(path, []byte(moved), 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

func (m machine) start(ctx context.Context, newGroup bool) (told string, err error) {
	n := Node{Dir: m.dir, Program: filepath.Join(m.programs, "hotlined"), NewGroup: newGroup,
		Tell: func(format string, args ...any) { told += fmt.Sprintf(format, args...) }}
	err = n.Start(ctx)
	return told, err
}

// Promise: a start can be repeated while the node waits for its group, and one that fails says why.
func TestStartOfAServiceSaysWhatHappened(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	self, err := user.Current()
	if err != nil || os.Geteuid() != 0 {
		t.Skip("only root starts services")
	}
	m := newMachine(t, true, self.Username)
	m.program(t, "hotlined", `test "$1" = check`)
	m.program(t, "journalctl", "echo hotlined: start each node once with --new-group")
	if _, err := m.start(t.Context(), false); err == nil || !strings.Contains(err.Error(), "--new-group") {
		t.Errorf("a node that ends at once: %v", err)
	}
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := m.start(interrupted, false); err == nil || !strings.Contains(err.Error(), "interrupted") {
		t.Errorf("after Ctrl-C: %v", err)
	}
	m.program(t, "systemctl", "true")
	m.answer(t, http.StatusServiceUnavailable)
	if told, err := m.start(t.Context(), true); err != nil || !strings.Contains(told, "waits") {
		t.Errorf("a node that waits: %v after %q", err, told)
	}
}

// Promise: whoever starts a node without systemd is told to keep its folder. After a recovery, that
// may lie in a copy of the kit, which people are told to erase.
func TestStartSaysToKeepTheFolder(t *testing.T) {
	m := newMachine(t, false, "")
	m.program(t, "hotlined", "true")
	m.answerWith(t, func(http.ResponseWriter, *http.Request) {
		if started, _ := exists(filepath.Join(m.dir, pidFile)); !started {
			panic(http.ErrAbortHandler)
		}
	})
	told, err := m.start(t.Context(), false)
	if err != nil || !strings.Contains(told, "needs the folder "+m.dir) || !strings.Contains(told, "recovery kit") {
		t.Errorf("%v after %q", err, told)
	}
}

// Promise: a node that joins a group sends its first TEST only when it has the group's addresses.
func TestJoiningNodeIsTestedWithTheGroupsAddresses(t *testing.T) {
	m := newMachine(t, false, "")
	path := filepath.Join(m.dir, ConfigFile)
	text := string(must(os.ReadFile(path))) + "\n[group]\njoin = true\n[[officer]]\nname = 'XA-O1'\n" +
		"[[page]]\nname = 'bell'\nkind = 'command'\nargv = ['/bin/true']\n"
	if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Remove(m.data+"/raft")); err != nil {
		t.Fatal(err)
	}
	m.program(t, "hotlined", "cd "+m.data+"; case $1 in run) touch addresses.json;; "+
		"test-page) test -e addresses.json && echo paged-new || echo paged-old;; esac")
	m.answerWith(t, func(http.ResponseWriter, *http.Request) {
		if started, _ := exists(filepath.Join(m.dir, pidFile)); !started {
			panic(http.ErrAbortHandler)
		}
	})
	told, err := m.start(t.Context(), false)
	if err != nil || !strings.Contains(told, "paged-new") || strings.Contains(told, "paged-old") {
		t.Errorf("%v after %q", err, told)
	}
}
