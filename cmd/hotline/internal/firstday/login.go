package firstday

import (
	"errors"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
)

func (d *Day) offerLogin(flags []string) error {
	program, programErr := os.Executable()
	dir, dirErr := loginDir()
	if err := errors.Join(programErr, dirErr); err != nil {
		return err
	}
	home := d.home
	if isHome(filepath.Dir(home)) { // the console of that home serves this convention too
		home = filepath.Dir(home)
	}
	files := LoginFiles(runtime.GOOS, dir, "hotline-"+d.source.Officer,
		append([]string{program, "console", "--home", home, "--lang", d.app.Lang}, flags...))
	if !slices.ContainsFunc(files, LoginFile.differs) {
		return nil
	}
	if yes, err := d.agree("terminal.first-login", "file", files[len(files)-1].Path); !yes {
		return err
	}
	for _, f := range files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(f.Path), 0o700), keys.Replace(f.Path, []byte(f.Text), f.Mode)); err != nil {
			return err
		}
	}
	return nil
}

// LoginFile is a file that starts the desk at each login.
type LoginFile struct {
	Path, Text string
	Mode       os.FileMode
}

func (f LoginFile) differs() bool {
	old, _ := os.ReadFile(f.Path)
	return string(old) != f.Text
}

const launchAgent = `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0"><dict>
<key>Label</key><string>%s</string>
<key>ProgramArguments</key><array><string>/usr/bin/open</string><string>%s</string></array>
<key>RunAtLoad</key><true/>
</dict></plist>
`

// inTerminal is a script that runs its arguments in a terminal. KDE runs autostart entries through
// systemd, without a terminal, and the desk needs one to ask for the passphrase.
const inTerminal = `test -t 0 || for t in xdg-terminal-exec "konsole -e" "x-terminal-emulator -e" "xterm -e"; ` +
	`do command -v ${t% -e} && exec $t "$@"; done; exec "$@"`

// LoginFiles returns the files that make a system run a command in a terminal at each login. On
// macOS these are a script and then the launch agent that starts it; other systems need one file.
// dir is the folder Startup on Windows, and elsewhere the user's configuration directory.
func LoginFiles(system, dir, name string, command []string) []LoginFile {
	line := quoteAll(system, command...)
	switch system {
	case "windows":
		// Without chcp, the file is not read as UTF-8.
		return []LoginFile{{filepath.Join(dir, name+".cmd"),
			"@echo off\r\nchcp 65001 >nul\r\n" + line + "\r\nif errorlevel 1 pause\r\n", 0o600}}
	case "darwin":
		script := filepath.Join(dir, name+".command")
		return []LoginFile{{script, "#!/bin/sh\nexec " + line + "\n", 0o700},
			{filepath.Join(dir, "../LaunchAgents", name+".plist"), fmt.Sprintf(launchAgent, name, html.EscapeString(script)), 0o600}}
	}
	line = quoteAll(system, "/bin/sh", "-c", inTerminal, "sh") + " " + line
	return []LoginFile{{filepath.Join(dir, "autostart", name+".desktop"),
		"[Desktop Entry]\nType=Application\nName=Hotline\nTerminal=true\nExec=" + line + "\n", 0o600}}
}

// quoteAll puts each word in double quotes, and escapes it for the system's autostart file.
func quoteAll(system string, words ...string) string {
	// A desktop entry is unescaped twice: as a string, and then as a command line.
	escaper := strings.NewReplacer(`\`, `\\\\`, `"`, `\\"`, "`", "\\\\`", "$", `\\$`, "%", "%%", "\n", `\n`)
	switch system {
	case "windows":
		escaper = strings.NewReplacer("%", "%%")
	case "darwin":
		escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "`", "\\`", "$", `\$`)
	}
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, `"`+escaper.Replace(word)+`"`)
	}
	return strings.Join(quoted, " ")
}

// UpdateLogin makes the next login start this program, if the officer has chosen to open the desk
// of home at each login. Each version's archive unpacks into a folder of its own, so the program
// moves with an upgrade.
func UpdateLogin(officer, home string) error {
	program, programErr := os.Executable()
	dir, dirErr := loginDir()
	home, homeErr := filepath.Abs(home)
	if errors.Join(programErr, dirErr, homeErr) != nil {
		return nil // without these paths, no autostart file can have been written
	}
	f := LoginFiles(runtime.GOOS, dir, "hotline-"+officer, nil)[0]
	old, err := os.ReadFile(f.Path)
	if err != nil {
		return nil
	}
	text := WithProgram(runtime.GOOS, string(old), program, home)
	if text == string(old) {
		return nil
	}
	if err := keys.Replace(f.Path, []byte(text), f.Mode); err != nil {
		return fmt.Errorf("each login still starts another program: correct %s: %w", f.Path, err)
	}
	return nil
}

// WithProgram changes the text of an autostart file so that it runs program to open the desk of
// home. The rest stays as it is, because people may have edited it.
func WithProgram(system, text, program, home string) string {
	arguments := `" ` + quoteAll(system, "console", "--home", home)
	before, after, found := strings.Cut(text, arguments)
	start := strings.LastIndex(before, `"`)
	if !found || start < 1 || before[start-1] == '\\' {
		return text
	}
	return before[:start] + quoteAll(system, program) + arguments[1:] + after
}
