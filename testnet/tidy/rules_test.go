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
	"testing"
)

const (
	modulePath    = "example.org/hotline"
	maxFileSize   = 750 // lines of one Go file
	specification = "hotline/SPEC.md"
	coreOfSpec    = "hotline/CORE.md" // shares its section numbers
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
	spec      string
	paths     []string // of every file
	documents []*sourceFile
	scripts   []*sourceFile // of continuous integration
}

// add takes one file. checkSyntax reports a file that does not parse; the other rules skip it.
func (r *repository) add(name string, text []byte) {
	if name == specification || name == coreOfSpec {
		r.spec += string(text)
	}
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
	{"packages import only what the layout allows", checkImports},
	{"the packages that decide import only each other", checkDecidingPackages},
	{"no verdict depends on the compiler's Unicode", checkUnicodeTables},
	{"pure files use no clock, network, files, randomness or goroutines", checkPurity},
	{"the officer's steps depend one way", checkOfficerSteps},
	{"files stay short", checkFiles},
	{"cited sections of the specification exist", checkCitations},
	{"a public package says if it is not for other modules", checkPackageComments},
	{"released packages gain no exported name", checkReleasedNames},
	{"links between documents lead somewhere", checkLinks},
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

// loadRepository reads the files that git tracks, or every file outside of git, as in a source
// archive.
func loadRepository(t *testing.T) *repository {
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

// layer says for one part of the tree which of our own packages it may import. A name stands for
// that package, and with a slash at its end for every package below.
type layer struct {
	part  string
	allow []string
}

// layers say which of our packages each package may import. The first layer with a matching part
// decides. The parts of crypto and of ops may build on each other. Parties for tests
// (hotline/hotlinetest) are built into no program but the testnet: no other layer names them,
// except that of nodetest, which only tests use.
var layers = []layer{
	{"cmd/testnet", []string{"hotline", "hotline/", "crypto/", "ops/", "testnet", "testnet/"}},
	{"cmd/internal/imports", []string{"hotline", "ops/ceremony"}},
	{"cmd/", []string{"hotline", "hotline/schema", "hotline/casefile",
		"hotline/ready", "hotline/codebook", "hotline/sleep", "hotline/node", "hotline/packed",
		"hotline/desk", "hotline/audit", "hotline/logqueue", "hotline/rota", "crypto/", "ops/", "cmd/internal/"}},
	{"cmd", nil}, // the packages below cmd/internal
	{"testnet", []string{"hotline", "hotline/", "crypto/", "ops/", "testnet", "testnet/", "cmd/"}},
	{"testnet/", []string{"hotline", "hotline/", "crypto/", "ops/", "testnet", "testnet/", "cmd/"}},
	{"hotline", []string{"crypto/", "hotline/schema", "hotline/spelling"}},
	{"hotline/rota", []string{"hotline"}},
	{"hotline/lineage", []string{"hotline"}},
	{"hotline/articles", []string{"hotline", "hotline/codebook"}},
	{"hotline/casefile", []string{"hotline", "crypto/keys"}},
	{"hotline/timeline", []string{"hotline", "hotline/casefile", "hotline/codebook"}},
	{"hotline/testdata/", nil}, // the second implementation
	{"hotline/schema", nil},
	{"hotline/spelling", nil},
	{"hotline/internal/paths", []string{"hotline/sleep", "hotline/tunnel", "crypto/keys", "hotline/internal/shaper",
		"hotline/internal/wake"}},
	{"hotline/tunnel", nil},
	{"hotline/lazy", nil},
	{"hotline/sleep", nil},
	{"hotline/elapsed", nil},
	{"hotline/packed", nil},
	{"hotline/logqueue", nil},
	{"hotline/ready", []string{"hotline", "crypto/keys", "hotline/internal/listing", "hotline/internal/visits"}},
	{"hotline/internal/listing", nil},
	{"hotline/internal/visits", []string{"hotline"}},
	{"hotline/codebook", []string{"hotline", "crypto/"}},
	{"hotline/hotlinetest", []string{"hotline", "hotline/codebook", "hotline/ledger", "crypto/"}},
	{"hotline/ledger", []string{"hotline", "hotline/codebook", "crypto/"}},
	{"hotline/link", []string{"hotline", "hotline/codebook", "hotline/sleep", "hotline/spelling", "crypto/",
		"hotline/internal/shaper"}},
	{"hotline/desk", []string{"hotline", "hotline/ready", "hotline/codebook", "hotline/sleep", "crypto/",
		"hotline/internal/paths"}},
	{"hotline/replica", []string{"hotline/sleep", "crypto/keys", "hotline/internal/inplace"}},
	{"hotline/audit", []string{"hotline", "hotline/casefile", "hotline/timeline", "hotline/lineage", "hotline/articles",
		"hotline/schema", "hotline/codebook", "hotline/ledger", "hotline/packed", "crypto/"}},
	{"hotline/files", []string{"hotline", "crypto/keys"}},
	{"hotline/store", []string{"hotline", "hotline/ledger", "hotline/replica", "hotline/internal/wake",
		"hotline/internal/inplace", "crypto/"}},
	{"hotline/node", []string{
		"hotline", "hotline/codebook", "hotline/ledger", "hotline/store", "hotline/files", "hotline/replica",
		"hotline/link", "hotline/desk", "hotline/sleep", "hotline/lineage", "crypto/",
		"hotline/ready", "hotline/casefile", "hotline/logqueue", "hotline/packed", "hotline/rota", "hotline/internal/",
		"ops/ceremony", "ops/chain", "ops/config", "ops/datadir", "ops/enclosed", "ops/instrument", "ops/page",
		"ops/recovery", "ops/sensor",
	}},
	{"hotline/node/internal/nodetest", []string{"hotline", "hotline/", "crypto/", "ops/ceremony", "testnet/"}},
	{"ops/chain", []string{"hotline", "crypto/keys"}},
	{"crypto/", []string{"crypto/"}},
	{"ops/officer/view", []string{"hotline", "hotline/casefile",
		"hotline/codebook", "hotline/desk", "crypto/keys", "ops/ceremony",
		"hotline/schema", "ops/indicators", "ops/sensor", "ops/officer/internal/", "ops/internal/prose",
		"ops/internal/business", "ops/internal/hitrules", "ops/internal/sources", "ops/spared"}},
	{"ops/officer/oncall", []string{"hotline", "hotline/rota"}},
	{"ops/officer/admissions", []string{"hotline", "hotline/casefile", "ops/internal/prose"}},
	{"ops/officer/suspended", []string{"hotline/codebook", "hotline/ready", "hotline/rota", "hotline/schema",
		"ops/officer"}},
	{"ops/officer/bystate", []string{"hotline", "hotline/casefile", "hotline/codebook", "hotline/desk", "hotline/schema",
		"crypto/keys", "ops/"}},
	{"ops/officer/elsewhere", []string{"hotline", "hotline/casefile", "hotline/desk", "ops/indicators", "ops/internal/ipvalue",
		"ops/internal/prose", "ops/officer/view", "ops/officer/internal/cases", "ops/officer/internal/query", "ops/officer/internal/seq"}},
	{"ops/officer/withdrawn", []string{"hotline", "hotline/casefile", "hotline/desk", "ops/indicators", "ops/internal/prose",
		"ops/officer/"}},
	{"ops/officer/situation", []string{"hotline", "hotline/casefile", "hotline/codebook", "hotline/desk", "hotline/schema",
		"ops/officer/view", "ops/officer/internal/answers", "ops/officer/internal/history", "ops/officer/internal/seq",
		"ops/internal/business", "ops/internal/prose", "ops/internal/sources", "ops/internal/worklist"}},
	{"ops/officer/report", []string{"hotline", "hotline/casefile", "hotline/timeline", "ops/officer/situation",
		"hotline/codebook", "hotline/desk", "ops/indicators", "ops/officer/view", "ops/internal/worklist",
		"ops/officer/internal/seq", "ops/internal/business", "ops/internal/prose"}},
	{"ops/officer/terminal", []string{"ops/officer/situation", "hotline", "hotline/codebook", "hotline/desk", "ops/ceremony",
		"ops/officer/view", "ops/internal/worklist", "ops/officer/internal/policy", "ops/internal/prose"}},
	{"ops/officer", []string{"hotline", "hotline/casefile", "hotline/lineage",
		"hotline/ready", "hotline/codebook", "hotline/desk",
		"hotline/schema", "hotline/spelling", "hotline/files", "hotline/sleep", "crypto/", "ops/"}},
	{"ops/announce", []string{"hotline", "hotline/desk", "ops/"}},
	{"ops/client", []string{"hotline", "hotline/schema", "hotline/codebook", "hotline/desk", "hotline/sleep", "ops/"}},
	{"ops/console", []string{"hotline", "hotline/schema", "hotline/casefile", "hotline/timeline", "hotline/rota",
		"hotline/ready", "hotline/codebook", "hotline/desk", "hotline/sleep", "crypto/", "ops/"}},
	{"ops/docfs", []string{"hotline", "hotline/packed", "ops/chain"}},
	{"ops/internal/handbook", []string{"ops/docs"}},
	{"ops/internal/handbook/write", []string{"ops/internal/handbook"}},
	{"ops/internal/defang", nil},
	{"ops/internal/ipscope", nil},
	{"ops/internal/ipvalue", []string{"ops/internal/defang"}},
	{"ops/internal/keypair", nil},
	{"ops/internal/flood", []string{"hotline", "ops/internal/ipscope", "ops/internal/reading", "ops/networks"}},
	{"ops/internal/business", []string{"hotline", "hotline/casefile", "hotline/codebook", "ops/internal/prose"}},
	{"ops/internal/worklist", []string{"hotline", "hotline/casefile", "hotline/codebook", "hotline/desk", "ops/officer/view",
		"ops/internal/business", "ops/internal/prose"}},
	{"ops/internal/hitrules", []string{"hotline"}},
	{"ops/internal/homekey", []string{"hotline", "hotline/desk", "crypto/keys", "ops/officer"}},
	{"ops/internal/sources", []string{"hotline", "hotline/casefile", "hotline/codebook"}},
	{"ops/internal/prose", []string{"hotline", "hotline/casefile", "hotline/codebook", "hotline/desk", "hotline/schema",
		"ops/internal/defang", "ops/internal/ipvalue"}},
	{"ops/internal/reading", []string{"hotline", "crypto/keys", "ops/internal/ipscope"}},
	readerLayer("scan"), readerLayer("rownote"), readerLayer("values"), readerLayer("field"), readerLayer("correction"),
	readerLayer("feed"), readerLayer("split"), readerLayer("assign"), readerLayer("judge"),
	{"ops", []string{"ops/strict"}}, // the packages below ops/internal
	{"ops/", []string{"hotline", "hotline/casefile",
		"hotline/ready", "hotline/codebook", "hotline/sleep", "hotline/tunnel",
		"hotline/articles", "hotline/packed", "hotline/rota", "hotline/schema", "hotline/spelling", "crypto/", "ops/"}},
}

// readerLayer lets a package of the reader of logs import only those that come before it.
func readerLayer(name string) layer {
	const dir = "ops/internal/reading/internal/"
	l := layer{dir + name, []string{"hotline", "ops/strict", "ops/internal/defang", "ops/internal/ipscope"}}
	order := strings.Fields("scan rownote values field correction feed split assign judge")
	for _, earlier := range order[:slices.Index(order, name)] {
		l.allow = append(l.allow, dir+earlier)
	}
	return l
}

// covers reports whether name stands for the package at dir.
func covers(name, dir string) bool {
	return dir == name || (strings.HasSuffix(name, "/") && strings.HasPrefix(dir, name))
}

// checkImports judges code of programs; a test may import any package.
func checkImports(r *repository) []string {
	var breaches []string
	for _, f := range r.files {
		if f.parsed == nil || f.isTest() {
			continue
		}
		// An internal package follows the layer of the package that owns it.
		dir, _, _ := strings.Cut(path.Dir(f.path), "/internal/")
		if slices.ContainsFunc(layers, func(l layer) bool { return l.part == path.Dir(f.path) }) {
			dir = path.Dir(f.path) // unless it has a layer of its own
		}
		i := slices.IndexFunc(layers, func(l layer) bool { return covers(l.part, dir) })
		if i < 0 {
			breaches = append(breaches,
				fmt.Sprintf("%s: the layout knows no package %s: add it to layers first", f.path, dir))
			continue
		}
		for _, spec := range f.parsed.Imports {
			target, ours := strings.CutPrefix(importPath(spec), modulePath+"/")
			if ours && (strings.HasPrefix(target, dir+"/internal/") || target == "hotline/lazy" ||
				target == "hotline/elapsed") {
				continue
			}
			if ours && !slices.ContainsFunc(layers[i].allow, func(name string) bool { return covers(name, target) }) {
				breaches = append(breaches, fmt.Sprintf("%s: %s may not import %s", f.at(spec.Pos()), dir, target))
			}
		}
	}
	return breaches
}

func importPath(spec *ast.ImportSpec) string {
	name, err := strconv.Unquote(spec.Path.Value)
	if err != nil {
		return spec.Path.Value
	}
	return name
}

var (
	purePackages = []string{"hotline", "hotline/casefile", "hotline/ledger", "hotline/codebook", "hotline/ready", "hotline/schema",
		"hotline/articles", "hotline/internal/listing", "hotline/internal/visits", "hotline/rota", "ops/console/internal/planner",
		"hotline/timeline", "hotline/spelling", "ops/officer/internal/history", "ops/officer/internal/plan", "ops/officer/internal/review",
		"ops/officer/internal/compose", "ops/officer/internal/guide", "ops/officer/internal/draft", "ops/officer/internal/needs",
		"ops/officer/internal/answers", "ops/internal/worklist"}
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

var (
	citation = regexp.MustCompile(`(?:SPEC|CORE) §(\d+(?:\.\d+)*)`)
	heading  = regexp.MustCompile(`(?m)^#+[ \t]+§?(\d+(?:\.\d+)*)\.?(?:[ \t]|$)`)
)

// checkCitations holds citations to the headings of the specification. While there is no
// specification, none can be wrong.
func checkCitations(r *repository) []string {
	if r.spec == "" {
		return nil
	}
	sections := make(map[string]bool)
	for _, match := range heading.FindAllStringSubmatch(r.spec, -1) {
		sections[match[1]] = true
	}
	var breaches []string
	for _, f := range r.files {
		for i, line := range strings.Split(string(f.text), "\n") {
			for _, match := range citation.FindAllStringSubmatch(line, -1) {
				if !sections[match[1]] {
					breaches = append(breaches,
						fmt.Sprintf("%s:%d: cites section %s, which %s has not", f.path, i+1, match[1], specification))
				}
			}
		}
	}
	return breaches
}
