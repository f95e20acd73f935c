package transport

import "golang.org/x/sys/windows"

// Package syscall has the names of Unix here too, but no socket returns those values.
const errRefused = windows.WSAECONNREFUSED

var noRouteErrors = []error{windows.WSAENETUNREACH, windows.WSAEHOSTUNREACH, windows.WSAEACCES}
