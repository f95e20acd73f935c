package console

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// layerOf returns the place of a file in the table of the package comment, from the bottom.
func layerOf(file string) int {
	switch {
	case file == "routes.go" || file == "server.go":
		return 4
	case strings.HasPrefix(file, "handle_"):
		return 3
	case strings.HasPrefix(file, "screen_"):
		return 2
	case strings.HasPrefix(file, "part_") || file == "layout.go" || file == "templates.go":
		return 1
	}
	return 0
}

// screenOf returns the screen that a file belongs to: "case" for screen_case_steps.go.
func screenOf(file string) string {
	return strings.FieldsFunc(file, func(r rune) bool { return r == '_' || r == '.' })[1]
}

// fileReferences returns, for each file of the package, the other files whose names it uses.
func fileReferences(t *testing.T) map[string][]string {
	listed, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	set := token.NewFileSet()
	var files []*ast.File
	for _, name := range listed.GoFiles {
		f, err := parser.ParseFile(set, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	// Imports stay unresolved: only this package's own names matter.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	own, _ := (&types.Config{Error: func(error) {}}).Check("console", set, files, info)
	uses := map[string][]string{}
	for name, object := range info.Uses {
		if object.Pkg() != own {
			continue
		}
		from, to := set.Position(name.Pos()).Filename, set.Position(object.Pos()).Filename
		if from != to && !slices.Contains(uses[from], to) {
			uses[from] = append(uses[from], to)
		}
	}
	return uses
}

func TestFilesReferInOneDirection(t *testing.T) {
	uses := fileReferences(t)
	if !slices.Contains(uses["routes.go"], "screen_now.go") {
		t.Fatalf("the references were not found: %v", uses["routes.go"])
	}
	done := map[string]bool{}
	var visit func(path []string)
	visit = func(path []string) {
		from := path[len(path)-1]
		if done[from] {
			return
		}
		for _, to := range uses[from] {
			switch {
			case layerOf(to) > layerOf(from):
				t.Errorf("%s uses %s, which lies above it", from, to)
			case layerOf(to) == 2 && layerOf(from) == 2 && screenOf(to) != screenOf(from):
				t.Errorf("%s uses %s: move what two screens share to a part", from, to)
			case slices.Contains(path, to):
				t.Errorf("files use each other in a circle: %v", append(path[slices.Index(path, to):], to))
			default:
				visit(append(slices.Clone(path), to))
			}
		}
		done[from] = true
	}
	for file := range uses {
		visit([]string{file})
	}
}
