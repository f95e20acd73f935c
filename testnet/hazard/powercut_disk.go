package hazard

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
)

// A [Disk] learns of each sync from the kernel, so the code under test needs no hook, and cannot
// claim a sync that it has not made. It works on Linux; elsewhere the test skips, or fails if
// HOTLINE_POWER_CUTS_REQUIRED is set.
//
// A sync of a file saves its content. A sync of a folder saves its names. Everything else may be
// lost, or may have reached the disk by luck.

// A Disk notes the syncs of one test. It sees only those of the goroutine that called WatchDisk.
type Disk struct {
	// Dir is the watched folder. It is empty at first.
	Dir string

	t testing.TB

	mu         sync.Mutex
	beforeSync func(path string) error
	root       *inode
	inodes     map[uint64]*inode // by number
}

// An inode is a file or a folder, under whatever name.
type inode struct {
	file    *os.File // kept open, so that no later file gets the same number
	isDir   bool
	content []byte            // of a file, at its last sync
	names   map[string]*inode // of a folder, at its last sync
}

// WatchDisk returns a disk for a new temporary folder. Call it once, from the goroutine of the
// test.
func WatchDisk(t testing.TB) *Disk {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	d := &Disk{Dir: dir, t: t}
	d.Settle()
	t.Cleanup(d.forget)
	interceptSyncs(t, d.sync)
	return d
}

// BeforeSync has f called before each sync below Dir, with the path relative to Dir. The code under
// test waits meanwhile. If f returns an error, the sync fails with EIO and saves nothing. f may be
// nil. It runs on another goroutine, whose syncs do not count.
func (d *Disk) BeforeSync(f func(path string) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.beforeSync = f
}

func (d *Disk) sync(path string) error {
	relative, err := filepath.Rel(d.Dir, path)
	if err != nil || !filepath.IsLocal(relative) {
		return nil
	}
	d.mu.Lock()
	before := d.beforeSync
	d.mu.Unlock()
	if before != nil {
		err = before(relative)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err == nil {
		d.save(d.inodeAt(path), path)
	}
	return err
}

// Settle counts all that is in Dir now as synced.
func (d *Disk) Settle() {
	d.forget()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.root = d.inodeAt(d.Dir)
	d.check(filepath.WalkDir(d.Dir, func(path string, _ fs.DirEntry, err error) error {
		d.save(d.inodeAt(path), path)
		return err
	}))
}

func (d *Disk) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, n := range d.inodes {
		d.check(n.file.Close())
	}
	d.inodes = map[uint64]*inode{}
}

// check does not stop the test, because it may run on another goroutine.
func (d *Disk) check(err error) {
	if err != nil {
		d.t.Errorf("powercut: %v", err)
	}
}

// inodeAt returns nil if nothing is at path: another goroutine may have removed it just now.
func (d *Disk) inodeAt(path string) *inode {
	info, err := os.Stat(path)
	if err != nil {
		return nil
	}
	number := inodeNumber(info)
	if d.inodes[number] == nil {
		file, err := os.Open(path)
		if err != nil {
			return nil
		}
		d.inodes[number] = &inode{file: file, isDir: info.IsDir()}
	}
	return d.inodes[number]
}

func (d *Disk) save(n *inode, path string) {
	switch {
	case n == nil:
	case n.isDir:
		n.names = d.namesIn(path)
	default:
		n.content = d.read(n)
	}
}

func (d *Disk) namesIn(dir string) map[string]*inode {
	list, _ := os.ReadDir(dir) // a folder that was removed has no names
	names := map[string]*inode{}
	for _, entry := range list {
		if n := d.inodeAt(filepath.Join(dir, entry.Name())); n != nil {
			names[entry.Name()] = n
		}
	}
	return names
}

func (d *Disk) read(n *inode) []byte {
	info, err := n.file.Stat()
	if err != nil {
		d.check(err)
		return nil
	}
	content := make([]byte, info.Size())
	size, _ := n.file.ReadAt(content, 0) // another goroutine may have shortened the file
	return content[:size]
}

// Luck decides which changes reached the disk without a sync. Its zero value loses them all. The
// functions are called in the order of the paths, which are relative to Dir.
type Luck struct {
	// Name reports whether the creation, replacement or removal of a name has reached the disk.
	Name func(path string) bool
	// Content returns what a file holds that has changed since its last sync.
	Content func(path string, synced, current []byte) []byte
}

// Kill is the luck of a process that was killed while the machine kept running.
var Kill = Luck{
	Name:    func(string) bool { return true },
	Content: func(_ string, _, current []byte) []byte { return current },
}

// An Image is what a power cut has left: the content of each file, by its path relative to Dir. The
// path of a folder ends with a slash.
type Image map[string][]byte

// Cut returns what a power cut would leave now. It changes nothing in Dir.
func (d *Disk) Cut(luck Luck) Image {
	d.mu.Lock()
	defer d.mu.Unlock()
	image := Image{}
	d.cutFolder(image, luck, d.root, "")
	return image
}

func (d *Disk) cutFolder(image Image, luck Luck, folder *inode, prefix string) {
	current := folder.names
	if path := filepath.Join(d.Dir, prefix); luck.Name != nil && d.inodeAt(path) == folder {
		current = d.namesIn(path)
	}
	all := slices.AppendSeq(slices.Collect(maps.Keys(current)), maps.Keys(folder.names))
	slices.Sort(all)
	for _, name := range slices.Compact(all) {
		n, path := folder.names[name], prefix+name
		if n != current[name] && luck.Name(path) {
			n = current[name]
		}
		switch {
		case n == nil:
		case n.isDir:
			image[path+"/"] = nil
			d.cutFolder(image, luck, n, path+"/")
		default:
			image[path] = d.cutFile(luck, n, path)
		}
	}
}

func (d *Disk) cutFile(luck Luck, file *inode, path string) []byte {
	if luck.Content == nil {
		return file.content
	}
	current := d.read(file)
	if bytes.Equal(current, file.content) {
		return current
	}
	return luck.Content(path, file.content, current)
}

// Restart replaces all that is in Dir with an image, as if the machine had started again.
func (d *Disk) Restart(image Image) {
	list, err := os.ReadDir(d.Dir)
	d.check(err)
	for _, entry := range list {
		d.check(os.RemoveAll(filepath.Join(d.Dir, entry.Name())))
	}
	for _, path := range slices.Sorted(maps.Keys(image)) {
		if path[len(path)-1] == '/' {
			d.check(os.Mkdir(filepath.Join(d.Dir, path), 0o700))
		} else {
			d.check(os.WriteFile(filepath.Join(d.Dir, path), image[path], 0o600))
		}
	}
	d.Settle()
}

// During runs f, and returns what power cuts would have left before each of its syncs, and at its
// end. See Cuts.
func (d *Disk) During(f func()) []Image {
	var images []Image
	d.BeforeSync(func(string) error {
		images = append(images, d.Cuts()...)
		return nil
	})
	f()
	d.BeforeSync(nil)
	return append(images, d.Cuts()...)
}

// Cuts returns the worst that a power cut could leave now. All unsynced content is lost. Of the
// unsynced changes of names, none has reached the disk, or all, or any single one.
func (d *Disk) Cuts() []Image {
	var changed []string
	all := d.Cut(Luck{Name: func(path string) bool {
		changed = append(changed, path)
		return true
	}})
	images := []Image{d.Cut(Luck{})}
	for _, lucky := range changed {
		images = append(images, d.Cut(Luck{Name: func(path string) bool { return path == lucky }}))
	}
	if len(changed) > 1 {
		images = append(images, all)
	}
	return images
}

// FailEachSync fails the test unless act returns an error whichever of its syncs fails. Before each
// attempt it restores Dir and calls prepare, which returns act.
func (d *Disk) FailEachSync(prepare func() (act func() error)) {
	d.t.Helper()
	start := d.Cut(Kill)
	for failing := 1; ; failing++ {
		d.Restart(start)
		act := prepare()
		syncs, failed := 0, ""
		d.BeforeSync(func(path string) error {
			syncs++
			if syncs != failing {
				return nil
			}
			failed = path
			return fs.ErrInvalid
		})
		err := act()
		d.BeforeSync(nil)
		switch {
		case failed != "" && err == nil:
			d.t.Errorf("sync %d, of %s, failed and no error was returned", failing, failed)
		case failed == "" && (err != nil || syncs == 0):
			d.t.Fatalf("after %d syncs, of which none failed: %v", syncs, err)
		case failed == "":
			return
		}
	}
}

func skipUnlessRequired(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("HOTLINE_POWER_CUTS_REQUIRED") != "" {
		t.Fatal(reason)
	}
	t.Skip(reason)
}
