package transport

import (
	"time"

	"github.com/quic-go/quic-go/qlog"
)

// copyDelays are the times after which a FLASH's packets are sent again. Copies are spread out,
// because losses come in bursts.
var copyDelays = []time.Duration{2 * time.Millisecond, 8 * time.Millisecond}

const (
	// No copies are sent if the round trip is below nearRoundTrip, since QUIC then repairs a loss
	// about as fast.
	nearRoundTrip = 10 * time.Millisecond
	// Copies of packets may use an eighth of a line's transmission time, in bursts of up to a
	// quarter of a second. Both values are in microseconds.
	copyShare = 1_000_000 / 8
	copyBurst = 1_000_000 / 4
	// cheapestByte is the minimum transmission time that a copied byte costs in the budget. On a
	// fast line it limits copies to 31 KB a second, in bursts of 62 KB.
	cheapestByte = 4 * time.Microsecond
	// quietPackets is the most packets in flight on a line that counts as quiet.
	quietPackets = 6
	// The socket cannot see which packets carry a FLASH, so it treats the next bytes after one as
	// urgent. urgentSlack allows for another packet that comes first, and maxUrgent limits the
	// total.
	urgentSlack = 1200
	maxUrgent   = 64 << 10
)

// planSendAndCopies returns whether to send datagrams that QUIC has written, and the delays after
// which to send copies of them.
func (l *line) planSendAndCopies(datagrams []byte) (send bool, copies []time.Duration) {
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
	if l.isNarrow() || min(l.base.rtt, l.latest) < nearRoundTrip {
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
