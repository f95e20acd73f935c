package page

import (
	"errors"
	"fmt"
	"slices"
	"sync"
)

// A gateway without its link, such as Kannel, queues each message and sends them all when the link
// returns. A queued message has woken nobody, but a retry would only put a copy behind it.

// maxQueued limits the queued messages that a channel remembers. A forgotten one may be copied.
const maxQueued = 4096

var errQueued error = unsureError{
	errors.New("the gateway has only queued the message: check its link to the SMS centre")}

// queuedMessages remembers what a service has queued. The zero value is ready to use.
type queuedMessages struct {
	mu  sync.Mutex
	ids []string // the oldest first
	// hasTest is set when the service queues a daily test, and cleared when it next sends a
	// message.
	hasTest bool
}

// isFurtherTest reports whether n is a daily test while an earlier one waits in the queue. A
// failing channel is tested again and again, and the technician should not get all those tests when
// the link returns.
func (q *queuedMessages) isFurtherTest(n *Notice) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.hasTest && n.isDailyTest()
}

// submitOnce runs submit, unless the service has queued this message. A test is always submitted,
// because it has to find out whether the link is back.
func (q *queuedMessages) submitOnce(n *Notice, to recipient, submit func() error) error {
	id := fmt.Sprint(n.ID(), to)
	q.mu.Lock()
	known := slices.Contains(q.ids, id)
	q.mu.Unlock()
	if known {
		return notReachedError{errQueued}
	}
	err := submit()
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case err == nil:
		q.hasTest = false
	case err == errQueued && n.isDailyTest():
		q.hasTest = true
	case err == errQueued && n.Event != Test:
		q.ids = append(q.ids[max(0, len(q.ids)+1-maxQueued):], id)
	}
	return err
}
