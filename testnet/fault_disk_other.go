//go:build !linux

package testnet

import "errors"

var errNoDisk = errors.New("power cuts and stalled disks are made by means of Linux")

func checkLoopDeviceSupport() error { return errNoDisk }

func (*disk) ioctl(request, argument uint32) error       { return errNoDisk }
func (*disk) fill(name string, percentFree uint64) error { return errNoDisk }
