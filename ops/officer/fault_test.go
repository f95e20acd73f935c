package officer_test

import (
	"context"
	"fmt"
	"testing"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
)

// Promise: an officer who stops a command is not told that the network is down.
func TestStoppedIsNotUnreachable(t *testing.T) {
	for cause, want := range map[error]string{
		context.Canceled: string(fault.CodeStopped), context.DeadlineExceeded: string(fault.CodeUnreachable),
	} {
		if got := fault.Explain(fmt.Errorf("%w: %w", desk.ErrUnreachable, cause)); got.Code != want {
			t.Errorf("%v is explained as %q, want %s", cause, got.Text, want)
		}
	}
}
