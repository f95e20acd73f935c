package main

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// shelf is a group of XB. Its log holds statements in the order of their arrival, a second apart.
type shelf []*hotline.Statement

func (l shelf) Handle(_ context.Context, _ desk.Officer, req *desk.Request, send func(*desk.Reply) error) error {
	inbox := &desk.InboxView{}
	for i, st := range slices.Backward(l) {
		it := desk.InboxItem{Index: uint64(i + 1), ID: st.ID, Kind: st.Header.Kind, From: st.Header.From,
			Time: hotlinetest.Epoch + hotline.Time(i+1)*1000, Direction: desk.Received}
		if req.Show != nil && req.Show.ID == st.ID.String() {
			blind, body, err := st.OpenSealed(hotlinetest.NewParty("XB", "seat").Sealing)
			if err != nil {
				return err
			}
			return send(&desk.Reply{Show: &desk.ShowView{Item: it, Raw: st.Raw, Body: body, Blind: blind[:]}})
		}
		inbox.Items = append(inbox.Items, it)
	}
	return send(&desk.Reply{Inbox: inbox})
}

// Promise: a list of networks that takes several statements arrives whole. An incomplete list, an
// older part that arrives after a newer list, and the list of a party that has left change nothing.
func TestLongListOfNetworksArrivesWhole(t *testing.T) {
	c := &fakeGroup{}
	from := sessionAt(t, c)
	clock := hotlinetest.Epoch
	from.Now = func() time.Time { clock++; return time.UnixMilli(int64(clock)) }
	sent := func(third, n int) []*hotline.Statement {
		var list []netip.Prefix
		for i := range n { // every second network of a size, so that none merge
			list = append(list, netip.PrefixFrom(netip.AddrFrom4([4]byte{45, byte(third + i/128), byte(i % 128 * 2), 0}), 24))
		}
		_, before := c.held()
		if _, err := from.Signer().SendNetworks(t.Context(), list, []hotline.Party{"XB"}); err != nil {
			t.Fatal(err)
		}
		_, all := c.held()
		return all[len(before):]
	}
	first, second := sent(0, 2500), sent(100, 2400)
	if len(first) < 3 || len(second) < 3 {
		t.Fatalf("the lists take %d and %d statements", len(first), len(second))
	}
	last := len(second) - 1
	left := hotlinetest.NewParty("XC", "seat") // no member
	hotlinetest.Convention(hotlinetest.Terms("crisis"), left, hotlinetest.NewParty("XB", "seat"))
	gone := left.By(left.Header(hotline.KindNetworks, hotlinetest.Epoch+9000, hotlinetest.To("XB")),
		&hotline.Networks{Part: 1, Parts: 1, Networks: "192.0.2.0/24\n"}, "O1")
	for name, x := range map[string]struct {
		log  shelf
		want int // networks; 0: no list
	}{
		"whole":                               {first, 2500},
		"in another order":                    {slices.Concat(first[2:], first[:2]), 2500},
		"a newer list replaces the first":     {slices.Concat(first, second), 2400},
		"the first list arrives later":        {slices.Concat(second, first), 2400},
		"an old part arrives last":            {slices.Concat(first[1:], second, first[:1]), 2400},
		"the newer list lacks a part":         {slices.Concat(first, second[:last]), 2500},
		"its last part arrives a day later":   {slices.Concat(first, second[:last], second[last:]), 2400},
		"no list is whole":                    {first[1:], 0},
		"a party that has left sent the last": {slices.Concat(first, shelf{gone}), 2500},
	} {
		t.Run(name, func(t *testing.T) {
			to := sessionAt(t, x.log)
			b := hotlinetest.NewParty("XB", "seat")
			to.Settings.Party, to.Settings.Officer, to.Key = "XB", "XB-O1", b.Officer("O1")
			if err := to.Identify(); err != nil {
				t.Fatal(err)
			}
			found, err := to.Reader().Networks(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			got := 0
			if l := found["XA"]; l != nil {
				got = strings.Count(string(l.Networks), "\n")
			}
			if got != x.want || len(found) > 1 {
				t.Errorf("%d networks of %d parties, want %d", got, len(found), x.want)
			}
		})
	}
}
