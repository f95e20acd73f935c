// The rule for the packages behind ops/officer.

package tidy

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

const officerInternal = "ops/officer/"

// officerSteps lists the steps of a statement. Each imports only earlier ones, and a pure package
// none that has a connection.
var officerSteps = []string{"form", "group", "query", "compose", "review", "sign"}

func checkOfficerSteps(r *repository) (breaches []string) {
	for _, f := range r.files {
		own, ok := strings.CutPrefix(path.Dir(f.path), officerInternal)
		if !ok || f.parsed == nil || f.isTest() {
			continue
		}
		for _, spec := range f.parsed.Imports {
			name := strings.TrimPrefix(importPath(spec), modulePath+"/"+officerInternal)
			if step := slices.Index(officerSteps, own); step >= 0 && slices.Index(officerSteps, name) > step ||
				isPure(f) && slices.Contains([]string{"context", "group", "query", "sign"}, name) {
				breaches = append(breaches, fmt.Sprintf("%s: %s may not import %s", f.at(spec.Pos()), own, name))
			}
		}
	}
	return breaches
}
