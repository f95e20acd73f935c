package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
	_ "example.org/hotline/testnet/quick"
)

// asDaemon is the environment variable that makes this test binary run as hotlined.
const asDaemon = "HOTLINED_UNDER_TEST"

func TestMain(m *testing.M) {
	node.ServeParser()
	if os.Getenv(asDaemon) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

func daemonCommand(args ...string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(os.Environ(), asDaemon+"=1")
	return cmd
}

// prepared returns the configuration file of a node in a two-party network, ready to start.
func prepared(t *testing.T) string {
	t.Helper()
	w, err := network.New(network.Options{Dir: t.TempDir(), Parties: 2, Nodes: 1, Terms: network.DemoTerms(), Program: []string{"unused"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.Close() })
	return filepath.Join(filepath.Dir(w.Party("XA").Nodes[0].Log), "hotlined.toml")
}

// Promise: check confirms that configuration, documents and keys fit together, and starts no node.
// A misspelt key ends with exit code 2 and the probable key.
func TestCheckNamesTheSlip(t *testing.T) {
	path := prepared(t)
	out, err := daemonCommand("check", "--config", path).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "fit together") || strings.Contains(string(out), "note:") {
		t.Fatalf("check: %v\n%s", err, out)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, from, to, want string }{
		{"unknown key", "listen =", "lisen =", "listen"},
		{"another node's name", "'XA-1'", "'XA-9'", "is in no directory"},
		{"a prompt and no terminal", "passphrase =", "passphrase = 'prompt' #", "there is no terminal to ask on"},
		{"another convention", "party =", fmt.Sprintf("convention = %q\nparty =", strings.Repeat("ab", 32)), "convention"},
	} {
		bad := filepath.Join(filepath.Dir(path), "bad.toml")
		if err := os.WriteFile(bad, []byte(strings.Replace(string(text), c.from, c.to, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := daemonCommand("check", "--config", bad)
		out, _ := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != exitUsage || !strings.Contains(string(out), c.want) {
			t.Errorf("%s: exit %d\n%s", c.name, cmd.ProcessState.ExitCode(), out)
		}
	}
}

// Promise: check names what works only with help from outside, and does not fail for it.
func TestCheckNamesOtherPortsAndLoneSyslog(t *testing.T) {
	path := prepared(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`(?m)^(listen_tcp|page) = .*`).ReplaceAll(text, nil)
	text = fmt.Appendf(nil, "listen_tcp = '127.0.0.1:1'\n%s\n[[page]]\nname = 'log'\nkind = 'syslog'\n"+
		"server = '127.0.0.1:2'\ntls = 'none'\n", text)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := daemonCommand("check", "--config", path).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "but listen_tcp is 127.0.0.1:1: forward") ||
		!strings.Contains(string(out), "no phone rings") {
		t.Errorf("check: %v\n%s", err, out)
	}
}

// Promise: restore accepts only one of its flags at a time, names the fault of a backup, and
// confirms only for a waiting node.
func TestRestoreNamesWhatIsWrong(t *testing.T) {
	path := prepared(t)
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "at least one of the flags"},
		{[]string{"--from", "x", "--confirm-without-peers"}, "none of the others can be"},
		{[]string{"--from", t.TempDir()}, "manifest"},
		{[]string{"--confirm-without-peers"}, "waits for peers"},
	} {
		cmd := daemonCommand(append([]string{"restore", "--config", path}, c.args...)...)
		out, _ := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != exitUsage || !strings.Contains(string(out), c.want) {
			t.Errorf("restore %v: exit %d\n%s", c.args, cmd.ProcessState.ExitCode(), out)
		}
	}
}

// Promise: version prints the protocol version.
func TestVersionNamesTheProtocol(t *testing.T) {
	out, err := daemonCommand("version").Output()
	if err != nil || !strings.Contains(string(out), "protocol 1") {
		t.Errorf("version: %v %s", err, out)
	}
}

// Promise: a running daemon serves its health and metrics on loopback, and stops cleanly on a
// signal.
func TestRunServesHealthAndStopsCleanly(t *testing.T) {
	path := prepared(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := l.Addr().String()
	_ = l.Close()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text = []byte(strings.Replace(string(text), "[metrics]\nlisten = ''", fmt.Sprintf("[metrics]\nlisten = '%s'", addr), 1))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := daemonCommand("run", "--config", path)
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	limit := time.AfterFunc(3*time.Minute, func() { _ = cmd.Process.Kill() })
	defer limit.Stop()
	lines := make(chan string, 1024)
	go func() {
		defer close(lines)
		for s := bufio.NewScanner(stderr); s.Scan(); {
			lines <- s.Text()
		}
	}()
	if first := <-lines; !strings.Contains(first, hotline.ThisBuild().Version) {
		t.Errorf("the log's first line lacks the version: %s", first)
	}
	for line := range lines {
		if strings.Contains(line, "this node leads its group") {
			break
		}
	}
	if body, code := get(t, "http://"+addr+"/healthz"); code != http.StatusOK {
		t.Errorf("healthz: %d %s", code, body)
	}
	wantNotReady(t, path, `"code": "line-down"`) // the other party was not started
	wantNotReady(t, path, `"oldest_release": "ef771d81"`)
	wantNotReady(t, path, "no recovery kit")
	metrics, _ := get(t, "http://"+addr+"/metrics")
	for _, want := range []string{`hotline_leader 1`, `hotline_ledger_entries [1-9]`, `hotline_build_info\{.*version="v`,
		`hotline_leader_changes_total 0`, `hotline_disk_sync_seconds_count [1-9]`, `hotline_commit_seconds_count [1-9]`,
		`process_open_fds [1-9]`, `go_goroutines [1-9]`} {
		if !regexp.MustCompile("(?m)^" + want).MatchString(metrics) {
			t.Errorf("the metrics lack %s:\n%s", want, metrics)
		}
	}
	if out, _ := daemonCommand("ready", "--config", path).Output(); strings.Contains(string(out), "going back") {
		t.Errorf("ready without an upgrade:\n%s", out)
	}
	wantWayBackAfterUpgrade(t, path)
	wantReloadAdvice(t, path, string(text))
	wantReloads(t, path)
	wantEditsKeptApart(t, path)
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	stopping := false
	for line := range lines {
		stopping = stopping || strings.Contains(line, "leadership is handed over")
	}
	if err := cmd.Wait(); err != nil || !stopping {
		t.Errorf("stopped with %v; told of it: %v", err, stopping)
	}
}

// wantReloadAdvice edits the file of a running node. Only a changed setting may ask for a reload.
func wantReloadAdvice(t *testing.T, path, text string) {
	t.Helper()
	writeFile(t, path, text+"\n# a remark\n")
	if out, _ := daemonCommand("ready", "--config", path).Output(); strings.Contains(string(out), "config-changed") {
		t.Errorf("ready after a new comment:\n%s", out)
	}
	writeFile(t, path, strings.Replace(text, "page = []", "", 1)+
		"\n[[page]]\nname = 'bell'\nkind = 'command'\nargv = ['/bin/true']\n")
	wantNotReady(t, path, `"code": "config-changed"`)
	for _, verb := range []string{"check", "test-page"} {
		out, err := daemonCommand(verb, "--config", path).CombinedOutput()
		if err != nil || !strings.Contains(string(out), "old settings and addresses: run hotlined reload") {
			t.Errorf("%s: %v\n%s", verb, err, out)
		}
	}
}

// Promise: test-page tries the heartbeat too, and fails with it.
func TestTestPageSendsAHeartbeat(t *testing.T) {
	monitor := httptest.NewServer(http.NotFoundHandler())
	defer monitor.Close()
	cfg := &config.Config{Heartbeat: config.Heartbeat{URL: monitor.URL},
		Pages: []config.Page{{Name: "bell", Kind: "command", Argv: []string{"/bin/true"}}}}
	var out strings.Builder
	if err := sendTestPages(t.Context(), &out, cfg, nil); err == nil || !strings.Contains(err.Error(), "1 of 2") ||
		!strings.Contains(out.String(), `heartbeat: FAILED: "the server answers 404`) {
		t.Errorf("%v\n%s", err, &out)
	}
}

func get(t *testing.T, url string) (string, int) {
	t.Helper()
	r, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b), r.StatusCode
}

// Promise: a process that must stop ends even if its log is blocked: a stalled disk may block both.
func TestProcessThatMustStopEnds(t *testing.T) {
	jam := &hotlinetest.JammedLog{Free: make(chan struct{})}
	// exitFatal may call exit twice here, since exit does not end the test
	codes := make(chan int, 2)
	var stopping sync.WaitGroup
	defer stopping.Wait()
	defer close(jam.Free)
	stopping.Go(func() { exitFatal(slog.New(jam), errors.New("stalled"), func(code int) { codes <- code }) })
	if code := <-codes; code != exitStopped {
		t.Errorf("ended with %d, want %d", code, exitStopped)
	}
}

// TestErrorsArePrintable: control characters in a name are escaped in an error, so they cannot move
// the terminal's cursor.
func TestErrorsArePrintable(t *testing.T) {
	out, err := daemonCommand("check", "--config", "a\x1b[2J\u202e\xff").CombinedOutput()
	if want := "a⟨U+001B⟩[2J⟨U+202E⟩⟨FF⟩"; err == nil || !strings.Contains(string(out), want) || strings.Count(string(out), "\n") != 1 {
		t.Errorf("%v, %q", err, out)
	}
}

func wantNotReady(t *testing.T, config, want string) {
	t.Helper()
	cmd := daemonCommand("ready", "--json", "--config", config)
	out, _ := cmd.Output()
	if cmd.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), want) {
		t.Errorf("ready: exit %d, want 1 and %s:\n%s", cmd.ProcessState.ExitCode(), want, out)
	}
}

// Promise: a node that does not run is a finding, not an error of usage.
func TestStoppedNodeIsNotReady(t *testing.T) {
	wantNotReady(t, prepared(t), `"code": "not-running"`)
}
