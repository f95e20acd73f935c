// Package tidy checks the repository itself: layout, imports, modules and documents. It reads the
// sources as text, and imports none of our packages, so it is quick to run before each commit.
package tidy

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const (
	modulePath  = "example.org/hotline"
	maxFileSize = 750 // lines of one Go file
)

// sourceFile is one tracked file. Only Go files are parsed.
type sourceFile struct {
	path   string
	text   []byte
	parsed *ast.File
	set    *token.FileSet

	syntaxError error
}

func (f *sourceFile) isTest() bool { return strings.HasSuffix(f.path, "_test.go") }

// at returns the position of a syntax node, for messages.
func (f *sourceFile) at(pos token.Pos) string {
	return fmt.Sprintf("%s:%d", f.path, f.set.Position(pos).Line)
}

// repository holds the tracked Go files and documents.
type repository struct {
	files     []*sourceFile
	paths     []string // of every file
	documents []*sourceFile
	scripts   []*sourceFile // of continuous integration
}

// add takes one file. checkSyntax reports a file that does not parse; the other rules skip it.
func (r *repository) add(name string, text []byte) {
	r.paths = append(r.paths, name)
	if path.Ext(name) == ".md" {
		r.documents = append(r.documents, &sourceFile{path: name, text: text})
	}
	if path.Dir(name) == ".ci" {
		r.scripts = append(r.scripts, &sourceFile{path: name, text: text})
	}
	if path.Ext(name) != ".go" {
		return
	}
	f := &sourceFile{path: name, text: text, set: token.NewFileSet()}
	f.parsed, f.syntaxError = parser.ParseFile(f.set, name, text, parser.ParseComments|parser.SkipObjectResolution)
	r.files = append(r.files, f)
}

// rule is one promise about the repository. Its check returns one line for each breach.
type rule struct {
	name  string
	check func(r *repository) []string
}

var rules = []rule{
	{"Go files parse", checkSyntax},
	{"imports lead only downwards", checkImports},
	{"the packages that decide import only each other", checkDecidingPackages},
	{"no verdict depends on the compiler's Unicode", checkUnicodeTables},
	{"pure files use no clock, network, files, randomness or goroutines", checkPurity},
	{"files stay short", checkFiles},
	{"cited sections of the specification exist", checkCitations},
	{"links between documents lead somewhere", checkLinks},
	{"paths in documents exist", checkPaths},
	{"each package has one comment", checkPackageComments},
	{"commands that choose tests find them", checkTestCommands},
}

// TestRepositoryKeepsItsRules defends the layout and the habits that ARCHITECTURE and HACKING
// describe.
func TestRepositoryKeepsItsRules(t *testing.T) {
	r := loadRepository(t)
	for _, rule := range rules {
		t.Run(strings.ReplaceAll(rule.name, " ", "_"), func(t *testing.T) {
			for _, breach := range rule.check(r) {
				t.Error(breach)
			}
		})
	}
}

func repositoryRoot(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil {
		t.Fatalf("this test does not lie two levels below the module: %v", err)
	}
	return root
}

// loaded is the repository that all tests share. None changes it.
var loaded struct {
	sync.Mutex
	*repository
}

func loadRepository(t *testing.T) *repository {
	t.Helper()
	loaded.Lock()
	defer loaded.Unlock()
	if loaded.repository == nil {
		loaded.repository = readRepository(t)
	}
	return loaded.repository
}

// readRepository reads the files that git tracks, or every file outside of git, as in a source
// archive.
func readRepository(t *testing.T) *repository {
	t.Helper()
	root := repositoryRoot(t)
	names, err := trackedFiles(root)
	if err != nil {
		t.Logf("git does not list the files (%v): every file counts", err)
		names = allFiles(t, root)
	}
	r := new(repository)
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
		if os.IsNotExist(err) {
			continue // deleted here, and git has not been told yet
		}
		if err != nil {
			t.Fatal(err)
		}
		r.add(name, text)
	}
	if len(r.files) == 0 {
		t.Fatal("no Go file was found")
	}
	return r
}

// trackedFiles lists the files that git has, and the new ones that it would add.
func trackedFiles(root string) ([]string, error) {
	list := exec.Command("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	list.Dir = root
	out, err := list.Output()
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 }), nil
}

func allFiles(t *testing.T, root string) []string {
	t.Helper()
	var names []string
	err := filepath.WalkDir(root, func(p string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			if entry.Name() == ".git" || entry.Name() == "dist" {
				return filepath.SkipDir
			}
			return nil
		}
		name, err := filepath.Rel(root, p)
		names = append(names, filepath.ToSlash(name))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func checkSyntax(r *repository) []string {
	var breaches []string
	for _, f := range r.files {
		if f.syntaxError != nil {
			breaches = append(breaches, fmt.Sprintf("%s: does not parse: %v", f.path, f.syntaxError))
		}
	}
	return breaches
}

// covers reports whether name stands for the package at dir.
func covers(name, dir string) bool {
	return dir == name || (strings.HasSuffix(name, "/") && strings.HasPrefix(dir, name))
}

func importPath(spec *ast.ImportSpec) string {
	name, err := strconv.Unquote(spec.Path.Value)
	if err != nil {
		return spec.Path.Value
	}
	return name
}

var (
	purePackages = []string{"hotline", "hotline/casefile", "hotline/codebook", "hotline/ledger",
		"hotline/ready", "hotline/rota", "hotline/schema", "hotline/spelling", "hotline/timeline",
		"ops/officer/board", "ops/officer/compose", "ops/officer/guide", "ops/officer/history",
		"ops/officer/review", "ops/officer/console/internal/planner"}
	impureImports = regexp.MustCompile(`^(net|net/.*|os|os/.*|syscall|io/ioutil|math/rand|math/rand/v2|crypto/rand)$`)
	clockReads    = []string{"Now", "Since", "Until", "After", "AfterFunc", "NewTimer", "NewTicker", "Tick", "Sleep"}
)

func isPure(f *sourceFile) bool {
	if f.parsed == nil || f.isTest() {
		return false
	}
	first, _, _ := bytes.Cut(f.text, []byte("\n"))
	return slices.Contains(purePackages, path.Dir(f.path)) || string(bytes.TrimSpace(first)) == "// pure"
}

func checkPurity(r *repository) []string {
	var breaches []string
	for _, f := range r.files {
		if !isPure(f) {
			continue
		}
		clock := ""
		for _, spec := range f.parsed.Imports {
			name := importPath(spec)
			if impureImports.MatchString(name) && name != "net/netip" {
				breaches = append(breaches, fmt.Sprintf("%s: a pure file imports %s", f.at(spec.Pos()), name))
			}
			if name == "time" {
				clock = "time"
				if spec.Name != nil {
					clock = spec.Name.Name
				}
			}
		}
		breaches = append(breaches, impureCode(f, clock)...)
	}
	return breaches
}

// impureCode finds goroutines, and uses of the clock through the name that the file gives to
// package time.
func impureCode(f *sourceFile, clock string) []string {
	var breaches []string
	if clock == "." {
		breaches = append(breaches, f.path+": a pure file imports time without its name")
	}
	ast.Inspect(f.parsed, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			breaches = append(breaches, f.at(n.Pos())+": a pure file starts a goroutine")
		case *ast.SelectorExpr:
			owner, ok := n.X.(*ast.Ident)
			if ok && clock != "" && owner.Name == clock && slices.Contains(clockReads, n.Sel.Name) {
				breaches = append(breaches, fmt.Sprintf("%s: a pure file calls time.%s", f.at(n.Pos()), n.Sel.Name))
			}
		}
		return true
	})
	return breaches
}

func checkFiles(r *repository) []string {
	var breaches []string
	for _, f := range r.files {
		if size := bytes.Count(f.text, []byte("\n")); size > maxFileSize {
			breaches = append(breaches, fmt.Sprintf("%s: has %d lines, more than %d: divide it", f.path, size, maxFileSize))
		}
	}
	return breaches
}
