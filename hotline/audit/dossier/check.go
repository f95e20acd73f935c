package dossier

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

// Check verifies the dossier in dir (SPEC §7.12). The dossier must hold exactly the files of its
// manifest, unchanged, and its facts and the texts of its bodies must follow from its own exports
// and disclosed bodies. An error wraps ErrUnusable and names the first file that does not. Other
// texts change from version to version: Dossier.Reworded lists those that differ, as not verified.
func Check(ctx context.Context, dir string, opt audit.Options) (sum *Dossier, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, export.UnusableErrorf(dir, "", "%v", err)
	}
	defer root.Close()
	said, err := readManifest(dir, root)
	if err != nil {
		return nil, err
	}
	_, ignored, err := export.ListFiles(root)
	if err != nil {
		return nil, export.UnusableErrorf(dir, "", "%v", err)
	}
	id, exports, bodies, err := export.ReadDossierInputs(dir, root)
	if err != nil {
		return nil, err
	}
	tmp, err := keys.MkdirPrivateTemp(opt.TempDir, "hotline-dossier-")
	if err != nil {
		return nil, fmt.Errorf("temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	again := filepath.Join(tmp, "dossier")
	// The stored bodies already lack their withheld parts, so nothing more is withheld.
	opt.Withhold = nil
	opt.WithRota = true // each stored export keeps its rota, or lacks it already
	opt.Forks = nil     // what the reader knows must not change the files
	stored := export.ParseManifest(string(said))
	opt.Language = languageOfPage(stored)
	d := newBuilder(id, opt)
	d.keepsOutsiders = true
	if err := d.build(ctx, again, exports, bodies); err != nil {
		return nil, err
	}
	made, err := os.ReadFile(filepath.Join(again, export.FileManifest))
	if err != nil {
		return nil, err
	}
	now := export.ParseManifest(string(made))
	if d.sum.Ignored = len(ignored); opt.Language == "" { // an earlier release wrote no page
		delete(now, d.sum.Page)
		d.sum.Page = ""
	}
	for name, earlier := range d.earlierBodies {
		if slices.Contains(earlier, stored[name]) {
			now[name] = stored[name]
		}
	}
	if count := stored[export.FileQuestions]; count != now[export.FileQuestions] &&
		slices.Contains(d.earlierCounts, count) {
		d.sum.Outdated, now[export.FileQuestions] = true, count
	}
	if d.sum.OutdatedVerdicts, err = d.hasEarlierVerdicts(dir, again); err != nil {
		return nil, err
	} else if d.sum.OutdatedVerdicts {
		now[export.FileVerdicts] = stored[export.FileVerdicts]
	}
	d.sum.Reworded, err = compareWithRebuiltDossier(dir, again, stored, now)
	return &d.sum, err
}

// readManifest returns the manifest of a dossier that holds exactly its files, unchanged.
func readManifest(dir string, root *os.Root) ([]byte, error) {
	// The dossier is opened as an export.Dir only to use its safe reading of untrusted files.
	said, err := (&export.Dir{Path: dir, Root: root}).ReadFile(export.FileManifest, export.MaxManifest)
	if err != nil {
		return nil, err
	}
	if err := export.CheckDossierSizes(dir, root); err != nil {
		return nil, err
	}
	found, err := export.BuildManifest(root)
	if err != nil {
		return nil, export.UnusableErrorf(dir, export.FileManifest, "%v", err)
	}
	if name := export.FirstDifferingFile(string(said), string(found)); name != "" {
		return nil, export.UnusableErrorf(dir, name, "does not match %s: it was changed, added or removed",
			export.FileManifest)
	}
	return said, nil
}

// hasEarlierVerdicts reports whether the stored verdicts differ from the rebuilt ones just as those
// of an earlier release do.
func (d *builder) hasEarlierVerdicts(storedDir, rebuiltDir string) (bool, error) {
	stored, earlier := filepath.Join(storedDir, export.FileVerdicts), rebuiltDir+"-earlier.json"
	if d.earlierVerdicts.Len() == 0 || compareJSONRows(stored, filepath.Join(rebuiltDir, export.FileVerdicts)) == nil {
		return false, nil
	}
	if err := os.WriteFile(earlier, d.earlierVerdicts.Bytes(), 0o600); err != nil {
		return false, err
	}
	return compareJSONRows(stored, earlier) == nil, nil
}

// compareWithRebuiltDossier compares a stored dossier with one rebuilt from its exports and bodies.
// It returns the names of the files that differ in their words, or an error that names the
// first file whose facts differ.
func compareWithRebuiltDossier(storedDir, rebuiltDir string,
	storedHashes, rebuiltHashes map[string]string) (rewordedFiles string, err error) {
	for _, name := range slices.Sorted(maps.Keys(rebuiltHashes)) {
		if storedHashes[name] == "" {
			return "", export.UnusableErrorf(storedDir, name, "is missing: the exports and bodies of this dossier make it")
		}
	}
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(storedHashes)) {
		switch {
		case rebuiltHashes[name] == "":
			return "", export.UnusableErrorf(storedDir, name,
				"does not follow from the exports and bodies of this dossier: remove it")
		case storedHashes[name] == rebuiltHashes[name]:
		case name == export.FileChronology || name == export.FileVerdicts:
			if err := compareJSONRows(filepath.Join(storedDir, name), filepath.Join(rebuiltDir, name)); err != nil {
				return "", export.UnusableErrorf(storedDir, name,
					"%v: it was changed, or made with another choice of --own-program, which README.txt would show", err)
			}
			texts = append(texts, name)
		case path.Dir(name) == export.DirBodies && path.Ext(name) == ".txt":
			return "", export.UnusableErrorf(storedDir, name,
				"is not what the statement's authors signed: it was changed after the dossier was made")
		case path.Ext(name) == ".txt" || path.Ext(name) == ".html":
			texts = append(texts, name)
		default:
			return "", export.UnusableErrorf(storedDir, name, "does not belong to a dossier of these exports and bodies")
		}
	}
	return strings.Join(texts, " "), nil
}

// laterFields are fields of chronology.json and verdicts.json that a dossier of an earlier release
// lacks.
var laterFields = []string{"carries", "retracted", "unreadable"}

// compareJSONRows compares two JSON files row by row, ignoring the human-readable "text" field.
func compareJSONRows(storedPath, regeneratedPath string) error {
	given, err := os.Stat(storedPath)
	if err != nil {
		return err
	}
	own, err := os.Stat(regeneratedPath)
	if err != nil {
		return err
	}
	if given.Size() > 4*own.Size() {
		return fmt.Errorf("it has %d bytes, and the exports make %d", given.Size(), own.Size())
	}
	a, stopA := iter.Pull2(readCaseJSONRows(storedPath))
	defer stopA()
	b, stopB := iter.Pull2(readCaseJSONRows(regeneratedPath))
	defer stopB()
	for n := 1; ; n++ {
		x, err, more := a()
		y, err2, more2 := b()
		switch {
		case err != nil || err2 != nil:
			return errors.Join(err, err2)
		case more != more2:
			return fmt.Errorf("it has another number of rows than the exports make")
		case !more:
			return nil
		}
		for _, later := range laterFields {
			if _, there := x[later]; !there {
				delete(y, later)
			}
		}
		delete(x, "text")
		delete(y, "text")
		if !reflect.DeepEqual(x, y) {
			return fmt.Errorf("row %d has other facts than the exports make", n)
		}
	}
}

// readCaseJSONRows yields the objects in a file written by render.WriteCaseJSON: first the header,
// then each row.
func readCaseJSONRows(name string) iter.Seq2[map[string]any, error] {
	return func(yield func(map[string]any, error) bool) {
		f, err := os.Open(name)
		if err != nil {
			yield(nil, err)
			return
		}
		defer f.Close()
		in := json.NewDecoder(f)
		in.UseNumber()
		head := map[string]any{}
		for i := range 5 {
			// Read the five JSON tokens that precede the first row: { "case" ID "list" [
			t, err := in.Token()
			if err != nil {
				yield(nil, err)
				return
			}
			head[strconv.Itoa(i)] = t
		}
		if !yield(head, nil) {
			return
		}
		for in.More() {
			var row map[string]any
			if err := in.Decode(&row); !yield(row, err) || err != nil {
				return
			}
		}
		var rest []json.Token
		for {
			t, err := in.Token()
			if err != nil {
				if !errors.Is(err, io.EOF) || len(rest) != 2 {
					yield(nil, fmt.Errorf("it breaks off, or goes on behind its end"))
				}
				return
			}
			rest = append(rest, t)
		}
	}
}
