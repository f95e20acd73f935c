package desks

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/store"
)

// listDecryptedBodies sends one page of statements with their opened bodies. It leaves out the
// progress of delivery, which is what makes inbox and show too slow for reading a whole log.
func (rd *Reader) listDecryptedBodies(ctx context.Context, who *desk.Officer, r *desk.BodiesRequest,
	send sendFunc) error {
	if err := rd.requireFullHistory(); err != nil {
		return err
	}
	page, size, began := &desk.BodiesView{Before: rd.Store.Size()}, 0, time.Now()
	if r.Before > 0 {
		page.Before = min(page.Before, r.Before)
	}
	log := &store.Cursor{Store: rd.Store}
	full := func() bool { return size >= maxBatchBytes || len(page.Items) == hotline.MaxArrayItems }
	for page.Before > r.From {
		list, rest, err := rd.Store.NewestOfKinds(r.Kinds, false, page.Before)
		if err != nil {
			return err
		}
		for _, i := range list {
			if i < r.From {
				break
			}
			if full() {
				return send(&desk.Reply{Bodies: page})
			}
			item, err := rd.decryptedBodyView(who, log, i)
			if err != nil {
				return err
			}
			if page.Before = i; item != nil {
				page.Items = append(page.Items, *item)
				size += len(item.Raw) + len(item.Body) + len(item.Blind)
			}
		}
		if page.Before = rest; rest > r.From && time.Since(began) > inboxTimeout {
			return send(&desk.Reply{Bodies: page})
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	page.Before = 0
	return send(&desk.Reply{Bodies: page})
}

// decryptedBodyView returns the statement at entry i, or nil if we rejected it or the officer may
// not see it. A body that does not open is left out, and the officer's machine counts it as
// unreadable. That machine also decodes each body, so the node need not.
func (rd *Reader) decryptedBodyView(who *desk.Officer, log *store.Cursor, i uint64) (*desk.BodyView, error) {
	st, e, content, err := log.Statement(i)
	if c, ok := content.(*hotline.Received); err != nil || ok && c.Code != "" {
		return nil, err
	}
	if visible, err := maySee(log, who, st); !visible {
		return nil, err
	}
	item := &desk.BodyView{Index: i, Time: e.Time, Raw: st.Raw}
	if sealed := st.SealedPart(); sealed != nil {
		if blind, body, err := rd.Keys.Group.OpenSealed(sealed); err == nil {
			item.Body, item.Blind = body, blind[:]
		}
	}
	return item, nil
}

func (rd *Reader) sendSearchCacheKey(who *desk.Officer, r *desk.CacheKeyRequest, send sendFunc) error {
	id := who.Key
	if r.Earlier != nil {
		id = *r.Earlier
		if !rd.Keys.WasKeyOf(who.Name, id) {
			return hotline.Refuse(hotline.CodeNotFound, "this node knows no such key of %s", who.Name)
		}
	}
	key, err := rd.Keys.SearchCacheKey(id)
	if err != nil {
		return err
	}
	return send(&desk.Reply{CacheKey: &desk.CacheKeyView{Key: key}})
}
