package pager

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
)

const (
	retryPause = 15 * time.Second // at most; services limit the requests in a minute
	// failuresForAlarm in a row make a finding, so that one lost request calls no technician.
	failuresForAlarm = 3
)

// Heartbeat tells an outside service, again and again, that the group can commit and wake somebody.
// The service raises the alarm when that stops, which a dead group cannot do itself. A node sends
// the heartbeat while it leads.
//
// Nothing here may depend on lines, peers or readiness findings: another party must not be able to
// raise that alarm.
//
// For the same reason a missed call fails its attempt but not the channel: a peer's FLASH to a
// sleeper would stop the heartbeat. Each beat follows a Raft barrier, which proves a quorum of
// disks and adds nothing to the log.
type Heartbeat struct {
	Send  func(context.Context) error // nil if no heartbeat is configured
	Every time.Duration
	// Barrier returns nil once a quorum has stored an empty Raft entry, which the ledger never
	// sees.
	Barrier func(context.Context) error
	CanWake func() bool  // whether a page of any voter would wake an officer
	Stuck   func() error // see group.PulseMonitor
	Log     *slog.Logger

	alarm atomic.Pointer[string]
}

// Run sends heartbeats until ctx ends. Call it for each term as leader.
func (s *Heartbeat) Run(ctx context.Context) {
	if s.Send == nil {
		return
	}
	defer s.alarm.Store(nil)
	for failures := 0; ; {
		err, pause := s.beat(ctx), s.Every
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			failures = 0
			if s.alarm.Swap(nil) != nil {
				s.Log.Info("the heartbeat is sent again")
			}
		default:
			failures, pause = failures+1, min(pause, retryPause)
			if failures == 1 {
				s.Log.Warn("a heartbeat was not sent", "why", err)
			}
			if failures >= failuresForAlarm && s.alarm.Swap(new("no heartbeat is sent: "+err.Error())) == nil {
				s.Log.Error("no heartbeat is sent", "why", err)
			}
		}
		timing.Sleep(ctx, pause)
	}
}

func (s *Heartbeat) beat(ctx context.Context) error {
	if err := s.Stuck(); err != nil {
		return err
	}
	if !s.CanWake() {
		return errors.New("no page channel that wakes people works and has an officer's address; chats and syslog do not count")
	}
	commitCtx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	if err := s.Barrier(commitCtx); err != nil {
		return fmt.Errorf("the group cannot commit: %w", err)
	}
	return s.Send(ctx)
}

// Alarm says why heartbeats are not sent, or returns "".
func (s *Heartbeat) Alarm() string {
	if text := s.alarm.Load(); text != nil {
		return *text
	}
	return ""
}
