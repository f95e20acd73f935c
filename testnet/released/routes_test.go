package released

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// servers names the program or site whose routes are in a folder and below it. The first row that
// matches counts.
var servers = []struct{ dir, name string }{
	{"ops/console/internal/mobile", "telephone"},
	{"ops/console", "console"},
	{"cmd/hotlined", "hotlined"},
}

var (
	routePattern = regexp.MustCompile(`^[A-Z]+ /`)
	// wildcardName matches the name of a wildcard in a pattern. No client sees it.
	wildcardName = regexp.MustCompile(`\{\w+`)
)

// Promise: each HTTP route of a release is still registered, with the same method.
func TestReleasedRoutesAreKept(t *testing.T) {
	var present []string
	seen := map[string]bool{}
	for _, server := range servers {
		err := filepath.WalkDir(filepath.Join("../..", server.dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || seen[path] || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
				return err
			}
			seen[path] = true
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			for node := range ast.Preorder(file) {
				if route := registeredRoute(node); route != "" {
					present = append(present, server.name+" "+route)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	CheckList(t, "../..", "routes.txt", present)
}

// registeredRoute returns the pattern that a node registers, as the key in a table of routes or in
// a call of a mux. It returns "" for any other node. A mux does not list its routes.
func registeredRoute(node ast.Node) string {
	var pattern ast.Expr
	switch node := node.(type) {
	case *ast.KeyValueExpr:
		pattern = node.Key
	case *ast.CallExpr:
		method, ok := node.Fun.(*ast.SelectorExpr)
		if ok && strings.HasPrefix(method.Sel.Name, "Handle") && len(node.Args) == 2 {
			pattern = node.Args[0]
		}
	}
	literal, ok := pattern.(*ast.BasicLit)
	if !ok {
		return ""
	}
	route, err := strconv.Unquote(literal.Value)
	if err != nil || !routePattern.MatchString(route) {
		return ""
	}
	return wildcardName.ReplaceAllString(route, "{")
}
