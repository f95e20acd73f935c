// Package wan joins sites on one machine by emulated long-distance lines. Start at [New] and
// [Net.Connect]. Each site is a [Namespace] (netns*.go), and each [Line] carries its IP packets
// through this process, which delays, drops and queues them. So TCP and UDP meet the same line, and
// the kernel needs no netem. No packet leaves the machine.
package wan

import (
	"errors"
	"fmt"
	"io"
	"sync"
)

// Net is a set of sites. Its methods must not be called concurrently.
type Net struct {
	Sites []*Namespace

	open []io.Closer // devices and sockets, whose goroutines end when they are closed
	wg   sync.WaitGroup
}

// Addr returns the IP address of a host at a site. Both count from 0. The addresses are from the
// range that RFC 2544 reserves for benchmarks.
func Addr(site, host int) string { return fmt.Sprintf("198.18.%d.%d", site, host+1) }

// New creates sites that are not connected yet, each with the addresses of that many hosts. The
// caller must close the Net.
func New(sites, hosts int) (*Net, error) {
	n := new(Net)
	for site := range sites {
		ns, err := NewNamespace("site")
		if err != nil {
			return nil, errors.Join(err, n.Close())
		}
		n.Sites = append(n.Sites, ns)
		for host := range hosts {
			if err := ns.Run("ip", "address", "add", Addr(site, host)+"/32", "dev", "lo"); err != nil {
				return nil, errors.Join(err, n.Close())
			}
		}
	}
	return n, nil
}

// Connect lays a line between two sites.
func (n *Net) Connect(a, b int, p Profile) (*Line, error) {
	atA, err := n.openLineDevice(a, b)
	if err != nil {
		return nil, err
	}
	atB, err := n.openLineDevice(b, a)
	if err != nil {
		return nil, err
	}
	l := &Line{profile: p}
	n.wg.Go(func() { l.carryPackets(atA, atB) })
	n.wg.Go(func() { l.carryPackets(atB, atA) })
	return l, nil
}

// openLineDevice returns a TUN device from which the packets that one site sends to another can be
// read.
func (n *Net) openLineDevice(fromSite, toSite int) (device io.ReadWriteCloser, err error) {
	ns, name := n.Sites[fromSite], fmt.Sprintf("to%d", toSite)
	if err := ns.Do(func() (err error) { device, err = openTUN(name); return err }); err != nil {
		return nil, fmt.Errorf("open a TUN device: %w", err)
	}
	n.open = append(n.open, device)
	// Without an IPv6 address the kernel puts no packets of its own on the line.
	return device, errors.Join(ns.Run("ip", "link", "set", "dev", name, "addrgenmode", "none"),
		ns.Run("ip", "link", "set", "dev", name, "up"),
		ns.Run("ip", "route", "add", fmt.Sprintf("198.18.%d.0/24", toSite), "dev", name, "src", Addr(fromSite, 0)))
}

// Close removes the lines and the sites. The caller must stop what it started there.
func (n *Net) Close() error {
	var errs []error
	for _, c := range n.open {
		errs = append(errs, c.Close())
	}
	n.wg.Wait()
	for _, ns := range n.Sites {
		errs = append(errs, ns.Close())
	}
	return errors.Join(errs...)
}
