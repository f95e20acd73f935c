package console

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: Now says that our reply was retracted, and offers the form for another.
func TestRetractedReplyIsOwedAgain(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	q := b.XB.By(b.XB.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XA")),
		&hotline.Inquiry{Questions: []string{"Whose?"}}, "O1", "R1")
	about := func(k hotline.Kind, re hotline.ID, o hotlinetest.Option) *hotline.Statement {
		return b.XA.By(b.XA.Header(k, b.Time(), hotlinetest.To("XB"), hotlinetest.In(*q.InCase()), hotlinetest.Re(re), o),
			&hotline.Words{Text: "Words"}, "O1", "R1")
	}
	reply := about(hotline.KindReply, q.ID, hotlinetest.Disposes(hotline.Conclusive))
	b.Group.Take(q, reply, about(hotline.KindRetract, reply.ID, hotlinetest.Reason("mistaken")))
	b.Until("/", "We retracted our answer or report to", "/reply?about="+q.ID.String())
}

// Promise: if a request to stop outlasts the warning, all who read of the attack learn of the
// retraction. The victim is asked what it sees, until it has said so.
func TestRetractedWarningShowsBesideTheRequest(t *testing.T) {
	after(t, (*play).warn, []string{"XB stop"}, func(p *play) {
		told, prompt := said("warning-retracted"), "retract our request"
		xa, xb := p.desks["XA"], p.desks["XB"]
		xa.send(hotline.KindRetract, p.newest("XB", hotline.KindAlert).Statement, "text=No attack.", "reason=unfounded")
		p.acknowledge()
		for _, page := range []string{"/", "/shift", "status", p.cases["XB"]} {
			xb.refreshed().shows(page, told, prompt)
		}
		xb.shows("/print/hotline", told)
		xb.shows("/print/hotline/"+p.id.Key(), told)
		xa.shows("status", told, "!"+prompt)
		p.desks["XC"].shows("status", "!"+told)
		p.do("XB continues")
		xb.shows("status", told, "!"+prompt)
	})
}
