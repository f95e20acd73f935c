package audit

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
)

// Dossier summarizes a folder of evidence about one case (SPEC §7.12).
type Dossier = dossier.Dossier

// The files of a dossier.
const (
	FileManifest   = export.FileManifest
	FileChronology = export.FileChronology
	FileVerdicts   = export.FileVerdicts
	FileQuestions  = export.FileQuestions
)

// WriteDossier writes the dossier of a case to the new directory out, from the exports in dirs and
// the disclosure files in disclosed. It leaves out the exports that the case does not need. It
// ignores Options.Proofs, and of Options.Forks it keeps only a note. An error wraps ErrUnusable if
// the input cannot be judged, or if a disclosed body belongs to no statement of the case.
func WriteDossier(ctx context.Context, out string, id hotline.CaseID, dirs, disclosed []string,
	opt Options) (*Dossier, error) {
	return dossier.Write(ctx, out, id, dirs, disclosed, opt)
}

// CheckDossier verifies that the dossier in dir matches its manifest, and that its facts and the
// texts of its bodies follow from its own exports and bodies. Otherwise the error wraps ErrUnusable
// and names the file. The words of the files in Dossier.Reworded are not verified.
func CheckDossier(ctx context.Context, dir string, opt Options) (*Dossier, error) {
	return dossier.Check(ctx, dir, opt)
}

// LinkedCases returns the cases that forwarded requests link to a case, as far as the exports in
// dirs show them. A dossier holds only one case, because the whole chain would give away the first
// victim.
func LinkedCases(dirs []string, id hotline.CaseID) ([]hotline.CaseID, error) {
	return export.LinkedCases(dirs, id)
}

// Inputs expands each dossier in dirs to its exports and disclosure files. Any other directory is
// returned as an export.
func Inputs(dirs []string) (exports, bodies []string, err error) { return export.ExpandDossiers(dirs) }
