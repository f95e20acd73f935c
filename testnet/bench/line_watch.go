package bench

import (
	"context"
	"fmt"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

// flashWatch is an officer at a party's leader who notes when events of one type arrive.
type flashWatch struct {
	officer *network.Officer
	events  chan heardEvent // closed when the watch has ended
	stop    context.CancelFunc
}

type heardEvent struct {
	*desk.Event
	heard time.Time
}

// unreadEvents limits the events that wait for a flashWatch's reader. A line carries few besides
// the one FLASH that is outstanding.
const unreadEvents = 256

func watchFlashes(ctx context.Context, p *network.Party, of desk.EventType) (*flashWatch, error) {
	leader, err := p.Leader(ctx, nil)
	if err != nil {
		return nil, err
	}
	w := &flashWatch{officer: network.CloneConnectedTo(p.Officer("O1"), leader),
		events: make(chan heardEvent, unreadEvents)}
	ctx, w.stop = context.WithCancel(ctx)
	go func() {
		defer close(w.events)
		for again := true; again; again = timing.Sleep(ctx, network.WatchPause) {
			// A desk drops its connection if the machine stalls. The watch then restarts, and await
			// reports errMissed.
			_ = w.officer.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
				if r.Event != nil && (r.Event.Type == of || r.Event.Type == desk.EventBegin) {
					w.events <- heardEvent{r.Event, time.Now()}
				}
				return nil
			})
		}
	}()
	if _, err := w.await(ctx, hotline.ID{}); err != nil { // the event that begins a watch has no id
		w.close()
		return nil, err
	}
	return w, nil
}

// await returns the next event about a statement, or errMissed if the watch had to begin again.
func (w *flashWatch) await(ctx context.Context, id hotline.ID) (heardEvent, error) {
	for limit := time.After(lineWait); ; {
		select {
		case e, open := <-w.events:
			switch {
			case !open:
				return e, context.Cause(ctx)
			case e.ID == id:
				return e, nil
			case e.Type == desk.EventBegin:
				return e, errMissed
			}
		case <-limit:
			return heardEvent{}, fmt.Errorf("%s heard nothing of %s within %v", w.officer.Name, id.Short(), lineWait)
		case <-ctx.Done():
			return heardEvent{}, context.Cause(ctx)
		}
	}
}

func (w *flashWatch) close() {
	w.stop()
	for range w.events { // wait for the goroutine
	}
	network.Disconnect(w.officer)
}
