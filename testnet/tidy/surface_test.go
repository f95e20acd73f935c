// The rule for the exported names of released packages.

package tidy

import (
	"fmt"
	"go/ast"
	"maps"
	"path"
	"slices"
	"strings"
)

// releasedNames counts the exported functions, methods, types and values of each package that is
// public only because it was released. Each name is a promise to all later releases, so a count
// grows only for a name that cmd needs and that can live nowhere else. Fields are not counted: JSON
// and templates need them exported.
var releasedNames = map[string]int{
	"crypto/token/tokentest": 7,
	"hotline/codebook":       62,
	"hotline/desk":           211,
	"hotline/files":          16,
	"hotline/hotlinetest":    81,
	"hotline/ledger":         208,
	"hotline/link":           108,
	"hotline/node":           47,
	"hotline/ready":          75,
	"hotline/replica":        53,
	"hotline/sleep":          3,
	"hotline/store":          42,
	"ops/card":               15,
	"ops/ceremony":           135,
	"ops/config":             57,
	"ops/console":            6,
	"ops/deploy":             1,
	"ops/drill":              50,
	"ops/enclosed":           5,
	"ops/indicators":         38,
	"ops/ladder":             13,
	"ops/manual":             2,
	"ops/officer":            443,
	"ops/officer/terminal":   61,
	"ops/officer/view":       200,
	"ops/page":               45,
	"ops/page/kinds":         3,
	"ops/recovery":           29,
	"ops/sensor":             79,
	"ops/setup":              34,
	"ops/strict":             22,
	"testnet":                107,
	"testnet/browser":        30,
	"testnet/long":           3,
	"testnet/xarftest":       1,
}

func checkReleasedNames(r *repository) []string {
	counts := make(map[string]int)
	released := make(map[string]bool)
	for _, f := range r.files {
		if f.parsed == nil || f.isTest() {
			continue
		}
		dir := path.Dir(f.path)
		counts[dir] += countExported(f.parsed)
		if strings.HasPrefix(f.packageNote(), releasedNote) {
			released[dir] = true
		}
	}
	var breaches []string
	for _, dir := range slices.Sorted(maps.Keys(released)) {
		if counts[dir] > releasedNames[dir] {
			breaches = append(breaches, fmt.Sprintf("%s: exports %d names, not %d: keep the new ones "+
				"unexported, or put them below internal/", dir, counts[dir], releasedNames[dir]))
		}
	}
	return breaches
}

func countExported(file *ast.File) (n int) {
	count := func(names ...*ast.Ident) {
		for _, name := range names {
			if name.IsExported() {
				n++
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.FuncDecl:
			if node.Recv == nil || isExportedType(node.Recv.List[0].Type) {
				count(node.Name)
			}
		case *ast.TypeSpec:
			count(node.Name)
		case *ast.ValueSpec:
			count(node.Names...)
		}
		return false
	})
	return n
}

// isExportedType looks at the first name in a receiver, which is that of its type.
func isExportedType(receiver ast.Expr) bool {
	for node := range ast.Preorder(receiver) {
		if name, ok := node.(*ast.Ident); ok {
			return name.IsExported()
		}
	}
	return false
}
