package replica

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/hashicorp/raft"
)

// history records what clients and members did in one seed, and checks its safety.
type history struct {
	fail func(format string, args ...any)

	mu         sync.Mutex
	clock      int64 // orders calls and returns, many of which share one virtual instant
	operations []porcupine.Operation
	unknown    map[commandID]int64 // when each command with an unknown outcome was called
	refused    []commandID
	commands   commandID            // the newest id
	answered   int                  // highest position that a proposer has received
	committed  []commandID          // the longest state of any Machine
	entries    map[[2]uint64]string // checksum by term and index
	leaders    map[uint64]string    // the member that created the entries of each term
}

func newHistory(fail func(string, ...any)) *history {
	return &history{fail: fail, unknown: map[commandID]int64{}, entries: map[[2]uint64]string{},
		leaders: map[uint64]string{}}
}

// checkStored checks Raft's own invariants when a member begins to write an entry: one member
// creates all entries of a term, and term and index determine an entry's content.
func (h *history) checkStored(member string, l *raft.Log) {
	h.mu.Lock()
	defer h.mu.Unlock()
	key := [2]uint64{l.Term, l.Index}
	if checksum, seen := h.entries[key]; seen {
		if checksum != string(l.Extensions) {
			h.fail("%s stores a different entry %d of term %d", member, l.Index, l.Term)
		}
		return
	}
	if leader, seen := h.leaders[l.Term]; seen && leader != member {
		h.fail("%s and %s both created entries of term %d", leader, member, l.Term)
	}
	h.entries[key], h.leaders[l.Term] = string(l.Extensions), member
}

// checkApplied checks that every Machine has the same command at an offset of its state.
func (h *history) checkApplied(member string, offset int, id commandID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if offset == len(h.committed) {
		h.committed = append(h.committed, id)
	}
	if h.committed[offset] != id {
		h.fail("%s has command %d at position %d, another member had command %d", member, id, offset+1,
			h.committed[offset])
	}
}

// call is the beginning of an operation.
type call struct {
	at       int64
	command  commandID // for a read, an id that is never proposed
	answered int       // highest position that a proposer had received by then
}

func (h *history) begin() call {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	h.commands++
	return call{h.clock, h.commands, h.answered}
}

// endWrite records the outcome of a command: its position, or 0 for a refusal.
func (h *history) endWrite(c call, position int, unknown bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	switch {
	case unknown:
		h.unknown[c.command] = c.at
	case position == 0:
		h.refused = append(h.refused, c.command)
	default:
		if position > len(h.committed) || h.committed[position-1] != c.command {
			h.fail("command %d got the result of position %d, where it is not", c.command, position)
		}
		h.answered = max(h.answered, position)
		h.operations = append(h.operations,
			porcupine.Operation{Input: opAppend, Call: c.at, Output: position, Return: h.clock})
	}
}

// endRead records the length of the state that a reader saw after a Barrier.
func (h *history) endRead(c call, length int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	h.operations = append(h.operations, porcupine.Operation{Input: opRead, Call: c.at, Output: length, Return: h.clock})
}

type operationKind int

const (
	opRead operationKind = iota
	opAppend
)

// listModel is a list that only grows. Its length stands for its content, because checkApplied has
// compared the content. Both operations return the length after them.
var listModel = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		length := state.(int)
		if input == opAppend {
			length++
		}
		return output == length, length
	},
}

// checkLinearizable checks the finished history. A command with an unknown outcome counts as an
// operation that never returns if it was committed, and as no operation if it was not.
func (h *history) checkLinearizable() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i, id := range h.committed {
		if slices.Contains(h.refused, id) {
			h.fail("command %d was refused, but is committed", id)
		}
		if slices.Index(h.committed, id) != i {
			h.fail("command %d is committed twice", id)
		}
		if at, ok := h.unknown[id]; ok {
			h.operations = append(h.operations,
				porcupine.Operation{Input: opAppend, Call: at, Output: i + 1, Return: math.MaxInt64})
		}
	}
	if result := porcupine.CheckOperationsTimeout(listModel, h.operations, time.Minute); result != porcupine.Ok {
		h.fail("the history of %d operations is not linearizable: %s", len(h.operations), result)
	}
}
