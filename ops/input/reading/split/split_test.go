package split

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/field"
)

func partsOf(t *testing.T, pasted string) []Part {
	t.Helper()
	text, err := Decode(pasted)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Collect((&Splitter{Names: field.Names{}}).Parts(text.Lines))
}

// Promise: each line is in exactly one part, whose shape follows from the syntax.
func TestShapes(t *testing.T) {
	want := []struct {
		text  string
		shape Shape
	}{
		{"Received: from mx.example\n\t(192.0.2.25)", MailHeader},
		{"", Rule},
		{"Dear colleagues,", Prose},
		{"$ grep -v 192.0.2.1 auth.log", Aside},
		{"IN=eth0 SRC=198.51.100.7\nDST=203.0.113.9 DPT=22", Line},
		{"{\"src\":\n\"198.51.100.7\"}", Tree},
		{"<flow>\n<src>198.51.100.7</src></flow>", Tree},
		{"observed 2026-03-14T09:26:53.000Z 198.51.100.7 -> 203.0.113.9", Copied},
		{"#path\tconn", Directive},
		{"src,note", Header},
		{"198.51.100.7,\"two\nlines\"", Row},
		{"#! zone +01:00", Correction},
	}
	var texts []string
	for _, x := range want {
		texts = append(texts, x.text)
	}
	parts, line := partsOf(t, strings.Join(texts, "\n")), 1
	if len(parts) != len(want) {
		t.Fatalf("%d parts, want %d: %+v", len(parts), len(want), parts)
	}
	for i, p := range parts {
		last := line + strings.Count(want[i].text, "\n")
		if p.Shape != want[i].shape || p.Line != line || p.Last != last || p.Problem != nil {
			t.Errorf("%q gives %+v", want[i].text, p)
		}
		line = last + 1
	}
}

// Promise: each value keeps its name and its whole text, in every syntax.
func TestValuesKeepTheirNames(t *testing.T) {
	const a = "198.51.100.7"
	show := func(records ...*Record) string {
		var list []string
		for _, r := range records {
			for _, f := range r.Fields {
				list = append(list, f.Name+"="+f.Value)
			}
			list = append(list, "|")
		}
		return strings.Join(list, " ")
	}
	last := func(text string) string {
		parts := partsOf(t, text)
		return show(parts[len(parts)-1].Records...)
	}
	for _, x := range [][2]string{
		{last("src;note\n" + a + `;"x;y"`), "src=A note=x;y |"},
		{last("Source IP    Count\n" + a + "   1.2 M"), "Source_IP=A Count=1.2 M |"},
		{last(`{"a":{"ip":"` + a + `","up":true},"n":[1,2]}`), "a.ip=A n=1\n2 |"},
		{last(`{"t":7,"l":[{"ip":"` + a + `"},{"ip":"` + a + `"}]}`), "l.ip=A t=7 | l.ip=A t=7 |"},
		{last(`<Event><Data Name="ip">` + a + `</Data><b c="1"/></Event>`), "ip=A b.c=1 |"},
		{show(Pairs(`src=`+a+` msg="b c=d" src=x`, field.Names{})), "src=A msg=b c=d src+2=x |"},
		{show(Positions("Mar 14 09:26:53 from " + a + ":22")), "1=Mar 14 09:26:53 2=from 3=A:22 |"},
	} {
		if got := strings.ReplaceAll(x[0], a, "A"); got != x[1] {
			t.Errorf("got %q, want %q", got, x[1])
		}
	}
}
