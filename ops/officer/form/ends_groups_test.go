package form

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
)

// truth is a connection, and whether it is a victim's call.
type truth struct {
	from, to string
	isCall   bool
}

func (x truth) logged() hotline.TrafficRow {
	return hotline.TrafficRow{First: 1, Source: x.from, SourcePort: 50731, Target: x.to, TargetPort: 443}
}

func (x truth) meant() hotline.TrafficRow {
	if x.isCall {
		return reversed(x.logged())
	}
	return x.logged()
}

// Promise: whatever a mail mixes, in any order and with or without lists of networks, each question
// has a true answer, and true answers give every row its roles. The networks spare questions.
func TestEachRowHasItsOwnRoles(t *testing.T) {
	const (
		hospital, clinic  = "198.51.100.60", "198.51.100.70"
		intruder, server  = "203.0.113.77", "203.0.113.80"
		abroad, farServer = "192.0.2.44", "192.0.2.80"
	)
	breakIn, callHome := truth{intruder, hospital, false}, truth{hospital, server, true}
	parties := map[byte]hotline.Party{198: "XA", 203: "XB", 192: "XC"}
	of := func(addr netip.Addr) []hotline.Party { return []hotline.Party{parties[addr.As4()[0]]} }
	random := rand.New(rand.NewPCG(1, 2))

	for name, c := range map[string]struct {
		story     []truth
		questions int // at the victim's desk, with lists
	}{
		"a break-in and a call":     {[]truth{breakIn, callHome}, 1},
		"a second victim":           {[]truth{breakIn, callHome, {intruder, clinic, false}}, 1},
		"no host in common":         {[]truth{callHome, {intruder, clinic, false}}, 1},
		"a call back":               {[]truth{breakIn, {hospital, intruder, true}}, 1},
		"a third state's server":    {[]truth{breakIn, {hospital, farServer, true}}, 1},
		"a third state's intruder":  {[]truth{{abroad, hospital, false}, callHome}, 1},
		"servers in two states":     {[]truth{breakIn, callHome, {hospital, farServer, true}}, 2},
		"the victim attacks abroad": {[]truth{breakIn, callHome, {hospital, abroad, false}}, 2},
		"it spreads at home":        {[]truth{breakIn, callHome, {hospital, clinic, false}}, 2},
		"a relay":                   {[]truth{breakIn, {hospital, abroad, false}}, 2},
	} {
		for _, networks := range []Networks{{"XA", of}, {"XB", of}, {"XC", of}, {}} {
			for range 6 {
				random.Shuffle(len(c.story), func(i, j int) { c.story[i], c.story[j] = c.story[j], c.story[i] })
				t.Run(fmt.Sprint(name, " at ", networks.Self), func(t *testing.T) {
					questions := answerTruly(t, c.story, "C2 domain: bad.example", networks)
					if networks.Self == "XA" && questions > c.questions {
						t.Errorf("%v takes %d questions, want %d", c.story, questions, c.questions)
					}
				})
			}
		}
	}
}

// Promise: to say that a host is attacked does not accuse those that it connects to.
func TestNamingAVictimAccusesNobodyElse(t *testing.T) {
	const relay = "192.0.2.44"
	answerTruly(t, []truth{{a, relay, false}, {relay, b, false}}, "malware on "+relay, Networks{})
}

// answerTruly answers the questions about a story, checks the rows, and counts the questions.
func answerTruly(t *testing.T, story []truth, text string, networks Networks) (questions int) {
	t.Helper()
	var logged hotline.Traffic
	var want []hotline.TrafficRow
	for _, x := range story {
		logged.Rows, want = append(logged.Rows, x.logged()), append(want, x.meant())
	}

	answers := Answers{}
	for ; questions <= len(story); questions++ {
		said, err := ParseEnds(answers)
		if err != nil {
			t.Fatal(err)
		}
		rows := said.Turn(logged).Rows
		d := said.Doubt(rows, []string{text}, nil, networks)
		if d == nil || !d.Suggested {
			if !slices.Equal(rows, want) {
				t.Errorf("%v gives %v, want %v", answers, rows, want)
			}
			// A script and the signer judge the same answers without the lists.
			if d := said.Doubt(rows, []string{text}, nil, Networks{}); d != nil && d.Suggested {
				t.Errorf("%v leaves a doubt without the lists: %+v", answers, d)
			}
			return questions
		}

		isAsked := func(isCall bool) bool {
			return slices.ContainsFunc(story, func(x truth) bool { return x.isCall == isCall && slices.Contains(d.Called, x.to) })
		}
		if isAsked(true) && isAsked(false) {
			t.Fatalf("no answer is true of %v in %v", d.Called, story)
		}
		offered := d.Answers(codebook.Open(codebook.English), hotline.Suite3)
		id := map[bool]string{true: "control", false: "caller"}[isAsked(true)]
		offered[slices.IndexFunc(offered, func(x EndsAnswer) bool { return x.ID == id })].AddTo(answers)

		isIntruder := func(x truth) bool { return !x.isCall && !slices.Contains(answers[schema.Attacker], x.from) }
		if answers.Text(schema.Incident) != "" && slices.ContainsFunc(story, isIntruder) {
			t.Errorf("the type of incident calls every source of %v a server", story)
		}
	}
	t.Fatalf("the questions about %v do not end", story)
	return 0
}
