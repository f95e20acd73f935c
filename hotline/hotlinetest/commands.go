package hotlinetest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
)

// PrintedCommand is a command line in the project's output or documents.
type PrintedCommand struct {
	Place string // file and line where the command is documented
	Line  string // the command line without the program name
	// Whole is set for a complete command line, as opposed to a mention in a sentence, which may
	// lack arguments.
	Whole bool
}

// PrintedCommands returns the command lines of a program in the documents and Go sources below dir.
// It finds lines of their own, commands in back quotes, and commands after "see", "run" or "with".
func PrintedCommands(dir, program string) (list []PrintedCommand, err error) {
	find := newPrintedCommandFinder(program)
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			if name := entry.Name(); name == "testdata" || name != ".." && strings.HasPrefix(name, ".") {
				return filepath.SkipDir
			}
			return nil
		}
		if strings.HasSuffix(path, "_test.go") ||
			!slices.Contains([]string{".go", ".md", ".toml"}, filepath.Ext(path)) {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if filepath.Ext(path) == ".go" {
			found, err := find.findInGoSource(path, text)
			list = append(list, found...)
			return err
		}
		list = append(list, find.findCommandLines(path, 1, strings.ReplaceAll(string(text), "\\\n", " "),
			filepath.Ext(path) == ".md")...)
		return nil
	})
	return list, err
}

// printedCommandFinder finds the command lines of one program.
type printedCommandFinder struct {
	program            string
	own, quoted, named *regexp.Regexp
}

func newPrintedCommandFinder(program string) *printedCommandFinder {
	name := `(?:go run \./cmd/)?` + regexp.QuoteMeta(program)
	return &printedCommandFinder{
		program: program,
		own:     regexp.MustCompile(`^\s*(?:\$ )?` + name + ` (.+)$`),
		quoted:  regexp.MustCompile("[`\"]" + name + " ([^`\"]+)[`\"]"),
		named:   regexp.MustCompile(`\b(?:see|run|with) ` + name + ` ([a-z][a-z-]*)`),
	}
}

// findCommandLines finds command lines in text, which starts at firstLineNumber of the file. A
// command on a line of its own must be in a code block in Markdown, and indented in other text.
func (f *printedCommandFinder) findCommandLines(path string, firstLineNumber int, text string,
	isMarkdown bool) (list []PrintedCommand) {
	fenced := false
	for i, line := range strings.Split(text, "\n") {
		add := func(command string, whole bool) {
			list = append(list, PrintedCommand{fmt.Sprintf("%s:%d", path, firstLineNumber+i), command, whole})
		}
		if strings.HasPrefix(strings.TrimLeft(line, " "), "```") {
			fenced = !fenced
		}
		if !strings.Contains(line, f.program) {
			continue // the patterns are slow
		}
		if m := f.own.FindStringSubmatch(line); m != nil && (fenced || !isMarkdown && strings.HasPrefix(line, "  ")) {
			add(m[1], true)
			continue
		}
		for _, m := range f.quoted.FindAllStringSubmatch(line, -1) {
			if !format.MatchString(m[1]) {
				add(m[1], false)
			}
		}
		for _, m := range f.named.FindAllStringSubmatch(line, -1) {
			add(m[1], false)
		}
	}
	return list
}

// findInGoSource returns the command lines in the strings of a Go file, with %s for each part that
// the program fills in.
func (f *printedCommandFinder) findInGoSource(path string, source []byte) (list []PrintedCommand, err error) {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, path, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	ast.Inspect(file, func(n ast.Node) bool {
		e, ok := n.(ast.Expr)
		if !ok {
			return true
		}
		text, isText := stringLiteralText(e)
		if isText {
			text = strings.ReplaceAll(text, "\\\n", " ")
			list = append(list, f.findCommandLines(path, set.Position(e.Pos()).Line, text, false)...)
		}
		return !isText
	})
	return list, nil
}

// stringLiteralText returns the text of a string literal, or of a concatenation that contains one.
func stringLiteralText(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		left, ok := stringLiteralText(e.X)
		right, also := stringLiteralText(e.Y)
		if e.Op != token.ADD || !ok && !also {
			return "", false
		}
		if !ok {
			left = "%s"
		}
		if !also {
			right = "%s"
		}
		return left + right, true
	}
	return "", false
}

// Try parses the command with a new command tree and runs its checks: the subcommand, the flags,
// the number of arguments, and the subcommand's own first checks. The command itself does not run.
func (p *PrintedCommand) Try(root *cobra.Command) error {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	words, open := splitCommandLine(p.Line)
	if len(words) == 0 || words[0] == "VERB" {
		return nil
	}
	cmd, rest, err := root.Find(words)
	if err != nil {
		return err
	}
	if cmd == root && !strings.HasPrefix(words[0], "-") {
		return fmt.Errorf("there is no verb %q", words[0])
	}
	cmd.InitDefaultHelpFlag()
	if last := len(rest) - 1; !p.Whole && last >= 0 && strings.HasPrefix(rest[last], "--") {
		rest[last] = strings.TrimSuffix(rest[last], "=") // prose may name a flag without its value
		if f := cmd.Flag(rest[last][2:]); f != nil && f.NoOptDefVal == "" {
			rest = append(rest, "value")
		}
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	args := cmd.Flags().Args()
	if help, err := cmd.Flags().GetBool("help"); open || err == nil && help || !p.Whole && len(args) == 0 {
		return nil
	}
	if err := cmd.ValidateArgs(args); err != nil || !p.Whole {
		return err
	}
	if err := cmd.ValidateRequiredFlags(); err != nil {
		return err
	}
	if cmd.PreRunE != nil {
		return cmd.PreRunE(cmd, args)
	}
	return nil
}

// named matches the placeholders and shell variables that represent an id or a key in printed
// commands.
var named = regexp.MustCompile(`^(\$?(ID|CASE|ALERT|DRAFT|KEY|HIT|STATEMENT|REQUEST|QUESTION)|%s|%[sv])$`)

// format matches the names of file formats, such as "hotline pair bundle/1", which look like
// commands but are not.
var format = regexp.MustCompile(`^[a-z ]+/[0-9]+$`)

// splitCommandLine splits a command line as a shell does, up to the end of the command, and
// replaces words like ID by an id. open is true if an ellipsis or a backslash shows that the
// command continues.
func splitCommandLine(line string) (words []string, open bool) {
	for _, w := range shellWords.FindAllString(line, -1) {
		switch {
		case strings.HasPrefix(w, "#"), slices.Contains([]string{"|", "||", "&&", ";", "&", ">", "2>", "<"}, w):
			return words, open
		case w == "…" || w == "..." || w == `\`:
			open = true
			continue
		case w == "$P": // the manuals use this shell variable for common options
			continue
		}
		end := strings.HasSuffix(w, ";") || strings.HasSuffix(w, ")")
		w = strings.TrimRight(strings.NewReplacer("'", "", `"`, "").Replace(w), ";)")
		// If the word lists alternatives, as in a|b, use the first.
		w, _, _ = strings.Cut(strings.TrimSuffix(w, "..."), "|")
		if named.MatchString(w) {
			w = strings.Repeat("0a", 32)
		}
		if w == "N" {
			w = "1"
		}
		words = append(words, w)
		if end {
			return words, open
		}
	}
	return words, open
}

var shellWords = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|[^\s'"])+`)
