package main

import (
	"errors"
	"path/filepath"
	"testing"

	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// Promise: the nodes of "testnet up" accept the page channel that it configures.
func TestNodesAcceptTheDemonstrationsPager(t *testing.T) {
	dir := t.TempDir()
	w, err := network.New(network.Options{Dir: dir, Parties: 2, Nodes: 1, Terms: network.DemoTerms(),
		Tune: addFilePageChannel})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if _, err := config.Load(filepath.Join(dir, "XA", "XA-1", "hotlined.toml")); err != nil {
		t.Error(err)
	}
}

// Promise: a failed demonstration ends with one line, not with the nodes' logs.
func TestFailureIsOneLine(t *testing.T) {
	got := trimQuotedNodeLog(errors.New("node XB-1 ended (signal: killed); its log /x/log.txt ends:\nfirst\nsecond"))
	if want := "node XB-1 ended (signal: killed); --verbose also prints the end of each node's log"; got.Error() != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
