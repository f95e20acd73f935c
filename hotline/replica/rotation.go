package replica

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// raft-wal changes segments in two steps. It seals the last one by appending an index, and then
// records the seal and the next segment in its metadata. It does not finish a change that a stop
// has interrupted, and then refuses every write. This file finishes it before raft-wal looks.

// openWAL opens the log in dir, whatever the moment at which it was stopped.
func openWAL(dir string, files types.VFS, meta types.MetaStore, segmentSize int, log hclog.Logger) (diskLog, error) {
	filer := segment.NewFiler(dir, files)
	w, err := wal.Open(dir, wal.WithLogger(log), wal.WithSegmentFiler(filer), wal.WithSegmentSize(segmentSize),
		wal.WithMetaStore(rotationFinisher{meta, files, filer, log}))
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	return w, nil
}

// rotationFinisher is metadata whose last segment takes writes.
type rotationFinisher struct {
	types.MetaStore
	files types.VFS
	filer *segment.Filer
	log   hclog.Logger
}

// Load returns the list of segments, after it has finished an interrupted change.
func (r rotationFinisher) Load(dir string) (types.PersistentState, error) {
	state, err := r.MetaStore.Load(dir)
	if err != nil || len(state.Segments) == 0 {
		return state, err
	}
	last := &state.Segments[len(state.Segments)-1]
	if !last.SealTime.IsZero() {
		return state, nil
	}
	sealed, err := r.settleSeal(dir, *last)
	if err != nil || sealed == nil {
		return state, err
	}
	r.log.Warn("finishing a change of segment that was interrupted", "segment", segment.FileName(*last))
	*last = *sealed
	// raft-wal creates the file of a last segment that has none.
	state.Segments = append(state.Segments, types.SegmentInfo{ID: state.NextSegmentID, BaseIndex: sealed.MaxIndex + 1,
		MinIndex: sealed.MaxIndex + 1, Codec: sealed.Codec, SizeLimit: sealed.SizeLimit, CreateTime: time.Now()})
	state.NextSegmentID++
	return state, r.CommitState(state)
}

// frameHeaderSize is the length of the header before a segment's index. Zeros there end the segment.
const frameHeaderSize = 8

// settleSeal returns the metadata of a segment that has a whole index, and nil for one that takes
// writes. It erases an index of which only a part was written, because raft-wal takes even that for
// a seal.
func (r rotationFinisher) settleSeal(dir string, info types.SegmentInfo) (*types.SegmentInfo, error) {
	for {
		sealed, whole, err := r.readSeal(info)
		if err != nil || sealed == nil {
			return nil, err
		}
		f, err := r.files.OpenWriter(dir, segment.FileName(info))
		if err != nil {
			return nil, err
		}
		if !whole {
			_, err = f.WriteAt(make([]byte, frameHeaderSize), int64(sealed.IndexStart)-frameHeaderSize)
		}
		// A process that was killed may have left a whole index in the page cache only.
		if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
			return nil, fmt.Errorf("finishing segment %s: %w", segment.FileName(info), err)
		}
		if whole {
			return sealed, nil
		}
	}
}

// readSeal returns the metadata that a segment would have as a sealed one, or nil if it has no
// index. whole reports whether the index leads to every entry.
func (r rotationFinisher) readSeal(info types.SegmentInfo) (_ *types.SegmentInfo, whole bool, _ error) {
	scanned, err := r.filer.RecoverTail(info)
	if errors.Is(err, os.ErrNotExist) {
		return nil, false, nil
	} else if err != nil {
		return nil, false, err
	}
	defer scanned.Close()
	isSealed, indexStart, err := scanned.Sealed()
	if err != nil || !isSealed {
		return nil, false, err
	}
	info.SealTime, info.IndexStart, info.MaxIndex = time.Now(), indexStart, scanned.LastIndex()
	if info.MaxIndex < info.MinIndex {
		return &info, false, nil // the segment's first write was to fill it, and was torn
	}
	indexed, err := r.filer.Open(info)
	if err != nil {
		return nil, false, err
	}
	defer indexed.Close()
	for i := info.MinIndex; i <= info.MaxIndex; i++ {
		want, err := scanned.GetLog(i)
		if err != nil {
			return nil, false, err
		}
		got, err := indexed.GetLog(i)
		if _, unread := errors.AsType[*os.PathError](err); unread {
			return nil, false, err // a failing disk is no reason to erase anything
		} else if err != nil || !bytes.Equal(got.Bs, want.Bs) {
			return &info, false, nil
		}
		if err := errors.Join(got.Close(), want.Close()); err != nil {
			return nil, false, err
		}
	}
	return &info, true, nil
}
