package setup

import (
	"bytes"
	"cmp"
	"os"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// writeBuildInfo notes in the public folder which program the party uses.
func (f *folder) writeBuildInfo() error {
	text, err := parcel.ThisProgram(f.party).Encode()
	if err != nil {
		return err
	}
	path := f.pathInFolder(PublicDir, parcel.ProgramFile)
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, text) {
		return nil
	}
	return ceremony.ReplaceDraft(path, text)
}

func (f *folder) peerProgramPath(p hotline.Party) string {
	return f.pathInFolder(listedDir, string(p)+"-"+parcel.ProgramFile)
}

// peerProgram returns the program that another party's last parcel named.
func (f *folder) peerProgram(p hotline.Party) (parcel.Program, error) {
	text, err := chain.ReadFile(f.peerProgramPath(p), parcel.MaxProgramFile)
	if err != nil {
		return parcel.Program{}, err
	}
	return parcel.ParseProgram(text)
}

func (f *folder) savePeerProgram(program parcel.Program) error {
	if program.Party == "" {
		return nil
	}
	text, err := program.Encode()
	if err := cmp.Or(err, os.MkdirAll(f.pathInFolder(listedDir), 0o755)); err != nil {
		return err
	}
	return ceremony.ReplaceDraft(f.peerProgramPath(program.Party), text)
}

func (f *folder) printPeerProgram(p hotline.Party) {
	v, err := f.peerProgram(p)
	if err != nil {
		f.People.Tell("    program of %s: not known; its own file says it, unless the program is older", p)
		return
	}
	f.People.Tell("    program of %s: %s, %s", p, prose.OneLine(v.Build.String()), hotline.FormatSuiteList(v.Suite))
}
