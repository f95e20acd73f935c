//go:build !linux

package wan

import "errors"

// Do fails, because only Linux has network namespaces.
func (ns *Namespace) Do(func() error) error { return errors.ErrUnsupported }
