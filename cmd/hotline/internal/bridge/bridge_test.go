package bridge

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/indicators"
)

func load(t *testing.T, text string) ([]targetConfig, error) {
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, ConfigFile), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return loadConfig(home)
}

const feedTarget = "[[target]]\nname = 'misp'\nkind = 'misp'\ndir = 'feed'\n"

// Promise: a target never gets a ceiling, or a place, that its file does not clearly name.
func TestConfigurationIsRefusedWithItsCause(t *testing.T) {
	for text, want := range map[string]string{
		"":                            "0 targets",
		feedTarget:                    "tlp: missing",
		feedTarget + "tlp = 'WHITE'":  "is no TLP label",
		feedTarget + "tpl = 'RED'":    "unknown key",
		feedTarget + "since = 'noon'": "is no time",
		feedTarget + "tlp = 'RED'\nurl = 'https://example.org'":                                                   "has only the keys",
		strings.Repeat(feedTarget+"tlp = 'RED'\n", 2):                                                             "same name or dir",
		"[[target]]\nname = 'misp'\nkind = 'misp'\ntlp = 'RED'\ndir = '.'":                                        "it holds the key",
		"[[target]]\nname = '../x'\nkind = 'misp'\ntlp = 'RED'\ndir = 'feed'":                                     "name:",
		"[[target]]\nname = 'run'\nkind = 'command'\ntlp = 'RED'":                                                 "kind:",
		"[[target]]\nname = 'siem'\nkind = 'webhook'\ntlp = 'RED'\nurl = 'http://example.org'\nsecret = 'file:s'": "write https",
	} {
		if _, err := load(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
	list, err := load(t, "\ufeff"+strings.ReplaceAll(feedTarget+"tlp = ' tlp:amber+strict'\nsince = 2026-01-31\n", "\n", "\r\n"))
	if err != nil || list[0].TLP.TLP != hotline.TLPAmberStrict || list[0].Since.at.Day() != 31 {
		t.Errorf("a file from Windows: %+v, %v", list, err)
	}
}

// statementItem returns the item of a statement that names one domain, or none.
func statementItem(n byte, kind hotline.Kind, from hotline.Party, label hotline.TLP, re byte, domain string) *item {
	h := hotline.Header{Kind: kind, Status: hotline.Actual, Precedence: hotline.Routine, TLP: label, From: from,
		Issued: hotlinetest.Epoch + hotline.Time(n)}
	st := &client.Statement{Statement: &hotline.Statement{ID: hotline.ID{n}, Header: h}, Body: new(hotline.Words)}
	if domain != "" {
		facts := hotlinetest.Facts()
		facts.Indicators = []string{domain}
		st.Body = &hotline.Alert{Facts: facts}
	}
	return &item{statement: st, event: &client.Event{ID: st.ID, Kind: kind, From: from, TLP: label, Time: h.Issued,
		Case: &hotline.CaseID{Party: "XA", ID: hotline.ID{1}}, Re: &hotline.ID{re}}}
}

func TestFeed(t *testing.T) {
	f := &feed{dir: t.TempDir(), cases: t.TempDir(), ceiling: ceiling{hotline.TLPRed}}
	alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "one.example.com")
	path := filepath.Join(f.dir, indicators.CaseUUID(alert.event.Case.Key())+".json")
	deliver := func(items ...*item) []byte {
		t.Helper()
		if err := f.prepare(); err != nil {
			t.Fatal(err)
		}
		for _, it := range items {
			if err := f.deliver(t.Context(), it); err != nil {
				t.Fatal(err)
			}
		}
		data, _ := os.ReadFile(path)
		return data
	}
	detects := func(event []byte) int { return bytes.Count(event, []byte(`"to_ids": true`)) }

	first := deliver(alert)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if again := deliver(alert); detects(first) != 1 || !bytes.Equal(first, again) {
		t.Errorf("a lost file and a repeated statement must change nothing:\n%s\n%s", first, again)
	}
	if event := deliver(statementItem(3, hotline.KindRetract, "XB", hotline.TLPGreen, 2, "")); detects(event) != 1 {
		t.Errorf("only the author can retract:\n%s", event)
	}
	event := deliver(statementItem(5, hotline.KindRetract, "XA", hotline.TLPGreen, 4, ""),
		statementItem(4, hotline.KindAlert, "XA", hotline.TLPRed, 0, "two.example.com"))
	if detects(event) != 1 || !bytes.Contains(event, []byte("two.example.com")) || !bytes.Contains(event, []byte("tlp:red")) {
		t.Errorf("a retraction that overtakes its alert must apply, and the strictest label too:\n%s", event)
	}
	f.ceiling.TLP = hotline.TLPGreen
	if event := deliver(); bytes.Contains(event, []byte("two.example.com")) || !bytes.Contains(event, []byte("tlp:green")) {
		t.Errorf("a lowered ceiling must remove what is above it:\n%s", event)
	}
	f.ceiling.TLP = hotline.TLPClear
	if event := deliver(); event != nil || len(f.manifest) != 0 {
		t.Errorf("a case with nothing below the ceiling must leave the feed:\n%s", event)
	}
}
