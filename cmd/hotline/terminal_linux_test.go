package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// terminalSession is an officer at a terminal of 80 columns and 24 lines.
type terminalSession struct {
	t       *testing.T
	program string
	home    string
	typist  *os.File
	tty     *os.File
	shown   chan string // read from the terminal
	screen  string      // shown since the last answer
	keys    int         // typed since the last count
}

// newTerminalSession gives an officer a terminal. Their key asks for its passphrase there.
func newTerminalSession(t *testing.T, program string, o *network.Officer) *terminalSession {
	t.Helper()
	profile := filepath.Join(o.Home, "profile.toml")
	text, err := os.ReadFile(profile)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`(?m)^passphrase = .*$`).ReplaceAll(text, []byte(`passphrase = "prompt"`))
	if err := os.WriteFile(profile, text, 0o600); err != nil {
		t.Fatal(err)
	}
	s := &terminalSession{t: t, program: program, home: o.Home, shown: make(chan string, 1024)}
	s.typist, s.tty = openTerminal(t)
	if err := unix.IoctlSetWinsize(int(s.tty.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 80}); err != nil {
		t.Fatal(err)
	}
	go func() { // ends when the terminal is closed
		for b := make([]byte, 4096); ; {
			n, err := s.typist.Read(b)
			if err != nil {
				return
			}
			s.shown <- string(b[:n])
		}
	}()
	t.Cleanup(func() {
		if out, err := exec.Command(program, "--home", o.Home, "lock").CombinedOutput(); err != nil {
			t.Errorf("lock: %v, %s", err, out)
		}
	})
	return s
}

// start runs a command at the terminal. The result waits for its end.
func (s *terminalSession) start(args ...string) (end func()) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*patience)
	cmd := exec.CommandContext(ctx, s.program, append([]string{"--home", s.home}, args...)...)
	cmd.Env = append(os.Environ(), "NO_COLOR=1", "HOTLINE_LANG=en", "TZ=UTC")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.tty, s.tty, s.tty
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	return func() {
		s.t.Helper()
		defer cancel()
		if err := cmd.Wait(); err != nil {
			s.t.Fatalf("hotline %s: %v after %q", strings.Join(args, " "), err, s.screen)
		}
	}
}

// see waits until the terminal shows a text.
func (s *terminalSession) see(text string) {
	s.t.Helper()
	limit := time.After(patience)
	for !strings.Contains(s.screen, text) {
		select {
		case more := <-s.shown:
			s.screen += more
		case <-limit:
			s.t.Fatalf("no %q in %q", text, s.screen)
		}
	}
}

// press types keys once the terminal shows a text.
func (s *terminalSession) press(text, keys string) {
	s.t.Helper()
	s.see(text)
	s.screen = ""
	s.keys += len(keys)
	if _, err := s.typist.WriteString(keys); err != nil {
		s.t.Fatal(err)
	}
}

// Promise: officers who read only their terminal adopt, judge, warn, acknowledge and hand over.
// They type the passphrase once, and no id; from the ring to the acknowledgement they type at most
// five keys.
func TestOfficersAtTheirTerminals(t *testing.T) {
	long.Test(t, "a network of processes")
	terms, _ := hotline.Profile("crisis")
	dir := t.TempDir()
	net, err := network.New(network.Options{Dir: filepath.Join(dir, "net"), Parties: 2, Nodes: 1,
		Terms: terms, Program: []string{os.Args[0], "node"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := net.Close(); err != nil {
			t.Error(err)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	if err := net.Start(ctx); err != nil {
		t.Fatal(err)
	}
	if err := net.Ready(ctx); err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "hotline") // by this name the test program is the command
	if err := os.Symlink(os.Args[0], program); err != nil {
		t.Fatal(err)
	}
	xa, xb := net.Party("XA"), net.Party("XB")

	liaison := newTerminalSession(t, program, xb.Officer("L1"))
	watching := liaison.start("watch")
	liaison.press("passphrase: ", network.Passphrase+"\n")
	liaison.see("Nothing waits for an acknowledgement.")

	operator := newTerminalSession(t, program, xa.Officer("O1"))
	releaser := newTerminalSession(t, program, xa.Officer("R1"))
	must(t, unix.IoctlSetWinsize(int(releaser.tty.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 60, Col: 80}))
	end := releaser.start("watch")
	releaser.press("passphrase: ", network.Passphrase+"\n")
	releaser.see("Nothing waits")
	warn(operator)
	releaser.see("\a")
	releaser.press("A draft waits for your signature", "r")
	releaser.see("Look at port 502.")
	releaser.press("Enter signs and sends", "\r")
	releaser.press("is released.", "q")
	releaser.press("rings no more", "\r")
	end()

	liaison.see("Look at port 502.")
	liaison.keys = 0
	liaison.press("a acknowledge", "a")
	liaison.press("I, XB-L1, have the alert", "\r")
	liaison.see("Done: ")
	if liaison.keys > 5 {
		t.Errorf("%d keys from the ring to the acknowledgement", liaison.keys)
	}
	liaison.press("Nothing waits", "?")
	liaison.press("Esc closes", "\x1b")

	// After each lock the watch still rings. The next signature takes the passphrase.
	for _, text := range []string{"Once more.", "And again."} {
		for home, args := range map[string][]string{liaison.home: {"lock"},
			operator.home: {"send", "text", "--to", "XB", "--text", text}} {
			if out, err := exec.Command(program, append([]string{"--home", home}, args...)...).CombinedOutput(); err != nil {
				t.Fatalf("%v: %v, %s", args, err, out)
			}
		}
		liaison.press(text, "a")
		liaison.press("I, XB-L1, have the text", "\r")
		liaison.press("Passphrase of XB-L1", network.Passphrase+"\r")
		liaison.see("Done: ")
	}
	liaison.press("Nothing waits", "q")
	liaison.press("rings no more", "\r")
	watching()

	end = liaison.start("send", "handover")
	liaison.press("passphrase: ", network.Passphrase+"\n") // a new sitting
	liaison.press("Who releases it?", "XB-L2\n")
	liaison.press("> ", "Quiet since the alert.\n")
	liaison.press("sign this handover as XB-L1, as a draft for", "y\n")
	liaison.see("waits for XB-L2")
	end()

	suspend(newTerminalSession(t, program, xa.Officer("A1")))
}

// suspend is asked before it bars a key, and not with --yes.
func suspend(s *terminalSession) {
	s.t.Helper()
	end := s.start("officer", "suspend", "XA-L2")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("Suspend the key? [y/N]", "y\n")
	s.see("The key of XA-L2 is suspended.")
	end()
	s.screen = ""
	end = s.start("officer", "suspend", "XA-L2", "--yes")
	s.see("The key of XA-L2 is suspended.")
	end()
}

// warn adopts a local observation, judges the case and drafts the alert.
func warn(s *terminalSession) {
	s.t.Helper()
	end := s.start("adopt")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("How urgent is it?", "1\n")
	s.press("Your words", "Scans of controllers\n")
	s.press("[y/N]", "y\n")
	s.see("is entry")
	end()
	for line, want := range map[string]string{"assess ": "\tdetection XA", "assess --verdict=": "notifiable",
		"send alert --releaser=": "XA-R1", "send text --to=": "XB"} {
		words := append([]string{"--home", s.home, "__complete"}, strings.Split(line, " ")...)
		if out, err := exec.Command(s.program, words...).Output(); err != nil || !strings.Contains(string(out), want) {
			s.t.Errorf("the shell completes %q with %q, %v", line, out, err)
		}
	}
	end = s.start("assess") // the key is open: no passphrase
	s.press("[1] > ", "\n")
	for _, answer := range []string{"y", "y", "n", "n"} {
		s.press("[y/n] ", answer+"\n")
	}
	s.press("[notifiable] > ", "\n")
	s.press("[XB] > ", "\n")
	s.press("What happened?", "1\n")
	s.press("What kind of event is it?", "4\n")
	s.press("What part does your territory have in it?", "1\n")
	s.press("Is it still going on?", "1\n")
	s.press("Words for the parties to be told", "\n")
	s.press("[y/N]", "y\n")
	s.see("is entry")
	end()
	end = s.start("send")
	s.press("What do you want to write?", "alert\n")
	s.press("[1] > ", "\n")
	s.press("Who releases it?", "\n")
	s.press("Your words", "Hosts of ours write to controllers. Look at port 502.\n")
	s.press("[y/N]", "y\n")
	s.see("waits for XA-R1")
	end()
}

// Promise: at a terminal, warn asks only what it cannot know and signs nothing before its one
// review. An alert to a party that no assessment names, or without a releaser, asks first.
func TestWarnAtATerminal(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	xa := startParties(t, 3).Party("XA")
	program := filepath.Join(t.TempDir(), "hotline")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, xa.Officer("O1"))
	end := s.start("warn")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("What did you see?", "203.0.113[.]60:443 <-> 198.51.100.77:4711\n\n")
	s.see("2  198.51.100.77 -> 203.0.113.60")
	s.press("> ", "2\n")
	s.see("No party has sent us its list of networks")
	s.press("Which parties do you warn?", "XB\n")
	s.press("Do the targets that no party lists", "y\n")
	s.press("How urgent is it?", "1\n")
	for range 4 {
		s.press("[y/n] ", "y\n")
	}
	s.press("What happened?", "1\n")
	s.press("What kind of event is it?", "4\n")
	s.press("What part does your territory have in it?", "1\n")
	s.press("Is it still going on?", "1\n")
	s.press("Your words to the other side", "Look at your portal.\n")
	s.see("If no warning is released by about")
	s.press("[y/N/+]", "+\n")
	s.see("Readers, releaser and references")
	if _, menu, _ := strings.Cut(s.screen, "What do you want to change"); strings.Count(menu, "\n") > 14 {
		t.Errorf("the menu is too long:%s", menu)
	}
	s.press("> ", "target write.topic-advice\n")
	s.see("What do you advise the reader to do?")
	s.press("> ", "\n")
	s.see("Do the targets that no party lists")
	s.press("[yes] > ", "\n")
	s.press("[y/N/+]", "y\n")
	s.see("Call XA-R1 now")
	id := regexp.MustCompile(`detection +([0-9a-f]{12})`).FindStringSubmatch(s.screen)[1]
	end()

	end = s.start("send", "alert", id, "--to", "XC", "--releaser", "XA-R1", "--text", "You too.")
	s.see("No assessment of this case names XC.")
	s.press("[y/N]", "y\n")
	s.see("waits for XA-R1")
	end()

	s = newTerminalSession(t, program, xa.Officer("R1"))
	end = s.start("release")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("[1] > ", "\n")
	s.press("Sign and send all these warnings as XA-R1?", "y\n")
	s.see("on its way to XB")
	s.see("on its way to XC")
	end()
	end = s.start("send", "alert", id, "--text", "Once more.")
	s.see("You send this alone")
	s.press("[y/N]", "y\n") // the same review says that it repeats the alert before
	s.see("on its way to XB")
	end()
}

// Promise: at a terminal, warn asks which end is the attacker's, and goes on with a request if we
// are the victim.
func TestWarnLeadsToARequest(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	o := startParties(t, 2).Party("XA").Officer("O1")
	settings := filepath.Join(o.Home, "profile.toml")
	text, err := os.ReadFile(settings)
	must(t, err)
	must(t, os.WriteFile(settings, append([]byte("prefixes = ['198.51.100.0/24']\n"),
		regexp.MustCompile(`(?m)^prefixes.*`).ReplaceAll(text, nil)...), 0o600))
	program := filepath.Join(t.TempDir(), "hotline")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, o)
	end := s.start("warn", "--observation", "198.51.100.23:50731 -> 203.0.113.88:443", "--indicator", "203.0.113.88")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("1  203.0.113.88 is the attacker’s control server", "1\n")
	s.press("1  We are attacked", "1\n")
	s.press("To which party?", "\n")
	s.press("Who releases it?", "1\n")
	s.see("Please stop the traffic.")
	s.see("203.0.113.88:443 → 198.51.100.23:50731")
	s.press("[y/N]", "y\n")
	s.see("waits for XA-R1")
	end()
	s.start("lock")()
}

// Promise: without a sitting, a watch asks for the passphrase before each act, and still rings.
func TestWatchWithoutASittingAsksEachTime(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	w := startParties(t, 2)
	o := w.Party("XB").Officer("L1")
	settings := filepath.Join(o.Home, "profile.toml")
	text, err := os.ReadFile(settings)
	must(t, err)
	must(t, os.WriteFile(settings, append([]byte("sitting = '0s'\n"), text...), 0o600))
	program := filepath.Join(t.TempDir(), "hotline")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, o)
	end := s.start("watch")
	s.press("passphrase: ", network.Passphrase+"\n")
	for _, text := range []string{"The first.", "The second."} {
		send := exec.Command(program, "--home", w.Party("XA").Officer("L1").Home, "send", "text", "--to", "XB", "--text", text)
		if out, err := send.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		s.press(text, "a")
		s.press("I, XB-L1, have the text", "\r")
		s.press("Passphrase of XB-L1", network.Passphrase+"\r")
		s.see("Done: ")
	}
	s.press("Nothing waits", "q")
	s.press("rings no more", "\r")
	end()
}

// Promise: at a terminal the officer picks the fields of an unknown format once, and sees the rows
// of a detection before it is signed.
func TestFieldsAreAssignedAtATerminal(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	xa := startParties(t, 3).Party("XA")
	program := filepath.Join(t.TempDir(), "hotline")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, xa.Officer("O1"))
	end := s.start("detect", "--observation", "near=203.0.113.9 far=198.51.100.7")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("2  far = 198.51.100.7", "2\n")
	s.press("Target (victim)", "1\n")
	s.see("→ 203.0.113.9")
	s.press("[y/N]", "y\n")
	end()

	end = s.start("detect", "--key", "7", "--observation", "near=203.0.113.10 far=198.51.100.8")
	s.press("1  As last time", "1\n")
	s.see("→ 203.0.113.10")
	s.press("[y/N]", "y\n")
	end()

	// A likely reading takes one answer, and a day that was not understood is asked for.
	end = s.start("detect", "--observation", "[14032025 09:26:53Z] local_end=203.0.113.11 remote_end=198.51.100.9")
	s.press("1  198.51.100.9 -> 203.0.113.11", "1\n")
	s.press("which day is 14032025", "2025-03-14\n")
	s.see("2025-03-14")
	s.press("[y/N]", "y\n")
	end()
	s.start("lock")()
}

// Promise: at a terminal, the officer decides about each address of a mail, and chooses its links.
func TestPhishingMailAtATerminal(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	const mail = "Received: from mx.example ([203.0.113.25]) by relay.example; Sat, 14 Mar 2020 09:26:53 +0000\n" +
		"From: bank@bank.example\n\nWe have seen a login from 203.0.113.44 at 2020-03-14 08:00 UTC.\n" +
		"Confirm at https://shared.example/bank\n"
	xa := startParties(t, 2).Party("XA")
	program := filepath.Join(t.TempDir(), "hotline")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, xa.Officer("O1"))
	end := s.start("inquire", "--to", "XB", "--question", "Yours?", "--releaser", "XA-R1", "--observation", mail)
	s.press("passphrase: ", network.Passphrase+"\n")
	s.see("1  Source (attacker): 203.0.113.25")
	s.press("3  Drop", "1\n")
	s.see("1  Source (attacker): 203.0.113.44")
	s.press("3  Drop", "3\n")
	s.press("3  shared.example", "2\n")
	s.press("2  shared.example", "1\n")
	end()
	s.start("lock")()
	drafts, err := openSession(t, xa.Officer("R1")).Reader().Drafts(t.Context())
	if err != nil || len(drafts) != 1 {
		t.Fatalf("drafts: %v, %v", drafts, err)
	}
	asked := drafts[0].Body.(*hotline.Inquiry)
	rows := hotline.TrafficOf(asked).Rows
	if len(rows) != 1 || rows[0].Source != "203.0.113.25" || asked.Indicators[0] != "https://shared.example/bank" {
		t.Errorf("the request has %v and %q", rows, asked.Indicators)
	}
}

// Promise: at a terminal, nothing is disclosed before the officer has seen the author and the
// label.
func TestDisclosureAsksAtATerminal(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	o := startParties(t, 3).Party("XA").Officer("O1")
	st, _, err := o.Say(t.Context(), network.Letter{Kind: hotline.KindText, Precedence: hotline.Routine,
		TLP: hotline.TLPRed, To: []hotline.Party{"XB"}, Body: &hotline.Note{Text: "Secret."}})
	must(t, err)
	program, file := filepath.Join(t.TempDir(), "hotline"), filepath.Join(t.TempDir(), "shown.json")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, o)
	end := s.start("show", st.ID.String(), "--disclose", file)
	s.press("passphrase: ", network.Passphrase+"\n")
	s.see("XA wrote this under TLP:RED")
	s.see("[y/N]")
	if _, err := os.Stat(file); err == nil {
		t.Error("the file was written before the answer")
	}
	s.press("[y/N]", "y\n")
	end()
	_, err = os.Stat(file)
	must(t, err)
}

// Promise: the officer who hands over at a terminal sees what is open, even if nothing is asked.
func TestHandoverAtATerminalListsWhatIsOpen(t *testing.T) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	party := startParties(t, 2).Party("XA")
	_, _, err := party.Officer("O1").Say(t.Context(), network.Letter{Kind: hotline.KindDetection,
		Precedence: hotline.Flash, Detected: hotline.Time(time.Now().UnixMilli()),
		Body: &hotline.Detection{Text: "The pumps get false commands."}})
	must(t, err)
	program := filepath.Join(t.TempDir(), "hotline")
	must(t, os.Symlink(os.Args[0], program))
	s := newTerminalSession(t, program, party.Officer("L1"))
	end := s.start("send", "handover", "--releaser", "XA-L2", "--text", "All is quiet.")
	s.press("passphrase: ", network.Passphrase+"\n")
	s.see("FLASH")
	end()
}
