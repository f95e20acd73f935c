package generated

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Meanings holds the meaning of each code, as one line of Markdown.
type Meanings map[string]string

// Codes reads the constants of the type Code in a Go file. A constant's comment is its meaning, so
// a constant without a comment fails the test.
func Codes(t testing.TB, path string) Meanings {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	meanings := Meanings{}
	for node := range ast.Preorder(file) {
		spec, isValue := node.(*ast.ValueSpec)
		if !isValue || len(spec.Values) != 1 {
			continue
		}
		typeName, isNamed := spec.Type.(*ast.Ident)
		literal, isLiteral := spec.Values[0].(*ast.BasicLit)
		if !isNamed || typeName.Name != "Code" || !isLiteral {
			continue
		}

		code, err := strconv.Unquote(literal.Value)
		if err != nil {
			t.Fatal(err)
		}
		if spec.Doc == nil {
			t.Fatalf("%s: write the meaning of %s in a comment above its constant", path, code)
		}
		meanings[code] = strings.Join(strings.Fields(spec.Doc.Text()), " ")
	}
	return meanings
}

// Table returns the codes in alphabetical order, with their meanings.
func (m Meanings) Table() string {
	table := Header("code", "meaning")
	for _, code := range slices.Sorted(maps.Keys(m)) {
		table += Row("`"+code+"`", m[code])
	}
	return table
}
