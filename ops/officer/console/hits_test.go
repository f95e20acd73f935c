package console

import (
	"regexp"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: every view of a hit names all its rules, and a hit with a further rule is not folded
// into the group of its first.
func TestEveryRuleOfAHitIsShown(t *testing.T) {
	t.Parallel()
	b, grave := newBed(t, "O1"), outboundHit(0)
	grave.Signatures = append(grave.Signatures, "Modbus write")
	b.Group.Report(grave)
	for _, path := range []string{"/", "/write/hotline/detection", "/warn/hotline?about=" + grave.Key} {
		b.Until(path, "Modbus write")
	}
	for n := range 6 {
		b.Group.Report(outboundHit(n + 1))
	}
	b.Browser.Get("/hits").hasNoMarkup().Has("Modbus write", "Show all (6)")
	b.Browser.Post("/hits", "key", grave.Key).Has("Dismiss the selected hits (1)?", "Modbus write")
}

// Promise: a rule or victim that joins a hit while the officer reads the list is not dismissed
// unseen. More of the same holds nothing up.
func TestGrownHitIsNotDismissedUnseen(t *testing.T) {
	t.Parallel()
	b, rule, victim, same := newBed(t, "O1"), outboundHit(1), outboundHit(2), outboundHit(3)
	b.Group.Report(rule, victim, same)
	list := b.Browser.Post("/hits", "key", rule.Key+" "+victim.Key+" "+same.Key)
	rule.Signatures = append(rule.Signatures, "Modbus write")
	victim.To, victim.ToTotal = append(victim.To, "203.0.113.61"), victim.ToTotal+1
	same.Count++
	b.Group.Report(rule, victim, same)
	list = b.confirmDismissal(list).Has("Dismiss the selected hits (2)?", "a further rule or victim", "Modbus write")
	b.confirmDismissal(list).Has("Dismissed for all officers: 2")
}

// Promise: a hit that returns after we have adopted it stays in the list, and leads to its case.
func TestReturnedHitNamesItsCase(t *testing.T) {
	t.Parallel()
	b, returned, fresh := newBed(t, "O1"), outboundHit(1), outboundHit(2)
	detection := b.XA.By(b.XA.Detection(hotlinetest.Epoch).Header, &hotline.Detection{Hit: &returned}, "O1")
	b.Group.Take(detection)
	b.Group.Report(fresh)
	b.Browser.Get("/hits").Lacks(detection.ID.String())
	b.Group.Report(returned)
	b.Browser.Get("/hits").Has(`id="hit-`+returned.Key, `id="hit-`+fresh.Key, detection.ID.String())
	b.Browser.Get("/report/hotline?about=" + returned.Key).Has(detection.ID.String())
}

// confirmDismissal submits the form of a list of hits to dismiss.
func (b *bed) confirmDismissal(list *shown) *shown {
	form := []string{"do", "dismiss"}
	for _, m := range regexp.MustCompile(`name="(key|seen)" value="([^"]*)"`).FindAllStringSubmatch(list.Text, -1) {
		form = append(form, m[1], m[2])
	}
	return b.Browser.Post("/hits", form...)
}
