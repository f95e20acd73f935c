package write

import (
	"bytes"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
)

// Package flood decides all about the log of a flood. The console only holds the log and the
// officer's answers, in memory, so that none of it reaches the disk.

// floodLifetime is how long a log is held after the officer last changed an answer.
const floodLifetime = time.Hour

// floodLogs holds the log that the officer works on. A new one replaces it.
type floodLogs struct {
	current atomic.Pointer[floodLog]
	lines   atomic.Int64 // how far the newest reading has come
}

// floodLog is a log with what the officer has chosen so far.
type floodLog struct {
	in     *session.Session
	expiry *time.Timer
	packed atomic.Pointer[bytes.Buffer] // nil once it is dropped, though a review may still refer to it

	// These are set for a paste.
	pastedIn *session.UnsentForm
	to       []hotline.Party // the states that the officer had chosen, or nil
	further  []string        // the answers that it brings beyond requestAnswers

	mu      sync.Mutex
	reading flood.Reading
	counts  *flood.Log
	answers form.Answers
	earlier []string           // the targets of the round before, until they are proposed
	urgency hotline.Precedence // what the form has last proposed; it is sent unless the officer changes it
	spread  *flood.Spread      // for the chosen targets, or nil
	failure *fault.Failure     // why there is no spread, or nil
}

func floodPath(i *session.Session) string { return "/flood/" + i.Name }

// find returns the log of a session, or nil.
func (l *floodLogs) find(i *session.Session) *floodLog {
	if x := l.current.Load(); x != nil && x.in.SharesState(i) {
		return x
	}
	return nil
}

// drop forgets a log, which may be nil.
func (l *floodLogs) drop(x *floodLog) {
	if x != nil && l.current.CompareAndSwap(x, nil) {
		x.packed.Store(nil)
	}
}
