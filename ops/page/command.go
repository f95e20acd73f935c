package page

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"
)

// commandChannel runs a program of the party, without a shell, with the JSON of a page on standard
// input. A page is delivered if the program exits with 0. At the end of the attempt the whole
// process group is killed: a child process must not prolong the attempt or outlive it.
type commandChannel struct {
	oneShot
	argv []string
}

// killWait limits the wait for a paging program to exit after it was killed.
const killWait = time.Second

// commandPath is the whole environment of the program: the daemon's own environment may hold
// secrets.
var commandPath = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}

func (c *commandChannel) Send(ctx context.Context, n *Notice) error {
	cmd := exec.CommandContext(ctx, c.argv[0], c.argv[1:]...)
	cmd.Env, cmd.Dir, cmd.WaitDelay = commandPath, "/", killWait
	cmd.Stdin = bytes.NewReader(append(n.JSON(), '\n'))
	killGroup := useOwnProcessGroup(cmd)
	cmd.Cancel = killGroup
	if err := cmd.Start(); err != nil {
		return err
	}
	err := cmd.Wait()
	_ = killGroup() // Kill any child processes that the program left running.
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &exit):
		return fmt.Errorf("%s ended with %s", c.argv[0], exit.ProcessState)
	}
	return err
}
