//go:build !linux

package console

import "syscall"

// allowNonlocalBind does nothing: only Linux lets an ordinary user bind an absent address.
func allowNonlocalBind(string, string, syscall.RawConn) error { return nil }
