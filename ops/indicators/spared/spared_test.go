package spared

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/ops/input/ipaddr"
)

// decide returns the reason for a value, and the prefixes that are blocked in its place.
func decide(l *List, value string) string {
	p, _ := ipaddr.Parse(value)
	if !p.IsValid() {
		return string(l.Domain(value))
	}
	why, rest := l.Network(p, []netip.Addr{netip.MustParseAddr("192.0.2.1")})
	if rest == nil {
		return string(why)
	}
	return fmt.Sprint(why, " ", rest)
}

// Promise: a list means the same however it was saved, spares nothing beside what it names, and can
// force a block.
func TestListsAsPeopleSaveThem(t *testing.T) {
	const plain = "# ours\n198.51.100.0/25\n2001:db8::1  # mail\n\nBücher.example\nblock 8.8.8.8\nblock 198.51.100.64/26\nblock co.uk\n"
	utf16 := "\xff\xfe"
	for _, c := range plain {
		utf16 += string([]byte{byte(c), 0})
	}
	for name, text := range map[string]string{
		"plain": plain, "UTF-16": utf16, "Windows": "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n"),
		"cells": "\"198.51.100.0 - 198.51.100.127\";2001:DB8::1;\n;;\n*.xn--bcher-kva[.]example.\nBLOCK\t8[.]8[.]8[.]8,198.51.100.64/26, co.uk",
	} {
		l, err := Parse([]byte(text))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for value, want := range map[string]string{
			"198.51.100.7": "own-list", "198.51.100.64": "", "198.51.100.128": "", "2001:db8::1": "own-list",
			"198.51.100.0/24": "own-list [198.51.100.64/26 198.51.100.128/25]", "192.0.2.0/30": "node [192.0.2.0/32 192.0.2.2/31]",
			"8.8.8.8": "", "8.8.4.4": "dns", "2001:503:ba3e::2:30": "dns", "a.root-servers.net": "dns",
			"www.xn--bcher-kva.example": "own-list", "axn--bcher-kva.example": "",
			"co.uk": "", "org.uk": "suffix", "bad.org.uk": "", "9.9.9.10": "dns", "1.1.1.2": "dns",
			"github.io": "suffix", "bad.github.io": "", "compute-1.amazonaws.com": "suffix",
			"ec2-192-0-2-9.compute-1.amazonaws.com": "",
		} {
			if got := decide(l, value); got != want {
				t.Errorf("%s: %s is %q, want %q", name, value, got, want)
			}
		}
	}
}

// Promise: the entries of a MISP warning list match as its type says.
func TestWarningLists(t *testing.T) {
	for _, c := range []struct{ kind, entry, spared, blocked string }{
		{"cidr", "198.51.100.9/25", "198.51.100.1", "198.51.100.128"},
		{"hostname", ".one.example", "www.one.example", "none.example"},
		{"string", "One.example", "one.example", "www.one.example"},
	} {
		l, err := Parse(fmt.Appendf(nil, `{"name": "ours", "version": 1, "type": %q, "list": [%q]}`, c.kind, c.entry))
		if err != nil || decide(l, c.spared) != "own-list" || decide(l, c.blocked) != "" {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// Promise: MISP takes any text as an entry, so an odd one is skipped and counted, and spares
// nothing.
func TestOddEntriesOfAWarningList(t *testing.T) {
	for list, skipped := range map[string]int{
		`[".bank", "one.example", "0/24.2.0.192.example.net", "", 7]`: 4,
		`{"one.example": "our portal", "bank": null}`:                 1,
	} {
		l, err := Parse([]byte(`{"type": "hostname", "list": ` + list + `}`))
		if err != nil {
			t.Errorf("%s: %v", list, err)
			continue
		}
		if decide(l, "www.one.example") != "own-list" || decide(l, "bad.bank") != "" || l.Skipped() != skipped {
			t.Errorf("%s: %d skipped", list, l.Skipped())
		}
	}
}

// Promise: a faulty list is refused with the place of the fault, and never read in part.
func TestFaultyListIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"198.51.100.1\n\n198.51.100.300": "line 3", "address\n198.51.100.1": "line 1", "a.example\n198.51.100.9/24": "line 2",
		"198.51.100.1 our resolver": "line 1", "198.51.100.1,our resolver": "line 1", "block": "line 1", "https://a.example/": "line 1",
		"{\"type\": \"cidr\", \"list\": [\"a.example\"]}": "no entry", "a.example\n.gov": "line 2", "{\"list\": [\n\"a.example\",\n]}": "line 3",
		"": "empty", `{"type": "regex", "list": []}`: "regex", `{"Event": {}}`: "no MISP warning list",
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// Promise: a program that keeps running follows the file, and takes a missing one for an error.
func TestFileIsReadAgainAfterAChange(t *testing.T) {
	path := filepath.Join(t.TempDir(), "spared.txt")
	f := NewFile(path)
	for _, name := range []string{"one.example", "another.example"} {
		if err := os.WriteFile(path, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
		if l := f.List(); l.Err() != nil || l.Domain(name) != Listed {
			t.Errorf("%s is not spared: %v", name, l.Err())
		}
	}
	if err := os.Remove(path); err != nil || f.List().Err() == nil {
		t.Errorf("a missing list counts as empty; %v", err)
	}
}
