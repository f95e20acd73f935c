package testnet

import "example.org/hotline/testnet/internal/conform"

// Conformance tests another implementation of the protocol. It is exported only for cmd/testnet.
type Conformance = conform.Tester
