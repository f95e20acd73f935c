package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// maxVoices bounds the statements about questions that one log keeps in memory, with their
// receipts. Beyond it the report says that some are missing.
const maxVoices = 1 << 16

// voice is a statement that bears on a count, in one entry, with its place in the sender's log.
type voice struct {
	st    *hotline.Statement // header and id alone
	index uint64
	// generation of the sender's log; 0: the sender keeps none
	generation uint64
	seen       *hotline.Sighting // by the log of another party; nil: the entry of the sender
}

// listen keeps the voice in a verified entry.
func (j *judged) listen(it *item) {
	v := voice{st: it.facts.st, generation: j.x.head.Generation, index: it.index}
	here := &hotline.Sighting{Party: j.x.head.Party, Generation: j.x.head.Generation, Index: it.index,
		Time: it.entry.Time}
	switch c := it.content.(type) {
	case *hotline.Sent:
	case *hotline.Brought:
		v.generation, v.index, v.seen = 0, 0, here
	case *hotline.Received:
		if c.Code != "" {
			return
		}
		v.generation, v.index, v.seen = it.facts.proof.Generation, it.facts.proof.Index, here
	case *hotline.Receipted:
		r := it.facts.proof
		v.st, v.index, v.seen = it.facts.own, c.Index,
			&hotline.Sighting{Party: r.Party, Generation: r.Generation, Index: r.Index, Time: r.Time}
	default:
		return
	}
	if v.st == nil || v.st.InCase() == nil || !j.bearsOnCount(&v.st.Header) {
		return
	}
	if len(j.voices) == maxVoices {
		j.note(undecided, "%s shows more than %d statements about questions: the count of its later ones is not whole",
			j.x.head.Party, maxVoices)
	}
	if len(j.voices) <= maxVoices {
		v.st = &hotline.Statement{ID: v.st.ID, Header: v.st.Header}
		j.voices = append(j.voices, v)
		if v.st.Header.Kind == hotline.KindQuestion {
			if j.asked == nil {
				j.asked = map[hotline.ID]bool{}
			}
			j.asked[v.st.ID] = true
		}
	}
}

// bearsOnCount reports whether a statement can change the count of a question. A log that holds the
// acknowledgement of a question holds the question before it.
func (j *judged) bearsOnCount(h *hotline.Header) bool {
	if h.Kind == hotline.KindAcknowledgement {
		return h.Re != nil && j.asked[*h.Re]
	}
	return h.Kind == hotline.KindQuestion || h.Kind == hotline.KindPosition || h.Kind == hotline.KindRetract
}

// countFunc is the type of hotline.CountPositions.
type countFunc func(*hotline.Statement, *hotline.Question, *hotline.Convention, []hotline.Said) *hotline.Count

// earlierCount counts as earlier releases did: they took the positions of members without a vote,
// and called an addressee silent without proof of delivery. It serves only to recognize the
// dossiers that they wrote.
func earlierCount(question *hotline.Statement, asks *hotline.Question, c *hotline.Convention,
	said []hotline.Said) *hotline.Count {
	everybody := &hotline.Convention{}
	for _, m := range c.Parties {
		everybody.Parties = append(everybody.Parties, hotline.Member{Party: m.Party})
	}
	said = slices.DeleteFunc(slices.Clone(said), func(s hotline.Said) bool { return s.Statement.ID == question.ID })
	n := decidedCount(question, asks, everybody, said)
	n.Parties = len(c.Voters())
	n.Needed = asks.Share.Of(n.Parties)
	n.Reached = n.For >= n.Needed
	return n
}

// decidedCount is the count of releases that called a share not reached although positions that
// were not shown could reach it. Like earlierCount, it only recognizes their dossiers.
func decidedCount(question *hotline.Statement, asks *hotline.Question, c *hotline.Convention,
	said []hotline.Said) *hotline.Count {
	n := hotline.CountPositions(question, asks, c, said)
	n.Undecided = false
	return n
}

// questions returns the counts of the questions with a shown body, by closing time, and the other
// questions. Only entries and receipts with valid signatures count (SPEC §6.14).
func (r *Report) questions(shown map[hotline.ID]hotline.Body,
	count countFunc) (counts []*hotline.Count, unread []*hotline.Statement) {
	said := map[hotline.ID]*hotline.Said{}
	var order []hotline.ID
	for _, v := range r.voices {
		s := said[v.st.ID]
		if s == nil {
			s = &hotline.Said{Statement: v.st, Body: shown[v.st.ID], Generation: v.generation, Index: v.index}
			said[v.st.ID], order = s, append(order, v.st.ID)
		}
		if v.seen != nil {
			s.Seen = append(s.Seen, *v.seen)
		}
	}
	cases := map[hotline.CaseID][]hotline.Said{}
	for _, id := range order {
		in := *said[id].Statement.InCase()
		cases[in] = append(cases[in], *said[id])
	}
	slices.SortFunc(order, func(a, b hotline.ID) int { return slices.Compare(a[:], b[:]) })
	for _, id := range order {
		st := said[id].Statement
		if st.Header.Kind != hotline.KindQuestion {
			continue
		}
		n := slices.IndexFunc(r.conventions, func(c *hotline.SignedConvention) bool {
			return c.Version == st.Header.ConventionVersion
		})
		asks, ok := said[id].Body.(*hotline.Question)
		if !ok || n < 0 {
			unread = append(unread, st)
			continue
		}
		counts = append(counts, count(st, asks, &r.conventions[n].Convention, cases[*st.InCase()]))
	}
	slices.SortStableFunc(counts, func(a, b *hotline.Count) int { return cmp.Compare(a.Closes, b.Closes) })
	return counts, unread
}

// Questions returns the counts of the questions in the exports, by closing time. files hold
// disclosed bodies, as `hotline show --disclose` writes them. unread lists the questions without a
// disclosed body: nothing can be counted there.
func (r *Report) Questions(files []string) (counts []*hotline.Count, unread []*hotline.Statement, err error) {
	given := map[hotline.ID]hotline.Body{}
	for _, name := range files {
		_, st, body, err := readDisclosure(name)
		if err != nil {
			return nil, nil, err
		}
		given[st.ID] = body
	}
	counts, unread = r.questions(given, hotline.CountPositions)
	return counts, unread, nil
}
