package main

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed planted/planted.go
var switchSource []byte

// goPackage is a package as go list describes it.
type goPackage struct {
	ImportPath, Dir, Export            string
	GoFiles, TestGoFiles, XTestGoFiles []string
	DepOnly                            bool
	Module                             struct{ Path, Dir string }
}

func runTool(ctx context.Context, tool string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, tool, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", tool, strings.Join(args, " "), err, &stderr)
	}
	return out, nil
}

func listPackages(ctx context.Context, args ...string) ([]goPackage, error) {
	const fields = "-json=ImportPath,Dir,Export,GoFiles,TestGoFiles,XTestGoFiles,DepOnly,Module"
	out, err := runTool(ctx, "go", append([]string{"list", fields}, args...)...)
	if err != nil {
		return nil, err
	}
	var list []goPackage
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p goPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	return list, nil
}

// loadFaults returns every fault that can be planted in the packages. It leaves out generated
// files.
func loadFaults(ctx context.Context, patterns []string) ([]*fault, error) {
	list, err := listPackages(ctx, append([]string{"-export", "-deps"}, patterns...)...)
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	set := token.NewFileSet()
	imports := importer.ForCompiler(set, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	var faults []*fault
	for _, p := range list { // a package comes after those that it imports
		exports[p.ImportPath] = p.Export
		if p.DepOnly {
			continue
		}
		sources, err := loadSources(p, set, imports)
		if err != nil {
			return nil, err
		}
		for _, s := range sources {
			if !ast.IsGenerated(s.file) {
				faults = append(faults, findFaults(s)...)
			}
		}
	}
	return faults, nil
}

func loadSources(p goPackage, set *token.FileSet, imports types.Importer) ([]*source, error) {
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	var sources []*source
	var files []*ast.File
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(set, path, text, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		path = strings.TrimPrefix(path, p.Module.Dir+string(filepath.Separator))
		sources = append(sources, &source{pkg: p.ImportPath, path: path, text: text, file: file, set: set, info: info})
		files = append(files, file)
	}
	_, err := (&types.Config{Importer: imports}).Check(p.ImportPath, set, files, info)
	return sources, err
}

// writeOverlay writes the files with the faults to dir, and returns the file for go's -overlay.
func writeOverlay(dir, modulePath, moduleDir string, faults []*fault) (string, error) {
	bySource := map[*source][]*fault{}
	for _, f := range faults {
		bySource[f.source] = append(bySource[f.source], f)
	}
	texts := map[string][]byte{"planted/planted.go": switchSource}
	for s, faults := range bySource {
		texts[s.path] = s.plant(faults, modulePath+"/planted")
	}
	replace := map[string]string{}
	for path, text := range texts {
		copyPath := filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
		replace[filepath.Join(moduleDir, path)] = copyPath
		if err := os.WriteFile(copyPath, text, 0o600); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, text, 0o600)
}
