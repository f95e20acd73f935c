package wan

import (
	"net"
	"os"
	"testing"
	"time"
)

// Promise: linked namespaces reach each other, and the machine's own network is left as it was.
func TestLinkedNamespacesReachEachOther(t *testing.T) {
	if err := NamespacesAvailable(); err != nil {
		if os.Getenv("HOTLINE_NAMESPACES_REQUIRED") != "" {
			t.Fatal(err)
		}
		t.Skip(err)
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	host := func(label string) *Namespace {
		ns, err := NewNamespace(label)
		must(err)
		t.Cleanup(func() { must(ns.Close()) })
		return ns
	}
	a, b := host("a"), host("b")
	must(Link(End{In: a, Device: "to-b", Addr: "192.0.2.1/24"}, End{In: b, Device: "to-a", Addr: "192.0.2.2/24"}))
	var listener net.Listener
	must(b.Do(func() (err error) {
		listener, err = net.Listen("tcp", "192.0.2.2:4870")
		return err
	}))
	defer listener.Close()
	must(a.Do(func() error {
		conn, err := net.DialTimeout("tcp", "192.0.2.2:4870", time.Minute)
		if err != nil {
			return err
		}
		return conn.Close()
	}))
	if _, err := net.InterfaceByName("to-b"); err == nil {
		t.Error("the link is in the machine's own namespace")
	}
}
