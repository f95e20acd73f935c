package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// A member hands Raft one entry at a time. Commands that arrive meanwhile are batched into the next
// entry, a bundle. Disk writes and messages are paid once per entry, so a busy group does less work
// per command. A lone command is sent at once.
//
// Keeping two entries in flight makes bundles smaller, and measured throughput lower. A pause
// between two entries would make bundles larger, but it saves little processor time and delays
// deliveries.

// Limits of a bundle. A larger command is an entry of its own.
const (
	// maxBundle is the largest number of commands in a bundle. SnapshotEvery counts entries, so a
	// restart may apply up to maxBundle times as many commands.
	maxBundle = 32
	// maxBundleBytes limits the total size of the commands in a bundle. A follower that catches up
	// receives maxAppend entries in one message, which must arrive within rpcTimeout even over a
	// slow line.
	maxBundleBytes = 64 << 10
)

// bundleForm marks an entry as a bundle. It is the first byte of the entry's Extensions; the
// leader's hash follows.
const bundleForm byte = 2

// errBundle is the error with which a member stops after reading an entry in a format that this
// version does not know.
var errBundle = errors.New("malformed bundle of commands")

// encodeBundle concatenates the proposals' commands, each preceded by its length in 4 bytes, big
// endian.
func encodeBundle(list []*proposal) []byte {
	size := 0
	for _, p := range list {
		size += sizeWithinBundle(p)
	}
	b := make([]byte, 0, size)
	for _, p := range list {
		b = binary.BigEndian.AppendUint32(b, uint32(len(p.command)))
		b = append(b, p.command...)
	}
	return b
}

// sizeWithinBundle returns the bytes that a command takes up in a bundle.
func sizeWithinBundle(p *proposal) int { return 4 + len(p.command) }

// decodeBundle splits an encoded bundle into its commands, which share the bundle's memory.
func decodeBundle(b []byte) (list [][]byte, err error) {
	for len(b) > 0 {
		if len(b) < 4 || len(list) == maxBundle {
			return nil, errBundle
		}
		n := uint64(binary.BigEndian.Uint32(b))
		if b = b[4:]; n > uint64(len(b)) {
			return nil, errBundle
		}
		list = append(list, b[:n:n])
		b = b[n:]
	}
	if len(list) < 2 {
		// A single command is never encoded as a bundle, so a shorter list is malformed.
		return nil, errBundle
	}
	return list, nil
}

// proposal is a command that is waiting to be appended to the log, or to be committed.
type proposal struct {
	command []byte
	release func()
	decided chan decision // receives the proposal's outcome; has capacity 1
}

type decision struct {
	result any
	err    error
}

// sendResult sends the decision to the proposer, once.
func (p *proposal) sendResult(d decision) {
	p.decided <- d
	p.release()
}

// proposalQueue holds the proposals not yet handed to Raft, in order of arrival. MaxProposals
// limits its length.
type proposalQueue struct {
	mu       sync.Mutex
	list     []*proposal
	inFlight bool // away is set while an entry has been handed to Raft and is not decided yet.
}

// put adds a proposal. If an entry is in flight it returns nil. Otherwise it returns the proposals
// for the next entry, including p, and the caller must send them.
func (w *proposalQueue) put(p *proposal) (callerMustSend []*proposal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.list = append(w.list, p)
	if w.inFlight {
		return nil
	}
	w.inFlight = true
	return w.takeBatch()
}

// nextBatch is called when the entry in flight is decided. It returns the proposals for the next
// entry, or nil if there are none.
func (w *proposalQueue) nextBatch() []*proposal {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.list) == 0 {
		w.inFlight = false
		return nil
	}
	return w.takeBatch()
}

// takeBatch removes and returns as many of the oldest proposals as fit into one log entry, at least
// one. The caller holds the queue's mutex.
func (w *proposalQueue) takeBatch() []*proposal {
	n, size := 1, sizeWithinBundle(w.list[0])
	for n < min(len(w.list), maxBundle) && size+sizeWithinBundle(w.list[n]) <= maxBundleBytes {
		size += sizeWithinBundle(w.list[n])
		n++
	}
	list := slices.Clone(w.list[:n])
	w.list = slices.Delete(w.list, 0, n)
	return list
}

// remove removes a waiting proposal. It returns false if Raft has the proposal already.
func (w *proposalQueue) remove(p *proposal) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.Index(w.list, p)
	if i >= 0 {
		w.list = slices.Delete(w.list, i, i+1)
	}
	return i >= 0
}

// submitBatch gives proposals to Raft as one entry. After each decision it sends the proposals that
// have arrived in the meantime.
func (m *Member) submitBatch(list []*proposal) {
	f := m.submitEntry(list)
	// Nothing waits for this goroutine, because a Raft future cannot be cancelled. Raft resolves
	// every future while it runs, at the latest when leadership is lost.
	go func() {
		m.awaitAndSendResults(list, f)
		for list := m.waiting.nextBatch(); list != nil; list = m.waiting.nextBatch() {
			m.awaitAndSendResults(list, m.submitEntry(list))
		}
	}()
}

func (m *Member) submitEntry(list []*proposal) raft.ApplyFuture {
	if m.draining.Load() > 0 {
		return refusedEntry{}
	}
	return m.raft.ApplyLog(entryFromProposals(list), enqueueWait)
}

func entryFromProposals(list []*proposal) raft.Log {
	if len(list) == 1 {
		return raft.Log{Data: list[0].command}
	}
	return raft.Log{Data: encodeBundle(list), Extensions: []byte{bundleForm}}
}

// awaitAndSendResults waits until an entry is decided and sends each proposer the result of its
// command.
func (m *Member) awaitAndSendResults(list []*proposal, f raft.ApplyFuture) {
	err := f.Error()
	m.failIfTransferStuck(err)
	err = classifyProposalError(err)
	var results []any
	if err == nil {
		switch r := f.Response().(type) {
		case *brokenMachine:
			err = fmt.Errorf("%w: %w", ErrUnknown, r.error)
		case []any:
			results = r
		}
	}
	for i, p := range list {
		d := decision{err: err}
		if err == nil {
			d.result = results[i]
		}
		p.sendResult(d)
	}
}
