package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// twoConventions starts the networks "first" and "second" in a new working directory. The second
// has the short name nuclear. XA's authority serves both from the default home.
func twoConventions(t *testing.T) (home string) { return twoConventionsOf(t, 3) }

// twoConventionsOf is twoConventions with a number of parties in the first. The second has three.
func twoConventionsOf(t *testing.T, parties int) (home string) {
	quick.Omit(t, "two networks of real groups")
	top := t.TempDir()
	t.Chdir(top)
	start := func(dir, instrument string, parties int) string {
		s := &scene{instrument: instrument}
		t.Cleanup(func() { must(t, s.close()) })
		must(t, s.start(t, network.Options{Dir: filepath.Join(top, dir), Parties: parties, Nodes: 1, Terms: patientTerms(),
			Suite: hotline.Suite2}))
		return s.net.Parties[0].Officer("A1").Home
	}
	home = start("first", "", parties)
	must(t, os.Symlink(start("second", "nuclear", 3), filepath.Join(home, "nuclear")))
	t.Setenv("HOTLINE_HOME", home)
	t.Setenv(cli.LanguageVariable, "")
	return home
}

// typeLine runs a command line that begins with "hotline".
func typeLine(line string) (stdout, stderr string, exitCode int) {
	var out, complaints stream
	a := cli.NewApp(strings.NewReader(""), &out, &complaints)
	exitCode = execute(a, newRootCmdOf(a), strings.Fields(line)[1:])
	return out.String(), complaints.String(), exitCode
}

// textsOfPage returns what a node of the convention nuclear sends for an event: the summary, and
// the sentence in each language.
func textsOfPage(t *testing.T, event page.Event) []string {
	file := filepath.Join(t.TempDir(), "page")
	cfg := &config.Config{Instrument: "nuclear",
		Pages: []config.Page{{Name: "sms", Kind: "command", Argv: []string{"/bin/sh", "-c", `cat >"$0"`, file}}}}
	n := page.Notice{Key: "key", Event: event, Party: "XA", Status: hotline.Actual, Precedence: hotline.Routine}
	for _, l := range codebook.Languages {
		name := "XA-" + strings.ToUpper(string(l))
		n.Targets = append(n.Targets, name)
		cfg.Officers = append(cfg.Officers,
			config.Officer{Name: name, Language: string(l), Addresses: map[string]string{"sms": name}})
	}
	pager, err := page.Open(cfg)
	must(t, err)
	defer pager.Close()
	must(t, pager.Try(t.Context(), n, "sms").Err)
	var sent struct {
		Summary    string
		Recipients []struct{ Text string }
	}
	raw, err := os.ReadFile(file)
	must(t, err)
	must(t, json.Unmarshal(raw, &sent))
	texts := []string{sent.Summary}
	for _, r := range sent.Recipients {
		texts = append(texts, r.Text)
	}
	if len(texts) != 1+len(codebook.Languages) {
		t.Fatalf("the page lacks a language: %s", raw)
	}
	return texts
}

// Promise: with two conventions, the command in each kind of page leads to the page's cause, in
// every language. The same command without the name says which convention it has left out.
func TestCommandOfAPageLeadsToItsCause(t *testing.T) {
	twoConventions(t)
	const sign = "hotline convention sign draft.toml --before second/XA/public --passphrase file:second/passphrase --key "
	for _, line := range []string{
		"hotline --instrument nuclear officer suspend XA-L2 --yes",
		"hotline party init XA --dir new --kdf testnet --passphrase file:second/passphrase",
		"hotline convention new --amends second/XA/public --party XA=new/root.pub --signers XB,XC --overlap 0s " +
			"--valid-from " + time.Now().UTC().Format(time.RFC3339) + " -o draft.toml",
		sign + "new/root.key", sign + "second/XB/root.key", sign + "second/XC/root.key",
		"hotline --instrument nuclear documents import convention-2.cbor",
	} {
		if out, complaints, code := typeLine(line); code != exitOK {
			t.Fatalf("%s: exit code %d\n%s%s", line, code, out, complaints)
		}
	}
	causes := map[page.Event]string{page.NotReady: "(key-suspended): nuclear", page.Suspended: "the key of XA-L2",
		"amendment": "version 2", "root-key-replaced": "(root-key-replaced)"}

	command := regexp.MustCompile(`\bhotline (--instrument \S+ )?[a-z]+`)
	english := codebook.Open(codebook.English)
	for _, key := range english.Keys() {
		name, isPage := strings.CutPrefix(string(key), "page.")
		if !isPage || !command.MatchString(english.Text(key, "command", "hotline ready")) {
			continue
		}
		cause, known := causes[page.Event(name)]
		if !known {
			t.Fatalf("the page %s names a command: give it a cause in this test", name)
		}
		delete(causes, page.Event(name))
		var lines []string
		for _, text := range textsOfPage(t, page.Event(name)) {
			lines = append(lines, command.FindString(text))
		}
		if lines = slices.Compact(lines); len(lines) != 1 || lines[0] == "" {
			t.Fatalf("the page %s names the commands %q", name, lines)
		}
		if out, complaints, _ := typeLine(lines[0]); !strings.Contains(out, cause) {
			t.Errorf("%s does not show %q:\n%s%s", lines[0], cause, out, complaints)
		}
		unnamed := strings.Replace(lines[0], "--instrument nuclear ", "", 1)
		if out, complaints, _ := typeLine(unnamed); strings.Contains(out, cause) || !strings.Contains(out+complaints, "nuclear") {
			t.Errorf("%s shows %q, or does not name the other convention:\n%s%s", unnamed, cause, out, complaints)
		}
	}
	if len(causes) > 0 {
		t.Errorf("no page names a command for %v", causes)
	}
}

// Promise: in a home with two conventions, an overview first says which one it covers, and how to
// see the other. JSON has no such text, and a name that no folder has chooses none.
func TestOverviewNamesTheOtherConvention(t *testing.T) {
	home := twoConventions(t)
	nuclear := filepath.Join(home, "nuclear")
	for line, other := range map[string]string{"hotline status": nuclear, "hotline ready": nuclear,
		"hotline --home " + nuclear + " status": home, "hotline --instrument nuclear ready": home} {
		out, _, code := typeLine(line)
		if lines := strings.Split(out, "\n"); len(lines) < 3 || !strings.HasSuffix(lines[1], "--home "+other) {
			t.Errorf("%s does not begin with the way to the other convention:\n%s", line, out)
		}
		out, complaints, codeOfJSON := typeLine(line + " --json")
		if !json.Valid([]byte(out)) || strings.Contains(out+complaints, "--home") || code != codeOfJSON {
			t.Errorf("%s --json: exit code %d, and %d without --json:\n%s%s", line, codeOfJSON, code, out, complaints)
		}
	}
	out, _, _ := typeLine("hotline --instrument nuclear ready")
	if !regexp.MustCompile(`(?m)^XA .* in nuclear`).MatchString(out) {
		t.Errorf("the verdict names no convention:\n%s", out)
	}
	ours, theirs := "run hotline --instrument nuclear contacts send", "run hotline contacts send"
	if strings.Count(out, ours) != 1 || strings.Count(out, theirs) != 1 {
		t.Errorf("our own command must have the name, and that for other parties must not:\n%s", out)
	}
	if out, _, code := typeLine("hotline --instrument space ready"); code != exitUsage || out != "" {
		t.Errorf("an unknown name: exit code %d\n%s", code, out)
	}
	if out, _, _ := typeLine("hotline --home first/XA/XA-T1 status"); out == "" || strings.Contains(out, "--home") {
		t.Errorf("the folders of colleagues count as other conventions:\n%s", out)
	}
}

// Promise: a suspension ends with the command that suspends the officer in the other convention.
func TestSuspensionLeadsToTheOtherConvention(t *testing.T) {
	home := twoConventions(t)
	there := "hotline --home " + filepath.Join(home, "nuclear") + " officer suspend XA-L2"
	if out, complaints, code := typeLine("hotline officer suspend XA-L2 --yes"); code != exitOK ||
		!strings.HasSuffix(out, there+"\n") {
		t.Fatalf("exit code %d\n%s%s", code, out, complaints)
	}
	if out, complaints, code := typeLine(there + " --yes"); code != exitOK ||
		!strings.HasSuffix(out, "hotline --home "+home+" officer suspend XA-L2\n") {
		t.Errorf("exit code %d\n%s%s", code, out, complaints)
	}
}

// Promise: an addressee that is a state of the other convention leads there, with the exit code
// of any unknown addressee.
func TestAddresseeLeadsToItsConvention(t *testing.T) {
	home := twoConventionsOf(t, 2)
	for _, verb := range []string{"send text --text Hello", "inquire --request stop --question Stop"} {
		_, _, want := typeLine("hotline " + verb + " --to XZ")
		_, complaints, code := typeLine("hotline " + verb + " --to xc")
		if code != want || code == exitOK || !strings.Contains(complaints, "XC is a state of nuclear") ||
			!strings.Contains(complaints, "--home "+filepath.Join(home, "nuclear")) {
			t.Errorf("%s: exit code %d, want %d\n%s", verb, code, want, complaints)
		}
	}
}

// Promise: the commands that setup and its jobs print for a named convention carry the name.
func TestJobsOfTheRootKeyNameTheConvention(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("pass", []byte("only for the tests of setup\n"), 0o600))
	const flags = " --yes --kdf testnet --passphrase file:pass"
	var printed string
	for _, line := range []string{
		"hotline setup XA --no-start --party XA --node 192.0.2.1:4871 --instrument nuclear",
		"hotline setup XB --no-start --party XB --node 192.0.2.2:4871 --from XA/public",
		"hotline setup XA --no-start --from XB/public",
		"hotline officer add XA-L9=liaison --dir XA",
	} {
		out, complaints, code := typeLine(line + flags)
		if code != exitOK {
			t.Fatalf("%s: exit code %d\n%s%s", line, code, out, complaints)
		}
		printed += out
	}
	for _, command := range []string{"hotline ready", "hotlined import", "hotlined address", "hotline ladder"} {
		named := strings.Replace(command, " ", " --instrument nuclear ", 1)
		if !strings.Contains(printed, named) {
			t.Errorf("%s is not printed:\n%s", named, printed)
		}
	}
}

// Promise: what is printed for the second convention leads back to it, and never passes for the
// first: the commands of cards and tasks, the screen of a watch, and an earlier backup. A sender's
// words stay as they are.
func TestSecondConventionIsNamed(t *testing.T) {
	home := twoConventions(t)
	run := func(line string) string {
		out, complaints, code := typeLine(line)
		if code != exitOK {
			t.Fatalf("%s: exit code %d\n%s%s", line, code, out, complaints)
		}
		return out
	}
	const contacts = "[[contact]]\nparty = 'XB'\noffice = 'duty desk'\nnumber = '+00 0 0100'\n"
	for _, dir := range []string{home, filepath.Join(home, "nuclear")} {
		must(t, os.WriteFile(filepath.Join(dir, "contacts.toml"), []byte(contacts), 0o600))
	}
	const words = "hotline status"
	var sent stream
	sender := cli.NewApp(strings.NewReader(""), &sent, &sent)
	if execute(sender, newRootCmdOf(sender), []string{"--home", "second/XB/XB-L1", "send", "text",
		"--to", "XA", "--text", words}) != exitOK {
		t.Fatal(sent.String())
	}
	for end := time.Now().Add(time.Minute); !strings.Contains(run("hotline --instrument nuclear status"), `"`+words+`"`); {
		if time.Now().After(end) {
			t.Fatalf("the sender's words are missing:\n%s", run("hotline --instrument nuclear status"))
		}
		time.Sleep(100 * time.Millisecond)
	}
	unnamed := regexp.MustCompile(`[^"]hotline (ack|show|status|release|send|inbox|contacts)\b`)
	for _, option := range []string{"--instrument nuclear", "--home " + filepath.Join(home, "nuclear")} {
		for _, verb := range []string{"card", "card --html", "status"} {
			out := run("hotline " + option + " " + verb)
			if unnamed.MatchString(out) || !strings.Contains(out, "hotline --instrument nuclear ") {
				t.Errorf("%s %s prints %q without the name:\n%s", option, verb, unnamed.FindString(out), out)
			}
		}
	}
	if out := run("hotline card"); strings.Contains(out, "--instrument") {
		t.Errorf("the cards of the first convention have a name:\n%s", out)
	}

	run("hotline backup first-backup")
	_, complaints, code := typeLine("hotline --instrument nuclear backup second-backup --previous first-backup")
	if code != 1 || !strings.Contains(complaints, "another convention") {
		t.Errorf("a backup of the other convention: exit code %d\n%s", code, complaints)
	}

	a := cli.NewApp(strings.NewReader(""), &sent, &sent)
	root := newRootCmdOf(a)
	var frame string
	root.AddCommand(&cobra.Command{Use: "frame", RunE: a.WithSession(func(_ context.Context, s *cli.Session, _ []string) error {
		frame = strings.Join(signing.NewWatch(s).NewScreen(os.Stdout).Frame(300, 24), "\n")
		return nil
	})})
	execute(a, root, []string{"--instrument", "nuclear", "frame"})
	if !strings.HasPrefix(frame, "nuclear") || !strings.Contains(frame, "hotline --home "+home+" watch") {
		t.Errorf("the screen does not name both conventions:\n%s", frame)
	}
}
