package node_test

import (
	"flag"
	"runtime"
	"testing"

	"go.uber.org/goleak"

	"example.org/hotline/hotline/node"
	_ "example.org/hotline/testnet/quick"
)

// Promise: a closed node leaves no goroutine behind.
//
// The tests on real time wait for elections, so more run in parallel than there are cores, unless
// -parallel is set. On one processor, as under the race detector, they run in turn: a simulation
// never leaves it idle, and would starve a test on real sockets.
func TestMain(m *testing.M) {
	node.ServeBrokenParser()
	setParallel("4")
	flag.Parse()
	if runtime.GOMAXPROCS(0) == 1 {
		setParallel("1")
	}
	goleak.VerifyTestMain(m)
}

func setParallel(n string) {
	if err := flag.Set("test.parallel", n); err != nil {
		panic(err)
	}
}
