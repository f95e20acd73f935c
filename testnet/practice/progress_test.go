package practice

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Promise: a task that is done out of order counts, and is timed from the task before it.
// Only the FLASH is timed from its arrival whatever was done meanwhile.
func TestTasksOutOfOrder(t *testing.T) {
	x := &progress{flash: &desk.InboxItem{Time: 100},
		done: map[task]hotline.Time{taskWarn: 50, taskHandOver: 200, taskAcknowledge: 300, taskStop: 700}}
	if got := x.current(); got != taskCorrect {
		t.Errorf("the current task is %q, want %q", got, taskCorrect)
	}
	want := map[task]hotline.Time{taskWarn: 0, taskHandOver: 100, taskAcknowledge: 100, taskStop: 300, taskCorrect: 0}
	for task, began := range want {
		if got := x.began(task); got != began {
			t.Errorf("%s began at %d, want %d", task, got, began)
		}
	}
}
