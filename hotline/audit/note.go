package audit

import (
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// checkWitnesses verifies the cosigned checkpoint of the export, and sets the witnesses of the log
// (SPEC §7.8). Any log key of the party counts: the key may have changed since.
func (j *judged) checkWitnesses() error {
	x := j.x
	if x.cosigned == nil {
		return j.tellWitnesses()
	}
	var c tlog.Checkpoint
	var err error
	for _, d := range slices.Backward(j.chain.directories[x.head.Party]) {
		if c, err = tlog.ParseCheckpoint(x.cosigned, x.claimed.Origin, d.Log); err == nil {
			break
		}
	}
	if err != nil {
		return unusable(x.dir, FileCosigned, "%v", err)
	}
	if c.Size == 0 || c.Size > j.tree.Size {
		return unusable(x.dir, FileCosigned, "is of size %d, the export of %d", c.Size, j.tree.Size)
	}
	k, err := j.marks.at(c.Size - 1)
	if err != nil {
		return err
	}
	if k.root != c.Root {
		return unusable(x.dir, FileCosigned,
			"the first %d entries do not lead to its root: its log key has signed two histories", c.Size)
	}
	directories := j.directories()
	both, others, err := hotline.CosignedBy(x.cosigned, c, directories)
	if err != nil {
		return unusable(x.dir, FileCosigned, "%v", err)
	}
	// the time counts even with one of the witness's two keys
	found, _, err := tlog.VerifyCosignatures(x.cosigned, c, cosigners(directories))
	if err != nil {
		return unusable(x.dir, FileCosigned, "%v", err)
	}
	if others > 0 {
		j.note(unjudgedSignatures,
			"%d further signatures on the cosigned checkpoint of %s were not judged: no directory in the log holds their keys",
			others, x.head.Party)
	}
	j.log.Cosigned = c.Size
	j.countWitnesses(both)
	j.cosignatures = j.chain.cosignatures(found)
	return j.tellWitnesses()
}

// directories returns the directories of the other parties in the log, the newest of each first: a
// witness may have new keys since it cosigned.
func (j *judged) directories() (list []*hotline.SignedDirectory) {
	for p, directories := range j.chain.directories {
		if p != j.x.head.Party {
			directories = slices.Clone(directories)
			slices.Reverse(directories)
			list = append(list, directories...)
		}
	}
	return list
}

// countWitnesses adds the witnesses of the log. A party counts once, and only if both keys of one
// of its directories have signed.
func (j *judged) countWitnesses(list []hotline.Cosigned) {
	for _, c := range list {
		j.log.Witnesses = append(j.log.Witnesses, Witness{Party: c.Party, Seconds: c.Seconds,
			Independent: len(j.parties()) > 2 && c.Party != j.x.head.With && !j.concerned[c.Party],
			Observer:    j.observes(c.Party)})
	}
}

// cosigners returns the witness keys in directories, each once.
func cosigners(directories []*hotline.SignedDirectory) (list []tlog.Cosigner) {
	for _, d := range directories {
		for _, w := range d.Cosigners() {
			if !slices.Contains(list, w) {
				list = append(list, w)
			}
		}
	}
	return list
}

// parties returns the members of the newest convention in the log.
func (j *judged) parties() []hotline.Member {
	if list := j.chain.conventions; len(list) > 0 {
		return list[len(list)-1].Parties
	}
	return nil
}

// observes reports whether a party is an observer by the newest convention in the log. An observer
// is independent of every pair (SPEC §7.8).
func (j *judged) observes(p hotline.Party) bool {
	return slices.ContainsFunc(j.parties(), func(m hotline.Member) bool {
		return m.Party == p && !m.Type().May(hotline.ActSpeak)
	})
}

// tellWitnesses notes the limits of the evidence about witnesses.
func (j *judged) tellWitnesses() error {
	independent := slices.ContainsFunc(j.log.Witnesses, func(w Witness) bool { return w.Independent })
	switch {
	case len(j.parties()) == 2:
		j.note(unwitnessed, "that the log of %s was not rewritten as a whole: in a convention of two parties no independent witness exists",
			j.x.head.Party)
	case !independent:
		j.note(unwitnessed, "that the log of %s was not rewritten as a whole: no independent witness has cosigned it",
			j.x.head.Party)
	case j.log.Cosigned < j.log.Size:
		j.note(newestUnwitnessed, "%d entries at the end of the log of %s are not cosigned yet",
			j.log.Size-j.log.Cosigned, j.x.head.Party)
	}
	return nil
}

// keepWitnessed keeps the proofs of other logs in a witnessed entry.
func (j *judged) keepWitnessed(it *item, w *hotline.Witnessed) error {
	for i := range w.Heads {
		generation, c, err := w.Heads[i].Head()
		if err != nil {
			return err
		}
		p := proof{Kind: witnessProof, Own: it.index, OwnTime: it.entry.Time, OwnUnproven: j.unproven(it),
			Party: w.Heads[i].Party, Generation: generation, Index: c.Size - 1, Root: c.Root}
		if err := j.proofs.add(&p); err != nil {
			return err
		}
	}
	return nil
}

// verifyWitnessed checks that each checkpoint is signed with a log key of its party.
func (c *chain) verifyWitnessed(w *hotline.Witnessed) error {
	for i := range w.Heads {
		h := &w.Heads[i]
		generation, _, err := h.Head()
		if err != nil {
			return err
		}
		err = hotline.Refuse(hotline.CodeNeed, "no directory of %s stands in the log", h.Party)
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

// headWords returns the checkpoints of a witnessed entry for people.
func headWords(w *hotline.Witnessed) string {
	var list []string
	for i := range w.Heads {
		if _, c, err := w.Heads[i].Head(); err == nil {
			list = append(list, fmt.Sprintf("%s (%d entries)", w.Heads[i].Party, c.Size))
		}
	}
	return strings.Join(list, ", ")
}

// words returns the witnesses of a log for people.
func (l *Log) words() string {
	if len(l.Witnesses) == 0 {
		return "no witness"
	}
	var list []string
	for _, w := range l.Witnesses {
		text := fmt.Sprintf("%s at %s", w.Party, stamp(hotline.Time(w.Seconds*1000)))
		switch {
		case w.Observer:
			text += " (observer)"
		case !w.Independent:
			text += " (not independent)"
		}
		list = append(list, text)
	}
	return fmt.Sprintf("the first %d entries cosigned by %s", l.Cosigned, strings.Join(list, ", "))
}
