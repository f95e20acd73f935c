package main

import (
	"bufio"
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
)

// stopDyingNode runs stop against a node that has hung up, but still holds the returned lock.
func stopDyingNode(t *testing.T) (*os.File, <-chan error) {
	t.Chdir(t.TempDir())
	succeeds(t, os.Mkdir(stateFolder, 0o700))
	succeeds(t, save(keysFile, &identity{}))
	lock := must(os.Open(stateFolder))
	t.Cleanup(func() { lock.Close() })
	succeeds(t, exclude(lock))
	orders := must(net.Listen("unix", socketFile))
	defer orders.Close()
	stopped := make(chan error, 1)
	go func() { stopped <- execute("stop", nil) }()
	conn := must(orders.Accept())
	defer conn.Close()
	must(bufio.NewReader(conn).ReadString('\n'))
	return lock, stopped
}

func TestStopWaitsForTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lock, stopped := stopDyingNode(t)
		synctest.Wait()
		if len(stopped) > 0 {
			t.Fatalf("stop returned %v while the node held its lock", <-stopped)
		}
		lock.Close()
		succeeds(t, <-stopped)
		succeeds(t, execute("backup", nil))
		succeeds(t, execute("restore", nil))
	})
}

func TestStopGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, stopped := stopDyingNode(t)
		if err := <-stopped; !errors.Is(err, syscall.EWOULDBLOCK) {
			t.Fatalf("stop returned %v though the node kept its lock", err)
		}
	})
}
