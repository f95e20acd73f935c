package console

import (
	"context"
	"net/http"
	"time"

	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/console/internal/session"
)

// listenerTimeout is how long a browser window counts as able to ring after its last report. A
// window reports at each heartbeat, unless it is closed, discarded, frozen or muted.
const listenerTimeout = 2*heartbeat + 5*time.Second

// handleSoundHeartbeat notes that a window with sound is open.
func (c *Console) handleSoundHeartbeat(w http.ResponseWriter, _ *http.Request) {
	c.bell.heard.Store(c.Now().UnixMilli())
	w.WriteHeader(http.StatusNoContent)
}

// bellLoop checks each second whether the terminal has to ring, until ctx ends.
func (c *Console) bellLoop(ctx context.Context) {
	for timing.Sleep(ctx, time.Second) {
		c.ringIfNoBrowserListens()
	}
}

// ringIfNoBrowserListens rings if something waits and no window listens. It prints each reason
// once.
func (c *Console) ringIfNoBrowserListens() {
	bell, now, b := &c.bell, c.Now(), c.site.Book(c.Language)
	listens := c.subscribers.Count() > 0 && now.Sub(time.UnixMilli(bell.heard.Load())).Abs() < listenerTimeout
	a := c.site.Sessions.CurrentAlarmSoundState(b)
	if listens || a.Ring == "" {
		bell.said = ""
		return
	}
	if line := a.Reason + " " + b.Text("console.unheard"); line != bell.said {
		bell.said, bell.rang = line, now
		c.Ring(line)
	} else if now.Sub(bell.rang).Abs() >= session.BellPauses[a.Ring] {
		bell.rang = now
		c.Ring("")
	}
}

// heartbeat is the interval of keep-alive events on an idle stream.
const heartbeat = 10 * time.Second
