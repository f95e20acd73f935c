package officer

import "example.org/hotline/ops/officer/fault"

// maxUnanswered is how many submissions in a row may go unanswered before an act gives up.
const maxUnanswered = 2

// Outage ends an act of many statements once our group has stopped answering. Each further attempt
// would wait for its own timeout. The zero value is ready for use.
type Outage struct {
	unanswered int
	cause      error
}

// Try calls submit, unless the group is out of reach. It then returns the failure that showed so.
func (o *Outage) Try(submit func() error) error {
	if o.unanswered == maxUnanswered {
		return o.cause
	}
	err := submit()
	if err == nil || fault.Explain(err).Effect < fault.Unreachable {
		o.unanswered = 0
	} else {
		o.unanswered++
		o.cause = err
	}
	return err
}
