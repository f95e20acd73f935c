package desks

import (
	"context"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/witness"
)

// Exporter handles requests for signed copies of the log: exports, backups and inclusion proofs.
type Exporter struct {
	Store *store.Store
	Heads *witness.HeadCache
	Keys  *keyring.Keyring
	Docs  *keyring.Documents
	// CanSign fails if this node may not sign, or lacks part of its log.
	CanSign    func() error
	Checkpoint func() (tlog.Checkpoint, []byte, error) // signs a checkpoint of the whole log
	// CheckRoot verifies that the log's files on disk have this root hash at this size.
	CheckRoot func(size uint64, root tlog.Hash) error
	Forks     func() ([][]byte, error) // the proofs of forks that this node has saved
}

// export streams the log up to the size that this node can sign now.
func (ex *Exporter) export(ctx context.Context, r *desk.ExportRequest, send sendFunc) error {
	c, note, err := ex.Checkpoint()
	if err != nil {
		return err
	}
	err = ex.sendEntries(min(r.From, c.Size), c.Size, func(from uint64, list [][]byte) error {
		return send(&desk.Reply{Export: &desk.ExportChunk{From: from, Entries: list, Size: c.Size}})
	})
	if err != nil {
		return err
	}
	return send(&desk.Reply{Export: &desk.ExportChunk{From: c.Size, Size: c.Size, Checkpoint: note,
		Cosigned: ex.Heads.FetchForExport(ctx, c.Size)}})
}

// sendEntries sends a range of log entries in batches that each fit one message. send gets the
// index of the batch's first entry. The last batch may be empty.
func (ex *Exporter) sendEntries(from, to uint64, send func(from uint64, list [][]byte) error) error {
	var list [][]byte
	size := 0
	for raw, err := range ex.Store.Entries(from, to) {
		if err != nil {
			return err
		}
		list = append(list, raw)
		if size += len(raw) + 8; size < hotline.ExportChunk && len(list) < hotline.MaxArrayItems {
			continue
		}
		if err := send(from, list); err != nil {
			return err
		}
		from, list, size = from+uint64(len(list)), nil, 0
	}
	return send(from, list)
}

// sendInclusionProof sends a proof that a statement is in our log, or only the entry if no cosigned
// checkpoint covers it yet. Verifying the proof needs only the public documents (SPEC §7.9).
func (ex *Exporter) sendInclusionProof(ctx context.Context, r *desk.ProofRequest, send sendFunc) error {
	if r.Outside && !ex.Heads.UsesOutside() {
		return hotline.Refuse(hotline.CodeNeed, "the settings of the node that answers name no outside witness")
	}
	i, err := store.FindByIDPrefix(ex.Store, r.ID)
	if err != nil {
		return err
	}
	raw, err := ex.Store.Entry(i)
	if err != nil {
		return err
	}
	v := &desk.ProofView{Index: i, Entry: raw}
	h, outsideKeys := ex.headForProof(ctx, r, i)
	if h == nil || h.Checkpoint.Size <= i {
		if h != nil {
			v.Cosigned = h.Checkpoint.Size
		}
		return send(&desk.Reply{Proof: v})
	}
	c := h.Checkpoint
	p := &tlog.Proof{Index: i, Checkpoint: h.Note}
	if p.Path, err = ex.Store.Inclusion(i, c.Size); err != nil {
		return err
	}
	if err := tlog.VerifyInclusion(c.Size, i, tlog.LeafHash(raw), p.Path, c.Root); err != nil {
		return err
	}
	v.Cosigned, v.Proof, v.OutsideKeys = c.Size, p.Encode(), outsideKeys
	return send(&desk.Reply{Proof: v})
}

// headForProof returns the cosigned checkpoint that r asks for, or nil. It may not cover the entry.
func (ex *Exporter) headForProof(ctx context.Context, r *desk.ProofRequest,
	index uint64) (h *witness.Head, outsideKeys []string) {
	if !r.Outside {
		return ex.Heads.Newest(), nil
	}
	outside := ex.Heads.FetchOutside(ctx, index+1, ex.Store.Size())
	if outside == nil {
		return nil, nil
	}
	return &outside.Head, outside.Keys
}

func (ex *Exporter) sendForkProofs(send sendFunc) error {
	proofs, err := ex.Forks()
	if err != nil {
		return err
	}
	for _, rest := range proofs {
		for len(rest) > 0 {
			n := min(len(rest), hotline.ExportChunk)
			if err := send(&desk.Reply{Fork: &desk.ForkPiece{Bytes: rest[:n], Last: n == len(rest)}}); err != nil {
				return err
			}
			rest = rest[n:]
		}
	}
	return nil
}
