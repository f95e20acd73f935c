package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// Promise: an export needs no folder to be made by hand.
func TestExportMakesItsParents(t *testing.T) {
	parent := filepath.Join(t.TempDir(), "exports", "2027")
	if tmp, err := makeSiblingTempDir(parent + "/01-01/"); err != nil || filepath.Dir(tmp) != parent {
		t.Errorf("%s, %v", tmp, err)
	}
}

// Promise: a small log, of which nothing is reused, does not look like a fault.
func TestPreviousExplainsWhatItFetches(t *testing.T) {
	var b strings.Builder
	(&previousLog{dir: "old"}).printReusedEntryCount(&b, 108)
	if got := b.String(); !strings.Contains(got, "full blocks") || strings.Contains(got, "new") {
		t.Error(got)
	}
}
