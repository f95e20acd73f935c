//go:build !linux || !(amd64 || arm64)

package confine

import (
	"errors"
	"os"
)

func thisProgram() (string, error) { return os.Executable() }

func giveUpRights() error { return errors.New("that needs Linux on amd64 or arm64") }
