package audit_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// notedAttack is one attack of a random story. Its players keep the notes up to date act by act, so
// these share no rule with the audit.
type notedAttack struct {
	victim, origin *peer
	first          *hotline.Statement // of its case
	request        *hotline.Statement // the newest
	replied, final bool               // to that request
	notes          attackNotes
	atBreak        attackNotes // when the second period began
}

type attackNotes struct {
	begun, asked, unread, done bool
	word                       hotline.Confirmation
	// Counts since the story began. opened counts how often a request went from not open to open.
	opened, relapses, contradictions, interim int
}

func (n attackNotes) open() bool { return n.asked && n.word != hotline.TrafficEnded }

func (a *notedAttack) ask() {
	if a.request != nil && a.notes.word != hotline.TrafficEnded {
		return
	}
	if a.first == nil {
		a.request = a.victim.askToStop(a.origin.Code)
		a.first = a.request
	} else {
		h := a.victim.about(hotline.KindInquiry, a.first, a.origin.Code)
		h.Requests = []hotline.Request{hotline.RequestStop}
		a.request = a.victim.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	}
	n := &a.notes
	if n.word == hotline.TrafficEnded {
		n.relapses++
	}
	n.opened++
	n.begun, n.asked, n.word, n.done = true, true, 0, false
	a.replied, a.final = false, false
}

func (a *notedAttack) reply(result hotline.Result) {
	if a.request == nil || a.final || a.notes.word == hotline.TrafficEnded {
		return
	}
	a.origin.replyWith(a.request, result)
	a.replied, a.final, a.notes.done = true, result != 0, result == hotline.ResultDone
	if result == 0 {
		a.notes.interim++
	}
}

func (a *notedAttack) confirm(word hotline.Confirmation) {
	if !a.replied {
		return
	}
	a.victim.confirm(a.request, word)
	n := &a.notes
	switch {
	case word == hotline.TrafficEnded:
	case n.word == hotline.TrafficEnded:
		n.relapses++
		n.opened++
	case n.done:
		n.contradictions++
	}
	n.word, n.done, n.unread = word, false, false
}

func (a *notedAttack) writeUnderSeal() {
	a.victim.tell(a.victim.about(hotline.KindText, a.first, a.origin.Code), &hotline.Note{Text: "It goes on."}, "O1")
	a.notes.unread = true
}

// attackStory is a few attacks among three parties, none of which misses a deadline.
type attackStory struct {
	*world
	attacks      []*notedAttack
	began, split hotline.Time
}

func playAttacks(t *testing.T, dice *rand.Rand) *attackStory {
	w, a, b, c := newTrio(t, terms())
	s := &attackStory{world: w, began: w.now}
	openCase := func() {
		p := []*peer{a, b, c}
		dice.Shuffle(len(p), func(i, j int) { p[i], p[j] = p[j], p[i] })
		w.pass(second)
		if dice.IntN(2) == 0 {
			s.attacks = append(s.attacks, &notedAttack{origin: p[0], victim: p[1]})
			s.attacks[len(s.attacks)-1].ask()
			return
		}
		to := slices.Sorted(slices.Values([]hotline.Party{p[1].Code, p[2].Code}))
		alert := p[0].say(p[0].Alert(w.now, p[0].submit(p[0].Assessment(w.now, p[0].submit(p[0].Detection(w.now)), to)), to))
		for _, victim := range p[1:] {
			victim.acknowledge(alert)
			s.attacks = append(s.attacks, &notedAttack{origin: p[0], victim: victim, first: alert, notes: attackNotes{begun: true}})
		}
	}
	for period := range 2 {
		if period == 0 || dice.IntN(2) == 0 {
			openCase()
		}
		for range dice.IntN(16) {
			switch x, roll := s.attacks[dice.IntN(len(s.attacks))], dice.IntN(10); {
			case roll < 2:
				x.ask()
			case roll < 5:
				x.reply([]hotline.Result{0, hotline.ResultDone, hotline.ResultDone, hotline.ResultRefused}[dice.IntN(4)])
			case roll < 9:
				x.confirm(hotline.Confirmation(1 + dice.IntN(2)))
			default:
				x.writeUnderSeal()
			}
		}
		w.pass(minute)
		if period == 0 {
			s.split = w.now
			for _, x := range s.attacks {
				x.atBreak = x.notes
			}
		}
	}
	return s
}

// notesIn returns the notes of an attack at both ends of a selection. They are zero outside it.
func (s *attackStory) notesIn(a *notedAttack, in audit.Selection) (before, after attackNotes) {
	switch {
	case in.Case != "" && in.Case != a.first.InCase().Key():
	case in.From == s.split:
		return a.atBreak, a.notes
	case in.Until == s.split:
		after = a.atBreak
	default:
		after = a.notes
	}
	return before, after
}

// checkReport compares the conclusion on a selection with the notes.
func (s *attackStory) checkReport(t *testing.T, r *audit.Report, in audit.Selection, allExports bool) {
	view, err := r.Selected(in)
	if err != nil {
		t.Fatal(err)
	}
	text, conduct, open := conclusionOf(t, view), conductIn(t, r, in), uint64(0)
	listed, _, _ := strings.Cut(text, "The parties in numbers")
	for _, a := range s.attacks {
		before, after := s.notesIn(a, in)
		found := func(code string) bool {
			return slices.ContainsFunc(conduct.Parties, func(p tally.PartyConduct) bool {
				return p.Party == a.origin.Code && slices.ContainsFunc(slices.Concat(p.Findings, p.AttackFindings), func(f tally.Finding) bool {
					return string(f.Code) == code && slices.Contains(f.Others, a.victim.Code) &&
						slices.Contains(f.Cases, a.first.InCase().Key())
				})
			})
		}
		continues := after.word == hotline.TrafficContinues
		wasOpen := after.begun && !after.asked || before.open() || after.opened > before.opened
		for what, wrong := range map[string]bool{
			"an open attack is missing":       wasOpen && !strings.Contains(listed, a.first.InCase().String()),
			"the victim's word is not told":   continues && !found("traffic-continues"),
			"the missing end is not told":     after.open() && !continues && !found("end-unconfirmed"),
			"an unread message is not named":  after.unread && !after.open() && !found("unread-messages"),
			"the all-clear is given too soon": (after.open() || after.unread) && conduct.AllClear,
		} {
			if wrong {
				t.Errorf("%s: %s of %s, in %+v", what, a.victim.Code, a.origin.Code, in)
			}
		}
		if after.open() {
			open++
		}
	}
	if told := countFindings(conduct, "traffic-continues", "end-unconfirmed"); told != open {
		t.Errorf("%d requests are told as open, want %d, in %+v", told, open, in)
	}
	isInDoubt := conduct.EmptyPeriod || countFindings(conduct, "unread-messages") > 0
	if allExports && open == 0 && !isInDoubt && !conduct.AllClear {
		t.Errorf("no all-clear, though no request is open in %+v", in)
	}
	if t.Failed() {
		t.Fatal(text)
	}
}

func countFindings(c *tally.Conduct, codes ...string) (sum uint64) {
	for _, p := range c.Parties {
		for _, f := range slices.Concat(p.Findings, p.AttackFindings) {
			if slices.Contains(codes, string(f.Code)) {
				sum += f.Count
			}
		}
	}
	return sum
}

// checkReview compares the table of a period with the notes.
func (s *attackStory) checkReview(t *testing.T, r *audit.Report, in audit.Selection) {
	review, err := tally.NewReview(r, nil, in.From, in.Until)
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	var got struct {
		Stops struct {
			Parties []struct {
				Party  hotline.Party
				Period map[string]int
			}
		} `json:"requests_to_stop"`
	}
	if err := render.WriteCountsJSON(review, &b); err != nil || json.Unmarshal(b.Bytes(), &got) != nil || len(got.Stops.Parties) != 3 {
		t.Fatalf("%v:\n%s", err, &b)
	}
	for _, p := range got.Stops.Parties {
		want := map[string]int{"carried_over": 0, "new": 0, "confirmed_ended": 0, "traffic_continues": 0}
		for _, a := range s.attacks {
			before, after := s.notesIn(a, in)
			if a.origin.Code != p.Party || !before.open() && after.opened == before.opened {
				continue
			}
			for name, holds := range map[string]bool{"carried_over": before.open(), "new": !before.open(),
				"confirmed_ended": !after.open(), "traffic_continues": after.word == hotline.TrafficContinues} {
				if holds {
					want[name]++
				}
			}
			want["relapses"] += after.relapses - before.relapses
			want["contradictions"] += after.contradictions - before.contradictions
			want["interim_replies"] += after.interim - before.interim
		}
		for name, n := range want {
			if p.Period[name] != n {
				t.Errorf("%s of %s is %d, want %d, in %+v", name, p.Party, p.Period[name], n, in)
			}
		}
	}
}

// Promise: whatever victims and origins say, no attack is missing from a period in which it was
// open, the all-clear needs each victim's end and names its unread messages, and a state that only
// warns keeps it. That holds for the whole audit, for two periods, for each case, and with any one
// export missing.
func TestAuditTellsOfRandomAttacks(t *testing.T) {
	quick.Omit(t, "plays and audits many random stories")
	t.Parallel()
	seeds := uint64(24)
	if long.Asked() {
		seeds = 100
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := playAttacks(t, rand.New(rand.NewPCG(seed, 0)))
			periods := []audit.Selection{{From: s.began, Until: s.split}, {From: s.split, Until: s.now}}
			selections := map[audit.Selection]bool{{}: true, periods[0]: true, periods[1]: true}
			for _, a := range s.attacks {
				selections[audit.Selection{Case: a.first.InCase().Key()}] = true
			}
			dirs := []string{s.at("XA").export(), s.at("XB").export(), s.at("XC").export()}
			for _, given := range [][]string{dirs, dirs[1:], dirs[:2], {dirs[0], dirs[2]}} {
				r := audited(t, given...)
				for in := range selections {
					s.checkReport(t, r, in, len(given) == len(dirs))
				}
				for _, in := range periods {
					s.checkReview(t, r, in)
				}
			}
		})
	}
}
