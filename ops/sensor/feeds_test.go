package sensor

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

const (
	participants = "2026-03-04-event4_ddos_participant-xa-geo.csv"
	csvHeader    = `"timestamp","protocol","src_ip","src_port","src_sector","dst_ip","dst_port","severity","infection"` + "\n"
	csvRow       = `"2026-03-04 03:31:07","tcp","198.51.100.77",51877,"Hosting, and ""more""","203.0.113.60",443,"high",` + "\n"
	// attack is the row that every sample in this file describes.
	attack = "observed 2026-03-04T03:31:07.000Z TCP 198.51.100.77:51877 -> 203.0.113.60:443 x1"

	zeekHeader = "#separator \\x09\n#path\tnotice\n#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tnote\tmsg\tsrc\tdst\tp\n" +
		"#types\ttime\taddr\tport\taddr\tport\tenum\tenum\tstring\taddr\taddr\tport\n"
	zeekRow = "1772595067.000000\t198.51.100.77\t51877\t203.0.113.60\t443\ttcp\tFTP::Bruteforcing\t\"a {b\t198.51.100.77\t203.0.113.60\t443\n"
	xarfDoc = `{"xarf_version":"4.0.0","timestamp":"2026-03-04T03:31:07Z","reporter":{"org":"CERT XB"},"category":"connection",
"type":"login_attack","source_identifier":"198.51.100.77","source_port":51877,"protocol":"tcp",
"destination_ip":"203.0.113.60","destination_port":443,"tags":["tlp:green","tlp:red"]}`
)

// readNamed reads text as a file with this name, and returns the hits and the problems in short.
// It also checks that the text has the same roles when it is pasted.
func readNamed(t *testing.T, source, name, text string) (Report, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := Read(source, f, territoryXA(t), Options{})
	if err != nil {
		return r, err.Error()
	}
	checkReport(t, r)
	comparePasted(t, r, name, text)
	var parts []string
	for _, h := range r.Hits {
		for _, row := range h.Traffic().Rows {
			parts = append(parts, fmt.Sprint(h.Nature, " ", row))
		}
	}
	for _, p := range r.Problems {
		parts = append(parts, fmt.Sprint("line ", p.Line, ": ", p.Text))
	}
	return r, strings.Join(parts, "; ")
}

// Promise: time, addresses and ports reach the hit, however the file was saved or packed.
func TestFeedsReadAlikeInEveryForm(t *testing.T) {
	t.Parallel()
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(
		"Timestamp\tProtocol\tSrc IP\tSrc Port\tDst IP\tDst Port\r\n3/4/2026 3:31:07 AM\tTCP\t198.51.100.77\t\"51,877\"\t203.0.113.60\t443\r\n")
	plain := csvHeader + csvRow
	for name, c := range map[string]struct{ source, text string }{
		"as published":       {SourceShadowserver, plain},
		"byte order mark":    {SourceShadowserver, "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n")},
		"carriage returns":   {SourceShadowserver, strings.ReplaceAll(plain, "\n", "\r")},
		"Unicode text":       {SourceShadowserver, utf16},
		"line break in cell": {SourceShadowserver, strings.Replace(plain, "Hosting, ", "Hosting,\n{", 1)},
		"day first": {SourceShadowserver, "sep=;\nReport of today;;\n;;\ntimestamp;protocol;src_ip;src_port;dst_ip;dst_port\n" +
			"04/03/2026 03:31:07;6; 198.51.100.77 ;51.877;203.0.113.60;443,00\n;;;;;\n"},
		"serial date": {SourceShadowserver, strings.Replace(plain, "2026-03-04 03:31:07", "46085.1466087963", 1)},
		"gzip":        {SourceShadowserver, pack("gzip", plain)},
		"Zeek":        {SourceZeek, zeekHeader + zeekRow + "#close\t2026-03-04-04-00-00\n"},
		"Zeek in tar": {SourceZeek, pack("gzip", pack("tar", zeekHeader+zeekRow))},
		"Zeek's JSON": {SourceZeek, `{"ts":1772595067.0,"id.orig_h":"198.51.100.77","id.orig_p":51877,"id.resp_h":"203.0.113.60",` +
			`"id.resp_p":443,"proto":"tcp","note":"Signatures::Sensitive_Signature","actions":["Notice::ACTION_LOG"]}`},
		"Zeek from a spreadsheet": {SourceZeek, "#path;notice;;\n#fields;ts;id.orig_h;id.orig_p;id.resp_h;id.resp_p;proto;note\n" +
			"1772595067,00;198.51.100.77;51877;203.0.113.60;443;tcp;Scan::Port_Scan;\n"},
		"XARF":        {SourceXARF, xarfDoc},
		"XARF in ZIP": {SourceXARF, pack("zip", "[\n"+xarfDoc+"\n]")},
	} {
		if _, got := readNamed(t, c.source, participants, c.text); got != "attack "+attack {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// Promise: a feed that cannot be read as meant says why, and a bad row costs no other row.
func TestFeedsNameWhatTheyCannotRead(t *testing.T) {
	t.Parallel()
	bomb := strings.Repeat(strings.Repeat(" ", 1<<16)+"\n", freeUnpacked>>16+1)
	for _, c := range []struct{ source, name, text, want string }{
		{SourceShadowserver, "report.csv", csvHeader + csvRow, "line 2: the type of report is unknown"},
		{SourceShadowserver, participants, csvRow, "line 1: no header names the columns timestamp, and src_ip or ip"},
		{SourceShadowserver, "report.csv", "timestamp,src_ip,infection\n03/04/2026 03:31,198.51.100.77,ssh-brute-force",
			`line 2: day and month of "03/04/2026 03:31" could be swapped`},
		{SourceShadowserver, participants, csvHeader + strings.Replace(csvRow, "198.51.100.77", "198051100077", 1),
			`line 2: src_ip "198051100077" is not an address`},
		{SourceShadowserver, participants, csvHeader + `"2026-03-04 03:31:07","tcp","198.5` + "\n" + csvRow, attack + "; line 2: src_ip"},
		{SourceShadowserver, participants, csvHeader + strings.Replace(csvRow, "443,", "4,43,1,", 1), "the row has 11 cells"},
		{SourceShadowserver, "a.xls", "\xd0\xcf\x11\xe0\xa1\xb1", "save it as CSV"},
		{SourceZeek, "a.log", zeekHeader + strings.Replace(zeekRow, "1772595067.000000", "#VALUE!", 1), `line 5: timestamp "#VALUE!"`},
		{SourceZeek, "a.log", zeekHeader + strings.Replace(zeekRow, "1772595067.000000", "1.77E+09", 1), "line 5: timestamp"},
		{SourceZeek, "conn.log", `{"ts":1772595067.0,"id.orig_h":"198.51.100.77"}`, "give Zeek's notice.log"},
		{SourceZeek, "a.zip", pack("zip", zeekHeader+zeekRow, "hello"), attack + "; line 1: 1.json: no header"},
		{SourceZeek, "a.gz", pack("gzip", zeekHeader+zeekRow)[:90], "the packed file is damaged"},
		{SourceXARF, "a.json", `{"Version":"2","Report":{}}`, "ask for version 4"},
		{SourceXARF, "a.eml", "From: abuse@cert.example\n", "save the attachment"},
		{SourceXARF, "a.json", strings.Replace(xarfDoc, ".77", ".777", 1), "is not an address"},
		{SourceSuricata, "a.gz", pack("gzip", bomb), "more than 200 times its size"},
		{SourceSuricata, "a.zip", pack("zip", bomb), "more than 200 times its size"},
		{SourceSuricata, "a.gz", pack("gzip", pack("gzip", pack("gzip", pack("gzip", "{}")))), "packed too many times"},
	} {
		if _, got := readNamed(t, c.source, c.name, c.text); !strings.Contains(got, c.want) {
			t.Errorf("got %s\nwant %s", got, c.want)
		}
	}
}

// Promise: of Shadowserver's reports only attacks ring. A victim is never shown as an attacker.
func TestShadowserverReportsKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	for report, want := range map[string]string{
		"event4_ddos_participant":     "attack ddos high rings",
		"event4_honeypot_brute_force": "attack brute-force high rings",
		"event4_honeypot_rdp_scan":    "attack scanner high rings",
		"event4_honeypot_ddos_amp":    "attack ddos high",
		"event4_sinkhole_http":        "infected infected-system high",
		"event4_honeypot_new_kind":    "other undetermined high",
	} {
		r, text := readNamed(t, SourceShadowserver, "2026-03-04-"+report+"-xa.csv", csvHeader+csvRow)
		if len(r.Hits) != 1 {
			t.Fatalf("%s: %s", report, text)
		}
		incident, severity := Classify(&r.Hits[0])
		got := fmt.Sprint(r.Hits[0].Nature, " ", incident, " ", severity) + strings.Repeat(" rings", len(rings(t, Options{}, r.Hits)))
		if got != want {
			t.Errorf("%s: %s, want %s", report, got, want)
		}
	}
	r, _ := readNamed(t, SourceShadowserver, participants, "timestamp,ip\n04.03.2026 03:31,198.51.100.77")
	if !slices.ContainsFunc(r.Hits[0].Notes, func(note string) bool { return strings.Contains(note, "no seconds") }) {
		t.Errorf("lost seconds are not noted: %q", r.Hits[0].Notes)
	}
	if r.NoSeconds != 1 {
		t.Errorf("%d times without seconds are counted", r.NoSeconds)
	}
}

// Promise: Hotline reads its own abuse reports with their label, and an exercise gives no hit.
func TestXARFRoundTrip(t *testing.T) {
	t.Parallel()
	for status, want := range map[hotline.Status]int{hotline.Actual: 1, hotline.Exercise: 0} {
		report := indicators.Of(&hotline.Statement{Header: hotline.Header{Kind: hotline.KindInquiry, Status: status,
			From: "XB", TLP: hotline.TLPRed, Issued: 1772595067000}},
			&hotline.Facts{Incident: 17, Indicators: []string{attack}}, "", "")
		report.Reporter, report.PassOn = "CERT XB <abuse@cert.example>", true
		data, err := indicators.Write(indicators.XARF, report)
		if err != nil {
			t.Fatal(err)
		}
		r, got := readNamed(t, SourceXARF, "xarf.json", string(data))
		if len(r.Hits) != want || want == 1 && (got != "attack "+attack || !strings.HasPrefix(r.Hits[0].Signatures[0], "TLP:RED ddos")) {
			t.Errorf("%v: %s, %+v", status, got, r.Hits)
		}
	}
}

// Promise: a report of many attempts is not passed on as one.
func TestXARFKeepsItsCount(t *testing.T) {
	t.Parallel()
	r, got := readNamed(t, SourceXARF, "xarf.json", `{"xarf_version":"4.0.0","timestamp":"2026-03-04T03:31:07Z",`+
		`"type":"login_attack","source_identifier":"198.51.100.77","destination_ip":"203.0.113.60","attempt_count":40}`)
	if len(r.Hits) != 1 || r.Hits[0].Count != 40 || !strings.HasSuffix(got, " x40") {
		t.Errorf("%s, %+v", got, r.Hits)
	}
}

// Promise: after a restart, a followed Zeek log is read with the columns that its start named.
func TestFollowedZeekLogKeepsItsHeader(t *testing.T) {
	t.Parallel()
	dir, text := t.TempDir(), zeekHeader
	c := FeedConfig{Source: SourceZeek, Path: filepath.Join(dir, "notice.log"), State: filepath.Join(dir, "state"),
		Territory: territoryXA(t)}
	for _, source := range []string{"198.51.100.77", "198.51.100.78"} {
		text += strings.ReplaceAll(zeekRow, "198.51.100.77", source)
		if err := os.WriteFile(c.Path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := OpenFeed(c)
		if err != nil {
			t.Fatal(err)
		}
		now := time.Unix(1772595100, 0)
		hits, _, err := f.Poll(now)
		if err != nil || len(hits) != 1 || hits[0].From[0] != source {
			t.Fatalf("%+v, %v, %+v", hits, err, f.Stats())
		}
		if f.Commit(now) != nil || f.Close(now) != nil {
			t.Fatal("the position was not saved")
		}
	}
}

func FuzzTables(f *testing.F) {
	for _, seed := range []string{csvHeader + strings.Replace(csvRow, ",\n", ",ssh-brute-force\n", 1), zeekHeader + zeekRow,
		xarfDoc, pack("zip", xarfDoc), pack("gzip", pack("tar", zeekHeader+zeekRow))} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, source := range []string{SourceShadowserver, SourceZeek, SourceXARF} {
			r, _ := Read(source, bytes.NewReader(data), territoryXA(t), Options{})
			checkReport(t, r)
		}
	})
}

// BenchmarkShadowserver reads reports in which every row has another source. Time per row must not
// grow with the file. The floor only splits the lines.
func BenchmarkShadowserver(b *testing.B) {
	territory := mustPrefixes(b, "2001:db8:a::/48")
	for _, rows := range []int{100_000, 1_000_000} {
		f, err := os.Create(filepath.Join(b.TempDir(), participants))
		if err != nil {
			b.Fatal(err)
		}
		defer f.Close()
		w := bufio.NewWriter(f)
		w.WriteString(csvHeader)
		for i := range rows {
			// Half of the sources are ours, so that the limits on both kinds of hit are reached.
			fmt.Fprintf(w, `"2026-03-04 03:31:07","tcp","2001:db8:%x::%x:%x",%d,"Hosting","2001:db8:c::%x",443,"high",`+"\n",
				10+i%2, i>>16, i&0xffff, 1024+i%60000, i%5000)
		}
		if err := w.Flush(); err != nil {
			b.Fatal(err)
		}
		measure := func(name string, read func(in io.Reader) error) {
			b.Run(fmt.Sprint(name, "/", rows), func(b *testing.B) {
				runtime.GC()
				watch := &heapWatch{Reader: f, sample: []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}}
				for b.Loop() {
					if _, err := f.Seek(0, io.SeekStart); err != nil {
						b.Fatal(err)
					}
					if err := read(watch); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*rows), "ns/row")
				b.ReportMetric(float64(watch.peak)/(1<<20), "peak-heap-MiB")
			})
		}
		measure("floor", func(in io.Reader) error {
			return new(recordSplitter).forEachRecord(bufio.NewReaderSize(asUTF8(in), MaxLine), func([]byte, bool) {})
		})
		measure("read", func(in io.Reader) error {
			var r Report
			opt := Options{}
			if err := opt.Settle(); err != nil {
				return err
			}
			g := newAggregator(SourceShadowserver, territory, &opt)
			err := r.readFile(participants, bufio.NewReaderSize(asUTF8(in), MaxLine), g)
			if r.setHitsAndCounts(g); r.Events != rows {
				b.Errorf("%d of %d rows were read: %v", r.Events, rows, r.Problems)
			}
			return err
		})
	}
}

// Promise: XARF's exercises and false alarms make no hit, however STIX or MISP would tag them.
func TestFeedsSkipExercises(t *testing.T) {
	t.Parallel()
	for _, member := range []string{`"tags":["exercise"]`, `"tags":["test"]`, `"tags":["exercise:generic"]`,
		`"tags":["status:exercise"]`, `"tags":["hotline:status=exercise"]`, `"tags":["false-positive"]`,
		`"description":"EXERCISE, take no action."`} {
		text := strings.Replace(xarfDoc, `"tags":["tlp:green","tlp:red"]`, member, 1)
		if r, got := readNamed(t, SourceXARF, "report.json", text); len(r.Hits) > 0 {
			t.Errorf("%s: %s", member, got)
		}
	}
}

// Promise: forms propose the incident type of every format that states one.
func TestFeedsPassOnTheirIncidentTypes(t *testing.T) {
	t.Parallel()
	withoutTypes := []string{SourceSuricata, SourceNfdump, SourceSTIX, SourceMISP}
	samples := samplesBySource(t)
	for _, source := range Sources() {
		proposed := false
		for _, text := range samples[source] {
			text = withAddresses.Replace(longAddresses.Replace(text))
			r, _ := Read(source, strings.NewReader(text), territoryXA(t), Options{})
			for _, h := range r.Hits {
				incident, _ := Classify(&h)
				proposed = proposed || incident != ""
			}
		}
		if !proposed && !slices.Contains(withoutTypes, source) {
			t.Errorf("no sample of %s has an incident type: list the format in Classify, or in withoutTypes", source)
		}
	}
}
