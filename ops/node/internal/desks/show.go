package desks

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/keyring"
)

// Reader handles requests that read the log and the ledger's state.
type Reader struct {
	Store         *store.Store
	Now           func() hotline.Time
	Keys          *keyring.Keyring
	RecordsRelays func() bool // whether the convention lets relays record what they forward
}

func (rd *Reader) showLadder(r *desk.LadderRequest, send sendFunc) error {
	var l *hotline.Ladder
	rd.Store.View(func(s *ledger.State) { l = s.LadderOf(r.Seat) })
	return send(&desk.Reply{Ladder: l})
}

// maxBatchBytes limits the payload of one reply, leaving room below the maximum message size.
const maxBatchBytes = hotline.MaxDeskMessage / 2

// listDocuments sends the convention versions and directories that the desk does not have yet.
func (rd *Reader) listDocuments(r *desk.DocumentsRequest, send sendFunc) error {
	have := map[hotline.Party]uint64{}
	for _, d := range r.Have {
		have[d.Party] = d.Number
	}
	var versions []*hotline.SignedConvention
	var directories [][]*hotline.SignedDirectory
	rd.Store.View(func(s *ledger.State) {
		versions = s.Conventions()
		for _, d := range keyring.NewestDirectoriesInLedger(s) {
			if d.Number > have[d.Party] {
				directories = append(directories, s.Directories(d.Party))
			}
		}
	})
	var raws [][]byte
	for _, c := range versions {
		if c.Version > r.Convention {
			raws = append(raws, c.Raw)
		}
	}
	for _, list := range directories {
		newest := list[len(list)-1]
		raws = append(append(raws, directoriesOfRetiredKeys(list, have[newest.Party], versions)...), newest.Raw)
	}
	return sendInBatches(raws, func(b []byte) int { return len(b) }, func(list [][]byte) error {
		return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: list}})
	})
}

// directoriesOfRetiredKeys returns one directory for each service key that a party has retired
// since the directory that the desk has. The desk needs them to verify older statements. The result
// is nil if their convention versions are out of order: a desk checks this more strictly than the
// ledger, and stops at the first directory that it refuses.
func directoriesOfRetiredKeys(list []*hotline.SignedDirectory, have uint64,
	versions []*hotline.SignedConvention) (raws [][]byte) {
	before := uint64(1)
	for i, d := range list {
		if d.Number < have {
			continue
		}
		st, err := hotline.Parse(d.Raw)
		if err != nil || st.Header.ConventionVersion < before || st.Header.ConventionVersion > uint64(len(versions)) {
			return nil
		}
		before = st.Header.ConventionVersion
		if d.Number == have || i == len(list)-1 || d.Service == list[i+1].Service {
			continue
		}
		if _, err := hotline.ParseDirectory(d.Raw, versions[before-1]); err == nil {
			raws = append(raws, d.Raw)
		}
	}
	return raws
}

// sendInBatches sends a list in batches that each fit one message. An empty list is sent as one
// empty batch.
func sendInBatches[T any](list []T, size func(T) int, send func([]T) error) error {
	for {
		n, used := 0, 0
		for n < len(list) && (n == 0 || used+size(list[n]) < maxBatchBytes) && n < hotline.MaxArrayItems {
			used += size(list[n])
			n++
		}
		if err := send(list[:n]); err != nil {
			return err
		}
		if list = list[n:]; len(list) == 0 {
			return nil
		}
	}
}

func (rd *Reader) listTriage(send sendFunc) error {
	var hits []hotline.Hit
	var lost uint64
	rd.Store.View(func(s *ledger.State) { hits, lost = s.Triage(), s.Lost() })
	return sendInBatches(hits, func(h hotline.Hit) int { return len(hotline.MustMarshal(h)) },
		func(list []hotline.Hit) error {
			return send(&desk.Reply{Triage: &desk.TriageView{Hits: list, Lost: lost}})
		})
}

func (rd *Reader) listDrafts(who *desk.Officer, send sendFunc) error {
	var list []ledger.DraftItem
	rd.Store.View(func(s *ledger.State) { list = s.Drafts() })
	for _, d := range list {
		v := &desk.DraftView{ID: d.ID, Raw: d.Raw, Since: d.Since}
		if st, err := hotline.Parse(d.Raw); err == nil && who.MayRead() && st.Header.Kind.Rules().Sealed {
			if blind, body, err := rd.Keys.OpenStatement(st); err == nil {
				v.Body, v.Blind = body, blind[:]
			}
		}
		if err := send(&desk.Reply{Draft: v}); err != nil {
			return err
		}
	}
	return nil
}

func (rd *Reader) showStatement(who *desk.Officer, r *desk.ShowRequest, send sendFunc) error {
	v, err := rd.findStatement(who, r.ID)
	if err != nil {
		return err
	}
	return send(&desk.Reply{Show: v})
}

// findStatement returns the view of the statement whose id begins with prefix.
func (rd *Reader) findStatement(who *desk.Officer, prefix string) (*desk.ShowView, error) {
	i, err := store.FindByIDPrefix(rd.Store, prefix)
	if err != nil {
		return nil, err
	}
	return rd.statementView(who, &store.Cursor{Store: rd.Store}, caseViews{}, i)
}

// statementView returns what an officer may see of the statement at entry i.
func (rd *Reader) statementView(who *desk.Officer, log *store.Cursor, cases caseViews, i uint64) (*desk.ShowView, error) {
	st, e, content, err := log.Statement(i)
	if err != nil {
		return nil, err
	}
	if visible, err := maySee(log, who, st); err != nil {
		return nil, err
	} else if !visible {
		return nil, hotline.Refuse(hotline.CodeDenied, "%s reads up to %s, and this statement has a stricter label",
			who.Name, who.Ceiling())
	}
	later := log.EntriesWithContentAfter(i)
	v := &desk.ShowView{Item: rd.buildInboxItem(later, i, st, e, content), Raw: st.Raw, Scope: e.Scope}
	rd.addDeliveryEvidence(later, i, st, e, content, v)
	if who.Ceiling() == 0 {
		// A reader with a ceiling gets neither view: they reveal other statements, whatever their
		// TLP label.
		rd.Store.View(func(s *ledger.State) { v.Case, v.Late = cases.of(s, st), overdueDutyViews(s, st) })
	}
	if sealed := st.SealedPart(); sealed != nil {
		switch blind, body, err := rd.Keys.OpenStatement(sealed); {
		case !who.MayRead():
			v.Unreadable = "this role does not read bodies"
		case err != nil:
			v.Unreadable = err.Error()
		default:
			v.Body, v.Blind = body, blind[:]
		}
	}
	return v, nil
}

// caseViews holds the views that one request has made. A warning to everyone is many statements of
// one case, whose view has a row for each party.
type caseViews map[hotline.CaseID]*desk.CaseView

// of returns the progress of a statement's case, or nil if it has no case or the ledger no longer
// tracks it.
func (made caseViews) of(s *ledger.State, st *hotline.Statement) *desk.CaseView {
	in := st.InCase()
	if in == nil {
		return nil
	}
	k := s.Case(*in)
	if k == nil || made[*in] != nil {
		return made[*in]
	}
	v := &desk.CaseView{ID: k.ID, Stage: desk.Stage(k.Stage.String()), Detected: k.Detected,
		Opened: k.Opened, Assessed: k.Assessed, Seat: k.Seat}
	made[*in] = v
	for _, p := range k.Parties {
		if p == s.Self() {
			continue
		}
		for _, pair := range [][2]hotline.Party{{s.Self(), p}, {p, s.Self()}} {
			if l := s.Life(k, pair[0], pair[1]); l.Stage != 0 || len(l.Marks()) > 0 && pair[0] == k.ID.Party {
				v.Lives = append(v.Lives,
					desk.LifeView{Teller: pair[0], Told: pair[1], Stage: desk.Stage(l.Stage.String()),
						Marks: l.Marks()})
			}
		}
	}
	return v
}

// overdueDutyViews returns the duties that we were late with in a statement's case or, if it has no
// case, for the statement itself.
func overdueDutyViews(s *ledger.State, st *hotline.Statement) (views []desk.LateView) {
	var list []ledger.Late
	if in := st.InCase(); in != nil {
		if k := s.Case(*in); k != nil {
			list = k.Late
		}
	} else if p := s.Pair(st.Header.From); p != nil {
		list = slices.DeleteFunc(slices.Clone(p.Late), func(l ledger.Late) bool { return l.Subject != st.ID })
	}
	for _, l := range list[max(0, len(list)-hotline.MaxDeskDuties):] {
		views = append(views, desk.LateView(l))
	}
	return views
}

// addDeliveryEvidence adds to v the evidence that the statement at entryIndex was delivered:
// tender, receipts, exported envelopes and relays.
func (rd *Reader) addDeliveryEvidence(later entriesAfterStatement, entryIndex uint64, st *hotline.Statement,
	e *hotline.Entry, entryContent any, v *desk.ShowView) {
	switch c := entryContent.(type) {
	case *hotline.Received:
		v.Marks = c.Marks
		carried := &ledger.Command{Sender: c.Sender, Tender: c.Tender}
		if t, err := carried.ParseTender(); err == nil {
			v.Tender = &t.Claims
		}
		if c.Code != "" {
			return // a rejected statement has no receipt
		}
		if claims, err := rd.Store.ReceiptClaims(entryIndex, e, c, st, carried); err == nil {
			v.Receipts = append(v.Receipts, claims)
		}
	case *hotline.Brought:
		v.Marks, v.Brought = c.Marks, c.By
	case *hotline.Sent:
		v.Marks = c.Marks
		if len(c.Sequences) == 0 {
			return
		}
		v.Tender = new(rd.Store.TenderClaims(entryIndex, e, c, st.ID))
		var last hotline.Time
		v.Receipts, last = rd.findReceipts(later, entryIndex, v.Item.ID, c)
		v.Handed = rd.findEnvelopeExports(later, entryIndex, c)
		if rd.RecordsRelays() && !v.Item.Kind.ByLineAlone() && rd.mayHaveBeenRelayed(&v.Item, len(v.Receipts), last) {
			v.PassedOn = findRelayReports(store.StatementsOfKindAfter(rd.Store, hotline.KindPassedOn,
				entryIndex), v.Item.ID)
		}
	}
}

// findEnvelopeExports reports who exported the envelope of our statement at entryIndex, and when,
// for each addressee that keeps no log.
func (rd *Reader) findEnvelopeExports(later entriesAfterStatement, entryIndex uint64,
	sent *hotline.Sent) (list []desk.HandedView) {
	want := 0
	rd.Store.View(func(s *ledger.State) {
		for _, q := range sent.Sequences {
			if !s.KeepsLog(q.To) {
				want++
			}
		}
	})
	if want == 0 {
		return nil
	}
	for e, content := range later {
		if h, ok := content.(*hotline.Handed); ok && h.Index == entryIndex {
			list = append(list, desk.HandedView{Party: h.To, At: e.Time, By: h.By})
		}
		if len(list) == want {
			break
		}
	}
	return list
}

// findReceipts searches the entries after entryIndex for the peers' receipts of our statement, and
// returns them with the time of the last one. It does not search for receipts that are still
// outstanding.
func (rd *Reader) findReceipts(later entriesAfterStatement, entryIndex uint64, id hotline.ID,
	sent *hotline.Sent) (receipts []hotline.Claims, lastReceiptAt hotline.Time) {
	want := 0
	rd.Store.View(func(s *ledger.State) {
		for _, q := range sent.Sequences {
			if p := s.Pair(q.To); p == nil || p.Sent[id] == nil || p.Sent[id].Receipted {
				want++
			}
		}
	})
	if want == 0 {
		return nil, 0
	}
	for e, content := range later {
		if rc, ok := content.(*hotline.Receipted); ok && rc.Index == entryIndex {
			if p, err := hotline.ParseReceipt(rc.Receipt); err == nil {
				receipts, lastReceiptAt = append(receipts, p.Claims), e.Time
			}
		}
		if len(receipts) == want {
			break
		}
	}
	return receipts, lastReceiptAt
}

// mayHaveBeenRelayed reports whether our statement waited for a receipt long enough that we may
// have sent it through third parties. last is the time of its last receipt.
func (rd *Reader) mayHaveBeenRelayed(it *desk.InboxItem, receipts int, last hotline.Time) (late bool) {
	rd.Store.View(func(s *ledger.State) {
		c := s.Convention(it.Time)
		late = c == nil || receipts < len(it.Addressees) ||
			last >= it.Time+hotline.Time(c.Terms.NextPath.At(it.Precedence))
	})
	return late
}

// findRelayReports finds, among entries, other parties' reports that they relayed our statement
// with this id.
func findRelayReports(entries entriesAfterStatement, id hotline.ID) (list []desk.PassedOnView) {
	for _, content := range entries {
		c, ok := content.(*hotline.Received)
		if !ok || c.Code != "" {
			continue
		}
		st, err := hotline.Parse(c.Statement)
		if err != nil || st.Header.Kind != hotline.KindPassedOn {
			continue
		}
		body, err := st.OpenBody()
		if err != nil {
			continue
		}
		if p := body.(*hotline.PassedOn); p.Statement == id && len(list) < hotline.MaxDeskDuties {
			list = append(list, desk.PassedOnView{By: st.Header.From, To: p.To, Time: st.Header.Issued,
				Answer: p.Code, ID: st.ID})
		}
	}
	return list
}
