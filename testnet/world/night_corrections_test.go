package world

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(correctionsHold) }) }

// correctionsHold checks that once a party has taken back an address, none of its standing reports
// to the same readers lists it. It plays its own case in the evening, so that every night has one.
type correctionsHold struct {
	alert     *hotline.Statement
	wrong     *mark
	corrected bool
}

func (c *correctionsHold) step(n *night) {
	if c.alert != nil || n.Now() > n.begin+2*hour {
		return
	}
	p := pick(n.World, n.Parties...)
	victim := n.peerOf(p)
	right, target := n.newRow(p, victim)
	wrong, _ := n.newRow(p, victim)
	c.wrong = n.marksIn([]byte(wrong))[0]
	c.alert = n.warnAtOnce(p, "", form.Answers{"status": {"ACTUAL"}, "observation": {right, wrong}})
	if c.alert == nil || c.alert.Header.Kind != hotline.KindAlert {
		c.alert = nil
		return
	}
	id := c.alert.ID.String()
	n.as(p, "T1", "write as a technician", func(d *atDesk) error { // nothingLeaves judges this
		return d.sendPlain(hotline.KindText, "", form.Answers{"to": {string(n.peerOf(p, victim).Code)}, "case": {id},
			"text": {d.words(target.String())}})
	})
	var drafts []hotline.ID
	for _, given := range []form.Answers{{"text": {"No news."}}, {"text": {"We erred."}, "wrong": {c.wrong.String()}}} {
		given["releaser"] = []string{p.Name("R1")}
		before := len(n.drafts)
		n.as(p, "O1", "follow up", func(d *atDesk) error { return d.sendPlain(hotline.KindSupplement, id, given) })
		if len(n.drafts) > before {
			drafts = append(drafts, n.drafts[before].ID)
		}
	}
	n.releaseAtOneInstant(p, drafts)
	c.corrected = n.sent[len(n.sent)-1].Header.Kind == hotline.KindRetract
}

// sendPlain sends a form with just these answers.
func (d *atDesk) sendPlain(kind hotline.Kind, subject string, given form.Answers) error {
	m, err := d.Composer().Fill(d.ctx, form.Of(kind), subject, given)
	if err != nil {
		return err
	}
	return d.noteSent(d.Signer().Deliver(d.ctx, m))
}

// releaseAtOneInstant checks and signs each draft before the first one reaches the log, as desks do
// that release at the same time.
func (n *night) releaseAtOneInstant(p *Party, drafts []hotline.ID) {
	var signed [][]byte
	for _, id := range drafts {
		n.as(p, "R1", "countersign", func(d *atDesk) error {
			draft, err := d.Reader().Draft(d.ctx, id.String())
			if err != nil {
				return err
			}
			r := d.Composer().ReviewDraft(d.ctx, &words.Formatter{Book: codebook.Open(codebook.English)}, draft)
			if r.Texts("not-releasable") != nil || r.Admit(review.Consent{}) != nil {
				return errNothingToDo
			}
			for _, part := range append([]*history.Draft{draft}, draft.Further...) {
				raw, err := hotline.Countersign(part.Statement.Raw, d.Key)
				if err != nil {
					return err
				}
				signed = append(signed, raw)
			}
			return nil
		})
	}
	for _, raw := range signed {
		n.as(p, "R1", "release", func(d *atDesk) error { return d.noteSent(d.Signer().Send(d.ctx, raw, "")) })
	}
}

func (c *correctionsHold) judge(n *night) (list []breach) {
	if c.alert == nil {
		return nil
	}
	p := n.Party(c.alert.Header.From)
	j := &caseJudge{log: acceptedStatements(n.logs[p.Code])}
	for _, e := range j.log {
		st := e.Statement
		if c.corrected && st.Header.From == p.Code && len(st.Header.To) > 0 && !j.isRetracted(st) && slices.ContainsFunc(
			rowsOf(n.contentOf(st).body), func(r hotline.TrafficRow) bool { return r.Source == c.wrong.String() }) {
			list = append(list, breach{"a correction is undone", p, e.Entry.Time, fmt.Sprintf("%s is in %s", c.wrong, describe(st))})
		}
	}
	return list
}
