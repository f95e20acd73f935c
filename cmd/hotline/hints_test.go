package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/hotlinetest"
)

// byHand lists the hints that no command can make.
var byHand = map[string]bool{
	"tell a technician": true, "tell a technician at once: the node's log is older than the party's newest signature": true,
	"tell a technician: the node's log says more":   true,
	"try again in a minute":                         true,
	"telephone if it is urgent":                     true,
	"run the command again and give the passphrase": true,
	"run the same command again to go on from here": true, "start again": true, "nothing was signed": true,
	"nothing was written":                       true,
	"try again with the passphrase of this key": true,
	"see --passphrase":                          true, "leave it out": true, "leave it out of the script": true, "leave ID out": true,
	"no statement of ID needs an acknowledgement":               true,
	"run the same command again: it sends only what is missing": true,
	"--tlp chooses another label":                               true,
	"name that information with --case":                         true,
	"name the draft":                                            true, "name the right key file": true, "name each signer once": true,
	"check the name": true, "check the permissions of the file": true,
	"nothing is ever overwritten: choose another place, or move the old file away": true,
	"correct the cause that the text names, then try again":                        true,
	"correct your answers and try again":                                           true,
	"name the right kind with --from, or correct the file":                         true,
	"give the id that you know from elsewhere":                                     true,
	"read the evaluation, and talk about it with the others":                       true,
	"have them announce it":                                                        true,
	"name the directory, mail or archive that holds them":                          true, "its PIN comes from passphrase in ID": true,
	"run hotlined recover on the node: it prints the next step": true,
	"update hotlined on the nodes of your group":                true, "see ID --help": true,
	"make the report without notes":                                true,
	"read the notes of the case before you write this one again":   true,
	"ask an operator, releaser, liaison or authority":              true,
	"tell the provider, if it has a report already":                true,
	"leave out --source to see all sources":                        true,
	"leave it out, or send it on purpose with --allow-address ID":  true,
	"say it in your own words, or amend the convention to suite 3": true,
	"add --outcome ID=RESULT, or give --disposition interim":       true,
	"give one of them, or correct HOTLINE_LANG":                    true, "give the settings of an officer with --home": true,
}

// offline lists the moves for files that people pass on: the act is that of the signers.
const offline = "fileHints"

// Promise: every refusal names the hint, and each command in it is understood as printed. A
// word in capitals stands for the officer's own value.
func TestEachRefusalNamesACommandThatExists(t *testing.T) {
	moves, used := nextMoves(t), map[string]bool{}
	if len(moves) < 80 {
		t.Errorf("only %d moves were found", len(moves))
	}
	root := newRootCmd()
	for move, place := range moves {
		lines := commandsIn(root, move)
		if used[move] = true; len(lines) == 0 && !byHand[move] && place != offline {
			t.Errorf("%s: %q names no command", place, move)
		}
		for _, line := range lines {
			c := hotlinetest.PrintedCommand{Line: line, Whole: true}
			if err := c.Try(newRootCmd()); err != nil {
				t.Errorf("%s: %q: hotline %s: %v", place, move, line, err)
			}
		}
	}
	for move := range byHand {
		if !used[move] {
			t.Errorf("no refusal says %q", move)
		}
	}
}

var optionOrValue = regexp.MustCompile(`^(--[a-z-]+|[A-Z]+|[a-z]+(,[a-z]+)+)$`)

// commandsIn returns the command lines that a text names, without the program's name: verbs,
// options, and values in capitals.
func commandsIn(root *cobra.Command, text string) (lines []string) {
	for _, rest := range strings.Split(text, "hotline ")[1:] {
		cmd, line := root, []string{}
		for _, word := range strings.Fields(rest) {
			bare := strings.Trim(word, ":;,.")
			next, _, err := cmd.Find([]string{bare})
			switch {
			case err == nil && next != cmd:
				cmd = next
			case !optionOrValue.MatchString(bare) && (len(line) == 0 || line[len(line)-1] != "--kind"):
				bare = ""
			}
			if bare == "" {
				break
			}
			if line = append(line, bare); bare != word {
				break
			}
		}
		lines = append(lines, strings.Join(line, " "))
	}
	return lines
}

// ownHints lists the packages below ops/officer whose hints name a file, a field of a form or an
// option of the running command, and so no other command.
var ownHints = []string{"board", "card", "console", "flood"}

// nextMoves returns every text that the sources of the commands and of package officer print as a
// hint, each with its file or table.
func nextMoves(t *testing.T) map[string]string {
	t.Helper()
	moves := map[string]string{}
	for _, dir := range []string{".", "internal/cli", "internal/signing", "internal/viewing", "internal/rootkey",
		"internal/technician", "internal/drill", "internal/watch",
		"../../ops/officer", "../../ops/officer/*"} {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatal(dir, err)
		}
		texts := map[string]string{} // constants of the package
		parsed := map[string]*ast.File{}
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") || slices.Contains(ownHints, filepath.Base(filepath.Dir(name))) {
				continue
			}
			f, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			parsed[name] = f
			ast.Inspect(f, func(n ast.Node) bool {
				if v, ok := n.(*ast.ValueSpec); ok && len(v.Values) == 1 {
					if text := textOf(v.Values[0], nil); text != "" && text != "ID" {
						texts[v.Names[0].Name] = text
					}
				}
				return true
			})
		}
		for name, f := range parsed {
			ast.Inspect(f, func(n ast.Node) bool {
				for _, move := range movesAt(n, texts) {
					if moves[move.text] == "" {
						moves[move.text] = move.table
					}
					if moves[move.text] == "" {
						moves[move.text] = filepath.Base(name)
					}
				}
				return true
			})
		}
	}
	return moves
}

// found is a hint in the sources.
type found struct{ text, table string }

// movesAt returns the hints that one node of a source file holds.
func movesAt(n ast.Node, texts map[string]string) (list []found) {
	add := func(e ast.Expr, table string) {
		if text := textOf(e, texts); text != "" && text != "ID" {
			// a variable: its own place is found
			list = append(list, found{text, table})
		}
	}
	switch n := n.(type) {
	case *ast.CallExpr:
		name := ""
		switch f := n.Fun.(type) {
		case *ast.Ident:
			name = f.Name
		case *ast.SelectorExpr:
			if of, ok := f.X.(*ast.Ident); ok && (of.Name == "fault" || of.Name == "a") {
				// a is the archive
				name = f.Sel.Name
			}
		}
		if (name == "Refuse" || name == "Say") && len(n.Args) > 2 || (name == "add" || name == "WithHint") && len(n.Args) == 2 {
			add(n.Args[1], "")
		}
		if name == "findByPrefix" && len(n.Args) == 4 {
			add(n.Args[2], "")
		}
	case *ast.AssignStmt:
		if to, ok := n.Lhs[0].(*ast.SelectorExpr); ok && to.Sel.Name == "Next" {
			add(n.Rhs[0], "")
		}
	case *ast.KeyValueExpr:
		if key, ok := n.Key.(*ast.Ident); ok && key.Name == "Next" {
			add(n.Value, "")
		}
	case *ast.ValueSpec:
		if table := n.Names[0].Name; strings.HasSuffix(table, "Hints") {
			for _, e := range n.Values[0].(*ast.CompositeLit).Elts {
				add(e.(*ast.KeyValueExpr).Value, table)
			}
		}
	case *ast.FuncDecl:
		if n.Name.Name == "nothingToReferenceHint" {
			ast.Inspect(n, func(n ast.Node) bool {
				if r, ok := n.(*ast.ReturnStmt); ok {
					add(r.Results[0], "")
				}
				return true
			})
		}
	}
	return list
}

// textOf returns the text of an expression, with ID for each value that is known only later.
func textOf(e ast.Expr, texts map[string]string) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		if e.Kind == token.STRING {
			return strings.Trim(e.Value, `"`)
		}
	case *ast.BinaryExpr:
		return textOf(e.X, texts) + textOf(e.Y, texts)
	case *ast.Ident:
		if text := texts[e.Name]; text != "" {
			return text
		}
	}
	return "ID"
}
