package filestore

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	_ "example.org/hotline/testnet/quick"
)

// Promise: a file moves on a line so narrow that one piece takes longer than a time slice, and the
// author's other files still get their turn after each piece.
func TestSlowPieceIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const piece = 4000
		store := New(Config{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler), Now: func() hotline.Time { return 1 }})
		file := fileRef{by: "XA", file: hotline.File{Sealed: &hotline.SealedFile{Hash: hotline.ID{1}, Size: 1 << 20}}}
		slow := func(ctx context.Context, _ uint64) []byte {
			if !timing.Sleep(ctx, 2*timeSlice) {
				return nil
			}
			return make([]byte, piece)
		}
		store.downloadSmallestFirst(t.Context(), []fileRef{file}, func(*fileRef) []pieceSource { return []pieceSource{slow} })
		if held, _ := store.folder.Held(file.fileHash()); held != piece {
			t.Errorf("%d bytes are held after one turn, want %d", held, piece)
		}
	})
}
