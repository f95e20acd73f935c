// The rule for generic types.

package tidy

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// genericHomes names, for each other module and each package of ours whose generic types we compile
// elsewhere, the packages that may do so. A name with a slash at its end stands for every package
// below.
var genericHomes = map[string][]string{
	"github.com/gaissmai/bart":         {"ops/input/ipaddr"},
	"github.com/benbjohnson/immutable": {"hotline/replica"},
	// link.Line, replica.Config and desk.Serve have *quic.Conn in their signatures.
	"github.com/quic-go/quic-go": {"hotline/desk", "hotline/transport", "hotline/link", "ops/node",
		"ops/node/", "hotline/replica"},
	"hotline/audit/internal/spill": {"hotline/audit", "hotline/audit/tally"},
	// Groups has two short methods.
	"hotline/audit/tally": {"hotline/audit/render"},
}

// Promise: the project stays quick to build. The compiler builds all methods of a generic type
// again in each package that can reach the type through fields, signatures or inlined functions.
func TestEachPackageKeepsItsRulesForGenerics(t *testing.T) {
	t.Parallel()
	list := exec.Command("go", "list", "-export", "-f", `{{if ne .Name "main"}}{{.ImportPath}} {{.Export}}{{end}}`,
		"./crypto/...", "./hotline/...", "./ops/...", "./cmd/hotline/internal/...")
	list.Dir, list.Stderr = repositoryRoot(t), t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	found := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		dir, file, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), modulePath+"/"), " ")
		if file == "" {
			continue
		}
		object, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, owner := range genericOwners(object) {
			if owner == dir {
				continue
			}
			found[owner] = true
			if !slices.ContainsFunc(genericHomes[owner], func(home string) bool { return covers(home, dir) }) {
				t.Errorf("%s compiles generic types of %s: put them behind an interface, as ipaddr.Networks does", dir, owner)
			}
		}
	}
	for owner := range genericHomes {
		if !found[owner] {
			t.Errorf("no package compiles generic types of %s: take it off the list, or adapt genericOwners", owner)
		}
	}
}

// genericOwners returns the other modules, and our packages, of which a compiled package holds
// symbols such as "host/owner/module/package.(*Type[go.shape.string]).Method".
func genericOwners(object []byte) []string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
	const least = 10 // fewer symbols cost nothing, and one may be two names that stand side by side
	symbols := map[string]int{}
	for before := range bytes.SplitSeq(object, []byte("[go.shape.")) {
		before, isMethod := bytes.CutSuffix(bytes.TrimRight(before, letters), []byte(".(*"))
		if !isMethod {
			continue
		}
		// Names follow each other without a separator, so only a known start can be found.
		name := string(before[max(0, len(before)-100):])
		name = name[len(strings.TrimRight(name, letters+"./-")):]
		if i := strings.LastIndex(name, modulePath+"/"); i >= 0 && !strings.Contains(name[i+len(modulePath):], ".") {
			symbols[name[i+len(modulePath)+1:]]++
		}
		for _, module := range daemonModules {
			if i := strings.LastIndex(name, module); i >= 0 && !strings.Contains(name[i+len(module):], ".") {
				symbols[module]++
			}
		}
	}
	maps.DeleteFunc(symbols, func(_ string, n int) bool { return n < least })
	return slices.Sorted(maps.Keys(symbols))
}
