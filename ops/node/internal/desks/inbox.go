package desks

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
)

// Inbox lists statements, newest first, using the store's index to skip other entries. If the
// request is close to timing out, it sends a partial list.
func (rd *Reader) Inbox(ctx context.Context, who *desk.Officer, r *desk.InboxRequest, send sendFunc) error {
	if err := rd.requireFullHistory(); err != nil {
		return err
	}
	view, began := &desk.InboxView{}, time.Now()
	i := rd.Store.Size()
	if r.Before > 0 {
		i = min(i, r.Before)
	}
	kinds, log := kindsMatchingRequest(r), &store.Cursor{Store: rd.Store}
	// The list ends at the first entry that is too old. A search for that entry would read many.
	isTooOld := func(index uint64) bool {
		if r.Since == 0 {
			return false
		}
		e, _, err := log.ReadEntry(index)
		return err == nil && e.Time < r.Since
	}
	// Only a filtered request may get an empty partial list: older desks, which don't filter,
	// cannot continue after one.
	filtered := len(r.Kinds) > 0 || r.NoLineTests || r.InCases || r.Case != nil || r.Strict || who.Ceiling() != 0
	// indexes of the matching entries that are found but not yet listed, newest first
	var next []uint64
	for rest := i; len(next) > 0 || rest > 0 && !isTooOld(rest-1); {
		if err := ctx.Err(); err != nil {
			return err
		}
		full := uint64(len(view.Items)) == r.Limit
		if full && len(next) > 0 && isTooOld(next[0]) {
			break
		}
		if full && len(next) > 0 || (len(view.Items) > 0 || filtered) && time.Since(began) > inboxTimeout {
			view.More = true
			if filtered {
				view.Before = i
			}
			break
		}
		if len(next) == 0 {
			var err error
			i = rest
			if r.Case != nil {
				next, rest, err = rd.Store.NewestInCase(r.Case.ID, rest)
			} else {
				next, rest, err = rd.Store.NewestOfKinds(kinds, r.InCases, rest)
			}
			if err != nil {
				return err
			}
			continue
		}
		i, next = next[0], next[1:]
		st, e, content, err := log.Statement(i)
		if err != nil {
			return err
		}
		if e.Time < r.Since {
			break
		}
		if r.Case != nil && (*st.InCase() != *r.Case || !slices.Contains(kinds, st.Header.Kind)) {
			continue
		}
		if r.Strict {
			label, err := labelOf(log, st)
			if err != nil {
				return err
			}
			if !r.TakesLabel(label) {
				continue
			}
		}
		received, _ := content.(*hotline.Received)
		if visible, err := mayLearnOf(log, who, st, received == nil || received.Code == ""); err != nil {
			return err
		} else if visible {
			it := rd.buildInboxItem(log.EntriesWithContentAfter(i), i, st, e, content)
			if h := &st.Header; r.Answers && who.Ceiling() == 0 {
				it.Issued, it.Disposition, it.Confirms = h.Issued, h.Disposition, h.Confirms
			}
			if r.Phrases && who.Ceiling() == 0 && who.MayRead() && it.Case != nil && it.Code == "" {
				rd.addPhrase(&it, st)
			}
			view.Items = append(view.Items, it)
		}
	}
	return send(&desk.Reply{Inbox: view})
}

// addPhrase spares a desk that lists cases from fetching each message. A body that cannot be opened
// stays unread, which the desk shows.
func (rd *Reader) addPhrase(it *desk.InboxItem, st *hotline.Statement) {
	if it.Requests = st.Header.Requests; !casefile.MayHoldPhrase(it.Kind) {
		return
	}
	if body, err := rd.Keys.OpenBody(st); err == nil {
		it.Phrase, it.Read = casefile.PhraseIn(it.Kind, body), true
	}
}

// requireFullHistory refuses while this node fetches history, because a list without the newest
// statements would mislead (SPEC §12 rule 12).
func (rd *Reader) requireFullHistory() error {
	if from, to, behind := rd.Store.Missing(); behind {
		return hotline.Refuse(hotline.CodeBusy,
			"this node still fetches history, and has %d of %d entries: ask again, or another node", from, to)
	}
	return nil
}

// kindsMatchingRequest returns the statement kinds that pass the request's filters.
func kindsMatchingRequest(r *desk.InboxRequest) (kinds []hotline.Kind) {
	for _, rules := range hotline.Kinds() {
		k := rules.Kind
		lineTest := k == hotline.KindLineTest || k == hotline.KindLineReply
		if (len(r.Kinds) == 0 || slices.Contains(r.Kinds, k)) && !(lineTest && r.NoLineTests) {
			kinds = append(kinds, k)
		}
	}
	return kinds
}

// inboxTimeout is how long Inbox searches before it sends a partial list.
const inboxTimeout = hotline.DeskExchange / 4

// entriesAfterStatement yields the log entries after a statement, in which its answers are
// searched.
type entriesAfterStatement = iter.Seq2[*hotline.Entry, any]

func (rd *Reader) buildInboxItem(later entriesAfterStatement, entryIndex uint64, st *hotline.Statement,
	e *hotline.Entry,
	entryContent any) desk.InboxItem {
	h := &st.Header
	it := desk.InboxItem{Index: entryIndex, Time: e.Time, ID: st.ID, Kind: h.Kind, From: h.From, To: h.To,
		Case: st.InCase(), Re: h.Re,
		Precedence: h.Precedence, Status: h.Status, Direction: desk.Kept, Verdict: h.Verdict, Seats: h.Seats}
	needsAck, defaultStage := false, desk.StageReceived
	rd.Store.View(func(s *ledger.State) {
		if entryIndex >= s.Size() {
			defaultStage = desk.StageTendered
		}
		switch c := entryContent.(type) {
		case *hotline.Received:
			it.Direction, it.Code = desk.Received, c.Code
		case *hotline.Brought:
			it.Direction = desk.Received
		case *hotline.Sent:
			if len(c.Sequences) > 0 {
				it.Direction, it.Addressees = desk.Sent, addresseeViews(s, st, c)
			}
		}
		if needsAck = it.Direction == desk.Received && it.Code == "" && h.Kind.Rules().OpensAck; needsAck {
			it.Ack = acknowledgementView(s, entryIndex, st, rd.Now())
		}
	})
	if needsAck && it.Ack == nil && hasAcknowledgement(later, st) {
		it.Ack = &desk.AckView{Acknowledged: true}
	}
	if slices.ContainsFunc(it.Addressees, func(a desk.AddresseeView) bool { return a.Stage == "" }) {
		// This reads from disk, so it must run outside Store.View, which holds a lock.
		fillMissingDeliveryStages(later, entryIndex, st, it.Addressees, defaultStage)
	}
	return it
}

// acknowledgementView returns the state of our duty to acknowledge the statement at entry i.
// Without an open duty the statement counts as acknowledged. The result is nil if that is
// uncertain, because the sender has left the convention or this node has not yet replayed the
// entry.
func acknowledgementView(s *ledger.State, i uint64, st *hotline.Statement, t hotline.Time) *desk.AckView {
	if i >= s.Size() {
		return nil
	}
	var v *desk.AckView
	for _, d := range s.Duties(st.InCase(), st.Header.From) {
		if d.Class == hotline.DutyAcknowledge && d.Subject == st.ID {
			if attention.IsVoid(s, d, t) {
				return nil
			}
			if v == nil {
				v = &desk.AckView{Deadline: d.Deadline, Overdue: d.Overdue}
			}
			v.Seats |= d.Seat
		}
	}
	if v != nil {
		return v
	}
	if c := s.Convention(t); !c.May(st.Header.From, hotline.ActSpeak) {
		return nil
	}
	return &desk.AckView{Acknowledged: true}
}

// hasAcknowledgement searches later entries for our acknowledgement of st.
func hasAcknowledgement(later entriesAfterStatement, st *hotline.Statement) bool {
	for _, content := range later {
		sent, ok := content.(*hotline.Sent)
		if !ok {
			continue
		}
		said, err := hotline.Parse(sent.Statement)
		if err == nil && said.Header.Kind == hotline.KindAcknowledgement && *said.Header.Re == st.ID {
			return true
		}
	}
	return false
}

// addresseeViews returns the delivery progress of our statement for each addressee. The stage is
// empty if the ledger no longer tracks that delivery.
func addresseeViews(s *ledger.State, st *hotline.Statement, sent *hotline.Sent) []desk.AddresseeView {
	var list []desk.AddresseeView
	for _, q := range sent.Sequences {
		v := desk.AddresseeView{Party: q.To, Sequence: q.N}
		if p := s.Pair(q.To); p != nil && p.Sent[st.ID] != nil {
			v.Awaited = p.Sent[st.ID].Seats &^ p.Sent[st.ID].AckedBy
		}
		if c := st.InCase(); c != nil {
			if k := s.Case(*c); k != nil {
				for _, t := range k.Told {
					if t.Party == q.To && t.Statement == st.ID {
						v.Stage = desk.Stage(t.Stage.String())
					}
				}
			}
		} else if p := s.Pair(q.To); p != nil {
			if o := p.Sent[st.ID]; o != nil {
				v.Stage = deliveryStage(o, s.KeepsLog(q.To))
			}
		}
		list = append(list, v)
	}
	return list
}

// fillMissingDeliveryStages sets the delivery stage of each addressee in list that has none, by
// searching later entries for its final answer to the statement at entryIndex. Without an answer,
// the stage is defaultStage.
func fillMissingDeliveryStages(later entriesAfterStatement, entryIndex uint64, st *hotline.Statement,
	list []desk.AddresseeView,
	defaultStage desk.Stage) {
	stages := map[hotline.Party]desk.Stage{}
	for _, content := range later {
		if !slices.ContainsFunc(list, func(v desk.AddresseeView) bool {
			return v.Stage == "" && stages[v.Party] == ""
		}) {
			break
		}
		if p, stage := finalDeliveryStageInEntry(content, entryIndex, st); stages[p] == "" {
			stages[p] = stage
		}
	}
	for k := range list {
		if v := &list[k]; v.Stage == "" {
			v.Stage = cmp.Or(stages[v.Party], defaultStage)
		}
	}
}

// finalDeliveryStageInEntry returns the party and stage if content is a party's last answer to the
// statement at entry i: a reject, an acknowledgement, or the receipt of a statement that needs no
// acknowledgement.
func finalDeliveryStageInEntry(content any, i uint64, st *hotline.Statement) (p hotline.Party, stage desk.Stage) {
	switch c := content.(type) {
	case *hotline.Receipted:
		if rc, err := hotline.ParseReceipt(c.Receipt); err == nil && c.Index == i && !st.Header.Kind.Rules().OpensAck {
			return rc.Party, desk.StageReceived
		}
	case *hotline.Handed:
		if c.Index == i && !st.Header.Kind.Rules().OpensAck {
			return c.To, desk.StageHanded
		}
	case *hotline.Brought:
		return stageFromAckOrReject(c.Statement, st)
	case *hotline.Received:
		if c.Code == "" {
			return stageFromAckOrReject(c.Statement, st)
		}
	}
	return "", ""
}

// stageFromAckOrReject returns the sender and the resulting stage if raw is a peer's reject or
// acknowledgement of our statement st.
func stageFromAckOrReject(raw []byte, st *hotline.Statement) (p hotline.Party, stage desk.Stage) {
	said, err := hotline.Parse(raw)
	if err != nil || said.Header.Re == nil || *said.Header.Re != st.ID {
		return "", ""
	}
	switch said.Header.Kind {
	case hotline.KindReject:
		return said.Header.From, desk.StageRejected
	case hotline.KindAcknowledgement:
		return said.Header.From, desk.StageAcknowledged
	}
	return "", ""
}

func deliveryStage(o *ledger.Sent, keepsLog bool) desk.Stage {
	switch {
	case o.Acknowledged:
		return desk.StageAcknowledged
	case o.Receipted && !keepsLog:
		return desk.StageHanded
	case o.Receipted:
		return desk.StageReceived
	case o.Undelivered:
		return desk.StageUndelivered
	}
	return desk.StageTendered
}
