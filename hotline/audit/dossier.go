package audit

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
)

// Dossier is the summary of a folder about one case: the case, the counts of its contents, and the
// outcome of the audit.
type Dossier struct {
	Case       string `json:"case"` // PARTY/ID
	Convention string `json:"convention"`
	Exports    int    `json:"exports"`
	Entries    int    `json:"entries"`    // of the case, each with its proof
	Statements int    `json:"statements"` // of the case
	Disclosed  int    `json:"disclosed"`  // shown sealed bodies
	Sealed     int    `json:"sealed"`     // sealed bodies that stay sealed
	// Reworded holds the names of texts in a checked dossier that another version of this program
	// worded, separated by blanks.
	Reworded string `json:"reworded,omitempty"`
	// Outdated reports that a checked dossier holds a count of a question by the rules of an
	// earlier release, and that today's rules give another (SPEC §7.12 rule 5).
	Outdated bool `json:"outdated_count,omitempty"`
	Exit     int  `json:"exit"` // Report.ExitCode of an audit of the dossier's exports
}

// The parts of a dossier (SPEC §7.12).
const (
	FileManifest   = "MANIFEST"
	FileChronology = "chronology.json"
	FileVerdicts   = "verdicts.json"
	FileQuestions  = "questions.json"
	dirExports     = "exports"
	dirBodies      = "bodies"
	dirForks       = "forks"
)

// WriteDossier writes the dossier of a case (SPEC §7.12) to the new directory out, from full, pair
// or case exports and files of disclosed bodies. The directory appears only when it is complete.
// Options.Proofs is ignored: the dossier has its own directory for proofs of forks. An error wraps
// ErrUnusable if the input cannot be judged, or if a disclosed body belongs to no statement of the
// case.
func WriteDossier(ctx context.Context, out string, id hotline.CaseID, dirs, disclosed []string,
	opt Options) (*Dossier, error) {
	d, err := writeDossier(ctx, out, id, dirs, disclosed, opt)
	if err != nil {
		return nil, err
	}
	return &d.sum, nil
}

func writeDossier(ctx context.Context, out string, id hotline.CaseID, dirs, disclosed []string,
	opt Options) (*dossier, error) {
	d := &dossier{id: id, opt: opt, disclosed: map[hotline.ID]*Disclosure{}, shown: map[hotline.ID]hotline.Body{},
		people: people{}, sum: Dossier{Case: id.Key()}}
	defer d.close()
	err := whole("dossier", out, func(tmp string) error {
		d.dir = tmp
		return d.fill(ctx, dirs, disclosed)
	})
	return d, err
}

// dossier is the state of WriteDossier: the exports, the report on them, and the statements of the
// case.
type dossier struct {
	dir        string
	id         hotline.CaseID
	opt        Options
	names      []string // of the exports: PARTY-GENERATION
	exports    exports
	report     *Report
	statements []*hotline.Statement // of the case, each once, in the order of exports and entries
	disclosed  map[hotline.ID]*Disclosure
	shown      map[hotline.ID]hotline.Body // of statements with a disclosed body
	people     people
	sum        Dossier

	earlierCounts []string // SHA-256 of FileQuestions as earlier releases wrote it, in hexadecimal
}

func (d *dossier) fill(ctx context.Context, dirs, disclosed []string) error {
	if err := d.derive(ctx, dirs); err != nil {
		return err
	}
	var paths []string
	for _, name := range d.names {
		paths = append(paths, filepath.Join(d.dir, dirExports, name))
	}
	var err error
	if d.exports, err = openAll(paths); err != nil {
		return err
	}
	opt := d.opt
	opt.Proofs = filepath.Join(d.dir, dirForks)
	if d.report, err = Replay(ctx, paths, opt); err != nil {
		return err
	}
	d.sum.Convention, d.sum.Exports, d.sum.Exit = d.report.Convention, len(d.names), d.report.ExitCode()
	if err := os.Remove(opt.Proofs); err != nil && !errors.Is(err, fs.ErrNotExist) && d.forks() == 0 {
		return err
	}
	for _, step := range []func() error{d.collect, func() error { return d.disclose(disclosed) },
		d.bodies, d.texts, d.proofs, d.readme, d.manifest} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// forks returns the number of forks with a proof file.
func (d *dossier) forks() (n int) {
	for i := range d.report.Observations {
		if d.report.Observations[i].Proof != "" {
			n++
		}
	}
	return n
}

// derived is a case export made from a given export.
type derived struct {
	dir  string // temporary directory below the dossier
	head Head
	hash [sha256.Size]byte // over all files
}

// derive writes the case exports and moves them to their places in the dossier.
func (d *dossier) derive(ctx context.Context, dirs []string) error {
	given, err := openAll(dirs)
	if err != nil {
		return err
	}
	defer given.close()
	progress := given.counter(&d.opt)
	base := filepath.Join(d.dir, dirExports)
	if err := os.Mkdir(base, 0o700); err != nil {
		return err
	}
	var list []derived
	for i, x := range given {
		x.src = watched{x.src, func() error { progress(); return ctx.Err() }}
		to := filepath.Join(base, fmt.Sprintf("made-%d", i))
		if err := x.writeCase(to, d.id); err != nil {
			return err
		}
		made, err := derivedIn(to)
		if err != nil {
			return err
		}
		list = append(list, made)
	}
	slices.SortFunc(list, func(a, b derived) int {
		x, y := &a.head, &b.head
		return cmp.Or(cmp.Compare(x.Party, y.Party), cmp.Compare(x.Generation, y.Generation),
			cmp.Compare(x.With, y.With),
			cmp.Compare(x.Size, y.Size), bytes.Compare(a.hash[:], b.hash[:]))
	})
	count := map[string]int{}
	for i, made := range list {
		if i > 0 && made.hash == list[i-1].hash {
			if err := os.RemoveAll(made.dir); err != nil {
				return err
			}
			continue
		}
		name := fmt.Sprintf("%s-%d", made.head.Party, made.head.Generation)
		if count[name]++; count[name] > 1 {
			name = fmt.Sprintf("%s-%d", name, count[name])
		}
		if err := os.Rename(made.dir, filepath.Join(base, name)); err != nil {
			return err
		}
		d.names = append(d.names, name)
	}
	return nil
}

func derivedIn(dir string) (made derived, err error) {
	x, err := openExport(dir)
	if err != nil {
		return made, err
	}
	defer x.close()
	h := sha256.New()
	for _, name := range []string{FileHead, FileCheckpoint, FileCosigned, FileCase} {
		fmt.Fprintf(h, "%s\n", name)
		if err := hashFile(h, x.root, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return made, err
		}
	}
	return derived{dir, x.head, [sha256.Size]byte(h.Sum(nil))}, nil
}

func hashFile(h hash.Hash, root *os.Root, name string) error {
	f, err := root.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(h, f)
	return err
}

// collect finds the statements of the case, including assessments embedded in automatic alerts: a
// receiver's export holds the sender's assessment only there.
func (d *dossier) collect() error {
	seen := map[hotline.ID]bool{}
	for _, x := range d.exports {
		err := d.people.statements(x, func(st, _ *hotline.Statement) {
			if !seen[st.ID] {
				seen[st.ID] = true
				d.statements = append(d.statements, st)
			}
		})
		if err != nil {
			return err
		}
	}
	d.sum.Statements = len(d.statements)
	return nil
}

// disclose adds the disclosed bodies, each of a statement of the case.
func (d *dossier) disclose(files []string) error {
	for _, name := range files {
		given, st, says, err := readDisclosure(name)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(d.statements, func(x *hotline.Statement) bool { return x.ID == st.ID })
		if i < 0 {
			return unusable(name, "", "statement %s is none of case %s by these exports", st.ID.Short(), d.id)
		}
		// the logged bytes: the id does not cover the signatures
		given.Statement = d.statements[i].Raw
		d.disclosed[st.ID], d.shown[st.ID] = given, says
	}
	return nil
}

// bodies writes the disclosed bodies and the unsealed ones.
func (d *dossier) bodies() error {
	for _, st := range d.statements {
		says, err := st.OpenBody()
		if st.Header.Kind.Rules().Sealed {
			given := d.disclosed[st.ID]
			if given == nil {
				d.sum.Sealed++
				continue
			}
			d.sum.Disclosed++
			if err := writeFile(d.dir, path.Join(dirBodies, st.ID.String()+".json"), given.Encode()); err != nil {
				return err
			}
			says, err = st.Disclose([32]byte(given.Blind), given.Body)
		}
		if err != nil {
			return fmt.Errorf("%w: the body of statement %s: %w", ErrUnusable, st.ID.Short(), err)
		}
		if err := writeFile(d.dir, path.Join(dirBodies, st.ID.String()+".txt"),
			[]byte(d.people.sheetOf(st, says))); err != nil {
			return err
		}
	}
	return nil
}

// files returns the paths of the regular files below a directory, sorted, without the manifest. Any
// other type of file is refused.
func files(root *os.Root) (list []string, err error) {
	err = fs.WalkDir(root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || e.IsDir():
			return err
		case !e.Type().IsRegular():
			return fmt.Errorf("%s is not a regular file", name)
		case name != FileManifest:
			list = append(list, name)
		}
		return nil
	})
	slices.Sort(list)
	return list, err
}

// manifestOf returns the manifest of the files below a directory.
func manifestOf(root *os.Root) ([]byte, error) {
	list, err := files(root)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	for _, name := range list {
		h := sha256.New()
		if err := hashFile(h, root, name); err != nil {
			return nil, err
		}
		fmt.Fprintf(&b, "%x  %s\n", h.Sum(nil), name)
	}
	return b.Bytes(), nil
}

func (d *dossier) manifest() error {
	root, err := os.OpenRoot(d.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	b, err := manifestOf(root)
	if err != nil {
		return err
	}
	return writeFile(d.dir, FileManifest, b)
}

func (d *dossier) close() {
	d.exports.close()
	if d.report != nil {
		_ = d.report.Close() // removes only temporary files, so an error loses no data
	}
}
