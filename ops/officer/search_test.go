package officer

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/words"
)

// searchLog is a deskLog that sends bodies, two to a page. Without a key it refuses as it would an
// officer who may not read all bodies.
type searchLog struct {
	*deskLog
	key     []byte
	revoked bool
	sent    int // number of bodies sent
}

func (l *searchLog) Handle(ctx context.Context, o desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case l.revoked:
		return hotline.Refuse(hotline.CodeRevoked, "the key is revoked")
	case r.CacheKey == nil && r.Bodies == nil:
		return l.deskLog.Handle(ctx, o, r, send)
	case l.key == nil:
		return hotline.Refuse(hotline.CodeDenied, "this role does not read bodies")
	case r.CacheKey != nil:
		return send(&desk.Reply{CacheKey: &desk.CacheKeyView{Key: l.key}})
	}
	page := new(desk.BodiesView)
	for _, v := range slices.Backward(l.list) {
		if i := v.Item.Index; i < r.Bodies.From || r.Bodies.Before != 0 && i >= r.Bodies.Before {
			continue
		}
		if len(page.Items) == 2 {
			page.Before = page.Items[1].Index
			break
		}
		page.Items = append(page.Items, desk.BodyView{Index: v.Item.Index, Time: v.Item.Time, Raw: v.Raw, Body: v.Body, Blind: v.Blind})
		l.sent++
	}
	return send(&desk.Reply{Bodies: page})
}

// Promise: the cache spares reading the log again, but never shows what the group would not show
// now. A result that covers less than the whole log says so.
func TestSearchCacheFollowsTheGroup(t *testing.T) {
	l := &searchLog{deskLog: newDeskLog(t)}
	l.Client, l.Settings.Home = desk.Local(desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, l), t.TempDir()
	at := hotlinetest.Epoch
	write := func() {
		at++
		l.add(l.xb.Text(at, "XA", "A secret."))
	}
	query, err := l.ParseQuery(english, "secret")
	if err != nil {
		t.Fatal(err)
	}
	find := func(when string, x *Searcher, total int) *words.Found {
		t.Helper()
		found, err := x.Find(t.Context(), l.Session, query, 0, 10)
		for err == nil && !found.Complete {
			if _, err = x.IndexOlderStatements(t.Context(), l.Session); err == nil {
				found, err = x.Find(t.Context(), l.Session, query, 0, 10)
			}
		}
		if err != nil || found.Total != total {
			t.Fatalf("%s: %+v, %v; want %d matches", when, found, err, total)
		}
		return found
	}
	for range 5 {
		write()
	}
	find("without a key", new(Searcher), 5)
	if _, err := os.Stat(filepath.Join(l.Settings.Home, cacheFile)); !os.IsNotExist(err) {
		t.Errorf("a cache was written without a key: %v", err)
	}

	l.key = bytes.Repeat([]byte{1}, 32)
	running := new(Searcher)
	if found, err := running.Find(t.Context(), l.Session, query, 0, 10); err != nil || found.Complete {
		t.Errorf("the first page passes for the whole log: %+v, %v", found, err)
	}
	find("at the first start", running, 5)
	write()
	l.sent = 0
	if find("at the next start", new(Searcher), 6); l.sent != 2 {
		t.Errorf("%d bodies were fetched, want the new one and the one before it", l.sent)
	}

	l.list = l.list[:3]
	write()
	write()
	find("after the log was restored", running, 5)

	l.list[0].Body, l.list[0].Blind, l.key = nil, nil, bytes.Repeat([]byte{2}, 32)
	for _, x := range []*Searcher{new(Searcher), running} {
		if found := find("after a sealing key was destroyed", x, 4); found.Unreadable != 1 {
			t.Errorf("%d statements count as unreadable, want 1", found.Unreadable)
		}
	}

	l.revoked = true
	for _, x := range []*Searcher{new(Searcher), running} {
		if found, err := x.Find(t.Context(), l.Session, query, 0, 10); err == nil {
			t.Errorf("a revoked officer finds %+v", found)
		}
	}
}
