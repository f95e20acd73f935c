// Rules for the packages that must be trusted, and for the tests of the guarantees.

package tidy

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const architecture = "hotline/ARCHITECTURE.md"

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
		named := decidingPackages(doc)
		if named == nil {
			breaches = append(breaches, doc.path+": no row names the packages that decide what is accepted and proved")
			continue
		}
		for i := range named {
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

// decidingPackages returns the packages that a document names as those that decide.
func decidingPackages(doc *sourceFile) (named []string) {
	row := decidingRow.FindSubmatch(doc.text)
	if row == nil {
		return nil
	}
	for _, span := range codeSpan.FindAllString(string(row[1]), -1) {
		named = append(named, strings.Trim(span, "`"))
	}
	return named
}

func mayDecide(target string, named []string) bool {
	if dir, ours := strings.CutPrefix(target, modulePath+"/"); ours {
		return slices.Contains(named, dir)
	}
	host, _, _ := strings.Cut(target, "/")
	return !strings.Contains(host, ".") || // the standard library
		slices.ContainsFunc(decidingModules, func(module string) bool { return strings.HasPrefix(target+"/", module+"/") })
}

const assurance = "ops/docs/ASSURANCE.md"

var (
	guaranteeItem = regexp.MustCompile(`(?m)^(\d+)\. `)
	shortTestRow  = regexp.MustCompile("(?m)^\\| (\\d+) \\| `\\./([a-z/]+)` \\| `(Test\\w+)` \\|$")
	namedTest     = regexp.MustCompile("`(Test\\w+)`")
	skipsIfShort  = regexp.MustCompile(`long\.Test|quick\.Omit|UnlessLong`)
)

// Promise: each of the README's guarantees has a test in an ordinary run, whatever else is moved to
// the long one.
func TestShortRunKeepsItsRules(t *testing.T) {
	r := loadRepository(t)
	texts := map[string]string{}
	for _, doc := range r.documents {
		texts[doc.path] = string(doc.text)
	}
	tested := map[string]bool{}
	for _, row := range shortTestRow.FindAllStringSubmatch(texts[assurance], -1) {
		guarantee, dir, name := row[1], row[2], row[3]
		tested[guarantee] = true
		if !slices.ContainsFunc(r.files, func(f *sourceFile) bool {
			_, rest, found := strings.Cut(string(f.text), "\nfunc "+name+"(")
			body, _, _ := strings.Cut(rest, "\n}\n")
			return found && path.Dir(f.path) == dir && !skipsIfShort.MatchString(body)
		}) {
			t.Errorf("%s: %s has no short test %s", assurance, dir, name)
		}
	}
	for _, item := range guaranteeItem.FindAllStringSubmatch(texts["README.md"], -1) {
		if !tested[item[1]] {
			t.Errorf("%s: names no short test of guarantee %s", assurance, item[1])
		}
	}
}

// Promise: each test that an accrediting office is given as evidence exists.
func TestAssuranceNamesOnlyTestsThatExist(t *testing.T) {
	r := loadRepository(t)
	i := slices.IndexFunc(r.documents, func(doc *sourceFile) bool { return doc.path == assurance })
	for _, m := range namedTest.FindAllStringSubmatch(string(r.documents[i].text), -1) {
		declaration := []byte("\nfunc " + m[1] + "(")
		if !slices.ContainsFunc(r.files, func(f *sourceFile) bool { return bytes.Contains(f.text, declaration) }) {
			t.Errorf("%s: there is no test %s", assurance, m[1])
		}
	}
}

// Promise: the installed manuals, which lack the README, make the same guarantees as it does.
func TestManualsKeepTheGuaranteesOfTheReadme(t *testing.T) {
	lists := map[string]string{}
	for _, doc := range loadRepository(t).documents {
		_, rest, _ := strings.Cut(string(doc.text), " guarantees\n\n1. ")
		lists[doc.path], _, _ = strings.Cut(rest, "\n\n")
	}
	if lists[assurance] == "" || lists[assurance] != lists["README.md"] {
		t.Errorf("%s: copy the guarantees of the README", assurance)
	}
}

// usesKeys finds the names of package keyring that lead to private keys. Its documents are public.
var usesKeys = regexp.MustCompile(`\bkeyring\.(Keyring|Load|Rotation)\b`)

// Promise: the reviewer's list in ARCHITECTURE names only packages that exist, and each component
// of the node that can reach the group's keys.
func TestListForReviewersKeepsItsRules(t *testing.T) {
	r := loadRepository(t)
	i := slices.IndexFunc(r.documents, func(doc *sourceFile) bool { return doc.path == architecture })
	_, section, _ := strings.Cut(string(r.documents[i].text), ". What must be trusted\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, span := range codeSpan.FindAllString(section, -1) {
		name := "/" + strings.Trim(span, "`") + "/"
		if !slices.ContainsFunc(r.paths, func(p string) bool { return strings.Contains("/"+p+"/", name) }) {
			t.Errorf("%s: there is no %s", architecture, span)
		}
	}
	const components = "ops/node/internal/"
	for _, f := range r.files {
		name, isComponent := strings.CutPrefix(path.Dir(f.path), components)
		if f.parsed != nil && !f.isTest() && strings.Contains(string(f.text), components+`nodetest"`) {
			t.Errorf("%s: only tests may import nodetest", f.path)
		}
		if name == "nodetest" { // so it is in no program
			continue
		}
		if isComponent && !f.isTest() && usesKeys.Match(f.text) && !strings.Contains(section, "`"+name+"`") {
			t.Errorf("%s uses the group's keys: name it among what must be trusted in %s", f.path, architecture)
		}
	}
}
