//go:build !windows

package transport

import "syscall"

const errRefused = syscall.ECONNREFUSED

// noRouteErrors mean that there is no route, or that this machine's firewall forbids it.
var noRouteErrors = []error{syscall.ENETUNREACH, syscall.EHOSTUNREACH, syscall.EPERM}
