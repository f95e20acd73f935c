package main

import (
	"testing"

	"example.org/hotline/hotline/hotlinetest"
)

// TestPrintedCommandsAreThere: this program knows every command of its own that help, errors, hints
// or documents show, with the shown flags and arguments.
func TestPrintedCommandsAreThere(t *testing.T) {
	list, err := hotlinetest.PrintedCommands("../..", "hotlined")
	if err != nil || len(list) < 5 {
		t.Fatalf("%d command lines were found, %v", len(list), err)
	}
	for _, p := range list {
		if err := p.Try(newRootCmd()); err != nil {
			t.Errorf("%s: hotlined %s: %v", p.Place, p.Line, err)
		}
	}
}
