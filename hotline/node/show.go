package node

import (
	"encoding/hex"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// The answers to officers' questions. They read, and change nothing.

// room bounds the bytes in one reply, well below hotline.MaxDeskMessage.
const room = hotline.MaxDeskMessage / 2

// sendViews sends the documents that the asker lacks.
func (n *Node) sendViews(r *desk.DocumentsRequest, send func(*desk.Reply) error) error {
	have := map[hotline.Party]uint64{}
	for _, d := range r.Have {
		have[d.Party] = d.Number
	}
	var versions []*hotline.SignedConvention
	var directories [][]*hotline.SignedDirectory
	n.store.View(func(s *ledger.State) {
		versions = s.Conventions()
		for _, d := range directoriesOf(s) {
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
		raws = append(append(raws, missedRotations(list, have[newest.Party], versions)...), newest.Raw)
	}
	return batches(raws, func(b []byte) int { return len(b) }, func(list [][]byte) error {
		return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: list}})
	})
}

// missedRotations returns a directory for each service key that a party has retired since directory
// have: a desk needs them to verify the statements of that time. A desk stops at a directory that
// it refuses, and it is stricter than the ledger about their order, so in doubt there are none.
func missedRotations(list []*hotline.SignedDirectory, have uint64,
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

// batches sends a list in parts that fit one message each. An empty list is one empty part.
func batches[T any](list []T, size func(T) int, send func([]T) error) error {
	for {
		n, used := 0, 0
		for n < len(list) && (n == 0 || used+size(list[n]) < room) && n < hotline.MaxArrayItems {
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

func (n *Node) triage(send func(*desk.Reply) error) error {
	var hits []hotline.Hit
	var lost uint64
	n.store.View(func(s *ledger.State) { hits, lost = s.Triage(), s.Lost() })
	return batches(hits, func(h hotline.Hit) int { return len(hotline.MustMarshal(h)) },
		func(list []hotline.Hit) error {
			return send(&desk.Reply{Triage: &desk.TriageView{Hits: list, Lost: lost}})
		})
}

func (n *Node) drafts(who *desk.Officer, send func(*desk.Reply) error) error {
	var list []ledger.DraftItem
	n.store.View(func(s *ledger.State) { list = s.Drafts() })
	for _, d := range list {
		v := &desk.DraftView{ID: d.ID, Raw: d.Raw, Since: d.Since}
		if st, err := hotline.Parse(d.Raw); err == nil && who.MayRead() && st.Header.Kind.Rules().Sealed {
			if blind, body, err := n.openStatement(st); err == nil {
				v.Body, v.Blind = body, blind[:]
			}
		}
		if err := send(&desk.Reply{Draft: v}); err != nil {
			return err
		}
	}
	return nil
}

// find returns the index of the one statement with an id that begins with prefix.
func (n *Node) find(prefix string) (uint64, error) {
	b, err := hex.DecodeString(prefix[:len(prefix)&^1])
	if err != nil || len(prefix) > 2*len(hotline.ID{}) {
		return 0, hotline.Refuse(hotline.CodeMalformed,
			"%q is not the beginning of an id: hexadecimal digits, at most %d", prefix, 2*len(hotline.ID{}))
	}
	var found []hotline.ID
	list, all := n.store.FindPrefix(b, 64)
	for _, id := range list {
		if id.String()[:len(prefix)] == prefix {
			found = append(found, id)
		}
	}
	switch {
	case len(found) == 0 && !all:
		return 0, hotline.Refuse(hotline.CodeBusy,
			"no statement's id begins with %s in the part of the log that this node has read: ask again, or another node", prefix)
	case len(found) == 0:
		return 0, hotline.Refuse(hotline.CodeNotFound, "no statement's id begins with %s", prefix)
	case len(found) > 1:
		return 0, hotline.Refuse(hotline.CodeReference, "%d statements' ids begin with %s; give more digits",
			len(found), prefix)
	}
	i, _, _ := n.store.Find(found[0])
	return i, nil
}

func (n *Node) show(who *desk.Officer, r *desk.ShowRequest, send func(*desk.Reply) error) error {
	i, err := n.find(r.ID)
	if err != nil {
		return err
	}
	st, e, content, err := n.store.Statement(i)
	if err != nil {
		return err
	}
	v := &desk.ShowView{Item: n.item(i, st, e, content), Raw: st.Raw, Scope: e.Scope}
	n.proofs(i, content, v)
	n.store.View(func(s *ledger.State) { v.Case, v.Late = caseView(s, st), lateViews(s, st) })
	if sealed := st.SealedPart(); sealed != nil {
		switch blind, body, err := n.openStatement(sealed); {
		case !who.MayRead():
			v.Unreadable = "this role does not read bodies"
		case err != nil:
			v.Unreadable = err.Error()
		default:
			v.Body, v.Blind = body, blind[:]
		}
	}
	return send(&desk.Reply{Show: v})
}

// caseView returns the progress of a statement's case, or nil if it has no case or the case is
// forgotten.
func caseView(s *ledger.State, st *hotline.Statement) *desk.CaseView {
	in := st.InCase()
	if in == nil {
		return nil
	}
	k := s.Case(*in)
	if k == nil {
		return nil
	}
	v := &desk.CaseView{ID: k.ID, Stage: desk.Stage(k.Stage.String()), Detected: k.Detected,
		Opened: k.Opened, Assessed: k.Assessed, Seat: k.Seat}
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

// lateViews returns the overdue own duties of a statement's case, or about the statement alone if
// it has no case.
func lateViews(s *ledger.State, st *hotline.Statement) (views []desk.LateView) {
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

// proofs adds the claims of tender and receipts.
func (n *Node) proofs(i uint64, content any, v *desk.ShowView) {
	switch c := content.(type) {
	case *hotline.Received:
		v.Marks = c.Marks
		if t, err := hotline.ParseReceipt(c.Tender); err == nil {
			v.Tender = &t.Claims
		}
		if raw, err := n.prover.signReceipt(i); err == nil {
			if rc, err := hotline.ParseReceipt(raw); err == nil {
				v.Receipts = append(v.Receipts, rc.Claims)
			}
		}
	case *hotline.Brought:
		v.Marks, v.Brought = c.Marks, c.By
	case *hotline.Sent:
		v.Marks = c.Marks
		if len(c.Sequences) == 0 {
			return
		}
		if p, err := n.prover.signTender(i); err == nil {
			if t, err := hotline.ParseReceipt(p.Tender); err == nil {
				v.Tender = &t.Claims
			}
		}
		var last hotline.Time
		v.Receipts, last = n.receiptsOf(i, v.Item.ID, c)
		v.Handed = n.handedOver(i, c)
		if supportsKind(n.store, n.now(), hotline.KindPassedOn) && !v.Item.Kind.ByLineAlone() && n.neededDetour(&v.Item, len(v.Receipts), last) {
			v.PassedOn = passagesIn(n.after(i), v.Item.ID)
		}
	}
}

// handedOver returns, for the own statement at entry i, the officer or node that took the envelope
// to each party without a log, and the time.
func (n *Node) handedOver(i uint64, sent *hotline.Sent) (list []desk.HandedView) {
	want := 0
	n.store.View(func(s *ledger.State) {
		for _, q := range sent.Sequences {
			if !s.KeepsLog(q.To) {
				want++
			}
		}
	})
	if want == 0 {
		return nil
	}
	for e, content := range n.after(i) {
		if h, ok := content.(*hotline.Handed); ok && h.Index == i {
			list = append(list, desk.HandedView{Party: h.To, At: e.Time, By: h.By})
		}
		if len(list) == want {
			break
		}
	}
	return list
}

// answerSpan is the number of entries after a statement that are searched for answers to it.
const answerSpan = 4096

// after yields the entries that follow entry i, with their contents.
func (n *Node) after(i uint64) iter.Seq2[*hotline.Entry, any] {
	return func(yield func(*hotline.Entry, any) bool) {
		for raw, err := range n.store.Entries(i+1, i+1+answerSpan) {
			if err != nil {
				return
			}
			if e, content, err := hotline.DecodeEntry(raw); err != nil || !yield(e, content) {
				return
			}
		}
	}
}

// receiptsOf returns the peers' receipts of the own statement at entry i among the next entries,
// and the time of the last one in the log. It does not search the log for receipts that the group
// still awaits.
func (n *Node) receiptsOf(i uint64, id hotline.ID, sent *hotline.Sent) (list []hotline.Claims, last hotline.Time) {
	want := 0
	n.store.View(func(s *ledger.State) {
		for _, q := range sent.Sequences {
			if p := s.Pair(q.To); p == nil || p.Sent[id] == nil || p.Sent[id].Receipted {
				want++
			}
		}
	})
	if want == 0 {
		return nil, 0
	}
	for e, content := range n.after(i) {
		if rc, ok := content.(*hotline.Receipted); ok && rc.Index == i {
			if p, err := hotline.ParseReceipt(rc.Receipt); err == nil {
				list, last = append(list, p.Claims), e.Time
			}
		}
		if len(list) == want {
			break
		}
	}
	return list, last
}

// neededDetour reports whether an own statement waited so long for a receipt that the group may
// have sent the statement through third parties. last is the time of the last of its receipts.
func (n *Node) neededDetour(it *desk.InboxItem, receipts int, last hotline.Time) (late bool) {
	n.store.View(func(s *ledger.State) {
		c := s.Convention(it.Time)
		late = c == nil || receipts < len(it.Addressees) ||
			last >= it.Time+hotline.Time(c.Terms.NextPath.At(it.Precedence))
	})
	return late
}
