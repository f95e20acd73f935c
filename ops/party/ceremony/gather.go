package ceremony

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// Gathered is one unverified document found by GatherDocuments.
type Gathered struct {
	Path      string
	Statement *hotline.Statement // the file's statement; nil if it holds none
	Err       error              // why the file holds no statement, prefixed with its path
}

// GatherDocuments returns the documents in a file, a directory or a ZIP archive. The last two are
// searched recursively for *.cbor, skipping hidden files. One bad file does not block the others.
func GatherDocuments(name string) ([]Gathered, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return gatherDocumentsFS(name, os.DirFS(name))
	}
	if !info.Mode().IsRegular() || !strings.EqualFold(filepath.Ext(name), ".zip") {
		f, err := chain.Read(name)
		return []Gathered{{name, f.Statement, err}}, nil
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	archive, err := OpenZIP(name, f, info.Size())
	if err != nil {
		return nil, err
	}
	return gatherDocumentsFS(name, archive)
}

func gatherDocumentsFS(root string, in fs.FS) (found []Gathered, err error) {
	seen := 0
	err = fs.WalkDir(in, ".", func(name string, e fs.DirEntry, err error) error {
		place := filepath.Join(root, name)
		switch seen++; {
		case seen > MaxCarriedFiles:
			return TooManyFiles(root)
		case err != nil && name == ".":
			return err
		case err != nil:
			found = append(found, Gathered{Path: place, Err: err})
		case name != "." && strings.HasPrefix(e.Name(), "."):
			if e.IsDir() {
				return fs.SkipDir
			}
		case !e.IsDir() && chain.IsDocument(e.Name()):
			st, err := readDocumentFS(in, name)
			if err != nil {
				err = fmt.Errorf("%s: %w", place, err)
			}
			found = append(found, Gathered{place, st, err})
		}
		return nil
	})
	if err == nil && len(found) == 0 {
		err = hotline.Refuse(hotline.CodeDocument, "%s holds no document: the names of documents end with %s",
			root, chain.Ext)
	}
	return found, err
}

// readDocumentFS reads a document of a directory or an archive.
func readDocumentFS(in fs.FS, name string) (*hotline.Statement, error) {
	raw, err := ReadFileIn(in, name, hotline.MaxDocument)
	if err != nil {
		return nil, err
	}
	return hotline.Parse(raw)
}
