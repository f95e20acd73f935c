package export

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/packed"
)

// Every file has a limit that follows from its format, and one beyond it is refused unread
// (CORE §7.6, SPEC §7.6, §7.12).

const (
	tileWidth    = 256 // leaves of a full tile
	maxHashTile  = tileWidth * int64(len(tlog.Hash{}))
	maxEntryTile = tileWidth * (2 + tlog.MaxEntry)

	// MaxManifest limits the manifest of a dossier, in bytes.
	MaxManifest = 64 << 20
	// The texts of a dossier may together have minTexts bytes, and textFactor more for each byte of
	// its bundles and bodies, from which they are made.
	minTexts   = 32 << 20
	textFactor = 32
)

var tileName = lazy.Regexp(`(^|/)tile/(entries|\d)(/x\d{3})*/\d{3}(\.p/\d+)?$`)

// limitOfTile returns the limit of a tile's file, whose path may begin outside the export. It
// returns 0 for any other file.
func limitOfTile(name string) int64 {
	switch m := tileName().FindStringSubmatch(name); {
	case m == nil:
		return 0
	case m[2] == "entries":
		return maxEntryTile
	}
	return maxHashTile
}

func errTooLong(size, limit int64) error {
	return fmt.Errorf("has %d bytes, and its format allows %d: ask for it again", size, limit)
}

// eachSize calls visit with the size of each regular file in or below name.
func (x *Dir) eachSize(name string, visit func(name string, size int64) error) error {
	return fs.WalkDir(x.Root.FS(), name, func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && !packed.IsLitter(name) {
			var info fs.FileInfo
			if info, err = e.Info(); err == nil {
				err = visit(name, info.Size())
			}
		}
		if err != nil {
			return UnusableErrorf(x.Path, name, "%v", err)
		}
		return nil
	})
}

// checkSizeOfLeaves refuses a tile or bundle that is longer than its leaves can be.
func (x *Dir) checkSizeOfLeaves() error {
	// A bundle has a header, and a record for each leaf. No disk holds 2^40 of those.
	bundle := int64(min(x.Head.Size, 1<<40)+1) * (4 + maxRecord)
	return x.eachSize(LeavesFileName(&x.Head), func(name string, size int64) error {
		limit := bundle
		if x.Head.Kind == Full {
			limit = limitOfTile(name)
		}
		if size > limit {
			return errTooLong(size, limit)
		}
		return nil
	})
}

// dossierLimits holds the limits of a dossier's files that have one of their own, by pattern.
var dossierLimits = map[string]int64{
	FileManifest:                        MaxManifest,
	DirExports + "/*/" + FileHead:       MaxHead,
	DirExports + "/*/" + FileCheckpoint: tlog.MaxCheckpoint,
	DirExports + "/*/" + FileCosigned:   tlog.MaxCheckpoint,
	DirBodies + "/*.json":               MaxDisclosure,
	DirLonger + "/*":                    MaxLongerHead,
	DirForks + "/*":                     hotline.MaxForkProof,
	DirProofs + "/*/*.entry":            hotline.MaxEntry,
	DirProofs + "/*/*.tlog-proof":       tlog.MaxProof,
}

func limitInDossier(name string) int64 {
	for pattern, limit := range dossierLimits {
		if ok, _ := path.Match(pattern, name); ok { // the patterns are well-formed
			return limit
		}
	}
	return 0
}

// CheckDossierSizes refuses a dossier with a file that is too long, before any is hashed.
func CheckDossierSizes(dir string, root *os.Root) error {
	var sources, texts, longest int64
	var longestText string
	var large []string
	err := (&Dir{Path: dir, Root: root}).eachSize(".", func(name string, size int64) error {
		isBundle, _ := path.Match(DirExports+"/*/"+FileCase, name)
		switch limit := limitInDossier(name); {
		case isBundle:
			if sources += size; sources > minTexts {
				large = append(large, path.Dir(name))
			}
		case limit == 0:
			if texts += size; size > longest {
				longestText, longest = name, size
			}
		case size > limit:
			return errTooLong(size, limit)
		case strings.HasPrefix(name, DirBodies):
			sources += size
		}
		return nil
	})
	// The limit of a bundle follows from a size that nothing has verified yet, so its form must hold.
	for i := 0; i < len(large) && err == nil; i++ {
		err = checkFormOfLeaves(filepath.Join(dir, filepath.FromSlash(large[i])))
	}
	if limit := minTexts + textFactor*sources; err == nil && texts > limit {
		return UnusableErrorf(dir, longestText,
			"has %d bytes, and all texts of this dossier together can have %d: ask for it again", longest, limit)
	}
	return err
}

func checkFormOfLeaves(dir string) error {
	x, err := Open(dir)
	if err != nil {
		return err
	}
	defer x.Close()
	return x.Reader.Each(func(Leaf) error { return nil })
}
