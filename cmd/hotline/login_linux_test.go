package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/firstday"
)

const autostartGenerator = "/usr/lib/systemd/user-generators/systemd-xdg-autostart-generator"

// commandOfSystemd has systemd turn the only autostart entry into a unit, and read that. It returns
// the arguments that systemd would run, which it prints quoted for a shell.
func commandOfSystemd(t *testing.T) string {
	t.Helper()
	units := t.TempDir()
	must(t, exec.Command(autostartGenerator, units, units, units).Run())
	found, _ := filepath.Glob(filepath.Join(units, "*.service"))
	if len(found) != 1 {
		t.Fatalf("systemd has made the units %v", found)
	}
	verify := exec.Command("systemd-analyze", "verify", found[0])
	verify.Env = append(os.Environ(), "SYSTEMD_LOG_LEVEL=debug")
	out, _ := verify.CombinedOutput() // it also fails for the lack of a graphical session
	_, command, ok := strings.Cut(string(out), "Command Line: ")
	if !ok {
		t.Fatalf("systemd has read no command:\n%s", out)
	}
	command, _, _ = strings.Cut(command, "\n")
	return command
}

// Promise: under KDE, where systemd starts the entries of a login, the desk opens in a terminal.
// That holds for the entries of earlier releases too, once this program has opened the desk.
func TestLoginThroughSystemd(t *testing.T) {
	_, analyzeErr := exec.LookPath("systemd-analyze")
	if _, err := os.Stat(autostartGenerator); err != nil || analyzeErr != nil {
		t.Skip("needs systemd")
	}
	config, terminals := filepath.Join(t.TempDir(), "my config é"), t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", config)
	t.Setenv("XDG_CONFIG_DIRS", t.TempDir())
	t.Setenv("PATH", terminals+":"+os.Getenv("PATH"))
	must(t, os.WriteFile(filepath.Join(terminals, "xdg-terminal-exec"), []byte("#!/bin/sh\nprintf '%s\\n' \"$@\"\n"), 0o700))
	program, err := os.Executable()
	must(t, err)
	home := filepath.Join(config, "hotline")
	want := []string{program, "console", "--home", home, "--port=1"}
	files := firstday.LoginFiles("linux", config, "hotline-XA-L1", want)
	entry := files[len(files)-1]

	const head = "[Desktop Entry]\nType=Application\nName=Hotline\nTerminal=true\nExec="
	const script010 = `"/bin/sh" "-c" "test -t 0 || for t in xdg-terminal-exec \\"konsole -e\\" ` +
		`\\"x-terminal-emulator -e\\" \\"xterm -e\\"; do command -v \\${t%% -e} && exec \\$t \\"\\$@\\"; done; ` +
		`exec \\"\\$@\\"" "sh" `
	old := `"/old/hotline" "console" "--home" "` + home + `" "--port=1"` + "\n"
	for release, text := range map[string]string{"0.9": head + old, "0.10": head + script010 + old, "now": entry.Text} {
		must(t, os.RemoveAll(config))
		must(t, os.MkdirAll(filepath.Dir(entry.Path), 0o700))
		must(t, os.WriteFile(entry.Path, []byte(text), 0o600))
		must(t, firstday.UpdateLogin("XA-L1", home))
		if now, _ := os.ReadFile(entry.Path); string(now) != entry.Text {
			t.Errorf("the entry of %s has become:\n%s", release, now)
		}
		out, err := exec.Command("sh", "-c", "exec "+commandOfSystemd(t)).CombinedOutput()
		// The first line is the path of the terminal, from the script's search.
		if got := strings.Split(strings.TrimSpace(string(out)), "\n")[1:]; err != nil || !slices.Equal(got, want) {
			t.Errorf("with the entry of %s, the terminal runs %q, %v", release, out, err)
		}
	}
}
