package sensor

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/quick"
)

// namelessFiles returns a ZIP archive of n files without a name.
func namelessFiles(t *testing.T, n int, content []byte) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for range n {
		f, err := w.Create("")
		if err == nil {
			_, err = f.Write(content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// Promise: a feed or a report that asks for much work is refused with the limit, and within 200 MB.
func TestWorkIsLimited(t *testing.T) {
	quick.Omit(t, "reads files that ask for much work")
	hazard.SkipUnderRace(t)
	many := func(head, part string, n int, tail string) []byte {
		return hazard.Gzip([]byte(head + strings.Repeat(part, n) + tail))
	}
	const indicator = `{"type":"indicator","id":"i","pattern":"`
	const both = SourceSuricata + " " + SourceSTIX
	for _, c := range []struct {
		name, sources string
		file          []byte
		want          string
	}{
		{"sparse tar", SourceSuricata, hazard.SparseTar(1, 200<<30), "more than 8 GiB"},
		{"sparse files", SourceSuricata, hazard.SparseTar(100, 20<<20), "more than 200 times"},
		{"sparse tar", SourceSTIX, hazard.SparseTar(1, 200<<30), "larger than 64 MiB"},
		{"ZIP index", both, hazard.ZIP(10_001, "", nil), "more than 10000 files"},
		{"tar of files", both, hazard.Tar(10_001, tar.TypeReg), "more than 10000 files"},
		{"tar of folders", SourceSuricata, hazard.Tar(10_001, tar.TypeDir), "more than 10000 files"},
		{"inner archives", SourceSTIX, namelessFiles(t, 100, append(hazard.Tar(1, tar.TypeDir), make([]byte, 1<<20)...)),
			"larger than 64 MiB"},
		{"depth", SourceMISP, many("", "[", 100, ""), "more than 64 levels"},
		{"values", SourceMISP, many("", "0 ", 8<<20, ""), "more than 1000000 elements"},
		{"elements", SourceSTIX, many("[", "0,", 8<<20, "0]"), "more than 1000000 elements"},
		{"objects", SourceMISP, many("", "{}", 8<<20, ""), "more than 500000 JSON objects"},
		{"members", SourceSTIX, many("{", `"a":0,`, 1<<20, ""), "more than 100000 members"},
		{"wrappers", SourceSTIX, many(`[[[[[[[["`, "a", 16<<20, `"]]]]]]]]`), "no STIX bundle"},
		{"mentions", SourceSTIX, many(`{"type":"note","id":"n","x":"`, "1.1.1.1 ", 600_000, `"}`), "more than 500000 addresses"},
		{"pattern", SourceSTIX, many(indicator+"[", "a:b=1 OR ", 400_000, `a:b=1]"}`), "at most 1000000 words"},
		{"combinations", SourceSTIX, many(indicator+strings.Repeat(" ", 4<<20)+"[",
			"(ipv4-addr:value='1.1.1.1' OR ipv4-addr:value='1.1.1.2') AND ", 40, `a:b=1]"}`), "too many combinations"},
	} {
		for source := range strings.FieldsSeq(c.sources) {
			var r Report
			var err error
			territory := mustPrefixes(t, "198.51.100.0/24")
			hazard.AllocatesWithin(t, source+" "+c.name, func() { r, err = Read(source, bytes.NewReader(c.file), territory, Options{}) })
			if got := fmt.Sprint(err, r.Problems); !strings.Contains(got, c.want) {
				t.Errorf("%s %s: %.200s, want %q", source, c.name, got, c.want)
			}
		}
	}
}

// Promise: a list of networks that is one long line is refused within 200 MB.
func TestLongLineOfNetworksIsRefused(t *testing.T) {
	name := filepath.Join(t.TempDir(), "XB.txt")
	err := os.WriteFile(name, bytes.Repeat([]byte("|"), 16<<20), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	hazard.AllocatesWithin(t, "line", func() { _, err = ReadNetworksOf(name, "XB") })
	if !strings.Contains(fmt.Sprint(err), "line 1: longer than 65536 bytes") {
		t.Errorf("got %.200v", err)
	}
}
