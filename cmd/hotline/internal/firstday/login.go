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
	config, configErr := os.UserConfigDir()
	if err := errors.Join(programErr, configErr); err != nil {
		return err
	}
	home := d.home
	if isHome(filepath.Dir(home)) { // the console of that home serves this convention too
		home = filepath.Dir(home)
	}
	files := LoginFiles(runtime.GOOS, config, "hotline-"+d.source.Officer,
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

// LoginFiles returns the files with which a system runs a command in a terminal at each login. The
// system looks for the last one. config is the user's configuration directory.
func LoginFiles(system, config, name string, command []string) []LoginFile {
	switch system {
	case "windows":
		line := quoteAll(command, "%", "%%")
		// Without chcp, the file is not read as UTF-8.
		return []LoginFile{{filepath.Join(config, "Microsoft/Windows/Start Menu/Programs/Startup", name+".cmd"),
			"@echo off\r\nchcp 65001 >nul\r\n" + line + "\r\nif errorlevel 1 pause\r\n", 0o600}}
	case "darwin":
		line := quoteAll(command, `\`, `\\`, `"`, `\"`, "`", "\\`", "$", `\$`)
		script := filepath.Join(config, name+".command")
		return []LoginFile{{script, "#!/bin/sh\nexec " + line + "\n", 0o700},
			{filepath.Join(config, "../LaunchAgents", name+".plist"), fmt.Sprintf(launchAgent, name, html.EscapeString(script)), 0o600}}
	}
	// A desktop entry is unescaped twice: as a string, and then as a command line.
	line := quoteAll(command, `\`, `\\\\`, `"`, `\\"`, "`", "\\\\`", "$", `\\$`, "%", "%%", "\n", `\n`)
	return []LoginFile{{filepath.Join(config, "autostart", name+".desktop"),
		"[Desktop Entry]\nType=Application\nName=Hotline\nTerminal=true\nExec=" + line + "\n", 0o600}}
}

// quoteAll puts each word in double quotes. escapes holds pairs of a character and its replacement.
func quoteAll(words []string, escapes ...string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, `"`+strings.NewReplacer(escapes...).Replace(word)+`"`)
	}
	return strings.Join(quoted, " ")
}
