package viewing

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

func newFileCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("file", "List and save the files that follow evidence", newFileListCmd(a), newFileSaveCmd(a))
}

func newFileListCmd(a *cli.App) *cobra.Command {
	list := &cobra.Command{Use: "list", Short: "List the recent files with the part that has arrived, newest first",
		Args: cobra.NoArgs}
	all := list.Flags().Bool("all", false, "also list the files that are older than 90 days, and say why any is gone")
	list.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		listFiles := s.Connection().Files
		if *all {
			listFiles = s.Connection().AllFiles
		}
		files, err := listFiles(ctx)
		if err != nil {
			return err
		}
		retracted := fetchRetractedFiles(ctx, s, files)
		objects := words.JSONValue(files).([]any)
		for i, f := range files {
			if is, known := retracted[f.Statement]; known {
				objects[i].(map[string]any)["retracted"] = is
			}
		}
		return s.PrintJSONOrSheet(map[string]any{"files": objects}, func(p *terminal.Sheet) {
			for i, f := range files {
				line := p.FileLine(&files[i])
				if retracted[f.Statement] {
					// The mark comes first, because the line ends with a name that the author
					// chose.
					line = p.Word(codebook.Stages, "retracted") + "  " + line
				}
				fmt.Fprintln(p, line)
			}
			p.WriteNotice()
		})
	})
	return list
}

// fetchRetractedFiles says for the statement of each file whether it is retracted. It leaves out
// those whose lookup fails, and warns of the first.
func fetchRetractedFiles(ctx context.Context, s *cli.Session, files []desk.FileView) map[hotline.ID]bool {
	retracted := map[hotline.ID]bool{}
	var failed error
	for _, f := range files {
		if f.Draft {
			retracted[f.Statement] = false
			continue
		}
		is := false
		_, st, err := s.Connection().Find(ctx, f.Statement.String())
		if err == nil {
			is, err = s.Log().IsFileRetracted(ctx, st)
		}
		if err == nil {
			retracted[f.Statement] = is
		}
		failed = cmp.Or(failed, err)
	}
	if failed != nil {
		fmt.Fprintf(s.Err, "hotline: a retraction may not be shown: %s\n", fault.Explain(failed).Text)
	}
	return retracted
}

func newFileSaveCmd(a *cli.App) *cobra.Command {
	save := &cobra.Command{
		Use:   "save STATEMENT [PATH]",
		Short: "Save the file that a statement names on this machine",
		Long: "The saved bytes have the size and the SHA-256 that the signed statement names, or nothing is saved. No file is ever replaced. The file may\n" +
			"still do harm: open it on a machine that may be lost.\n\n" +
			"Another party's list of a flood then gets a last column, spared. It says why you must not block a source, and is empty for the others.\n" +
			"--exact saves the list as it was signed.\n\n" +
			"PATH is a new file or a directory. In a directory, and without PATH in the working directory, the file gets a harmless form of its name.",
		Args: cobra.RangeArgs(1, 2), ValidArgsFunction: a.NewIDCompleter(cli.NewestIDs),
		PreRunE: func(cmd *cobra.Command, args []string) error { return cli.NormalizeAndCheckIDs(cmd, args[:1]) },
	}
	wait := save.Flags().Bool("wait", false, "wait until the whole file has arrived")
	exact := save.Flags().Bool("exact", false, "save the list of a flood as it was signed, without the column spared")
	save.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		if *wait {
			if err := s.Courier().AwaitFile(ctx, args[0]); err != nil {
				return err
			}
		}
		saveFile := s.Courier().SaveFile
		if *exact {
			saveFile = s.Courier().SaveExactFile
		}
		f, err := saveFile(ctx, args[0], strings.Join(args[1:], ""))
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(words.JSONValue(f), func(p *terminal.Sheet) {
			fmt.Fprintln(p, p.Say("file-saved", "file", p.Isolate(f.Path), "size", prose.Bytes(f.Size),
				"party", p.Isolate(string(f.From)), "id", f.Statement.Short()))
			fmt.Fprintln(p, describeLabel(s.App, f.From, f.TLP)) // the signed bytes cannot bear it
			if f.Marked {
				cli.WriteWrappedText(p, p.Text("console.list-spared"))
			}
		})
	})
	return save
}
