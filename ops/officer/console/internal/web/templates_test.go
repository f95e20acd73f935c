package web_test

import (
	"fmt"
	"html/template"
	"io/fs"
	"regexp"
	"strings"
	"testing"
	"text/template/parse"
	"unicode/utf8"

	"github.com/jba/templatecheck"

	// These packages declare their views.
	_ "example.org/hotline/ops/officer/console/internal/read"
	"example.org/hotline/ops/officer/console/internal/web"
	_ "example.org/hotline/ops/officer/console/internal/write"
)

func parsed(t *testing.T) *template.Template {
	t.Helper()
	set, err := web.ParseTemplates()
	if err != nil {
		t.Fatal(err)
	}
	// templatecheck does not look at the argument of the built-in not, but it does for ours.
	return set.Funcs(template.FuncMap{"not": func(any) bool { return false }})
}

// TestTemplatesFitTheirData: every field and function that a view names exists with a fitting
// type, also in branches that no other test shows.
func TestTemplatesFitTheirData(t *testing.T) {
	set, data := parsed(t), web.DataOfTemplates()
	for name, zero := range data {
		if view := set.Lookup(name); view == nil {
			t.Errorf("html/%s is declared, but missing", name)
		} else if err := templatecheck.CheckHTMLStrict(view, zero); err != nil {
			t.Error(err)
		}
	}
	// A template that no view reaches would be checked by nothing.
	reached := map[string]bool{}
	var reach func(name string)
	reach = func(name string) {
		if reached[name] || set.Lookup(name) == nil {
			return
		}
		reached[name] = true
		walk(set.Lookup(name).Tree.Root, func(n parse.Node) {
			if call, ok := n.(*parse.TemplateNode); ok {
				reach(call.Name)
			}
		})
	}
	for name := range data {
		reach(name)
	}
	for _, x := range set.Templates() {
		holdsOnlyParts := x.Tree == nil || strings.HasPrefix(x.Name(), "parts/") && parse.IsEmptyTree(x.Tree.Root)
		if !reached[x.Name()] && !holdsOnlyParts {
			t.Errorf("no declared view uses the template %q", x.Name())
		}
	}
}

// TestTemplatesNameTextsThatExist: each key in a template is a literal that the codebook has, and
// comes with the placeholders of its text.
func TestTemplatesNameTextsThatExist(t *testing.T) {
	for _, x := range parsed(t).Templates() {
		for _, fault := range wrongTextsIn(x.Tree) {
			t.Error(fault)
		}
	}
}

// TestPlantedFaultsAreFound: the checks of templates look into every kind of expression.
func TestPlantedFaultsAreFound(t *testing.T) {
	for source, wrong := range map[string]bool{
		`{{if and .Path (not .Label)}}{{say "more" "count" 1}}{{end}}`: false,
		`{{if not .Missing}}{{end}}`:                                   true,
		`{{if and .Path .Missing}}{{end}}`:                             true,
		`{{if or .Path (not (and .ID .Missing))}}{{end}}`:              true,
		`{{if .Path}}{{else}}{{template "clock" .Label}}{{end}}`:       true,
		`{{if not (say "missing")}}{{end}}`:                            true,
		`{{if and .Path (write "missing")}}{{end}}`:                    true,
		`{{template "detail" (word "label" "missing")}}`:               true,
		`{{say "more" "amount" 1}}`:                                    true,
		`{{say .Label}}`:                                               true,
	} {
		planted := template.Must(parsed(t).New("planted").Parse(source))
		err := templatecheck.CheckHTMLStrict(planted, web.Link{})
		if faults := wrongTextsIn(planted.Tree); wrong != (err != nil || faults != nil) {
			t.Errorf("%s: found %v and %v", source, err, faults)
		}
	}
}

// TestTemplatesCanBeReviewed: lines are short and indented with tabs, no name is defined twice, and
// nothing is picked by its position.
func TestTemplatesCanBeReviewed(t *testing.T) {
	const maxColumns = 120
	names, err := fs.Glob(web.Files, "html/*/*.html")
	if err != nil {
		t.Fatal(err)
	}
	definition := regexp.MustCompile(`{{-? ?define "([^"]+)"`)
	byPosition := regexp.MustCompile(`({{-? ?|\(|(if|with|range) )(index|slice) `)
	definedIn := map[string]string{}
	for _, name := range append(names, "html/layout.html") {
		source, err := web.Files.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for n, line := range strings.Split(string(source), "\n") {
			at := fmt.Sprintf("%s:%d", name, n+1)
			if utf8.RuneCountInString(strings.ReplaceAll(line, "\t", "  ")) > maxColumns {
				t.Errorf("%s: the line is wider than %d columns", at, maxColumns)
			}
			if strings.HasPrefix(line, " ") || byPosition.MatchString(line) {
				t.Errorf("%s: indent with tabs, and let Go fill a field instead of index or slice", at)
			}
			if m := definition.FindStringSubmatch(line); m != nil {
				if other, ok := definedIn[m[1]]; ok {
					t.Errorf("%s: %q replaces the template of %s", at, m[1], other)
				}
				definedIn[m[1]] = at
			}
		}
	}
}

// wrongTextsIn returns a line for each call in a template that asks the codebook for the wrong
// thing.
func wrongTextsIn(tree *parse.Tree) (faults []string) {
	if tree == nil {
		return nil
	}
	walk(tree.Root, func(n parse.Node) {
		call, ok := n.(*parse.CommandNode)
		if !ok {
			return
		}
		if err := checkCall(call); err != nil {
			at, _ := tree.ErrorContext(call)
			faults = append(faults, fmt.Sprintf("%s: %v", at, err))
		}
	})
	return faults
}

func checkCall(call *parse.CommandNode) error {
	var literals []string // "" for an argument that is computed
	for _, arg := range call.Args[1:] {
		literal, _ := arg.(*parse.StringNode)
		if literal == nil {
			literal = new(parse.StringNode)
		}
		literals = append(literals, literal.Text)
	}
	function := call.Args[0].String()
	table, isText := web.TextTables[function]
	switch {
	case function == "word" && len(literals) == 2 && literals[1] == "":
		return checkPrefix(literals[0] + ".")
	case function == "word" && len(literals) == 2:
		return checkKey(literals[0] + "." + literals[1])
	case !isText:
		return nil
	case len(literals) == 0 || literals[0] == "":
		return fmt.Errorf("the key of %s is no literal: let Go pass the text instead of its key", function)
	}
	return checkText(table+"."+literals[0], literals[1:])
}

// walk calls visit for a node and for all below it.
func walk(n parse.Node, visit func(parse.Node)) {
	var below []parse.Node
	addBranch := func(b *parse.BranchNode) {
		below = append(below, b.Pipe, b.List)
		if b.ElseList != nil {
			below = append(below, b.ElseList)
		}
	}
	switch n := n.(type) {
	case *parse.ListNode:
		below = n.Nodes
	case *parse.ActionNode:
		below = append(below, n.Pipe)
	case *parse.PipeNode:
		for _, command := range n.Cmds {
			below = append(below, command)
		}
	case *parse.CommandNode:
		below = n.Args
	case *parse.ChainNode:
		below = append(below, n.Node)
	case *parse.TemplateNode:
		if n.Pipe != nil {
			below = append(below, n.Pipe)
		}
	case *parse.IfNode:
		addBranch(&n.BranchNode)
	case *parse.WithNode:
		addBranch(&n.BranchNode)
	case *parse.RangeNode:
		addBranch(&n.BranchNode)
	}
	visit(n)
	for _, child := range below {
		walk(child, visit)
	}
}
