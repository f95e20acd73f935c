package failure

import (
	"context"
	"fmt"
	"testing"

	"example.org/hotline/hotline/desk"
)

// Promise: an officer who stops a command is not told that the network is down.
func TestStoppedIsNotUnreachable(t *testing.T) {
	for cause, want := range map[error]string{
		context.Canceled: string(CodeStopped), context.DeadlineExceeded: string(CodeUnreachable),
	} {
		if got := Explain(fmt.Errorf("%w: %w", desk.ErrUnreachable, cause)); got.Code != want {
			t.Errorf("%v is explained as %q, want %s", cause, got.Text, want)
		}
	}
}
