package wan

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
)

// With Linux network namespaces, tests can put real firewalls, address translation and slow lines
// between processes on one machine. That needs root and the ip command of iproute2.
//
// The namespaces are linked only to each other. The machine's own network is never changed, and no
// packet can leave the machine.

// A Namespace is one host with its own interfaces, routes and firewall.
type Namespace struct {
	name string
}

// created counts this process's namespaces, to give each a unique name.
var created atomic.Uint32

// NamespacesAvailable returns an error if this process cannot create namespaces.
func NamespacesAvailable() error {
	ns, err := NewNamespace("probe")
	if err != nil {
		return fmt.Errorf("network namespaces need Linux, root and iproute2: %w", err)
	}
	return ns.Close()
}

// NewNamespace creates a namespace that has only a loopback interface. The label becomes part of
// its name in "ip netns list". The caller must close it.
func NewNamespace(label string) (*Namespace, error) {
	ns := &Namespace{fmt.Sprintf("hotline-%d-%d-%s", os.Getpid(), created.Add(1), label)}
	if err := runCommand("ip", "netns", "add", ns.name); err != nil {
		return nil, err
	}
	if err := ns.Run("ip", "link", "set", "lo", "up"); err != nil {
		return nil, errors.Join(err, ns.Close())
	}
	return ns, nil
}

// Close removes the namespace. The kernel deletes its interfaces once the last process and socket
// in it are gone, so the caller must also stop what it started there.
func (ns *Namespace) Close() error { return runCommand("ip", "netns", "delete", ns.name) }

// Args returns the command line that runs a command in the namespace. The command replaces the
// wrapper, so signals reach it directly.
func (ns *Namespace) Args(command ...string) []string {
	return append([]string{"ip", "netns", "exec", ns.name}, command...)
}

// inheritedVariable tells a process which namespace it was started in.
const inheritedVariable = "HOTLINE_NAMESPACE"

// Command returns a command that runs in the namespace.
func (ns *Namespace) Command(command ...string) *exec.Cmd {
	args := ns.Args(command...)
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), inheritedVariable+"="+ns.name)
	return cmd
}

// FromParentProcess returns the namespace in which [Namespace.Command] started this process, or
// nil. Its creator closes it.
func FromParentProcess() *Namespace {
	if name := os.Getenv(inheritedVariable); name != "" {
		return &Namespace{name}
	}
	return nil
}

// Run runs a command in the namespace and waits for it. An error includes the command's output.
func (ns *Namespace) Run(command ...string) error { return runCommand(ns.Args(command...)...) }

// EnableIPForwarding makes the namespace a router for IPv4.
func (ns *Namespace) EnableIPForwarding() error {
	return ns.Do(func() error { return os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0o600) })
}

// An End is one end of a link.
type End struct {
	In      *Namespace
	Device  string // name of the new interface
	Addr    string // address with prefix length, such as 192.0.2.1/24; empty for none
	Gateway string // if set, the namespace's default route leads to this address
}

// Link connects two namespaces with a pair of virtual Ethernet interfaces.
func Link(a, b End) error {
	err := a.In.Run("ip", "link", "add", "name", a.Device, "type", "veth", "peer", "name", b.Device, "netns", b.In.name)
	if err != nil {
		return err
	}
	return errors.Join(a.configure(), b.configure())
}

func (e End) configure() error {
	if err := e.In.Run("ip", "link", "set", "dev", e.Device, "up"); err != nil || e.Addr == "" {
		return err
	}
	if err := e.In.Run("ip", "address", "add", e.Addr, "dev", e.Device); err != nil || e.Gateway == "" {
		return err
	}
	return e.In.Run("ip", "route", "add", "default", "via", e.Gateway)
}

func runCommand(command ...string) error {
	out, err := exec.Command(command[0], command[1:]...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(command, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}
