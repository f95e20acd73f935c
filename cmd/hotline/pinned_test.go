package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// Promise: the screens and the JSON of the verbs that read change only on purpose. -update rewrites
// the files in testdata/pinned.
func TestPinnedOutput(t *testing.T) {
	quick.Omit(t, "two real groups")
	runScenes(t, "pinned", patientTerms(), func(o *network.Options) { o.Suite, o.Sensor = hotline.Suite3, false })
}

// pinned NAME ARG... runs a command with and without --json. It compares the screen, and the keys
// and types of the JSON, with NAME.golden. A line that has --json already gets no screen.
func pinned(ts *testscript.TestScript, _ bool, args []string) {
	output := func(more ...string) string {
		var out, complaints stream
		if code := runWithStreams(ts, slices.Concat(args[1:], more), &out, &complaints); code != exitOK {
			ts.Fatalf("exit code %d: %s", code, &complaints)
		}
		return out.String()
	}
	screen := ""
	if !slices.Contains(args, "--json") {
		screen = withoutChance(output())
	}
	var value any
	ts.Check(json.Unmarshal([]byte(output("--json")), &value))
	shape := map[string]bool{}
	addShape(shape, "", value)
	got := screen + "\n-- json --\n" + strings.Join(slices.Sorted(maps.Keys(shape)), "\n") + "\n"

	file := filepath.Join(packageDir, "testdata", "pinned", args[0]+".golden")
	if *update {
		ts.Check(os.WriteFile(file, []byte(got), 0o644))
	}
	fmt.Fprint(ts.Stdout(), got)
	want, err := os.ReadFile(file)
	ts.Check(err)
	if got != string(want) {
		ts.Fatalf("the output differs from %s: run the test with -update, and read the diff", file)
	}
}

// raced lists the parts of the JSON whose keys depend on what the nodes have exchanged by then.
var raced = []string{".header.peer", ".cosigned", ".peers[].head", ".peers[].nodes"}

// addShape notes the path and type of each value that is no object or list with content.
func addShape(shape map[string]bool, path string, value any) {
	if slices.Contains(raced, path) {
		return
	}
	switch v := value.(type) {
	case map[string]any:
		for key, x := range v {
			addShape(shape, path+"."+key, x)
		}
		if len(v) == 0 {
			shape[path+" {}"] = true
		}
	case []any:
		for _, x := range v {
			addShape(shape, path+"[]", x)
		}
		if len(v) == 0 {
			shape[path+" []"] = true
		}
	case string:
		shape[path+" text"] = true
	case float64:
		shape[path+" number"] = true
	case bool:
		shape[path+" bool"] = true
	default:
		shape[path+" null"] = true
	}
}

// chance matches what differs between two runs. Runs of spaces are among it, because they align
// columns of such values.
var chance = []struct {
	pattern *regexp.Regexp
	name    string
}{
	{regexp.MustCompile(` \((\d{4}-\d\d-\d\d )?\d\d:\d\d \S+\)`), ""}, // the local time
	{regexp.MustCompile(`\b[0-9a-f]{8,}\b`), "ID"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:[\d.]+)?(Z| UTC)?)?|\b\d\d:\d\d(:\d\d)?(Z| UTC)`), "TIME"},
	{regexp.MustCompile(`\b\d+ (h|min|s)\b( \d+ (min|s)\b)?`), "SPAN"},
	{regexp.MustCompile(`entry \d+`), "entry N"},
	{regexp.MustCompile(`  +`), "  "},
}

func withoutChance(screen string) string {
	for _, c := range chance {
		screen = c.pattern.ReplaceAllString(screen, c.name)
	}
	return screen
}
