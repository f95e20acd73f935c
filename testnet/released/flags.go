package released

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// CheckFlags fails the test of a program in cmd for each released verb, alias, flag or default
// that the program has lost. A hidden or deprecated one still counts.
func CheckFlags(t *testing.T, root *cobra.Command) {
	t.Helper()
	root.InitDefaultCompletionCmd()
	root.InitDefaultVersionFlag()
	file := filepath.Join("../../testnet/released/flags", root.Name()+".txt")
	for _, line := range readList(t, file, func([]string) []string { return describeVerb(root) }) {
		if err := checkFlagLine(root, line); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// flagLine matches the lines of a list, such as "hotline admit --tlp string = "AMBER"". Its groups
// are the verbs, an alias, and a flag's shorthand, name, type and default.
var flagLine = regexp.MustCompile(
	`^\S+((?: \w\S*)*?)(?: alias (\S+)|(?: -(\w))? --(\S+)(?: (\w+))?(?: = (.*))?)?$`)

func checkFlagLine(root *cobra.Command, line string) error {
	m := flagLine.FindStringSubmatch(line)
	if m == nil {
		return errors.New("this is no line of the list")
	}
	verbs, alias, shorthand, name, valueType, value := m[1], m[2], m[3], m[4], m[5], m[6]
	cmd, rest, err := root.Find(strings.Fields(verbs))
	if err != nil || len(rest) > 0 {
		return errors.New("the verb is gone")
	}
	if alias != "" && cmd.Name() != alias && !cmd.HasAlias(alias) {
		return errors.New("the alias is gone")
	}
	if name == "" {
		return nil
	}
	f := cmd.Flag(name)
	switch {
	case f == nil:
		return errors.New("the flag is gone")
	case shorthand != "" && shorthand != f.Shorthand:
		return errors.New("the shorthand is gone")
	case valueType != typeOf(f):
		return fmt.Errorf("the type is %q", typeOf(f))
	case value != "" && !hasDefault(f, value):
		return fmt.Errorf("the default is %q", f.DefValue)
	}
	return nil
}

// typeOf returns the name that --help gives to a flag's type, or "" for a switch.
func typeOf(f *pflag.Flag) string {
	bare := *f
	bare.Usage = "" // A word in backquotes would replace the type.
	name, _ := pflag.UnquoteUsage(&bare)
	return name
}

// hasDefault also accepts a default that only the flag's help states.
func hasDefault(f *pflag.Flag, value string) bool {
	return strings.Trim(value, `"`) == f.DefValue || strings.Contains(f.Usage, "(default "+value+")")
}

// describeVerb returns the lines for a verb and for those below it. It leaves out what is hidden.
func describeVerb(cmd *cobra.Command) []string {
	verb := cmd.CommandPath()
	lines := []string{verb}
	for _, alias := range cmd.Aliases {
		lines = append(lines, verb+" alias "+alias)
	}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			lines = append(lines, describeFlag(verb, f)...)
		}
	})
	for _, below := range cmd.Commands() {
		if below.IsAvailableCommand() {
			lines = append(lines, describeVerb(below)...)
		}
	}
	return lines
}

func describeFlag(verb string, f *pflag.Flag) []string {
	name := strings.TrimSpace("--" + f.Name + " " + typeOf(f))
	lines := []string{verb + " " + name}
	if f.Shorthand != "" {
		lines[0] = verb + " -" + f.Shorthand + " " + name
	}
	isZero := slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue)
	if isZero || strings.Contains(f.DefValue, "$") { // The latter names a variable, in prose.
		return lines
	}
	value := f.DefValue
	if typeOf(f) == "string" {
		value = strconv.Quote(value)
	}
	return append(lines, verb+" "+name+" = "+value)
}
