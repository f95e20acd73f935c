package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/config"
)

func watchFile(t *testing.T, path string) *configWatch {
	t.Helper()
	cfg, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return watchConfig(cfg, path)
}

// wantReloads reloads a running node whose file has just got the channel bell. Whatever the node
// does not take is named, fails the command, and stays a finding.
func wantReloads(t *testing.T, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	good := string(text)
	for _, c := range []struct {
		text string
		exit int
		says string
	}{
		{good, exitOK, "page channels: bell"},
		{good + "nonsense\n", exitUsage, "nothing is reloaded: configuration"},
		{good + "[[page]]\nname = 'log'\nkind = 'syslog'\nserver = '127.0.0.1:2'\ntls = 'tls'\nca = 'lost.pem'\n", exitStopped,
			"the old page channels stay: page channel log: ca:"},
		{"must_send = ['contacts']\n" + strings.Replace(good, "must_send = []", "", 1), exitStopped, "changes to must_send: restart"},
		{good, exitOK, "page channels: bell"},
	} {
		writeFile(t, path, c.text)
		cmd := daemonCommand("reload", "--config", path)
		if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != c.exit || !strings.Contains(string(out), c.says) {
			t.Errorf("want exit %d and %q, got %d:\n%s", c.exit, c.says, cmd.ProcessState.ExitCode(), out)
		}
		if c.exit == exitUsage {
			continue
		}
		out, _ := daemonCommand("ready", "--config", path).Output()
		if strings.Contains(string(out), "no-channel") || strings.Contains(string(out), "config-changed") != (c.exit != exitOK) {
			t.Errorf("ready after %q:\n%s", c.says, out)
		}
	}
}

// wantEditsKeptApart edits the file of a running node that has the channel bell. A test of settings
// that are not loaded says nothing about the node, and a renamed channel loses no address in
// silence.
func wantEditsKeptApart(t *testing.T, path string) {
	t.Helper()
	good := readFile(t, path)
	writeFile(t, path, strings.Replace(good, "/bin/true", "/bin/false", 1))
	wantOutput(t, "test-page --config "+path, exitStopped, "FAILED")
	writeFile(t, path, good)
	if out, _ := daemonCommand("ready", "--config", path).Output(); strings.Contains(string(out), "channel-fails") ||
		strings.Contains(string(out), "still runs") {
		t.Errorf("ready after a test of other settings:\n%s", out)
	}
	wantOutput(t, "address XA-O1 bell=new --config "+path, exitOK, "bell=new")
	writeFile(t, path, strings.NewReplacer("'bell'", "'gong'", "officer = []", "").Replace(good)+
		"[[officer]]\nname = 'XA-O1'\naddresses = { gong = 'old' }\n")
	for verb, exit := range map[string]int{"check": exitOK, "reload": exitOK, "ready": exitStopped} {
		wantOutput(t, verb+" --config "+path, exit, "hotlined address XA-O1 gong=ADDRESS")
	}
}

// Promise: SIGHUP reloads the channels and never ends a node, not even with a bad file.
func TestHangupReloads(t *testing.T) {
	t.Chdir(t.TempDir())
	setUpParties(t)
	const path = "XA/XA-1/hotlined.toml"
	cmd := daemonCommand("run", "--config", path)
	stderr, err := cmd.StderrPipe()
	if err := errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	limit := time.AfterFunc(2*time.Minute, func() { _ = cmd.Process.Kill() })
	defer func() {
		limit.Stop()
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}()
	lines := bufio.NewScanner(stderr)
	await := func(text string) {
		t.Helper()
		for lines.Scan() {
			if strings.Contains(lines.Text(), text) {
				return
			}
		}
		t.Fatalf("the node has ended without saying %q", text)
	}

	await("node is up")
	good := strings.Replace(readFile(t, path), "page = []", "", 1) + "\n[[page]]\nname = 'bell'\nkind = 'command'\nargv = ['/bin/true']\n"
	for _, step := range [][2]string{{"nonsense", "not reloaded"}, {good, "channels=[bell]"}} {
		writeFile(t, path, step[0])
		if err := cmd.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		await(step[1])
	}
}

// Promise: neither a node's leftover folder nor a program that is only installed passes for the
// node.
func TestWhatIsNotTheRunningNodeIsNamed(t *testing.T) {
	l, cfg := systemdLayout{config: filepath.Join(t.TempDir(), "hotlined.toml")}, &config.Config{Node: "XA-1"}
	installed, leftover := filepath.Join(filepath.Dir(l.config), "XA-1", "hotlined.toml"), filepath.Join(t.TempDir(), "copy")
	if err := os.Mkdir(filepath.Dir(installed), 0o700); err != nil {
		t.Fatal(err)
	}
	writeFile(t, installed, "")
	writeFile(t, leftover, "")
	if same, other := l.warningsOfCopy(cfg, installed), l.warningsOfCopy(cfg, leftover); same != nil || other == nil {
		t.Errorf("the service's file: %q; a copy: %q", same, other)
	}
	r := &ready.Report{Node: "XA-1", Programs: []ready.Program{{Node: "XA-1", Build: hotline.Build{Version: "other"}}}}
	if warningsOfOtherProgram(r) == nil {
		t.Error("a node of another version passes in silence")
	}
}

// Promise: a reload takes a new secret from a file. It never passes off systemd's old copy of a
// credential as reloaded.
func TestReloadSaysWhenACredentialNeedsARestart(t *testing.T) {
	dir, handed := t.TempDir(), t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", handed)
	for _, file := range []string{dir + "/token", handed + "/token", handed + "/sealed", dir + "/plain", dir + "/late"} {
		writeFile(t, file, "old")
	}
	path := filepath.Join(dir, "hotlined.toml")
	configure := func(source string) {
		writeFile(t, path, fmt.Sprintf(`party = "XA"
node = "XA-1"
documents = "documents"
keys.dir = "keys"
page = [{name = "push", kind = "http", preset = "ntfy", url = "http://127.0.0.1:8080", to = ["t"], secret = %q}]
`, source))
	}
	configure("credential:token")
	w := watchFile(t, path)
	for _, c := range []struct {
		source, file, secret string
		refused, unseen      bool
	}{
		{"credential:token", "token", "renewed", true, false},
		{"credential:token", "token", "old\n", false, false},
		{"credential:late", "late", "old", true, false},
		{"credential:sealed", "other", "old", false, true},
		{"file:plain", "plain", "old", false, false},
		{"file:plain", "plain", "renewed", false, false},
	} {
		configure(c.source)
		writeFile(t, filepath.Join(dir, c.file), c.secret)
		applied := false
		r, err := w.reload(func(*config.Config) error { applied = true; return nil })
		if applied == c.refused || (err != nil) != c.refused || w.changed() != c.refused ||
			err == nil && slices.Contains(r.Unseen, c.source) != c.unseen {
			t.Errorf("%+v: applied is %t, changed is %t: %+v, %v", c, applied, w.changed(), r, err)
		}
	}
}

// Promise: a limit on the age of files needs no restart.
func TestReloadTakesTheLimitForFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hotlined.toml")
	const settings = "party = 'XA'\nnode = 'XA-1'\ndocuments = 'documents'\nkeys.dir = 'keys'\n"
	writeFile(t, path, settings)
	w := watchFile(t, path)
	writeFile(t, path, settings+"delete_files_after = '730 days'\n")
	var limit time.Duration
	r, err := w.reload(func(c *config.Config) error {
		limit = c.DeleteFilesAfter.Duration
		return nil
	})
	if err != nil || len(r.Restart) > 0 || w.changed() || limit != 730*24*time.Hour {
		t.Errorf("the limit is %v: %+v, %v", limit, r, err)
	}
}

// Promise: a reload and the readiness check both name a credential's file that is gone, because the
// next start would fail. The file of another node changes nothing.
func TestReloadNoticesLostAndForeignFiles(t *testing.T) {
	dir, handed := t.TempDir(), t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", handed)
	path, token := filepath.Join(dir, "hotlined.toml"), filepath.Join(dir, "token")
	const settings = `party = "XA"
node = "XA-1"
documents = "documents"
keys.dir = "keys"
`
	const channel = `page = [{name = "push", kind = "http", preset = "ntfy", url = "http://127.0.0.1:8080", to = ["t"], secret = "credential:token"}]`
	writeFile(t, token, "words")
	writeFile(t, filepath.Join(handed, "token"), "words")
	writeFile(t, path, settings)
	w := watchFile(t, path)
	faults := watchRestart(w.running, path, dir)

	writeFile(t, path, strings.Replace(settings, "XA-1", "XA-2", 1)+channel)
	if _, err := w.reload(func(*config.Config) error { return nil }); err == nil || len(w.running.Pages) > 0 {
		t.Errorf("the file of XA-2 is taken: %v", err)
	}
	writeFile(t, path, settings+channel)
	if err := os.Remove(token); err != nil {
		t.Fatal(err)
	}
	r, err := w.reload(func(*config.Config) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	if err := r.print(io.Discard, "XA-1"); !strings.Contains(fmt.Sprint(err), token) || len(faults()) != 1 {
		t.Errorf("reload says %v, and ready %q", err, faults())
	}
}

// Promise: a node of an earlier release is only asked, and the technician learns what to do.
func TestReloadOfAnOlderNodeAsksForARestart(t *testing.T) {
	path := prepared(t)
	data := watchFile(t, path).running.Data
	if err := errors.Join(os.MkdirAll(data, 0o700), withShortControlSocketPath(data, func(socket string) error {
		l, err := net.Listen("unix", socket)
		if err == nil {
			t.Cleanup(serveInBackground(l, http.NotFoundHandler()))
		}
		return err
	})); err != nil {
		t.Fatal(err)
	}
	cmd := daemonCommand("reload", "--config", path)
	if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != exitStopped || !strings.Contains(string(out), "restart it") {
		t.Errorf("exit %d\n%s", cmd.ProcessState.ExitCode(), out)
	}
}

// Promise: if systemd replaces a credential under a running node (RefreshOnReload, from version
// 260), a secret that only a restart reads does not pass for reloaded.
func TestRefreshedCredentialStillNeedsARestart(t *testing.T) {
	dir, handed := t.TempDir(), t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", handed)
	handOver := func(secret string) {
		writeFile(t, filepath.Join(dir, "proxy"), secret)
		writeFile(t, filepath.Join(handed, "proxy"), secret)
	}
	path := filepath.Join(dir, "hotlined.toml")
	writeFile(t, path, `party = "XA"
node = "XA-1"
documents = "documents"
keys.dir = "keys"
proxy = {url = "http://127.0.0.1:3128", user = "node", password = "credential:proxy"}
`)
	handOver("old")
	w := watchFile(t, path)
	handOver("renewed")
	r, err := w.reload(func(*config.Config) error { return nil })
	if err != nil || len(r.Restart) != 1 || !w.changed() {
		t.Errorf("changed is %t: %+v, %v", w.changed(), r, err)
	}
}
