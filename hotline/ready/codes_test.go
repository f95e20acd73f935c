package ready

import (
	"os"
	"strings"
	"testing"
)

// Promise: the runbook explains every code.
func TestRunbookExplainsEachCode(t *testing.T) {
	book, err := os.ReadFile("../../ops/docs/RUNBOOK.md")
	if err != nil {
		t.Fatal(err)
	}
	for code := range usual {
		if !strings.Contains(string(book), "\n| `"+string(code)+"` |") {
			t.Errorf("RUNBOOK.md has no row for %s", code)
		}
	}
}
