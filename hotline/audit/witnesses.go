package audit

import (
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// verifyCosignedCheckpoint verifies the cosigned checkpoint of the export, and sets the witnesses
// of the log (CORE §7.8). Any log key of the party counts: the key may have changed since.
func (j *logAudit) verifyCosignedCheckpoint() error {
	x := j.export
	if x.Cosigned == nil {
		return nil
	}
	var c tlog.Checkpoint
	var err error
	for _, d := range slices.Backward(j.docs.directories[x.Head.Party]) {
		if c, err = tlog.ParseCheckpoint(x.Cosigned, x.Claimed.Origin, d.Log); err == nil {
			break
		}
	}
	if err != nil {
		return export.UnusableErrorf(x.Path, export.FileCosigned, "%v", err)
	}
	if c.Size == 0 || c.Size > j.tree.Size {
		return export.UnusableErrorf(x.Path, export.FileCosigned, "is of size %d, the export of %d", c.Size, j.tree.Size)
	}
	k, err := j.leaves.At(c.Size - 1)
	if err != nil {
		return err
	}
	if k.root != c.Root {
		return export.UnusableErrorf(x.Path, export.FileCosigned,
			"the first %d entries do not lead to its root: its log key has signed two histories", c.Size)
	}
	directories := j.peerDirectories()
	both, others, err := hotline.CosignedBy(x.Cosigned, c, directories)
	if err != nil {
		return export.UnusableErrorf(x.Path, export.FileCosigned, "%v", err)
	}
	// A cosignature gives a time bound even if only one of the witness's two keys signed.
	found, _, err := tlog.VerifyCosignatures(x.Cosigned, c, uniqueWitnessKeys(directories))
	if err != nil {
		return export.UnusableErrorf(x.Path, export.FileCosigned, "%v", err)
	}
	outside, err := j.addOutsideWitnesses(c)
	if err != nil {
		return export.UnusableErrorf(x.Path, export.FileCosigned, "%v", err)
	}
	if others -= outside; others > 0 {
		j.hasUnknownCosigner = true
		j.addCaveat(unjudgedSignatures,
			"%d further signatures on the cosigned checkpoint of %s were not judged: no directory in the log holds their keys; "+
				"give the key of an outside witness with --witness",
			others, x.Head.Party)
	}
	j.log.Cosigned = c.Size
	j.addWitnesses(both)
	j.cosignatures = j.docs.witnessPartiesAndTimes(found)
	return nil
}

// peerDirectories returns the directories of the other parties in the log, the newest of each
// first: a witness may have new keys since it cosigned.
func (j *logAudit) peerDirectories() (list []*hotline.SignedDirectory) {
	for p, directories := range j.docs.directories {
		if p != j.Party {
			directories = slices.Clone(directories)
			slices.Reverse(directories)
			list = append(list, directories...)
		}
	}
	return list
}

// addWitnesses adds the witnesses of the log. A party counts once, and only if both keys of one
// of its directories have signed.
func (j *logAudit) addWitnesses(list []hotline.Cosigned) {
	convention := j.docs.newestConvention()
	for _, c := range list {
		j.log.Witnesses = append(j.log.Witnesses, Witness{Party: c.Party, Seconds: c.Seconds,
			Independent: len(convention.Parties) > 2 && c.Party != j.export.Head.With && !j.concerned[c.Party],
			Observer:    convention.Observes(c.Party)})
	}
}

// uniqueWitnessKeys returns the witness keys in directories, each once.
func uniqueWitnessKeys(directories []*hotline.SignedDirectory) (list []tlog.Cosigner) {
	for _, d := range directories {
		for _, w := range d.Cosigners() {
			if !slices.Contains(list, w) {
				list = append(list, w)
			}
		}
	}
	return list
}

// newestConvention returns the newest convention in the log. There is one once the checkpoint has
// been verified.
func (c *documents) newestConvention() *hotline.SignedConvention {
	return c.conventions[len(c.conventions)-1]
}

// addUnwitnessedCaveats records which part of the log no independent witness has cosigned.
func (j *logAudit) addUnwitnessedCaveats() {
	independent := len(j.log.Outside) > 0 ||
		slices.ContainsFunc(j.log.Witnesses, func(w Witness) bool { return w.Independent })
	claim := fmt.Sprintf("that the log of %s was not rewritten as a whole: ", j.Party)
	noWitness := claim + "no independent witness has cosigned it"
	if len(j.docs.newestConvention().Parties) == 2 {
		noWitness = claim + "in a convention of two parties no independent witness exists"
	}
	switch {
	case !independent && j.hasUnknownCosigner:
		text := claim + "it has a cosignature by an unknown key; if that is an outside witness's, give the key with --witness"
		j.addCaveat(unknownWitness, "%s", text)
		j.report.dossierNotes[text] = noWitness
	case !independent:
		j.addCaveat(unwitnessed, "%s", noWitness)
	case j.log.Cosigned < j.log.Size:
		j.addCaveat(newestUnwitnessed, "%d entries at the end of the log of %s are not cosigned yet",
			j.log.Size-j.log.Cosigned, j.Party)
	}
}

// collectWitnessedHeads records as proofs the checkpoints of other logs that an entry lists as
// cosigned.
func (j *logAudit) collectWitnessedHeads(it *decodedLeaf, w *hotline.Witnessed) error {
	for i := range w.Heads {
		generation, c, err := w.Heads[i].Head()
		if err != nil {
			return err
		}
		p := proof{Kind: witnessProof, Own: it.Index, OwnTime: it.entry.Time, OwnUnproven: j.isTimeUnproven(it),
			Party: w.Heads[i].Party, Generation: generation, Index: c.Size - 1, Root: c.Root}
		if err := j.proofs.Add(&p); err != nil {
			return err
		}
	}
	return nil
}

// verifyWitnessedCheckpoints checks that each checkpoint is signed with a log key of its party.
func (c *documents) verifyWitnessedCheckpoints(w *hotline.Witnessed) error {
	for i := range w.Heads {
		h := &w.Heads[i]
		generation, _, err := h.Head()
		if err != nil {
			return err
		}
		err = hotline.Refuse(hotline.CodeNeed, "no directory of %s is in the log", h.Party)
		for _, d := range c.directories[h.Party] {
			if _, err = tlog.ParseCheckpoint(h.Checkpoint, tlog.Origin(string(h.Party), generation),
				d.Log); err == nil {
				break
			}
		}
		if err != nil && hotline.CodeOf(err) != hotline.CodeNeed {
			err = hotline.Refuse(hotline.CodeBadSignature, "checkpoint of %s: %v", h.Party, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// describeHeads lists the party and size of each cosigned checkpoint in an entry, for display.
func describeHeads(w *hotline.Witnessed) string {
	var list []string
	for i := range w.Heads {
		if _, c, err := w.Heads[i].Head(); err == nil {
			list = append(list, fmt.Sprintf("%s (%d entries)", w.Heads[i].Party, c.Size))
		}
	}
	return strings.Join(list, ", ")
}
