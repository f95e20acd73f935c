package audit

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Both logs hold each statement between two parties: the sender's log with the receipt, the
// receiver's log with the tender. Receipt and tender are signed by the other side and name an index
// in its log (CORE §8). So each log proves entries that the other log must hold (SPEC §10.6).

// Exchange counts the statements from one party to another, according to both logs. A field named
// Found counts the entries that the other log holds at the signed index.
type Exchange struct {
	From hotline.Party `json:"from"`
	To   hotline.Party `json:"to"`
	// Sent counts the statements in the sender's log, and SentFound those that are also in the
	// receiver's.
	Sent      uint64 `json:"sent"`
	SentFound uint64 `json:"sent_found"`
	// Tendered counts the sender's tenders in the receiver's log.
	Tendered      uint64 `json:"tendered"`
	TenderedFound uint64 `json:"tendered_found"`
	// Receipted counts the receiver's receipts in the sender's log.
	Receipted      uint64 `json:"receipted"`
	ReceiptedFound uint64 `json:"receipted_found"`
	// Acknowledged and Rejected count the receiver's acknowledgements and rejects in the sender's
	// log.
	Acknowledged      uint64 `json:"acknowledged"`
	AcknowledgedFound uint64 `json:"acknowledged_found"`
	Rejected          uint64 `json:"rejected"`
	RejectedFound     uint64 `json:"rejected_found"`
	// LeftOut and the fields below count the missing entries in this direction, by GapState.
	LeftOut  uint64 `json:"left_out"`
	NotYet   uint64 `json:"not_yet_shown"`
	NotShown uint64 `json:"not_shown"`
	NoProof  uint64 `json:"no_proof"`
}

// Gap is a statement, a tender or a receipt that one side shows and the other does not.
type Gap struct {
	From      hotline.Party `json:"from"` // the statement's sender
	To        hotline.Party `json:"to"`
	Statement string        `json:"statement"` // the statement's id, in hexadecimal
	// Kind is the statement's kind. It is absent if neither log shows the statement.
	Kind  string   `json:"kind,omitempty"`
	What  GapWhat  `json:"what"`
	State GapState `json:"state"`
	// Holder is the party that shows the statement. Generation and Entry locate it in that party's
	// log.
	Holder     hotline.Party `json:"holder"`
	Generation uint64        `json:"generation"`
	Entry      uint64        `json:"entry"`
	// Missing is the party that does not show the entry. Place is the log index that this party
	// signed for the entry, or 0 if it signed none.
	Missing           hotline.Party `json:"missing"`
	MissingGeneration uint64        `json:"missing_generation,omitempty"`
	Place             uint64        `json:"place,omitempty"`
	// Code names the observation, and Section the section of SPEC with the broken rule.
	Code    Code   `json:"code,omitempty"`
	Section string `json:"section"`
	Text    string `json:"text"` // names the signatures that prove the gap, in English
}

// GapWhat is the kind of a missing entry.
type GapWhat string

// The kinds of missing entry.
const (
	GapStatement GapWhat = "statement" // a sent statement is missing from the receiver's log
	GapTender    GapWhat = "tender"    // a received statement is missing from the sender's log
	GapReceipt   GapWhat = "receipt"   // the sender's log lacks the receipt of a received statement
)

// GapState is the reason why the other side does not show an entry.
type GapState string

// The states of a gap between two logs. Only the first is reported as an observation.
const (
	// LeftOut means that the other party signed this index but shows another entry there, or hides
	// an entry that its export must show.
	LeftOut GapState = "left-out"
	NotYet  GapState = "not-yet-shown" // the other side's export ends before the index
	// Unshown means that the other party's export shows only a hash at the index, or does not cover
	// these two parties.
	Unshown GapState = "not-shown"
	NoProof GapState = "no-proof" // no signature of the other side proves the entry
)

// Gaps yields the gaps between two sides by direction and entry, if Options.Cross was set. It may
// be called until Close.
func (r *Report) Gaps() iter.Seq2[Gap, error] {
	return spill.Values(r.gaps)
}

// exchangeSide is the entry about a statement in the log of either its sender or its receiver.
type exchangeSide struct {
	Role       sideRole
	Statement  hotline.ID
	From, To   hotline.Party
	Generation uint64 // generation of the log that holds this entry
	Entry      uint64
	Time       hotline.Time
	Case       string // key of the statement's case; empty without a case
	Kind       hotline.Kind
	Code       hotline.Code // the refusal code, if the statement was rejected
	At         signedIndex
}

type sideRole uint8

const (
	sentSide      sideRole = 1
	receivedSide  sideRole = 2
	receiptedSide sideRole = 3
)

// signedIndex is a leaf and its position in the other side's log, as that side signed them.
type signedIndex struct {
	Generation, Index uint64
	Leaf              tlog.Hash
}

func compareByStatementID(a, b *exchangeSide) int {
	return bytes.Compare(a.Statement[:], b.Statement[:])
}

// recordExchangedStatement records this log's side of a statement exchanged with another party.
func (j *logAudit) recordExchangedStatement(it *decodedLeaf, signaturesValid bool) error {
	f, self := &it.preverified, j.Party
	s := exchangeSide{Generation: j.Generation, Entry: it.Index, Time: it.entry.Time}
	if f.st != nil {
		s.Statement, s.Kind, s.Case = f.st.ID, f.st.Header.Kind, export.CaseKey(f.st.InCase())
	}
	if c, ok := it.content.(*hotline.Sent); ok && f.st != nil {
		for _, q := range c.Sequences {
			s.Role, s.From, s.To = sentSide, self, q.To
			if err := j.sides.Add(&s); err != nil {
				return err
			}
		}
		return nil
	}
	if !signaturesValid || f.place == nil {
		return nil
	}
	s.At = signedIndex{f.place.generation, f.place.index, f.place.leaf}
	switch c := it.content.(type) {
	case *hotline.Received:
		s.Role, s.From, s.To, s.Code = receivedSide, f.place.party, self, c.Code
	case *hotline.Receipted:
		s.Role, s.From, s.To, s.Statement = receiptedSide, self, f.place.party, f.proof.Statement
	default:
		return nil
	}
	return j.sides.Add(&s)
}

// senderReceiverEntries holds the entries about one statement to one addressee; each is nil if no
// export shows it.
type senderReceiverEntries struct {
	sent, received, receipted *exchangeSide
	kind                      hotline.Kind
	// the case as PARTY/ID, or "" if there is none or it is not shown
	inCase string
}

type exchangeKey struct {
	statement hotline.ID
	from, to  hotline.Party
}

// exchangeCheck compares the two sides of every statement.
type exchangeCheck struct {
	*crossCheck
	totalsByDirection map[[2]hotline.Party]*Exchange
}

func (c *crossCheck) compareExchanges(sides *spill.Sorter[exchangeSide]) error {
	x := &exchangeCheck{crossCheck: c, totalsByDirection: map[[2]hotline.Party]*Exchange{}}
	c.report.gaps = spill.NewSorter(c.report.streams.Dir, "gaps", compareGaps)
	for same, err := range sides.EqualRuns() {
		if err != nil {
			return err
		}
		order, both := pairSentAndReceived(same)
		for _, key := range order {
			if err := x.checkStatement(key, both[key]); err != nil {
				return err
			}
		}
	}
	for _, totals := range x.totalsByDirection {
		c.report.Exchanges = append(c.report.Exchanges, *totals)
	}
	slices.SortFunc(c.report.Exchanges, func(a, b Exchange) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	return nil
}

// pairSentAndReceived groups the sides by statement and addressee. If several exports show the
// same entry, the first wins.
func pairSentAndReceived(rows []*exchangeSide) (order []exchangeKey, both map[exchangeKey]*senderReceiverEntries) {
	both = map[exchangeKey]*senderReceiverEntries{}
	for _, s := range rows {
		key := exchangeKey{s.Statement, s.From, s.To}
		e := both[key]
		if e == nil {
			e = &senderReceiverEntries{}
			both[key], order = e, append(order, key)
		}
		e.kind, e.inCase = cmp.Or(e.kind, s.Kind), cmp.Or(e.inCase, s.Case)
		to := map[sideRole]**exchangeSide{sentSide: &e.sent, receivedSide: &e.received,
			receiptedSide: &e.receipted}[s.Role]
		if *to == nil {
			*to = s
		}
	}
	return order, both
}

// getOrCreateTotals returns the Exchange between two parties, or nil unless the logs of both were
// given.
func (x *exchangeCheck) getOrCreateTotals(from, to hotline.Party) *Exchange {
	key := [2]hotline.Party{from, to}
	if w := x.totalsByDirection[key]; w != nil {
		return w
	}
	given := func(p hotline.Party) bool {
		return slices.ContainsFunc(x.logs, func(j *logAudit) bool { return j.Party == p })
	}
	if !given(from) || !given(to) {
		return nil
	}
	x.totalsByDirection[key] = &Exchange{From: from, To: to}
	return x.totalsByDirection[key]
}

func (x *exchangeCheck) checkStatement(key exchangeKey, e *senderReceiverEntries) error {
	totals := x.getOrCreateTotals(key.from, key.to)
	if totals == nil {
		return nil
	}
	if e.sent != nil {
		totals.Sent++
		if e.received != nil {
			totals.SentFound++
		}
	}
	if err := x.checkTender(key, e, totals); err != nil {
		return err
	}
	if err := x.checkReceipt(key, e, totals); err != nil {
		return err
	}
	switch {
	case e.sent != nil && e.received == nil && e.receipted == nil:
		return x.addGap(totals, key, e, GapStatement, x.explainUnprovenMissingEntry(key.to, key.from, e.sent), "", e.sent)
	case e.received != nil && e.received.Code == "" && e.sent != nil && e.receipted == nil:
		return x.addGap(totals, key, e, GapReceipt, x.explainUnprovenMissingEntry(key.from, key.to, e.received),
			"", e.received)
	}
	return nil
}

// checkTender looks up a received statement in the log of its sender.
func (x *exchangeCheck) checkTender(key exchangeKey, e *senderReceiverEntries, totals *Exchange) error {
	if e.received == nil {
		return nil
	}
	state, code, err := x.findSignedEntry(key.from, key.to, e.inCase, e.received.At)
	if err != nil {
		return err
	}
	found := uint64(0)
	if state == "" {
		found = 1
	} else if err := x.addGap(totals, key, e, GapTender, state, code, e.received); err != nil {
		return err
	}
	totals.Tendered++
	totals.TenderedFound += found
	back := x.getOrCreateTotals(key.to, key.from)
	switch e.kind {
	case hotline.KindAcknowledgement:
		back.Acknowledged++
		back.AcknowledgedFound += found
	case hotline.KindReject:
		back.Rejected++
		back.RejectedFound += found
	}
	return nil
}

// checkReceipt looks up a receipted statement in the log of the receipt's signer.
func (x *exchangeCheck) checkReceipt(key exchangeKey, e *senderReceiverEntries, totals *Exchange) error {
	if e.receipted == nil {
		return nil
	}
	totals.Receipted++
	state, code, err := x.findSignedEntry(key.to, key.from, e.inCase, e.receipted.At)
	if code == TenderNotInLog {
		code = ReceiptNotInLog
	}
	switch {
	case err != nil:
		return err
	case state != "":
		return x.addGap(totals, key, e, GapStatement, state, code, e.receipted)
	}
	totals.ReceiptedFound++
	if e.sent != nil && e.received == nil {
		totals.SentFound++ // the log holds the statement, although its signatures are invalid
	}
	return nil
}

// findSignedEntry searches signer's exports for an entry that signer signed in a tender or receipt.
// If none shows it, it returns the reason and the code of the observation; otherwise both are
// empty.
func (x *exchangeCheck) findSignedEntry(signer, peer hotline.Party, caseKey string,
	at signedIndex) (whyMissing GapState, code Code, err error) {
	rank := []GapState{Unshown, NotYet, "", LeftOut}
	whyMissing = Unshown // the result if only another generation of the log was exported
	for _, j := range x.logs {
		if j.Party != signer || j.Generation != at.Generation {
			continue
		}
		state, why, err := j.lookUpSignedEntry(peer, caseKey, at)
		if err != nil {
			return "", "", err
		}
		if slices.Index(rank, state) > slices.Index(rank, whyMissing) {
			whyMissing, code = state, why
		}
	}
	return whyMissing, code, nil
}

// lookUpSignedEntry returns why this export does not show an entry that its party signed, and the
// code of the observation; both are empty if it does. Hiding an entry that the export must show
// counts as leaving it out (SPEC §7.6).
func (j *logAudit) lookUpSignedEntry(other hotline.Party, inCase string, at signedIndex) (GapState, Code, error) {
	if at.Index >= j.leaves.Size {
		return NotYet, "", nil
	}
	k, err := j.leaves.At(at.Index)
	switch {
	case err != nil:
		return "", "", err
	case k.leaf != at.Leaf:
		return LeftOut, TenderNotInLog, nil
	case k.shown:
		return "", "", nil
	case export.ScopeCovers(&j.export.Head, other, inCase):
		return LeftOut, NotShown, nil
	}
	return Unshown, "", nil
}

// explainUnprovenMissingEntry returns why p's exports lack an entry for a statement that the other
// party's log shows, when p has signed no tender or receipt for it.
func (x *exchangeCheck) explainUnprovenMissingEntry(p, other hotline.Party, s *exchangeSide) GapState {
	state := Unshown
	for _, j := range x.logs {
		switch h := &j.export.Head; {
		case h.Party != p || !export.ScopeCovers(h, other, s.Case):
		case j.log.Last > s.Time:
			return NoProof
		default:
			state = NotYet
		}
	}
	return state
}

// addGap records a statement or receipt that only one side shows. visibleSide is the entry of that
// side.
func (x *exchangeCheck) addGap(totals *Exchange, key exchangeKey, e *senderReceiverEntries, what GapWhat,
	state GapState, code Code, visibleSide *exchangeSide) error {
	g := &Gap{From: key.from, To: key.to, Statement: key.statement.String(), What: what, State: state,
		Holder: key.from, Generation: visibleSide.Generation,
		Entry: visibleSide.Entry, Missing: key.to, Code: code, Section: "8.3"}
	if e.kind != 0 {
		g.Kind = e.kind.String()
	}
	if what != GapStatement {
		g.Holder, g.Missing = key.to, key.from
	}
	if what != GapReceipt && visibleSide.Role != sentSide {
		g.MissingGeneration, g.Place = visibleSide.At.Generation, visibleSide.At.Index
	}
	if what == GapTender {
		g.Section = "8.2"
	}
	if code != "" {
		g.Section = codeInfo[code].Section
	}
	*map[GapState]*uint64{LeftOut: &totals.LeftOut, NotYet: &totals.NotYet, Unshown: &totals.NotShown,
		NoProof: &totals.NoProof}[state]++
	g.Text = g.describe()
	return x.report.gaps.Add(g)
}

// describe says in English which side's log lacks the statement or receipt, and which signature
// proves that it exists.
func (g *Gap) describe() string {
	proof := fmt.Sprintf("entry %d of %s holds it", g.Entry, g.Holder)
	switch {
	case g.Place != 0 && g.What == GapTender:
		proof += fmt.Sprintf(", with the tender that %s signed for entry %d of its log", g.Missing, g.Place)
	case g.Place != 0:
		proof = fmt.Sprintf("entry %d of %s holds the receipt that %s signed for entry %d of its log",
			g.Entry, g.Holder, g.Missing, g.Place)
	}
	switch {
	case g.Code == NotShown:
		return proof + "; its export shows only a hash there, though the statement concerns the export's subject"
	case g.State == LeftOut:
		return proof + "; another entry stands there"
	case g.State == NotYet && g.Place != 0:
		return proof + "; its export ends before"
	case g.State == NotYet:
		return proof + fmt.Sprintf("; the export of %s ends before that time", g.Missing)
	case g.State == Unshown && g.Place != 0:
		return proof + "; that export shows no more than a hash there, or is of another generation"
	case g.State == Unshown:
		return proof + fmt.Sprintf("; no export of %s that was given shows what concerns %s", g.Missing, g.Holder)
	case g.What == GapReceipt:
		return proof + fmt.Sprintf("; that its receipt reached %s is not shown", g.Missing)
	}
	return proof + fmt.Sprintf("; no signature of %s shows that it arrived", g.Missing)
}

// compareGaps orders gaps by direction, then by their position in the log that shows the statement.
func compareGaps(a, b *Gap) int {
	return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To),
		cmp.Compare(a.Holder, b.Holder),
		cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Entry, b.Entry),
		strings.Compare(a.Statement, b.Statement), cmp.Compare(a.What, b.What))
}
