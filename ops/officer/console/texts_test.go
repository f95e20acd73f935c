package console

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
)

// TestEveryTextIsThereAndShown: the views name only texts that the codebook has, and the codebook
// has none that no view shows.
func TestEveryTextIsThereAndShown(t *testing.T) {
	named := map[string]bool{}
	for _, pattern := range []string{"*.go", "internal/read/*.go", "internal/write/*.go", "internal/web/*.go",
		"internal/session/*.go", "internal/web/html/*.html", "internal/web/html/*/*.html", "../words/*.go",
		"../terminal/*.go", "../board/*.go", "../report/*.go", "../unwarned.go", "../prose/*.go",
		"../cases/withdrawn.go",
		"../../../cmd/hotline/internal/watch/*.go", "../../../cmd/hotline/internal/viewing/*.go"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %v", pattern, err)
		}
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue // a test shows nothing to an officer
			}
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range regexp.MustCompile(`(?:\bsay "|\bTranslate\("|"console\.)([a-z-]*[a-z])"`).FindAllSubmatch(text, -1) {
				named["console."+string(m[1])] = true
			}
			for _, m := range regexp.MustCompile(`WordCode = "([a-z-]+)"`).FindAllSubmatch(text, -1) {
				named["console.word-"+string(m[1])] = true
			}
		}
	}
	for _, k := range codebook.Open(codebook.English).Keys() {
		if strings.HasPrefix(string(k), "console.") && !named[string(k)] {
			t.Errorf("no view shows %s", k)
		}
		delete(named, string(k))
	}
	for k := range named {
		t.Errorf("the codebook lacks %s", k)
	}
}
