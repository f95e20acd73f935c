package generated

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// Commands lists the commands of a program that its help shows. Each has one line, with the names
// of its subcommands and its summary.
func Commands(root *cobra.Command) string {
	var list strings.Builder
	for _, command := range root.Commands() {
		if !command.IsAvailableCommand() {
			continue
		}
		var below []string
		for _, sub := range command.Commands() {
			if sub.IsAvailableCommand() {
				below = append(below, "`"+sub.Name()+"`")
			}
		}

		name := "**`" + command.Name() + "`**"
		if below != nil {
			name += " (" + strings.Join(below, ", ") + ")"
		}
		fmt.Fprintf(&list, "- %s: %s\n", name, command.Short)
	}
	return list.String()
}
