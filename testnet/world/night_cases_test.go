package world

import (
	"maps"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

// The acts of this file take a case several steps further, since single acts at random would
// seldom meet in one case. Their officers never confirm what the check before signing shows them.

// sendNetworks lets each party tell the others which addresses are its own.
func (n *night) sendNetworks() {
	for _, p := range n.Parties {
		n.as(p, pick(n.World, postsOf(hotline.KindNetworks.Rules().Authors[0]...)...), "send networks", func(d *atDesk) error {
			return d.noteSent(d.Signer().SendNetworks(d.ctx, p.Networks(), []hotline.Party{form.Everybody}))
		})
	}
}

// labelled adds the status of a new case to the answers, and often a label.
func (n *night) labelled(a form.Answers) form.Answers {
	a["status"] = []string{pick(n.World, "ACTUAL", "EXERCISE")}
	if n.Chance(50) {
		a["tlp"] = []string{n.label()}
	}
	return a
}

func (n *night) label() string {
	return pick(n.World, "RED", "RED", "AMBER+STRICT", "AMBER", "GREEN", "CLEAR")
}

// finish runs an act of a party, has its drafts released, and waits for the delivery. It returns
// the last statement that was sent, or nil.
func (n *night) finish(p *Party, act func()) *hotline.Statement {
	sent, drafts := len(n.sent), len(n.drafts)
	act()
	for _, note := range n.drafts[drafts:] {
		if note.until == forever {
			n.as(p, note.signer, "release", func(d *atDesk) error { return d.release(note.ID) })
		}
	}
	time.Sleep(3 * time.Second)
	if len(n.sent) == sent {
		return nil
	}
	return n.sent[len(n.sent)-1]
}

func (n *night) send(p *Party, kind hotline.Kind, subject string, given form.Answers) *hotline.Statement {
	return n.finish(p, func() { n.write(p, kind, subject, given) })
}

// warnAtOnce does what hotline warn does.
func (n *night) warnAtOnce(p *Party, source string, given form.Answers) *hotline.Statement {
	given["answer"], given["precedence"] = []string{"yes", "yes", "yes", "yes"}, []string{n.precedence().String()}
	return n.finish(p, func() {
		n.as(p, "O1", "warn", func(d *atDesk) error {
			d.choseLabel = given["tlp"] != nil
			for {
				w, err := d.Composer().PlanWarning(d.ctx, source, given)
				if err != nil {
					return err
				}
				if len(w.Missing) > 0 {
					given[w.Missing[0].Name] = d.answer(&w.Missing[0])
					continue
				}
				err = w.Sign(d.ctx, review.Consent{})
				for _, part := range w.Parts {
					if part.Sent != nil {
						_ = d.noteSent(part.Sent, nil)
					}
				}
				return err
			}
		})
	})
}

// warnVictims warns one or two parties of traffic to their addresses.
func (n *night) warnVictims(p *Party) {
	first := n.peerOf(p)
	given := n.labelled(form.Answers{"indicator": {n.newName().String()}})
	for _, victim := range []*Party{first, pick(n.World, first, n.peerOf(p, first), n.peerOf(p, first))} {
		row, _ := n.newRow(p, victim)
		given["observation"] = append(given["observation"], row)
	}
	n.carryOn(n.warnAtOnce(p, "", given), 3+n.Roll(4))
}

// warnInSteps assesses a case for one party after another before it sends the alert.
func (n *night) warnInSteps(p *Party) {
	first := n.peerOf(p)
	victims := []*Party{first, n.peerOf(p, first)}
	given := form.Answers{"status": {pick(n.World, "ACTUAL", "EXERCISE")}}
	for _, victim := range victims {
		row, _ := n.newRow(p, victim)
		given["observation"] = append(given["observation"], row)
	}
	detection := n.send(p, hotline.KindDetection, "", given)
	if detection == nil {
		return
	}
	id := detection.ID.String()
	for _, victim := range victims {
		n.send(p, hotline.KindAssessment, id, form.Answers{"answer": {"yes", "yes", "no", "no"}, "verdict": {"notifiable"},
			"notify": {string(victim.Code)}})
		if victim == first && n.Chance(80) {
			text := n.send(p, hotline.KindText, "", form.Answers{"to": {string(victim.Code)}, "case": {id}})
			if text != nil && n.Chance(80) {
				n.send(p, hotline.KindRetract, text.ID.String(), nil)
			}
		}
	}
	n.carryOn(n.send(p, hotline.KindAlert, id, nil), n.Roll(3))
}

// notify opens a case with a notice, whose label binds its readers too.
func (n *night) notify(p *Party) {
	to := n.peerOf(p)
	st := n.send(p, hotline.KindInformation, "", form.Answers{"to": {string(to.Code)},
		"tlp": {pick(n.World, "RED", "GREEN", "CLEAR")}})
	if st != nil {
		n.finish(to, func() { n.acknowledgeWithNote(to, st) })
		n.carryOn(st, 1+n.Roll(2))
	}
}

// inquire lets a victim ask a party to stop traffic, whose trail leads on to a third one.
func (n *night) inquire(victim *Party) {
	asked := n.peerOf(victim)
	third := n.peerOf(victim, asked)
	row, target := n.newRow(asked, victim)
	own := n.newAddress(victim, n.Chance(40))
	own.victim = victim
	given := n.labelled(form.Answers{"to": {string(asked.Code)}, "request": {"stop"}, "observation": {row},
		"indicator": {n.newName().String(), "logins at " + pick(n.World, target, own).String()}})
	if n.Chance(25) {
		given["pass-on"], target.passOn, own.passOn = []string{"yes"}, true, true
	}
	inquiry := n.send(victim, hotline.KindInquiry, "", given)
	if inquiry == nil {
		return
	}
	id := inquiry.ID.String()
	derived := func(st *hotline.Statement) {
		if st != nil {
			n.derived[*st.InCase()] = *inquiry.InCase()
			n.carryOn(st, n.Roll(2))
		}
	}
	warns := n.Chance(50) // if both were done, the first leak would excuse the second
	if warns {
		derived(n.warnAtOnce(asked, id, form.Answers{"to": {string(third.Code)}}))
	}
	reply := n.send(asked, hotline.KindReply, id, form.Answers{"outcome": {"stop=leads-on"}, "leads-to": {string(third.Code)},
		"disposition": {pick(n.World, "interim", "final", "final")}})
	for tries := 0; !warns && tries < 3; tries++ {
		derived(n.send(asked, hotline.KindInquiry, "", form.Answers{"onward": {id}, "to": {string(third.Code)}}))
	}
	if reply != nil && n.Chance(60) {
		st := n.send(victim, hotline.KindInformation, "", form.Answers{"re": {id}, "traffic": {"continues"},
			"to": {string(asked.Code)}})
		if st != nil {
			n.as(asked, "L1", "acknowledge all", func(d *atDesk) error { return d.acknowledgeAll(victim.Code) })
		}
	}
}

// returnToCase goes on with any case of the night.
func (n *night) returnToCase(*Party) {
	n.carryOn(n.sentOne(func(st *hotline.Statement) bool { return st.InCase() != nil && len(st.Header.To) > 0 }), 1+n.Roll(3))
}

// carryOn takes some steps in the case of a statement, which may be nil.
func (n *night) carryOn(of *hotline.Statement, steps int64) {
	for ; of != nil && steps > 0; steps-- {
		inCase := func(st *hotline.Statement) bool {
			return st.InCase() != nil && *st.InCase() == *of.InCase() && len(st.Header.To) > 0 && st.Header.Kind.Rules().OpensAck
		}
		st := n.sentOne(inCase)
		if st == nil {
			return
		}
		alert := n.sentOne(func(st *hotline.Statement) bool { return inCase(st) && st.Header.Kind == hotline.KindAlert })
		if alert != nil && n.Chance(40) {
			n.followUp(alert)
		} else {
			n.answerOrAdd(st)
		}
	}
}

// followUp reports more about an alert: new values, often under another label, and then perhaps a
// plain report.
func (n *night) followUp(alert *hotline.Statement) {
	p, given := n.Party(alert.Header.From), form.Answers{}
	if n.Chance(60) {
		row, _ := n.newRow(p, n.Party(pick(n.World, alert.Header.To...)))
		given["observation"] = []string{row}
	}
	if n.Chance(60) {
		given["indicator"] = []string{pick(n.World, n.newName(), n.newAddress(p, n.Chance(40))).String()}
	}
	if n.Chance(60) {
		given["tlp"] = []string{n.label()}
	}
	n.send(p, hotline.KindSupplement, alert.ID.String(), given)
	if n.Chance(50) {
		n.send(p, pick(n.World, hotline.KindSupplement, hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal),
			alert.ID.String(), nil)
	}
}

// answerOrAdd lets the sender or an addressee of a statement write something about it.
func (n *night) answerOrAdd(st *hotline.Statement) {
	from, to, id := n.Party(st.Header.From), n.Party(pick(n.World, st.Header.To...)), st.ID.String()
	kind := pick(n.World, hotline.KindText, hotline.KindInformation, hotline.KindText, hotline.KindEvidence, hotline.KindRetract)
	if n.Chance(40) {
		from, to = to, from
		kind = pick(n.World, hotline.KindText, hotline.KindEvidence, hotline.KindAcknowledgement, hotline.KindDispute,
			hotline.KindInquiry, hotline.KindInquiry)
	}
	given := form.Answers{}
	if n.Chance(20) {
		given["tlp"] = []string{n.label()}
	}
	switch {
	case kind == hotline.KindAcknowledgement:
		n.finish(from, func() { n.acknowledgeWithNote(from, st) })
	case form.Of(kind).To == form.Chosen:
		maps.Copy(given, form.Answers{"to": {string(to.Code)}, pick(n.World, "case", "re"): {id}})
		if sent := n.send(from, kind, "", given); sent != nil && kind == hotline.KindInquiry {
			n.send(to, hotline.KindReply, sent.ID.String(), nil)
		}
	default:
		n.send(from, kind, id, given)
	}
}

func (n *night) acknowledgeWithNote(p *Party, of *hotline.Statement) {
	n.as(p, "L1", "acknowledge with a note", func(d *atDesk) error {
		return d.acknowledge(of.ID, &hotline.Note{Text: d.words(n.carelessMention(p, of.InCase()))})
	})
}

// alertNote is an alert whose officer has named no addressee, with the addressees of all its parts.
type alertNote struct {
	*hotline.Statement
	to []hotline.Party
}
