package desks

import (
	"cmp"
	"context"
	"math"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/store"
)

const (
	// maxGatherBytes and maxGatherPages limit the answer to one GatherRequest. The desk asks for
	// the rest step by step.
	maxGatherBytes = 4 << 20
	maxGatherPages = 16
	// latestSpan is how long before a party's newest statement desk.OnlyLatest reaches. The parts
	// of a long list of networks are sent within it.
	latestSpan = hotline.Time(10 * time.Minute / time.Millisecond)
)

// gather sends pages of the inbox, each followed by its statements. Every reply is made by the code
// that answers the single request, so rights and labels are the same.
func (rd *Reader) gather(ctx context.Context, who *desk.Officer, r *desk.GatherRequest, send sendFunc) error {
	log, cases, began := &store.Cursor{Store: rd.Store}, caseViews{}, time.Now()
	page, size, shown := r.Inbox, 0, hotline.ID{}
	if page == nil {
		v, err := rd.findStatement(who, r.ID)
		if err != nil {
			return err
		}
		if err := send(&desk.Reply{Show: v}); err != nil || v.Item.Case == nil {
			return err
		}
		page, shown = desk.InboxOfCase(*v.Item.Case), v.Item.ID
	}
	left := cmp.Or(r.Most, math.MaxUint64)
	full := func() bool { return left == 0 || size >= maxGatherBytes || time.Since(began) > inboxTimeout }
	selects := selector(r.Only)
	for n := 0; page != nil && n < maxGatherPages && (n == 0 || !full()); n++ {
		var list *desk.InboxView
		if err := rd.Inbox(ctx, who, page, func(r *desk.Reply) error { list = r.Inbox; return send(r) }); err != nil {
			return err
		}
		for i := range list.Items {
			it := &list.Items[i]
			if it.ID == shown || !selects(it) || full() {
				continue
			}
			v, err := rd.statementView(who, log, cases, it.Index)
			if err != nil {
				continue // the desk gets the error when it asks for this statement
			}
			if err := send(&desk.Reply{Show: v}); err != nil {
				return err
			}
			left, size = left-1, size+len(v.Raw)+len(v.Body)
		}
		page = page.Next(list)
	}
	return nil
}

// selector returns the filter of a selection. It must see the items newest first.
func selector(only desk.Selection) func(*desk.InboxItem) bool {
	newest := map[hotline.Party]hotline.Time{}
	return func(it *desk.InboxItem) bool {
		switch only {
		case desk.OnlyOurs:
			return it.Direction != desk.Received
		case desk.OnlyLatest:
			newest[it.From] = max(newest[it.From], it.Time)
			return it.Time >= newest[it.From]-latestSpan
		}
		return true
	}
}
