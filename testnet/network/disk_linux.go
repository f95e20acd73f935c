package network

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"unsafe"
)

// CheckLoopSupport returns an error if this machine cannot mount a loop device for a node.
func CheckLoopSupport() error {
	if os.Geteuid() != 0 {
		return errors.New("only root may mount a file as a disk")
	}
	for _, tool := range []string{"mkfs.ext4", "mount", "umount"} {
		if _, err := exec.LookPath(tool); err != nil {
			return err
		}
	}
	if _, err := os.Stat("/dev/loop-control"); err != nil {
		return fmt.Errorf("no loop devices: %w", err)
	}
	return nil
}

func (d *LoopDisk) ioctl(request, argument uint32) error {
	f, err := os.Open(d.Dir)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, _, no := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), uintptr(request),
		uintptr(unsafe.Pointer(&argument))); no != 0 {
		return fmt.Errorf("ioctl %#x on %s: %w", request, d.Dir, no)
	}
	return nil
}

// Fill grows the named file until only the given percentage of the disk is free. With 0 it also
// uses up the blocks reserved for root, which the nodes run as here.
func (d *LoopDisk) Fill(name string, percentFree uint64) error {
	var stat syscall.Statfs_t
	if err := syscall.Statfs(d.Dir, &stat); err != nil {
		return err
	}
	size := int64(diskSize)
	if percentFree > 0 {
		size = int64(stat.Bavail-stat.Blocks*percentFree/100) * int64(stat.Bsize)
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	if err = syscall.Fallocate(int(f.Fd()), 0, 0, size); percentFree == 0 && errors.Is(err, syscall.ENOSPC) {
		err = nil
	}
	return errors.Join(err, f.Close())
}
