package conform

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	sectionHeading = regexp.MustCompile(`^##+ (\d+(?:\.\d+)?)\.? `)
	numberedRule   = regexp.MustCompile(`^(\d+)\. `)
	tableStep      = regexp.MustCompile(`^\| (\d+) \|`)
	listedParts    = regexp.MustCompile(`^(¶|step |)(\d+)(?:-(\d+))?$`)
	checkName      = regexp.MustCompile("`([a-z-]+)`")
)

// partsOfCore returns each numbered rule ("§3.2 4"), each other paragraph ("§3.2 ¶1") and each step
// of §3.5. A table, a list or a structure belongs to the text around it.
func partsOfCore(core string) map[string]bool {
	parts, section, paragraphs, fenced, blank := map[string]bool{}, "", 0, false, false
	for line := range strings.Lines(core) {
		heading, rule, step := sectionHeading.FindStringSubmatch(line), numberedRule.FindStringSubmatch(line),
			tableStep.FindStringSubmatch(line)
		switch {
		case strings.HasPrefix(strings.TrimSpace(line), "```"):
			fenced = !fenced
		case fenced:
		case heading != nil:
			section, paragraphs = "§"+heading[1], 0
		case section == "":
		case rule != nil:
			parts[section+" "+rule[1]] = true
		case step != nil && section == "§3.5":
			parts[section+" step "+step[1]] = true
		case blank && !strings.Contains(" |<-\n", line[:1]):
			paragraphs++
			parts[fmt.Sprint(section, " ¶", paragraphs)] = true
		}
		blank = line == "\n"
	}
	return parts
}

// partsOfRow expands a cell such as "§3.1 ¶1, 2-4; §3.3 1".
func partsOfRow(t *testing.T, cell string) (parts []string) {
	for place := range strings.SplitSeq(cell, "; ") {
		section, list, _ := strings.Cut(place, " ")
		for item := range strings.SplitSeq(list, ", ") {
			m := listedParts.FindStringSubmatch(item)
			if m == nil {
				t.Fatalf("cannot read %q in %q", item, cell)
			}
			first, _ := strconv.Atoi(m[2])
			last, _ := strconv.Atoi(m[3])
			for n := first; n <= max(first, last); n++ {
				parts = append(parts, fmt.Sprint(section, " ", m[1], n))
			}
		}
	}
	return parts
}

// Promise: each rule of CORE has a check or a reason to lack one, and each check has a rule.
func TestEveryRuleIsListed(t *testing.T) {
	inCore := partsOfCore(string(must(os.ReadFile("../../hotline/CORE.md"))))
	unlisted, used := maps.Clone(inCore), map[string]bool{}
	for line := range strings.Lines(string(must(os.ReadFile("../CONFORM.md")))) {
		if !strings.HasPrefix(line, "| §") {
			continue
		}
		cells := strings.Split(line, "|")
		if len(cells) != 6 || strings.TrimSpace(cells[3]+cells[4]) == "" {
			t.Fatalf("a row needs its parts, their subject, and checks or a reason: %s", line)
		}
		for _, part := range partsOfRow(t, strings.TrimSpace(cells[1])) {
			if delete(unlisted, part); !inCore[part] {
				t.Errorf("CONFORM.md lists %s, which CORE lacks", part)
			}
		}
		for _, m := range checkName.FindAllStringSubmatch(cells[3], -1) {
			if used[m[1]] = true; !slices.ContainsFunc(checks, func(c check) bool { return c.name == m[1] }) {
				t.Errorf("CONFORM.md names the check %s, which the tester lacks", m[1])
			}
		}
	}
	if len(unlisted) > 0 || len(inCore) < 200 {
		t.Errorf("of %d parts of CORE, CONFORM.md lacks %q: add each with a check, or a reason",
			len(inCore), slices.Sorted(maps.Keys(unlisted)))
	}
	for _, c := range checks {
		if !used[c.name] {
			t.Errorf("no rule in CONFORM.md has the check %s", c.name)
		}
	}
}
