package viewing

import (
	"context"
	"path/filepath"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/saved"
	"example.org/hotline/ops/officer/terminal"
)

// savedCase is the JSON of show --save.
type savedCase struct {
	Case       string        `json:"case"`
	Folder     string        `json:"folder"`
	TLP        string        `json:"tlp"`
	Complete   bool          `json:"complete"`
	Statements int           `json:"statements"`
	Notes      int           `json:"notes"`
	Files      []savedFile   `json:"files"`
	Missing    []missingItem `json:"missing"`
}

type savedFile struct {
	Path      string `json:"path"`
	Hash      string `json:"hash"`
	Statement string `json:"statement"`
	Retracted bool   `json:"retracted"`
}

type missingItem struct {
	What  board.GapKind  `json:"what"`
	Cause board.GapCause `json:"cause"`
	ID    string         `json:"id,omitempty"`
	From  string         `json:"from,omitempty"`
}

func missingItems(gaps []board.Gap) []missingItem {
	list := []missingItem{}
	for _, g := range gaps {
		item := missingItem{What: g.What, Cause: g.Cause, From: g.From}
		if !g.ID.IsZero() {
			item.ID = g.ID.String()
		}
		list = append(list, item)
	}
	return list
}

// saveCase saves the case of a statement in a folder.
func saveCase(ctx context.Context, s *cli.Session, statement, dir string) error {
	_, in, err := s.Reader().FindCase(ctx, statement)
	if err != nil {
		return err
	}
	w, err := saved.ToFolder(ctx, s.Session, *in, dir, s.ReaderCodebook())
	if err != nil {
		return err
	}

	result := savedCase{Case: in.Key(), Folder: dir, TLP: w.TLP.String(), Complete: !w.IsPart(),
		Statements: len(w.Statements), Notes: len(w.Cases[0].Notebook.Notes), Files: []savedFile{},
		Missing: missingItems(w.Gaps)}
	for _, f := range w.Files {
		if f.Path != "" {
			result.Files = append(result.Files, savedFile{f.Path, f.Hash.String(), f.NamedBy.ID.String(), f.IsRetracted})
		}
	}
	err = s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		index := prose.OneLine(filepath.Join(dir, saved.IndexFile))
		p.Line(p.Text("terminal.saved", "tlp", w.TLP.String(), "file", index))
		writeGaps(p, w.Gaps)
	})
	if err != nil {
		return err
	}
	return failIfPart(dir, w.Gaps)
}

// writeGaps says that a result is a part, if it is, and what it lacks.
func writeGaps(p *terminal.Sheet, gaps []board.Gap) {
	if len(gaps) == 0 {
		return
	}
	p.Line(p.Text("report.saved-part"))
	p.Line(p.Text("report.saved-missing"))
	for _, g := range gaps {
		p.Line("  " + g.Subject(p.Formatter()) + ": " + g.Cause.Sentence(p.Book))
	}
}

// failIfPart returns the failure of a command that has written only a part of a case. An old answer
// is left to the session, which fails every command for that unless --despite accepts it.
func failIfPart(dir string, gaps []board.Gap) error {
	if !slices.ContainsFunc(gaps, func(g board.Gap) bool { return g.Cause != board.CauseStale }) {
		return nil
	}
	return fault.Refuse(fault.CodeIncomplete,
		"say so when you hand it over; hotline documents lists the roles, and hotline file list the files",
		"%s holds only a part of the case", prose.OneLine(dir))
}
