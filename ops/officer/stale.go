package officer

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

const staleHint = "tell a technician: hotline ready names the cause; hotline card has the numbers to call meanwhile"

// CheckCurrent returns a failure with CodeNotLeader if a request made with ctx got a stale answer.
// The failure says how old that was. ctx must come from desk.TrackStale.
func CheckCurrent(ctx context.Context) error {
	s := desk.StaleAnswer(ctx)
	switch {
	case s == nil:
		return nil
	case s.AsOf == 0:
		return Say(hotline.CodeNotLeader, staleHint, "stale-empty", "node", view.OneLine(s.Node))
	}
	minutes := s.Age/uint64(time.Minute.Milliseconds()) + 1
	return Say(hotline.CodeNotLeader, staleHint, "stale", "node", view.OneLine(s.Node), "time", view.Clock(s.AsOf),
		"minutes", minutes)
}

// DoubtIfStale returns err, unless it says that something does not exist or does not wait, and
// rests on a stale answer. It then returns the failure of CheckCurrent.
func DoubtIfStale(ctx context.Context, err error) error {
	if stale := CheckCurrent(ctx); err != nil && stale != nil {
		switch hotline.Code(Explain(err).Code) {
		case hotline.CodeNotOwed, hotline.CodeNotFound:
			return stale
		}
	}
	return err
}
