package enclosed

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/testnet/hazard"
)

// outlookDirectory returns a compound file that is all directory, in sectors of 4096 bytes.
func outlookDirectory(sectors int) []byte {
	const sector, tables = 4096, 8
	b := make([]byte, (1+tables+sectors)*sector)
	put := func(offset, v int) { binary.LittleEndian.PutUint32(b[offset:], uint32(v)) }
	copy(b, compoundMagic)
	put(28, 0x000cfffe)
	put(48, tables)
	for i := range tables {
		put(76+4*i, i)
	}
	for i := tables; i < tables+sectors; i++ {
		put(sector+4*i, i+1)
	}
	put(sector+4*(tables+sectors-1), -2)
	return b
}

// Promise: a file that asks for much work is refused with the limit, and within 200 MB.
func TestWorkIsLimited(t *testing.T) {
	const mixed = "Content-Type: multipart/mixed; boundary=b\n\n"
	many := func(head, line string, n int) []byte { return []byte(head + strings.Repeat(line, n)) }
	hole := bytes.Repeat(hazard.Gzip(make([]byte, 1<<20)), 30)
	for _, c := range []struct {
		name string
		file []byte
		want string
	}{
		{"sparse tar", hazard.SparseTar(100, 200<<30), "larger than 32 MiB"},
		{"ZIP index", hazard.ZIP(65_000, "", nil), "more than 4096 parts"},
		{"ZIP behind a program", append([]byte("MZ"), hazard.ZIP(65_000, "", nil)...), "more than 4096 parts"},
		{"unpacked size", hazard.ZIP(10, "", hole), "more than 128 MiB"},
		{"header of a part", many(mixed+"--b\n", "a:\n", 2<<20), "incomplete or damaged"},
		{"headers of parts", many(mixed, "--b\n"+strings.Repeat("a:\n", 2000)+"\nx\n", 2000), "200000 header fields"},
		{"headers of mails", many("", "From x\nFrom: x\n"+strings.Repeat("a:\n", 340_000)+"\n", 8), "200000 header fields"},
		{"uuencoded zeros", many("begin 644 a\n", "_\n", 2<<20), "larger than 32 MiB"},
		{"Outlook directory", outlookDirectory(8000), "more than 4096 parts"},
		{"TNEF attributes", many(tnefMagic+"\x00\x00", strings.Repeat("\x00", 11), 1<<20), "more than 4096 parts"},
		{"nested mails", many("", "Content-Type: message/rfc822\n\n", 10_000), "more than 16 levels"},
	} {
		path := fileOf(t, c.file)
		var got Content
		hazard.AllocatesWithin(t, c.name, func() { got = Read(path) })
		if !strings.Contains(fmt.Sprint(got.Faults), c.want) {
			t.Errorf("%s: faults %.300v, want %q", c.name, got.Faults, c.want)
		}
	}
}

// Promise: a log whose lines look like header fields does not end the search.
func TestLogIsNoHeader(t *testing.T) {
	log := stored("log", bytes.Repeat([]byte("12:00\n"), maxFields))
	if c := Read(fileOf(t, zipOf(log, log, stored("e", envelope(0))))); len(c.Envelopes) != 1 || c.Faults != nil {
		t.Errorf("%d envelopes, faults %v", len(c.Envelopes), c.Faults)
	}
}
