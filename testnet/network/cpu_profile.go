package network

import (
	"errors"
	"os"
	"path/filepath"
	"runtime/pprof"
)

// ProfileEnv is the environment variable that names a directory to which each test node writes a
// CPU profile.
const ProfileEnv = "HOTLINE_PROFILE"

// startCPUProfile starts a node's CPU profile if ProfileEnv is set. The returned function stops and
// flushes the profile.
func startCPUProfile(node string) (stop func() error, err error) {
	dir := os.Getenv(ProfileEnv)
	if dir == "" {
		return func() error { return nil }, nil
	}
	f, err := os.Create(filepath.Join(dir, node+".pprof"))
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return f.Close()
	}, nil
}
