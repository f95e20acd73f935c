//go:build !linux

package disk

import "errors"

var errNoDisk = errors.New("power cuts and stalled disks are made by means of Linux")

// CheckSupport returns an error: only Linux has loop devices.
func CheckSupport() error { return errNoDisk }

func (*Loop) ioctl(request, argument uint32) error       { return errNoDisk }
func (*Loop) Fill(name string, percentFree uint64) error { return errNoDisk }
