// The rule for commands that choose tests by name.

package tidy

import (
	"fmt"
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// testChoice matches an option that chooses tests, with its pattern.
	testChoice    = regexp.MustCompile(`(?:^|\s)-(?:test\.)?(?:run|bench)[ =]('[^']*'|"[^"]*"|[^\s'"]+)`)
	packageArg    = regexp.MustCompile(`(?:^|\s)\./([\w/.-]+)`)
	shellConstant = regexp.MustCompile(`(?m)^readonly (\w+)='(.*)'$`)
	alternatives  = regexp.MustCompile(`^([^()|]*)\(([^()]*)\)([^()|]*)$`)
	testFunction  = regexp.MustCompile(`^(Test|Benchmark|Fuzz|Example)`)
)

// checkTestCommands demands that each name in such a command is that of a test. Go reports success
// if a pattern matches nothing, so a test that has moved would drop out of the evidence unnoticed.
func checkTestCommands(r *repository) (breaches []string) {
	for _, f := range slices.Concat(r.documents, r.scripts) {
		for _, command := range commandsOf(f) {
			for _, choice := range testChoice.FindAllStringSubmatch(command, -1) {
				tests := r.testsOf(packageArg.FindAllStringSubmatch(command, -1))
				for _, pattern := range namesIn(choice[1]) {
					if chosen, err := regexp.Compile(pattern); err != nil || !slices.ContainsFunc(tests, chosen.MatchString) {
						breaches = append(breaches, fmt.Sprintf("%s: %s matches no test in: %s", f.path, pattern, command))
					}
				}
			}
		}
	}
	return breaches
}

// commandsOf returns the lines of a script, or the code of a document.
func commandsOf(f *sourceFile) (list []string) {
	text := strings.ReplaceAll(string(f.text), "\\\n", " ")
	if path.Ext(f.path) != ".md" {
		for _, m := range shellConstant.FindAllStringSubmatch(text, -1) {
			text = strings.ReplaceAll(text, "$"+m[1], m[2])
		}
		return strings.Split(text, "\n")
	}
	for _, block := range codeBlock.FindAllString(text, -1) {
		list = append(list, strings.Split(block, "\n")...)
	}
	for _, span := range codeSpan.FindAllString(codeBlock.ReplaceAllString(text, ""), -1) {
		list = append(list, strings.ReplaceAll(strings.Trim(span, "`"), `\|`, "|"))
	}
	return list
}

// namesIn splits a pattern into its alternatives, without the names of subtests. It returns none
// for a pattern that is meant to match nothing, or that a script computes.
func namesIn(pattern string) []string {
	pattern, _, _ = strings.Cut(strings.Trim(pattern, `'"`), "/")
	if strings.Contains(strings.TrimSuffix(pattern, "$"), "$") || pattern == "^$" {
		return nil
	}
	m := alternatives.FindStringSubmatch(pattern)
	if m == nil {
		return strings.Split(pattern, "|")
	}
	var list []string
	for name := range strings.SplitSeq(m[2], "|") {
		list = append(list, m[1]+name+m[3])
	}
	return list
}

// testsOf returns the tests of the packages that a command names, or all if it names none.
func (r *repository) testsOf(packages [][]string) (names []string) {
	for _, f := range r.files {
		isNamed := slices.ContainsFunc(packages, func(arg []string) bool {
			below, all := strings.CutSuffix(arg[1], "...")
			return path.Dir(f.path) == arg[1] || all && strings.HasPrefix(f.path, below)
		})
		if f.parsed == nil || !f.isTest() || len(packages) > 0 && !isNamed {
			continue
		}
		for _, decl := range f.parsed.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv == nil && testFunction.MatchString(fn.Name.Name) {
				names = append(names, fn.Name.Name)
			}
		}
	}
	return names
}
