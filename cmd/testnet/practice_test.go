package main

import (
	"path/filepath"
	"testing"

	"example.org/hotline/ops/config"
	"example.org/hotline/testnet"
)

// Promise: the nodes of "testnet up" accept the page channel that it configures.
func TestNodesAcceptTheDemonstrationsPager(t *testing.T) {
	dir := t.TempDir()
	w, err := testnet.New(testnet.Options{Dir: dir, Parties: 2, Nodes: 1, Terms: testnet.DemoTerms(),
		Tune: addFilePageChannel})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if _, err := config.Load(filepath.Join(dir, "XA", "XA-1", "hotlined.toml")); err != nil {
		t.Error(err)
	}
}
