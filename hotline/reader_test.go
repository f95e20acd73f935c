package hotline_test

import (
	"encoding/hex"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// readerVectors returns directories that list a reader, under suites 2 and 3 (CORE §5.3 rule 2).
func readerVectors() map[string]*vectorFile {
	a, d := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XD", "1")
	var c *SignedConvention
	agree := func(suite uint64, about string) *vectorFile {
		draft := hotlinetest.Draft(hotlinetest.Terms("standard"), a, d)
		draft.Suite = suite
		c = hotlinetest.Amend(nil, draft, a, d)
		return &vectorFile{About: about, Form: "directory", Context: vectorContext{Before: hex.EncodeToString(c.Raw)}}
	}
	directory := func(p *hotlinetest.Party, seat Seats, roles ...Role) []byte {
		page := p.Page(1)
		page.Officers[0].Roles, page.Officers[0].Seat = roles, seat
		h := DirectoryHeader(page, c.ID, 1, p.Root.Public())
		raw, err := Sign(h, MustMarshal(page), p.Root)
		if err != nil { // Sign refuses a bad directory
			return message(MustMarshal(h), MustMarshal(page), 1)
		}
		return raw
	}
	two := agree(Suite2, "Directories under the convention of suite 2 in context.before, which has no readers (SPEC §5.3).")
	two.Vectors = append([]vector{good("an auditor", directory(a, 0, Auditor))}, derived("an auditor", []vector{
		bad("a reader", directory(a, 0, ReaderAmber), CodeDocument)})...)
	three := agree(Suite3, "Directories with a reader, under the convention of suite 3 in context.before (SPEC §5.3).")
	d.OfficersOnly = true
	three.Vectors = append([]vector{good("a reader", directory(a, 0, ReaderAmberStrict))}, derived("a reader", []vector{
		bad("without a ceiling", directory(a, 0, "reader"), CodeDocument),
		bad("with two ceilings", directory(a, 0, ReaderRed, ReaderGreen), CodeDocument),
		bad("that is a liaison too", directory(a, 0, Liaison, ReaderAmber), CodeDocument),
		bad("with a seat", directory(a, Technical, ReaderAmber), CodeDocument),
		bad("of a party without a log", directory(d, 0, ReaderAmber), CodeDocument)})...)
	return map[string]*vectorFile{"directories-reader": three, "directories-reader-suite2": two}
}
