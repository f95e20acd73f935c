package shaper

import (
	"time"

	"github.com/quic-go/quic-go/qlog"
)

// copyDelays are the times after which a FLASH's packets are sent again. Copies are spread out,
// because losses come in bursts.
var copyDelays = []time.Duration{2 * time.Millisecond, 8 * time.Millisecond}

const (
	// Below nearRoundTrip QUIC repairs a loss about as fast as a copy would.
	nearRoundTrip = 10 * time.Millisecond
	// Copies may take an eighth of a line's time, and a quarter of a second at once. The unit is a
	// microsecond.
	copyShare = 1_000_000 / 8
	copyBurst = 1_000_000 / 4
	// cheapestByte is the least that a copied byte is charged, which limits the copies on a fast
	// line to 31 KB a second and 62 KB at once.
	cheapestByte = 4 * time.Microsecond
	// quietPackets is the most packets in flight on a line that counts as quiet.
	quietPackets = 6
	// urgentSlack covers a packet that gets ahead of a FLASH, and maxUrgent limits the bytes that
	// are taken for FLASH.
	urgentSlack = 1200
	maxUrgent   = 64 << 10
)

// admit decides about datagrams that QUIC writes to the line. It returns whether to send them, and
// the delays after which to send copies.
func (l *line) admit(datagrams []byte) (send bool, copies []time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.unwanted) > 0 {
		if sum := qlog.CalculateDatagramPayloadChecksum(datagrams); l.unwanted[sum] != nil {
			delete(l.unwanted, sum)
			return false, nil
		}
	}
	urgent := l.urgent > 0
	l.urgent = max(l.urgent-len(datagrams), 0)
	if l.narrow() || min(l.base.rtt, l.latest) < nearRoundTrip {
		return true, nil
	}
	now := time.Now()
	cost := int((time.Duration(len(datagrams)) * max(l.perByte, cheapestByte)).Microseconds())
	wanted := 0
	switch {
	case urgent:
		wanted = len(copyDelays)
	case l.lossy && l.shaped && len(l.unacked) <= quietPackets &&
		l.budget.TokensAt(now) >= float64(copyBurst*3/4+cost):
		// Each loss that QUIC sees shrinks its window, until a FLASH no longer fits into one round
		// trip. So other packets get a copy too, from the top quarter of the budget. A busy line
		// gets none, since its losses may come from congestion.
		wanted = 1
	}
	granted := 0
	for granted < wanted && l.budget.AllowN(now, cost) {
		granted++
	}
	return true, copyDelays[:granted]
}
