package archive

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// A party without a log keeps sealed attachments next to its statements (SPEC §9.9). Couriers carry
// them together with the envelopes.

// fileDir is the archive's subdirectory for sealed files.
const fileDir = "files"

// storeFilePiece stores a piece of a sealed file.
func (a *archive) storeFilePiece(r *desk.KeepRequest) (*desk.Reply, error) {
	held, err := a.files.Add(r.Name, r.Size, r.From, r.Piece)
	return &desk.Reply{Keep: &desk.KeepView{Held: held}}, err
}

// readFilePiece returns the next bytes of a sealed file.
func (a *archive) readFilePiece(r *desk.PieceRequest) (*desk.Reply, error) {
	piece, err := a.files.Piece(r.Name, r.From, hotline.DeskPiece)
	return &desk.Reply{Piece: &desk.PieceView{Bytes: piece}}, err
}

// listFiles sends the files that the statements here name, newest first.
func (a *archive) listFiles(send func(*desk.Reply) error) error {
	for _, x := range slices.Backward(a.list) {
		if x.st.Header.Kind != hotline.KindEvidence {
			continue
		}
		raw, blind, err := a.decryptBody(x.st)
		if err != nil {
			continue
		}
		body, err := view.OpenBody(x.st, raw, blind)
		if e, ok := body.(*hotline.Evidence); err == nil && ok && e.File != nil && e.File.Sealed != nil {
			held, whole := a.files.Held(e.File.Sealed.Hash)
			v := &desk.FileView{Statement: x.st.ID, From: x.st.Header.From, Since: x.At, Name: e.File.Name,
				Size: e.File.Size, TLP: e.File.TLP,
				Sealed: e.File.Sealed.Hash, Total: e.File.Sealed.Size, Held: held, Whole: whole}
			if err := send(&desk.Reply{File: v}); err != nil {
				return err
			}
		}
	}
	return nil
}
