package main

import (
	"encoding/json"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"example.org/hotline/testnet/quick"
)

// Promise: no key of the programs' JSON comes from a Go name, so renaming a field breaks no script.
func TestEveryPrintedFieldHasAJSONTag(t *testing.T) {
	quick.Omit(t, "checks the types of all commands")
	c := tagCheck{t: t, seen: map[printedType]bool{}}
	const module = "example.org/hotline/"
	for _, p := range loadTypes(t, module+"cmd/...", module+"ops/officer/words", module+"hotline") {
		for _, file := range p.files {
			for node := range ast.Preorder(file) {
				c.checkNode(p.info, node)
			}
		}
	}

	for _, name := range []string{"hotline.Header", "hotline.Alert", "desk.StatusView", "ready.Report"} {
		if !c.hasSeen(name) {
			t.Errorf("%s is printed, but this test has not found it: name the functions that print in checkNode", name)
		}
	}
}

type tagCheck struct {
	t    *testing.T
	seen map[printedType]bool
}

// printedType is a type with its printer: words.JSONValue gives an embedded struct a key, and
// encoding/json lifts its fields.
type printedType struct {
	name          string
	nestsEmbedded bool
}

func (c *tagCheck) hasSeen(name string) bool {
	for x := range c.seen {
		if strings.HasSuffix(x.name, "/"+name) {
			return true
		}
	}
	return false
}

// checkNode checks what a call prints, the bodies of statements, and what is put into a map[string]any.
func (c *tagCheck) checkNode(info *types.Info, node ast.Node) {
	isObject := func(x ast.Expr) bool {
		return info.TypeOf(x) != nil && info.TypeOf(x).String() == "map[string]any"
	}
	switch n := node.(type) {
	case *ast.CallExpr:
		name := types.ExprString(n.Fun)
		if strings.HasSuffix(name, "JSONValue") {
			c.checkType(info.TypeOf(n.Args[0]), true)
		}
		method, _ := n.Fun.(*ast.SelectorExpr)
		encodes := method != nil && method.Sel.Name == "Encode" &&
			types.TypeString(info.TypeOf(method.X), nil) == "*encoding/json.Encoder"
		if encodes || strings.Contains(name, ".PrintJSONOr") {
			c.checkType(info.TypeOf(n.Args[0]), false)
		}
	case *ast.IndexExpr:
		if types.ExprString(n.X) == "newBody" { // printed through the interface hotline.Body
			c.checkType(info.TypeOf(n.Index), true)
		}
	case *ast.CompositeLit:
		if isObject(n) {
			for _, pair := range n.Elts {
				c.checkType(info.TypeOf(pair.(*ast.KeyValueExpr).Value), false)
			}
		}
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			if index, ok := left.(*ast.IndexExpr); ok && isObject(index.X) && len(n.Rhs) == len(n.Lhs) {
				c.checkType(info.TypeOf(n.Rhs[i]), false)
			}
		}
	}
}

func (c *tagCheck) checkType(typ types.Type, nestsEmbedded bool) {
	typ = types.Unalias(typ)
	key := printedType{typ.String(), nestsEmbedded}
	if c.seen[key] || nestsEmbedded && key.name == "example.org/hotline/hotline.CaseID" { // printed as text
		return
	}
	c.seen[key] = true

	switch x := typ.Underlying().(type) {
	case interface{ Elem() types.Type }:
		c.checkType(x.Elem(), nestsEmbedded)
	case *types.Struct:
		for i := range x.NumFields() {
			field := x.Field(i)
			name, _, _ := strings.Cut(reflect.StructTag(x.Tag(i)).Get("json"), ",")
			lifted := field.Embedded() && !nestsEmbedded
			if name == "-" || !field.Exported() && !lifted {
				continue
			}
			if name == "" && !lifted {
				c.t.Errorf("%s is printed, and its field %s has no name in a json tag", typ, field.Name())
			}
			c.checkType(field.Type(), nestsEmbedded)
		}
	}
}

type typedPackage struct {
	files []*ast.File
	info  *types.Info
}

// loadTypes parses packages, and takes the types of their imports from Go's build cache.
func loadTypes(t *testing.T, patterns ...string) (list []typedPackage) {
	args := []string{"list", "-export", "-deps", "-json=ImportPath,Dir,GoFiles,Export,DepOnly"}
	cmd := exec.CommandContext(t.Context(), "go", append(args, patterns...)...)
	cmd.Dir, cmd.Stderr = packageDir, os.Stderr
	out, err := cmd.Output()
	must(t, err)

	set, exports := token.NewFileSet(), map[string]string{}
	config := types.Config{Importer: importer.ForCompiler(set, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})}
	for d := json.NewDecoder(strings.NewReader(string(out))); d.More(); {
		var listed struct {
			ImportPath, Dir, Export string
			GoFiles                 []string
			DepOnly                 bool
		}
		must(t, d.Decode(&listed))
		if exports[listed.ImportPath] = listed.Export; listed.DepOnly {
			continue
		}

		p := typedPackage{info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}}
		for _, name := range listed.GoFiles {
			file, err := parser.ParseFile(set, filepath.Join(listed.Dir, name), nil, parser.SkipObjectResolution)
			must(t, err)
			p.files = append(p.files, file)
		}
		_, err := config.Check(listed.ImportPath, set, p.files, p.info)
		must(t, err)
		list = append(list, p)
	}
	return list
}
