package help

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// Promise: sections keep their order, no command goes missing, and subcommands keep their own help.
func TestArrange(t *testing.T) {
	run := func(*cobra.Command, []string) {}
	root := &cobra.Command{Use: "p", Long: "About p."}
	root.CompletionOptions.DisableDefaultCmd = true
	root.AddCommand(&cobra.Command{Use: "a ID", Short: "does a", Run: run}, &cobra.Command{Use: "b", Short: "does b", Run: run},
		&cobra.Command{Use: "new", Short: "is new", Run: run}, &cobra.Command{Use: "hidden", Hidden: true, Run: run},
		Topic("ids", "on ids", "Ids are long."))
	Arrange(root, Section{"Daily", []string{"b", "a"}})
	for line, want := range map[string]string{
		"--help": "About p.\n\nUsage: p [command]\n\nDaily:\n  b    does b\n  a    does a\n\n" +
			"Other commands:\n  new  is new\n\nHelp topics:\n  ids  on ids\n\nFlags:\n  -h, --help",
		"help a":   "does a\n\nUsage:\n  p a ID [flags]",
		"help ids": "Ids are long.\n",
	} {
		var out strings.Builder
		root.SetOut(&out)
		root.SetArgs(strings.Fields(line))
		if err := root.Execute(); err != nil || !strings.HasPrefix(out.String(), want) {
			t.Errorf("p %s: %v\n%s\nwant:\n%s", line, err, out.String(), want)
		}
	}
}
