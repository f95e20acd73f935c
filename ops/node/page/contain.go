package page

import (
	"fmt"
	"runtime"
)

// containPanic calls f, and returns its error, or one that reports its panic. Each goroutine of a
// channel needs its own call.
//
// Channels parse untrusted answers with large libraries. If a bug in one crashed the node, every
// other node would try to send the same page, and crash too.
func containPanic(f func() error) (err error) {
	defer func() {
		value := recover()
		if value == nil {
			return
		}
		// Other values may quote a request, with its secrets and addresses.
		cause := fmt.Sprintf("panic with a %T", value)
		if e, ok := value.(runtime.Error); ok {
			cause = e.Error()
		}
		err = fmt.Errorf("the channel's code has a fault (%s): tell the makers of Hotline", cause)
	}()
	return f()
}
