package hazard

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
)

// MaxAllocated is what a reader may allocate until it has refused a file.
const MaxAllocated = 200_000_000

// AllocatesWithin fails the test if read allocates more than MaxAllocated in all, which also bounds
// its peak. The count is that of the whole process, so the test must not be parallel.
func AllocatesWithin(t testing.TB, name string, read func()) {
	t.Helper()
	SkipUnderRace(t)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	read()
	runtime.ReadMemStats(&after)
	n := after.TotalAlloc - before.TotalAlloc
	if t.Logf("%s: %d MB", name, n/1e6); n > MaxAllocated {
		t.Errorf("%s: allocated %d MB, want at most %d", name, n/1e6, MaxAllocated/1_000_000)
	}
}

// SkipUnderRace skips a test of memory under the race detector. Within calls it. A test calls it
// first if its inputs take long to make.
func SkipUnderRace(t testing.TB) {
	t.Helper()
	if detectsRaces() {
		t.Skip("allocation is counted in the run without the race detector")
	}
}

// detectsRaces reports whether the race detector is on. It makes sync.Pool drop what it is given,
// so that each use of a regular expression may allocate anew.
func detectsRaces() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// must panics on an error of writing to memory, which only a bug here can cause.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// ZIP returns an archive of n files with the same content. Their names are a number and the suffix.
func ZIP(n int, suffix string, content []byte) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for i := range n {
		h := &zip.FileHeader{Name: strconv.Itoa(i) + suffix}
		if len(content) > 0 {
			h.Method = zip.Deflate
		}
		must(must(w.CreateHeader(h)).Write(content))
	}
	must(0, w.Close())
	return b.Bytes()
}

// Tar returns an archive of n empty entries of a type.
func Tar(n int, typeflag byte) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for i := range n {
		must(0, w.WriteHeader(&tar.Header{Name: strconv.Itoa(i), Typeflag: typeflag}))
	}
	must(0, w.Close())
	return b.Bytes()
}

// SparseTar returns an archive of n files that are each one hole of size bytes, in PAX form 0.1.
func SparseTar(n int, size int64) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for i := range n {
		// archive/tar drops the records of sparse files, so they get their names afterwards.
		must(0, w.WriteHeader(&tar.Header{Name: strconv.Itoa(i), PAXRecords: map[string]string{
			"XXX.sparse.size": fmt.Sprint(size), "XXX.sparse.numblocks": "1", "XXX.sparse.map": fmt.Sprint(size, ",0"),
		}}))
	}
	must(0, w.Close())
	return bytes.ReplaceAll(b.Bytes(), []byte("XXX.sparse."), []byte("GNU.sparse."))
}

// Gzip packs content.
func Gzip(content []byte) []byte {
	var b bytes.Buffer
	w := must(gzip.NewWriterLevel(&b, gzip.BestSpeed))
	must(w.Write(content))
	must(0, w.Close())
	return b.Bytes()
}
