// The rule that no verdict depends on the compiler's version of Unicode.

package tidy

import (
	"fmt"
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
)

// tableUse matches the names that read Unicode's tables, directly or through a function of ours.
// The tables change with the version of Go.
var tableUse = regexp.MustCompile(`^(unicode\.\w+|norm\.\w+|cases\.\w+|width\.\w+|strconv\.Is(Print|Graphic)|` +
	`(strings|bytes)\.(To(Lower|Upper|Title)|EqualFold)|spelling\.Plain|` +
	`(hotline\.)?(Printable|FindIPOrHostName))$`)

// tableInPattern matches a class of characters in a regular expression, such as \pL.
var tableInPattern = regexp.MustCompile(`\\[pP][{A-Z]`)

var constantsOfUnicode = []string{"unicode.MaxASCII", "unicode.MaxLatin1", "unicode.MaxRune", "unicode.ReplacementChar"}

// allowedTableUses lists, by file, the uses that decide nothing about a statement or a frame.
var allowedTableUses = map[string][]string{
	// How a text is shown or exported.
	"hotline/printable.go": {"unicode.IsGraphic", "unicode.Is", "unicode.Bidi_Control", "unicode.Is",
		"unicode.Other_Default_Ignorable_Code_Point", "Printable"},
	"hotline/spreadsheet.go": {"unicode.IsSpace", "unicode.IsGraphic"},
	// The search for addresses in a text, which keeps a party from disclosing one by mistake.
	"hotline/excerpt.go":           {"FindIPOrHostName", "FindIPOrHostName", "a pattern", "a pattern", "spelling.Plain"},
	"hotline/spelling/spelling.go": {"unicode.Is", "unicode.Cf", "unicode.IsDigit", "unicode.IsDigit", "norm.NFKC"},
	// Only ASCII can pass these two comparisons.
	"hotline/translation.go":      {"strings.ToLower"},
	"crypto/tlog/verifier_key.go": {"strings.EqualFold"},
	// Passphrases. Stored keys depend on this form.
	"crypto/keys/normalize.go": {"unicode.BOMOverride", "norm.NFC", "norm.NFC", "norm.NFD", "norm.NFC"},
}

// checkUnicodeTables guards package link and the packages that decide. If one of them judged a text
// by the compiler's tables, two nodes could disagree about it, or a node and its auditor.
func checkUnicodeTables(r *repository) (breaches []string) {
	guarded := []string{"hotline/link"}
	for _, doc := range r.documents {
		if doc.path == architecture {
			guarded = append(guarded, decidingPackages(doc)...)
		}
	}
	for _, f := range r.files {
		if f.parsed == nil || f.isTest() || !slices.Contains(guarded, path.Dir(f.path)) {
			continue
		}
		allowed := slices.Clone(allowedTableUses[f.path])
		for node := range ast.Preorder(f.parsed) {
			use := tableUseIn(node)
			if i := slices.Index(allowed, use); i >= 0 {
				allowed = slices.Delete(allowed, i, i+1)
			} else if use != "" {
				breaches = append(breaches, fmt.Sprintf("%s: %s depends on the compiler's Unicode: "+
					"use the fixed tables of hotline/spelling", f.at(node.Pos()), use))
			}
		}
		if len(allowed) > 0 {
			breaches = append(breaches, fmt.Sprintf("%s: no longer uses %q: update allowedTableUses", f.path, allowed))
		}
	}
	return breaches
}

// tableUseIn names the use of a table that a node is, or returns "".
func tableUseIn(node ast.Node) string {
	name := ""
	switch node := node.(type) {
	case *ast.BasicLit:
		if strings.HasPrefix(node.Value, "`") && tableInPattern.MatchString(node.Value) {
			return "a pattern"
		}
	case *ast.SelectorExpr:
		if owner, ok := node.X.(*ast.Ident); ok {
			name = owner.Name + "." + node.Sel.Name
		}
	case *ast.CallExpr:
		if function, ok := node.Fun.(*ast.Ident); ok {
			name = function.Name
		}
	}
	if !tableUse.MatchString(name) || slices.Contains(constantsOfUnicode, name) {
		return ""
	}
	return name
}
