package group

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
)

// Promise: a command is proposed again only while that may help, and only until its context ends.
func TestOnlyATransientRefusalIsRetried(t *testing.T) {
	for code, want := range map[hotline.Code]int{hotline.CodeMalformed: 1, hotline.CodeBusy: 3} {
		synctest.Test(t, func(t *testing.T) {
			tries := 0
			g := New(Config{Prepare: func(*ledger.Command) error {
				tries++
				if tries > want {
					t.Fatalf("%s is tried too often", code)
				}
				return hotline.Refuse(code, "no")
			}})
			ctx, cancel := context.WithTimeout(t.Context(), RetryPause*5/2)
			defer cancel()
			if err := g.ProposeWithRetry(ctx, nil); hotline.CodeOf(err) != code || tries != want {
				t.Errorf("%s: after %d tries: %v", code, tries, err)
			}
		})
	}
}

// Promise: an unreadable reply leaves the outcome unknown, because the other node may have acted.
func TestUnreadableReplyProvesNothing(t *testing.T) {
	g := New(Config{Log: slog.New(slog.DiscardHandler)})
	if reply := g.decodeReply([]byte{0xff}, nil); reply.Code != hotline.CodeUnknown {
		t.Error(reply.Err())
	}
}

// Promise: a caller learns whether a failed command may have been committed, and tries again after
// each failure of replication that can pass.
func TestFailuresOfReplicationAreTransient(t *testing.T) {
	for cause, want := range map[error]hotline.Code{
		replica.ErrUnknown:     hotline.CodeUnknown,
		replica.ErrBusy:        hotline.CodeBusy,
		replica.ErrNotLeader:   hotline.CodeNotLeader,
		replica.ErrNoLeader:    hotline.CodeNotLeader,
		replica.ErrUnreachable: hotline.CodeNotLeader,
		replica.ErrStopped:     hotline.CodeNotLeader,
	} {
		err := RefusalFromReplicaError(cause)
		if hotline.CodeOf(err) != want || !IsTransient(err) {
			t.Errorf("%v becomes %v, want %s", cause, err, want)
		}
	}
}
