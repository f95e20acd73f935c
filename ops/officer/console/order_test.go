package console

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// sharedParts lists the files of package read that any of its screens may use.
var sharedParts = []string{"addresses.go", "amendment.go", "buttons.go", "group.go", "notes.go", "party.go", "situation.go", "summary.go",
	"task.go", "task_list.go", "thread.go"}

// screenOf returns the screen that a file belongs to: "case" for case_steps.go.
func screenOf(file string) string {
	return strings.FieldsFunc(file, func(r rune) bool { return r == '_' || r == '.' })[0]
}

// fileReferences returns, for each file of the package in dir, the other files whose names it uses.
func fileReferences(t *testing.T, dir string) map[string][]string {
	listed, err := build.ImportDir(dir, 0)
	if err != nil {
		t.Fatal(err)
	}
	set := token.NewFileSet()
	var files []*ast.File
	for _, name := range listed.GoFiles {
		f, err := parser.ParseFile(set, filepath.Join(dir, name), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	// Imports stay unresolved: only this package's own names matter.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	own, _ := (&types.Config{Error: func(error) {}}).Check(listed.Name, set, files, info)
	uses := map[string][]string{}
	for name, object := range info.Uses {
		if object.Pkg() != own {
			continue
		}
		from := filepath.Base(set.Position(name.Pos()).Filename)
		to := filepath.Base(set.Position(object.Pos()).Filename)
		if from != to && !slices.Contains(uses[from], to) {
			uses[from] = append(uses[from], to)
		}
	}
	return uses
}

// Promise: no files of a package use each other in a circle, and no screen of package read uses
// another.
func TestFilesReferInOneDirection(t *testing.T) {
	for _, dir := range []string{".", "internal/auth", "internal/read", "internal/session",
		"internal/web", "internal/write"} {
		checkNoCircle(t, dir, fileReferences(t, dir))
	}
	uses := fileReferences(t, "internal/read")
	if !slices.Contains(uses["routes.go"], "now.go") {
		t.Fatalf("the references were not found: %v", uses["routes.go"])
	}
	delete(uses, "routes.go")
	for from, list := range uses {
		for _, to := range list {
			if screenOf(to) != screenOf(from) && !slices.Contains(sharedParts, to) {
				t.Errorf("%s uses %s: move what two screens share to a part", from, to)
			}
		}
	}
}

func checkNoCircle(t *testing.T, dir string, uses map[string][]string) {
	done := map[string]bool{}
	var visit func(path []string)
	visit = func(path []string) {
		from := path[len(path)-1]
		if done[from] {
			return
		}
		for _, to := range uses[from] {
			if n := slices.Index(path, to); n >= 0 {
				t.Errorf("files of %s use each other in a circle: %v", dir, append(path[n:], to))
			} else {
				visit(append(slices.Clone(path), to))
			}
		}
		done[from] = true
	}
	for file := range uses {
		visit([]string{file})
	}
}
