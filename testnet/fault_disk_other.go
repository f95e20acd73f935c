//go:build !linux

package testnet

import (
	"context"
	"errors"
)

var errNoDisk = errors.New("power cuts and stalled disks are made by means of Linux")

func checkLoopDeviceSupport() error { return errNoDisk }

// disk is a stub: disk faults can be injected only on Linux.
type disk struct{}

func makeDisk(context.Context, string) (*disk, error) { return nil, errNoDisk }

func (*faultTrial) putNodesOnDisk(context.Context, string, ...*Node) (*disk, error) {
	return nil, errNoDisk
}

func (*disk) restorePower(context.Context) error         { return errNoDisk }
func (*disk) unmount(context.Context) error              { return errNoDisk }
func (*disk) cutPower() error                            { return errNoDisk }
func (*disk) stall() error                               { return errNoDisk }
func (*disk) resume() error                              { return errNoDisk }
func (*disk) fill(name string, percentFree uint64) error { return errNoDisk }
