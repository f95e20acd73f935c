package review

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
)

// addEarlierCalls names the states that keep a call for consultations which this one replaces for
// others. They would come at the earlier time.
func (x *adviser) addEarlierCalls() {
	if x.Header.Kind != hotline.KindConsult {
		return
	}
	for _, call := range x.Around.Case.OurCalls() {
		var proposed hotline.Time
		if b, ok := call[0].Body.(*hotline.Consult); ok {
			proposed = b.Proposed
		}
		left := history.LeftOutOf(call, x.Header.To)
		if len(left) == 0 || proposed != 0 && proposed <= x.signer.Time() {
			continue
		}

		x.drawOn(call[0].TLP)
		if parties := x.format.PartyNames(left); proposed == 0 {
			x.say(EarlierCall, "write.check-keeps-call", "parties", parties)
		} else {
			x.say(EarlierCall, "write.check-keeps-time", "parties", parties, "time", x.format.UTC(proposed))
		}
	}
}
