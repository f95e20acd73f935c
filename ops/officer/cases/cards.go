package cases

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
)

// maxListedForCards limits the statements that are listed to find the cases of cards.
const maxListedForCards = 10 * hotline.MaxDeskInbox

// restOfCards finds the cases that we have opened together with some that were read. The node does
// not list those whose attack has ended, but a card counts them. rounds holds the cases that
// may be of other rounds of their floods. incomplete has the time of issue of each card for which
// some case may be missing.
func (s *Reader) restOfCards(ctx context.Context, read []*history.Case) (ids, rounds []hotline.CaseID,
	incomplete map[hotline.Time]bool, err error) {
	incomplete = map[hotline.Time]bool{}
	isRead := map[hotline.CaseID]bool{}
	since, room := hotline.Time(hotline.LastTime), maxRequestCases
	var topics []history.FloodTopic
	var ofFloods []hotline.Time
	for _, c := range read {
		isRead[c.ID] = true
		if b := c.File.Batch(s.Party()); b != (casefile.Batch{}) {
			incomplete[b.Issued] = false
			since = min(since, b.Issued, c.File.Opening().Time)
			room--
		}
		if topic, isRound := topicOf(c); isRound {
			topics, ofFloods = append(topics, topic), append(ofFloods, c.File.Batch(s.Party()).Issued)
		}
	}
	if len(incomplete) == 0 {
		return nil, nil, nil, nil
	}
	// The drafter's clock may have been ahead of the group's.
	since = max(1, since-hotline.Time(hotline.SkewMark/time.Millisecond))
	from := since
	if topics != nil {
		from = max(1, since-history.FloodSpan)
	}
	var others []desk.InboxItem
	listed, isCut := 0, false
	err = s.Conn.ScanLog(ctx, *query.OnwardInquiriesSince(from), func(it *desk.InboxItem) (bool, error) {
		if it.Time < from {
			return false, nil
		}
		// An officer who may not read everything is not told when a listed statement was issued.
		_, isOfCard := incomplete[it.Issued]
		switch {
		case !s.opensWithRequest(it) || isRead[*it.Case]:
		case !isOfCard && (it.Issued != 0 || it.Time < since):
			others = append(others, *it)
		case len(ids) < room:
			ids = append(ids, *it.Case)
		case isOfCard:
			incomplete[it.Issued] = true
		default:
			isCut = true
		}
		listed++
		isCut = isCut || listed == maxListedForCards
		return !isCut, nil
	})
	if err != nil {
		return nil, nil, nil, err
	}
	for issued := range incomplete {
		incomplete[issued] = incomplete[issued] || isCut
	}
	rounds, lacksRounds := s.casesOnTopics(ctx, others, topics)
	if room = max(0, room-len(ids)); len(rounds) > room {
		rounds, lacksRounds = rounds[:room], true
	}
	for _, issued := range ofFloods {
		incomplete[issued] = incomplete[issued] || lacksRounds
	}
	return ids, rounds, incomplete, nil
}

// opensWithRequest reports whether a listed statement is an inquiry of our own that opens a case.
func (s *Reader) opensWithRequest(it *desk.InboxItem) bool {
	return it.Kind == hotline.KindInquiry && it.From == s.Party() && it.Re == nil && it.Case != nil && it.Case.ID == it.ID
}

// addCards ties together the rows of our requests that we made at the same time in several cases,
// or in several rounds of a flood. began comes from joinRounds, and incomplete from restOfCards.
func addCards(rows []board.AttackRow, self hotline.Party, began map[hotline.CaseID]hotline.Time, incomplete map[hotline.Time]bool) {
	members := map[casefile.Batch][]*board.AttackRow{}
	for n := range rows {
		a := &rows[n]
		if b := a.File.Batch(self); b != (casefile.Batch{}) && a.First.Victim == self {
			if first := began[a.ID]; first != 0 {
				b = casefile.Batch{Issued: first}
			}
			members[b] = append(members[b], a)
		}
	}
	for _, list := range members {
		if !slices.ContainsFunc(list, func(a *board.AttackRow) bool { return a.ID != list[0].ID }) {
			continue
		}
		card := new(board.Flood)
		for _, a := range list {
			card.Incomplete = card.Incomplete || incomplete[a.File.Batch(self).Issued]
			card.Rows = append(card.Rows, *a)
			a.Flood = card
		}
	}
}

// addFlood gives the row of a case its card, if we have asked other states about its attack.
func (s *Reader) addFlood(ctx context.Context, index *Index, c *board.Case, past *history.Case, status *desk.StatusView) error {
	batch := past.File.Batch(s.Party())
	_, isRound := topicOf(past)
	if batch == (casefile.Batch{}) || c.AttackRows == nil || !index.mayHaveOthers(c.ID, batch.Issued, isRound) {
		return nil
	}
	ids, ofRounds, incomplete, err := s.restOfCards(ctx, []*history.Case{past})
	if err != nil {
		return err
	}
	others, err := s.readUnlessKept(ctx, index, slices.Concat(ids, ofRounds))
	if err != nil {
		return err
	}
	read, began := joinRounds(slices.Concat(others[:len(ids)], []*history.Case{past}), others[len(ids):], s.Party())
	rows := s.rowsOf(read, status)
	addCards(rows, s.Party(), began, incomplete)
	for n := range c.AttackRows {
		own := &c.AttackRows[n]
		isOwn := func(a board.AttackRow) bool { return a.ID == own.ID && a.First.Victim == own.First.Victim }
		if k := slices.IndexFunc(rows, isOwn); k >= 0 {
			own.Flood = rows[k].Flood
		}
	}
	return nil
}

// mayHaveOthers reports whether another case of a party may have been opened at the same time as
// one of its own, or in another round. It saves most pages a request.
func (c *Index) mayHaveOthers(id hotline.CaseID, issued hotline.Time, isRound bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.begun || c.from != 0 {
		return true // the log is not indexed to its beginning
	}
	for _, f := range c.files {
		first := f.Entries[0]
		isAtOnce := first.issued == issued || first.issued == 0
		if f.ID != id && f.ID.Party == id.Party && first.Kind == hotline.KindInquiry && (isAtOnce || isRound) {
			return true
		}
	}
	return false
}
