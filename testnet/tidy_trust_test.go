// The rule for the packages that must be trusted.
package testnet_test

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// trustLists are the documents that name the packages that decide, each in a row that begins alike.
var trustLists = []string{architecture, "ops/docs/THREATS.md"}

var decidingRow = regexp.MustCompile(`(?m)^\| what is accepted and proved \|([^|]*)\|`)

// decidingModules are the other modules that those packages may import.
var decidingModules = []string{"filippo.io/age", "filippo.io/edwards25519", "filippo.io/mldsa",
	"github.com/fxamacker/cbor/v2", "golang.org/x/crypto", "golang.org/x/mod", "golang.org/x/sys", "golang.org/x/text"}

// checkDecidingPackages holds the documents to their word: a reviewer who has read the packages
// that they name has read all of ours that these can call, on any system and with any build tag.
func checkDecidingPackages(r *repository) (breaches []string) {
	for _, doc := range r.documents {
		if !slices.Contains(trustLists, doc.path) {
			continue
		}
		row := decidingRow.FindSubmatch(doc.text)
		if row == nil {
			breaches = append(breaches, doc.path+": no row names the packages that decide what is accepted and proved")
			continue
		}
		named := codeSpan.FindAllString(string(row[1]), -1)
		for i := range named {
			named[i] = strings.Trim(named[i], "`")
			if !slices.ContainsFunc(r.files, func(f *sourceFile) bool { return path.Dir(f.path) == named[i] }) {
				breaches = append(breaches, fmt.Sprintf("%s: there is no package %s", doc.path, named[i]))
			}
		}
		for _, f := range r.files {
			if f.parsed == nil || f.isTest() || !slices.Contains(named, path.Dir(f.path)) {
				continue
			}
			for _, spec := range f.parsed.Imports {
				if target := importPath(spec); !mayDecide(target, named) {
					breaches = append(breaches, fmt.Sprintf("%s: imports %s, which is outside the packages that decide "+
						"(%s): do without it, or add it there and give the reason in the commit", f.at(spec.Pos()), target, doc.path))
				}
			}
		}
	}
	return breaches
}

func mayDecide(target string, named []string) bool {
	if dir, ours := strings.CutPrefix(target, modulePath+"/"); ours {
		return slices.Contains(named, dir)
	}
	host, _, _ := strings.Cut(target, "/")
	return !strings.Contains(host, ".") || // the standard library
		slices.ContainsFunc(decidingModules, func(module string) bool { return strings.HasPrefix(target+"/", module+"/") })
}
