package indicators

import (
	"fmt"
	"strings"
	"testing"
)

func describe(n *patternNode) string {
	if c := n.Comparison; n.Op == patternCompare {
		return fmt.Sprintf("%s %s%s %q", c.Path, map[bool]string{true: "!"}[c.Negated], c.Operator, c.Values)
	}
	var parts []string
	for _, child := range n.Children {
		parts = append(parts, describe(child))
	}
	return map[patternOp]string{patternOr: "or", patternAnd: "and", patternSequence: "seq"}[n.Op] + "(" + strings.Join(parts, ", ") + ")"
}

var patterns = map[string]string{
	`[a:b = 1 OR a:c = 2 AND a:d = -1.5]`:          `or(a:b = ["1"], and(a:c = ["2"], a:d = ["-1.5"]))`,
	`[(a:b=1 or a:c=2) and a:d<>true]`:             `and(or(a:b = ["1"], a:c = ["2"]), a:d != ["true"])`,
	`[a:b=1] FOLLOWEDBY [a:b=2] OR [a:b=3]`:        `seq(a:b = ["1"], or(a:b = ["2"], a:b = ["3"]))`,
	`([a:b=1] AND [a:b=2]) WITHIN 0.5 SECONDS`:     `seq(a:b = ["1"], a:b = ["2"])`,
	`[a:b=1] REPEATS 2 TIMES START t'x' STOP t'y'`: `a:b = ["1"]`,
	`[File:hashes.'SHA-256' NOT IN ('x', h'0a')]`:  `file:hashes.sha-256 !IN ["x" "0a"]`,
	`[a:refs[*].b[0] = 'it\'s \\ ] OR a:c = 1']`:   `a:refs.b = ["it's \\ ] OR a:c = 1"]`,
	`[a:b NOT != 'x']`:                             `a:b = ["x"]`,
	`[NOT EXISTS a:b]`:                             `a:b !EXISTS []`,
	"a:b ==\n\"x\"":                                `a:b = ["x"]`,

	``:                        "byte 1: expected an object type",
	`[a:b = 'x`:               "byte 8: expected a closing quote",
	`[a:b = 'x'`:              "byte 11: expected ]",
	`[a:b 'IN' ('x')]`:        "byte 6: expected an operator",
	`[a:b = 1] [a:b = 2]`:     "byte 11: expected an operator or the end",
	strings.Repeat("(", 1000): "byte 66: expected at most 64 nested brackets",
}

// Promise: a pattern parses as the STIX grammar says, and a syntax error gives its offset.
func TestParse(t *testing.T) {
	for pattern, want := range patterns {
		n, err := parsePattern(pattern)
		got := fmt.Sprint(err)
		if err == nil {
			got = describe(n)
		}
		if got != want {
			t.Errorf("%.60s\n got %s\nwant %s", pattern, got, want)
		}
	}
}

// FuzzParse defends against a pattern that crashes the parser, or means another thing in brackets.
func FuzzParse(f *testing.F) {
	for pattern := range patterns {
		f.Add(pattern)
	}
	f.Fuzz(func(t *testing.T, pattern string) {
		n, err := parsePattern(pattern)
		if err != nil || strings.Count(pattern, "(") > maxDepth/2 {
			return
		}
		again, err := parsePattern("(" + pattern + ")")
		if err != nil || describe(again) != describe(n) {
			t.Fatalf("%q changes in parentheses: %v", pattern, err)
		}
	})
}
