package console

import (
	"testing"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// Promise: a running console whose nodes have all moved finds them in its folder of documents.
func TestConsoleFindsNodesThatHaveMoved(t *testing.T) {
	quick.Omit(t, "two nodes")
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		b := openFarConsole(t, w, 0, "L1")
		i := b.console.site.Sessions.Current()[0]
		node := i.Directory().Nodes[0]
		i.Client.Use([]desk.Node{{Name: node.Name, Addr: "192.0.2.9:4870", Key: node.Key}})
		moved := time.Now()
		time.Sleep(2 * time.Minute)
		p := i.CurrentStatus()
		if p.Lost != nil || !p.At.After(moved.Add(time.Minute)) {
			t.Errorf("the console shows the state of %v: %v", p.At.Sub(moved), p.Lost)
		}
	})
}
