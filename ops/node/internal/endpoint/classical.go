package endpoint

import (
	"crypto/tls"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline/link"
)

// Desks and the nodes of our group get opened bodies or hits, so a recording of their traffic must
// withstand a quantum computer. Peers get only sealed bodies. A classical exchange is not refused,
// because a warning matters more.

// classicalMemory is how long a caller is reported. A better connection under the same name ends
// nothing, because an officer may work at two machines.
const classicalMemory = 24 * time.Hour

// noteKeyExchange remembers a desk or a node of our group that has connected without ML-KEM.
func (e *Endpoint) noteKeyExchange(cs tls.ConnectionState, who Caller) {
	if cs.CurveID == tls.X25519MLKEM768 || cs.NegotiatedProtocol == link.ALPN || cs.NegotiatedProtocol == link.ALPN2 {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.classical[who.Name] = time.Now()
}

// ClassicalCallers returns the officers and nodes of our group that have lately connected without
// the hybrid key exchange.
func (e *Endpoint) ClassicalCallers() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	for conn, peer := range e.open { // a watch or a node stays connected for weeks
		if _, noted := e.classical[peer.who.Name]; noted && conn.ConnectionState().TLS.CurveID != tls.X25519MLKEM768 {
			e.classical[peer.who.Name] = time.Now()
		}
	}
	maps.DeleteFunc(e.classical, func(_ string, at time.Time) bool { return time.Since(at) > classicalMemory })
	return slices.Sorted(maps.Keys(e.classical))
}
