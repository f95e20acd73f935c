package hotline_test

import (
	"encoding/hex"
	"strings"
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// withoutLogVectors returns directories of the party XD, which keeps no log (SPEC §5.5).
func withoutLogVectors() *vectorFile {
	a, d := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XD", "1")
	draft := hotlinetest.Draft(hotlinetest.Terms("standard"), a, d)
	draft.Suite = Suite2
	c := hotlinetest.Amend(nil, draft, a, d)
	d.OfficersOnly = true
	directory := func(change func(*Directory)) []byte {
		p := d.Page(1)
		change(p)
		p.Possession = d.Possession(p)
		h := DirectoryHeader(p, c.ID, 1, d.Root.Public())
		raw, err := Sign(h, MustMarshal(p), d.Root)
		if err != nil { // Sign refuses a bad directory
			return message(MustMarshal(h), MustMarshal(p), 1)
		}
		return raw
	}
	one := good("officers and an address", directory(func(*Directory) {}))
	seated := good("an officer of the technical seat", directory(func(p *Directory) { p.Officers[1].Seat = Technical }))
	return &vectorFile{About: "Directories of XD, which keeps no log, under the convention in context.before (SPEC §5.5).",
		Form:    "directory",
		Context: vectorContext{Before: hex.EncodeToString(c.Raw)}, Vectors: append([]vector{one, seated}, derived(one.Name, []vector{
			bad("an officer of a third seat", directory(func(p *Directory) { p.Officers[1].Seat = BothSeats }), CodeDocument),
			bad("no officer", directory(func(p *Directory) { p.Officers = nil }), CodeDocument),
			bad("no address", directory(func(p *Directory) { p.Post = "" }), CodeDocument),
			bad("an address of two lines", directory(func(p *Directory) { p.Post = "one\ntwo" }), CodeDocument),
			bad("an address of 201 bytes", directory(func(p *Directory) { p.Post = strings.Repeat("x", 201) }), CodeDocument),
			bad("generation 1", directory(func(p *Directory) { p.Generation = 1 }), CodeDocument),
			bad("a service key", directory(func(p *Directory) { p.Service = d.Service.Public() }), CodeDocument),
			bad("a log that was closed", directory(func(p *Directory) { p.Closed = &ClosedLog{Size: 1, Root: someID("x")} }), CodeDocument),
			bad("a node", directory(func(p *Directory) {
				p.Nodes = []Node{{Name: "XD-1", Addr: "192.0.2.1:7001", Key: d.Nodes["XD-1"].Public()}}
			}), CodeDocument),
		})...)}
}

// TestWithoutLogNeedsSuite2: nodes of the released version never meet a directory without a log,
// and an observer always keeps a log (SPEC §5.5 rule 1).
func TestWithoutLogNeedsSuite2(t *testing.T) {
	a, b, d := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1"), hotlinetest.NewParty("XD", "1")
	d.OfficersOnly = true
	old := hotlinetest.Convention(hotlinetest.Terms("standard"), a, b, d)
	_, err := ParseDirectory(d.SignDirectory(d.Page(1)), old)
	wantCode(t, "in suite 1", err, CodeDocument)
	draft := hotlinetest.Draft(hotlinetest.Terms("standard"), a, b, d)
	draft.Suite, draft.Parties[2].Observer = Suite2, true
	c := hotlinetest.Amend(nil, draft, a, b, d)
	_, err = ParseDirectory(d.SignDirectory(d.Page(1)), c)
	wantCode(t, "an observer", err, CodeDocument)
}
