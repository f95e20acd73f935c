package tidy

import (
	"go/ast"
	"maps"
	"slices"
	"strings"
	"testing"
)

// signers lists every function that signs a statement. True marks those that sign what an officer
// has written, and so must pass the check before signing first.
var signers = map[string]bool{
	"ops/officer/sign.go: signParts":        true,
	"ops/officer/sign.go: countersignParts": true,

	// Public documents, and the group's own statements, which hold nobody's new words.
	"ops/party/ceremony/convention.go: Finish":       false,
	"ops/party/ceremony/directory.go: SignDirectory": false,
	"ops/party/ceremony/rehearsal.go: asSuccessorOf": false,
	"ops/node/composer.go: Sign":                     false,
}

// Promise: no statement of an officer is signed without the check before signing.
func TestEverySignatureFollowsTheCheck(t *testing.T) {
	found := map[string]bool{}
	for _, f := range loadRepository(t).files {
		if f.parsed == nil || f.isTest() || strings.HasPrefix(f.path, "testnet/") ||
			strings.HasPrefix(f.path, "hotline/hotlinetest/") {
			continue
		}
		for _, decl := range f.parsed.Decls {
			name, checked := "a variable", false
			if fn, ok := decl.(*ast.FuncDecl); ok {
				name = fn.Name.Name
			}
			ast.Inspect(decl, func(n ast.Node) bool {
				x, ok := n.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				checked = checked || x.Sel.Name == "Admit"
				if pkg, ok := x.X.(*ast.Ident); ok && pkg.Name == "hotline" &&
					(x.Sel.Name == "Sign" || x.Sel.Name == "Countersign") {
					found[f.path+": "+name] = checked
				}
				return true
			})
		}
	}
	if !maps.Equal(found, signers) {
		for _, name := range slices.Sorted(maps.Keys(found)) {
			t.Errorf("%s signs; after the check: %v", name, found[name])
		}
		t.Error("the list of signers differs: sign through officer.Signer")
	}
}
