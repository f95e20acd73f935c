package bridge

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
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
		feedTarget + "tlp = 'RED'\nurl = 'example.org'":                                                           "write the https",
		feedTarget + "tlp = 'RED'\nuser = 'misp'":                                                                 "has only the keys",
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

// statementItem returns an outgoing statement that names one domain, or none.
func statementItem(n byte, kind hotline.Kind, from hotline.Party, label hotline.TLP, re byte, domain string) *outgoingStatement {
	h := hotline.Header{Kind: kind, Status: hotline.Actual, Precedence: hotline.Routine, TLP: label, From: from,
		Issued: hotlinetest.Epoch + hotline.Time(n)}
	st := &client.Statement{Statement: &hotline.Statement{ID: hotline.ID{n}, Header: h}, Body: new(hotline.Words)}
	if domain != "" {
		facts := hotlinetest.Facts()
		facts.Indicators = []string{domain}
		st.Body = &hotline.Alert{Facts: facts}
	}
	return &outgoingStatement{statement: st, event: &client.Event{ID: st.ID, Kind: kind, From: from, TLP: label, Time: h.Issued,
		Case: &hotline.CaseID{Party: "XA", ID: hotline.ID{1}}, Re: &hotline.ID{re}}}
}

func deliverAndFlush(t *testing.T, f *feed, it *outgoingStatement) error {
	return errors.Join(f.deliver(t.Context(), it), flush(f))
}

func flush(f *feed) error {
	_, err := f.flush(false)
	return err
}

func TestFeed(t *testing.T) {
	f := &feed{dir: t.TempDir(), cases: t.TempDir(), ceiling: tlpCeiling{hotline.TLPRed}, list: new(sparedList)}
	alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "one.example.com")
	path := filepath.Join(f.dir, indicators.CaseUUID(alert.event.Case.Key())+".json")
	deliver := func(items ...*outgoingStatement) []byte {
		t.Helper()
		if err := f.initStorage(); err != nil {
			t.Fatal(err)
		}
		for _, it := range items {
			if err := deliverAndFlush(t, f, it); err != nil {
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
	if event := deliver(); bytes.Contains(event, []byte("two.example.com")) || detects(event) != 1 {
		t.Errorf("a lowered ceiling must remove what is above it:\n%s", event)
	}
}

// feedOf returns a feed with a ceiling, and a function that reads the event of statementItem's
// case.
func feedOf(t *testing.T, label hotline.TLP) (*feed, func() string) {
	f := &feed{dir: t.TempDir(), cases: t.TempDir(), ceiling: tlpCeiling{label}, list: new(sparedList)}
	if err := f.initStorage(); err != nil {
		t.Fatal(err)
	}
	return f, func() string {
		id := hotline.CaseID{Party: "XA", ID: hotline.ID{1}}
		data, _ := os.ReadFile(filepath.Join(f.dir, indicators.CaseUUID(id.Key())+".json"))
		return strings.ReplaceAll(string(data), `\"`, "")
	}
}

// Promise: a later statement neither lowers a case's precedence nor erases facts that it omits.
func TestCaseKeepsItsHighestPrecedence(t *testing.T) {
	f, event := feedOf(t, hotline.TLPRed)
	deliver := func(it *outgoingStatement, p hotline.Precedence, want ...string) {
		t.Helper()
		it.statement.Header.Precedence = p
		if err := deliverAndFlush(t, f, it); err != nil {
			t.Fatal(err)
		}
		for _, tag := range want {
			if !strings.Contains(event(), tag) {
				t.Errorf("no %s in:\n%s", tag, event())
			}
		}
	}
	alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "one.example.com")
	alert.statement.Body.(*hotline.Alert).Facts.Severity = 1
	deliver(alert, hotline.Flash)
	deliver(statementItem(3, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "two.example.com"), hotline.Priority,
		"precedence=flash", "severity="+hotline.FactCodes["severity"][0])
	deliver(statementItem(4, hotline.KindRetract, "XA", hotline.TLPGreen, 2, ""), hotline.Flash, "precedence=priority")
}

// targetOver returns an AMBER target whose log holds some statements.
func targetOver(t *testing.T, s sink, log ...*outgoingStatement) *target {
	return &target{targetConfig: targetConfig{TLP: tlpCeiling{hotline.TLPAmber}}, sink: s, dir: t.TempDir(),
		log: slog.New(slog.DiscardHandler),
		find: func(_ context.Context, id hotline.ID) (*hotline.Statement, error) {
			for _, it := range log {
				if st := it.statement.Statement; st.ID == id {
					st.Header.Case, st.Header.Re = it.event.Case, it.event.Re
					return st, nil
				}
			}
			return nil, hotline.Refuse(hotline.CodeDenied, "this statement has a stricter label")
		}}
}

// Promise: a key that the group refuses is not taken for a label that is too strict.
func TestRefusedKeyWithholdsNothing(t *testing.T) {
	x := targetOver(t, nil)
	x.find = func(context.Context, hotline.ID) (*hotline.Statement, error) { return nil, desk.ErrKeyRefused }
	if _, err := x.findIfTLPAllows(t.Context(), hotline.ID{2}); err == nil {
		t.Error("a refused key must fail the delivery, not withhold a statement for good")
	}
}

// Promise: a retraction above the ceiling ends its alert at the target, in either order of arrival.
func TestWithheldRetractionEndsItsAlert(t *testing.T) {
	for _, overtakes := range []bool{false, true} {
		f, event := feedOf(t, hotline.TLPAmber)
		alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPAmber, 0, "one.example.com")
		retraction := statementItem(3, hotline.KindRetract, "XA", hotline.TLPRed, 2, "").event
		retraction.Type, retraction.To = desk.EventReceived, []hotline.Party{"XB"}
		x, ctx := targetOver(t, f, alert), t.Context()
		var err error
		if overtakes {
			x = targetOver(t, f)
			err = errors.Join(x.handleEvent(ctx, retraction, nil), f.deliver(ctx, alert),
				x.sendDeferredRetractionNotice(ctx, alert.event))
		} else {
			err = errors.Join(f.deliver(ctx, alert), x.handleEvent(ctx, retraction, nil))
		}
		err = errors.Join(err, flush(f))
		if got := event(); err != nil || !strings.Contains(got, "hotline:retracted") ||
			strings.Contains(got, `"to_ids": true`) || strings.Contains(got, retraction.ID.Short()) {
			t.Errorf("overtakes %t: %v\n%s", overtakes, err, got)
		}
	}
}

// Promise: a feed takes a changed list, but neither one with a fault nor one that is half written.
func TestOnlyAWholeListIsTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "ours.txt")
		write := func(text string) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("one.example")
		l := openList(path)
		change := func(act func()) error {
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()
			return l.untilChanged(ctx, func(ctx context.Context) error {
				act()
				<-ctx.Done()
				return nil
			})
		}
		err := change(func() {
			write("two.example\n")
			time.Sleep(listPoll + listPoll/2)
			write("two.example\none.example\n")
		})
		if err != errListChanged || l.good.Domain("one.example") == "" || l.good.Domain("two.example") == "" {
			t.Errorf("the whole list was not taken: %v", err)
		}
		good := l.good
		for name, act := range map[string]func(){
			"faulty":  func() { write("198.51.100.300") },
			"missing": func() { os.Remove(path) },
		} {
			if err := change(act); err != errListChanged || l.fault() == "" || l.good != good {
				t.Errorf("a %s list: %v, fault %q", name, err, l.fault())
			}
			if err := change(func() {}); err != nil {
				t.Errorf("a list that stays %s: %v", name, err)
			}
		}
	})
}
