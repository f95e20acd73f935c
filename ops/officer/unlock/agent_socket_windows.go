package unlock

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"time"

	"github.com/Microsoft/go-winio"
	"golang.org/x/sys/windows"

	"example.org/hotline/crypto/keys"
)

// Windows has Unix sockets too, but no file mode guards them, and they fail in a home directory on
// a file server. So the agent listens on a named pipe, and the file at the socket's path names it.
// Each agent takes a new name, because a locked one keeps its pipe while a watch is connected.

const pipePrefix = `\\.\pipe\hotline-agent-`

// pipeSuffix keeps a damaged file from naming anything but an agent's pipe.
var pipeSuffix = regexp.MustCompile(`^[A-Z2-7]+$`)

// pipeListener removes the file with the name of its pipe when it is closed.
type pipeListener struct {
	net.Listener
	path string
}

func (l pipeListener) Close() error { return errors.Join(os.Remove(l.path), l.Listener.Close()) }

// listen opens a pipe that only this user can reach, and only from this machine.
func listen(path string) (net.Listener, error) {
	token, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return nil, err
	}
	suffix := rand.Text()
	l, err := winio.ListenPipe(pipePrefix+suffix,
		&winio.PipeConfig{SecurityDescriptor: fmt.Sprintf("O:%[1]sD:P(A;;GA;;;%[1]s)", token.User.Sid)})
	if err != nil {
		return nil, err
	}
	// The library holds the name with an instance that it never serves. Windows connects nobody to
	// that one, but Wine gives it to the first caller.
	if conn, err := winio.DialPipe(pipePrefix+suffix, new(50*time.Millisecond)); err == nil {
		_ = conn.Close()
	}
	if err := keys.Write(path, []byte(suffix)); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return pipeListener{l, path}, nil
}

func dial(path string) (net.Conn, error) {
	suffix, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if !pipeSuffix.Match(suffix) {
		return nil, fmt.Errorf("%s names no pipe", path)
	}
	conn, err := winio.DialPipe(pipePrefix+string(suffix), new(requestTimeout))
	if err != nil {
		return nil, err
	}
	if err := checkPipeOwner(conn); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// checkPipeOwner refuses a pipe of another user, who could take the name of an agent that was
// killed, and read what the officer signs.
func checkPipeOwner(conn net.Conn) error {
	token, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	pipe, ok := conn.(interface{ Fd() uintptr })
	if !ok {
		return errors.New("the agent's pipe has no handle")
	}
	sd, err := windows.GetSecurityInfo(windows.Handle(pipe.Fd()), windows.SE_KERNEL_OBJECT,
		windows.OWNER_SECURITY_INFORMATION)
	if err != nil {
		return err
	}
	owner, _, err := sd.Owner()
	if err == nil && (owner == nil || !owner.Equals(token.User.Sid)) {
		err = errors.New("the agent's pipe belongs to another user")
	}
	return err
}
