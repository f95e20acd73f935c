package officer

import "example.org/hotline/ops/officer/fault"

// Effect says what has become of a request that failed. Programs that use package client know it by
// this name.
type Effect = fault.Effect

// The effects, which package fault explains.
const (
	Refused     = fault.Refused
	Invalid     = fault.Invalid
	Unreachable = fault.Unreachable
	Unknown     = fault.Unknown
)
