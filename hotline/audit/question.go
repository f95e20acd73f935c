package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/casefile"
)

// maxCountInputs limits the statements about questions that one log keeps in memory, with their
// receipts. Beyond it the report says that some are missing.
const maxCountInputs = 1 << 16

// countInput is one log's record of a statement that affects the count of positions on a question,
// with the statement's index in its sender's log.
type countInput struct {
	st    *hotline.Statement // the statement, reduced to its header and id
	index uint64
	// generation is that of the sender's log, or 0 if the sender keeps no log.
	generation uint64
	// seen says where another party logged the statement. It is nil for the sender's own entry.
	seen *hotline.Sighting
	// holder is the log that has this record.
	holder logID
}

// collectStatementForQuestionCount records the statement in a verified entry if it affects the
// count of a question.
func (j *logAudit) collectStatementForQuestionCount(it *decodedLeaf) {
	v := countInput{st: it.preverified.st, generation: j.Generation, index: it.Index, holder: j.logID}
	here := &hotline.Sighting{Party: j.Party, Generation: j.Generation, Index: it.Index,
		Time: it.entry.Time}
	switch c := it.content.(type) {
	case *hotline.Sent:
	case *hotline.Brought:
		v.generation, v.index, v.seen = 0, 0, here
	case *hotline.Received:
		if c.Code != "" {
			return
		}
		v.generation, v.index, v.seen = it.preverified.proof.Generation, it.preverified.proof.Index, here
	case *hotline.Receipted:
		r := it.preverified.proof
		v.st, v.index, v.seen = it.preverified.own, c.Index,
			&hotline.Sighting{Party: r.Party, Generation: r.Generation, Index: r.Index, Time: r.Time}
	default:
		return
	}
	if v.st == nil || v.st.InCase() == nil || !j.affectsQuestionCount(&v.st.Header) {
		return
	}
	if len(j.countInputs) == maxCountInputs {
		j.addCaveat(Undecided, "%s shows more than %d statements about questions: the count of its later ones is not whole",
			j.Party, maxCountInputs)
	}
	if len(j.countInputs) <= maxCountInputs {
		v.st = &hotline.Statement{ID: v.st.ID, Header: v.st.Header}
		j.countInputs = append(j.countInputs, v)
		if v.st.Header.Kind == hotline.KindQuestion {
			j.asked[v.st.ID] = true
		}
	}
}

var questionKinds = casefile.KindsFor(hotline.KindQuestion, hotline.KindTally)

// affectsQuestionCount reports whether a statement can change the count of positions on a question.
// An acknowledgement counts only if it refers to a question seen earlier in this log.
func (j *logAudit) affectsQuestionCount(h *hotline.Header) bool {
	if h.Kind == hotline.KindAcknowledgement {
		return h.Re != nil && j.asked[*h.Re]
	}
	return h.Kind.IsPosition() || slices.Contains(questionKinds, h.Kind)
}

// CountFunc counts the parties' positions on a question, as hotline.CountPositions does.
type CountFunc func(*hotline.Statement, *hotline.Question, *hotline.Convention, []hotline.Said) *hotline.Count

// CountPositionsWithNonVoters counts as the first releases did: it includes members without a vote,
// and calls an addressee silent without proof of delivery. It exists only to recognize their
// dossiers.
func CountPositionsWithNonVoters(question *hotline.Statement, asks *hotline.Question, c *hotline.Convention,
	said []hotline.Said) *hotline.Count {
	everybody := &hotline.Convention{}
	for _, m := range c.Parties {
		everybody.Parties = append(everybody.Parties, hotline.Member{Party: m.Party})
	}
	said = slices.DeleteFunc(slices.Clone(said), func(s hotline.Said) bool { return s.Statement.ID == question.ID })
	n := CountPositionsIgnoringUndisclosed(question, asks, everybody, said)
	n.Parties = len(c.Voters())
	n.Needed = asks.Share.Of(n.Parties)
	n.Reached = n.For >= n.Needed
	return n
}

// CountPositionsIgnoringUndisclosed counts like the releases that said "not reached" even when
// undisclosed positions could have reached the share. It exists only to recognize their dossiers.
func CountPositionsIgnoringUndisclosed(question *hotline.Statement, asks *hotline.Question, c *hotline.Convention,
	said []hotline.Said) *hotline.Count {
	n := hotline.CountPositions(question, asks, c, said)
	n.Undecided = false
	return n
}

// CountQuestions counts the positions on each question whose body is disclosed, in order of closing
// time. undisclosed lists the other questions. Only entries and receipts with valid signatures
// count (SPEC §6.14).
func (r *Report) CountQuestions(shown map[hotline.ID]hotline.Body,
	count CountFunc) (counts []*hotline.Count, undisclosed []*hotline.Statement) {
	said := map[hotline.ID]*hotline.Said{}
	var order []hotline.ID
	holders := map[hotline.ID][]logID{}
	for _, v := range r.countInputs {
		if !slices.Contains(holders[v.st.ID], v.holder) {
			holders[v.st.ID] = append(holders[v.st.ID], v.holder)
		}
		s := said[v.st.ID]
		if s == nil {
			s = &hotline.Said{Statement: v.st, Body: shown[v.st.ID], Generation: v.generation, Index: v.index}
			said[v.st.ID], order = s, append(order, v.st.ID)
		}
		if v.seen != nil {
			s.Seen = append(s.Seen, *v.seen)
		} else {
			s.AtSender = true
		}
	}
	cases := map[hotline.CaseID][]hotline.Said{}
	for _, id := range order {
		in := *said[id].Statement.InCase()
		cases[in] = append(cases[in], *said[id])
	}
	slices.SortFunc(order, func(a, b hotline.ID) int { return slices.Compare(a[:], b[:]) })
	// A question to all parties may be sent in several parts. counted holds one part of each, so
	// that it is counted once.
	var counted []*hotline.Statement
	for _, id := range order {
		st := said[id].Statement
		if st.Header.Kind != hotline.KindQuestion || slices.ContainsFunc(counted, st.SameQuestion) {
			continue
		}
		n := slices.IndexFunc(r.conventions, func(c *hotline.SignedConvention) bool {
			return c.Version == st.Header.ConventionVersion
		})
		asks, ok := said[id].Body.(*hotline.Question)
		if !ok || n < 0 {
			if st.Header.Digest == nil || !slices.ContainsFunc(undisclosed, st.SameQuestion) {
				undisclosed = append(undisclosed, st)
			}
			continue
		}
		if st.Header.Digest != nil {
			counted, undisclosed = append(counted, st), slices.DeleteFunc(undisclosed, st.SameQuestion)
		}
		votes := count(st, asks, &r.conventions[n].Convention, cases[*st.InCase()])
		r.addBasis(votes, st, cases[*st.InCase()], holders)
		counts = append(counts, votes)
	}
	slices.SortStableFunc(counts, func(a, b *hotline.Count) int { return cmp.Compare(a.Closes, b.Closes) })
	return counts, undisclosed
}

// addBasis says on which logs the count of a question rests. holders has the logs that show each
// statement.
func (r *Report) addBasis(n *hotline.Count, question *hotline.Statement, ofCase []hotline.Said,
	holders map[hotline.ID][]logID) {
	hasQuestion := map[logID]bool{} // has an element for each log that shows any of ofCase
	for _, s := range ofCase {
		isPart := s.Statement.ID == question.ID || question.SameQuestion(s.Statement)
		for _, log := range holders[s.Statement.ID] {
			hasQuestion[log] = hasQuestion[log] || isPart
		}
	}
	b := &n.Basis
	for _, l := range r.Logs { // ordered by party
		isAsked, isBasis := hasQuestion[logID{l.Party, l.Generation}]
		if !isBasis {
			continue
		}
		b.Logs, b.Until = append(b.Logs, l.Party), max(b.Until, l.Last)
		showsCase := l.With == "" && (l.Case == "" || l.Case == n.Case)
		isJudged := !slices.Contains(r.AllCaveats(), Caveat{Question: Undecided, Party: l.Party})
		if isAsked && showsCase && isJudged && l.Last >= n.Closes {
			b.Complete = append(b.Complete, l.Party)
		}
	}
	b.Logs, b.Complete = slices.Compact(b.Logs), slices.Compact(b.Complete)
}

// CountDisclosedQuestions returns the counts of the questions in the exports, by closing time.
// disclosureFiles hold disclosed bodies, as `hotline show --disclose` writes them. undisclosed
// lists the questions without a disclosed body: nothing can be counted there.
func (r *Report) CountDisclosedQuestions(disclosureFiles []string) (counts []*hotline.Count,
	undisclosed []*hotline.Statement, err error) {
	given := map[hotline.ID]hotline.Body{}
	for _, name := range disclosureFiles {
		_, st, body, err := export.ReadDisclosure(name)
		if err != nil {
			return nil, nil, err
		}
		given[st.ID] = body
	}
	counts, undisclosed = r.CountQuestions(given, hotline.CountPositions)
	return counts, undisclosed, nil
}
