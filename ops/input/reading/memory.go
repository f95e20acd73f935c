package reading

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
)

// Memory is the folder in which a desk keeps the roles that its officer has given to named fields.
// Its file has a line for each set of names, and no values.
type Memory string

const (
	memoryFile    = "fields.txt"
	maxRemembered = 200
)

func (m Memory) lines() ([]string, error) {
	text, err := os.ReadFile(filepath.Join(string(m), memoryFile))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' }), err
}

// Recall returns the correction that has answered a question about the same fields, or "".
func (m Memory) Recall(q *assign.Question) string {
	lines, _ := m.lines() // The officer is then asked again.
	for _, line := range lines {
		if text, ok := strings.CutPrefix(line, q.Names+" "); ok {
			if fits, _ := q.IsAnswer(text); fits {
				return correction.MapPrefix + text
			}
		}
	}
	return ""
}

// Complete returns a text with the remembered answers to its questions.
func (m Memory) Complete(c Context, text string) string {
	if lines, _ := m.lines(); len(lines) == 0 {
		return text
	}
	for range assign.MaxMappings {
		read, err := Read(c, text)
		if err != nil || read.Unassigned == nil || m.Recall(read.Unassigned) == "" {
			break
		}
		text = correction.Correct(text, m.Recall(read.Unassigned))
	}
	return text
}

// Correct is like [correction.Correct], and remembers the mappings in the correction if they work.
// It never remembers positions, which mean other things in the next product's line.
func (m Memory) Correct(c Context, text, added string) string {
	text = correction.Correct(text, added)
	lines, err := m.lines()
	if m == "" || err != nil || !strings.Contains(added, correction.MapPrefix) {
		return text
	}
	read, unread := Read(c, text)
	if unread != nil {
		return text
	}
	learnt := false
	for _, q := range read.questions() {
		for answer := range strings.Lines(added) {
			mapping := strings.TrimPrefix(strings.TrimSpace(answer), correction.MapPrefix)
			if _, byNames := q.IsAnswer(mapping); byNames {
				lines = slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, q.Names) })
				lines, learnt = append(lines, q.Names+" "+mapping), true
			}
		}
	}
	if learnt {
		// A full disk must not hold up a warning. The officer is then asked again next time.
		_ = keys.Replace(filepath.Join(string(m), memoryFile),
			[]byte(strings.Join(lines[max(len(lines)-maxRemembered, 0):], "\n")+"\n"), 0o600)
	}
	return text
}
