package released

import (
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/testnet/internal/builds"
	"example.org/hotline/testnet/long"
)

// A line of names.txt has a package, a name or TYPE.MEMBER, and its type without the names of
// parameters. The line still holds if the name has become an alias, or a variable or function of
// the same type, or if a member comes through an alias or by embedding. A limit named Max… may
// grow.

// Promise: a program that compiled against a release compiles against this source.
func TestReleasedNamesAreKept(t *testing.T) {
	long.Test(t, "compiles every package")
	m := loadModule(t)
	lines := readList(t, "names.txt", m.presentLines)
	isListed := map[string]bool{}
	for _, line := range lines {
		path, name, _ := splitName(line)
		isListed[path+" "+name] = true
	}
	for _, line := range lines {
		path, name, was := splitName(line)
		o := m.find(path, name)
		if o == nil {
			t.Errorf("%s: is gone", line)
			continue
		}
		if is := m.describe(path, o); !m.isSame(path, name, was, is) {
			t.Errorf("%s: is now %s", line, is)
			continue
		}
		if was != "type interface" {
			continue
		}
		added := slices.DeleteFunc(members(o.Type()), func(method string) bool {
			return isListed[path+" "+name+"."+method]
		})
		isSealed := slices.ContainsFunc(added, func(method string) bool { return !token.IsExported(method) })
		if len(added) > 0 && !isSealed {
			t.Errorf("%s: others' types do not have its new methods %q", line, added)
		}
	}
}

// Promise: the packages of the officer's desk gain no exported name, method or field.
func TestNamesOfTheDeskStopGrowing(t *testing.T) {
	long.Test(t, "compiles every package")
	const officer = "example.org/hotline/ops/officer"
	m := loadModule(t)
	text, err := os.ReadFile("names.txt")
	if err != nil {
		t.Fatal(err)
	}
	isAllowed := map[string]bool{}
	for _, line := range splitLines(text) {
		path, name, _ := splitName(line)
		isAllowed[path+" "+name] = true
	}
	// The list lacks these, because their types are from packages about which we promise nothing.
	unlisted := map[string][]string{
		officer: {"CaseFile.Read", "Reader.FileOfCase", "Session.Log"},
		officer + "/view": {"Agenda.Files", "Attack.First", "Attack.Steps", "Case.Trail", "CaseAction.Step",
			"CaseSummary.Attacks", "CaseSummary.File", "CaseSummary.Words", "ReportCase.Further",
			"Requests.Absent", "SamplesIn", "Standing.Source", "Standing.Word", "Task.Correction"},
		officer + "/terminal": nil,
	}
	for path, known := range unlisted {
		for _, name := range m.namesIn(path) {
			o := m.find(path, name)
			if o != nil && o.Exported() && !isAllowed[path+" "+name] && !slices.Contains(known, name) {
				t.Errorf("%s %s is new: keep it unexported, or put it into an internal package", path, name)
			}
		}
	}
}

func splitName(line string) (path, name, description string) {
	path, rest, _ := strings.Cut(line, " ")
	name, description, _ = strings.Cut(rest, " ")
	return path, name, description
}

// module is this source as the compiler has seen it.
type module struct {
	types.Importer
	public []string // the packages that other modules can import
	// aliases holds, for a type of an internal package, the name by which other modules know it.
	aliases map[string]string
}

func loadModule(t *testing.T) *module {
	if err := builds.DependOnSources("../.."); err != nil {
		t.Fatal(err)
	}
	const format = "{{if .Export}}{{.ImportPath}} {{.Name}} {{.DepOnly}} {{.Export}}{{end}}"
	list := exec.CommandContext(t.Context(), "go", "list", "-C", "../..", "-deps", "-export", "-f", format, "./...")
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	m := &module{aliases: map[string]string{}}
	exportFiles := map[string]string{}
	for _, line := range splitLines(out) {
		fields := strings.SplitN(line, " ", 4)
		path, name, isOurs := fields[0], fields[1], fields[2] == "false"
		exportFiles[path] = fields[3]
		if isOurs && name != "main" && !isInternal(path) {
			m.public = append(m.public, path)
		}
	}
	slices.Sort(m.public)
	m.Importer = importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exportFiles[path])
	})
	for _, path := range m.public {
		p, err := m.Import(path)
		if err != nil {
			t.Fatal(err)
		}
		m.addAliases(p)
	}
	return m
}

func (m *module) addAliases(p *types.Package) {
	for _, name := range p.Scope().Names() {
		alias, ok := p.Scope().Lookup(name).Type().(*types.Alias)
		if !ok || !token.IsExported(name) || alias.Obj().Name() != name {
			continue
		}
		meant, _, _ := strings.Cut(types.TypeString(types.Unalias(alias), nil), "[")
		if hideInternal(meant) != meant && m.aliases[meant] == "" {
			m.aliases[meant] = p.Path() + "." + name
		}
	}
}

func isInternal(path string) bool { return strings.Contains(path+"/", "/internal/") }

// hideInternal writes a type of an internal package as internal.NAME, since such a type may move.
func hideInternal(word string) string {
	dot := strings.LastIndex(word, ".")
	if dot >= 0 && isInternal(word[:dot]) {
		return "internal" + word[dot:]
	}
	return word
}

// find returns what a program gets for NAME or TYPE.MEMBER, or nil if that does not compile.
func (m *module) find(path, name string) types.Object {
	p, err := m.Import(path)
	if err != nil {
		return nil
	}
	name, member, isMember := strings.Cut(name, ".")
	o := p.Scope().Lookup(name)
	if o != nil && isMember {
		o, _, _ = types.LookupFieldOrMethod(o.Type(), true, p, member)
	}
	return o
}

// presentLines returns today's lines for the packages that are listed. It leaves out a name whose
// type is from another of our packages, because we promise nothing about those.
func (m *module) presentLines(listed []string) (lines []string) {
	isPromised := map[string]bool{}
	for _, line := range listed {
		path, _, _ := splitName(line)
		isPromised[path] = true
	}
	for path := range isPromised {
		for _, name := range m.namesIn(path) {
			o := m.find(path, name)
			if o == nil || !o.Exported() {
				continue
			}
			description := m.describe(path, o)
			isUnpromised := func(other string) bool {
				return !isPromised[other] && strings.Contains(description, other+".")
			}
			if !slices.ContainsFunc(m.public, isUnpromised) {
				lines = append(lines, path+" "+name+" "+description)
			}
		}
	}
	return lines
}

func (m *module) namesIn(path string) (names []string) {
	p, err := m.Import(path)
	if err != nil {
		return nil // Each of its listed names is reported as gone.
	}
	for _, name := range p.Scope().Names() {
		names = append(names, name)
		if t, ok := p.Scope().Lookup(name).(*types.TypeName); ok && t.Exported() {
			for _, member := range members(t.Type()) {
				names = append(names, name+"."+member)
			}
		}
	}
	return names
}

// members returns the fields and methods of a type. It includes those of an embedded type that is
// not exported, because that type has no lines of its own.
func members(t types.Type) (names []string) {
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if named, ok := types.Unalias(t).(*types.Named); ok {
		for method := range named.Methods() {
			names = append(names, method.Name())
		}
	}
	switch under := t.Underlying().(type) {
	case *types.Interface:
		for method := range under.Methods() {
			names = append(names, method.Name())
		}
	case *types.Struct:
		for f := range under.Fields() {
			names = append(names, f.Name())
			if f.Embedded() && !f.Exported() {
				names = append(names, members(f.Type())...)
			}
		}
	}
	return names
}

var typeName = regexp.MustCompile(`[A-Za-z_][\w./-]*`)

// describe returns the part of a line that follows the name.
func (m *module) describe(path string, o types.Object) string {
	text := func(t types.Type) string {
		return typeName.ReplaceAllStringFunc(typeText(t), func(word string) string {
			if alias := m.aliases[word]; alias != "" {
				word = alias
			}
			return strings.TrimPrefix(hideInternal(word), path+".")
		})
	}
	switch o := o.(type) {
	case *types.Const:
		return text(o.Type()) + " = " + o.Val().ExactString()
	case *types.TypeName:
		switch o.Type().Underlying().(type) {
		case *types.Struct:
			return "type struct"
		case *types.Interface:
			return "type interface"
		}
		return "type " + text(o.Type().Underlying())
	}
	return text(o.Type())
}

// isSame compares two descriptions of a name.
func (m *module) isSame(path, name, was, is string) bool {
	oldType, oldValue, _ := strings.Cut(was, " = ")
	newType, newValue, _ := strings.Cut(is, " = ")
	before, errBefore := strconv.ParseUint(oldValue, 10, 64)
	now, errNow := strconv.ParseUint(newValue, 10, 64)
	hasGrown := strings.HasPrefix(name, "Max") && errBefore == nil && errNow == nil && now > before
	if oldValue != newValue && !hasGrown {
		return false
	}
	return oldType == newType || m.resolve(path, oldType) == m.resolve(path, newType)
}

var builtInAliases = map[string]string{"byte": "uint8", "rune": "int32"}

// resolve replaces each alias in a type by what it means today.
func (m *module) resolve(path, text string) string {
	text = strings.ReplaceAll(text, "interface{}", "any")
	return typeName.ReplaceAllStringFunc(text, func(word string) string {
		if other, ok := builtInAliases[word]; ok {
			return other
		}
		in, name := path, word
		if dot := strings.LastIndex(word, "."); dot >= 0 {
			in, name = word[:dot], word[dot+1:]
		}
		if !token.IsExported(name) {
			return name
		}
		o, ok := m.find(in, name).(*types.TypeName)
		if !ok {
			return word
		}
		alias, ok := o.Type().(*types.Alias)
		if !ok {
			return hideInternal(in + "." + name)
		}
		meant := typeText(alias.Rhs())
		if alias.TypeParams().Len() > 0 {
			meant, _, _ = strings.Cut(meant, "[") // The arguments follow in the text.
		}
		return m.resolve(in, meant)
	})
}

// parameterName matches a name before a type. The compiler makes some for results, such as #rv1.
var parameterName = regexp.MustCompile(`^[#~]?[\pL\pN_]+ `)

// typeText writes a type without the names of parameters and results, which are free to change.
func typeText(t types.Type) string {
	text := types.TypeString(t, nil)
	var out, open []byte // open holds the brackets that are not closed yet
	for i := 0; i < len(text); i++ {
		c := text[i]
		out = append(out, c)
		switch {
		case c == '(' || c == '[' || c == '{':
			open = append(open, c)
		case (c == ')' || c == ']' || c == '}') && len(open) > 0:
			open = open[:len(open)-1]
		}
		inParentheses := len(open) > 0 && open[len(open)-1] == '('
		beginsParameter := c == '(' || inParentheses && strings.HasSuffix(text[:i+1], ", ")
		if name := parameterName.FindString(text[i+1:]); beginsParameter && name != "chan " {
			i += len(name)
		}
	}
	return unwrapSingleResults(string(out))
}

// unwrapSingleResults removes the parentheses that a single result has only for its name.
func unwrapSingleResults(text string) string {
	before, rest, _ := strings.Cut(text, ") (")
	depth := 0
	for i, r := range rest {
		switch {
		case depth == 0 && r == ')':
			return before + ") " + unwrapSingleResults(rest[:i]+rest[i+1:])
		case depth == 0 && r == ',':
			return before + ") (" + unwrapSingleResults(rest)
		case strings.ContainsRune("([{", r):
			depth++
		case strings.ContainsRune(")]}", r):
			depth--
		}
	}
	return text
}
