// Rules for the repository's documentation.

package tidy

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// supportedPackages are meant for other modules.
var supportedPackages = []string{"ops/client", "hotline", "hotline/audit",
	"crypto/ed25519fast", "crypto/keys", "crypto/seal", "crypto/tlog", "crypto/token"}

// Any other public package begins the last paragraph of its comment with one of these notes.
const (
	releasedNote = "Public only because it was released."
	sharedNote   = "Public only for this module."
)

// packageNote returns the last paragraph of the file's package comment.
func (f *sourceFile) packageNote() string {
	paragraphs := strings.Split(f.parsed.Doc.Text(), "\n\n")
	return paragraphs[len(paragraphs)-1]
}

func checkPackageComments(r *repository) []string {
	noted := make(map[string]bool)
	for _, f := range r.files {
		dir := path.Dir(f.path)
		if f.parsed == nil || f.isTest() || f.parsed.Name.Name == "main" || slices.Contains(supportedPackages, dir) ||
			strings.Contains(f.path, "/internal/") || strings.Contains(f.path, "/testdata/") {
			continue
		}
		rest := f.packageNote()
		noted[dir] = noted[dir] || strings.HasPrefix(rest, releasedNote) || strings.HasPrefix(rest, sharedNote)
	}
	var breaches []string
	for _, dir := range slices.Sorted(maps.Keys(noted)) {
		if !noted[dir] {
			breaches = append(breaches, fmt.Sprintf("%s: move it below internal/, or end its comment with the paragraph %q",
				dir, sharedNote))
		}
	}
	return breaches
}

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
