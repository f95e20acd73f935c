package testnet

import (
	"errors"
	"os"
	"path/filepath"
	"runtime/pprof"
)

// ProfileEnv is an environment variable with the name of a directory. Each node of a test network
// writes a profile of its processor time there.
const ProfileEnv = "HOTLINE_PROFILE"

// profile begins the profile of a node, if ProfileEnv is set. end writes its last part.
func profile(node string) (end func() error, err error) {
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
