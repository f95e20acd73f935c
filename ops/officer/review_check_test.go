package officer_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
)

const source, victim = "198.51.100.7", "203.0.113.1"

// textInCase returns an AMBER text of XA in a case under label, whose victim is in the networks of XB.
func textInCase(label hotline.TLP, to hotline.Party, text string) *compose.Message {
	detection := &hotline.Statement{ID: hotline.ID{1}, Header: hotline.Header{Kind: hotline.KindDetection, From: "XA", TLP: label}}
	body := &hotline.Detection{Traffic: &hotline.Traffic{Rows: []hotline.TrafficRow{{First: 1, Source: source, Target: victim}}}}
	m := &compose.Message{Kind: hotline.KindText, To: []hotline.Party{to}, Case: detection.InCase(), TLP: hotline.TLPAmber,
		Body: &hotline.Words{Text: text}}
	compose.SetCase(m, history.OfHit("XA", nil).With(detection, body))
	known := compose.KnownOf(m)
	known.Owners = new(history.Owners)
	known.Owners.AddList("XA", []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")})
	known.Owners.AddList("XB", []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")})
	return m
}

// checkText checks such a text. change may alter what is known.
func checkText(t *testing.T, label hotline.TLP, to hotline.Party, text string, change func(*history.Known)) *review.Check {
	t.Helper()
	m := textInCase(label, to, text)
	if change != nil {
		change(compose.KnownOf(m))
	}
	c, err := review.OfMessage(m, nil)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Promise: a victim's address reaches a third party only if the officer allows it, however it is
// written. Nothing else stops a signature.
func TestOnlyAnotherPartysVictimNeedsLeave(t *testing.T) {
	for _, c := range []struct {
		to    hotline.Party
		text  string
		stops bool
	}{
		{"XC", "It hit " + victim + ".", true},
		{"XC", "It hit 203.0.113[.]1.", true},
		{"XC", "203.0.113.0/28", true},
		{"XC", "It came from " + source + ".", false},
		{"XC", "We also saw 203.0.113.99.", false},
		{"XB", "It hit " + victim + ".", false},
	} {
		found := checkText(t, hotline.TLPAmber, c.to, c.text, nil)
		if err := review.Admit(found, review.Consent{}); (err != nil) != c.stops {
			t.Errorf("%q to %s: %v", c.text, c.to, err)
		}
		if err := review.Admit(found, review.Consent{Addresses: []netip.Addr{history.Addr(victim)}}); err != nil {
			t.Errorf("%q to %s, once allowed: %v", c.text, c.to, err)
		}
	}
}

// Promise: the officer is told of a value that the case has under a stricter label, and a harmless
// text has no caution.
func TestStricterValueIsNamed(t *testing.T) {
	got := fmt.Sprint(review.Admit(checkText(t, hotline.TLPRed, "XB", "Block "+source+".", nil), review.Consent{}))
	if !strings.Contains(got, source) || !strings.Contains(got, "TLP:RED") {
		t.Errorf("under a RED detection: %s", got)
	}
	if got := review.Admit(checkText(t, hotline.TLPAmber, "XB", "Block "+source+".", nil), review.Consent{}); got != nil {
		t.Errorf("under an AMBER one: %s", got)
	}
}

// Promise: a check that could not read the case says so. For an officer who reads no bodies, each
// address that is not ours then counts as a victim's.
func TestUnreadCaseIsNoAllClear(t *testing.T) {
	for blind, want := range map[bool]string{false: "[]", true: "[192.0.2.1]"} {
		x := newScene(t)
		x.say("XC", source+" and 192.0.2.1")
		x.known().Case, x.known().Blind = history.Unread(*x.Case, "XA"), blind
		if r := x.review(t); fmt.Sprint(r.Consent) != want || r.Cautions == nil {
			t.Errorf("blind %v: addresses %s, want %s and a caution", blind, r.Consent, want)
		}
	}
}

// Promise: a victim is still one when its party's list of networks can no longer be read.
func TestUnreadListStillGuardsItsVictims(t *testing.T) {
	found := checkText(t, hotline.TLPAmber, "XC", victim, func(k *history.Known) {
		k.Owners = &history.Owners{Unread: []hotline.Party{"XB"}}
	})
	if review.Admit(found, review.Consent{}) == nil {
		t.Error("the address leaves unasked")
	}
}
