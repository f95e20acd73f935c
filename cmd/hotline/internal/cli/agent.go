package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/unlock"
	"example.org/hotline/ops/setup"
)

// agentCommand is the hidden command that runs the agent, which keeps the unlocked key in memory.
const agentCommand = "agent"

// NewAgentCmd returns the hidden command that reads a passphrase from standard input, unlocks the
// key, and signs with it for other commands.
func NewAgentCmd(a *App) *cobra.Command {
	return &cobra.Command{
		Use: agentCommand, Hidden: true, Short: "Hold the key for a sitting; commands start this by themselves",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			protectMemory()
			pass, err := io.ReadAll(io.LimitReader(a.In, keys.MaxPassphrase+1))
			if err != nil {
				return err
			}
			ctx, stop := InterruptibleContext(cmd)
			defer stop()
			return unlock.HoldKey(ctx, a.Home, pass, func() {
				fmt.Fprintln(os.Stdout, "open")
				_ = os.Stdout.Close()
			})
		},
	}
}

// startKeyAgent starts the background process that keeps the key unlocked, and returns once that
// process is ready. The agent outlives this command.
func (a *App) startKeyAgent(passphrase []byte) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	home, err := filepath.Abs(a.Home)
	if err != nil {
		return err
	}
	agent := exec.Cmd{Path: program, Args: []string{os.Args[0], agentCommand, "--home", home}, Dir: "/"}
	setup.Detach(&agent)
	in, err := agent.StdinPipe()
	if err != nil {
		return err
	}
	out, err := agent.StdoutPipe()
	if err != nil {
		return err
	}
	trouble, err := agent.StderrPipe()
	if err != nil {
		return err
	}
	if err := agent.Start(); err != nil {
		return err
	}
	_, err = in.Write(passphrase)
	if err := errors.Join(err, in.Close()); err != nil {
		return err
	}
	if ready, err := io.ReadAll(out); err != nil || len(ready) == 0 {
		text, _ := io.ReadAll(trouble)
		return errors.Join(err, errors.New(prose.OneLine(strings.TrimSpace(string(text)))), agent.Wait())
	}
	return errors.Join(trouble.Close(), agent.Process.Release())
}
