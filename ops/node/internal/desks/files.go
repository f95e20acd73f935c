package desks

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/store"
)

// sendPiece answers a reader that may not have a file as if no node held it, so that the reader
// cannot test which files exist.
func (d *Dispatcher) sendPiece(ctx context.Context, who *desk.Officer, r *desk.PieceRequest, send sendFunc) error {
	if who.Ceiling() == 0 {
		return d.Files.SendPiece(ctx, r, send)
	}
	if err := d.Files.CatchUp(ctx); err != nil {
		return err
	}
	allowed, err := d.readerMayHave(who, r.Name)
	if err != nil {
		return err
	}
	if !allowed {
		return send(&desk.Reply{Piece: new(desk.PieceView)})
	}
	return d.Files.SendPiece(ctx, r, send)
}

// listFiles leaves out the files that a reader may not have.
func (d *Dispatcher) listFiles(ctx context.Context, who *desk.Officer, r *desk.FilesRequest, send sendFunc) error {
	if who.Ceiling() == 0 {
		return d.Files.SendFileList(ctx, r, send)
	}
	if err := d.Files.CatchUp(ctx); err != nil {
		return err
	}
	return d.Files.SendFileList(ctx, r, func(reply *desk.Reply) error {
		allowed, err := d.readerMayHave(who, reply.File.Sealed)
		if !allowed || reply.File.Draft {
			return err
		}
		return send(reply)
	})
}

// readerMayHave reports whether a logged statement names a file, and each such statement is within
// the reader's ceiling, as is the label that it gives the file (SPEC §12.2 rule 4). So whoever
// knows the hash of a file cannot widen its label by naming it again.
func (d *Dispatcher) readerMayHave(who *desk.Officer, file hotline.ID) (bool, error) {
	entries, label := d.Files.Mentions(file)
	if len(entries) == 0 || label < who.Ceiling() {
		return false, nil
	}
	for _, i := range entries {
		st, _, _, err := d.Store.Statement(i)
		if err != nil {
			return false, err
		}
		if visible, err := maySee(&store.Cursor{Store: d.Store}, who, st); !visible {
			return false, err
		}
	}
	return true, nil
}
