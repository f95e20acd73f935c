package sensor

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
)

var (
	// In the inputs below, $A is ours and $B another party's.
	withAddresses = strings.NewReplacer("$A", "198.51.100.7", "$B", "203.0.113.9", "$T", "2026-03-04 09:26:53")
	inShort       = strings.NewReplacer("198.51.100.7", "A", "203.0.113.9", "B", "observed 2026-03-04T09:26:53.000Z ", "", " x1", "")
)

// meaning returns the hits of a file in short, with their label and whether they ring.
func meaning(t *testing.T, source, name, text string) string {
	t.Helper()
	r, got := readNamed(t, source, name, withAddresses.Replace(text))
	for _, h := range r.Hits {
		if label, _, _ := strings.Cut(h.Signatures[0], " "); strings.HasPrefix(label, "TLP:") {
			got += " " + label
		}
	}
	return inShort.Replace(got) + strings.Repeat(" rings", len(rings(t, Options{}, r.Hits)))
}

func reportNamed(kind string) string { return "2026-03-04-" + kind + "-xa-geo.csv" }

// Promise: a report is read by its exact type, with the host that it is about.
func TestShadowserverTypesKeepTheirRoles(t *testing.T) {
	t.Parallel()
	const flood = "timestamp,src_ip,dst_ip\n$T,$A,$B"
	for _, c := range [][3]string{
		{"scan_ddos_middlebox", "timestamp,ip,protocol,port,tag\n$T,$A,tcp,80,ddos-middlebox", "exposure TCP A:80 -> *"},
		{"spam_url", "timestamp,ip,port,src_ip\n$T,$A,80,$B", "other A:80 -> *"},
		{"event4_sinkhole_dns", "timestamp,src_ip,infection\n$T,$A,a-bot", "other A -> *"},
		{"event4_honeypot_ddos_target", "timestamp,dst_ip,dst_port,src_ip\n$T,$A,443,", "attack * -> A:443"},
		{"special", "timestamp,ip,port\n$T,$A,443", "exposure A:443 -> *"},
		{"event4_sinkhole_http_referer", "timestamp,http_referer_ip,http_referer_port,dst_ip\n$T,$A,80,$B", "infected A:80 -> *"},
		{"event4_ddos_of_next_year", flood, "other A -> B"},
		{"ransomware_victim", "timestamp,entity_name", "line 1: a report of type ransomware_victim holds no addresses: " +
			"pass it on by other means"},
		{"event4_ddos_participant", "TLP:RED\n" + flood, "attack A -> B TLP:RED rings"},
		{"event4_ddos_participant", "EXERCISE\n" + flood, "line 3: it is marked EXERCISE, and a hit is always an actual event"},
		{"event4_ddos_participant", "timestamp (UTC+8),src_ip,dst_ip\n2026-03-04 17:26:53,$A,$B", "attack A -> B rings"},
		{"event4_ddos_participant", "timestamp,tz,src_ip,dst_ip\n2026-03-04 12:26:53,+0300,$A,$B", "attack A -> B rings"},
	} {
		if got := meaning(t, SourceShadowserver, reportNamed(c[0]), c[1]); got != c[2] {
			t.Errorf("%s: %s, want %s", c[0], got, c[2])
		}
	}
}

// Promise: each type that Shadowserver lists is read with its own columns, or refused as one
// without addresses. Only those that it classes as attacks are attacks here.
func TestSharedShadowserverTypes(t *testing.T) {
	t.Parallel()
	f := shared(t, "../shadowserver/types.tsv")
	defer f.Close()
	list, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	lines, ours := strings.Split(strings.TrimSpace(string(list)), "\n")[1:], 0
	for _, kind := range field.ShadowserverTypes {
		ours += len(strings.Fields(kind.Names))
	}
	if ours != len(lines) {
		t.Errorf("the table has %d types, and Shadowserver lists %d", ours, len(lines))
	}
	for _, line := range lines {
		cells := strings.Split(line, "\t")
		name, class, columns := cells[0], cells[2], strings.Split(cells[3], ",")
		row := make([]string, len(columns))
		for column, value := range map[string]string{"timestamp": "$T", "ip": "$A", "src_ip": "$A", "http_referer_ip": "$A"} {
			if i := slices.Index(columns, column); i >= 0 {
				row[i] = value
			}
		}
		text := strings.Join(row, ",")
		got := meaning(t, SourceShadowserver, reportNamed(name), cells[3]+"\n"+text)
		switch kind := field.ShadowserverFileNamed(reportNamed(name)).Type; {
		case kind == nil:
			t.Errorf("%s is not in the table", name)
		case !strings.Contains(text, "$A"):
			if !strings.Contains(got, "holds no addresses") {
				t.Errorf("%s: %s", name, got)
			}
		case !strings.Contains(got, " A"), strings.HasPrefix(got, "attack") != slices.Contains(DefaultAttacks(), class),
			slices.Contains(hotline.FactCodes["incident"], class) && class != "other" && class != "undetermined" && kind.Incident != class:
			t.Errorf("%s of class %s: %s, as %s", name, class, got, kind.Incident)
		}
	}
}

// Promise: a notice rings only if Zeek means an attack by it, and each port stays with its host.
func TestZeekNoticesKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	for _, c := range [][3]string{
		{"HTTP::SQL_Injection_Victim", `"src":"$A","dst":"$B"`, "attack A -> B rings"},
		{"HTTP::SQL_Injection_Victim", `"src":"$A"`, "attack * -> A"},
		{"Signatures::Sensitive_Signature", `"id.orig_h":"$B","id.orig_p":40112,"id.resp_h":"$A","id.resp_p":31337,` +
			`"src":"$A","dst":"$B","p":31337`, "attack A:31337 -> B:40112 rings"},
		{"FTP::Site_Exec_Success", `"id_orig_h":"$A","id_orig_p":40112,"id_resp_h":"$B","id_resp_p":21,"src":"$A"`,
			"attack A:40112 -> B:21 rings"},
		{"Software::Software_Version_Change", `"src":"$A"`, "other A -> *"},
		{"Site::Backup_Finished", `"src":"$A","dst":"$B"`, "other A -> B"},
	} {
		if got := meaning(t, SourceZeek, "notice.log", fmt.Sprintf(`{"ts":"$TZ","note":%q,%s}`, c[0], c[1])); got != c[2] {
			t.Errorf("%s: %s, want %s", c[0], got, c[2])
		}
	}
}

// Promise: label, offset and packing are judged alike for every feed.
func TestFeedsShareTheirRules(t *testing.T) {
	t.Parallel()
	const (
		notice = `{"ts":"$TZ","note":"Scan::Port_Scan","src":"$A","dst":"$B"}`
		abuse  = "{\n\"xarf_version\":\"4.1.0\",\"timestamp\":\"$TZ\",\n\n\"type\":\"port_scan\",\"source_identifier\":\"$A\""
		event  = `{"time.source":"$T%s","classification.type":"scanner","source.ip":"$A","tlp":"RED"}`
	)
	gzipped := func(name, text string) string {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		z.Name = name
		if _, err := io.WriteString(z, withAddresses.Replace(text)); err != nil || z.Close() != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	var deflate64 bytes.Buffer
	z := zip.NewWriter(&deflate64)
	if _, err := z.CreateRaw(&zip.FileHeader{Name: "notice.log", Method: 9}); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	for _, c := range [][4]string{
		{SourceXARF, "a.json", abuse + "\n}", "attack A -> * rings"},
		{SourceXARF, "a.json", abuse + `,"description":"Keep this to yourself (TLP:RED)."}`, "attack A -> * TLP:RED rings"},
		{SourceXARF, "report.txt", "---\nReported-From: desk@cert.example\nSource: $A", "line 2: the report is in a retired version"},
		{SourceIntelMQ, "a.json", fmt.Sprintf(event, "Z"), "attack A -> * TLP:RED rings"},
		{SourceIntelMQ, "a.json", fmt.Sprintf(event, "-15:00"), "is out of range"},
		{SourceShadowserver, reportNamed("event4_sinkhole") + ".gz", gzipped("part.tmp", "timestamp,src_ip\n$T,$A"), "infected A -> *"},
		{SourceZeek, "a.gz", gzipped("", notice[:9]) + gzipped("", notice[9:]) + strings.Repeat("\x00", 40), "attack A -> B rings"},
		{SourceZeek, "a.gz", gzipped("", notice) + "and something else", "damaged"},
		{SourceZeek, "a.gz", gzipped("", notice) + "\r\n", "attack A -> B rings"},
		{SourceXARF, "report.txt", "Category: abuse\nReported-From: desk@cert.example\nSource: $A", "line 1: the report is in a retired version"},
		{SourceZeek, "a.zip", deflate64.String(), "packed with another method"},
	} {
		if got := meaning(t, c[0], c[1], c[2]); !strings.Contains(got, c[3]) {
			t.Errorf("%q: %s, want %s", c[2], got, c[3])
		}
	}
}
