package console

import (
	"crypto/sha256"
	"encoding/binary"
	"runtime"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/sleep"
)

// BenchmarkViews measures each view with 10,000 past cases of eight statements, and the memory in
// use. The newest cases have real statements.
func BenchmarkViews(b *testing.B) {
	const cases, each = 10_000, 8
	t := newBed(b, "L1")
	t.Group.mu.Lock()
	for n := range cases {
		var in hotline.CaseID
		in.Party = "XB"
		for k := range each {
			id := hotline.ID(sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(n*each+k))))
			if k == 0 {
				in.ID = id
			}
			t.Group.items = append(t.Group.items,
				&desk.ShowView{Item: desk.InboxItem{Index: uint64(n*each + k), Time: hotlinetest.Epoch, ID: id, Kind: hotline.KindText,
					From: "XB", Case: &in, Precedence: hotline.Routine, Status: hotline.Actual, Direction: desk.Received}})
		}
	}
	t.Group.mu.Unlock()
	at, place := hotlinetest.Epoch+10_000, ""
	for range 2 * casesPerView {
		seen := t.XB.Detection(at)
		alert := t.XB.Alert(at, seen, []hotline.Party{"XA"})
		t.Group.Take(alert)
		for range each - 2 {
			t.Group.Take(t.XB.Text(at, "XA", "And more.", hotlinetest.In(*alert.InCase())))
		}
		t.Group.Take(t.XA.Acknowledgement(at, alert))
		at, place = at+1000, "/case/hotline/"+alert.InCase().Key()
	}
	for total := 0; total < cases+2*casesPerView; { // wait until the index has all cases
		_, total = t.Console.conventionDesks()[0].cases.Newest(0, 1)
		sleep.For(b.Context(), 10*time.Millisecond)
	}
	for name, path := range map[string]string{"alarm": "/", "board": "/board", "cases": "/cases",
		"case": place, "open-cases": "/cases?show=open", "states": "/states", "state": "/state/hotline/XB",
		"shift": "/shift", "write": "/write"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if s := t.Browser.Get(path); s.Status != 200 {
					b.Fatal(s.Text)
				}
			}
		})
	}
	t.Group.mu.Lock()
	t.Group.items = nil // don't count the fake group's memory
	t.Group.mu.Unlock()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	b.Logf("%d MiB in use", m.HeapInuse>>20)
}
