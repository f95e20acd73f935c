package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/firstday"
	"example.org/hotline/cmd/hotline/internal/technician"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

const chosenPassphrase = "five words of my own"

// appAtTerminal returns an App at a terminal on which answers are typed already. Every further
// question meets the end of the input.
func appAtTerminal(t *testing.T, answers string, secrets ...string) *cli.App {
	typist, tty := openTerminal(t)
	_, err := typist.WriteString(answers + strings.Repeat("\x04", 8))
	must(t, err)
	a := cli.NewApp(tty, tty, tty)
	a.Passphrase, a.Lang = "prompt", "en"
	a.AskSecret = func(string) ([]byte, error) {
		if len(secrets) == 0 {
			return nil, errors.New("the officer has left")
		}
		next := secrets[0]
		secrets = secrets[1:]
		return []byte(next), nil
	}
	return a
}

// playFirstDay does what console FOLDER does before it serves the desk.
func playFirstDay(t *testing.T, folder, home, answers string, secrets ...string) error {
	a := appAtTerminal(t, answers, secrets...)
	o := officer.Options{Home: home, Ask: a.AskSecret, Later: true}
	day, err := firstday.Install(a, folder, &o)
	if err != nil {
		return err
	}
	open, _, err := officer.OpenAll(t.Context(), o)
	day.Finish(t.Context(), open, nil)
	for _, s := range open {
		s.Close()
	}
	return err
}

func writeNumber(t *testing.T, home, number string) {
	must(t, os.WriteFile(filepath.Join(home, "contacts.toml"),
		[]byte("[[contact]]\nparty = 'XA'\noffice = 'duty desk'\nnumber = '"+number+"'\n"), 0o600))
}

// onStick returns a copy of an officer's folder as a Mac leaves it on a stick, with a shared
// archive beside it.
func onStick(t *testing.T, o *network.Officer) (folder string) {
	s, _, err := officer.Load(o.Home)
	must(t, err)
	key, err := os.ReadFile(s.Key)
	must(t, err)
	folder = filepath.Join(t.TempDir(), s.Officer)
	must(t, os.CopyFS(filepath.Join(folder, "documents"), os.DirFS(s.Documents)))
	profile := "party = 'XA'\r\nofficer = '" + s.Officer + "'\r\nconvention = '" + s.Convention + "'\r\n" +
		"key = '" + folder + "/own.key'\r\npassphrase = 'file:/elsewhere'\r\narchive = '../archive' # shared\r\n" +
		"prefixes = ['198.51.100.0/24']\r\n"
	for name, text := range map[string]string{"profile.toml": profile, "own.key": string(key), "._own.key": "litter"} {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o777))
	}
	writeNumber(t, folder, "+00 0 0100")
	return folder
}

func wantLogged(t *testing.T, s *officer.Session, want int, kinds ...hotline.Kind) {
	t.Helper()
	v, err := s.Connection().List(t.Context(), &query.Filter{Kinds: kinds}, 100, 0)
	must(t, err)
	if len(v.Items) != want {
		t.Errorf("the log has %d of %v, want %d", len(v.Items), kinds, want)
	}
}

// Promise: a first day can be left at any question and run again. It loses no key, overwrites no
// home, and sends the party's lists and TEST once.
func TestFirstDay(t *testing.T) {
	quick.Omit(t, "passphrases at their full cost")
	config := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", config)
	xa := startParties(t, 2).Party("XA")
	log := openSession(t, xa.Officer("O1"))
	announced := []hotline.Kind{hotline.KindContacts, hotline.KindNetworks, hotline.KindText}
	folder, home := onStick(t, xa.Officer("L1")), filepath.Join(config, "hotline")
	wantFile := func(want bool, dir, name string) {
		t.Helper()
		if _, err := os.Stat(filepath.Join(dir, name)); errors.Is(err, fs.ErrNotExist) == want {
			t.Fatalf("%s in %s: exists is not %t", name, dir, want)
		}
	}
	secrets := []string{"a typo", network.Passphrase, chosenPassphrase, chosenPassphrase}

	if playFirstDay(t, folder, home, "", secrets[:3]...) == nil {
		t.Error("installed without a new passphrase")
	}
	wantFile(false, home, "")

	must(t, playFirstDay(t, filepath.Dir(folder), home, "", secrets...))
	wantFile(false, home, "._own.key")
	wantLogged(t, log, 0, announced...)
	s, _, err := officer.Load(home)
	must(t, err)
	if _, err := keys.Load(s.Key, keys.PurposeOfficer, []byte(network.Passphrase)); !errors.Is(err, keys.ErrDecrypt) {
		t.Errorf("with the old passphrase: %v", err)
	}
	if info, err := os.Stat(home); err != nil || info.Mode().Perm() != 0o700 || s.Archive != filepath.Join(folder, "../archive") {
		t.Errorf("home %v, %v, with the archive %s", info, err, s.Archive)
	}

	if playFirstDay(t, folder, home, "y\n", "forgotten") == nil {
		t.Error("opened without the passphrase")
	}
	wantFile(true, folder, "own.key")
	must(t, playFirstDay(t, home, home, "y\n", chosenPassphrase)) // the only key is not offered
	wantFile(true, home, "own.key")
	wantFile(true, config, "autostart/hotline-XA-L1.desktop")

	must(t, playFirstDay(t, folder, home, "y\ny\n", chosenPassphrase))
	wantFile(false, folder, "own.key")
	wantLogged(t, log, 3, announced...)

	must(t, os.RemoveAll(filepath.Join(config, "autostart")))
	must(t, playFirstDay(t, folder, home, "y\n", chosenPassphrase))
	wantFile(false, config, "autostart")

	colleague := onStick(t, xa.Officer("A1"))
	if err := playFirstDay(t, colleague, home, "", secrets...); err == nil || fault.Explain(err).Code != string(hotline.CodeDuplicate) {
		t.Errorf("into another officer's home: %v", err)
	}
	must(t, playFirstDay(t, colleague, t.TempDir(), "n\nn\ny\n", secrets...))
	wantFile(true, colleague, "own.key")
	wantLogged(t, log, 3, announced...)
}

// loginText returns the text of all files that run a command at login.
func loginText(system string, command ...string) (text string) {
	for _, f := range firstday.LoginFiles(system, "config", "name", command) {
		text += f.Text
	}
	return text
}

// Promise: at login, a path stays one word, whatever characters it has.
func TestLoginFilesQuotePaths(t *testing.T) {
	for system, want := range map[string]string{
		"linux":   `.sh" "hotline" "a \\$b\\\\ 5%%&"`,
		"darwin":  `exec "hotline" "a \$b\\ 5%&"`,
		"windows": `"hotline" "a $b\ 5%%&"` + "\r",
	} {
		text := loginText(system, "hotline", `a $b\ 5%&`)
		if !strings.Contains(text, want+"\n") {
			t.Errorf("%s: no line ends with %s in:\n%s", system, want, text)
		}
	}
}

// Promise: after an upgrade, each login starts the new program. The entry of another home stays.
func TestLoginFollowsTheProgram(t *testing.T) {
	for _, system := range []string{"linux", "darwin", "windows"} {
		entry := func(program string) string {
			return loginText(system, program, "console", "--home", "/a $b", "--port=1")
		}
		const old, current = "/old 5%/hotline", "/new $1/hotline"
		for home, want := range map[string]string{"/a $b": current, "/a": old} {
			if got := firstday.WithProgram(system, entry(old), current, home); got != entry(want) {
				t.Errorf("%s, at the desk of %s:\n%s", system, home, got)
			}
		}
	}
}

// Promise: an officer of a party without nodes can remove its sealing keys from the stick, and
// keeps them at home.
func TestFirstDayLeavesNoSealingKey(t *testing.T) {
	quick.Omit(t, "passphrases at their full cost")
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	folder, homeDir := onStick(t, startParties(t, 2).Party("XA").Officer("O1")), t.TempDir()
	settings, err := os.ReadFile(filepath.Join(folder, home.SettingsFile))
	must(t, err)
	settings = append(settings, "sealing = 'sealing.key'\nsealing_passphrase = 'file:passphrase'\n"...)
	must(t, os.WriteFile(filepath.Join(folder, home.SettingsFile), settings, 0o600))
	must(t, os.Mkdir(filepath.Join(folder, "keyring"), 0o700))
	secrets := []string{"sealing.key", "passphrase", "keyring/sealing-1.key"}
	for _, name := range secrets {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(name), 0o600))
	}
	must(t, playFirstDay(t, folder, homeDir, "y\ny\nn\nn\n", network.Passphrase, chosenPassphrase, chosenPassphrase))
	for _, name := range secrets {
		_, onStick := os.Stat(filepath.Join(folder, name))
		_, atHome := os.Stat(filepath.Join(homeDir, name))
		if !errors.Is(onStick, fs.ErrNotExist) || atHome != nil {
			t.Errorf("%s: on the stick: %v; at home: %v", name, onStick, atHome)
		}
	}
}

// prompted is the source of a passphrase that a person has typed, in this run or an earlier one.
const prompted = "--passphrase=prompt"

// personAtTerminal is appAtTerminal for an officer who has typed the passphrase in this run.
func personAtTerminal(t *testing.T, answers string) *cli.App {
	a := appAtTerminal(t, answers, network.Passphrase)
	_, err := a.AskOfficer("passphrase")
	must(t, err)
	return a
}

// Promise: an old copy of a list does not undo a colleague's change in silence. A person is asked,
// even one who may not read the list, and a script stops.
func TestOldCopyOfAListIsNoticed(t *testing.T) {
	xa := startParties(t, 2).Party("XA")
	log := openSession(t, xa.Officer("O1"))
	const old, current = "198.51.100.0/24", "192.0.2.0/24" // they serve as numbers too
	for _, kind := range []hotline.Kind{hotline.KindContacts, hotline.KindNetworks} {
		send := func(a *cli.App, name, entry string, wantExit int, flags ...string) {
			t.Helper()
			home := xa.Officer(name).Home
			writeNumber(t, home, entry)
			a.Opened = openSession(t, xa.Officer(name)) // a typed passphrase would start an agent
			args := append(flags, "--home", home, kind.String(), "send")
			if kind == hotline.KindNetworks {
				file := filepath.Join(home, "list.txt")
				must(t, os.WriteFile(file, []byte(entry), 0o600))
				args = append(args, file)
			}
			if exit := execute(a, newRootCmdOf(a), args); exit != wantExit {
				t.Errorf("%s of %s: exit code %d, want %d", kind, name, exit, wantExit)
			}
		}
		send(personAtTerminal(t, ""), "L1", old, 0, prompted)
		send(personAtTerminal(t, ""), "A1", old, 0, prompted)
		send(personAtTerminal(t, "y\n"), "A1", current, 0, prompted)
		send(personAtTerminal(t, "\n"), "L1", old, 1, prompted)
		send(personAtTerminal(t, "\n"), "T1", old, 1, prompted)
		var out, told strings.Builder
		send(cli.NewApp(strings.NewReader(""), &out, &told), "L1", old, 1)
		for _, word := range []string{"undoes-list", current, "XA-A1"} {
			if !strings.Contains(told.String(), word) {
				t.Errorf("%s: a script is told %q", kind, &told)
			}
		}
		wantLogged(t, log, 3, kind)
		send(cli.NewApp(strings.NewReader(""), &out, &told), "L1", old, 0, "--despite=undoes-list")
		wantLogged(t, log, 4, kind)
	}
}

// Promise: a person can refuse a ladder's changes, and an amendment with a distant date. A script
// that has inherited a terminal and an unlocked key is not asked, and signs no such date.
func TestOnlyPeopleAreAskedBeforeSigning(t *testing.T) {
	authority := startParties(t, 2).Party("XA").Officer("A1")
	s := openSession(t, authority)
	run := func(wantExit int, answers string, args ...string) {
		t.Helper()
		a := appAtTerminal(t, answers, network.Passphrase)
		if args[0] == "ladder" && answers != "" {
			a = personAtTerminal(t, answers)
		}
		a.Opened = s
		if exit := execute(a, newRootCmdOf(a), append(args, "--home", authority.Home)); exit != wantExit {
			t.Errorf("%v after %q: exit code %d, want %d", args, answers, exit, wantExit)
		}
	}
	t.Chdir(filepath.Join(authority.Home, "../.."))
	for _, channel := range []string{"app", "sms"} {
		text := strings.NewReplacer("ntfy", channel, "XA-R1", "XA-L1", `["XA-O1"]`, `["XA-O1", "XA-L2"]`).Replace(technician.SmallLadder)
		must(t, os.WriteFile(channel, []byte(text+"\n[[officer]]\nname = 'XA-L2'\nchannels = ['"+channel+"']"), 0o600))
	}
	run(1, "\n", "ladder", "submit", "app", prompted)
	run(0, "y\n", "ladder", "submit", "app", prompted)
	run(0, "", "ladder", "submit", "sms", prompted)
	wantLogged(t, s, 2, hotline.KindLadder)

	run(0, "", "convention", "new", "--amends=XA/public", "-o", "usual")
	run(0, "", "convention", "sign", "usual", "--key=XA/root.key")
	run(0, "", "convention", "new", "--amends=XA/public", "-o", "distant", "--valid-from=2099-01-01")
	run(1, "no\n", "convention", "sign", "distant", "--key=XA/root.key")
	run(0, "yes\n", "convention", "sign", "distant", "--key=XA/root.key")
	run(1, "yes\n", "convention", "sign", "distant", "--key=XB/root.key", "--before=XA/public", "--passphrase=file:passphrase")
}

// Promise: an officer's folder is installed from a ZIP file, and no copy of the key stays behind.
func TestFirstDayFromZIP(t *testing.T) {
	quick.Omit(t, "passphrases at their full cost")
	folder := onStick(t, startParties(t, 2).Party("XA").Officer("L1"))
	mail, home, temp := filepath.Join(t.TempDir(), "XA-L1.zip"), t.TempDir(), t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Setenv("TMPDIR", temp)
	install := func(cutFromProfile string, extra zip.FileHeader) error {
		profile := filepath.Join(folder, "profile.toml")
		text, err := os.ReadFile(profile)
		must(t, errors.Join(err, os.WriteFile(profile, bytes.ReplaceAll(text, []byte(cutFromProfile), nil), 0o600)))
		var b bytes.Buffer
		archive := zip.NewWriter(&b)
		_, err = archive.CreateRaw(&extra)
		must(t, errors.Join(err, archive.AddFS(os.DirFS(filepath.Dir(folder))), archive.Close()))
		must(t, os.WriteFile(mail, b.Bytes(), 0o600))
		return playFirstDay(t, mail, home, "y\nn\nn\n", network.Passphrase, chosenPassphrase, chosenPassphrase)
	}
	if install(folder+"/", zip.FileHeader{Name: "x"}) == nil {
		t.Fatal("the shared archive lies in a temporary folder")
	}
	for _, h := range []zip.FileHeader{{Name: "x", UncompressedSize64: 1 << 30}, {Name: strings.Repeat("a/", 100)}} {
		err := install("../", h)
		if err == nil || fault.Explain(err).Code != string(hotline.CodeTooLarge) {
			t.Errorf("with %d bytes in %.20s: %v", h.UncompressedSize64, h.Name, err)
		}
	}
	must(t, install("", zip.FileHeader{Name: `..\outside`}))
	left, _ := os.ReadDir(temp)
	if _, err := os.Stat(mail); err == nil || len(left) > 0 {
		t.Errorf("the ZIP file is kept, or %v", left)
	}
}
