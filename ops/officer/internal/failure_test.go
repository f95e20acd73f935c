package internal_test

import (
	"context"
	"fmt"
	"testing"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/failure"
)

// Promise: an officer who stops a command is not told that the network is down.
func TestStoppedIsNotUnreachable(t *testing.T) {
	for cause, want := range map[error]string{
		context.Canceled: string(failure.CodeStopped), context.DeadlineExceeded: string(failure.CodeUnreachable),
	} {
		if got := failure.Explain(fmt.Errorf("%w: %w", desk.ErrUnreachable, cause)); got.Code != want {
			t.Errorf("%v is explained as %q, want %s", cause, got.Text, want)
		}
	}
}
