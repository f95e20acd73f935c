package audit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
)

// maxManifest bounds the manifest of a checked dossier, in bytes.
const maxManifest = 64 << 20

// CheckDossier verifies the dossier in dir (SPEC §7.12). The dossier must hold exactly the files of
// its manifest, unchanged, and its facts must follow from its own exports and disclosed bodies. An
// error wraps ErrUnusable and names the first file with other facts. Another version of this
// program may have worded the texts for people differently: Dossier.Reworded lists them.
func CheckDossier(ctx context.Context, dir string, opt Options) (sum *Dossier, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, unusable(dir, "", "%v", err)
	}
	defer root.Close()
	x := &export{dir: dir, root: root} // for export.read, which reads untrusted files safely
	said, err := x.read(FileManifest, maxManifest)
	if err != nil {
		return nil, err
	}
	found, err := manifestOf(root)
	if err != nil {
		return nil, unusable(dir, FileManifest, "%v", err)
	}
	if name := firstOther(string(said), string(found)); name != "" {
		return nil, unusable(dir, name, "does not match %s: it was changed, added or removed", FileManifest)
	}
	id, exports, bodies, err := inputsOf(dir, root)
	if err != nil {
		return nil, err
	}
	tmp, err := os.MkdirTemp(opt.TempDir, "hotline-dossier-")
	if err != nil {
		return nil, fmt.Errorf("temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	again := filepath.Join(tmp, "dossier")
	d, err := writeDossier(ctx, again, id, exports, bodies, opt)
	if err != nil {
		return nil, err
	}
	made, err := os.ReadFile(filepath.Join(again, FileManifest))
	if err != nil {
		return nil, err
	}
	stored, now := sums(string(said)), sums(string(made))
	if count := stored[FileQuestions]; count != now[FileQuestions] && slices.Contains(d.earlierCounts, count) {
		d.sum.Outdated, now[FileQuestions] = true, count
	}
	d.sum.Reworded, err = otherTexts(dir, again, stored, now)
	return &d.sum, err
}

// otherTexts compares the manifests of a stored dossier and of one newly made from its exports and
// bodies. It returns the texts with the same facts in other words, or an error that names the first
// file with other facts.
func otherTexts(dir, again string, stored, now map[string]string) (reworded string, err error) {
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if stored[name] == "" {
			return "", unusable(dir, name, "is missing: the exports and bodies of this dossier make it")
		}
	}
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		switch {
		case now[name] == "":
			return "", unusable(dir, name, "does not follow from the exports and bodies of this dossier: remove it")
		case stored[name] == now[name]:
		case name == FileChronology || name == FileVerdicts:
			if err := sameFacts(filepath.Join(dir, name), filepath.Join(again, name)); err != nil {
				return "", unusable(dir, name, "%v", err)
			}
		case path.Ext(name) == ".txt":
			texts = append(texts, name)
		default:
			return "", unusable(dir, name, "does not belong to a dossier of these exports and bodies")
		}
	}
	return strings.Join(texts, " "), nil
}

// sums returns the hash of each file that a manifest lists.
func sums(manifest string) map[string]string {
	list := map[string]string{}
	for line := range strings.Lines(manifest) {
		if hash, name, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  "); ok {
			list[name] = hash
		}
	}
	return list
}

// laterFields are fields of chronology.json and verdicts.json that a dossier of an earlier release
// lacks.
var laterFields = []string{"carries"}

// sameFacts compares two files of facts row by row. Texts for people may differ.
func sameFacts(stored, made string) error {
	given, err := os.Stat(stored)
	if err != nil {
		return err
	}
	own, err := os.Stat(made)
	if err != nil {
		return err
	}
	if given.Size() > 4*own.Size() {
		return fmt.Errorf("it has %d bytes, and the exports make %d", given.Size(), own.Size())
	}
	a, stopA := iter.Pull2(factRows(stored))
	defer stopA()
	b, stopB := iter.Pull2(factRows(made))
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

// factRows yields the objects of a file that writeArray wrote: the case, then each element of the
// list.
func factRows(name string) iter.Seq2[map[string]any, error] {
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
		for i := range 5 { // { "case" : value "list" : [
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

// inputsOf returns the case, the exports and the disclosed bodies in a dossier, from which it can
// be made again.
func inputsOf(dir string, root *os.Root) (id hotline.CaseID, exports, bodies []string, err error) {
	list, err := fs.ReadDir(root.FS(), dirExports)
	if err != nil || len(list) == 0 || len(list) > MaxLogs {
		return id, nil, nil, unusable(dir, dirExports, "holds no exports, or more than %d", MaxLogs)
	}
	for _, e := range list {
		exports = append(exports, filepath.Join(dir, dirExports, e.Name()))
	}
	x, err := openExport(exports[0])
	if err != nil {
		return id, nil, nil, err
	}
	defer x.close()
	if id, err = parseCase(x.head.Case); err != nil {
		return id, nil, nil, unusable(x.dir, FileHead, "a dossier holds case exports alone")
	}
	given, err := fs.Glob(root.FS(), dirBodies+"/*.json")
	for _, name := range given {
		bodies = append(bodies, filepath.Join(dir, filepath.FromSlash(name)))
	}
	return id, exports, bodies, err
}

// Inputs returns the exports in a list of directories, and the files of disclosed bodies. A dossier
// stands for its own exports and bodies.
func Inputs(dirs []string) (exports, bodies []string, err error) {
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, FileManifest)); err != nil {
			exports = append(exports, dir) // openExport refuses a directory without an export
			continue
		}
		root, err := os.OpenRoot(dir)
		if err != nil {
			return nil, nil, unusable(dir, "", "%v", err)
		}
		_, its, shown, err := inputsOf(dir, root)
		_ = root.Close() // nothing was written
		if err != nil {
			return nil, nil, err
		}
		exports, bodies = append(exports, its...), append(bodies, shown...)
	}
	return exports, bodies, nil
}

// firstOther returns the first file on which two manifests differ, "" for equal manifests.
func firstOther(a, b string) string {
	if a == b {
		return ""
	}
	x, y := sums(a), sums(b)
	for _, name := range slices.Sorted(maps.Keys(x)) {
		if x[name] == y[name] {
			delete(x, name)
			delete(y, name)
		}
	}
	maps.Copy(x, y)
	if len(x) == 0 {
		return FileManifest
	}
	return slices.Min(slices.Collect(maps.Keys(x)))
}
