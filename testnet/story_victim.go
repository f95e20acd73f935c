package testnet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/sensor"
)

// Attack writes alerts of the second party's sensor: traffic from eight addresses of
// 198.51.100.0/24 into VictimTerritory, as many as one hit needs.
func (w *Network) Attack() error {
	f, err := os.OpenFile(w.Feed(), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	var lines strings.Builder
	for i := range sensor.DefaultPartyThreshold {
		fmt.Fprintf(&lines, `{"timestamp":%q,"flow_id":%d,"event_type":"alert","src_ip":"198.51.100.%d","src_port":%d,"dest_ip":"203.0.113.%d","dest_port":445,"proto":"TCP",`+
			`"alert":{"signature":"SMB service scan","category":"Attempted Administrator Privilege Gain",`+
			`"source":{"ip":"198.51.100.%d","port":%d},"target":{"ip":"203.0.113.%d","port":445}}}`+"\n",
			time.Now().UTC().Format("2006-01-02T15:04:05.000000-0700"), i+1, 20+i%8, 40000+i, 1+i%50,
			20+i%8, 40000+i, 1+i%50)
	}
	_, err = io.WriteString(f, lines.String())
	return errors.Join(err, f.Close())
}

// session opens a session in the officer's home, as every hotline command does.
func (o *Officer) session(ctx context.Context) (*officer.Session, error) {
	s, err := officer.Open(ctx, officer.Options{Home: o.Home, Now: time.Now})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Name, err)
	}
	return s, nil
}

// submitForm fills a form about a hit or a statement, signs it and sends it.
func (o *Officer) submitForm(ctx context.Context, kind hotline.Kind, about string,
	a officer.Answers) (*officer.Message, *view.Sent, error) {
	s, err := o.session(ctx)
	if err != nil {
		return nil, nil, err
	}
	defer s.Close()
	f := officer.FormOf(kind)
	if a, err = s.Composer().Propose(ctx, f, about, a); err != nil {
		return nil, nil, err
	}
	m, err := s.Composer().Fill(ctx, f, about, a)
	if err != nil {
		return nil, nil, err
	}
	sent, err := s.Signer().Deliver(ctx, m)
	return m, sent, err
}

// playVictimInquiry plays an attack from XA's networks that XB sees first. XB asks, XA adopts the
// inquiry, and XA's duty begins.
func (s *story) playVictimInquiry(ctx context.Context) error {
	if !s.w.sensor {
		return nil
	}
	hit, err := s.detectAttack(ctx)
	if err != nil {
		return err
	}
	_, draft, err := s.xb.Officer("O1").submitForm(ctx, hotline.KindInquiry, hit.Key,
		officer.Answers{"releaser": {"XB-R1"}})
	if err != nil {
		return err
	}
	inquiry, v, err := s.xb.Officer("R1").Release(ctx, draft.Statement.ID)
	if err != nil {
		return err
	}
	s.addStep(s.xb, "XB-O1 asks XA with one action, XB-R1 releases the question",
		fmt.Sprintf("entry %d of XB: inquiry %s, signed by %s, number %d towards %s", v.Index,
			inquiry.ID.Short(), s.xb.Officer("O1").Signers(inquiry), v.Sequences[0].N, v.Sequences[0].To),
		"nothing went out without a person, and no state was accused")
	m, err := s.adoptInquiry(ctx, inquiry)
	if err != nil {
		return err
	}
	if _, err = s.assess(ctx, m, ""); err != nil {
		return err
	}
	alert, v, err := s.alert(ctx, m, "On your inquiry we found the cause in our territory, and close it.")
	if err != nil {
		return err
	}
	s.addStep(s.xa, "XA-O1 assesses the case and writes the alert, XA-R1 releases it",
		fmt.Sprintf("entry %d of XA: alert %s, number %d towards %s", v.Index, alert.ID.Short(),
			v.Sequences[0].N, v.Sequences[0].To), "the state where it began has warned, though only the victim saw it")
	_, err = s.heardB.Wait(ctx, "XB receives the alert", func(e *desk.Event) bool {
		return e.Type == desk.EventReceived && e.ID == alert.ID
	})
	if err != nil {
		return err
	}
	_, _, err = s.xb.Officer("L1").Acknowledge(ctx, alert)
	return err
}

// detectAttack lets XB's sensor see an attack, and returns the hit that waits in XB's triage.
func (s *story) detectAttack(ctx context.Context) (*hotline.Hit, error) {
	if err := s.w.Attack(); err != nil {
		return nil, err
	}
	_, err := s.heardB.Wait(ctx, "a hit of XB's sensor waits", func(e *desk.Event) bool {
		return e.Type == desk.EventWake && e.Office == "operator"
	})
	if err != nil {
		return nil, err
	}
	o, err := s.xb.Officer("O1").session(ctx)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	hits, _, err := o.Reader().Hits(ctx)
	if err != nil || len(hits) != 1 {
		return nil, errors.Join(err, fmt.Errorf("%d hits wait in XB's triage, not one", len(hits)))
	}
	line := terminal.NewSheet(io.Discard, codebook.Open(codebook.English)).HitLine(&hits[0])
	s.addStep(s.xb, "XB's own sensor sees an attack that XA does not see", "XB's triage shows: "+line,
		"addresses that XA lists as its own were used; who used them is not known")
	return &hits[0], nil
}

// adoptInquiry lets XA acknowledge an inquiry of XB and adopt it as a detection.
func (s *story) adoptInquiry(ctx context.Context, inquiry *hotline.Statement) (*storyCase, error) {
	_, err := s.heardA.Wait(ctx, "XA receives the inquiry", func(e *desk.Event) bool {
		return e.Type == desk.EventReceived && e.ID == inquiry.ID
	})
	if err != nil {
		return nil, err
	}
	if _, _, err := s.xa.Officer("L1").Acknowledge(ctx, inquiry); err != nil {
		return nil, err
	}
	adopted, sent, err := s.xa.Officer("O1").submitForm(ctx, hotline.KindDetection, inquiry.ID.String(),
		officer.Answers{"precedence": {"PRIORITY"}})
	if err != nil {
		return nil, err
	}
	v, err := s.xa.Officer("O1").Status(ctx)
	if err != nil {
		return nil, err
	}
	owes := ""
	for _, d := range v.Duties {
		if d.Class == hotline.DutyAssess && d.Subject == sent.Statement.ID {
			owes = "XA shows: assess by " + formatTime(d.Deadline)
		}
	}
	if owes == "" {
		return nil, fmt.Errorf("XA owes no assessment of %s", sent.Statement.ID.Short())
	}
	s.addStep(s.xa, "XA-L1 acknowledges, XA-O1 adopts the inquiry as a detection with one action",
		fmt.Sprintf("entry %d of XA: detection %s; %s", sent.Place.Index,
			sent.Statement.ID.Short(), owes), "from now on XA has a duty, by its own officer's signature")
	h := &sent.Statement.Header
	m := &storyCase{id: hotline.CaseID{Party: s.xa.Code, ID: sent.Statement.ID}, precedence: h.Precedence,
		detected: h.Detected,
		facts: hotline.Facts{Nature: 1, Category: 5, Relation: 1, Actor: 1, State: 1,
			Indicators: adopted.Hit.Signatures, Networks: networksOf(adopted.Hit)}}
	return m, nil
}
