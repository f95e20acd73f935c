package browser_test

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// winePassphrase has letters that no single code page of Windows holds.
const winePassphrase = "clé пароль 1"

// wine runs the programs for Windows in the surroundings that .ci/wine makes.
type wine struct {
	*bed
	launcher string // runs a command where Wine is installed
	shared   string // the directory that both systems see
}

// Promise: officers and auditors work on Windows, with the packaged programs and against Linux
// nodes. Wine 10 gives Go no UDP socket, so every request here also takes the way over TCP.
func TestWine(t *testing.T) {
	w := &wine{launcher: os.Getenv("HOTLINE_WINE"), shared: os.TempDir()}
	if w.launcher == "" {
		t.Skip("run .ci/wine")
	}
	w.bed = newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3,
		Tune: func(c *config.Config) { c.ListenTCP = c.Listen }})
	// A server that stays keeps its helpers from holding the pipes of the first command.
	for _, args := range [][]string{{"mkdir", filepath.Join(w.shared, "home", ".wine")}, {"wineserver", "-p"}, {"wineboot", "-i"},
		{"wine", "reg", "add", `HKCR\.html`, "/d", "htmlfile", "/f"}} {
		if err := exec.Command(w.launcher, args...).Run(); err != nil {
			t.Fatalf("%v: %v", args, err)
		}
	}
	t.Cleanup(func() { _ = exec.Command(w.launcher, "wineserver", "-k").Run() })
	w.moveIn(t, "XA-O1")
	w.moveIn(t, "XB-L1")
	t.Run("Desk", w.desk)
	t.Run("Agent", w.agent)
	t.Run("Watch", w.watch)
	t.Run("Files", w.files)
	t.Run("Audit", w.audit)
	t.Run("NoNode", w.noNode)
}

// dos returns the name that Wine has for a path.
func dos(path string) string { return "Z:" + strings.ReplaceAll(path, "/", `\`) }

// home returns an officer's home directory on Windows.
func (w *wine) home(officer string) string {
	return filepath.Join(w.shared, "Дежурный "+officer)
}

// moveIn copies an officer's home directory, and has the officer choose a passphrase there.
func (w *wine) moveIn(t *testing.T, officer string) {
	home := w.home(officer)
	if err := os.CopyFS(home, os.DirFS(w.officer(officer).Home)); err != nil {
		t.Fatal(err)
	}
	c := w.open(t, officer, "key", "passphrase", dos(home+"/"+officer+".key"), "-o", dos(home+"/own.key"), "--kdf", "testnet")
	c.answer("passphrase", network.Passphrase+"\r")
	c.answer("new passphrase", winePassphrase+"\r")
	c.answer("the same again", winePassphrase+"\r")
	c.end(0)
	wantPrivate(t, home+"/own.key")
	profile := regexp.MustCompile(`(?m)^(key|passphrase) = .*\n`).ReplaceAllString(contentOf(t, home+"/profile.toml"), "")
	profile = strings.ReplaceAll("key = 'own.key'\npassphrase = 'prompt'\n"+profile, "\n", "\r\n")
	if err := os.WriteFile(home+"/profile.toml", []byte(profile), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Promise: with a typed passphrase, one officer warns at the desk and another acknowledges. The
// console hands its entry to the browser and to no other user, and Ctrl-C removes it.
func (w *wine) desk(t *testing.T) {
	for _, officer := range []string{"XA-O1", "XB-L1"} {
		c := w.open(t, officer, "console")
		c.answer("passphrase", "a wrong one\r")
		c.answer("passphrase", winePassphrase+"\r")
		c.see("in your browser")
		entry := filepath.Join(w.home(officer), "console.html")
		wantPrivate(t, entry)
		poll(t, "the browser gets "+entry, func() bool {
			opened, _ := os.ReadFile(filepath.Join(w.shared, "opened"))
			text, _ := url.PathUnescape(string(opened))
			return strings.Contains(text, officer+"/console.html")
		})
		w.entries[officer] = entry
		defer func() {
			if t.Failed() {
				return
			}
			c.answer("", "\x03")
			c.end(0)
			if _, err := os.Stat(entry); err == nil {
				t.Errorf("%s is still there", entry)
			}
		}()
	}
	warnWithoutHit(&attempt{T: t, bed: w.bed})
}

// Promise: a passphrase opens the key for a sitting, which hotline lock ends.
func (w *wine) agent(t *testing.T) {
	for range 2 {
		w.unlock(t, "XA-O1")
		w.run(t, 0, "hotline", "--home", dos(w.home("XA-O1")), "search", "100.30.0.7") // without a terminal
		w.lock(t, "XA-O1")
	}
}

// lock ends a sitting.
func (w *wine) lock(t *testing.T, officer string) {
	t.Helper()
	out := w.run(t, 0, "hotline", "--home", dos(w.home(officer)), "lock", "--json")
	if !strings.Contains(out, `"was_open": true`) {
		t.Errorf("lock: %s", out)
	}
	poll(t, "the agent ends", func() bool {
		_, err := os.Stat(w.home(officer) + "/agent/key")
		return err != nil
	})
}

// unlock begins a sitting.
func (w *wine) unlock(t *testing.T, officer string) {
	t.Helper()
	c := w.open(t, officer, "inbox")
	c.answer("passphrase", winePassphrase+"\r")
	c.end(0)
	if shown := c.text(); strings.Contains(shown, "noagent") || strings.Contains(shown, "пароль") {
		t.Errorf("the console shows %s", shown)
	}
}

// Promise: the watch shows an alarm, takes single keys, and ends without one more.
func (w *wine) watch(t *testing.T) {
	c := w.open(t, "XB-L1", "watch")
	c.answer("passphrase", winePassphrase+"\r")
	c.answer("Nothing waits", "\x1a") // Ctrl-Z must not end the keyboard
	w.flash(t, "Rings on Windows.")
	c.answer("a acknowledge", "a")
	c.answer("I, XB-L1, have the text", "\r")
	c.answer("Done:", "q")
	c.answer("rings no more", "\r")
	c.end(0)
	w.lock(t, "XB-L1")
}

// Promise: a file whose name Windows refuses is saved under another, for the officer alone.
func (w *wine) files(t *testing.T) {
	w.unlock(t, "XB-L1")
	defer w.lock(t, "XB-L1")
	dir := t.TempDir()
	file := filepath.Join(dir, `con.a:b?"c".`)
	if err := os.WriteFile(file, []byte("a sample"), 0o600); err != nil {
		t.Fatal(err)
	}
	alert := w.draftWarning("With a file.")
	w.hotline("XA-R1", "release", alert, "--yes")
	evidence := w.hotline("XA-O1", "send", "evidence", alert, "--attached", file, "--text", "A sample.",
		"--obtained", "sensors", "--releaser", "XA-R1")
	w.hotline("XA-R1", "release", evidence, "--yes")
	w.holds(w.Party("XB"), evidence)
	w.run(t, 0, "hotline", "--home", dos(w.home("XB-L1")), "file", "save", evidence, dos(dir), "--wait")
	saved, _ := filepath.Glob(filepath.Join(dir, evidence[:8]+"*"))
	if len(saved) != 1 || contentOf(t, saved[0]) != "a sample" {
		t.Fatalf("saved: %q", saved)
	}
	wantPrivate(t, saved[0])
}

// Promise: exports and reports are private, and a dossier is the same on Windows and on Linux.
func (w *wine) audit(t *testing.T) {
	w.moveIn(t, "XB-A1")
	w.unlock(t, "XB-A1")
	defer w.lock(t, "XB-A1")
	dir, id := t.TempDir(), w.Documents.Convention().ID.String()
	draft := w.draftWarning("For the dossier.")
	w.hotline("XA-R1", "release", draft, "--yes")
	w.holds(w.Party("XB"), draft)
	w.run(t, 0, "hotline", "--home", dos(w.home("XB-A1")), "export", dos(dir+"/XB"))
	w.output("XA-A1", "export", dir+"/XA")
	w.run(t, 0, "hotline-audit", "report", "--convention", id, "--html", dos(dir+"/audit.html"), dos(dir+"/XA"), dos(dir+"/XB"))
	w.run(t, 0, "hotline-audit", "dossier", draft, "--convention", id, "--out", dos(dir+"/case"), dos(dir+"/XA"), dos(dir+"/XB"))
	wantPrivate(t, dir+"/XB")
	wantPrivate(t, dir+"/audit.html")
	wantPrivate(t, dir+"/case")
	out, err := exec.Command("go", "run", "example.org/hotline/cmd/hotline-audit", "dossier", "--check", dir+"/case", "--convention", id).CombinedOutput()
	for _, text := range []string{string(out), w.run(t, 0, "hotline-audit", "dossier", "--check", dos(dir+"/case"), "--convention", id)} {
		if err != nil || !strings.Contains(text, "is whole") || strings.Contains(text, "NOT VERIFIED") {
			t.Errorf("check of the dossier: %v\n%s", err, text)
		}
	}
}

// Promise: a node that is down is named in the same words as on Linux.
func (w *wine) noNode(t *testing.T) {
	w.unlock(t, "XB-L1")
	defer w.lock(t, "XB-L1")
	if err := w.Party("XB").Nodes[0].Stop(); err != nil {
		t.Fatal(err)
	}
	if out := w.run(t, 3, "hotline", "--home", dos(w.home("XB-L1")), "status"); !strings.Contains(out, "the port is closed") {
		t.Error(out)
	}
}

func (w *wine) command(t *testing.T, program string, args ...string) *exec.Cmd {
	return exec.CommandContext(t.Context(), w.launcher,
		append([]string{"wine", dos(filepath.Join(w.shared, "Program Files", program+".exe"))}, args...)...)
}

// run runs a program without a terminal, checks its exit code, and returns its output.
func (w *wine) run(t *testing.T, exit int, program string, args ...string) string {
	t.Helper()
	cmd := w.command(t, program, args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit {
		t.Fatalf("%s %q: %v, want exit code %d\n%s", program, args, err, exit, out)
	}
	return string(out)
}

// wineConsole is a console of Windows, which Wine draws on a terminal.
type wineConsole struct {
	t      *testing.T
	cmd    *exec.Cmd
	typist *os.File
	mu     sync.Mutex
	shown  []byte // since the last answer
}

// open starts a command of an officer in a console.
func (w *wine) open(t *testing.T, officer string, args ...string) *wineConsole {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	typist, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	check(err)
	t.Cleanup(func() { _ = typist.Close() })
	n, err := unix.IoctlGetInt(int(typist.Fd()), unix.TIOCGPTN)
	check(err)
	check(unix.IoctlSetPointerInt(int(typist.Fd()), unix.TIOCSPTLCK, 0))
	tty, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|syscall.O_NOCTTY, 0)
	check(err)
	defer tty.Close()
	check(unix.IoctlSetWinsize(int(tty.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 40, Col: 120}))
	c := &wineConsole{t: t, typist: typist, cmd: w.command(t, "hotline", append([]string{"--home", dos(w.home(officer))}, args...)...)}
	c.cmd.Stdin, c.cmd.Stdout, c.cmd.Stderr = tty, tty, tty
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	check(c.cmd.Start())
	go func() { // ends when the terminal is closed
		for b := make([]byte, 4096); ; {
			n, err := typist.Read(b)
			if err != nil {
				return
			}
			c.mu.Lock()
			c.shown = append(c.shown, b[:n]...)
			c.mu.Unlock()
		}
	}()
	return c
}

// spacing matches spaces, and the escape sequences that Wine may draw in their place.
var spacing = regexp.MustCompile(`\x1b\[[0-9;?]*[A-Za-z]|\s`)

func (c *wineConsole) text() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return spacing.ReplaceAllString(string(c.shown), "")
}

// see waits until the console shows a text.
func (c *wineConsole) see(text string) {
	c.t.Helper()
	defer func() {
		if c.t.Failed() {
			shown := c.text()
			c.t.Logf("the console shows %q", shown[max(0, len(shown)-2000):])
		}
	}()
	poll(c.t, "the console shows "+text, func() bool { return strings.Contains(c.text(), spacing.ReplaceAllString(text, "")) })
}

// answer types keys once the console shows a text.
func (c *wineConsole) answer(text, keys string) {
	c.t.Helper()
	c.see(text)
	poll(c.t, "Wine takes over the keyboard, at the program's first read", func() bool {
		state, err := unix.IoctlGetTermios(int(c.typist.Fd()), unix.TCGETS)
		return err == nil && state.Lflag&unix.ICANON == 0
	})
	c.mu.Lock()
	c.shown = nil
	c.mu.Unlock()
	if _, err := c.typist.WriteString(keys); err != nil {
		c.t.Fatal(err)
	}
}

// end waits for the end of the command, and checks its exit code.
func (c *wineConsole) end(exit int) {
	c.t.Helper()
	defer time.AfterFunc(winePatience, func() { _ = c.cmd.Process.Kill() }).Stop()
	if err := c.cmd.Wait(); c.cmd.ProcessState.ExitCode() != exit {
		c.t.Fatalf("%q: %v, want exit code %d; the console shows %q", c.cmd.Args, err, exit, c.text())
	}
}

const winePatience = 2 * time.Minute

func poll(t *testing.T, what string, done func() bool) {
	t.Helper()
	for limit := time.Now().Add(winePatience); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

// wantPrivate fails the test if others may use a file or directory. Wine turns its ACL into a mode.
func wantPrivate(t *testing.T, path string) {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if mode := info.Mode() & fs.ModePerm; mode&0o007 != 0 {
		t.Errorf("%s has mode %v", path, mode)
	}
}

func contentOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
