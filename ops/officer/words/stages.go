package words

import (
	"strconv"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// TimeLeft says how far away a deadline is, such as "in 30 days" or "OVERDUE by 4 min".
func (p *Formatter) TimeLeft(deadline, now hotline.Time) string {
	const day = 24 * time.Hour
	left := time.Duration(deadline-now) * time.Millisecond
	span := p.Remaining(left)
	if left.Abs() >= 2*day { // so the plural is always right
		span = p.Text("unit.days", "n", strconv.Itoa(int(left.Abs().Round(day)/day)))
	}
	if left < 0 {
		return p.Say("overdue-by", "span", span)
	}
	return p.Say("in", "span", span)
}

// Stage says how far our statement has come towards an addressee.
func (p *Formatter) Stage(s desk.Stage) string {
	if p.Plain {
		switch s {
		case desk.StageTendered:
			return p.Text("console.mark-sending")
		case desk.StageReceived:
			return p.Text("console.mark-delivered")
		}
	}
	return p.Word(codebook.Stages, string(s))
}

// caseStage names the stage of a case as a whole. There TENDERED lasts beyond delivery.
func (p *Formatter) caseStage(s desk.Stage) string {
	if p.Plain && s == desk.StageTendered {
		return p.Text("console.reached-warned")
	}
	return p.Word(codebook.Stages, string(s))
}

// pairStage names the stage of a case between two parties. We may be the one that received it.
func (p *Formatter) pairStage(s desk.Stage) string {
	if s == desk.StageTendered {
		return p.Stage(s)
	}
	return p.Word(codebook.Stages, string(s))
}
