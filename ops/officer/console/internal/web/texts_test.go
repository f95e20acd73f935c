package web_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
)

// The codebook's own tests hold the other languages to the keys and placeholders of English.
var (
	english = codebook.Open(codebook.English)
	keys    = english.Keys()
)

// tablesOfMethods names the table from which each of these methods takes its texts.
var tablesOfMethods = map[string]string{"Translate": "console", "TranslateFormText": "write", "Say": "say", "Fixed": "fixed"}

// TestGoNamesTextsThatExist: each key that the code of a view passes is in the codebook. A missing
// text would show as its key, and only to the officer who meets that rare case.
func TestGoNamesTextsThatExist(t *testing.T) {
	for _, folder := range []string{"../..", ".", "../read", "../session", "../write"} {
		names, err := filepath.Glob(folder + "/*.go")
		if err != nil || names == nil {
			t.Fatalf("%s: %v", folder, err)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			for _, fault := range wrongTextsInGo(t, name, nil) {
				t.Error(fault)
			}
		}
	}
}

// TestPlantedKeysAreFound: the check of Go finds a wrong key in each way that one can be passed.
func TestPlantedKeysAreFound(t *testing.T) {
	for expression, wrong := range map[string]bool{
		`r.Translate("more", "count", n)`:    false,
		`r.TranslateFormText("does-" + k)`:   false,
		`row{label: "write.review"}`:         false,
		`r.Translate("missing")`:             true,
		`r.Translate("more", "amount", n)`:   true,
		`r.Translate("more")`:                true,
		`r.Translate(key)`:                   true,
		`r.TranslateFormText("missing" + k)`: true,
		`r.Text("console.more", "n", n)`:     true,
		`row{label: "write.missing"}`:        true,
	} {
		if faults := wrongTextsInGo(t, "planted.go", "package p; var _ = "+expression); wrong != (faults != nil) {
			t.Errorf("%s: found %v", expression, faults)
		}
	}
}

// wrongTextsInGo checks a file of Go, which it reads unless source is given.
func wrongTextsInGo(t *testing.T, name string, source any) (faults []string) {
	t.Helper()
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		var err error
		switch n := n.(type) {
		case *ast.CallExpr:
			err = checkGoCall(n)
		case *ast.BasicLit:
			if text := literalOf(n); looksLikeKey(text) {
				err = checkKey(text)
			}
		}
		if err != nil {
			faults = append(faults, fmt.Sprintf("%s: %v", positions.Position(n.Pos()), err))
		}
		return true
	})
	return faults
}

func checkGoCall(call *ast.CallExpr) error {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return nil
	}
	var literals []string
	for _, arg := range call.Args {
		literals = append(literals, literalOf(arg))
	}
	if method.Sel.Name == "Text" && looksLikeKey(literals[0]) {
		return checkText(literals[0], literals[1:])
	}
	table, ok := tablesOfMethods[method.Sel.Name]
	if receiver, _ := method.X.(*ast.Ident); !ok || receiver != nil && slices.Contains([]string{"fault", "prose"}, receiver.Name) {
		return nil // The functions of these packages only have the same names.
	}
	if first, ok := call.Args[0].(*ast.SelectorExpr); ok && first.Sel.Name == "Book" {
		return nil // a scenario's Say, whose keys package exercise tests
	}
	if sum, ok := call.Args[0].(*ast.BinaryExpr); ok && literalOf(sum.X) != "" {
		return checkPrefix(table + "." + literalOf(sum.X))
	}
	if literals[0] == "" {
		return fmt.Errorf("no test can check this key: pass a literal, or give Text a whole key such as %q", table+".NAME")
	}
	return checkText(table+"."+literals[0], literals[1:])
}

// literalOf returns the value of a string literal, or "" for any other expression.
func literalOf(x ast.Expr) string {
	if literal, ok := x.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		text, _ := strconv.Unquote(literal.Value)
		return text
	}
	return ""
}

var wholeKey = regexp.MustCompile(`^([a-z-]+\.)[a-z0-9-]*[a-z0-9]$`)

// looksLikeKey reports whether a text is the name of one of the codebook's tables, a dot and a
// word.
func looksLikeKey(text string) bool {
	m := wholeKey.FindStringSubmatch(text)
	isFile := slices.Contains([]string{".css", ".html", ".js", ".json", ".csv", ".txt"}, filepath.Ext(text))
	return m != nil && !isFile && checkPrefix(m[1]) == nil
}

func checkKey(key string) error {
	if !slices.Contains(keys, codebook.Key(key)) {
		return fmt.Errorf("the codebook lacks %s: add it to each file in hotline/codebook/text", key)
	}
	return nil
}

// checkPrefix checks a key whose end is a code.
func checkPrefix(prefix string) error {
	if !slices.ContainsFunc(keys, func(k codebook.Key) bool { return strings.HasPrefix(string(k), prefix) }) {
		return fmt.Errorf("no key of the codebook begins with %q", prefix)
	}
	return nil
}

var placeholder = regexp.MustCompile(`{([a-z-]+)}`)

// filledByScript lists the texts that a page hands to its scripts with their placeholders.
var filledByScript = []string{"say.in", "say.overdue-by", "write.words-of"}

// checkText checks a key, and that args name the placeholders of its text. Names and values
// alternate in args.
func checkText(key string, args []string) error {
	if err := checkKey(key); err != nil {
		return err
	}
	if len(args) == 0 && slices.Contains(filledByScript, key) {
		return nil
	}
	var given []string
	for pair := range slices.Chunk(args, 2) {
		given = append(given, pair[0])
	}
	for _, m := range placeholder.FindAllStringSubmatch(english.Text(codebook.Key(key)), -1) {
		if !slices.Contains(given, m[1]) {
			return fmt.Errorf("the text %s needs a value for %s", key, m[0])
		}
	}
	return nil
}
