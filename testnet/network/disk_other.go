//go:build !linux

package network

import "errors"

var errNoDisk = errors.New("power cuts and stalled disks are made by means of Linux")

// CheckLoopSupport returns an error: only Linux has loop devices.
func CheckLoopSupport() error { return errNoDisk }

func (*LoopDisk) ioctl(request, argument uint32) error       { return errNoDisk }
func (*LoopDisk) Fill(name string, percentFree uint64) error { return errNoDisk }
