package world

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// nightActs is what can happen to a party, and how often.
var nightActs = []struct {
	weight int64
	do     func(*night, *Party)
}{
	{24, (*night).writeAnyKind},
	{8, (*night).warn},
	{5, (*night).warnVictims},
	{3, (*night).warnInSteps},
	{4, (*night).inquire},
	{3, (*night).notify},
	{3, (*night).returnToCase},
	{20, (*night).doOneTask},
	{5, (*night).acknowledgeAll},
	{4, (*night).writeInWrongCase},
	{4, (*night).writeAheadOfCase},
	{3, (*night).writeUnreadable},
	{6, (*night).take},
	{3, (*night).retract},
	{2, (*night).withdrawDraft},
	{2, (*night).flood},
	{5, (*night).setRota},
	{3, (*night).fallAsleep},
	{5, (*night).breakChannels},
	{4, (*night).muteLeader},
	{4, (*night).refuseOfficer},
	{4, (*night).freezeLoop},
	{3, (*night).stallLog},
	{4, (*night).dropPages},
	{5, (*night).cutUplink},
	{2, (*night).cutOneLine},
	{3, (*night).cutAllLines},
	{3, (*night).loseNodes},
	{3, (*night).loseMajority},
	{8, (*night).misstartClock},
	{6, (*night).electWrongClock},
	{8, (*night).evade},
}

func (n *night) drawAct() func(*night, *Party) {
	var total int64
	for _, a := range nightActs {
		total += a.weight
	}
	at := n.Roll(total)
	for _, a := range nightActs {
		if at -= a.weight; at < 0 {
			return a.do
		}
	}
	panic("no act was drawn")
}

// draftNote is a draft, and the time in which it waited.
type draftNote struct {
	*hotline.Statement
	span
	author, signer string // posts, such as R1
}

// takeNote says that an officer took what a party waited for from a peer.
type takeNote struct {
	party *Party
	peer  hotline.Party
	at    hotline.Time
}

// rotaNote is a ladder on which the first and the second liaison and operator take turns.
type rotaNote struct {
	party        *Party
	since, begin hotline.Time // when it was submitted, and when the first shift began
	shift        hotline.Time
}

// atDesk is an officer with an open session.
type atDesk struct {
	*officer.Session
	n    *night
	p    *Party
	post string
	ctx  context.Context

	choseLabel bool // in this command
}

var errNothingToDo = errors.New("there is nothing to do")

// as runs one command of an officer, unless the party sleeps or is down. A refusal is part of the
// story.
func (n *night) as(p *Party, post, what string, do func(*atDesk) error) {
	if n.Now() < n.asleep[p] || p.Leader() == nil {
		return
	}
	s, err := p.OpenDesk(post)
	if err == nil {
		defer s.Close()
		err = do(&atDesk{Session: s, n: n, p: p, post: post, ctx: context.Background()})
	}
	if err == nil || errors.Is(err, errNothingToDo) {
		return
	}
	f := fault.Explain(err)
	n.note("%s fails to %s: %s: %s", p.Name(post), what, f.Code, f.Text)
	if f.Effect == fault.Unreachable || f.Effect == fault.Unknown || f.Code == string(hotline.CodeInternal) {
		n.T.Fatalf("%s has a leader, but %s cannot %s: %v", p.Code, post, what, err)
	}
}

// postsOf returns the posts that have one of the roles.
func postsOf(roles ...hotline.Role) (posts []string) {
	for _, post := range hotlinetest.Posts {
		if slices.Contains(roles, post.Role) {
			posts = append(posts, post.Name)
		}
	}
	return posts
}

// deskPosts are the officers who work with statements.
var deskPosts = postsOf(hotline.Liaison, hotline.Operator, hotline.Releaser, hotline.Authority)

// peerOf returns a random party other than these.
func (n *night) peerOf(not ...*Party) *Party {
	return pick(n.World, slices.DeleteFunc(slices.Clone(n.Parties), func(p *Party) bool { return slices.Contains(not, p) })...)
}

// noteSent notes the result of a submission.
func (d *atDesk) noteSent(sent *words.Sent, err error) error {
	if err != nil {
		return err
	}
	n := d.n
	for _, part := range append([]*words.Sent{sent}, sent.Further...) {
		st := part.Statement
		n.chosenLabels[st.ID] = n.chosenLabels[st.ID] || d.choseLabel
		what := fmt.Sprint(describe(st), " ", st.Label(), " ", n.contentOf(st).marks)
		switch {
		case slices.ContainsFunc(n.drafts, func(x *draftNote) bool { return x.Statement == st }) || slices.Contains(n.sent, st):
			// a warning lists the further parts twice
		case part.WaitsFor != nil:
			n.note("%s drafts %s, for %s to sign", d.Self.Name, what, part.WaitsFor.Name)
			n.drafts = append(n.drafts, &draftNote{st, span{n.Now(), forever}, d.post, part.WaitsFor.Name[len("XA-"):]})
		default:
			n.note("%s sends %s", d.Self.Name, what)
			n.sent = append(n.sent, st)
			n.endDraft(st.ID)
		}
	}
	return nil
}

func (n *night) endDraft(id hotline.ID) {
	for _, d := range n.drafts {
		if d.ID == id {
			d.until = n.Now()
		}
	}
}

// write sends a statement of a kind as an officer who may sign it.
func (n *night) write(p *Party, kind hotline.Kind, subject string, given form.Answers) {
	n.as(p, pick(n.World, postsOf(kind.Rules().Authors[0]...)...), "write "+kind.String(), func(d *atDesk) error {
		return d.sendForm(form.Of(kind), subject, given)
	})
}

// writeAnyKind draws from the table of kinds, until it finds one that the party can write now.
func (n *night) writeAnyKind(p *Party) {
	kinds := slices.DeleteFunc(hotline.Kinds(), func(r *hotline.Rules) bool { return form.Of(r.Kind) == nil })
	for tries, before := 0, len(n.story); tries < 4 && len(n.story) == before; tries++ {
		n.write(p, pick(n.World, kinds...).Kind, "", nil)
	}
}

// warn goes some of the way from a detection to an alert.
func (n *night) warn(p *Party) {
	subject := ""
	for _, kind := range []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert} {
		before := len(n.sent)
		n.write(p, kind, subject, nil)
		if len(n.sent) == before || n.Chance(20) {
			return
		}
		subject = n.sent[before].ID.String()
	}
}

// sentOne returns a random statement that fits, or nil.
func (n *night) sentOne(fits func(*hotline.Statement) bool) *hotline.Statement {
	list := slices.DeleteFunc(slices.Clone(n.sent), func(st *hotline.Statement) bool { return !fits(st) })
	if len(list) == 0 {
		return nil
	}
	return pick(n.World, list...)
}

// writeInWrongCase writes in a peer's case to a third party, which may never have heard of it.
func (n *night) writeInWrongCase(p *Party) {
	st := n.sentOne(func(st *hotline.Statement) bool { return st.InCase() != nil && slices.Contains(st.Header.To, p.Code) })
	if st == nil {
		return
	}
	n.writeInCase(p, n.peerOf(p, n.Party(st.Header.From)), st)
}

// writeAheadOfCase writes to a third party in a case whose opening is still on its way there. No
// node can know that this will be rejected.
func (n *night) writeAheadOfCase(p *Party) {
	opener := n.peerOf(p)
	third := n.peerOf(p, opener)
	n.cut(opener, n.faultEnd(), third)
	before := len(n.sent)
	n.write(opener, hotline.KindInformation, "", form.Answers{"to": {string(p.Code), string(third.Code)},
		"precedence": {"ROUTINE"}})
	if len(n.sent) > before {
		time.Sleep(time.Second)
		n.writeInCase(p, third, n.sent[before])
	}
}

func (n *night) writeInCase(p, to *Party, of *hotline.Statement) {
	n.write(p, pick(n.World, hotline.KindText, hotline.KindText, hotline.KindInformation), "",
		form.Answers{"to": {string(to.Code)}, "case": {of.ID.String()}, "status": {of.Header.Status.String()}})
}

// writeUnreadable sends a text that its addressee cannot decode, as a faulty program would.
func (n *night) writeUnreadable(p *Party) {
	h := p.Header(hotline.KindText, n.Now(), hotlinetest.To(n.peerOf(p).Code), hotlinetest.Precedence(n.precedence()))
	h.ConventionVersion = n.conventionVersion()
	st := p.By(h, hotlinetest.AlertBody(), "O1")
	n.as(p, "O1", "send an unreadable text", func(d *atDesk) error { return d.noteSent(d.Signer().Send(d.ctx, st.Raw, "")) })
}

func (n *night) retract(p *Party) {
	if st := n.sentOne(func(st *hotline.Statement) bool {
		return st.Header.From == p.Code && st.InCase() != nil && st.Header.Kind.Rules().OpensAck
	}); st != nil {
		n.write(p, hotline.KindRetract, st.ID.String(), nil)
	}
}

// flood sends one peer more texts than are paged or listed one by one.
func (n *night) flood(p *Party) {
	to, precedence := n.peerOf(p), n.precedence()
	status := pick(n.World, hotline.Actual, hotline.Actual, hotline.Exercise)
	n.as(p, "O1", "flood", func(d *atDesk) error {
		count := 7 + n.Roll(10)
		n.note("%s floods %s with %d %s %s texts", p.Code, to.Code, count, status, precedence)
		for i := range count {
			m, err := d.Composer().Fill(d.ctx, form.Of(hotline.KindText), "", form.Answers{"to": {string(to.Code)},
				"status": {status.String()}, "precedence": {precedence.String()}, "text": {fmt.Sprint("Notice ", i)}})
			if err == nil {
				_, err = d.Signer().Deliver(d.ctx, m)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// look returns what hotline status and the screen Now show to the officer.
func (d *atDesk) look() (*desk.StatusView, *board.Agenda, error) {
	status, err := d.Reader().StatusWithAllDuties(d.ctx)
	if err != nil {
		return nil, nil, err
	}
	return status, d.Reader().Agenda(d.ctx, status, nil), nil
}

// take says that an officer has telephoned a peer.
func (n *night) take(p *Party) {
	peer := n.peerOf(p).Code
	n.as(p, pick(n.World, deskPosts...), "take", func(d *atDesk) error { return d.take(peer) })
}

func (d *atDesk) take(peer hotline.Party) error {
	_, err := d.Connection().Take(d.ctx, peer, 0)
	if err != nil {
		return unlessNotOwed(err)
	}
	d.n.note("%s has telephoned %s", d.Self.Name, peer)
	d.n.takes = append(d.n.takes, takeNote{d.p, peer, d.n.Now()})
	if len(d.p.Seats) > 1 {
		time.Sleep(6 * time.Second) // the leader learns of it by a poll, which a skip would delay
	}
	return nil
}

func unlessNotOwed(err error) error {
	if fault.Explain(err).Code == string(hotline.CodeNotOwed) {
		return errNothingToDo
	}
	return err
}

// doOneTask lets officers look at Now, until one has something to do.
func (n *night) doOneTask(p *Party) {
	for tries, before := 0, len(n.story); tries < 3 && len(n.story) == before; tries++ {
		n.as(p, pick(n.World, deskPosts...), "do a task", func(d *atDesk) error {
			_, a, err := d.look()
			if err != nil {
				return err
			}
			tasks := slices.DeleteFunc(slices.Concat(a.Alarms, a.Tasks), func(t board.Task) bool { return t.Action == 0 })
			if len(tasks) == 0 {
				return errNothingToDo
			}
			return d.doOffered(pick(n.World, tasks...))
		})
	}
}

func (d *atDesk) doTask(t board.Task) error {
	switch t.Action {
	case board.Acknowledge:
		return d.acknowledge(t.Subject, new(hotline.Note))
	case board.AcknowledgeAll:
		return d.acknowledgeAll(t.Peer)
	case board.Release:
		return d.release(t.Subject)
	case board.Telephone:
		return d.take(t.Peer)
	case board.FillForm:
		return d.sendForm(form.Of(t.Form), t.Subject.String(), nil)
	}
	return errNothingToDo
}

func (d *atDesk) acknowledge(id hotline.ID, note *hotline.Note) error {
	v, st, err := d.Connection().Find(d.ctx, id.String())
	if err != nil {
		return err
	}
	m, err := d.Composer().Acknowledge(v, st, note)
	if err != nil {
		return err
	}
	return d.noteSent(d.Signer().Deliver(d.ctx, m))
}

func (d *atDesk) release(id hotline.ID) error {
	draft, err := d.Reader().Draft(d.ctx, id.String())
	if err != nil {
		return err
	}
	act := d.PrepareRelease(draft)
	err = act.Sign(d.ctx, review.Consent{})
	return d.noteSent(act.Sent(), err)
}

func (n *night) acknowledgeAll(p *Party) {
	peer := n.peerOf(p).Code
	n.as(p, pick(n.World, postsOf(hotline.Liaison)...), "acknowledge all", func(d *atDesk) error { return d.acknowledgeAll(peer) })
}

func (d *atDesk) acknowledgeAll(peer hotline.Party) error {
	r, err := d.Composer().PrepareBulkAck(d.ctx, peer, new(hotline.Note))
	if err != nil {
		return unlessNotOwed(err)
	}
	err = r.Sign(d.ctx, review.Consent{})
	d.n.note("%s acknowledges %d statements of %s", d.Self.Name, len(r.Acknowledged), peer)
	return err
}

// withdrawDraft withdraws the party's oldest draft.
func (n *night) withdrawDraft(p *Party) {
	i := slices.IndexFunc(n.drafts, func(d *draftNote) bool { return d.Header.From == p.Code && d.until == forever })
	if i < 0 {
		return
	}
	n.as(p, n.drafts[i].author, "withdraw a draft", func(d *atDesk) error {
		draft, err := d.Reader().Draft(d.ctx, n.drafts[i].ID.String())
		id, refused := d.Signer().WithdrawDraft(d.ctx, n.drafts[i].ID.String())
		if refused != nil {
			return refused
		}
		n.note("%s withdraws %s", d.Self.Name, id.Short())
		if n.endDraft(id); err == nil {
			for _, part := range draft.Further {
				n.endDraft(part.Statement.ID)
			}
		}
		return nil
	})
}

// clearDesk ends most of what pages, so that the checks see pages stop.
func (n *night) clearDesk(p *Party) {
	for range n.drafts {
		n.withdrawDraft(p)
	}
	for _, peer := range n.Parties {
		if peer != p {
			n.as(p, "L1", "acknowledge all", func(d *atDesk) error { return d.acknowledgeAll(peer.Code) })
		}
	}
}

// setRota submits a ladder with shifts. Its later rungs may name nobody who can act.
func (n *night) setRota(p *Party) {
	const shifts = 96
	note := rotaNote{party: p, begin: n.Now() / minute * minute, shift: pick(n.World, 25*minute, 70*minute)}
	rota := func(name string, role hotline.Role) hotline.Rota {
		r := hotline.Rota{Name: name, Zone: "UTC"}
		for _, post := range postsOf(role) {
			r.People = append(r.People, p.Name(post))
		}
		for i := range shifts {
			r.Watches = append(r.Watches, hotline.Watch{Minutes: uint64(note.shift / minute), People: 1 << (i % 2)})
		}
		return r
	}
	rungs := func(first uint64, rota string) []hotline.Rung {
		list := []hotline.Rung{
			{Permille: first, Office: "desk", Targets: []string{rota}, Repeat: pick[uint64](n.World, 0, 300)},
			{Permille: 1000, Office: "director", Targets: []string{pick(n.World, rota, p.Name("A1"))},
				Repeat: pick[uint64](n.World, 0, 0, 500, 2000)},
			{Permille: 4000, Office: "authority", Targets: []string{p.Name("A1")}}}
		return list[:2+n.Roll(2)]
	}
	l := &hotline.Ladder{Number: uint64(len(n.rotas) + 1), From: note.begin, Until: note.begin + shifts*note.shift,
		Rotas: []hotline.Rota{rota("liaisons", hotline.Liaison), rota("operators", hotline.Operator)},
		Owing: rungs(500, "operators"), Receiving: rungs(0, "liaisons")}
	n.as(p, "A1", "submit a ladder", func(d *atDesk) error {
		_, err := d.Signer().Deliver(d.ctx, &compose.Message{Kind: hotline.KindLadder, Status: hotline.Actual,
			Precedence: hotline.Routine, Body: l})
		if err == nil {
			note.since = n.Now()
			n.rotas = append(n.rotas, note)
			n.note("%s sets a ladder with shifts of %d minutes, L1 and O1 first: owing %v, receiving %v", d.Self.Name,
				note.shift/minute, l.Owing, l.Receiving)
		}
		return err
	})
}

func (n *night) fallAsleep(p *Party) {
	n.asleep[p] = n.Now() + n.minutes(20, 120)
	n.note("the officers of %s sleep until %s", p.Code, clockTime(n.asleep[p]))
}
