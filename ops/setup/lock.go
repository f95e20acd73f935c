package setup

import (
	"cmp"
	"errors"
	"io/fs"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
)

// lockFolder keeps other commands from working in dir until unlock is called or the process ends.
func lockFolder(dir string, tell func(format string, args ...any)) (unlock func(), err error) {
	lock := newFolderLock(dir)
	locked, err := lock.TryLock()
	switch {
	case locked:
		return func() { _ = lock.Unlock() }, nil
	case err == nil, isHeldOpen(err):
		return nil, fault.Refuse(hotline.CodeBusy,
			"finish it, or leave it with Ctrl-C: it may wait at a question in another terminal; then run this one again",
			"another command is at work in the folder %s", dir)
	case !errors.Is(err, fs.ErrNotExist): // the caller knows best how to refuse a missing folder
		// Some network file systems have no locks. Removing a stolen key matters more.
		tell("    WARNING: %s cannot be locked (%v). Run no other command in it meanwhile.", dir, err)
	}
	return func() {}, nil
}

// lock locks the party's folder. A job calls it before it reads the folder, because it writes back
// what it has read, after questions that may take hours. Calls may be nested.
func (f *folder) lock() (unlock func(), err error) {
	if f.locked {
		return func() {}, nil
	}
	release, err := lockFolder(cmp.Or(f.Dir, "."), f.People.Tell)
	if err != nil {
		return nil, err
	}
	f.locked = true
	return func() { f.locked = false; release() }, nil
}
