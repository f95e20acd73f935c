package ready

// NodeDetails is what the answering node knows about the other nodes and about its own channels.
// "hotline node list" and "hotline officer list" need it besides the node's status and its
// readiness report. It names channels, but never an officer's address.
type NodeDetails struct {
	// Lags says, by node, how many entries its log was behind the longest one at the last poll. A
	// node that did not answer that poll is left out.
	Lags map[string]uint64 `cbor:"1,keyasint,omitempty"`
	// Channels holds, by officer, the page channels that reach the officer.
	Channels map[string][]OfficerChannel `cbor:"2,keyasint,omitempty"`
}

// OfficerChannel is a page channel as it serves one officer.
type OfficerChannel struct {
	Name string `cbor:"1,keyasint"`
	// Personal is set if the officer has an address of their own there, and not only a shared one.
	Personal bool `cbor:"2,keyasint,omitempty"`
	Wakes    bool `cbor:"3,keyasint,omitempty"` // false for a chat or syslog
	Fails    bool `cbor:"4,keyasint,omitempty"`
}
