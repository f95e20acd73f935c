// Rules for the repository's documentation.

package tidy

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	codeBlock    = regexp.MustCompile("(?s)```.*?```")
	codeSpan     = regexp.MustCompile("`[^`]*`")
	relativeLink = regexp.MustCompile(`\]\(([^):#\s]*)(#[^)\s]*)?\)`)
	sectionTitle = regexp.MustCompile(`(?m)^#+ (.*)`)
	notInAnchor  = regexp.MustCompile(`[^\pL\pN_ -]`)
)

func checkLinks(r *repository) []string {
	sections := make(map[string]bool) // by path#anchor
	for _, f := range r.documents {
		for _, m := range sectionTitle.FindAllStringSubmatch(codeBlock.ReplaceAllString(string(f.text), ""), -1) {
			anchor := notInAnchor.ReplaceAllString(strings.ToLower(m[1]), "")
			sections[f.path+"#"+strings.ReplaceAll(anchor, " ", "-")] = true
		}
	}
	var breaches []string
	for _, f := range r.documents {
		prose := codeSpan.ReplaceAllString(codeBlock.ReplaceAllString(string(f.text), ""), "")
		for _, m := range relativeLink.FindAllStringSubmatch(prose, -1) {
			target, anchor := f.path, m[2]
			if m[1] != "" {
				target = path.Join(path.Dir(f.path), m[1])
			}
			switch {
			case !slices.Contains(r.paths, target):
				breaches = append(breaches, fmt.Sprintf("%s: there is no file %s", f.path, target))
			case anchor != "" && !sections[target+anchor]:
				breaches = append(breaches, fmt.Sprintf("%s: %s has no section %s", f.path, target, anchor))
			}
		}
	}
	return breaches
}

// pathOfSource matches a span of code that is one path from the top of the repository. Capitals
// stand for a name of the reader's choice, so only documents may have them.
var pathOfSource = regexp.MustCompile("`((?:cmd|crypto|ops|testnet|\\.ci|hotline)(?:/[a-z0-9_.-]+)+(?:/[A-Z]+\\.md)?)`")

// checkPaths holds the documents for engineers to the tree.
func checkPaths(r *repository) (breaches []string) {
	for _, f := range r.documents {
		if !slices.Contains([]string{"ARCHITECTURE.md", "DESIGN.md", "HACKING.md"}, path.Base(f.path)) {
			continue
		}
		for _, m := range pathOfSource.FindAllStringSubmatch(string(f.text), -1) {
			isOrHolds := func(file string) bool { return strings.HasPrefix(file+"/", m[1]+"/") }
			if !slices.ContainsFunc(r.paths, isOrHolds) {
				breaches = append(breaches, fmt.Sprintf("%s: there is no %s", f.path, m[1]))
			}
		}
	}
	return breaches
}

// checkPackageComments finds packages with no comment, and those with several, which go doc would
// print in the order of their files.
func checkPackageComments(r *repository) (breaches []string) {
	comments := map[string]int{}
	for _, f := range r.files {
		if f.parsed == nil || f.isTest() || strings.Contains(f.path, "/testdata/") {
			continue
		}
		count := comments[path.Dir(f.path)]
		if f.parsed.Doc.Text() != "" {
			count++
		}
		comments[path.Dir(f.path)] = count
	}

	for dir, count := range comments {
		if count != 1 {
			breaches = append(breaches, fmt.Sprintf("%s: has %d package comments: write one", dir, count))
		}
	}
	return breaches
}
