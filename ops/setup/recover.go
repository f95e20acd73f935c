package setup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/recovery"
)

// recoveryGap is how far a recovery advances the directory's number. Other parties may hold
// directories that were lost here, cannot say so, and never take a number twice.
const recoveryGap = 100

// recoveryJobs repair a lost log, or an old copy of the party's folder.
type recoveryJobs struct{ *editor }

// CloseLog signs the directory that closes a lost log and opens the next generation.
// recoveryRecordFile comes from hotlined recover. absent must name each party that has not said
// which head it holds.
func (c *Ceremony) CloseLog(recoveryRecordFile string, absent []hotline.Party) (*Changed, error) {
	j := &recoveryJobs{newEditor(c)}
	unlock, err := j.lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	r, err := recovery.Read(recoveryRecordFile)
	if err != nil {
		return nil, err
	}
	if err := j.catchUpWithRecovery(r, recoveryRecordFile); err != nil {
		return nil, err
	}
	changed, err := j.runDirectoryChange(job{name: "hotline recover sign",
		edit: func() error { return j.closeLostGeneration(r, absent) }})
	if err != nil {
		return nil, err
	}
	node := "NODE" // the record does not say which of several nodes wrote it
	if nodes := j.ourDirectory().Nodes; len(nodes) == 1 {
		node = nodes[0].Name
	}
	changed.Next = []Step{{Text: "Carry the folder " + j.pathInFolder(PublicDir) +
		" to the node on which the recovery began, and run there, with the same --config as before:",
		Command: j.hotlined("recover --config " + node + "/" + ConfigFile + " --documents " + PublicDir)}}
	changed.Next = append(changed.Next, j.stepsForMissingGroupKeys()...)
	changed.Next = append(changed.Next, j.stepsForDroppedDestructions()...)
	return changed, nil
}

// catchUpWithRecovery brings the folder up to date if the node knows a document that it lacks.
func (j *recoveryJobs) catchUpWithRecovery(r *recovery.Record, file string) error {
	if err := j.openPartyFolder(); err != nil {
		return err
	}
	if r.Party != j.party {
		return fault.Refuse(hotline.CodeDocument, "name the folder of that party with --dir",
			"the file is about %s, not %s", r.Party, j.party)
	}
	known := new(ceremony.Documents)
	err := known.Pin(j.docs.Convention().ID)
	for _, raw := range r.Documents {
		err = cmp.Or(err, known.Add(raw))
	}
	if err != nil {
		return fault.Refuse(hotline.CodeDocument, "carry the file here again", "a document in %s: %v", file, err)
	}
	newest := known.Directory(j.party)
	if newest == nil || len(known.Conventions) <= len(j.docs.Conventions) &&
		slices.ContainsFunc(j.docs.Of(j.party), func(d *hotline.SignedDirectory) bool { return bytes.Equal(d.Raw, newest.Raw) }) {
		return nil
	}
	_, err = j.followGroup(known, "This is an old copy of the party's folder. Shall "+PageFile+" follow "+file+"?")
	return err
}

func (j *recoveryJobs) closeLostGeneration(r *recovery.Record, confirmedAbsent []hotline.Party) error {
	last, err := j.largestVerifiedHead(r)
	if err != nil {
		return err
	}
	for _, m := range j.docs.Convention().Parties {
		// Add members that the record does not mention, because the node may have had an older
		// convention.
		if _, answered := r.Heads[m.Party]; !answered && m.Party != j.party && !slices.Contains(r.Absent, m.Party) {
			r.Absent = append(r.Absent, m.Party)
		}
	}
	held := j.ourDirectory()
	switch r.NextStage(&held.Directory) {
	case recovery.Opened:
		return errNoChange
	case recovery.Resumed:
		return fault.Refuse(hotline.CodeNotOwed, "run hotlined recover on the node again", "the log can go on")
	}
	j.People.Tell("    %s: %v.", j.party, r)
	if err := j.confirmAbsentParties(r.Absent, confirmedAbsent); err != nil {
		return err
	}
	j.warnOfUnaskedParties(r)
	j.directoryFile.Generation, j.directoryFile.Closed = r.Generation+1, fmt.Sprintf("%d:%x", last.Size, last.Root)
	j.directoryFile.Number = max(j.directoryFile.Number, held.Number+recoveryGap)
	j.dropUnfinishedDestructions()
	return j.confirmKeysThatWillWork(r)
}

// warnOfUnaskedParties names the parties that only a draft with our signature lists. Others may
// have completed that draft, and the lost nodes may have taken it up without this folder.
func (j *recoveryJobs) warnOfUnaskedParties(r *recovery.Record) {
	known := j.docs.Convention()
	d, err := loadDraft(j.pathInFolder(PublicDir, DraftFile)) // usually there is none
	if err != nil || d.Convention.Version <= known.Version || slices.Contains(d.WaitsFor(), string(j.party)) {
		return
	}
	for _, m := range d.Convention.Parties {
		if _, answered := r.Heads[m.Party]; !answered && known.Member(m.Party) == nil {
			j.People.Tell("    WARNING: %s has signed a draft that admits %s, and %[2]s was not asked. If it holds a larger "+
				"head, it will refuse the new generation.\n    If %[2]s has joined, answer no. Bring the folder documents "+
				"of a desk to the node, and run hotlined recover again with --documents documents.", j.party, m.Party)
		}
	}
}

// dropUnfinishedDestructions leaves out the orders to destroy a key that the nodes may have
// refused. A new log does not know what needs the key, so its nodes would destroy it at once.
func (j *recoveryJobs) dropUnfinishedDestructions() {
	for _, k := range j.unfinishedDestructions() {
		mark := hotline.DestructionMark(k.id).String()
		j.directoryFile.Prefixes = slices.DeleteFunc(j.directoryFile.Prefixes, func(p string) bool { return p == mark })
		j.People.Tell("    The order to destroy the sealing key %x was never finished, and is dropped.", k.id[:8])
	}
}

func (j *recoveryJobs) stepsForDroppedDestructions() (steps []Step) {
	for _, k := range j.retiredKeys() {
		destroys := func(d *hotline.SignedDirectory) bool { return d.Destroys(k.id) }
		if !destroys(j.ourDirectory()) && slices.ContainsFunc(j.docs.Of(j.party), destroys) {
			steps = append(steps, Step{Text: "An unfinished order to destroy a sealing key is dropped. When the " +
				"recovery is over and the old cases are settled, give it again:",
				Command: fmt.Sprintf("hotline key destroy %d --dir %s", k.first, strict.Shell(j.Dir))})
		}
	}
	return steps
}

// confirmKeysThatWillWork asks people about a job that neither the folder nor the node knows of.
// Nobody else can tell that it is missing.
func (j *recoveryJobs) confirmKeysThatWillWork(r *recovery.Record) error {
	held := j.ourDirectory()
	d, err := j.signer.draftDirectory(j.currentTime())
	if err != nil {
		return err
	}
	j.People.Tell("    The newest directory known here is %d, of %s. These keys will work:", held.Number,
		formatTime(held.Issued))
	for _, n := range d.Nodes {
		j.People.Tell("    node %s at %s", n.Name, n.Addr)
	}
	for _, o := range d.Officers {
		if o.Revoked != 0 && o.Revoked <= j.currentTime() || o.Until <= j.currentTime() {
			continue
		}
		note := ""
		if slices.Contains(r.Suspended, o.Name) {
			note = "; WAS SUSPENDED, and stays so unless this key is new"
		}
		j.People.Tell("    officer %s (%s%s)\n        %s", o.Name, strings.Join(hotline.Strings(o.Roles), ", "), note,
			fingerprintOnOneLine(o.Key))
	}
	j.People.Tell("    If hotline documents shows a later directory of %s at one of our desks or at another party, "+
		"answer no.\n    Bring the folder documents of that desk, and run first: hotline directory update documents", j.party)
	return j.requireConsent(fmt.Sprintf("Is directory %d the last that %s has signed, and may all these keys work?",
		held.Number, j.party))
}

// largestVerifiedHead verifies the log heads in a recovery record, and returns the largest. The
// record is not trusted, because it came from a networked machine.
func (j *recoveryJobs) largestVerifiedHead(r *recovery.Record) (*recovery.Head, error) {
	held := j.ourDirectory()
	switch {
	case r.Generation != held.Generation && r.Generation+1 != held.Generation:
		return nil, fault.Refuse(hotline.CodeOldNumber,
			"use the newest file of hotlined recover, and the newest folder of the party",
			"the file is about generation %d, but directory %d has generation %d", r.Generation,
			held.Number, held.Generation)
	case r.LargestHead() == nil:
		return nil, fault.Refuse(hotline.CodeNeed, "run hotlined recover on the node again",
			"no head of generation %d is proven, so there is none to close it at", r.Generation)
	}
	var log []keys.Public
	for _, d := range j.docs.Of(j.party) {
		log = append(log, d.Log)
	}
	log = slices.Compact(log)
	for _, h := range r.SignedHeads() {
		if err := h.Verify(j.party, j.docs.Convention().ID, log); err != nil {
			return nil, fault.Refuse(hotline.CodeBadSignature,
				"use the newest folder, or run hotline directory update with the folder documents of the node; "+
					"if no key was rotated, carry the file here again",
				"no log key in this folder has signed the head of %d entries: the keys of %s may have been rotated "+
					"after its directory %d", h.Size, j.party, held.Number)
		}
	}
	return r.LargestHead(), nil
}

// confirmAbsentParties requires the user to name each party that has not answered, so that --yes
// alone cannot skip one.
func (j *recoveryJobs) confirmAbsentParties(absent, confirmed []hotline.Party) error {
	for _, p := range confirmed {
		if !slices.Contains(absent, p) {
			return fault.Refuse(hotline.CodeNotFound, "leave out this --absent",
				"%q is not a party whose answer is missing", p)
		}
	}
	for _, p := range absent {
		if !slices.Contains(confirmed, p) {
			return fault.Refuse(hotline.CodeNeed,
				fmt.Sprintf("run hotlined recover again when it is back, or confirm its absence with --absent %s", p),
				"%s has not said which head of the log it holds", p)
		}
		j.People.Tell("    WARNING: if %s holds a larger head, it will refuse the new generation, and audits will show it.", p)
	}
	return nil
}

// moveRecoveredData moves a data directory that was recovered in a node's folder to the service's
// location. The service would otherwise start with an empty log.
func moveRecoveredData(from, to string) error {
	if from = filepath.Clean(from); from == to || !recovery.IsRecoveredOrRestored(from) {
		return nil
	}
	if list, _ := os.ReadDir(to); len(list) > 0 {
		return fmt.Errorf("%s was recovered, but the service has data in %s: move away the one that must not run",
			from, to)
	}
	next := to + ".next" // source and destination may be on different file systems
	if err := os.RemoveAll(next); err != nil {
		return err
	}
	defer os.RemoveAll(next) // after a failure; the whole data is still in from
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	err := filepath.WalkDir(from, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(next, strings.TrimPrefix(path, from))
		if e.IsDir() {
			return os.Mkdir(target, 0o700)
		}
		return copyDurably(path, target)
	})
	if err != nil {
		return err
	}
	if err := os.Remove(to); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := errors.Join(os.Rename(next, to), keys.SyncDir(filepath.Dir(to))); err != nil {
		return err
	}
	return os.RemoveAll(from)
}

func copyDurably(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	return keys.ReplaceStream(to, 0o600, func(out io.Writer) error {
		_, err := io.Copy(out, in)
		return err
	})
}
