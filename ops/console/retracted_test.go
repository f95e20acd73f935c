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
