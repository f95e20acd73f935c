package setup

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// sendDir is the subfolder with the one file that the party has to send.
const sendDir = "send"

// stage is a step of the exchange. The file that a party sends is named after it.
type stage string

const (
	stageKeys       stage = "keys"       // each party to the drafter
	stageDraft      stage = "draft"      // the drafter to all who must sign
	stageSigned     stage = "signed"     // each signer to the drafter
	stageConvention stage = "convention" // the drafter to all
)

// progress is what a folder shows of the exchange. Its lists leave out our own party.
type progress struct {
	drafter  hotline.Party // empty if we collect the signatures ourselves
	drafted  bool          // a draft is open
	unsigned []hotline.Party
	owes     bool // the drafter may lack our signature

	member           bool            // a signed version has admitted us
	unserved         []hotline.Party // members that may lack a document of this round
	withoutDirectory []hotline.Party // new members whose directory we lack
}

// move is what a party does next. With stageKeys it does not know the other parties yet.
type move struct {
	stage         stage
	sendTo, await []hotline.Party
}

// next returns the party's move. All files go through the drafter.
func (p progress) next() move {
	drafter := []hotline.Party{p.drafter}
	switch {
	case p.drafted && p.drafter == "":
		return move{stageDraft, p.unsigned, p.unsigned}
	case p.drafted && p.owes:
		return move{stageSigned, drafter, drafter}
	case p.drafted:
		return move{stageSigned, nil, drafter}
	case !p.member:
		return move{stage: stageKeys}
	case p.drafter == "":
		return move{stageConvention, p.unserved, p.withoutDirectory}
	}
	m := move{stage: stageSigned}
	if slices.Contains(p.unserved, p.drafter) {
		m.sendTo = drafter
	}
	if len(p.withoutDirectory) > 0 {
		m.await = drafter
	}
	return m
}

// progress reads the folder. tested lists the parties whose nodes have answered ours.
func (x *exchange) progress(tested []string) progress {
	p := progress{member: x.ourDirectory() != nil, drafted: x.draft != nil}
	if drafter := x.notes.drafterOf(x.currentVersion()); drafter != x.party {
		p.drafter = drafter
	}
	if p.drafted {
		for _, s := range x.draft.Missing() {
			if s.Party != x.party && !slices.Contains(p.unsigned, s.Party) {
				p.unsigned = append(p.unsigned, s.Party)
			}
		}
		p.owes = p.drafter != "" && x.hasSigned(x.draft) &&
			!x.isServed(p.drafter, "signature of "+hashOf(x.draft).String(), x.holdsOurSignature)
		return p
	}
	if x.documentsOfRound("") == nil {
		return p
	}
	v := x.docs.Convention()
	for _, m := range v.Parties {
		// A working line shows only that its two ends know each other.
		connected := len(v.Parties) == 2 && v.Version == 1 && len(tested) > 0
		if m.Party != x.party && !x.holdsRound(m.Party) && !connected && !x.getsAmendmentOverLine(m) {
			p.unserved = append(p.unserved, m.Party)
		}
		if x.isNewMember(m.Party) && x.docs.Directory(m.Party) == nil {
			p.withoutDirectory = append(p.withoutDirectory, m.Party)
		}
	}
	return p
}

// isServed reports whether a party has sent us, now or earlier, a parcel for which holds is true.
// We then need not send it that content. The notes remember the result under the content's digest.
func (x *exchange) isServed(party hotline.Party, digest string, holds func(*parcel.Parcel) bool) bool {
	if slices.ContainsFunc(x.parcels, func(p *parcel.Parcel) bool { return p.Sender.Party == party && holds(p) }) {
		x.notes.Served[string(party)] = digest
	}
	return x.notes.Served[string(party)] == digest
}

func (x *exchange) holdsOurSignature(p *parcel.Parcel) bool {
	return slices.ContainsFunc(p.Drafts, func(d *ceremony.ConventionDraft) bool {
		return isSameDraft(d, x.draft) && x.hasSigned(d)
	})
}

// holdsRound reports whether a party is known to have the documents of this round.
func (x *exchange) holdsRound(party hotline.Party) bool {
	documents := x.documentsOfRound(party)
	digest := fmt.Sprintf("%x", sha256.Sum256(bytes.Join(documents, nil)))
	return x.isServed(party, digest, func(p *parcel.Parcel) bool {
		return !slices.ContainsFunc(documents, func(raw []byte) bool { return !p.Holds(raw) })
	})
}

// getsAmendmentOverLine reports whether our nodes will deliver the newest version to m, so that m
// needs no file. A member that signed the version still needs one, to replace its draft.
func (x *exchange) getsAmendmentOverLine(m hotline.Member) bool {
	for _, p := range []hotline.Party{x.party, m.Party} {
		if d := x.docs.Directory(p); d == nil || !d.KeepsLog() || x.isNewMember(p) {
			return false
		}
	}
	st, err := hotline.Parse(x.docs.Convention().Raw)
	before := x.docs.Conventions[len(x.docs.Conventions)-2].Member(m.Party)
	return err == nil && before.Root == m.Root && !slices.Contains(st.Header.Authors, m.Root.ID())
}

// currentVersion returns the version of the open draft, or else the newest signed one.
func (x *exchange) currentVersion() uint64 {
	if x.draft != nil {
		return x.draft.Convention.Version
	}
	return uint64(len(x.docs.Conventions))
}

// isNewMember reports whether the newest version has admitted a member, or founded the convention.
func (f *folder) isNewMember(p hotline.Party) bool {
	n := len(f.docs.Conventions)
	return n == 1 || f.docs.Conventions[n-2].Member(p) == nil
}

// documentsOfRound returns what reader must get: the newest version of the convention, and the
// directories of its new members. An empty reader means every party. It returns nil if we had no
// part in that version, or have since gone on to other jobs.
func (x *exchange) documentsOfRound(reader hotline.Party) [][]byte {
	v := x.docs.Convention()
	if x.ourDirectory() == nil || x.notes.Version != v.Version && !x.isNewMember(x.party) {
		return nil
	}
	if st, err := hotline.Parse(x.ourDirectory().Raw); err == nil && st.Header.ConventionVersion == v.Version &&
		x.hasLaterDirectory() {
		return nil
	}
	list := [][]byte{v.Raw}
	for _, d := range x.docs.AllDirectories() {
		// Leave out the reader's own later directories. They would change the digest by which we
		// remember that it has these documents.
		ownLater := d.Party == reader && d.Number > x.docs.Of(reader)[0].Number
		if x.isNewMember(d.Party) && v.Member(d.Party) != nil && !ownLater {
			list = append(list, d.Raw)
		}
	}
	return list
}

// packBeforeStart packs the file to send. It returns the parties that cannot answer our nodes yet,
// because they lack a document that this run has completed.
func (x *exchange) packBeforeStart() (unaware []hotline.Party, err error) {
	m := x.progress(nil).next()
	file, err := x.pack(m.stage)
	if err != nil || x.wasSetUp || len(m.sendTo) == 0 {
		return nil, err
	}
	x.People.Tell("    %s is ready for %s.", file, listParties(m.sendTo))
	if x.signed {
		return x.docs.Parties(), nil
	}
	return m.sendTo, nil
}

// nextSteps packs the file to send, and says where it goes and which command follows.
func (x *exchange) nextSteps(tested []string) ([]Step, error) {
	m := x.progress(tested).next()
	file, err := x.pack(m.stage)
	if err := cmp.Or(err, x.saveNotes()); err != nil {
		return nil, err
	}
	goOn := "hotline setup " + strict.Shell(x.Dir) + " --from FILE" + x.flagsToRepeat()
	if m.stage == stageKeys {
		return x.firstSteps(file, goOn), nil
	}
	var steps []Step
	if len(m.sendTo) > 0 {
		// More signatures change the drafter's file, but nobody needs it again for that.
		isNew := x.signed || x.packed && m.stage != stageDraft && x.draft == nil
		steps = append(x.stepsToImportOurDirectory(), x.stepsToSend(file, m.sendTo, isNew)...)
	}
	if v := x.docs.Convention(); v != nil && m.stage == stageDraft {
		steps = append(steps, Step{Text: "A new party will ask you for the convention's id:", Command: inGroups(v.ID)})
	}
	if m.stage == stageDraft {
		steps = append(steps, Step{Text: "Before they sign, hold one call with all of them, on numbers that you had before. " +
			"Each party reads out the draft's hash from its own screen. Yours is:", Command: inGroups(hashOf(x.draft))})
	} else if x.draft != nil {
		steps = append(steps, Step{Text: "A party that has not signed yet may call you for the hash. Yours is:", Command: inGroups(hashOf(x.draft))})
	}
	if x.currentVersion() == 1 && len(x.lateDirectories) > 0 {
		steps = append(steps, Step{Text: "If your nodes' folders have left already, carry these files from " +
			x.pathInFolder(PublicDir) + " to a technician's desk:", Command: x.hotline("documents import " + strings.Join(x.lateDirectories, " "))})
	}
	if len(m.await) > 0 {
		text := "Wait for the next file of " + listParties(m.await) + ". "
		if x.draft != nil && x.hasSigned(x.draft) && (x.notes.SignedEarly || x.ourDirectory() != nil) {
			text += "You need no root key for it, unless you change your nodes or officers. "
		}
		return append(steps, Step{Text: text + "FILE can also be a folder with several files:", Command: goOn}), nil
	}
	return append(steps, x.stepsToImport(m.stage)...), nil
}

func (x *exchange) firstSteps(file, goOn string) []Step {
	return []Step{
		{Text: "Only one party drafts the convention, or the amendment that admits you. Agree which party that is."},
		{Text: "Send " + file + " to the drafter, unless that is you. It holds no secret. A drafter with Hotline 0.8 " +
			"or older unpacks it first. When the drafter calls, read out your root key:", Command: x.roots[x.party].Fingerprint()},
		{Text: "Wait for the drafter's file. If you are the drafter, wait for the files of all parties, and put them " +
			"into one folder. Bring the root key, and name that file or folder:", Command: goOn}}
}

// stepsToImportOurDirectory has our nodes take our newest directory before a mail spreads it. This
// machine cannot know whether they have it, and a second import does no harm. A directory that was
// signed under this round's version cannot be imported before that version.
func (x *exchange) stepsToImportOurDirectory() []Step {
	d := x.ourDirectory()
	if d == nil || d.Number == 1 || !d.KeepsLog() {
		return nil
	}
	st, err := hotline.Parse(d.Raw)
	if err != nil || st.Header.ConventionVersion >= x.currentVersion() {
		return nil
	}
	text := fmt.Sprintf("The file that you will send has your directory %d, and other parties will use its keys. "+
		"If your nodes do not have that directory yet, first finish the job that signed it, up to its import:", d.Number)
	return []Step{{Text: text, Command: x.hotline("documents import " + documentName(d.Raw))}}
}

func (x *exchange) stepsToSend(file string, to []hotline.Party, isNew bool) []Step {
	text := "Send " + file + " to " + listParties(to)
	if !isNew {
		text += ", unless you have done so"
	}
	steps := []Step{{Text: text + ". It holds no secret."}}
	older := slices.DeleteFunc(slices.Clone(to), func(p hotline.Party) bool {
		program, err := x.peerProgram(p)
		return err != nil || program.ReadsZIP
	})
	if len(older) == 0 {
		return steps
	}
	text = "Tell " + listParties(older) + " that Hotline 0.8 or older needs the file unpacked into a new folder, for --from."
	if x.draft != nil || slices.ContainsFunc(older, func(p hotline.Party) bool { return x.docs.Directory(p) == nil }) {
		text += " Whatever their screen says, they then send their folder " + PublicDir + " to you. That program signs " +
			"a first directory only when the convention is complete, so they may need their root key once more."
	}
	return append(steps, Step{Text: text})
}

// stepsToImport says how a complete amendment reaches the running nodes.
func (x *exchange) stepsToImport(s stage) []Step {
	documents, v := x.documentsOfRound(""), x.docs.Convention()
	if documents == nil || v.Version == 1 {
		return nil
	}
	arguments := "documents import"
	for _, raw := range documents {
		arguments += " " + documentName(raw)
	}
	command := x.hotline(arguments)
	text := "Carry these files from " + x.pathInFolder(PublicDir) + " to a technician's desk, and import them. " +
		"The nodes pass them on to all parties:"
	othersImport := s != stageConvention || x.isNewMember(x.party) || !x.ourDirectory().KeepsLog()
	if othersImport {
		command = "hotline " + arguments // they do not know our name for the convention
		text = "One of the earlier parties with nodes, usually the drafter, must import it. Ask whether its technician has run:"
	}
	begins := fmt.Sprintf("Version %d is valid", v.Version)
	if x.isNewMember(x.party) {
		begins = fmt.Sprintf("By version %d, %s takes part", v.Version, x.party)
	}
	steps := []Step{{Text: begins + " from " + formatTime(v.ValidFrom) + ". " + text, Command: command}}
	for _, m := range v.Parties {
		getsLists := v.Suite >= hotline.Suite2 && v.Carries(hotline.KindContacts, hotline.Actual, x.party, m.Party)
		if x.isNewMember(m.Party) && !x.isNewMember(x.party) && getsLists {
			steps = append(steps, Step{Text: "From that day on, a liaison sends the new party your numbers and networks:",
				Command: x.hotline("resend " + string(m.Party))})
		}
	}
	return steps
}

// pack writes the party's file in place of the one before.
func (x *exchange) pack(s stage) (path string, err error) {
	out := parcel.Outgoing{Sender: x.party, Roots: x.rootKeys(), Draft: x.draft, Documents: x.docs.Raw(),
		Pending: x.earlyDirectories()}
	data, err := out.ZIP()
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("%s-%s", x.party, s)
	if version := x.currentVersion(); version > 1 && s != stageKeys {
		name += fmt.Sprint("-", version)
	}
	if x.draft != nil && len(x.notes.GivenUp) > 0 { // people must tell it from the file of an earlier draft
		name += x.draft.Issued.Std().Format("-of-2006-01-02-150405")
	}
	dir := x.pathInFolder(sendDir)
	path = filepath.Join(dir, name+".zip")
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, data) {
		return path, nil
	}
	earlier, _ := fs.Glob(os.DirFS(dir), string(x.party)+"-*.zip") // the pattern is valid
	for _, name := range earlier {
		err = cmp.Or(err, os.Remove(filepath.Join(dir, name)))
	}
	if err := cmp.Or(err, os.MkdirAll(dir, 0o755)); err != nil {
		return "", err
	}
	x.packed = true
	return path, ceremony.ReplaceDraft(path, data)
}
