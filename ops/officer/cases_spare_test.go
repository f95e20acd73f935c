package officer_test

import (
	"context"
	"fmt"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/testnet/desktest"
)

// Promise: a node is spared only if our log listed it before the statement. So a state cannot
// unblock an accused host by calling it a node, whatever date it gives that directory.
func TestOnlyANodeListedBeforeIsSpared(t *testing.T) {
	const node, accused = "203.0.113.1", "203.0.113.2"
	b := hotlinetest.NewParty("XB", "seat")
	desktest.Convene(hotline.Suite2, hotlinetest.NewParty("XA", "seat"), b)
	for name, c := range map[string]struct {
		listed    []string // by the directories of XB, from the first on
		author    hotline.Party
		directory uint64 // of XB's statement, or of its last one before ours; 0 if there is none
		want      string
	}{
		"it never moved":            {[]string{node, node}, "XA", 0, "[203.0.113.1]"},
		"it moved before":           {[]string{accused, node}, "XA", 2, "[203.0.113.1]"},
		"listed after our request":  {[]string{node, accused}, "XA", 1, "[203.0.113.1]"},
		"listed at an unknown time": {[]string{node, accused}, "XA", 0, "[]"},
		"listed after its warning":  {[]string{node, accused}, "XB", 1, "[203.0.113.1]"},
	} {
		h := b.Header(hotline.KindText, hotlinetest.Epoch, hotlinetest.To("XA"))
		h.Directory = max(c.directory, 1)
		earlier := b.By(h, &hotline.Note{Text: "Earlier."}, "O1")
		item := desk.InboxItem{Index: 5, ID: earlier.ID, Kind: h.Kind, From: "XB", Direction: desk.Received}
		s := desktest.Session(t, desktest.Host(func(_ context.Context, r *desk.Request, send func(*desk.Reply) error) error {
			switch {
			case r.Show != nil:
				return send(&desk.Reply{Show: &desk.ShowView{Item: item, Raw: earlier.Raw, Scope: hotline.Common()}})
			case c.directory == 0 || r.Inbox.Before != 9:
				return send(&desk.Reply{Inbox: new(desk.InboxView)})
			}
			return send(&desk.Reply{Inbox: &desk.InboxView{Items: []desk.InboxItem{item}}})
		}))
		s.Documents.Directories["XB"] = nil
		for i, addr := range c.listed {
			s.Documents.Directories["XB"] = append(s.Documents.Directories["XB"], &hotline.SignedDirectory{
				Directory: hotline.Directory{Number: uint64(i + 1), Nodes: []hotline.Node{{Addr: addr + ":4870"}}}})
		}
		st := &hotline.Statement{Header: hotline.Header{Kind: hotline.KindText, From: c.author, Directory: c.directory}}
		r := &indicators.Report{Networks: []string{"203.0.113.0/24"}}
		err := s.Reader().CompleteReport(t.Context(), &desk.InboxItem{Index: 9, Time: hotlinetest.Epoch}, st, r)
		if got := fmt.Sprint(r.Nodes); err != nil || got != c.want {
			t.Errorf("%s: %s are spared, want %s; %v", name, got, c.want, err)
		}
	}
}
