package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// probeCommand is the command of this program that must call [probeService].
const probeCommand = "probe"

// probeAccess is a way to use something.
type probeAccess string

// The kinds of access.
const (
	needsRead       probeAccess = "read"
	needsWrite      probeAccess = "write to"
	needsExecute    probeAccess = "run"
	needsCredential probeAccess = "load the credential"
	needsListen     probeAccess = "listen on port"
)

// A serviceNeed is something outside the process that a node must be able to use.
type serviceNeed struct {
	For    string // the part of the configuration, such as "sensor border-1"
	Access probeAccess
	Path   string // for a credential, the file with its name from which the unit should load it
	Port   int
}

// probeReport is what the probe found as the service.
type probeReport struct {
	UID    int             `json:"uid"`
	Groups []int           `json:"groups"`
	Errors []syscall.Errno `json:"errors"` // for each need; 0 if it is met
}

// maxProbeBytes limits the list of needs.
const maxProbeBytes = 1 << 20

// probeService reads needs from in, tries each without changing anything, and writes the results to
// out.
func probeService(in io.Reader, out io.Writer) error {
	var needs []serviceNeed
	if err := json.NewDecoder(io.LimitReader(in, maxProbeBytes)).Decode(&needs); err != nil {
		return err
	}
	groups, err := os.Getgroups()
	if err != nil {
		return err
	}
	report := probeReport{UID: os.Getuid(), Groups: append(groups, os.Getgid())}
	for _, n := range needs {
		errno, _ := errors.AsType[syscall.Errno](n.try())
		report.Errors = append(report.Errors, errno)
	}
	return json.NewEncoder(out).Encode(report)
}

func (n serviceNeed) try() error {
	switch n.Access {
	case needsCredential:
		dir := os.Getenv("CREDENTIALS_DIRECTORY")
		if dir == "" {
			return syscall.ENOENT
		}
		return unix.Access(filepath.Join(dir, filepath.Base(n.Path)), unix.R_OK)
	case needsListen:
		return tryPort(n.Port)
	}
	info, err := os.Stat(n.Path)
	if err != nil {
		return err
	}
	return unix.Access(n.Path, uint32(n.permissions(info)))
}

// permissions returns the bits of a file's mode, as for "others", that the need takes.
func (n serviceNeed) permissions(info os.FileInfo) (bits os.FileMode) {
	switch n.Access {
	case needsRead:
		bits = unix.R_OK
	case needsWrite:
		bits = unix.W_OK
	}
	if info.IsDir() || n.Access == needsExecute {
		bits |= unix.X_OK
	}
	return bits
}

// tryPort binds to a port without listening. The kernel checks the right to a port before it checks
// whether the running node holds it.
func tryPort(port int) error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1) // so that a node can start meanwhile
	if err := unix.Bind(fd, &unix.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}); err == unix.EACCES {
		return err
	}
	return nil
}

// Lacks tries the needs as the service, and returns those that it cannot meet, with remedies.
func (u *serviceUnit) Lacks(ctx context.Context, needs []serviceNeed) (serviceLacks, error) {
	request, err := json.Marshal(needs)
	if err != nil {
		return nil, err
	}
	var out, errOut bytes.Buffer
	code, err := u.Run(ctx, bytes.NewReader(request), &out, &errOut, probeCommand)
	if err != nil {
		return nil, err
	}
	var report probeReport
	if code != 0 || json.Unmarshal(out.Bytes(), &report) != nil || len(report.Errors) != len(needs) {
		return nil, fmt.Errorf("%w: systemd-run: %s", errNoService, strings.TrimSpace(errOut.String()))
	}
	return u.explain(needs, report), nil
}
