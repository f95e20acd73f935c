package sensor

import (
	"fmt"
	"strings"
	"testing"
)

// Promise: a label or a status holds wherever a report's author puts it, or the file is refused.
func TestMarksHoldWhereverTheyStand(t *testing.T) {
	t.Parallel()
	const (
		header = "timestamp,src_ip,dst_ip,infection"
		row    = "\n2026-03-04T03:31:07Z,198.51.100.7,203.0.113.9,ssh-brute-force"
		misp   = `{"Event":{"info":"%","date":"2026-03-04","Attribute":[{"type":"ip-src","to_ids":true,"value":"198.51.100.7"}]}}`
		stix   = `{"type":"bundle","objects":[{"type":"indicator","id":"indicator--1","name":"%",` +
			`"valid_from":"2026-03-04T03:31:07Z","pattern_type":"stix","pattern":"[ipv4-addr:value = '198.51.100.7']"}]}`
	)
	titled := func(form, title string) string { return strings.Replace(form, "%", title, 1) }
	for _, c := range []struct{ source, text, want string }{
		{SourceShadowserver, header + ",TLP Level" + row + ",RED", "hit TLP:RED"},
		{SourceShadowserver, header + ",tlp,tlp_marking" + row + ",green,red", "hit TLP:RED"},
		{SourceShadowserver, header + row + "\n# TLP:RED", "move that line above"},
		{SourceShadowserver, header + row + "\n# EXERCISE", "move that line above"},
		{SourceShadowserver, "# TLP:RED\n" + header + row + "\n# TLP:RED", "hit TLP:RED"},
		{SourceMISP, titled(misp, "Scans"), "hit Scans"},
		{SourceMISP, titled(misp, "EXERCISE Scans"), "exercise"},
		{SourceMISP, titled(misp, "RETRACTED: Scans"), "withdrawn"},
		{SourceSTIX, titled(stix, "Scans"), "hit Scans"},
		{SourceSTIX, titled(stix, "EXERCISE Scans"), "exercise"},
	} {
		r, err := Read(c.source, strings.NewReader(c.text), territoryXA(t), Options{})
		got := "nothing"
		switch {
		case err != nil:
			got = err.Error()
		case len(r.Hits) > 0:
			got = "hit " + r.Hits[0].Signatures[0]
		case len(r.Omitted) > 0:
			got = fmt.Sprint(r.Omitted)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s\ngives %q, want %q", c.text, got, c.want)
		}
	}
}
