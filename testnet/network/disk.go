package network

import (
	"context"
	"fmt"
	"os"
	"os/exec"
)

// LoopDisk is an ext4 file system on a loop device, for injecting disk faults.
type LoopDisk struct {
	file, Dir string
	mounted   bool
}

// diskSize is the size of a disk in bytes. The file is sparse and takes only the written bytes.
const diskSize = 2 << 30

// NewLoopDisk creates an empty disk image and mounts it. at is the mount point, which must not
// exist yet.
func NewLoopDisk(ctx context.Context, at string) (*LoopDisk, error) {
	d := &LoopDisk{file: at + ".img", Dir: at}
	if err := os.WriteFile(d.file, nil, 0o600); err != nil {
		return nil, err
	}
	if err := os.Truncate(d.file, diskSize); err != nil {
		return nil, err
	}
	if err := runProgram(ctx, "mkfs.ext4", "-q", "-F", d.file); err != nil {
		return nil, err
	}
	if err := os.Mkdir(d.Dir, 0o700); err != nil {
		return nil, err
	}
	return d, d.mount(ctx)
}

func runProgram(ctx context.Context, program string, args ...string) error {
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %v: %w: %s", program, args, err, out)
	}
	return nil
}

// mount mounts the disk and replays its journal, as a machine does after a power cut.
func (d *LoopDisk) mount(ctx context.Context) error {
	err := runProgram(ctx, "mount", "-o", "loop", d.file, d.Dir)
	d.mounted = err == nil
	return err
}

// Unmount unmounts the disk, if it is mounted.
func (d *LoopDisk) Unmount(ctx context.Context) error {
	if !d.mounted {
		return nil
	}
	d.mounted = false
	return runProgram(ctx, "umount", d.Dir)
}

// RestorePower mounts what a power cut has left on the disk. It mounts a copy, because any mount
// namespace created meanwhile keeps the dead file system alive, and mount would reuse that.
func (d *LoopDisk) RestorePower(ctx context.Context) error {
	if err := d.Unmount(ctx); err != nil {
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

// CutPower shuts the file system down without flushing even its journal, so unsynced data is lost.
func (d *LoopDisk) CutPower() error { return d.ioctl(ext4Shutdown, shutdownNoFlush) }

// Stall blocks every write until resume.
func (d *LoopDisk) Stall() error  { return d.ioctl(freezeFilesystem, 0) }
func (d *LoopDisk) Resume() error { return d.ioctl(thawFilesystem, 0) }

// Sync writes all that the disk's files hold.
func (d *LoopDisk) Sync(ctx context.Context) error { return runProgram(ctx, "sync", "-f", d.Dir) }
