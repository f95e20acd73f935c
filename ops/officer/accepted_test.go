package officer

import (
	"context"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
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
	homeDir := t.TempDir()
	for _, raw := range [][]byte{first.Raw, amended.Raw, one, two, three} {
		if _, err := ceremony.StoreDocument(homeDir, raw); err != nil {
			t.Fatal(err)
		}
	}
	for _, group := range []groupWith{{first.Raw, two}, {first.Raw, one}} {
		docs, err := ceremony.LoadDocuments(homeDir, first.ID)
		if err != nil {
			t.Fatal(err)
		}
		s := &Session{Settings: &home.Settings{Party: "XA", Home: homeDir, Documents: homeDir}, Documents: docs,
			Client: desk.Local(desk.Officer{Name: "XA-L1", Roles: hotline.Roles}, group)}
		defer s.Close()
		err = s.Update(t.Context())
		if got := s.newestDocuments(); err != nil || got.Version != 1 || got.Directory != 2 {
			t.Errorf("version %d and directory %d are used: %v", got.Version, got.Directory, err)
		}
	}
}

// Promise: a desk tries a node's earlier addresses, with the key in the newest directory only.
func TestEarlierAddressesGoWithTheNewestKey(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", t.Name()), hotlinetest.NewParty("XB", t.Name())
	convention := hotlinetest.Amend(nil, hotlinetest.Draft(hotlinetest.Terms("crisis"), a, b), a, b)
	s := &Session{Settings: &home.Settings{Party: "XA"}, Documents: new(ceremony.Documents)}
	documents := [][]byte{convention.Raw}
	for i, addr := range []string{"192.0.2.1:4870", "192.0.2.2:4870", "192.0.2.2:4870", "192.0.2.3:4870"} {
		d := a.Page(uint64(i + 1))
		d.Nodes = d.Nodes[:1]
		d.Nodes[0].Addr = addr
		documents = append(documents, a.SignDirectory(d))
	}
	for _, raw := range documents {
		if err := s.Documents.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	key := s.Directory().Nodes[0].Key
	want := []desk.Node{
		{Name: "XA-1", Addr: "192.0.2.3:4870", Key: key, Earlier: [3]string{"192.0.2.2:4870", "192.0.2.1:4870"}},
		{Name: "XA-1", Addr: "192.0.2.2:4870", Key: key}, // of the last directory that the group is known to have
	}
	if got := s.nodesSince(3); !slices.Equal(got, want) {
		t.Errorf("the desk dials %v, want %v", got, want)
	}
}
