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

// offerLogin asks whether to open the desk at each login. After the first day it asks only if the
// officer's entry opens a sibling folder and leaves this one out.
func (d *Day) offerLogin(flags []string, isFirstDay bool) error {
	program, programErr := os.Executable()
	dir, dirErr := loginDir()
	if err := errors.Join(programErr, dirErr); err != nil {
		return err
	}
	login := Login{System: runtime.GOOS, Dir: dir, Officer: d.source.Officer}
	if !isFirstDay && !slices.Contains(login.LeftOut(filepath.Dir(d.home)), d.home) {
		return nil
	}
	files, err := login.Add(program, d.home, append([]string{"--lang", d.app.Lang}, flags...))
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(files, LoginFile.differs) {
		return nil
	}
	if yes, err := d.agree("terminal.first-login", "file", files[len(files)-1].Path); !yes {
		return err
	}
	for _, f := range files {
		if err := f.write(); err != nil {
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

func (f LoginFile) write() error {
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}
	return keys.Replace(f.Path, []byte(f.Text), f.Mode)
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
//
// Release 0.10 put this text into the entry itself, where systemd adds a backslash to each $. Those
// entries are recognised by it, so it must not change.
const inTerminal = `test -t 0 || for t in xdg-terminal-exec "konsole -e" "x-terminal-emulator -e" "xterm -e"; ` +
	`do command -v ${t% -e} && exec $t "$@"; done; exec "$@"`

// terminalScript returns the file that holds inTerminal, for all entries of the user.
func terminalScript(dir string) LoginFile {
	const head = "# Hotline's entries in the folder autostart run this, to open the desk in a terminal.\n"
	return LoginFile{filepath.Join(dir, "hotline-in-terminal.sh"), head + inTerminal + "\n", 0o600}
}

// execInTerminal returns the beginning of an entry's command line, up to the program.
func execInTerminal(dir string) string {
	return "\nExec=" + quoteAll("linux", "/bin/sh", terminalScript(dir).Path) + " "
}

// LoginFiles returns the files that make a system run a command in a terminal at each login. The
// system reads the last one. On macOS and Linux a script comes before it.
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
	return []LoginFile{terminalScript(dir), {filepath.Join(dir, "autostart", name+".desktop"),
		"[Desktop Entry]\nType=Application\nName=Hotline\nTerminal=true" + execInTerminal(dir) + line + "\n", 0o600}}
}

// escapes returns pairs of a character and its form in a quoted word of a system's autostart file.
func escapes(system string) []string {
	switch system {
	case "windows":
		return []string{"%", "%%"}
	case "darwin":
		return []string{`\`, `\\`, `"`, `\"`, "`", "\\`", "$", `\$`}
	}
	// A desktop entry is unescaped twice: as a string, and then as a command line.
	return []string{`\`, `\\\\`, `"`, `\\"`, "`", "\\\\`", "$", `\\$`, "%", "%%", "\n", `\n`}
}

// homeIn returns the home that an autostart file opens, or "" if people have rewritten its command.
func homeIn(system, text string) string {
	_, rest, _ := strings.Cut(text, quoteAll(system, "console", "--home")+` "`)
	pairs := escapes(system)
	slices.Reverse(pairs)
	unescaper := strings.NewReplacer(pairs...)
	for n, c := range rest {
		if c != '"' {
			continue
		}
		// Up to an escaped quote, the word does not survive the round trip.
		if home := unescaper.Replace(rest[:n]); quoteAll(system, home) == `"`+rest[:n+1] {
			return home
		}
	}
	return ""
}

// quoteAll puts each word in double quotes, and escapes it for the system's autostart file.
func quoteAll(system string, words ...string) string {
	escaper := strings.NewReplacer(escapes(system)...)
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, `"`+escaper.Replace(word)+`"`)
	}
	return strings.Join(quoted, " ")
}

// UpdateLogin makes the next login start this program, if the officer has chosen to open the desk
// of home at each login. Each version's archive unpacks into a folder of its own, so the program
// moves with an upgrade. It also repairs the entries of earlier releases.
func UpdateLogin(officer, home string) error {
	program, programErr := os.Executable()
	dir, dirErr := loginDir()
	home, homeErr := filepath.Abs(home)
	if errors.Join(programErr, dirErr, homeErr) != nil {
		return nil // without these paths, no autostart file can have been written
	}
	return Login{System: runtime.GOOS, Dir: dir, Officer: officer}.Update(program, home)
}

// Update is [UpdateLogin] for any system and program.
func (l Login) Update(program, home string) (err error) {
	for _, e := range l.entries() {
		if slices.ContainsFunc(homesIn(home), e.opens) {
			e.command.Text = WithProgram(l.System, e.command.Text, program, e.home)
		}
		err = errors.Join(err, l.repair(e.command, program))
	}
	return err
}

// repair writes the file of an entry, with what an entry of an earlier release lacks.
func (l Login) repair(f LoginFile, program string) (err error) {
	if l.hasDesktopEntries() {
		f.Text = withTerminalScript(f.Text, l.Dir, program)
		err = restoreTerminalScript(f.Text, l.Dir)
	}
	if err == nil && f.differs() {
		err = f.write()
	}
	if err != nil {
		return fmt.Errorf("a login may not open this desk: correct %s: %w", f.Path, err)
	}
	return nil
}

// withTerminalScript repairs a desktop entry of an earlier release, which opens no desk under KDE.
// An entry in which people have put a command of their own before the program stays as it is.
func withTerminalScript(text, dir, program string) string {
	quoted := quoteAll("linux", program)
	repaired := execInTerminal(dir) + quoted
	return strings.NewReplacer(
		"\nExec="+quoted, repaired, // 0.9
		"\nExec="+quoteAll("linux", "/bin/sh", "-c", inTerminal, "sh")+" "+quoted, repaired, // 0.10
	).Replace(text)
}

// restoreTerminalScript writes the script if an entry needs it and it is missing. People may have
// named another terminal in one that exists.
func restoreTerminalScript(entry, dir string) error {
	script := terminalScript(dir)
	if _, err := os.Stat(script.Path); err == nil || !strings.Contains(entry, execInTerminal(dir)) {
		return nil
	}
	return script.write()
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
