package story

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/sensor"
	"example.org/hotline/testnet/network"
)

// eveTime is the layout of times in Suricata's EVE log.
const eveTime = "2006-01-02T15:04:05.000000-0700"

// eveAlert is an alert that names its attacker. Its arguments are the time, the flow, address and
// port of the source and of the target, the signature and the category.
const eveAlert = `{"timestamp":%q,"flow_id":%d,"event_type":"alert","src_ip":%[3]q,"src_port":%[4]d,"dest_ip":%[5]q,` +
	`"dest_port":%[6]d,"proto":"TCP","alert":{"signature":%[7]q,"category":%[8]q,` +
	`"source":{"ip":%[3]q,"port":%[4]d},"target":{"ip":%[5]q,"port":%[6]d}}}` + "\n"

// Attack writes alerts of the second party's sensor: traffic from eight addresses of
// 198.51.100.0/24 into that party's territory, as many as one hit needs.
func Attack(w *network.Network) error {
	var lines strings.Builder
	for i := range sensor.DefaultPartyThreshold {
		fmt.Fprintf(&lines, eveAlert, time.Now().UTC().Format(eveTime), i+1, fmt.Sprint("198.51.100.", 20+i%8), 40000+i,
			fmt.Sprint("203.0.113.", 1+i%50), 445, "SMB service scan", "Attempted Administrator Privilege Gain")
	}
	return appendToFeed(w, lines.String())
}

func appendToFeed(w *network.Network, lines string) error {
	f, err := os.OpenFile(w.Feed(), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = io.WriteString(f, lines)
	return errors.Join(err, f.Close())
}

// SubmitForm fills a form about a hit or a statement, signs it and sends it.
func SubmitForm(ctx context.Context, o *network.Officer, kind hotline.Kind, subjectID string,
	a form.Answers) (*words.Sent, error) {
	s, err := network.OpenSession(ctx, o)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	f := form.Of(kind)
	m, err := s.Composer().Fill(ctx, f, subjectID, a)
	if err != nil {
		return nil, err
	}
	return s.Signer().Deliver(ctx, m)
}

// playStoppedAttack plays an attack from XA's networks that only its victim XB sees. XB asks to
// stop it, and confirms its end. With a third party the trail leads on to XC; else XA stops it.
func (s *scenario) playStoppedAttack(ctx context.Context) error {
	if !s.canPlayStoppedAttack() {
		return nil
	}
	hit, err := s.detectAttack(ctx)
	if err != nil {
		return err
	}
	inquiry, err := s.sendAndAcknowledge(ctx, s.xb, s.xa, hotline.KindInquiry, hit.Key,
		form.Answers{"request": {"stop"}},
		"XB asks XA to stop it; address, port and time go along",
		"nothing went out without two officers, nothing was retyped, and no state was accused")
	if err != nil {
		return err
	}
	if len(s.w.Parties) == 2 {
		err = s.stopAttack(ctx, s.xa, s.xb, inquiry)
	} else {
		err = s.forwardInquiryToXC(ctx, inquiry)
	}
	if err != nil {
		return err
	}
	_, err = s.sendAndAcknowledge(ctx, s.xb, s.xa, hotline.KindInformation, inquiry.ID.String(),
		form.Answers{"traffic": {"ended"}},
		"XB confirms: the traffic has ended",
		"the victim's word is on record beside the word of the state that it asked")
	return err
}

func (s *scenario) canPlayStoppedAttack() bool {
	return s.w.HasSensor() && s.w.Documents.Convention().Suite >= hotline.Suite3
}

// forwardInquiryToXC has XA forward XB's request to XC, where the attack comes from, and report
// XC's answer to XB.
func (s *scenario) forwardInquiryToXC(ctx context.Context, inquiry *hotline.Statement) error {
	xc, id := s.w.Parties[2], inquiry.ID.String()
	_, err := s.sendAndAcknowledge(ctx, s.xa, s.xb, hotline.KindReply, id,
		form.Answers{"outcome": {"stop=leads-on"}, "leads-to": {string(xc.Code)}},
		"XA replies: the address is leased to a provider in XC",
		"the outcome is in the signed header, where an auditor counts it; the name of XC is sealed")
	if err != nil {
		return err
	}
	onward, err := s.sendAndAcknowledge(ctx, s.xa, xc, hotline.KindInquiry, "", form.Answers{"onward": {id}},
		"XA passes the request on to XC, without the victim's address",
		"XC gets what it needs to find the subscriber, and does not learn who was attacked")
	if err != nil {
		return err
	}
	if err := s.stopAttack(ctx, xc, s.xa, onward); err != nil {
		return err
	}
	_, err = s.sendAndAcknowledge(ctx, s.xa, s.xb, hotline.KindReply, id, form.Answers{"outcome": {"stop=done"}},
		"XA passes that on to XB", "a final reply has an outcome for every request")
	return err
}

// stopAttack has party p write an abuse report for its provider, and tell the asking party that the
// attack is stopped.
func (s *scenario) stopAttack(ctx context.Context, p, asker *network.Party, inquiry *hotline.Statement) error {
	o, err := network.OpenSession(ctx, p.Officer("O1"))
	if err != nil {
		return err
	}
	defer o.Close()
	_, st, body, err := o.Reader().Read(ctx, inquiry.ID.String())
	if err != nil {
		return err
	}
	r := indicators.Of(st, history.IncidentFactsOf(body), "", "")
	r.Traffic = hotline.TrafficOf(body)
	r.Reporter = fmt.Sprintf("CERT %s <abuse@cert.%s.example>", p.Code, strings.ToLower(string(p.Code)))
	report, err := indicators.Write(indicators.XARF, r)
	if err != nil {
		return fmt.Errorf("abuse report of %s: %w", p.Code, err)
	}
	s.report.AbuseReport = filepath.Join(network.FolderOf(p), "abuse-report.json")
	if err := os.WriteFile(s.report.AbuseReport, report, 0o600); err != nil {
		return err
	}
	s.addStep(p, fmt.Sprintf("%s writes the abuse report for its provider (XARF)", p.Code),
		fmt.Sprintf("%s: %s", s.report.AbuseReport, r.Traffic.WithoutTargets().Rows[0]),
		"source port and exact time let a provider find one subscriber behind a shared address")
	_, err = s.sendAndAcknowledge(ctx, p, asker, hotline.KindReply, inquiry.ID.String(),
		form.Answers{"outcome": {"stop=done"}},
		fmt.Sprintf("the provider cuts the host off, and %s replies: stopped", p.Code),
		"the record shows that a state says it has acted, not only that it has answered")
	return err
}

// sendAndAcknowledge has an operator fill in a form, and a releaser countersign if the kind needs
// it. The addressee then receives the statement, and acknowledges it if that is required.
func (s *scenario) sendAndAcknowledge(ctx context.Context, from, to *network.Party, kind hotline.Kind,
	subjectID string, answers form.Answers, stepAction, stepConclusion string) (*hotline.Statement, error) {
	if len(kind.Rules().Authors) == 2 {
		answers["releaser"] = []string{from.Officer("R1").Name}
	}
	sent, err := SubmitForm(ctx, from.Officer("O1"), kind, subjectID, answers)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", stepAction, err)
	}
	st, place := sent.Statement, sent.Place
	if sent.WaitsFor != nil {
		if st, place, err = from.Officer("R1").Release(ctx, st.ID); err != nil {
			return nil, err
		}
	}
	got, err := receiveAndAcknowledge(ctx, to, st)
	if err != nil {
		return nil, err
	}
	s.addStep(from, stepAction, fmt.Sprintf("entry %d of %s and entry %d of %s: %s %s, signed by %s", place.Index,
		from.Code, got.Item.Index, to.Code, kind, st.ID.Short(), from.Officer("O1").Signers(st)), stepConclusion)
	return st, nil
}

// guessingLine is Suricata's alert for one of many connections that try passwords. Its arguments
// are the time, the flow and the source port.
const guessingLine = `{"timestamp":%[1]q,"flow_id":%[2]d,"in_iface":"eth1","event_type":"alert",` +
	`"src_ip":"198.51.100.77","src_port":%[3]d,"dest_ip":"203.0.113.60","dest_port":22,"proto":"TCP",` +
	`"alert":{"action":"allowed","gid":1,"signature_id":2001219,"rev":21,"signature":"ET SCAN Potential SSH Scan",` +
	`"category":"Attempted Information Leak","severity":2},` +
	`"flow":{"pkts_toserver":1,"pkts_toclient":0,"bytes_toserver":60,"bytes_toclient":0,"start":%[1]q}}` + "\n"

// detectAttack lets XB's sensor see an attack, and returns the hit that waits in XB's triage.
func (s *scenario) detectAttack(ctx context.Context) (*hotline.Hit, error) {
	const events, pause = sensor.DefaultPartyThreshold, 50 * time.Millisecond
	var lines strings.Builder
	first := time.Now().UTC().Add(-events * pause)
	for i := range events {
		fmt.Fprintf(&lines, guessingLine, first.Add(time.Duration(i)*pause).Format(eveTime),
			880143210070000+int64(i), 51877+i)
	}
	if err := appendToFeed(s.w, lines.String()); err != nil {
		return nil, err
	}
	_, err := s.watchB.Wait(ctx, "a hit of XB's sensor waits", func(e *desk.Event) bool {
		return e.Type == desk.EventWake && e.Office == "operator"
	})
	if err != nil {
		return nil, err
	}
	o, err := network.OpenSession(ctx, s.xb.Officer("O1"))
	if err != nil {
		return nil, err
	}
	defer o.Close()
	hits, _, err := o.Reader().Hits(ctx)
	if err != nil || len(hits) != 1 {
		return nil, errors.Join(err, fmt.Errorf("%d hits wait in XB's triage, not one", len(hits)))
	}
	line := terminal.NewSheet(io.Discard, codebook.Open(codebook.English)).Formatter().HitLine(&hits[0])
	s.addStep(s.xb, "XB's sensor sees an attack from XA's network: "+strings.Join(hits[0].From, ", "),
		"XB's triage shows: "+line, "addresses that XA lists as its own were used; who used them is not known")
	return &hits[0], nil
}

// reportRequestOutcomes reports what the auditor has counted of the requests to stop the attack.
func (s *scenario) reportRequestOutcomes(context.Context) error {
	if !s.canPlayStoppedAttack() {
		return nil
	}
	if s.report.Requests == nil {
		return errors.New("the auditor counts no request")
	}
	var asked, done, ended uint64
	var rows []string
	for _, c := range s.report.Requests.Counts {
		asked, done, ended = asked+c.Count, done+c.Done, ended+c.Ended
		rows = append(rows, fmt.Sprintf("%s asked %s to %s: %d done, %d confirmed", c.Asker, c.Party,
			c.Request, c.Done, c.Ended))
	}
	s.addStep(nil, fmt.Sprintf("the auditor counts requests to stop: %d made, %d done, %d confirmed",
		asked, done, ended),
		strings.Join(rows, "; "), "the counts need no content. "+s.report.Requests.Note)
	return nil
}
