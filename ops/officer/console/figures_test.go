package console

import (
	"testing"
	"time"

	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the desk leads to the response times, which count a message that nobody has
// acknowledged. The page offers other periods, other languages and a table, and refuses a wrong
// period.
func TestResponseTimesAtTheDesk(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	b.Group.Take(b.XB.Text(hotlinetest.Epoch, "XA", "Words"))
	b.Pass(2 * time.Hour)

	b.Until("/shift", `href="/figures?instrument=hotline"`)
	b.Browser.Get("/figures").Has("we had to acknowledge: 1", "≥ 2 h", "month=2025-12", "format=csv", "in=ar")
	b.Browser.Get("/figures?in=ar").Has(`dir="rtl"`)
	b.Browser.Get("/figures?month=2025-12").Has("Nothing needed a response")
	b.Browser.Get("/figures?format=csv").Has("total,,our_acknowledgement,1,")
	b.Browser.Get("/figures?month=never").Has("is no month")
}
