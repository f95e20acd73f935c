package help

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
)

// WriteManPages writes a man page for root and for each of its subcommands into dir. The output is
// reproducible.
func WriteManPages(root *cobra.Command, section, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("man pages: %w", err)
	}
	root.DisableAutoGenTag = true
	// Cobra writes no page for a help topic, so the program's own page holds them.
	defer func(long string) { root.Long = long }(root.Long)
	for _, c := range root.Commands() {
		if c.IsAdditionalHelpTopicCommand() {
			root.Long += "\n\n# " + strings.ToUpper(strings.ReplaceAll(c.Name(), "-", " ")) + "\n\n" + c.Long
		}
	}
	date := time.Unix(0, 0).UTC()
	header := &doc.GenManHeader{Section: section, Source: root.Name(), Manual: "Hotline", Date: &date}
	if err := doc.GenManTree(root, header, dir); err != nil {
		return fmt.Errorf("man pages: %w", err)
	}
	return nil
}

// ManCommand returns the subcommand "man DIR", which writes the man pages of the program that it
// belongs to.
func ManCommand(section string) *cobra.Command {
	return &cobra.Command{
		Use:   "man DIR",
		Short: "write the man pages of all verbs into a directory",
		Args:  cobra.ExactArgs(1),
		RunE:  func(c *cobra.Command, args []string) error { return WriteManPages(c.Root(), section, args[0]) },
	}
}
