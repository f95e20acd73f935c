package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"example.org/hotline/ops/party/config"
)

// What root can do in a shell says little about the service. So on a packaged node, check and
// test-page start themselves again with the user, the sandbox and the credentials of its unit.

// exitCode is the result of a command that has run as the service, and has printed its own error.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprintf("exit code %d", int(c)) }

func newProbeCmd() *cobra.Command {
	return &cobra.Command{Use: probeCommand, Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return probeService(c.InOrStdin(), c.OutOrStdout()) }}
}

// serviceRun is one command that is to run as the service.
type serviceRun struct {
	args  []string
	needs func(cfg *config.Config, folder string) []serviceNeed
	// needsAfterFailure, if set, returns further needs that the failed command's output shows.
	needsAfterFailure func(output string) []serviceNeed
}

// runAsService runs a command as the service of the node whose configuration is at path, and prints
// what the unit lacks. If done is false, the caller must do the work in this process.
func (l systemdLayout) runAsService(c *cobra.Command, cfg *config.Config, path string, r serviceRun) (done bool, err error) {
	path, err = filepath.Abs(path)
	folder := filepath.Dir(path)
	if err != nil || insideService() || filepath.Dir(folder) != filepath.Dir(l.config) {
		return false, nil
	}
	ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	out := c.OutOrStdout()
	var lacks serviceLacks
	unit, err := loadUnit(ctx, filepath.Base(folder))
	if err == nil {
		lacks, err = unit.Lacks(ctx, r.needs(cfg, folder))
	}
	if errors.Is(err, errNoService) {
		fmt.Fprintf(out, "note: %v. The results hold for this shell only\n", err)
		for _, n := range credentialNeeds(secretsOf(cfg), folder) {
			if name := filepath.Base(n.Path); name != "passphrase" { // which the packaged unit loads
				fmt.Fprintf(out, "the service needs LoadCredential=%s:%s (systemctl edit hotlined@%s)\n", name, n.Path,
					filepath.Base(folder))
			}
		}
		return false, nil
	}
	if err != nil {
		return true, err
	}
	fmt.Fprintf(out, "running with the user, the limits and the credentials of %s\n", unit)
	var output cappedBuffer
	code, err := unit.Run(ctx, nil, io.MultiWriter(out, &output), c.ErrOrStderr(), append([]string{"--config", path}, r.args...)...)
	if err == nil && code != exitOK && r.needsAfterFailure != nil {
		var more serviceLacks
		more, err = unit.Lacks(ctx, r.needsAfterFailure(output.String()))
		lacks = append(lacks, more...)
	}
	lacks.Print(out, unit)
	switch {
	case err != nil:
		return true, err
	case unit.NeedsReload(ctx):
		fmt.Fprintf(out, "systemd has not read the changes to %s, so they may not be tested: "+
			"run systemctl daemon-reload, and this command again\n", unit)
		return true, exitCode(max(code, exitStopped))
	case code != exitOK:
		return true, exitCode(code)
	case len(lacks) > 0:
		return true, runFailure{errors.New("the service cannot use all that the configuration names: see the lines above")}
	}
	return true, nil
}

// maxKeptOutput limits how much of a command's output is searched for paths.
const maxKeptOutput = 64 << 10

// cappedBuffer keeps the first maxKeptOutput bytes that are written to it.
type cappedBuffer struct{ text strings.Builder }

func (b *cappedBuffer) Write(p []byte) (int, error) {
	b.text.Write(p[:min(len(p), maxKeptOutput-b.text.Len())])
	return len(p), nil
}

func (b *cappedBuffer) String() string { return b.text.String() }
