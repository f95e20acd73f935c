package console

import (
	"fmt"
	"net/http"
	"sync"
	"time"
)

// maxWindows limits the streams to browsers. A browser opens one for all its windows.
const maxWindows = 32

// heartbeat is the interval of keep-alive events on an idle stream.
const heartbeat = 10 * time.Second

// subscribers are the open event streams to browsers.
type subscribers struct {
	mu   sync.Mutex
	open map[chan struct{}]bool
}

// notify makes each browser reload its view. Notifications that a browser has not read yet are
// merged.
func (w *subscribers) notify() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for window := range w.open {
		trySignal(window)
	}
}

// add returns a channel that gets a value after each change; nil means there are too many.
func (w *subscribers) add() chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.open) >= maxWindows {
		return nil
	}
	if w.open == nil {
		w.open = map[chan struct{}]bool{}
	}
	window := make(chan struct{}, 1)
	window <- struct{}{} // A new stream begins with a change, in case the browser missed one.
	w.open[window] = true
	return window
}

func (w *subscribers) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.open)
}

func (w *subscribers) remove(window chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.open, window)
}

// streamEvents sends a server-sent event for each change, until the browser disconnects or the
// console stops.
func (c *Console) streamEvents(w http.ResponseWriter, r *http.Request) {
	window := c.subscribers.add()
	if window == nil {
		c.auth.writeRefusal(w, r, http.StatusTooManyRequests, "windows")
		return
	}
	defer c.subscribers.remove(window)
	w.Header().Set("Content-Type", "text/event-stream")
	out := http.NewResponseController(w)
	beat := time.NewTicker(heartbeat)
	defer beat.Stop()
	for {
		event := "change"
		select {
		case <-window:
		case <-beat.C:
			event = "beat"
		case <-r.Context().Done():
			return
		}
		if _, err := fmt.Fprintf(w, "event: %s\ndata:\n\n", event); err != nil || out.Flush() != nil {
			return
		}
	}
}
