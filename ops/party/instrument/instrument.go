// Package instrument tells the conventions of one party apart, mainly by the short name that the
// party gives to each. [Check] says which names are allowed, and [Service] and [Command] put one
// to use.
//
// The name is local: it is signed nowhere, and is part of no key or id. Pages carry it, and not the
// convention's signed name, because other states can amend that, and paging services would read it.
// Without a name, the functions here change nothing.
package instrument

import (
	"fmt"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/ready"
)

const (
	letters   = "abcdefghijklmnopqrstuvwxyz0123456789-"
	maxLength = 24
)

// Check refuses a name that could not stand in a command, a path or the name of a systemd unit.
func Check(name string) error {
	if strings.Trim(name, letters) != "" || len(name) > maxLength {
		return fmt.Errorf("%q is no short name: at most %d small letters, digits and hyphens", name, maxLength)
	}
	return nil
}

// OfFolder derives a name from that of a folder.
func OfFolder(dir string) string {
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(letters, r) {
			return r
		}
		return '-'
	}, strings.ToLower(filepath.Base(dir)))
	return name[:min(len(name), maxLength)]
}

// Service returns the name under which a node is installed, such as XA-1_nuclear. Its systemd unit
// and the folders of its settings, data and backups have that name. No node's own name has an
// underscore.
func Service(node, name string) string {
	if name == "" {
		return node
	}
	return node + "_" + name
}

// IsServiceOf reports whether Service returns service for this node and some name.
func IsServiceOf(service, node string) bool {
	return service == node || strings.HasPrefix(service, node+"_")
}

// InstalledService is like Service, but goes by the data directory of a node that is installed. Its
// service keeps its name when the convention gets another.
func InstalledService(node, name, dataDir string) string {
	if service := filepath.Base(dataDir); IsServiceOf(service, node) {
		return service
	}
	return Service(node, name)
}

// Command returns a command of hotline or hotlined that chooses a convention. The arguments begin
// with the verb.
func Command(program, name, arguments string) string {
	if name == "" {
		return program + " " + arguments
	}
	return program + " --instrument " + name + " " + arguments
}

// commands matches the commands that must choose among the conventions of a desk or a machine.
// Those of the root key are missing, because they work on a party's folder, and so is console,
// which shows all conventions.
var commands = lazy.Regexp(`(` + atAnotherParty + `|` + endOfPath + `)?\b(hotline (ack|admit|adopt|ask|assess|backup|card|case|` +
	`confirm|contacts|detect|documents|envelope|events|export|file|finding|inbox|inquire|ladder|line|lock|` +
	`networks|node list|note|position|question|ready|recover finish|release|reply|resend|retract|retry|` +
	`search|send|show|status|triage|warn|watch|withdraw)|` +
	`hotlined (address|backup|check|import|keys|ready|recover|reload|restore|test-page))\b`)

// atAnotherParty introduces, in a finding, a command for another party, which does not know our
// names.
const atAnotherParty = "they run "

// endOfPath matches what comes before a folder named hotline, as in "--home .config/hotline watch".
const endOfPath = `[/\\.-]`

// InCommands adds the option --instrument to the commands in a text that lack it. It is for texts
// whose author cannot know the name: findings, and the hints of errors. Code that knows the name
// uses [Command].
func InCommands(text, name string) string {
	if name == "" {
		return text
	}
	return commands().ReplaceAllStringFunc(text, func(command string) string {
		if !strings.HasPrefix(command, "hotline") {
			return command
		}
		program, verb, _ := strings.Cut(command, " ")
		return Command(program, name, verb)
	})
}

// InReport adds a name to a report, to its findings, and to the commands that they give. It may be
// called again after further advice was added.
func InReport(r *ready.Report, name string) {
	if name == "" {
		return
	}
	for i := range r.Findings {
		f := &r.Findings[i]
		if r.Instrument == "" {
			f.Text = name + ": " + InCommands(f.Text, name)
		}
		if f.Code != ready.AmendmentWaits { // that command may be for another party
			f.Fix = InCommands(f.Fix, name)
		}
	}
	for i, text := range r.Advice {
		r.Advice[i] = InCommands(text, name)
	}
	r.Instrument = name
}
