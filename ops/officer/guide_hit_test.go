package officer_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/sensor"
)

// Promise: no tool blocks the name of a sensor's rule, however it is spelled.
func TestRuleIsNoValueToBlock(t *testing.T) {
	a := form.Answers{}
	guide.AddHitDefaults(a, &hotline.Hit{Signatures: []string{"ET SCAN", "Backdoor.Agent.ru", "192.0.2.7"}})
	if onlyText := indicators.FilterUnrecognised(a["indicator"]); len(onlyText) != 3 {
		t.Errorf("of %q, only %q stay text", a["indicator"], onlyText)
	}
}

// Promise: a sensor's hit proposes only facts that it supports.
func TestHitProposesFacts(t *testing.T) {
	a := form.Answers{}
	guide.AddHitDefaults(a, &hotline.Hit{Nature: hotline.HitAttack, Direction: hotline.HitOutbound,
		From: []string{"198.51.100.7"}, Signatures: []string{"ET SCAN"}})
	if a.Text("nature") != "attack" || a.Text("relation") != "origin" || a.Text("network") != "198.51.100.7/32" ||
		a.Text("indicator") != "ET SCAN" || a["category"] != nil {
		t.Errorf("%v", a)
	}
	a = form.Answers{}
	guide.AddHitDefaults(a, &hotline.Hit{Direction: hotline.HitInbound, From: []string{"203.0.113.7"}, Signatures: []string{"ET SCAN"}})
	if a["nature"] != nil || a["relation"] != nil || a["network"] != nil {
		t.Errorf("an attack from abroad proposes %v", a)
	}
}

// Promise: what a hit holds in place of a missing rule or address is never proposed as a value.
func TestPlaceholderIsNoIndicator(t *testing.T) {
	empty := sensor.FromInquiry("XB", hotline.ID{1}, hotlinetest.Epoch, &hotline.Inquiry{}, new(sensor.Prefixes))
	for _, rule := range []string{empty.Signatures[0], "report without a title", "TLP:RED report without a title",
		"(port 80)", "TLP:GREEN (expired on 2026-01-31) (port 80)", "undetermined", "TLP:AMBER+STRICT other", "rule 1:0"} {
		h := &hotline.Hit{Direction: hotline.HitOutbound, From: empty.From, Signatures: []string{rule, "other: open relay"}}
		assessment, inquiry := form.Answers{}, form.Answers{}
		guide.AddHitDefaults(assessment, h)
		guide.AddInquiryDefaults(inquiry, h, "")
		for _, a := range []form.Answers{assessment, inquiry} {
			if a["indicator"][0] != "other: open relay" || len(a["network"]) > 0 {
				t.Errorf("%q proposes %q and %q", rule, a["indicator"], a["network"])
			}
		}
	}
}
