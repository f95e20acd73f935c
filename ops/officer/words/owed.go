package words

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// OwedName names the statement that fulfils a duty of either side, such as "Final report".
func (p *Formatter) OwedName(d *desk.DutyView) string {
	return codebook.Sentence(p.owedName(d.Class)) + p.DutySeatSuffix(d.Seat)
}

func (p *Formatter) owedName(d hotline.Duty) string {
	kind := d.Awaits().FulfilledBy()
	switch d {
	case hotline.DutyConsult, hotline.DutyAwaitConsult: // answered by a reply too, but it must not pass for an inquiry
		return p.Duty(d)
	case hotline.DutyDeliver:
		return p.Label("receipt")
	case hotline.DutyAcknowledge, hotline.DutyAwait:
		kind = hotline.KindAcknowledgement
	}
	if kind = cmp.Or(d.FulfilledBy(), kind); kind == 0 {
		return p.Duty(d)
	}
	return p.KindName(kind)
}
