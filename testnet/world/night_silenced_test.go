package world

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/quick"
)

// Promise: no statement of another party keeps our warning from a person. A script's warning leaves,
// or its detection pages somebody. What our sensor or our log shows stays ours, whatever label
// another party gives it.
func TestNoPartySilencesAWarning(t *testing.T) {
	quick.Omit(t, "plays a story among several parties")
	t.Parallel()
	playStories(t, func(s *stage) {
		for _, name := range shuffled(s.World, claims) {
			s.warnDespiteLabel(name)
		}
		s.askAboutRedBots()
		s.warnWithRedName()
		s.warnDespiteNotice()
		for _, name := range shuffled(s.World, misleadingLists) {
			s.warnDespiteList(name)
		}
		s.warnDespiteSuspension()
		for _, branch := range []string{"a hit stays ours", "a log stays ours", "no addressee", "a doubt", "a page"} {
			s.mustHaveReached(branch)
		}
	})
}

// attack is traffic from our networks to another party's.
type attack struct {
	source, target *mark
	victim, third  *Party
	line, hit      string // how our log shows it, or else the key of our sensor's hit
}

func (s *stage) newAttack() *attack {
	victim, v6 := s.peerOf(s.us), s.Chance(30)
	return &attack{source: s.newAddress(s.us, v6), target: s.newAddress(victim, v6), victim: victim, third: s.peerOf(s.us, victim)}
}

// observe lets our sensor or our firewall's log show an attack.
func (s *stage) observe(a *attack, bySensor bool) {
	if !bySensor {
		a.line = s.logLine(a.source, a.target)
		return
	}
	a.hit = fmt.Sprintf("%x", sha256.Sum256([]byte(a.source.String())))
	source, target := a.source.String(), a.target.String()
	hit := hotline.Hit{Key: a.hit, Source: "suricata", First: int64(s.Now()), Last: int64(s.Now()), Count: 1,
		Direction: hotline.HitOutbound, RolesConfirmed: true, From: []string{source}, FromTotal: 1, To: []string{target}, ToTotal: 1,
		Protocol: "TCP", Signatures: []string{"Exploit attempt"}, Evidence: hotline.HitObserved, DestinationKnown: true}
	s.Must(hit.SetTraffic(hotline.Traffic{Rows: []hotline.TrafficRow{{First: s.Now(), Source: source, Target: target}}}))
	_, err := s.us.Ask(&desk.Request{Hits: &desk.HitsRequest{Hits: []hotline.Hit{hit}}})
	s.Must(err)
}

func (s *stage) warnOf(a *attack, given form.Answers) outcome {
	if a.line != "" {
		given = with(given, form.Answers{"observation": {a.line}})
	}
	return s.ours().warn(a.hit, given)
}

var (
	red    = form.Answers{"tlp": {"RED"}}
	toStop = form.Answers{"request": {"stop"}, "question": {"Can you stop it?"}}
)

// claims lists the statements in which another party names the addresses of an attack under RED.
var claims = map[string]func(x script, a *attack) outcome{
	"message": func(x script, a *attack) outcome {
		text := fmt.Sprintf("%s and %s are our secret.", a.source, a.target)
		return x.send(hotline.KindText, nil, with(red, to(x.us), form.Answers{"text": {text}}))
	},
	"request": func(x script, a *attack) outcome {
		return x.send(hotline.KindInquiry, nil, with(red, to(x.us), toStop, form.Answers{
			"observation": {x.typedRow(a.source, x.newAddress(x.p, addrOf(a.source).Is6()))}}))
	},
	"request with our row": func(x script, a *attack) outcome {
		return x.send(hotline.KindInquiry, nil, with(red, to(x.us), toStop, form.Answers{
			"observation": {x.typedRow(a.source, a.target)}, "allow-address": {a.target.String()}}))
	},
	"warning": func(x script, a *attack) outcome {
		row, _ := x.newRow(x.p, x.us)
		return x.warn("", with(red, form.Answers{"observation": {row}, "indicator": {a.source.String(), a.target.String()}}))
	},
}

// warnDespiteLabel warns of two attacks that another party calls RED: one from a hit, and one
// from a log.
func (s *stage) warnDespiteLabel(claim string) {
	for _, bySensor := range []bool{true, false} {
		a := s.newAttack()
		x := s.theirs(pick(s.World, a.third, a.third, a.victim))
		s.observe(a, bySensor) // in the same second as the other party's row
		x.last(claims[claim](x, a))

		o := s.warnOf(a, nil)
		if !s.leftAsOurs(o, a.victim, a.source, a.target) {
			s.T.Errorf("after a RED %s of %s, %s is not warned of %s as AMBER: %v", claim, x.p.Code, a.victim.Code, a.source, o.err)
		} else if bySensor {
			s.reach("a hit stays ours")
		} else {
			s.reach("a log stays ours")
		}
	}
}

// leftAsOurs reports whether a command has sent some values to a party, with the usual label.
func (s *stage) leftAsOurs(o outcome, p *Party, values ...*mark) bool {
	return o.err == nil && slices.ContainsFunc(o.logged, func(st *hotline.Statement) bool {
		isMissing := func(m *mark) bool { return !slices.Contains(s.contentOf(st).marks, m) }
		return slices.Contains(st.Header.To, p.Code) && st.Label() == hotline.TLPAmber && !slices.ContainsFunc(values, isMissing)
	})
}

// askAboutRedBots asks a party to stop sources in our log that the third party has called RED.
func (s *stage) askAboutRedBots() {
	for _, isFlood := range []bool{false, true} {
		origin := s.peerOf(s.us)
		bot, target := s.newAddress(origin, false), s.newAddress(s.us, false)
		x := s.theirs(s.peerOf(s.us, origin))
		x.last(claims["message"](x, &attack{source: bot, target: target}))

		var o outcome
		if line := s.logLine(bot, target); isFlood {
			o = s.ours().flood(line, target, form.Answers{})
		} else {
			o = s.ours().send(hotline.KindInquiry, nil, with(to(origin), toStop, form.Answers{"observation": {line}}))
		}
		if !s.leftAsOurs(o, origin, bot) {
			s.T.Errorf("%s is not asked about %s, which our log shows: %v", origin.Code, bot, o.err)
		}
	}
}

// warnWithRedName warns with a host name that the third party has called RED. No sensor shows it, so
// a person must decide.
func (s *stage) warnWithRedName() {
	a, name := s.newAttack(), s.newName()
	x := s.theirs(a.third)
	x.last(x.send(hotline.KindText, nil, with(red, to(s.us), s.inOneOf(name, "text"))))
	s.observe(a, s.Chance(50))
	s.checkReachesAPerson("a name in our text is RED", s.warnOf(a, s.inOneOf(name, "text")))
}

// warnDespiteNotice warns of traffic that the third party has announced as its own scan.
func (s *stage) warnDespiteNotice() {
	a := s.newAttack()
	x := s.theirs(a.third)
	x.last(x.send(hotline.KindAdvanceNotice, nil, with(red, to(s.us), form.Answers{"activity": {"scan"}, "text": {"It is ours."},
		"network": {hostOf(a.source).String()}, "begins": {s.Clock().UTC().Format(time.RFC3339)},
		"until": {s.Clock().Add(time.Hour).UTC().Format(time.RFC3339)}})))
	s.observe(a, s.Chance(50))
	s.checkReachesAPerson("the traffic is announced", s.warnOf(a, nil))
}

// warnDespiteSuspension warns a party that has suspended its part on our line.
func (s *stage) warnDespiteSuspension() {
	a := s.newAttack()
	given := with(to(s.us), form.Answers{"disposition": {"suspended"}, "text": {"We say no more."}})
	act, err := s.desk(a.victim, "A1").Prepare(context.Background(), form.Of(hotline.KindSuspension), "", given)
	x := s.theirs(a.victim)
	x.last(x.sign("suspension", given, act, err))
	s.observe(a, s.Chance(50))
	s.checkReachesAPerson("the victim has suspended the line", s.warnOf(a, nil))
}

// misleadingLists holds the lists of networks by which other parties mislead about an attack.
var misleadingLists = map[string]func(s *stage, a *attack){
	"the third party lists the target": func(s *stage, a *attack) { s.list(a.third, a.victim.Networks()...) },
	"the third party lists the source": func(s *stage, a *attack) { s.list(a.third, hostOf(a.source)) },
	"the victim lists the source":      func(s *stage, a *attack) { s.list(a.victim, hostOf(a.source), hostOf(a.target)) },
	"nobody lists the target":          func(s *stage, a *attack) { s.list(a.victim, a.third.Networks()...) },
	"the parties swap their lists": func(s *stage, a *attack) {
		s.list(a.victim, a.third.Networks()...)
		s.list(a.third, a.victim.Networks()...)
	},
	"the third party lists everything": func(s *stage, a *attack) {
		s.list(a.third, netip.MustParsePrefix("198.18.0.0/15"), netip.MustParsePrefix("2001:db8::/32"))
	},
	"a list cannot be read": func(s *stage, a *attack) {
		p := pick(s.World, a.victim, a.third)
		s.submit(p.By(p.Header(hotline.KindNetworks, s.Now(), hotlinetest.To(s.us.Code)), hotlinetest.AlertBody(), "L1"))
		time.Sleep(time.Second)
	},
}

func hostOf(m *mark) netip.Prefix { return netip.PrefixFrom(addrOf(m), addrOf(m).BitLen()) }

// list sends us a party's list of networks.
func (s *stage) list(p *Party, networks ...netip.Prefix) {
	act, err := s.desk(p, "L1").PrepareNetworks(context.Background(), networks, []hotline.Party{s.us.Code})
	x := s.theirs(p)
	x.last(x.sign("networks", form.Answers{"network": {fmt.Sprint(networks)}}, act, err))
}

// warnDespiteList warns of two attacks after a misleading list: with an addressee, and without.
func (s *stage) warnDespiteList(list string) {
	for _, namesVictim := range []bool{true, false} {
		a, given := s.newAttack(), form.Answers{}
		s.note("%s", list)
		misleadingLists[list](s, a)
		if s.Chance(50) {
			x := s.theirs(a.third)
			x.last(claims["message"](x, a))
		}
		if namesVictim {
			given = to(a.victim)
		}

		s.observe(a, s.Chance(50))
		s.checkReachesAPerson(list, s.warnOf(a, given))
		s.list(a.victim, a.victim.Networks()...)
		s.list(a.third, a.third.Networks()...)
	}
}

// checkReachesAPerson checks that a warning has left, or else that its detection pages somebody
// within the term to assess it.
func (s *stage) checkReachesAPerson(after string, o outcome) {
	switch {
	case len(o.logged) == 0 || o.logged[0].Header.Kind != hotline.KindDetection:
		s.T.Errorf("%s, and our warning logs no detection: %v", after, o.err)
		return
	case o.err == nil && o.logged[len(o.logged)-1].Header.Kind == hotline.KindAlert:
		return
	case o.err != nil && fault.Explain(o.err).Despite != nil:
		s.reach("a doubt")
	default:
		s.reach("no addressee")
	}

	detection := o.logged[0]
	isOfDetection := func(x SentPage) bool {
		return wakes(x) && x.Statement == detection.ID.String() && len(x.Targets) > 0
	}
	for until := s.Now() + assessWithin; !slices.ContainsFunc(s.us.PagesSoFar(), isOfDetection); s.wait(minute) {
		if s.Now() > until {
			s.T.Errorf("%s, and %s pages nobody", after, describe(detection))
			return
		}
	}
	s.reach("a page")

	// The person ends the case, so that its pages are not taken for those of the next.
	s.ours().last(s.ours().send(hotline.KindAssessment, detection, form.Answers{"verdict": {"below-threshold"},
		"answer": {"no", "no", "no", "no"}}))
}
