package dossier

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
)

// Dossier is the summary of a folder about one case: the case, the counts of its contents, and the
// outcome of the audit.
type Dossier struct {
	Case       string `json:"case"` // the case, as PARTY/ID
	Convention string `json:"convention"`
	Exports    int    `json:"exports"`
	// Entries counts the log entries of the case, each of which has an inclusion proof.
	Entries    int `json:"entries"`
	Statements int `json:"statements"` // number of statements in the case
	Disclosed  int `json:"disclosed"`  // number of sealed bodies that the dossier discloses
	Sealed     int `json:"sealed"`     // number of bodies that stay sealed
	// InPart counts the disclosed bodies of which parts are withheld.
	InPart int `json:"disclosed_in_part,omitempty"`
	// TLP is the strictest label of the disclosed bodies, and LabelledBy lists, separated by
	// spaces, the parties that gave it. Both are empty if no body is disclosed.
	TLP        string `json:"tlp,omitempty"`
	LabelledBy string `json:"labelled_by,omitempty"`
	// LeftOut lists, separated by spaces, the given exports that a new dossier does not need, as
	// PARTY-GENERATION. Their parties have no part in the case.
	LeftOut string `json:"left_out,omitempty"`
	// Rotas lists, separated by spaces, the parties whose officers' watches and leave the exports
	// show. RotasUntil is the UTC day on which the last of those rotas ends.
	Rotas      string `json:"rotas,omitempty"`
	RotasUntil string `json:"rotas_until,omitempty"`
	// WithoutRota lists, separated by spaces, the parties whose rotas are left out. Whether they
	// woke the right officers at the right times is not checked.
	WithoutRota string `json:"without_rota,omitempty"`
	// Woken lists, separated by spaces, the officers of those parties whom the entries of passed
	// deadlines still name. A party that has only waited for the other has such entries too.
	Woken string `json:"woken,omitempty"`
	// BrokenLeftOut lists the parties whose rotas a new dossier leaves out, and of which only the
	// given exports show a broken rule.
	BrokenLeftOut string `json:"broken_left_out,omitempty"`
	// Page names the file of the dossier that a person reads first. Older dossiers have none.
	Page string `json:"page,omitempty"`
	// Reworded lists, separated by spaces, the files of a checked dossier whose words are not
	// verified. Another version of this program may have written them, or a forger.
	Reworded string `json:"reworded,omitempty"`
	// Ignored counts the files of a checked dossier that a file manager has added, such as
	// .DS_Store. They are not verified.
	Ignored int `json:"ignored,omitempty"`
	// Beside counts the files that the archive of a checked dossier holds outside its folder. They
	// are not verified.
	Beside int `json:"beside,omitempty"`
	// Outdated is set if a checked dossier counts the positions on a question by the rules of an
	// earlier release, and the current rules give another result (SPEC §7.12 rule 5).
	Outdated bool `json:"outdated_count,omitempty"`
	// OutdatedVerdicts is set if an earlier release made a checked dossier with OwnProgram, and left
	// out verdicts on that party (SPEC §7.12 rule 7). Exit covers them.
	OutdatedVerdicts bool `json:"outdated_verdicts,omitempty"`
	// Contradicted lists, separated by spaces, the parties that the dossier's texts name for a
	// statement that contradicts another party's log, although that log may be the false one.
	Contradicted string `json:"-"`
	// UnknownWitness lists, separated by spaces, the parties whose logs the dossier's texts call
	// unwitnessed, although they have a cosignature by an unknown key.
	UnknownWitness string `json:"-"`
	// Exit is the exit code of an audit of the dossier's exports; see Report.ExitCode.
	Exit int `json:"exit"`
}

// Write writes the dossier of a case (SPEC §7.12) to the new directory out, from full, pair
// or case exports and files of disclosed bodies. The directory appears only when it is complete.
// Options.Proofs is ignored: the dossier has its own directory for proofs of forks. An error wraps
// ErrUnusable if the input cannot be judged, or if a disclosed body belongs to no statement of the
// case.
func Write(ctx context.Context, out string, id hotline.CaseID, dirs, disclosed []string,
	opt audit.Options) (*Dossier, error) {
	d := newBuilder(id, opt)
	if err := d.build(ctx, out, dirs, disclosed); err != nil {
		return nil, err
	}
	return &d.sum, nil
}

func newBuilder(id hotline.CaseID, opt audit.Options) *builder {
	return &builder{id: id, opt: opt, disclosed: map[hotline.ID]*export.Disclosure{},
		shown: map[hotline.ID]hotline.Body{}, earlierBodies: map[string][]string{},
		officers: export.OfficerNames{}, authors: map[hotline.TLP][]hotline.Party{}, sum: Dossier{Case: id.Key()}}
}

func (d *builder) build(ctx context.Context, out string, dirs, disclosed []string) error {
	defer d.close()
	return export.CreateDir("dossier", out, func(tmp string) error {
		d.dir = tmp
		if err := d.writeAllFiles(ctx, dirs, disclosed); err != nil {
			return rewordedError{d.withRelativePaths(err.Error()), err}
		}
		return nil
	})
}

// rewordedError is an error with a text of its own, such as one that names no temporary directory.
type rewordedError struct {
	text  string
	cause error
}

func (e rewordedError) Error() string { return e.text }
func (e rewordedError) Unwrap() error { return e.cause }

// builder holds the state of Write: the exports, their audit report, and the statements of the
// case.
type builder struct {
	dir     string
	id      hotline.CaseID
	opt     audit.Options
	names   []string // directory name of each export: PARTY-GENERATION
	exports export.Set
	report  *audit.Report
	// keepsOutsiders is set for a check, which takes a dossier as it is.
	keepsOutsiders bool
	rotas          map[hotline.Party]hotline.Time // the end of each party's last rota
	rotasLeftOut   []hotline.Party                // of the given exports, also of outsiders
	// losesEntries is set if the given exports can prove more than their case exports do.
	losesEntries     bool
	forked           []hotline.Party     // by the given exports and proofs, or by a note beside them
	provesOldExport  bool                // the dossier has a file in export.DirLonger
	givenBrokenRules map[brokenRule]bool // by an audit of the given exports, if there was one
	// statements holds each statement of the case once, in the order of exports and entries.
	statements []*hotline.Statement
	disclosed  map[hotline.ID]*export.Disclosure
	shown      map[hotline.ID]hotline.Body // disclosed bodies by statement ID
	officers   export.OfficerNames
	sum        Dossier
	label      hotline.TLP                     // the strictest of the disclosed bodies
	authors    map[hotline.TLP][]hotline.Party // of the disclosed bodies, by label

	// SHA-256, in hexadecimal, of each variant of the file FileQuestions that an earlier release
	// would have written
	earlierCounts []string
	// earlierBodies holds the same for the text of each body, by the name of its file.
	earlierBodies map[string][]string
	// earlierVerdicts is FileVerdicts as an earlier release would have written it, if that can differ.
	earlierVerdicts bytes.Buffer
}

func (d *builder) writeAllFiles(ctx context.Context, dirs, disclosed []string) error {
	if err := d.writeCaseExports(ctx, dirs); err != nil {
		return err
	}
	var err error
	if d.exports, err = export.OpenAll(d.pathsOf(d.names)); err != nil {
		return err
	}
	opt := d.opt
	opt.Proofs = filepath.Join(d.dir, export.DirForks)
	opt.Forks = nil     // such a proof can name a statement of a third party
	opt.Witnesses = nil // whom to trust is the reader's choice, and must not change the files
	audit := func() (err error) {
		d.closeReport()
		if d.report, err = audit.Replay(ctx, d.pathsOf(d.names), opt); err == nil {
			unsaid := d.report.MarkAsDossier()
			d.sum.Contradicted = strings.Join(hotline.Strings(unsaid.Contradicted), " ")
			d.sum.UnknownWitness = strings.Join(hotline.Strings(unsaid.UnknownWitness), " ")
		}
		return err
	}
	if err := audit(); err != nil {
		return err
	}
	outsiders, err := d.findOutsiders()
	if err != nil {
		return err
	}
	d.losesEntries = d.losesEntries || outsiders != nil
	heads, err := d.auditGivenExports(ctx, dirs)
	if err != nil {
		return err
	}
	if outsiders != nil {
		if err := d.leaveOut(ctx, outsiders, heads); err != nil {
			return err
		}
		if err := audit(); err != nil {
			return err
		}
	}
	if err := d.keepProofsOfOldExports(heads, audit); err != nil {
		return err
	}
	if err := d.noteForksLeftOut(audit); err != nil {
		return err
	}
	d.sum.Convention, d.sum.Exports, d.sum.Exit = d.report.Convention, len(d.names), d.report.ExitCode()
	if !d.hasForkProof() && len(d.report.ForksLeftOut()) == 0 {
		if err := os.Remove(opt.Proofs); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for _, step := range []func() error{d.collectStatements, func() error { return d.readDisclosures(disclosed) },
		d.writeBodyFiles, d.addBodiesToReport, d.writeAuditResultFiles, d.writePage,
		d.writeInclusionProofs, d.findRotas, d.findWoken, d.findBrokenRulesLeftOut, d.writeReadme,
		d.writeManifest} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// pathsOf returns the directories of some of the dossier's exports.
func (d *builder) pathsOf(names []string) []string {
	var paths []string
	for _, name := range names {
		paths = append(paths, filepath.Join(d.dir, export.DirExports, name))
	}
	return paths
}

// hasForkProof reports whether the audit wrote the proof of a fork.
func (d *builder) hasForkProof() bool {
	return slices.ContainsFunc(d.report.Observations, func(o audit.Observation) bool { return o.Proof != "" })
}

// writeCaseExports reduces each given export to the case, drops duplicates, and stores the results
// under names that do not depend on the order of dirs.
func (d *builder) writeCaseExports(ctx context.Context, dirs []string) error {
	given, err := export.OpenAll(dirs)
	if err != nil {
		return err
	}
	defer given.Close()
	progress := audit.NewProgressCallback(given, &d.opt)
	base := filepath.Join(d.dir, export.DirExports)
	if err := os.Mkdir(base, 0o700); err != nil {
		return err
	}
	var list []export.HashedExport
	for i, x := range given {
		x.BeforeEachLeaf(func() error { progress(); return ctx.Err() })
		head, err := x.ReadLongerHead()
		if err != nil {
			return err
		}
		d.losesEntries = d.losesEntries || x.Head.Kind != export.Case || head != nil
		if x.HasForkLeftOut() {
			d.forked = append(d.forked, x.Head.Party)
		}
		to := filepath.Join(base, fmt.Sprintf("made-%d", i))
		if err := d.writeCaseExport(x, to); err != nil {
			return err
		}
		made, err := export.HashExport(to)
		if err != nil {
			return err
		}
		list = append(list, made)
	}
	slices.SortFunc(list, func(a, b export.HashedExport) int {
		x, y := &a.Head, &b.Head
		return cmp.Or(cmp.Compare(x.Party, y.Party), cmp.Compare(x.Generation, y.Generation),
			cmp.Compare(x.With, y.With),
			cmp.Compare(x.Size, y.Size), bytes.Compare(a.Hash[:], b.Hash[:]))
	})
	count := map[string]int{}
	for i, made := range list {
		if i > 0 && made.Hash == list[i-1].Hash {
			if err := os.RemoveAll(made.Dir); err != nil {
				return err
			}
			continue
		}
		name := fmt.Sprintf("%s-%d", made.Head.Party, made.Head.Generation)
		if count[name]++; count[name] > 1 {
			name = fmt.Sprintf("%s-%d", name, count[name])
		}
		if err := keys.Rename(made.Dir, filepath.Join(base, name)); err != nil {
			return err
		}
		d.names = append(d.names, name)
	}
	return nil
}

// collectStatements finds the statements of the case, including assessments embedded in automatic
// alerts: a receiver's export holds the sender's assessment only there.
func (d *builder) collectStatements() error {
	seen := map[hotline.ID]bool{}
	for _, x := range d.exports {
		err := d.officers.ScanStatements(x, func(st, _ *hotline.Statement) {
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

func (d *builder) readDisclosures(files []string) error {
	for _, name := range files {
		err := d.readDisclosure(name)
		if err != nil && (d.opt.SkipDisclosure == nil || !d.opt.SkipDisclosure(name, err)) {
			return err
		}
	}
	return nil
}

// readDisclosure reads a disclosure file and removes the parts to withhold. It refuses a body whose
// statement is not in the case.
func (d *builder) readDisclosure(name string) error {
	given, st, _, err := export.ReadDisclosure(name)
	if err != nil {
		return err
	}
	if given, err = given.Without(d.opt.Withhold, d.opt.DespiteAddresses); err != nil {
		return rewordedError{hotline.Printable(fmt.Sprintf("disclosed body %s: %v", name, err)), export.ErrUnusable}
	}
	// Parse the reduced disclosure again, so that the dossier's texts show no more than its
	// file does.
	_, _, says, err := export.ParseDisclosure(given.Encode())
	if err != nil {
		return export.UnusableErrorf(name, "", "%v", err)
	}
	i := slices.IndexFunc(d.statements, func(x *hotline.Statement) bool { return x.ID == st.ID })
	if i < 0 {
		return export.UnusableErrorf(name, "", "statement %s is none of case %s by these exports", st.ID.Short(), d.id)
	}
	// Use the statement as it was logged: its ID does not cover the signatures, so those in the
	// disclosure file could differ.
	given.Statement = d.statements[i].Raw
	d.disclosed[st.ID], d.shown[st.ID] = given, says
	return nil
}

// writeBodyFiles writes the disclosed bodies and the unsealed ones.
func (d *builder) writeBodyFiles() error {
	for _, st := range d.statements {
		says, err := st.OpenBody()
		withheld := ""
		if st.Header.Kind.Rules().Sealed {
			given := d.disclosed[st.ID]
			if given == nil {
				d.sum.Sealed++
				continue
			}
			d.sum.Disclosed++
			d.noteLabel(st)
			if err := export.WriteFile(d.dir, path.Join(export.DirBodies, st.ID.String()+".json"),
				given.Encode()); err != nil {
				return err
			}
			says, err = d.shown[st.ID], nil
			if parts := given.Withheld(); parts != nil {
				d.sum.InPart++
				withheld = "\nWITHHELD: " + export.JoinParts(parts) +
					". The author signed these too; they may be empty.\n"
			}
		} else if a := hotline.FindIPOrHostName(st.Payload); a != "" && !d.opt.DespiteAddresses &&
			slices.Contains(d.opt.Withhold, hotline.PartObservations) {
			return rewordedError{fmt.Sprintf("%s %s is not sealed and holds %q, which looks like an address: "+
				"give --despite-addresses if it may be seen", st.Header.Kind, st.ID.Short(), a), export.ErrUnusable}
		}
		if err != nil {
			return fmt.Errorf("%w: the body of statement %s: %w", export.ErrUnusable, st.ID.Short(), err)
		}
		name, text := path.Join(export.DirBodies, st.ID.String()+".txt"), render.BodyText(d.officers, st, says)
		d.earlierBodies[name] = hashEarlierBodyTexts(d.officers, st, says, withheld)
		if err := export.WriteFile(d.dir, name, []byte(labelLine(st.Label())+text+withheld)); err != nil {
			return err
		}
	}
	return nil
}

func (d *builder) writeManifest() error {
	root, err := os.OpenRoot(d.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	b, err := export.BuildManifest(root)
	if err != nil {
		return err
	}
	return export.WriteFile(d.dir, export.FileManifest, b)
}

func (d *builder) close() {
	d.exports.Close()
	d.closeReport()
}

func (d *builder) closeReport() {
	if d.report != nil {
		_ = d.report.Close() // removes only temporary files, so an error loses no data
	}
}

// writeInclusionProofs writes each log entry of the case, with its inclusion proof, into the
// dossier.
func (d *builder) writeInclusionProofs() error {
	for i, x := range d.exports {
		ofCase := func(e *hotline.Entry) bool { return e.Scope.Class != hotline.ScopeCommon }
		err := x.InclusionProofs(ofCase, func(index uint64, raw []byte, p *tlog.Proof) error {
			name := path.Join(export.DirProofs, d.names[i], fmt.Sprint(index))
			d.sum.Entries++
			if err := export.WriteFile(d.dir, name+".entry", raw); err != nil {
				return err
			}
			return export.WriteFile(d.dir, name+".tlog-proof", p.Encode())
		})
		if err != nil {
			return err
		}
	}
	return nil
}
