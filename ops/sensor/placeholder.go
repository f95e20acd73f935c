package sensor

import "regexp"

// A hit must name a rule, so these texts take its place if the source has none. Logs hold them, and
// a hit has no field that marks them: never change one.
const (
	noIndicators = "inquiry without indicators"
	noTitle      = "report without a title"
)

var placeholder = regexp.MustCompile(`^(TLP:\S+ )?(` + noIndicators + `|` + noTitle + `|` +
	`(\((expired on [-0-9]+|port \d+)\) ?)+|` + // the details of a report without a title
	unknownIncident + `|other|` + // an event of no known type, without details
	`rule \d+:0)$`) // an alert with neither name nor number

// IsPlaceholder reports whether one of a hit's signatures only says that its source named no rule.
func IsPlaceholder(signature string) bool { return placeholder.MatchString(signature) }
