package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// disk is an ext4 file system on a loop device, for injecting disk faults.
type disk struct {
	file, at string
	mounted  bool
}

// diskSize is the size of a disk in bytes. The file is sparse and takes only the written bytes.
const diskSize = 2 << 30

// makeDisk creates an empty disk image and mounts it. at is the mount point, which must not exist
// yet.
func makeDisk(ctx context.Context, at string) (*disk, error) {
	d := &disk{file: at + ".img", at: at}
	if err := os.WriteFile(d.file, nil, 0o600); err != nil {
		return nil, err
	}
	if err := os.Truncate(d.file, diskSize); err != nil {
		return nil, err
	}
	if err := runProgram(ctx, "mkfs.ext4", "-q", "-F", d.file); err != nil {
		return nil, err
	}
	if err := os.Mkdir(d.at, 0o700); err != nil {
		return nil, err
	}
	return d, d.mount(ctx)
}

// putNodesOnDisk creates and mounts a disk for the data of nodes that have never run.
func (x *faultTrial) putNodesOnDisk(ctx context.Context, name string, nodes ...*Node) (*disk, error) {
	d, err := makeDisk(ctx, filepath.Join(x.w.Dir, name))
	if err != nil {
		return nil, err
	}
	x.undo = append(x.undo, func() error { return d.unmount(context.WithoutCancel(ctx)) })
	for _, n := range nodes {
		at := filepath.Join(d.at, n.Name)
		if err := os.Mkdir(at, 0o700); err != nil {
			return nil, err
		}
		// The node may already have a data directory with the marker file that founds a group.
		if err := os.CopyFS(at, os.DirFS(n.dataDir())); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		if err := errors.Join(os.RemoveAll(n.dataDir()), os.Symlink(at, n.dataDir())); err != nil {
			return nil, err
		}
		if err := runProgram(ctx, "sync", "-f", at); err != nil {
			return nil, err
		}
	}
	return d, nil
}

func runProgram(ctx context.Context, program string, args ...string) error {
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %v: %w: %s", program, args, err, out)
	}
	return nil
}

// mount mounts the disk and replays its journal, as a machine does after a power cut.
func (d *disk) mount(ctx context.Context) error {
	err := runProgram(ctx, "mount", "-o", "loop", d.file, d.at)
	d.mounted = err == nil
	return err
}

func (d *disk) unmount(ctx context.Context) error {
	if !d.mounted {
		return nil
	}
	d.mounted = false
	return runProgram(ctx, "umount", d.at)
}

// restorePower mounts what a power cut has left on the disk. It mounts a copy, because any mount
// namespace created meanwhile keeps the dead file system alive, and mount would reuse that.
func (d *disk) restorePower(ctx context.Context) error {
	if err := d.unmount(ctx); err != nil {
		return err
	}
	if err := runProgram(ctx, "cp", "--sparse=always", d.file, d.file+".new"); err != nil {
		return err
	}
	if err := os.Rename(d.file+".new", d.file); err != nil {
		return err
	}
	return d.mount(ctx)
}

// These ioctl request codes are documented in ioctl_ext4(2) and ioctl_fs(2).
const (
	ext4Shutdown     = 0x8004587d
	shutdownNoFlush  = 2
	freezeFilesystem = 0xc0045877
	thawFilesystem   = 0xc0045878
)

// cutPower shuts the file system down without flushing even its journal, so unsynced data is lost.
func (d *disk) cutPower() error { return d.ioctl(ext4Shutdown, shutdownNoFlush) }

// stall blocks every write until resume.
func (d *disk) stall() error  { return d.ioctl(freezeFilesystem, 0) }
func (d *disk) resume() error { return d.ioctl(thawFilesystem, 0) }
