package ceremony

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/chain"
)

// maxGathered limits the files and directories that GatherDocuments looks at.
const maxGathered = 100_000

// Limits on a ZIP archive of documents.
const (
	maxZIPDepth     = 16
	maxZIPDocuments = 32 << 20 // unpacked bytes of all documents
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
	archive, err := packed.OpenZIP(f, info.Size(), maxGathered)
	if errors.Is(err, packed.ErrTooManyEntries) {
		return nil, tooManyFilesError(name)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err := checkZIPOfDocuments(name, archive); err != nil {
		return nil, err
	}
	return gatherDocumentsFS(name, archive)
}

func tooManyFilesError(root string) error {
	return hotline.Refuse(hotline.CodeTooLarge,
		"%s holds more than %d files: name the directory with the documents", root, maxGathered)
}

// checkZIPOfDocuments limits what an archive unpacks to. As a file system it gets an entry for each
// folder in each name, and archive/zip refuses a file that is longer than declared.
func checkZIPOfDocuments(name string, archive *zip.Reader) error {
	var size uint64
	folders := map[string]bool{}
	for _, f := range archive.File {
		file := strings.ReplaceAll(f.Name, `\`, "/")
		if strings.Count(file, "/") > maxZIPDepth {
			return hotline.Refuse(hotline.CodeTooLarge,
				"%s has folders more than %d levels deep: unpack it, and name the directory with the documents", name, maxZIPDepth)
		}
		for i := range len(file) {
			if file[i] == '/' {
				folders[file[:i]] = true
			}
		}
		if len(folders) > maxGathered {
			return tooManyFilesError(name)
		}
		if IsDocument(path.Base(file)) {
			size += min(f.UncompressedSize64, hotline.MaxDocument)
		}
		if size > maxZIPDocuments {
			return hotline.Refuse(hotline.CodeTooLarge,
				"%s holds more than %d MiB of documents: unpack it, and name the directory", name, maxZIPDocuments>>20)
		}
	}
	return nil
}

func gatherDocumentsFS(root string, in fs.FS) (found []Gathered, err error) {
	seen := 0
	err = fs.WalkDir(in, ".", func(name string, e fs.DirEntry, err error) error {
		place := filepath.Join(root, name)
		switch seen++; {
		case seen > maxGathered:
			return tooManyFilesError(root)
		case err != nil && name == ".":
			return err
		case err != nil:
			found = append(found, Gathered{Path: place, Err: err})
		case name != "." && strings.HasPrefix(e.Name(), "."):
			if e.IsDir() {
				return fs.SkipDir
			}
		case !e.IsDir() && IsDocument(e.Name()):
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
			root, DocumentExt)
	}
	return found, err
}

// readDocumentFS reads a document of a directory or an archive.
func readDocumentFS(in fs.FS, name string) (*hotline.Statement, error) {
	if info, err := fs.Stat(in, name); err != nil {
		// The file's type is checked before it is opened, because opening a pipe would block.
		return nil, err
	} else if !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	f, err := in.Open(name)
	if err != nil {
		return nil, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, hotline.MaxDocument+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	return hotline.Parse(raw) // Parse refuses an oversized document
}
