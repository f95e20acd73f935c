package filestore

import (
	"flag"
	"runtime"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node/internal/nodetest"
)

var manyFiles = flag.Int("files", 20, "the number of old files in TestOldFilesCostNothing")

// Promise: after a restart, a node serves recent files and the old files of a case's page without
// decrypting an old statement. With -v it prints what the old files cost.
func TestOldFilesCostNothing(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		var in *hotline.Statement
		var old sealedFile
		for i := range *manyFiles {
			if i%10 == 0 {
				time.Sleep(3 * 365 * day / time.Duration(*manyFiles) * 10) // the keys last five years
				in = b.askToStop(b.A)
			}
			old = b.attach(b.B, in)
		}
		time.Sleep(100 * day)
		recent := b.attach(b.A, b.askToStop(b.A))
		measure := func(what string, do func()) {
			before := processorTime()
			do()
			t.Logf("%s: %v", what, processorTime()-before)
		}
		measure("first sweep", m.sweeps)
		measure("list of all", func() { m.list(desk.FilesRequest{All: true}) })

		m.restart()
		before := heapInUse()
		measure("start", func() { m.refreshFileIndex(t.Context()) })
		measure("a second", func() { m.refreshFileIndex(t.Context()); m.missingFiles() })
		measure("two files of a page", func() { m.tells(old, ""); m.tells(recent, "") })
		if !m.givesToPeer(recent) || m.upload(b.newFile()) != nil || m.loaded {
			t.Errorf("the peer gets the file: %t; the catalog was needed: %t", m.givesToPeer(recent), m.loaded)
		}

		m.Keys = b.node.Keys()
		nodetest.Must(t, m.Keys.Group.Destroy(b.A.Sealing.Public().ID()))
		measure("loading the catalog", func() { m.refreshCatalog(t.Context()) })
		if entries, _ := m.Mentions(old.name()); len(entries) != 1 {
			t.Error("the saved catalog is not used")
		}
		t.Logf("memory: %d KiB", (heapInUse()-before)>>10)
		measure("a sweep", m.sweeps)
	})
}

func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for a wrong argument
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func heapInUse() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
