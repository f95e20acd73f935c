package bridge

import (
	"context"
	"errors"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/indicators/spared"
)

// listPoll is how often a feed looks at the file of its spared values.
const listPoll = time.Second

// errListChanged ends a round of deliveries, so that the next one publishes all events again.
var errListChanged = errors.New("the list of spared values has changed")

// sparedList follows the file with the values that a feed does not mark for blocking. Its zero
// value has no file.
type sparedList struct {
	file *spared.File
	// latest is the last version of the file, and good the last one without a fault. All events
	// follow good.
	latest, good *spared.List
}

// openList reads the list at a path, which may be "".
func openList(path string) (l sparedList) {
	if path != "" {
		l.file = spared.NewFile(path)
		l.take(l.file.List())
	}
	return l
}

func (l *sparedList) take(version *spared.List) {
	l.latest = version
	if version.Err() == nil {
		l.good = version
	}
}

// fault says why the last version of the file cannot be used, or is "".
func (l *sparedList) fault() string { return faultOf(l.latest) }

func faultOf(version *spared.List) string {
	if err := version.Err(); err != nil {
		return hotline.Printable(err.Error())
	}
	return ""
}

// untilChanged runs work. If the file changes meanwhile, it ends the context of work, takes the new
// version once work has returned, and returns errListChanged.
func (l *sparedList) untilChanged(ctx context.Context, work func(context.Context) error) error {
	if l.file == nil {
		return work(ctx)
	}
	ctx, stop := context.WithCancel(ctx)
	var next *spared.List
	var wg sync.WaitGroup
	wg.Go(func() {
		next = l.awaitChange(ctx)
		stop()
	})
	err := work(ctx)
	stop()
	wg.Wait()
	if next == nil {
		return err
	}
	l.take(next)
	return errListChanged
}

// awaitChange returns the next version of the file, or nil when ctx ends. It must find a version
// twice, because a list that is only half written would let the feed block the other half.
func (l *sparedList) awaitChange(ctx context.Context) *spared.List {
	same := func(a, b *spared.List) bool { return a == b || a.Err() != nil && faultOf(a) == faultOf(b) }
	previous := l.latest
	for timing.Sleep(ctx, listPoll) {
		version := l.file.List()
		if same(version, previous) && !same(version, l.latest) {
			return version
		}
		previous = version
	}
	return nil
}
