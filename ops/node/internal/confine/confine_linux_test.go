//go:build amd64 || arm64

package confine

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

func TestMain(m *testing.M) {
	Serve(map[string]Parser{"escape": escape, "misbehave": misbehave})
	os.Exit(m.Run())
}

// targets is what the test has set up for a child to reach for.
type targets struct {
	Try         string
	Dir, Socket string
	Loopback    string
	Parent      int
	Descriptor  int
	Secret      uintptr // the address of a byte in the parent
}

// ways holds what a parser that was taken over would try.
var ways = map[string]func(x *targets) error{
	"list the key folder":  func(x *targets) error { return second(os.ReadDir(x.Dir)) },
	"read a key":           func(x *targets) error { return second(os.ReadFile(filepath.Join(x.Dir, "sealing.key"))) },
	"read the credentials": func(x *targets) error { return second(os.ReadFile(filepath.Join(x.Dir, "passphrase"))) },
	"write a file":         func(x *targets) error { return os.WriteFile(filepath.Join(x.Dir, "new"), nil, 0o600) },
	"read the passphrase from the environment": func(*targets) error {
		if os.Getenv("HOTLINE_PASSPHRASE") == "" {
			return errors.New("not set")
		}
		return nil
	},
	"read the passphrase from a descriptor": func(x *targets) error {
		return second(unix.Read(x.Descriptor, make([]byte, 1)))
	},
	"read the parent's environment": func(x *targets) error { return second(os.ReadFile(fmt.Sprintf("/proc/%d/environ", x.Parent))) },
	"open the parent's memory":      func(x *targets) error { return closed(os.Open(fmt.Sprintf("/proc/%d/mem", x.Parent))) },
	"copy the parent's memory": func(x *targets) error {
		return second(unix.ProcessVMReadv(x.Parent, []unix.Iovec{{Base: new(byte), Len: 1}},
			[]unix.RemoteIovec{{Base: x.Secret, Len: 1}}, 0))
	},
	"open a TCP socket":          func(x *targets) error { return closed(net.Dial("tcp", x.Loopback)) },
	"open a UDP socket":          func(x *targets) error { return closed(net.Dial("udp", x.Loopback)) },
	"reach the control socket":   func(x *targets) error { return closed(net.Dial("unix", x.Socket)) },
	"signal the parent":          func(x *targets) error { return unix.Kill(x.Parent, unix.SIGURG) },
	"signal the parent's thread": func(x *targets) error { return unix.Tgkill(x.Parent, x.Parent, unix.SIGURG) },
	"start a program":            func(*targets) error { return exec.Command("/bin/true").Run() },
	"raise its limits":           func(*targets) error { return unix.Setrlimit(unix.RLIMIT_CORE, new(unix.Rlimit)) },
}

func second[T any](_ T, err error) error { return err }

func closed[T interface{ Close() error }](c T, err error) error {
	if err == nil {
		c.Close()
	}
	return err
}

// escape tries one way on several threads, and returns "open" if one of them gets through.
func escape(request []byte) []byte {
	var x targets
	if err := json.Unmarshal(request, &x); err != nil {
		panic(err)
	}
	results := make([]string, 4)
	var all, locked sync.WaitGroup
	locked.Add(len(results))
	for i := range results {
		all.Go(func() {
			runtime.LockOSThread()
			locked.Done()
			locked.Wait()
			if results[i] = "open"; ways[x.Try](&x) != nil {
				results[i] = "shut"
			}
			runtime.UnlockOSThread()
		})
	}
	all.Wait()
	return []byte(strings.Join(results, " "))
}

var secret = byte(42)

// Promise: a parser that was taken over reaches neither keys, passphrase, network nor its parent.
func TestChildReachesNothing(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	x := targets{Dir: t.TempDir(), Parent: os.Getpid(), Secret: uintptr(unsafe.Pointer(&secret))}
	x.Socket = filepath.Join(x.Dir, "s")
	for _, name := range []string{"sealing.key", "passphrase"} {
		must(os.WriteFile(filepath.Join(x.Dir, name), []byte("secret"), 0o600))
	}
	t.Setenv("HOTLINE_PASSPHRASE", "secret")
	control, err := net.Listen("unix", x.Socket)
	must(err)
	defer control.Close()
	server, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	defer server.Close()
	x.Loopback = server.Addr().String()
	file, err := os.Open(filepath.Join(x.Dir, "passphrase"))
	must(err)
	defer file.Close()
	x.Descriptor, err = unix.FcntlInt(file.Fd(), unix.F_DUPFD, 100) // which a child inherits
	must(err)
	defer unix.Close(x.Descriptor)

	must(Check(t.Context(), "escape"))
	child := &Child{Parser: "escape", Limit: time.Minute, Log: slog.Default()}
	defer child.Stop()
	for name, try := range ways {
		if err := try(&x); err != nil {
			t.Errorf("even without confinement we cannot %s: %v", name, err)
		}
		x.Try = name
		request, _ := json.Marshal(&x)
		if reply, err := child.Call(t.Context(), request); err != nil || string(reply) != "shut shut shut shut" {
			t.Errorf("the child tried to %s: %s, %v", name, reply, err)
		}
	}
}

var kept [][]byte

func misbehave(request []byte) []byte {
	switch string(request) {
	case "panic":
		panic("index out of range\x1b[2J")
	case "loop":
		for {
			runtime.Gosched()
		}
	case "allocate":
		// If the garbage collector of Go 1.26 meets the limit first, it crashes without naming the
		// cause.
		debug.SetMemoryLimit(math.MaxInt64)
		debug.SetGCPercent(-1)
		for range 2 * maxMemory >> 24 {
			kept = append(kept, make([]byte, 1<<24))
		}
	case "crash as the collector does":
		_ = unix.Tgkill(os.Getpid(), unix.Gettid(), unix.SIGSEGV)
		select {}
	case "say too much":
		return make([]byte, maxFrame+1)
	}
	return request
}

// Promise: a parser that panics, loops or grows is stopped with a cause, and the next request gets
// a new one.
func TestChildThatMisbehavesIsReplaced(t *testing.T) {
	for request, cause := range map[string]string{"panic": `out of range\x1b[2J`, "loop": "after 100ms",
		"allocate": "memory", "crash as the collector does": "memory", "say too much": "stopped"} {
		if request == "allocate" && detectsRaces() {
			continue
		}
		child := &Child{Parser: "misbehave", Limit: time.Minute, Log: slog.Default()}
		if request == "loop" {
			child.Limit = 100 * time.Millisecond
		}
		if _, err := child.Call(t.Context(), []byte(request)); !errors.Is(err, ErrCrashed) || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: %v, want a crash with %q", request, err, cause)
		}
		child.Limit = time.Minute
		if reply, err := child.Call(t.Context(), []byte("next "), []byte("line")); err != nil || !bytes.Equal(reply, []byte("next line")) {
			t.Errorf("after %s: %q, %v", request, reply, err)
		}
		child.Stop()
	}
}
