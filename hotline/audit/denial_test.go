package audit_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// newQuestionAssembly returns three parties, with a question of XB to the other two.
func newQuestionAssembly(t *testing.T) *assembly {
	a := &assembly{world: newSuite2(t, "XA", "XB", "XC")}
	b := a.at("XB")
	a.asks = &hotline.Question{Matter: 1, Text: "Is it the same attack?", Options: []string{"Yes", "No"},
		Closes: a.now + 60*minute, Share: hotline.Share{Num: 2, Den: 3}}
	a.question = b.submit(b.By(b.Header(hotline.KindQuestion, a.now, hotlinetest.To("XA", "XC")), a.asks, "A1"))
	b.send(a.question, "XA", "XC")
	a.bodies = append(a.bodies, b.disclosureOf(a.question))
	return a
}

// sendPosition gives a position of XA on the question and delivers it to some of its addressees.
func (a *assembly) sendPosition(choice uint8, to ...hotline.Party) *hotline.Statement {
	a.pass(minute)
	p := a.at("XA")
	st := p.submit(p.By(p.Header(hotline.KindPosition, a.now, hotlinetest.To("XB", "XC"),
		hotlinetest.In(*a.question.InCase()), hotlinetest.Re(a.question.ID)),
		&hotline.Position{Choice: choice, Confidence: 3}, "A1"))
	p.send(st, to...)
	a.bodies = append(a.bodies, p.disclosureOf(st))
	return st
}

// questionText returns the text of `hotline-audit question` for exports.
func (a *assembly) questionText(exports ...string) string {
	a.t.Helper()
	r := audited(a.t, exports...)
	counts, unread, err := r.CountDisclosedQuestions(a.bodies)
	var b bytes.Buffer
	if err == nil {
		err = errors.Join(render.WriteQuestions(&b, counts, unread), render.WriteProtocolObservations(r, &b))
	}
	if err != nil {
		a.t.Fatal(err)
	}
	return b.String()
}

// Promise: a party that changes its position, signs two at one index of its log, or leaves one out
// of its log is shown by its own signatures.
func TestSignaturesShowEachPosition(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		exports func(*assembly) []string
		want    []string
	}{
		"changes it later": {func(a *assembly) []string {
			a.sendPosition(1, "XB", "XC")
			a.sendPosition(2, "XB", "XC")
			return []string{a.at("XB").export()}
		}, []string{"option 1, confidence high: replaced by a later position of the party",
			"option 2, confidence high: counted", "logged by XB in entry"}},
		"signs two": {func(a *assembly) []string {
			p := a.at("XA")
			before, err := p.state.Snapshot()
			if err != nil {
				a.t.Fatal(err)
			}
			length, now := len(p.entries), a.now
			a.sendPosition(1, "XB")
			if p.state, err = ledger.RestoreState(before); err != nil {
				a.t.Fatal(err)
			}
			p.entries, a.now = p.entries[:length:length], now
			a.sendPosition(2, "XC")
			return []string{a.at("XB").export(), a.at("XC").export()}
		}, []string{"fork", "logged by XB in entry", "logged by XC in entry", "the party logged two positions at one place"}},
		"denies it": {func(a *assembly) []string {
			a.sendPosition(1, "XB", "XC")
			return []string{a.at("XA").exportOf(replaceEntry(a.t, a.at("XA"), hotline.EntrySent, "position")), a.at("XB").export()}
		}, []string{string(audit.TenderNotInLog), "option 1, confidence high: counted", "logged by XB in entry"}},
	} {
		t.Run(name, func(t *testing.T) {
			a := newQuestionAssembly(t)
			all := a.questionText(c.exports(a)...)
			for _, part := range c.want {
				if !strings.Contains(all, part) {
					t.Errorf("no word of %q in\n%s", part, all)
				}
			}
		})
	}
}
