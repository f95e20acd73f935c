package main

import (
	"cmp"
	"context"
	"regexp"
	"strconv"
	"strings"
)

// A sourceLine is one line of a file, whose path is relative to the module.
type sourceLine struct {
	path   string
	number int
}

// linesChangedSince returns the lines that were added or changed after a commit. It must run in the
// root of the module. A renamed file is no change, but code that moved to another file is.
func linesChangedSince(ctx context.Context, commit string) (map[sourceLine]bool, error) {
	diff, err := runTool(ctx, "git", "diff-index", "--unified=0", "--find-renames", "-l0", "--relative",
		"--end-of-options", commit, "--", "*.go")
	return addedLines(string(diff)), err
}

var hunkHeader = regexp.MustCompile(`^@@ \S+ \+(\d+)(?:,(\d+))? @@`)

// addedLines reads a unified diff that has no lines of context.
func addedLines(diff string) map[sourceLine]bool {
	added := map[sourceLine]bool{}
	var path string
	for line := range strings.SplitSeq(diff, "\n") {
		if name, ok := strings.CutPrefix(line, "+++ b/"); ok {
			path = name
		}
		if hunk := hunkHeader.FindStringSubmatch(line); hunk != nil {
			first, _ := strconv.Atoi(hunk[1])
			count, _ := strconv.Atoi(cmp.Or(hunk[2], "1"))
			for i := range count {
				added[sourceLine{path, first + i}] = true
			}
		}
	}
	return added
}
