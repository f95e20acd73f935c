package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/testnet/network"
)

// exportedLog describes the export that measureAudit replays.
type exportedLog struct {
	dir                 string
	entries, signatures int
}

// exportForAudit exports the receiving party's log after the load test.
func (b *runner) exportForAudit(ctx context.Context, receiver *network.Party) error {
	dir := filepath.Join(b.opt.Dir, "export")
	entries, err := receiver.Export(ctx, dir)
	if err != nil {
		return err
	}
	signatures, err := countSignatures(entries)
	b.exported = exportedLog{dir: dir, entries: len(entries), signatures: signatures}
	return err
}

// measureAudit measures how fast the auditor replays the exported log. The nodes must have stopped,
// because they keep the processors busy for a while after a load.
func (b *runner) measureAudit(ctx context.Context) error {
	b.logf("audit of the receiver's log")
	dir, size, signatures := b.exported.dir, b.exported.entries, b.exported.signatures
	defer audit.TuneMemory()()
	var rates, lines, memory []float64
	for range b.opt.Repeats {
		debug.FreeOSMemory()
		if err := resetPeakMemory(); err != nil {
			return err
		}
		began := time.Now()
		r, err := audit.Replay(ctx, []string{dir}, audit.Options{TempDir: b.opt.Dir})
		if err != nil {
			return err
		}
		took := time.Since(began)
		if code := r.ExitCode(); code != audit.ExitClean {
			err = fmt.Errorf("the auditor observes %v", r.Observations)
		}
		r.Close()
		if err != nil {
			return err
		}
		own, err := readProcessUsage(os.Getpid())
		if err != nil {
			return err
		}
		rates, lines = append(rates, float64(signatures)/took.Seconds()), append(lines, float64(size)/took.Seconds())
		memory = append(memory, toMebibytes(own.peak))
	}
	f := b.add("audit: signatures verified", "1/s", signatures,
		rates).compareWithMaximum("plain verification on all cores",
		b.floor["Ed25519 verify on all cores"])
	f.limitRatioToBaseline(1.8)
	b.add("audit: entries replayed", "1/s", size, lines)
	b.addMemoryFigure("audit: memory, with that of the bench itself", memory).limitRatioToBaseline(5.5)
	return nil
}

// countSignatures counts the signatures that an auditor of a log must verify: the author's of each
// sent statement, the author's and the tender of each received one, and each receipt.
func countSignatures(entries [][]byte) (n int, err error) {
	for i, raw := range entries {
		e, _, err := hotline.DecodeEntry(raw)
		if err != nil {
			return 0, fmt.Errorf("entry %d: %w", i, err)
		}
		switch e.Type {
		case hotline.EntrySent, hotline.EntryReceipted:
			n++
		case hotline.EntryReceived:
			n += 2
		}
	}
	return n, nil
}
