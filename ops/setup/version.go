package setup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer/view"
)

const (
	// versionFile says, in the public folder, which program the party used last. It is not signed:
	// it only proposes the suite of a new convention, which every party reads and signs.
	versionFile    = "version.json"
	maxVersionFile = 4 << 10
)

// buildInfo is the content of versionFile. Later programs may add fields.
type buildInfo struct {
	Party hotline.Party `json:"party"`
	hotline.Build
	Suite uint64 `json:"suite"` // the newest suite that the program supports
}

func (f *folder) writeBuildInfo() error {
	text, err := json.MarshalIndent(buildInfo{f.party, hotline.ThisBuild(), hotline.MaxSuite}, "", "  ")
	if err != nil {
		return err
	}
	path, text := f.pathInFolder(PublicDir, versionFile), append(text, '\n')
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, text) {
		return nil
	}
	return ceremony.ReplaceDraft(path, text)
}

func readBuildInfo(jsonPath string) (info *buildInfo, fileContent []byte, err error) {
	text, err := ceremony.ReadFile(jsonPath, maxVersionFile)
	if err != nil {
		return nil, nil, err
	}
	v := new(buildInfo)
	if err := json.Unmarshal(text, v); err != nil || !v.Party.Valid() || v.Suite == 0 {
		return nil, nil, fmt.Errorf("%s names no party and suite", jsonPath)
	}
	return v, text, nil
}

func (f *folder) peerBuildInfoPath(party string) string {
	return f.pathInFolder(listedDir, party+"-"+versionFile)
}

// importPeerBuildInfo copies the version file from another party's public folder. A bad one does
// not stop the ceremony.
func (f *folder) importPeerBuildInfo(peerPublicDir string) error {
	v, text, err := readBuildInfo(filepath.Join(peerPublicDir, versionFile))
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			f.People.Tell("    WARNING: %s: skipped", hotline.Printable(err.Error()))
		}
		return nil
	}
	if err := os.MkdirAll(f.pathInFolder(listedDir), 0o755); err != nil {
		return err
	}
	return ceremony.ReplaceDraft(f.peerBuildInfoPath(string(v.Party)), text)
}

// printPeerBuildInfo shows which program another party uses.
func (f *folder) printPeerBuildInfo(party string) {
	v, _, err := readBuildInfo(f.peerBuildInfoPath(party))
	if err != nil {
		f.People.Tell("    program of %s: not known; its own public folder says it, unless the program is older", party)
		return
	}
	f.People.Tell("    program of %s: %s, %s", party, view.OneLine(v.Build.String()), hotline.FormatSuiteList(v.Suite))
}
