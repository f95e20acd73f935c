//go:build !linux

package netns

import "errors"

// Do fails, because only Linux has network namespaces.
func (ns *Namespace) Do(func() error) error { return errors.ErrUnsupported }
