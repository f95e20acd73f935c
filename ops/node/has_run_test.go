package node_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// hasRunMark returns the path of the one mark in a node's keys folder.
func hasRunMark(t *testing.T, c *config.Config) string {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(c.Keys.Dir, "has-run.*"))
	if err != nil || len(list) != 1 {
		t.Fatalf("the marks are %v: %v", list, err)
	}
	return list[0]
}

// removeHasRunMark makes a node's keys folder like a copy from before its first start.
func removeHasRunMark(t *testing.T, c *config.Config) {
	t.Helper()
	if err := os.Remove(hasRunMark(t, c)); err != nil {
		t.Fatal(err)
	}
}

// startWithoutVolume starts and stops a node with an empty data directory, and returns the error
// of that start. isNew says that a person has marked the group as new.
func startWithoutVolume(t *testing.T, c *config.Config, isNew bool) error {
	t.Helper()
	unmounted := *c
	unmounted.Data = t.TempDir()
	if isNew {
		if err := node.Found(&unmounted); err != nil {
			t.Fatal(err)
		}
	}
	opt := node.Options{Passphrase: testPassphrase, Logger: slog.New(slog.DiscardHandler)}
	wire(t, &opt)
	n, err := node.Open(&unmounted, opt)
	if err == nil {
		return n.Close()
	}
	if _, statErr := os.Stat(filepath.Join(unmounted.Data, "raft")); statErr == nil {
		t.Error("a refused start has begun a log")
	}
	return err
}

// Promise: a node that has run begins no second log in an empty data directory, also if its group
// is called new, and also if it first ran under a release that left no mark.
func TestNodeThatHasRunFoundsNoLog(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		c := a.cfgs[0]
		w.startAll(a)
		a.stop(t, 0)
		removeHasRunMark(t, c)
		a.nodes[0] = w.start(c)
		a.stop(t, 0)

		for _, isNew := range []bool{false, true} {
			err := startWithoutVolume(t, c, isNew)
			if err == nil || !strings.Contains(err.Error(), hasRunMark(t, c)) {
				t.Errorf("new group %t: %v", isNew, err)
			}
		}
		joining := *c
		joining.Group.Join = true
		if err := startWithoutVolume(t, &joining, false); err != nil {
			t.Errorf("a node that joins: %v", err)
		}
	})
}

// Promise: the mark stops only the log that it is of. A folder may be copied for another node,
// serve a trial before the real convention, and outlast a generation of the log.
func TestMarkOfAnotherLogStopsNoStart(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		c := w.parties["XA"].cfgs[0]
		if err := startWithoutVolume(t, c, false); err != nil {
			t.Fatal(err)
		}
		own := hasRunMark(t, c)
		for field, other := range map[int]string{1: "XA-2", 2: "0123456789ab", 3: "0"} {
			name := strings.Split(filepath.Base(own), ".")
			name[field] = other
			if err := os.Rename(own, filepath.Join(c.Keys.Dir, strings.Join(name, "."))); err != nil {
				t.Fatal(err)
			}
			if err := startWithoutVolume(t, c, false); err != nil {
				t.Errorf("beside the mark %v: %v", name, err)
			}
		}
	})
}
