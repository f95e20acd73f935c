package world

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/invariants"
)

// This file works out what needed a person, from the statements in a log and the notes of a night.

// The sorts of items.
const (
	toAcknowledge = "a statement that we have not acknowledged"
	overdueDuty   = "an overdue duty"
	unreceipted   = "our statement without a receipt"
	unanswered    = "our statement without an acknowledgement"
	refused       = "our statement that the peer rejected"
	unreadable    = "our statement that the peer cannot read"
	waitingDraft  = "a draft"
	weRejected    = "a statement that we rejected"
	alertedForUs  = "an alert that our group had to send"
)

// item is something ACTUAL that may need a person.
type item struct {
	sort       string
	duty       hotline.Duty // 0 if it is none
	subject    *hotline.Statement
	peers      []hotline.Party // a page that names one of these covers it
	precedence hotline.Precedence
	made       hotline.Time // when the subject was logged
	// open is the time in which the item surely exists. Where the promise leaves room, it may exist
	// until lastsUntil.
	open       span
	lastsUntil hotline.Time
	due        hotline.Time // of the first page
	canAct     func(officer string, at hotline.Time) bool
}

func (it *item) String() string {
	what := it.sort
	if it.sort == overdueDuty {
		what = "the duty to " + it.duty.String()
	}
	return fmt.Sprintf("%s (%s %s %s, peer %v, open since %s, due %s)", what, it.precedence, it.subject.Header.Kind,
		it.subject.ID.Short(), it.peers, clockTime(it.open.from), clockTime(it.due))
}

func urgent(p hotline.Precedence) bool { return p == hotline.Flash || p == hotline.Immediate }

func (it *item) pagesOnce() bool { return it.sort == weRejected || it.sort == alertedForUs }

// waitsForPeer reports whether an officer can take the item.
func (it *item) waitsForPeer() bool {
	return slices.Contains([]string{unreceipted, unanswered, refused, unreadable, weRejected}, it.sort)
}

// whoCanDo holds the roles that can begin to do each of our duties. Reports and ratifications
// are no items: they have days or weeks, and only their ladder pages.
var whoCanDo = map[hotline.Duty][]hotline.Role{
	hotline.DutyAcknowledge: {hotline.Liaison},
	hotline.DutyAssess:      {hotline.Operator},
	hotline.DutyAlert:       {hotline.Operator, hotline.Releaser},
	hotline.DutyReply:       {hotline.Operator, hotline.Releaser, hotline.Authority},
	hotline.DutyConsult:     {hotline.Operator, hotline.Releaser, hotline.Authority},
	hotline.DutyAssist:      {hotline.Operator, hotline.Authority},
}

// partyRecord is one party's night.
type partyRecord struct {
	*Party
	n          *night
	statements []invariants.Logged // sent or accepted
	duties     []*invariants.Owed
	items      []*item
}

func (n *night) recordOf(p *Party) *partyRecord {
	r := &partyRecord{Party: p, n: n}
	log := n.trueLog(p)
	book, err := invariants.Duties(p.Code, log)
	if err != nil {
		panic(err)
	}
	r.duties = book.All
	for _, e := range log {
		if c, ok := e.Content.(*hotline.Received); ok && c.Code != "" {
			r.add(&item{sort: weRejected, subject: e.Statement, peers: []hotline.Party{e.Statement.Header.From},
				made: e.Entry.Time, open: span{e.Entry.Time, forever}, lastsUntil: forever, due: e.Entry.Time,
				canAct: r.holds(deskPosts...)})
		} else if e.Statement != nil {
			r.statements = append(r.statements, e)
		}
	}
	for _, o := range r.duties {
		r.addDuty(o)
	}
	for _, e := range r.statements {
		r.addRefusal(e)
		r.addAutomaticAlert(e)
	}
	for _, d := range n.drafts {
		if d.Header.From == p.Code {
			until := min(d.until, d.Header.Issued+day) // then it can't be released any more
			r.add(&item{sort: waitingDraft, subject: d.Statement, peers: n.peersInPagesOf(d),
				open: span{d.from, until}, lastsUntil: until, due: d.from, canAct: r.holds(d.signer)})
		}
	}
	return r
}

// peersInPagesOf returns the peers that the page of a draft may name. Drafts with the same first
// author and time of issue share one page, whatever their peers (SPEC §6.19).
func (n *night) peersInPagesOf(d *draftNote) []hotline.Party {
	peers := []hotline.Party{""}
	for _, x := range n.drafts {
		if x.Header.Authors[0] == d.Header.Authors[0] && x.Header.Issued == d.Header.Issued {
			peers = append(peers, x.Header.To...)
		}
	}
	return peers
}

func (r *partyRecord) add(it *item) {
	if it.precedence == 0 {
		it.precedence = it.subject.Header.Precedence
	}
	if it.subject.Header.Status == hotline.Actual {
		r.allowForRestarts(it)
		r.endWithVisit(it)
		r.items = append(r.items, it)
	}
}

// first returns the first statement that fits; its time is forever if none does.
func (r *partyRecord) first(fits func(st *hotline.Statement, at hotline.Time) bool) (*hotline.Statement, hotline.Time) {
	for _, e := range r.statements {
		if fits(e.Statement, e.Entry.Time) {
			return e.Statement, e.Entry.Time
		}
	}
	return nil, forever
}

func (r *partyRecord) find(id hotline.ID) (*hotline.Statement, hotline.Time) {
	return r.first(func(st *hotline.Statement, _ hotline.Time) bool { return st.ID == id })
}

func (r *partyRecord) holds(posts ...string) func(string, hotline.Time) bool {
	return func(officer string, _ hotline.Time) bool {
		return slices.ContainsFunc(posts, func(post string) bool { return r.Name(post) == officer })
	}
}

// onCall reports whether an officer is a liaison or operator whose shift it is.
func (r *partyRecord) onCall(officer string, at hotline.Time) bool {
	posts := postsOf(hotline.Liaison, hotline.Operator)
	for _, rota := range r.n.rotas {
		if rota.party == r.Party && rota.since <= at {
			turn := fmt.Sprint(1 + (at-rota.begin)/rota.shift%2)
			posts = []string{"L" + turn, "O" + turn}
		}
	}
	return r.holds(posts...)(officer, at)
}

func openSpan(o *invariants.Owed) span {
	if o.Closed == 0 {
		return span{o.Opened, forever}
	}
	return span{o.Opened, o.Closed}
}

func (r *partyRecord) addDuty(o *invariants.Owed) {
	st, made := r.find(o.Subject)
	it := &item{duty: o.Class, subject: st, made: made, peers: []hotline.Party{o.Peer}, open: openSpan(o),
		lastsUntil: openSpan(o).until, due: o.Deadline, canAct: r.onCall}
	switch roles := whoCanDo[o.Class]; {
	case o.Class == hotline.DutyDeliver && !st.Header.Kind.Rules().OpensAck:
		return
	case o.Class == hotline.DutyDeliver:
		it.sort = unreceipted
	case o.Class == hotline.DutyAwait:
		it.sort = unanswered
	case o.Class == hotline.DutyAcknowledge:
		it.sort, it.canAct = toAcknowledge, r.holds(postsOf(roles...)...)
	case roles != nil:
		it.sort, it.canAct = overdueDuty, r.holds(postsOf(roles...)...)
		if st.Header.Disposition != 0 { // an interim answer passes on the request's precedence
			request, _ := r.find(*st.Header.Re)
			it.precedence = request.Header.Precedence
		}
		it.open = span{o.Deadline, min(it.open.until, r.revised(o))}
	default:
		return
	}
	r.add(it)
}

// revised returns when a retraction or a new verdict may have ended a duty, or an automatic alert
// that could no longer go to the guest. invariants.Duties follows none of these.
func (r *partyRecord) revised(o *invariants.Owed) hotline.Time {
	_, at := r.first(func(st *hotline.Statement, at hotline.Time) bool {
		h := &st.Header
		if !sameCase(h.Case, o.Case) {
			return false
		}
		if o.Class == hotline.DutyAlert {
			guestHasLeft := r.n.guest != nil && at >= r.n.visit.until
			tellsTheOthers := guestHasLeft && h.Kind == hotline.KindAutomaticAlert && *h.Re == o.Subject
			return tellsTheOthers || h.Verdict == hotline.BelowThreshold && at >= o.Opened
		}
		return o.Class >= hotline.DutySupplement && h.Kind == hotline.KindRetract
	})
	return at
}

// addRefusal adds the item for a peer's reject or unreadable.
func (r *partyRecord) addRefusal(e invariants.Logged) {
	h, since := &e.Statement.Header, e.Entry.Time
	sort := map[hotline.Kind]string{hotline.KindReject: refused, hotline.KindUnreadable: unreadable}[h.Kind]
	if sort == "" || h.From == r.Code {
		return
	}
	ours, _ := r.find(*h.Re)
	if !ours.Header.Kind.Rules().OpensAck {
		return
	}
	// Only a retraction ends it, or another alert in the case. Anything else may be about another
	// matter.
	wasAlert := ours.Header.Kind == hotline.KindAlert || ours.Header.Kind == hotline.KindAutomaticAlert
	_, ended := r.first(func(st *hotline.Statement, at hotline.Time) bool {
		x := &st.Header
		return x.From == r.Code && (x.Kind == hotline.KindRetract && *x.Re == ours.ID ||
			wasAlert && x.Kind == hotline.KindAlert && at >= since && slices.Contains(x.To, h.From) &&
				x.Precedence <= ours.Header.Precedence && sameCase(x.Case, ours.InCase()))
	})
	ended = min(ended, since+day)
	r.add(&item{sort: sort, subject: ours, made: since, peers: []hotline.Party{h.From},
		open: span{since, ended}, lastsUntil: ended, due: since, canAct: r.onCall})
}

func sameCase(a, b *hotline.CaseID) bool { return a != nil && b != nil && *a == *b }

// addAutomaticAlert adds the item for a deadline to alert that has passed, if the group's alert has
// ended that duty. It lasts until an officer writes in the case.
func (r *partyRecord) addAutomaticAlert(e invariants.Logged) {
	h, since := &e.Statement.Header, e.Entry.Time
	if h.Kind != hotline.KindAutomaticAlert || h.From != r.Code {
		return
	}
	_, until := r.first(func(st *hotline.Statement, at hotline.Time) bool {
		x := &st.Header
		return at > since && x.From == r.Code && x.Kind.Rules().Class == hotline.ByOfficers && sameCase(x.Case, h.Case)
	})
	r.add(&item{sort: alertedForUs, subject: e.Statement, peers: h.To, open: span{since, until}, lastsUntil: forever,
		due: since, canAct: r.holds(postsOf(whoCanDo[hotline.DutyAlert]...)...)})
}
