package officer_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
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
