package console

import (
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

// trySignal sends on a buffered channel, unless a signal is pending already.
func trySignal(ch chan<- struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}
