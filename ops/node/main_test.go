package node_test

import (
	"testing"

	"go.uber.org/goleak"

	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/quick"
)

// Promise: a closed node leaves no goroutine behind.
func TestMain(m *testing.M) {
	node.ServeBrokenParser()
	quick.ParseFlags()
	goleak.VerifyTestMain(m)
}
