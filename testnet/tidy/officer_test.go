// The rule for the packages behind ops/officer.

package tidy

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"slices"
	"strings"
)

const (
	officerInternal = "ops/officer/internal/"
	maxMethods      = 40 // of one type there
)

// officerSteps lists the steps of a statement. Each imports only earlier ones, and a pure package
// none that has a connection.
var officerSteps = []string{"form", "group", "query", "compose", "review", "sign"}

func checkOfficerSteps(r *repository) (breaches []string) {
	methods := map[string]int{}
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
		for _, decl := range f.parsed.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv != nil {
				name := own + "." + strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*")
				if methods[name]++; methods[name] == maxMethods+1 {
					breaches = append(breaches, fmt.Sprintf("%s has more than %d methods: divide it", name, maxMethods))
				}
			}
		}
	}
	return breaches
}
