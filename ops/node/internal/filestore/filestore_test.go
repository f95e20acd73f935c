package filestore

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: one party can make the node remember only a limited number of files.
func TestFilesOfOnePartyHaveALimit(t *testing.T) {
	ref := func(n byte) *fileRef {
		return &fileRef{by: "XB", file: hotline.File{Sealed: &hotline.SealedFile{Hash: hotline.ID{n}}}}
	}
	x := fileRefIndex{refs: slices.Repeat([]*fileRef{ref(0)}, hotline.MaxFileTags-1)}
	for n := range byte(2) {
		x.add(ref(1 + n))
		if len(x.refs) != hotline.MaxFileTags {
			t.Errorf("%d files are remembered", len(x.refs))
		}
	}
}
