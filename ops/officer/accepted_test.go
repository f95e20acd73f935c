package officer

import (
	"context"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/ceremony"
)

// groupWith answers every request with the same documents.
type groupWith [][]byte

func (g groupWith) Handle(_ context.Context, _ desk.Officer, _ *desk.Request, send func(*desk.Reply) error) error {
	return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: g}})
}

// Promise: a desk drafts under no amendment or directory that its group lacks, and no node takes it
// back behind one that the group has had.
func TestDeskFollowsItsGroupButNeverBack(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", t.Name()), hotlinetest.NewParty("XB", t.Name())
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), a, b)
	first := hotlinetest.Amend(nil, draft, a, b)
	one, two, three := a.Directory(1).Raw, a.Directory(2).Raw, a.Directory(3).Raw
	draft.Version, draft.Previous, draft.ValidFrom = 2, first.Hash, draft.ValidFrom+3600_000
	amended := hotlinetest.Amend(first, draft, a, b)
	home := t.TempDir()
	for _, raw := range [][]byte{first.Raw, amended.Raw, one, two, three} {
		if _, err := ceremony.StoreDocument(home, raw); err != nil {
			t.Fatal(err)
		}
	}
	for _, group := range []groupWith{{first.Raw, two}, {first.Raw, one}} {
		docs, err := ceremony.LoadDocuments(home, first.ID)
		if err != nil {
			t.Fatal(err)
		}
		s := &Session{Settings: &Settings{Party: "XA", Home: home, Documents: home}, Documents: docs,
			Client: desk.Local(desk.Officer{Name: "XA-L1", Roles: hotline.Roles}, group)}
		defer s.Close()
		err = s.Update(t.Context())
		if got := s.newestDocuments(); err != nil || got.Version != 1 || got.Directory != 2 {
			t.Errorf("version %d and directory %d are used: %v", got.Version, got.Directory, err)
		}
	}
}
