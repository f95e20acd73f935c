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
