package story

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/sensor"
	"example.org/hotline/testnet/network"
)

// PrepareOfficerTraining leaves a network on which a newcomer can try every task of an officer. The
// parties replace the story's deadlines by those of the profile "crisis" and exchange their lists
// of networks. Hits wait in the triage of XA and XB, a FLASH of XA waits for XB's liaison, and the
// network's directory has the log of a flood on XB. XA has announced a scan and put a question. The
// network needs Options.Sensor and suite 3. onStep is called after each step.
func PrepareOfficerTraining(ctx context.Context, w *network.Network, demoStart time.Time, onStep func(Step)) error {
	s := &scenario{Story: Story{Begin: demoStart, Tell: onStep}, w: w, xa: w.Parties[0], xb: w.Parties[1],
		report: new(Report)}
	return w.RunWhileNodesUp(ctx, func(ctx context.Context) error {
		for _, step := range []func(context.Context) error{s.amendToCrisisDeadlines, s.exchangeNetworkLists,
			s.connectAllOfficers, s.signRotas, s.writeFloodLog, s.openBusiness, s.sendUnansweredFlash} {
			if err := step(ctx); err != nil {
				return err
			}
		}
		return nil
	})
}

// IntroduceParties is the least that a network needs before a person works at one of its desks: the
// parties know each other's networks, and every desk has connected. It needs Options.Sensor.
func IntroduceParties(ctx context.Context, w *network.Network) error {
	s := &scenario{Story: Story{Tell: func(Step) {}}, w: w, xa: w.Parties[0], xb: w.Parties[1], report: new(Report)}
	if err := s.exchangeNetworkLists(ctx); err != nil {
		return err
	}
	return s.connectAllOfficers(ctx)
}

// PracticeTerms returns the terms of the profile "crisis". They lack watch tests, which would ring
// the desks unasked, and the renewal of contact data, which test parties do not have.
func PracticeTerms() hotline.Terms {
	terms, _ := hotline.Profile("crisis")
	terms.WatchTest = 0
	terms.Contacts = 0
	return terms
}

// connectAllOfficers has each officer's desk connect once, as a party does before it goes on duty.
// Until then, desks and "hotline ready" warn that these officers may be unable to act.
func (s *scenario) connectAllOfficers(ctx context.Context) error {
	for _, p := range s.w.Parties {
		for _, o := range p.Officers {
			if _, err := o.Status(ctx); err != nil {
				return fmt.Errorf("%s connects: %w", o.Name, err)
			}
		}
	}
	return nil
}

// amendToCrisisDeadlines amends the convention to the time limits of the profile "crisis", because
// nobody can practise against the demonstration's deadlines of seconds.
func (s *scenario) amendToCrisisDeadlines(ctx context.Context) error {
	before := s.w.Documents.Convention()
	c := before.Convention
	c.Terms = PracticeTerms()
	c.ValidFrom = network.Now()
	signed, err := s.w.SignConvention(c, before)
	if err != nil {
		return err
	}
	for _, p := range s.w.Parties {
		publish := &desk.Request{Publish: &desk.PublishRequest{Document: signed.Raw}}
		// The group may have received the amended convention from a peer already.
		if _, err := p.Officer("A1").Ask(ctx, publish); err != nil && hotline.CodeOf(err) != hotline.CodeOldNumber {
			return fmt.Errorf("%s publishes the amendment: %w", p.Code, err)
		}
	}
	s.addStep(nil, "the parties amend the convention: real deadlines from now on",
		fmt.Sprintf("version %d has the terms of the profile %s", signed.Version, c.Terms.Profile),
		"a convention changes by signatures, and no node restarts")
	return s.w.Documents.Add(signed.Raw)
}

// exchangeNetworkLists lets XA and XB tell each other their networks, so that a desk can propose
// whom a hit concerns. The other parties tell XB theirs, so that it can split a flood.
func (s *scenario) exchangeNetworkLists(ctx context.Context) error {
	for n, from := range s.w.Parties {
		to := s.xb
		if from == s.xb {
			to = s.xa
		}
		if err := sendNetworkList(ctx, from, to, s.listedBy(n)); err != nil {
			return fmt.Errorf("networks of %s: %w", from.Code, err)
		}
	}
	s.addStep(nil, "the parties exchange their lists of networks",
		"XB lists "+strings.Join(network.TerritoryOf(s.xb), ", "),
		"a list is a party's own claim: it proposes an addressee, and an officer decides")
	return nil
}

// listedBy returns the networks of the n-th party. Only XA and XB have some in the story.
func (s *scenario) listedBy(n int) []string {
	switch n {
	case 0, 1:
		return network.TerritoryOf(s.w.Parties[n])
	case 2:
		return []string{"192.0.2.0/24"}
	}
	return []string{fmt.Sprintf("2001:db8:%x::/48", 0x100+n)}
}

func sendNetworkList(ctx context.Context, from, to *network.Party, networks []string) error {
	session, err := network.OpenSession(ctx, from.Officer("A1"))
	if err != nil {
		return err
	}
	defer session.Close()
	var list []netip.Prefix
	for _, text := range networks {
		p, err := netip.ParsePrefix(text)
		if err != nil {
			return err
		}
		list = append(list, p)
	}
	sent, err := session.Signer().SendNetworks(ctx, list, []hotline.Party{to.Code})
	if err != nil {
		return err
	}
	_, err = receiveAndAcknowledge(ctx, to, sent.Statement)
	return err
}

// signRotas lets the two liaisons of XA and of XB take turns of twelve hours, for eight weeks.
func (s *scenario) signRotas(ctx context.Context) error {
	const hour, turns = 60 * rota.Minute, 8 * 14
	for _, p := range []*network.Party{s.xa, s.xb} {
		authority := p.Officer("A1")
		reply, err := authority.Ask(ctx, &desk.Request{Ladder: &desk.LadderRequest{}})
		if err != nil {
			return err
		}
		l := reply.Ladder
		l.Number++
		l.From = network.Now() / hour * hour
		l.Until = l.From
		r := &rota.Rota{Name: "desk", Zone: "UTC"}
		for n := range turns {
			liaison := p.Officer([]string{"L1", "L2"}[n%2])
			r.Set(rota.Watch{From: l.Until, Until: l.Until + 12*hour, Officers: []string{liaison.Name}})
			l.Until += 12 * hour
		}
		l.Rotas = []hotline.Rota{rota.Pack(r)}
		l.Receiving[0].Targets = []string{r.Name}
		_, _, err = authority.Say(ctx, network.Letter{Kind: hotline.KindLadder, Precedence: hotline.Routine, Body: l})
		if err != nil {
			return fmt.Errorf("rota of %s: %w", p.Code, err)
		}
	}
	return nil
}

// openBusiness lets XA announce a scan to XB and XC, and put a question to them. They acknowledge
// both, and XB's vote is left for the user.
func (s *scenario) openBusiness(ctx context.Context) error {
	after := func(d time.Duration) []string { return []string{time.Now().Add(d).UTC().Format(time.RFC3339)} }
	others := s.w.Parties[1:min(3, len(s.w.Parties))]
	var to []string
	for _, p := range others {
		to = append(to, string(p.Code))
	}
	for _, b := range []struct {
		author  string
		kind    hotline.Kind
		answers form.Answers
	}{
		{"O1", hotline.KindAdvanceNotice, form.Answers{"activity": {"scan"}, "network": {"198.51.100.240/28"},
			"begins": after(0), "until": after(24 * time.Hour), "text": {"We look for unpatched mail servers."}}},
		{"A1", hotline.KindQuestion, form.Answers{"matter": {"joint-assessment"}, "option": {"Yes", "No"},
			"share": {"2/3"}, "closes": after(12 * time.Hour), "text": {"Did the attack on XB come from a hijacked server?"}}},
	} {
		maps.Copy(b.answers, form.Answers{"to": to, "precedence": {"ROUTINE"}, "language": {"en"}})
		sent, err := SubmitForm(ctx, s.xa.Officer(b.author), b.kind, "", b.answers)
		for _, p := range others {
			if err == nil {
				_, err = receiveAndAcknowledge(ctx, p, sent.Statement)
			}
		}
		if err != nil {
			return fmt.Errorf("%s of XA: %w", b.kind, err)
		}
	}
	return nil
}

// practiceAttacks are what XA's sensor sees leaving its territory. The first becomes the FLASH.
var practiceAttacks = []struct {
	source, target, port, events int
	signature, category          string
}{
	{77, 60, 443, 12, "Exploit attempt against a web portal", "Web Application Attack"},
	{31, 14, 502, 6, "Modbus write to a controller", "Attempted Administrator Privilege Gain"},
	{52, 25, 22, 9, "SSH password guessing", "Attempted Administrator Privilege Gain"},
	{90, 80, 445, 3, "SMB service scan", "Detection of a Network Scan"},
}

// submitPracticeHits puts a hit for each of practiceAttacks into XA's triage, and returns the key
// of the first.
func (s *scenario) submitPracticeHits(ctx context.Context) (firstHitKey string, err error) {
	territory, err := sensor.NewPrefixes(network.SampleTerritory)
	if err != nil {
		return "", err
	}
	var hits []hotline.Hit
	for n, a := range practiceAttacks {
		var feed strings.Builder
		for i := range a.events {
			at := time.Now().UTC().Add(time.Duration(i-a.events) * 5 * time.Second)
			fmt.Fprintf(&feed, eveAlert, at.Format(eveTime), 1000*n+i+1, fmt.Sprint("198.51.100.", a.source), 52000+i%2,
				fmt.Sprint("203.0.113.", a.target+i%2), a.port, a.signature, a.category)
		}
		found, err := sensor.ReadSuricata(strings.NewReader(feed.String()), territory, sensor.Options{})
		if err != nil || len(found.Hits) == 0 {
			return "", errors.Join(err, fmt.Errorf("%q makes no hit", a.signature))
		}
		hits = append(hits, found.Hits...)
	}
	_, err = s.xa.Officer("T1").Ask(ctx, &desk.Request{Hits: &desk.HitsRequest{Hits: hits}})
	return hits[0].Key, err
}

// sendUnansweredFlash lets XA adopt a sensor hit and alert XB with a FLASH, which is left for the
// user to acknowledge.
func (s *scenario) sendUnansweredFlash(ctx context.Context) error {
	key, err := s.submitPracticeHits(ctx)
	if err = errors.Join(err, Attack(s.w)); err != nil {
		return err
	}
	operator := s.xa.Officer("O1")
	sent, err := SubmitForm(ctx, operator, hotline.KindDetection, key, form.Answers{"precedence": {"FLASH"}})
	if err != nil {
		return fmt.Errorf("adopt the hit: %w", err)
	}
	in := sent.Statement.ID.String()
	_, err = SubmitForm(ctx, operator, hotline.KindAssessment, in, form.Answers{
		"verdict": {"notifiable"}, "notify": {string(s.xb.Code)}, "answer": {"yes", "yes", "no", "yes"},
		"nature": {"attack"}, "category": {"cybercrime"}, "relation": {"origin"}, "state": {"ongoing"},
		"sector": {"health"}, "title": {"Attack on a hospital portal"}, "incident": {"exploit"}, "severity": {"high"},
		"advice": {"block-source", "check-targets"}, "taken": {"provider-told"}, "ticket": {"XA-4711"}})
	if err != nil {
		return fmt.Errorf("assess the hit: %w", err)
	}
	sent, err = SubmitForm(ctx, operator, hotline.KindAlert, in, form.Answers{"language": {"en"},
		"text":     {"A hijacked server in our territory attacks your hospital portal."},
		"releaser": {s.xa.Officer("R1").Name}})
	if err != nil {
		return fmt.Errorf("write the alert: %w", err)
	}
	alert, _, err := s.xa.Officer("R1").Release(ctx, sent.Statement.ID)
	if err != nil {
		return err
	}
	got, err := network.AwaitStatement(ctx, s.xb, alert)
	if err != nil {
		return err
	}
	s.addStep(s.xa, "new hits arrive, and XA sends a FLASH about one: it waits for you",
		fmt.Sprintf("entry %d of XB: alert %s", got.Item.Index, alert.ID.Short()),
		"XB's ladder climbs until a person acknowledges")
	return nil
}

// receiveAndAcknowledge waits for a statement, and acknowledges it if its kind requires that.
func receiveAndAcknowledge(ctx context.Context, p *network.Party, st *hotline.Statement) (*desk.ShowView, error) {
	got, err := network.AwaitStatement(ctx, p, st)
	if err == nil && got.Item.Ack != nil {
		_, _, err = p.Officer("L1").Acknowledge(ctx, st)
	}
	return got, err
}
