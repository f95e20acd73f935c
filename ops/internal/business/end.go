package business

import (
	"strings"
	"time"

	"example.org/hotline/ops/strict"
)

// DateAlone returns the date on which a vote or a notice ends, if the typed end has no time of day
// and so means 00:00. For any other text it returns "".
func DateAlone(end string) string {
	t, _, err := strict.Time(end)
	if err != nil || strings.Contains(end, ":") {
		return ""
	}
	return t.Format(time.DateOnly)
}
