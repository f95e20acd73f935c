package replica

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Raft sends a follower the next heartbeat only after the answer to the last. Over a long line that
// leaves gaps in which the leader's lease and the follower's patience both end. So a heartbeat to a
// far follower goes out in the background, and counts as answered at once for as long as that
// follower keeps answering. This only delays the moment at which a leader gives up: no commit and
// no read relies on a heartbeat.

const (
	// creditTrips is the number of round trips for which an answer vouches for later heartbeats. It
	// leaves time to resend a lost packet.
	creditTrips = 3
	// maxBackgroundBeats limits the unanswered heartbeats to one follower.
	maxBackgroundBeats = 24
)

// contact is what the transport knows of another member's answers.
type contact struct {
	answered timestamp    // its last answer to a heartbeat, or to a request for its vote
	open     atomic.Int32 // heartbeats in the background
}

// contacts is ready for concurrent use as a zero value.
type contacts struct {
	mu   sync.Mutex
	byID map[raft.ServerID]*contact
}

func (c *contacts) with(id raft.ServerID) *contact {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byID == nil {
		c.byID = map[raft.ServerID]*contact{}
	}
	if c.byID[id] == nil {
		c.byID[id] = new(contact)
	}
	return c.byID[id]
}

// sendHeartbeat waits for the answer, unless the follower has answered within a few round trips.
// For a near follower that is less than one beat, so its leader always waits.
func (t *serialTransport) sendHeartbeat(id raft.ServerID, at raft.ServerAddress, beat *raft.AppendEntriesRequest,
	answer *raft.AppendEntriesResponse) error {
	c := t.contacts.with(id)
	send := func(answer *raft.AppendEntriesResponse) error {
		err := t.NetworkTransport.AppendEntries(id, at, beat, answer)
		if err == nil && answer.Success {
			c.answered.setToNow()
		}
		return err
	}

	hasCredit := c.answered.since() < creditTrips*t.distances.allowance(string(id))
	if !hasCredit || c.open.Load() >= maxBackgroundBeats {
		return send(answer)
	}
	c.open.Add(1)
	t.background.Go(func() {
		defer c.open.Add(-1)
		_ = send(new(raft.AppendEntriesResponse)) // a lasting error ends the credit, and Raft then gets it
	})
	return nil
}
