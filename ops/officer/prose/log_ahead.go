package prose

import "example.org/hotline/hotline"

// LogAhead reports whether a time of the log lies in the future by its node's clock. An older node
// states no clock, which is then 0.
func LogAhead(logged, clock hotline.Time) bool {
	return clock != 0 && logged-clock > hotline.Time(hotline.SkewMark.Milliseconds())
}
