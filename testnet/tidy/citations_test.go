// The rule for citations. CORE and SPEC share section numbers, so a citation names its document.

package tidy

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	specification = "hotline/SPEC.md"
	coreOfSpec    = "hotline/CORE.md"

	gap     = `(?:\s+(?://\s*)?)` // a space, or a line break in a text or a comment
	joining = `(?:,|` + gap + `(?:and|or|to))` + gap
)

var (
	citedNames = map[string]string{specification: "SPEC", coreOfSpec: "CORE"}

	citesOtherTexts = []string{
		"testnet/tidy/failing_test.go",        // its own small documents
		"hotline/testdata/verifier/README.md", // CORE and SPEC as one text, as that verifier reads them
	}

	// citation matches a section, with the name before it and the rules after it, if there are any.
	citation = regexp.MustCompile(`(?:(SPEC|CORE|(?:RFC|FIPS|SEC)\s+\d+)` + gap + `)?§(\d+(?:\.\d+)*)` +
		`(?:` + gap + `rules?` + gap + `(\d+(?:` + joining + `\d+)*))?`)
	continuesList  = regexp.MustCompile(`^` + joining + `$`)
	ruleNumber     = regexp.MustCompile(`\d+`)
	sectionHeading = regexp.MustCompile(`^#+ (\d+(?:\.\d+)*)\.? `)
	numberedRule   = regexp.MustCompile(`^(\d+)\. `)
)

// checkCitations holds each cited section and rule to the document that the citation names.
func checkCitations(r *repository) (breaches []string) {
	parts := map[string]map[string]bool{} // by the name of the document
	for _, f := range r.documents {
		if name := citedNames[f.path]; name != "" {
			parts[name] = numberedParts(string(f.text))
		}
	}

	for _, f := range slices.Concat(r.files, r.documents) {
		if slices.Contains(citesOtherTexts, f.path) {
			continue
		}
		for _, c := range citationsIn(f) {
			if known, ours := parts[c.document]; ours && !known[c.part] {
				breaches = append(breaches, fmt.Sprintf("%s:%d: %s has no §%s", f.path, c.line, c.document, c.part))
			}
		}
	}
	return breaches
}

// numberedParts returns the sections of a document, such as "5.3", and their rules: "5.3 rule 10".
func numberedParts(document string) map[string]bool {
	parts := map[string]bool{}
	section := ""
	for line := range strings.Lines(document) {
		if m := sectionHeading.FindStringSubmatch(line); m != nil {
			section = m[1]
			parts[section] = true
		} else if m := numberedRule.FindStringSubmatch(line); m != nil {
			parts[section+" rule "+m[1]] = true
		}
	}
	return parts
}

// cited is one section or rule that a file cites.
type cited struct {
	line     int
	document string // empty if the citation does not say
	part     string // as in numberedParts
}

// citationsIn lists what a file cites.
func citationsIn(f *sourceFile) (list []cited) {
	line := 1
	for paragraph := range strings.SplitAfterSeq(string(f.text), "\n\n") {
		if strings.Contains(paragraph, "§") { // much quicker than the pattern
			list = append(list, citationsInParagraph(paragraph, line, citedNames[f.path])...)
		}
		line += strings.Count(paragraph, "\n")
	}
	return list
}

// citationsInParagraph lets a name hold for the whole list that it begins. Any other citation
// without a name is of the document itself.
func citationsInParagraph(text string, firstLine int, itself string) (list []cited) {
	lines := strings.Split(text, "\n")
	document := itself
	previousEnd := 0
	for _, at := range citation.FindAllStringIndex(text, -1) {
		m := citation.FindStringSubmatch(text[at[0]:at[1]])
		name, section, rules := m[1], m[2], m[3]
		if name != "" {
			document = name
		} else if !continuesList.MatchString(text[previousEnd:at[0]]) {
			document = itself
		}
		previousEnd = at[1]

		line := strings.Count(text[:at[0]], "\n")
		if strings.Contains(lines[line], `About: "`) {
			continue // the title of a file of published test vectors, which keeps its bytes
		}
		if rules == "" {
			list = append(list, cited{firstLine + line, document, section})
		}
		for _, number := range ruleNumber.FindAllString(rules, -1) {
			list = append(list, cited{firstLine + line, document, section + " rule " + number})
		}
	}
	return list
}
