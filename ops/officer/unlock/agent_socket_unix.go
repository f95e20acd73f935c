//go:build !windows

package unlock

import (
	"errors"
	"fmt"
	"net"
	"syscall"
)

// listen opens a socket at path. The mode of its directory keeps other users out.
func listen(path string) (net.Listener, error) {
	l, err := net.Listen("unix", path)
	if errors.Is(err, syscall.EINVAL) {
		return nil, fmt.Errorf("the path %s is too long for a socket: move the home directory to a shorter one", path)
	}
	return l, err
}

func dial(path string) (net.Conn, error) { return net.Dial("unix", path) }
