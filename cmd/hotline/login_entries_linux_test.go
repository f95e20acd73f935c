package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/firstday"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// writeProfile makes the home of an officer for the convention with a number.
func writeProfile(t *testing.T, homeDir, name string, convention int, more string) {
	must(t, os.MkdirAll(homeDir, 0o700))
	text := fmt.Sprintf("party = 'XA'\nofficer = '%s'\nkey = 'k'\ndocuments = 'd'\nconvention = '%064d'\n", name, convention)
	must(t, os.WriteFile(filepath.Join(homeDir, home.SettingsFile), []byte(text+more), 0o600))
}

func writeLoginFiles(t *testing.T, files []firstday.LoginFile) {
	for _, f := range files {
		must(t, errors.Join(os.MkdirAll(filepath.Dir(f.Path), 0o700), os.WriteFile(f.Path, []byte(f.Text), f.Mode)))
	}
}

// wantEntries checks that the entries of XA-L1 are those with the given commands, and no more.
func wantEntries(t *testing.T, l firstday.Login, commands ...[]string) {
	t.Helper()
	for n, name := range []string{"hotline-XA-L1", "hotline-XA-L1_2", "hotline-XA-L1_3"} {
		if n >= len(commands) {
			files := firstday.LoginFiles(l.System, l.Dir, name, nil)
			if text, err := os.ReadFile(files[len(files)-1].Path); err == nil {
				t.Errorf("a further entry:\n%s", text)
			}
			continue
		}
		for _, f := range firstday.LoginFiles(l.System, l.Dir, name, commands[n]) {
			if text, _ := os.ReadFile(f.Path); string(text) != f.Text {
				t.Errorf("%s holds\n%s\nwant\n%s", f.Path, text, f.Text)
			}
		}
	}
}

// Promise: on each system, installing a folder takes no other out of the entries for each login.
// Siblings share an entry if one console can serve them, and it keeps its flags. After an upgrade
// every entry follows the program.
func TestSecondFolderAtLogin(t *testing.T) {
	for _, c := range []struct {
		name, first, second string
		change              func(t *testing.T, root string)
		want                []string // the homes of the entries
	}{
		{name: "siblings", first: "p/a", second: "p/b", want: []string{"p"}},
		{name: "below the first", first: "p", second: "p/b", want: []string{"p"}},
		{name: "far apart", first: "p/a", second: "q/b", want: []string{"p/a", "q/b"}},
		{"a colleague beside", "p/a", "p/b", func(t *testing.T, root string) {
			writeProfile(t, root+"/p/c", "XA-O1", 3, "")
		}, []string{"p/a", "p/b"}},
		{"a copy beside", "p/a", "p/b", func(t *testing.T, root string) {
			writeProfile(t, root+"/p/c", "XA-L1", 1, "")
		}, []string{"p/a", "p/b"}},
		{"a third below the first", "p/a", "p/b", func(t *testing.T, root string) {
			writeProfile(t, root+"/p/a/c", "XA-L1", 3, "")
		}, []string{"p/a", "p/b"}},
		{"one name twice", "p/a", "p/b", func(t *testing.T, root string) {
			writeProfile(t, root+"/p/b", "XA-L1", 2, "instrument = 'a'\n")
		}, []string{"p/a", "p/b"}},
		{"a parent for all users", "p/a", "p/b", func(t *testing.T, root string) {
			must(t, os.Chmod(root+"/p", 0o777))
		}, []string{"p/a", "p/b"}},
		{"the first is gone", "p/a", "p/b", func(t *testing.T, root string) {
			must(t, os.RemoveAll(root+"/p/a"))
		}, []string{"p/b"}},
	} {
		for system, odd := range map[string]string{"linux": `5% "$a\`, "darwin": `5% "$a\`, "windows": "5% é"} {
			t.Run(c.name+" on "+system, func(t *testing.T) {
				root := filepath.Join(t.TempDir(), odd)
				l := firstday.Login{System: system, Dir: filepath.Join(t.TempDir(), "config"), Officer: "XA-L1"}
				first, second := filepath.Join(root, c.first), filepath.Join(root, c.second)
				command := func(program, home string) []string {
					if home == second {
						return []string{program, "console", "--home", home}
					}
					return []string{program, "console", "--home", home, "--by-address=true"}
				}
				writeProfile(t, first, "XA-L1", 1, "")
				writeLoginFiles(t, firstday.LoginFiles(system, l.Dir, "hotline-XA-L1", command("/old", first)))
				writeProfile(t, second, "XA-L1", 2, "")
				if c.change != nil {
					c.change(t, root)
				}
				for range 2 {
					files, err := l.Add("/old", second, nil)
					must(t, err)
					writeLoginFiles(t, files)
				}
				must(t, errors.Join(l.Update("/new", first), l.Update("/new", second)))
				var want [][]string
				for _, home := range c.want {
					want = append(want, command("/new", filepath.Join(root, home)))
				}
				wantEntries(t, l, want...)
			})
		}
	}
}

// Promise: where a login opens only one of two sibling folders, as after release 0.12, its desk
// names the other as closed. The command that it names repairs the entry.
func TestFolderThatNoLoginOpens(t *testing.T) {
	quick.Omit(t, "passphrases at their full cost")
	config := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", config)
	parent := filepath.Join(config, "hotline")
	first, second := filepath.Join(parent, "cyber"), filepath.Join(parent, "bilateral")
	folder := onStick(t, startParties(t, 2).Party("XA").Officer("L1"))
	must(t, playFirstDay(t, folder, first, "n\nn\nn\n", network.Passphrase, chosenPassphrase, chosenPassphrase))
	writeProfile(t, second, "XA-L1", 2, "")
	if closed := firstday.ClosedAtLogin("XA-L1", second); closed != nil {
		t.Errorf("without an entry: %v", closed)
	}

	l := firstday.Login{System: "linux", Dir: config, Officer: "XA-L1"}
	writeLoginFiles(t, firstday.LoginFiles("linux", config, "hotline-XA-L1", []string{"/old", "console", "--home", second}))
	closed := firstday.ClosedAtLogin("XA-L1", second)
	if len(closed) != 1 || !strings.Contains(closed[0].Error(), "console "+first+" --home "+first) {
		t.Fatalf("closed: %v", closed)
	}
	must(t, playFirstDay(t, first, first, "y\n", chosenPassphrase))
	wantEntries(t, l, []string{"/old", "console", "--home", parent})
	if closed := slices.Concat(firstday.ClosedAtLogin("XA-L1", parent), firstday.ClosedAtLogin("XA-L1", second)); len(closed) > 0 {
		t.Errorf("after the repair: %v", closed)
	}
}
