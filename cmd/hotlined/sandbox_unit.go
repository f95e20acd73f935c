package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// The files sandbox_*.go run a program as systemd runs a node: with the user, the sandbox and the
// credentials of the node's unit. systemd applies the unit's own lines, so nothing here models
// them.
//
// [serviceUnit.Run] runs a command in that way. [serviceUnit.Lacks] has a probe try each
// [serviceNeed] of a node in that way, and returns the lines that the unit lacks.
//
// The commands check and test-page start themselves so, as a transient unit. systemd decides what
// fails; file modes only choose the advice. The running node is not asked to do it, since it may be
// down or have older limits.

const (
	// runtimeUnits exists only where systemd runs.
	runtimeUnits = "/run/systemd/system"
	// insideVariable is set for a command that Run has started.
	insideVariable = "HOTLINED_AS_SERVICE"
	// maxRuntime ends a command whose caller was killed. It leaves time for many test calls.
	maxRuntime = "1h"
	// systemctlTimeout limits a call of systemctl or journalctl.
	systemctlTimeout = 30 * time.Second
)

// errNoService means that a command cannot be run as the service from here. It says nothing about
// the service.
var errNoService = errors.New("cannot run as the service")

// insideService reports whether [serviceUnit.Run] has started this process.
func insideService() bool { return os.Getenv(insideVariable) != "" }

// serviceUnit is an instance of hotlined@.service, with the drop-ins that systemd has read.
type serviceUnit struct {
	instance string
	settings []string // the lines of [Service] that shape a process
}

// loadUnit reads the unit of the node whose folder has this name. Every error is an errNoService.
func loadUnit(ctx context.Context, instance string) (*serviceUnit, error) {
	if _, err := os.Stat(runtimeUnits); err != nil {
		return nil, fmt.Errorf("%w: systemd does not run here", errNoService)
	}
	if os.Geteuid() != 0 {
		return nil, fmt.Errorf("%w: run this command with sudo", errNoService)
	}
	u := &serviceUnit{instance: instance}
	text, err := control(ctx, "systemctl", "cat", u.String())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNoService, err)
	}
	u.settings = processSettings(text)
	return u, nil
}

func (u *serviceUnit) String() string { return "hotlined@" + u.instance + ".service" }

// NeedsReload reports whether the unit's files have changed since systemd read them.
func (u *serviceUnit) NeedsReload(ctx context.Context) bool {
	answer, _ := control(ctx, "systemctl", "show", "--property=NeedDaemonReload", u.String())
	return strings.TrimSpace(answer) == "NeedDaemonReload=yes"
}

// lifecycle matches the settings that say what the service runs, how it is watched, and where its
// output goes.
var lifecycle = regexp.MustCompile(`^(Type|ExitType|Exec(Condition|Start|Reload|Stop)\w*|Restart\w*|Timeout\w*|` +
	`Watchdog\w*|RuntimeMaxSec|RemainAfterExit|SuccessExitStatus|StartLimit\w*|FailureAction|NotifyAccess|` +
	`PIDFile|BusName|Sockets|Standard\w*|TTY\w*)\s*=`)

// processSettings returns the lines of all [Service] sections in the output of systemctl cat,
// without those of the lifecycle.
func processSettings(text string) (settings []string) {
	var section, continued string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";") {
			continue
		}
		if start, more := strings.CutSuffix(line, `\`); more {
			continued += start + " "
			continue
		}
		line, continued = continued+line, ""
		switch {
		case strings.HasPrefix(line, "["):
			section = line
		case section == "[Service]" && line != "" && !lifecycle.MatchString(line):
			settings = append(settings, line)
		}
	}
	return settings
}

// Exit statuses that systemd gives a process which it could not set up; see systemd.exec(5).
const (
	firstSetupStatus = 200
	execStatus       = 203
)

// Run runs this program with args as the service would run, and returns its exit code. The node
// itself is not touched.
func (u *serviceUnit) Run(ctx context.Context, in io.Reader, out, errOut io.Writer, args ...string) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, fmt.Errorf("%w: %w", errNoService, err)
	}
	// The settings go into a drop-in, because systemd-run --property expands no specifier and
	// merges repeated lines differently. The instance name gives %i its meaning.
	name := "hotlined-check-" + rand.Text()[:8] + "@" + u.instance + ".service"
	dir := filepath.Join(runtimeUnits, name+".d")
	defer os.RemoveAll(dir)
	text := "[Service]\n" + strings.Join(u.settings, "\n") + "\nEnvironment=" + insideVariable + "=1\n" +
		"RuntimeDirectoryPreserve=yes\nRuntimeMaxSec=" + maxRuntime + "\n"
	if err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(filepath.Join(dir, "node.conf"), []byte(text), 0o644)); err != nil {
		return 0, fmt.Errorf("%w: %w", errNoService, err)
	}
	cmd := exec.CommandContext(ctx, "systemd-run", append([]string{"--quiet", "--pipe", "--wait", "--collect",
		"--unit", name, "--", self}, args...)...)
	// The wrappers give the command pipes, and never root's terminal.
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in, struct{ io.Writer }{out}, struct{ io.Writer }{errOut}
	cmd.WaitDelay = time.Second
	err = cmd.Run()
	switch code := cmd.ProcessState.ExitCode(); {
	case cmd.ProcessState == nil:
		return 0, fmt.Errorf("%w: %w", errNoService, err)
	case code < 0 || ctx.Err() != nil: // the unit would outlive systemd-run
		_, errStop := control(context.WithoutCancel(ctx), "systemctl", "stop", name)
		return 0, errors.Join(errors.New("interrupted"), errStop)
	case code == execStatus:
		return 0, fmt.Errorf("%w: it cannot start %s: use the installed hotlined", errNoService, self)
	case code >= firstSetupStatus:
		return 0, fmt.Errorf("systemd cannot start %s: %s: correct that, or the unit with systemctl edit %[1]s",
			u, cmp.Or(setupFailure(ctx, name), fmt.Sprintf("status %d of systemd.exec(5)", code)))
	default:
		return code, nil
	}
}

// setupFailure returns what the journal has about a unit that systemd could not set up, or "".
func setupFailure(ctx context.Context, unit string) string {
	_, _ = control(ctx, "journalctl", "--sync") // without it the lines may only be late
	text, _ := control(ctx, "journalctl", "--quiet", "--output=cat", "--priority=err", "--lines=3", "--unit", unit)
	return strings.NewReplacer(unit+": ", "", "\n", "; ").Replace(strings.TrimSpace(text))
}

// control runs one of systemd's programs, and returns its output.
func control(ctx context.Context, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, systemctlTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env = append(os.Environ(), "SYSTEMD_COLORS=0")
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%s %s: %s", program, args[0], strings.TrimSpace(string(exit.Stderr)))
	}
	return string(out), err
}
