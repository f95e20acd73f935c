package officer

import (
	"context"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
)

// LogVerifier checks what a node says about our party's log against the officer's documents. It
// trusts the node in nothing: every failed check wraps desk.ErrAnswer.
type LogVerifier struct {
	Directory   *hotline.SignedDirectory   // our party's directory, which names the log key
	Convention  *hotline.SignedConvention  // tells which witnesses are observers
	Directories []*hotline.SignedDirectory // the directories that name the witnesses' keys
}

// VerifiedLog is a verified checkpoint of our log, and the witnesses of that log.
type VerifiedLog struct {
	Checkpoint tlog.Checkpoint
	Note       []byte // the checkpoint as the log key signed it
	Cosigned   []byte // the newest cosigned checkpoint, or nil
	Witnesses  []hotline.Cosigned
	View       *desk.CosignedView // the witnesses, for display; nil without a cosigned checkpoint
}

// VerifyProof checks that the entry in p holds the statement whose id begins with the given digits,
// and that the inclusion proof leads from the entry to a checkpoint of our log.
func (v LogVerifier) VerifyProof(id string, p *desk.ProofView) (*VerifiedLog, error) {
	_, st, err := hotline.StatementIn(p.Entry)
	if err != nil {
		return nil, fault.BadAnswer("%w", err)
	}
	proof, err := tlog.ParseProof(p.Proof)
	if err != nil {
		return nil, fault.BadAnswer("%w", err)
	}
	if !history.HasID(st, id) || proof.Index != p.Index {
		return nil, fault.BadAnswer("it is of %s at entry %d", st.ID, proof.Index)
	}
	log := &VerifiedLog{Note: proof.Checkpoint, Cosigned: proof.Checkpoint}
	if log.Checkpoint, err = proof.Verify(tlog.LeafHash(p.Entry), v.checkpointOrigin(), v.Directory.Log); err == nil {
		err = v.addWitnesses(log, log.Checkpoint)
	}
	if err != nil {
		return nil, fault.BadAnswer("%w", err)
	}
	return log, nil
}

// Fetch appends the entries that tiles lacks. It checks that our log key signed the resulting tree,
// and that the cosigned checkpoint, if any, belongs to the same history.
func (v LogVerifier) Fetch(ctx context.Context, node *desk.Client, tiles *tlog.ArchiveWriter) (*VerifiedLog, error) {
	log, err := downloadUnverifiedLog(ctx, node, tiles)
	if err != nil {
		return nil, err
	}
	c, err := tlog.ParseCheckpoint(log.Note, v.checkpointOrigin(), v.Directory.Log)
	if err != nil {
		return nil, fault.BadAnswer("%w", err)
	}
	if c.Size != tiles.Size() || c.Root != tiles.Root() {
		return nil, fault.BadAnswer("%d entries are not the tree of size %d that the log key signed", tiles.Size(), c.Size)
	}
	if log.Checkpoint = c; log.Cosigned == nil {
		return log, nil
	}
	if c, err = tlog.ParseCheckpoint(log.Cosigned, v.checkpointOrigin(), v.Directory.Log); err == nil {
		if root, err := tiles.RootAt(c.Size); err != nil || root != c.Root {
			return nil, fault.BadAnswer("the cosigned checkpoint of size %d is of another history", c.Size)
		}
		err = v.addWitnesses(log, c)
	}
	if err != nil {
		return nil, fault.BadAnswer("cosigned checkpoint: %w", err)
	}
	return log, nil
}

// downloadUnverifiedLog streams the missing entries into tiles. It sets only Note and Cosigned,
// unverified.
func downloadUnverifiedLog(ctx context.Context, node *desk.Client, tiles *tlog.ArchiveWriter) (notYetVerified *VerifiedLog, _ error) {
	log := new(VerifiedLog)
	err := node.Stream(ctx, &desk.Request{Export: &desk.ExportRequest{From: tiles.Size()}}, func(r *desk.Reply) error {
		e := r.Export
		if e != nil && (len(e.Checkpoint) > 0 || e.Size < tiles.Size()) {
			if err := tiles.CheckExtendsReusedArchive(e.Size); err != nil {
				return err
			}
		}
		if e == nil || log.Note != nil || e.From != tiles.Size() || e.From+uint64(len(e.Entries)) > e.Size {
			return fault.BadAnswer("entries out of order")
		}
		if len(e.Checkpoint) > 0 {
			log.Note, log.Cosigned = e.Checkpoint, e.Cosigned
		}
		return tiles.Append(e.Entries...)
	})
	if err == nil && log.Note == nil {
		err = fault.BadAnswer("the export ends without a checkpoint")
	}
	return log, err
}

// addWitnesses verifies the cosignatures on log.Cosigned, whose content is c.
func (v LogVerifier) addWitnesses(log *VerifiedLog, c tlog.Checkpoint) (err error) {
	log.Witnesses, _, err = hotline.CosignedBy(log.Cosigned, c, v.Directories)
	log.View = &desk.CosignedView{Size: c.Size}
	for _, w := range log.Witnesses {
		log.View.By = append(log.View.By, desk.WitnessView{Party: w.Party, At: hotline.Time(w.Seconds * 1000),
			Observer: v.Convention.Observes(w.Party)})
	}
	return err
}

func (v LogVerifier) checkpointOrigin() string {
	return tlog.Origin(string(v.Directory.Party), v.Directory.Generation)
}
