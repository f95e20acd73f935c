package main

import (
	"os"
	"path/filepath"
	"testing"
)

// Promise: an export needs no folder to be made by hand.
func TestExportMakesItsParents(t *testing.T) {
	parent := filepath.Join(t.TempDir(), "exports", "2027")
	atFarDesks(t, func(d farDesks) { d.run("XA-U1", "export", parent+"/01-01/") })
	if list, err := os.ReadDir(parent); err != nil || len(list) != 1 || list[0].Name() != "01-01" {
		t.Errorf("%v, %v", list, err)
	}
}

// Promise: a small log, of which nothing is reused, does not look like a fault.
func TestPreviousExplainsWhatItFetches(t *testing.T) {
	first, second := filepath.Join(t.TempDir(), "first"), filepath.Join(t.TempDir(), "second")
	atFarDesks(t, func(d farDesks) {
		d.run("XA-U1", "export", first)
		d.shows(d.run("XA-U1", "export", second, "--previous", first), "0 entries are from", "full blocks", "! new")
	})
}
