package viewing

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

func newFileCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("file", "List and save the files that follow evidence", newFileListCmd(a), newFileSaveCmd(a))
}

func newFileListCmd(a *cli.App) *cobra.Command {
	list := &cobra.Command{Use: "list", Short: "List the files with the part that has arrived, newest first",
		Args: cobra.NoArgs}
	list.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		files, err := s.Connection().Files(ctx)
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(map[string]any{"files": view.JSONValue(files)}, func(p *terminal.Sheet) {
			for i := range files {
				fmt.Fprintln(p, p.FileLine(&files[i]))
			}
			p.WriteNotice()
		})
	})
	return list
}

func newFileSaveCmd(a *cli.App) *cobra.Command {
	save := &cobra.Command{
		Use:   "save STATEMENT [PATH]",
		Short: "Save the file that a statement names on this machine",
		Long: "The saved bytes have the size and the SHA-256 that the signed statement names, or nothing is saved. No file is ever replaced. The file may\n" +
			"still do harm: open it on a machine that may be lost.\n\n" +
			"PATH is a new file or a directory. In a directory, and without PATH in the working directory, the file gets a harmless form of its name.",
		Args: cobra.RangeArgs(1, 2), ValidArgsFunction: a.NewIDCompleter(cli.NewestIDs),
		PreRunE: func(cmd *cobra.Command, args []string) error { return cli.NormalizeAndCheckIDs(cmd, args[:1]) },
	}
	wait := save.Flags().Bool("wait", false, "wait until the whole file has arrived")
	save.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		if *wait {
			if err := s.Reader().AwaitFile(ctx, args[0]); err != nil {
				return err
			}
		}
		f, err := s.Courier().SaveFile(ctx, args[0], strings.Join(args[1:], ""))
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(view.JSONValue(f), func(p *terminal.Sheet) {
			fmt.Fprintln(p, p.Say("file-saved", "file", p.Isolate(f.Path), "size", view.Bytes(f.Size),
				"party", p.Isolate(string(f.From)), "id", f.Statement.Short()))
			fmt.Fprintln(p, describeLabel(s.App, f.From, f.TLP)) // the signed bytes cannot bear it
		})
	})
	return save
}
