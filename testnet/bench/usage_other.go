//go:build !linux

package bench

import (
	"errors"
	"os"
)

var errNoCounts = errors.New("the bench reads what processes use from /proc, which only Linux has")

func readProcessUsage(int) (usage, error) { return usage{}, errNoCounts }
func loopbackBytes() (int64, error)       { return 0, errNoCounts }
func resetPeakMemory() error              { return errNoCounts }
func peakMemory(int) int64                { return 0 }
func loadAverage() float64                { return -1 }
func syncData(f *os.File) error           { return f.Sync() }
