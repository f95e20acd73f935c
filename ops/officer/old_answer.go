package officer

import (
	"context"

	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
)

// CodeOldAnswer is the code of a failure that comes with a result, which may be out of date.
const CodeOldAnswer = "old-answer"

// CheckAge returns a failure with [CodeOldAnswer] if a request made with ctx got a stale answer.
// The failure says how old that was. ctx must come from desk.TrackStale.
func CheckAge(ctx context.Context) error {
	err := query.CheckCurrent(ctx)
	if err == nil {
		return nil
	}
	f := *fault.Explain(err)
	f.Code = CodeOldAnswer
	return &f
}
