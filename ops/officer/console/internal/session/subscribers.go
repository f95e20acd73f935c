package session

import "sync"

// maxWindows limits the streams to browsers. A browser opens one for all its windows.
const maxWindows = 32

// Subscribers are the open event streams to browsers.
type Subscribers struct {
	mu   sync.Mutex
	open map[chan struct{}]bool
}

// Notify makes each browser reload its view. Notifications that a browser has not read yet are
// merged.
func (w *Subscribers) Notify() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for window := range w.open {
		trySignal(window)
	}
}

// Add returns a channel that gets a value after each change; nil means there are too many.
func (w *Subscribers) Add() chan struct{} {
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

// Count returns the number of open streams.
func (w *Subscribers) Count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.open)
}

// Remove ends the notifications to a channel that Add has returned.
func (w *Subscribers) Remove(window chan struct{}) {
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
