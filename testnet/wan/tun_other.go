//go:build !linux

package wan

import (
	"errors"
	"io"
)

func openTUN(string) (io.ReadWriteCloser, error) { return nil, errors.ErrUnsupported }
