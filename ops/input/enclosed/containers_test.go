package enclosed

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

// member is a file of an archive. The helpers below write to memory, which cannot fail.
type member struct {
	zip.FileHeader
	content []byte
}

func stored(name string, content []byte) member {
	return member{zip.FileHeader{Name: name}, content}
}

func deflated(name string, content []byte) member {
	return member{zip.FileHeader{Name: name, Method: zip.Deflate}, content}
}

func zipOf(members ...member) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, m := range members {
		create := w.CreateHeader
		if m.Method > zip.Deflate {
			create = w.CreateRaw
		}
		f, _ := create(&m.FileHeader)
		_, _ = f.Write(m.content)
	}
	_ = w.Close()
	return b.Bytes()
}

func tarOf(members ...member) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, m := range members {
		_ = w.WriteHeader(&tar.Header{Name: m.Name, Size: int64(len(m.content))})
		_, _ = w.Write(m.content)
	}
	_ = w.Close()
	return b.Bytes()
}

func gzipOf(content []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write(content)
	_ = w.Close()
	return b.Bytes()
}

// signedInPieces returns CMS signed data as streaming signers write it, without a signer.
func signedInPieces(content []byte) []byte {
	b := []byte("\x30\x80\x06\x09" + oidSigned + "\xa0\x80\x30\x80\x02\x01\x01\x31\x00\x30\x80\x06\x09" + oidData + "\xa0\x80\x24\x80")
	for piece := range slices.Chunk(content, 4096) {
		b = append(binary.BigEndian.AppendUint16(append(b, 4, 0x82), uint16(len(piece))), piece...)
	}
	return append(b, "\x00\x00\x00\x00\x00\x00\x31\x00\x00\x00\x00\x00\x00\x00"...)
}

func uuencoded(name string, content []byte) string {
	text := "begin 644 " + name + "\r\n"
	for piece := range slices.Chunk(content, 45) {
		line := []byte{' ' + byte(len(piece))}
		for three := range slices.Chunk(piece, 3) {
			three = append(three, 0, 0)
			line = append(line, ' '+three[0]>>2, ' '+(three[0]<<4|three[1]>>4)&63, ' '+(three[1]<<2|three[2]>>6)&63, ' '+three[2]&63)
		}
		text += strings.TrimRight(string(line), " ") + "\r\n"
	}
	return text + "\r\nend\r\n"
}

// outlookMail returns a compound file with one attachment, whose sectors are in reverse order.
func outlookMail(content []byte) []byte {
	const sector, endOfChain, free = 512, 0xfffffffe, 0xffffffff
	n := (len(content) + sector - 1) / sector
	b := make([]byte, (3+n)*sector) // header, allocation table, directory, content
	put := func(offset int, values ...uint32) {
		for i, v := range values {
			binary.LittleEndian.PutUint32(b[offset+4*i:], v)
		}
	}
	copy(b, compoundMagic)
	put(24, 0x0003003e, 0x0009fffe, 6, 0, 0, 1, 1, 0, 4096, endOfChain, 0, endOfChain, 0, 0)
	put(80, slices.Repeat([]uint32{free}, 108+128)...)
	put(sector, 0xfffffffd, endOfChain, endOfChain)
	for i := range n {
		copy(b[(2+n-i)*sector:(3+n-i)*sector], content[i*sector:])
		if i > 0 {
			put(sector+4*(2+i), uint32(1+i))
		}
	}
	entry := func(offset int, name string, kind byte, child, start, size uint32) {
		for i, unit := range utf16.Encode([]rune(name)) {
			binary.LittleEndian.PutUint16(b[offset+2*i:], unit)
		}
		b[offset+64], b[offset+66] = byte(2*len(name)+2), kind
		put(offset+68, free, free, child)
		put(offset+116, start, size)
	}
	entry(2*sector, "Root Entry", 5, 1, endOfChain, 0)
	entry(2*sector+128, "__substg1.0_37010102", 2, free, uint32(1+n), uint32(len(content)))
	return b
}

func attached(name string, content []byte) string {
	return attachment(bin, "base64", `attachment; filename="`+name+`"`, content)
}

func mailOf(boundary string, parts ...string) string {
	return head + multipart("mixed", boundary, append([]string{text}, parts...)...)
}

const mboxLine = "From duty@xd.test Mon Mar  2 10:00:00 2026\n"

// wrappers pack one file each.
var wrappers = map[string]func([]byte) []byte{
	"deflated zip": func(b []byte) []byte { return zipOf(deflated("a", b)) },
	"stored zip":   func(b []byte) []byte { return zipOf(stored("a", b)) },
	"sfx zip":      func(b []byte) []byte { return append([]byte("MZ\x00"), zipOf(deflated("a", b))...) },
	"tar":          func(b []byte) []byte { return tarOf(stored("a", b)) },
	"gzip":         gzipOf,
	"winmail.dat":  winmail,
	"msg":          outlookMail,
	"signed":       signedInPieces,
	"mail":         func(b []byte) []byte { return []byte(mailOf(fmt.Sprint("b", len(b)), attached("a", b))) },
	"small letters": func(b []byte) []byte {
		return []byte(strings.ReplaceAll(head+attached("a", b), "Content-T", "content-t"))
	},
	"binary part": func(b []byte) []byte {
		return []byte(mailOf(fmt.Sprint("b", len(b)), "Content-Type: "+bin+"\r\n\r\n"+string(b)))
	},
	"mbox": func(b []byte) []byte {
		return []byte(mboxLine + head + text + "\n" + mboxLine + head + attached("a", b))
	},
	"uuencoded": func(b []byte) []byte { return []byte(head + text + uuencoded("a", b)) },
	"quoted base64": func(b []byte) []byte {
		return []byte(head + text + "> " + strings.ReplaceAll(encoded("base64", b), "\n", "\n> ") + "\r\n\r\nRegards")
	},
	"bounce": func(b []byte) []byte {
		return []byte(head + text + "--- the mail ---\r\n" + mailOf(fmt.Sprint("b", len(b)),
			attachment(bin, "quoted-printable", "inline", b)))
	},
}

// Promise: an envelope comes out unchanged of each container, and of each container in each other.
func TestContainersAreOpenedByType(t *testing.T) {
	one := envelope(0)
	for inner, wrapInner := range wrappers {
		packed := wrapInner(one)
		files := map[string][]byte{"nothing": packed}
		for outer, wrapOuter := range wrappers {
			files[outer] = wrapOuter(packed)
		}
		for outer, file := range files {
			if c := Find(file); len(c.Faults) > 0 || len(c.Envelopes) != 1 || !bytes.Equal(c.Envelopes[0], one) {
				t.Errorf("%s in %s: %d envelopes, faults %v", inner, outer, len(c.Envelopes), c.Faults)
			}
		}
	}
}

// Promise: every envelope of a file is returned or named, whatever happened to the others.
func TestEveryEnvelopeIsTakenOrNamed(t *testing.T) {
	one, two := envelope(0), envelope(1)
	a, b := attached("1.envelope", one), attached("2.envelope", two)
	both := mailOf("x", a, b)
	locked, lzma := stored("2.envelope", two), stored("2.envelope", two)
	locked.Flags, lzma.Method = 1, 14
	deep := two
	for range maxDepth + 1 {
		deep = gzipOf(deep)
	}
	for name, c := range map[string]struct {
		file  string
		taken int
		fault string
	}{
		"mbox":              {mboxLine + mailOf("x", a) + "\n" + mboxLine + mailOf("y", b), 2, ""},
		"joined mails":      {mailOf("x", a) + mailOf("x", b), 2, ""},
		"joined bodies":     {head + a + "\r\n" + head + b, 2, ""},
		"stored and packed": {string(zipOf(stored("1.envelope", one), deflated("answer.eml", []byte(mailOf("x", b))))), 2, ""},
		"wrong boundary":    {strings.Replace(both, `"x"`, `"y"`, 1), 2, ""},
		"broken header":     {"no field\r\n" + both, 2, ""},
		"made on macOS": {string(zipOf(deflated("1.envelope", one), stored("__MACOSX/._1.envelope", []byte("\x00\x05\x16\x07")),
			stored("1.envelope.sha256", []byte("sum")))), 1, ""},
		"one cut off":       {mailOf("x", a, attached("2.envelope", two[:9000])), 1, `"2.envelope": an envelope is incomplete`},
		"half, then whole":  {string(two[:9000]) + string(one), 1, "an envelope is incomplete"},
		"cut between parts": {both[:strings.Index(both, b)], 1, "the mail is incomplete"},
		"removed by filter": {mailOf("x", a, attached("2.envelope.txt", []byte("removed"))), 1, `"2.envelope.txt": named like an envelope`},
		"converted as text": {mailOf("x", a, attached("2", bytes.ToValidUTF8(two, []byte("?")))), 1, "an envelope is incomplete"},
		"password":          {string(zipOf(stored("1.envelope", one), locked)), 1, `"2.envelope": the ZIP archive has a password`},
		"unknown method":    {string(zipOf(stored("1.envelope", one), lzma)), 1, "with another program"},
		"cut zip":           {mailOf("x", a, attached("b.zip", zipOf(deflated("2", two))[:9000])), 1, `"b.zip": the ZIP archive is incomplete`},
		"7z":                {"7z\xbc\xaf\x27\x1c" + string(one), 1, "cannot open 7z"},
		"S/MIME":            {head + attached("smime.p7m", []byte("\x30\x80\x06\x09"+oidEnveloped)), 0, "encrypted with S/MIME"},
		"OpenPGP":           {head + text + "-----BEGIN PGP MESSAGE-----\r\n", 0, "encrypted with OpenPGP"},
		"binary OpenPGP":    {mailOf("x", a, attached("2.zip.gpg", []byte{0x85})), 1, "encrypted with OpenPGP"},
		"split mail":        {head + "Content-Type: message/partial; number=2\r\n\r\nAAAA", 0, "split into several"},
		"sealed file":       {mailOf("x", a, attached("0f.sealed", []byte{1})), 1, "a sealed file"},
		"too deep":          {mailOf("x", a, attached("b", deep)), 1, "levels deep"},
	} {
		got := Find([]byte(c.file))
		if !slices.EqualFunc(got.Envelopes, [][]byte{one, two}[:c.taken], bytes.Equal) || got.None != nil ||
			len(got.Faults) != min(1, len(c.fault)) || !strings.Contains(fmt.Sprint(got.Faults), c.fault) {
			t.Errorf("%s: %d envelopes, faults %v; want %d, %q", name, len(got.Envelopes), got.Faults, c.taken, c.fault)
		}
	}
}

// Promise: a file that unpacks to more than the limits ends the search, and the result says so.
func TestLimitsAreReported(t *testing.T) {
	var many []byte
	for i := range maxEnvelopes + 1 {
		e := envelope(0)
		binary.BigEndian.PutUint16(e[len(e)-2:], uint16(i))
		many = append(many, e...)
	}
	bomb := bytes.Repeat(gzipOf(make([]byte, 1<<20)), MaxFile>>20+1)
	for want, file := range map[string][]byte{
		"more than 256 envelopes":   many,
		"more than 4096 parts":      zipOf(slices.Repeat([]member{stored("a", nil)}, maxParts)...),
		"larger than 32 MiB":        bomb,
		"more than 128 MiB":         zipOf(slices.Repeat([]member{stored("a", bomb)}, 100)...),
		"signed mail is incomplete": append([]byte("\x30\x80\x06\x09"+oidSigned), bytes.Repeat([]byte("\x30\x80"), 1<<20)...),
	} {
		if c := Find(file); !strings.Contains(fmt.Sprint(c.Faults), want) {
			t.Errorf("faults %v, want %q", c.Faults, want)
		}
	}
}

// Promise: no file crashes the search, and each has envelopes, faults or a description.
func FuzzContent(f *testing.F) {
	for _, wrap := range wrappers {
		f.Add(wrap(envelope(0)[:200]))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if c := Find(file); (len(c.Envelopes)+len(c.Faults) == 0) != (c.None != nil) {
			t.Errorf("%d envelopes, faults %v, %v", len(c.Envelopes), c.Faults, c.None)
		}
	})
}
