// The direction of imports.

package tidy

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// floors lists the parts of three folders, the lowest first. A part imports only from lower floors.
// Parts that share a floor do not import each other.
var floors = map[string][]string{
	"": {"crypto", "hotline", "ops", "cmd", "testnet"},

	"ops/": {"input deploy docs", "indicators", "sensor", "party", "node officer", "setup client"},

	// Nothing below words knows about screens, and nothing below query asks a node. The dot is the
	// package officer itself.
	"ops/officer/": {"seq", "prose", "fault", "glean", "history", "form", "home", "kept", "compose",
		"exercise", "guide", "words", "review", "board", "query", "courier", "archive", "search", "cases", "unlock",
		".", "flood", "figures", "card", "terminal", "report", "saved", "console"},
}

// testAids count as part of testnet, so that no other program links them.
var testAids = []string{"cmd/testnet", "hotline/hotlinetest", "ops/node/internal/nodetest"}

// floorOf returns the part of a folder that holds a package, and its floor. The part is "" for a
// package outside the folder, and the floor is -1 for a part that is not listed.
func floorOf(folder, dir string) (part string, floor int) {
	if slices.Contains(testAids, dir) {
		dir = "testnet"
	}
	rest, isInside := strings.CutPrefix(dir+"/.", folder)
	if !isInside {
		return "", 0
	}
	part, _, _ = strings.Cut(rest, "/")
	isOnFloor := func(parts string) bool { return slices.Contains(strings.Fields(parts), part) }
	return part, slices.IndexFunc(floors[folder], isOnFloor)
}

// checkImports judges the code of programs. A test may import any package.
func checkImports(r *repository) (breaches []string) {
	for _, f := range r.files {
		if f.parsed == nil || f.isTest() {
			continue
		}
		dir := path.Dir(f.path)
		for folder := range floors {
			own, ownFloor := floorOf(folder, dir)
			if ownFloor < 0 {
				breaches = append(breaches, fmt.Sprintf("%s: give %s a floor in imports_test.go", f.path, folder+own))
				continue
			}
			for _, spec := range f.parsed.Imports {
				target, ours := strings.CutPrefix(importPath(spec), modulePath+"/")
				part, floor := floorOf(folder, target)
				if ours && own != "" && part != "" && part != own && floor >= ownFloor {
					breaches = append(breaches, fmt.Sprintf("%s: %s may not import %s", f.at(spec.Pos()), dir, target))
				}
			}
		}
	}
	return breaches
}
