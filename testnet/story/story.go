// Package story plays the other side for newcomers. Start at [Run], the demonstration of testnet
// up: a stopped attack (victim.go), three warnings (story.go, lapses.go) and the audit (report.go).
// practice.go then prepares the desks to practise at. A [Partner] is the other party for people who
// practise hotline setup.
package story

import (
	"bytes"
	"context"
	_ "embed" // the bundled feed
	"fmt"
	"io"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/sensor"
	"example.org/hotline/testnet/network"
)

//go:embed testdata/sample-eve.ndjson
var sampleFeed []byte

// Story holds the settings of the demonstration that Network.Run plays.
type Story struct {
	// Detections is the path of a Suricata EVE file for the first party's sensor; empty: the
	// bundled sample.
	Detections string
	// Begin is the time from which the steps' times are measured.
	Begin time.Time
	// Tell is called after each step.
	Tell func(Step)
}

// scenario is the state of one run of a Story. Parties after XC only test their lines.
type scenario struct {
	Story
	w              *network.Network
	xa, xb         *network.Party
	watchA, watchB *network.Watch     // events at the auditors of XA and XB
	releaser, desk *network.Watch     // events at the machines of XA-R1 and XB-L1
	unread         *hotline.Statement // the alert that no officer of XB answers in time
	report         *Report
}

// Run plays the story on a ready network: an attack that is stopped at the victim's request, a
// warning with a timely answer, one without an answer, one that no officer releases, a line test,
// and an audit of all logs. The first part needs Options.Sensor and suite 3. Run fails if any fact
// differs from the story, including the auditor's observations, or if a process ends.
func Run(ctx context.Context, w *network.Network, story Story) (report *Report, err error) {
	err = w.RunWhileNodesUp(ctx, func(ctx context.Context) (err error) {
		report, err = playStory(ctx, w, story)
		return err
	})
	return report, err
}

func playStory(ctx context.Context, w *network.Network, story Story) (*Report, error) {
	c := w.Documents.Convention()
	s := &scenario{Story: story, w: w, xa: w.Parties[0], xb: w.Parties[1],
		report: &Report{Dir: w.Dir, Convention: c.ID.String(), Terms: c.Terms.Profile}}
	for _, place := range []struct {
		watch **network.Watch
		who   *network.Officer
	}{{&s.watchA, s.xa.Officer("U1")}, {&s.watchB, s.xb.Officer("U1")}, {&s.releaser, s.xa.Officer("R1")},
		{&s.desk, s.xb.Officer("L1")}} {
		watch, err := place.who.Watch(ctx)
		if err != nil {
			return nil, err
		}
		defer watch.Close()
		*place.watch = watch
	}
	for _, chapter := range []func(context.Context) error{s.reportInitialState, s.playStoppedAttack,
		s.playAnsweredAlert,
		s.playUnansweredAlert, s.playUnreleasedAlert, s.awaitLineTest, s.acknowledgeLate, s.auditLogs,
		s.reportRequestOutcomes} {
		if err := chapter(ctx); err != nil {
			return nil, err
		}
	}
	s.report.Elapsed = time.Since(s.Begin).Milliseconds()
	return s.report, nil
}

// addStep adds a step to the report: what was done, what the logs recorded, and what that proves.
func (s *scenario) addStep(p *network.Party, action, logRecord, conclusion string) {
	line := Step{At: time.Since(s.Begin).Milliseconds(), Did: action, Fact: logRecord, Proves: conclusion}
	if p != nil {
		line.Party = p.Code
	}
	s.report.Steps = append(s.report.Steps, line)
	if s.Tell != nil {
		s.Tell(line)
	}
}

// reportInitialState adds the story's first step, which describes the network before any officer
// acts.
func (s *scenario) reportInitialState(ctx context.Context) error {
	c := s.w.Documents.Convention()
	var leaders, inForce []string
	voters := 0
	for _, p := range s.w.Parties {
		v, err := p.Officer("U1").Status(ctx)
		if err != nil {
			return err
		}
		leaders = append(leaders, fmt.Sprintf("%s leads %s, %d entries", v.Leader, v.Party, v.Size))
		inForce = append(inForce, fmt.Sprintf("%s has convention %s version %d and its directory %d",
			v.Party, v.Convention.Short(), v.ConventionVersion, v.Directory))
		voters += len(v.Voters)
	}
	s.addStep(nil, fmt.Sprintf("%d parties sign one convention: suite %d, deadlines in seconds", len(s.w.Parties),
		c.Suite), strings.Join(inForce, "; "),
		"what binds the parties is one text with one id, which every statement names")
	s.addStep(nil, fmt.Sprintf("their %d nodes run, each a process", voters),
		strings.Join(leaders, "; "),
		"every party decides by itself: no group spans two parties, and no line needs a third")
	return nil
}

// incident holds the statements of one case of the demonstration.
type incident struct {
	detection, assessment *hotline.Statement
	facts                 hotline.Facts
}

// matchesEvent reports whether an event is about this case.
func (m *incident) matchesEvent(e *desk.Event) bool {
	return e.Case != nil && *e.Case == *m.detection.InCase()
}

// submitDetection has XA's operator sign a detection, from a sensor hit or from a text.
func (s *scenario) submitDetection(ctx context.Context, precedence hotline.Precedence, hit *hotline.Hit,
	text string) (*incident, *desk.SubmitView, error) {
	m := &incident{facts: network.SampleFacts}
	letter, adopts := network.UnsignedDetection(precedence, text), ""
	if hit != nil {
		adopts = hit.Key
		letter.Detected = min(hotline.Time(hit.First), letter.Detected)
		letter.Body = &hotline.Detection{Text: text, Hit: hit}
		m.facts.Indicators = hit.Signatures
		m.facts.Networks = hitSourceNetworks(hit)
	}
	o := s.xa.Officer("O1")
	st, err := o.Sign(letter)
	if err != nil {
		return nil, nil, err
	}
	m.detection = st
	v, err := o.Submit(ctx, st, adopts)
	return m, v, err
}

// hitSourceNetworks returns each source of a hit as a network of one address.
func hitSourceNetworks(hit *hotline.Hit) []string {
	var list []string
	for _, text := range hit.From {
		if a, err := netip.ParseAddr(text); err == nil {
			list = append(list, netip.PrefixFrom(a, a.BitLen()).String())
		}
	}
	return list
}

// submitAssessment has XA's operator sign an assessment that requires an alert to XB.
func (s *scenario) submitAssessment(ctx context.Context, m *incident, note string) (*desk.SubmitView, error) {
	st, v, err := s.xa.Officer("O1").Say(ctx, network.UnsignedAssessment(m.detection, m.facts, note, s.xb.Code))
	m.assessment = st
	return v, err
}

// draftAndReleaseAlert has one officer of XA draft the alert and another release it.
func (s *scenario) draftAndReleaseAlert(ctx context.Context, m *incident,
	text string) (*hotline.Statement, *desk.SubmitView, error) {
	id, err := s.xa.Officer("O1").Draft(ctx,
		network.UnsignedAlert(m.detection, m.assessment, s.xa.Officer("R1"), m.facts, text))
	if err != nil {
		return nil, nil, err
	}
	_, err = s.releaser.Wait(ctx, "the draft waits for the releaser", network.EventMatcher(desk.EventWake, id))
	if err != nil {
		return nil, nil, err
	}
	return s.xa.Officer("R1").Release(ctx, id)
}

// formatInterval formats the time between two entries.
func formatInterval(from, at hotline.Time) string {
	return (time.Duration(at-from) * time.Millisecond).String()
}

var sampleTime = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]{8}\.\d{6}`)

// SampleFeedWithRecentTimes returns the bundled feed with its times moved, so that it ends a minute
// before now.
func SampleFeedWithRecentTimes(now time.Time) []byte {
	const layout = "2006-01-02T15:04:05.000000" // All times of the sample are in UTC.
	parse := func(text []byte) time.Time {
		// Parsing cannot fail, because the sample is embedded in the program.
		at, _ := time.Parse(layout, string(text))
		return at
	}
	times := sampleTime.FindAll(sampleFeed, -1)
	shift := now.Add(-time.Minute).Sub(parse(slices.MaxFunc(times, bytes.Compare)))
	return sampleTime.ReplaceAllFunc(sampleFeed, func(text []byte) []byte {
		return parse(text).Add(shift).UTC().AppendFormat(nil, layout)
	})
}

// maxTriage limits the hits that the story puts into triage, since a person reads them. Hits that
// left the territory come first.
const maxTriage = 256

// submitFeedHits reads the sensor's feed and submits its hits for triage. It returns the outbound
// ones, strongest evidence first.
func (s *scenario) submitFeedHits(ctx context.Context) ([]hotline.Hit, error) {
	var in io.Reader = bytes.NewReader(SampleFeedWithRecentTimes(time.Now()))
	if s.Detections != "" {
		f, err := os.Open(s.Detections)
		if err != nil {
			return nil, fmt.Errorf("sensor feed: %w", err)
		}
		defer f.Close()
		in = f
	}
	territory, err := sensor.NewPrefixes(network.TerritoryOf(s.xa))
	if err != nil {
		return nil, err
	}
	found, err := sensor.ReadSuricata(in, territory, sensor.Options{})
	if err != nil {
		return nil, err
	}
	outbound := slices.DeleteFunc(slices.Clone(found.Hits),
		func(h hotline.Hit) bool { return h.Direction != hotline.HitOutbound })
	slices.SortStableFunc(outbound, func(a, b hotline.Hit) int { return evidenceRank(&b) - evidenceRank(&a) })
	if len(outbound) == 0 {
		return nil, fmt.Errorf("nothing in the feed leaves the territory %s: name another with --territory",
			strings.Join(network.TerritoryOf(s.xa), ", "))
	}
	others := slices.DeleteFunc(slices.Clone(found.Hits),
		func(h hotline.Hit) bool { return h.Direction == hotline.HitOutbound })
	all := append(slices.Clone(outbound), others...)
	all = all[:min(len(all), maxTriage)]
	for part := range slices.Chunk(all, 32) {
		if _, err := s.xa.Officer("T1").Ask(ctx, &desk.Request{Hits: &desk.HitsRequest{Hits: part}}); err != nil {
			return nil, err
		}
	}
	v, err := s.xa.Officer("O1").Status(ctx)
	if err != nil {
		return nil, err
	}
	adopted, err := countDetections(ctx, s.xa.Officer("O1"))
	if err != nil {
		return nil, err
	}
	s.addStep(s.xa, fmt.Sprintf("another case: XA's own sensor has %d hits that leave its territory", len(outbound)),
		fmt.Sprintf("%d lines, %d alerts, %d broken; %d hits wait in triage; %d detections are in the log",
			found.Lines, found.Events, found.Broken, v.Triage, adopted),
		"a sensor alone obliges nobody: a hit counts only when a person adopts it")
	return outbound, nil
}

// evidenceRank returns a number that grows with the value of a hit as evidence.
func evidenceRank(h *hotline.Hit) (rank int) {
	if h.Evidence == hotline.HitObserved {
		rank += 4
	}
	if h.DestinationKnown {
		rank += 2
	}
	if h.Count > 1 {
		rank++
	}
	return rank
}

// explainHit explains in words what an outbound hit shows, and what it does not.
func explainHit(h *hotline.Hit) string {
	events := fmt.Sprintf("%d events", h.Count)
	if h.Count == 1 {
		events = "one event"
	}
	roles := ""
	if !h.RolesConfirmed {
		roles = "direction unconfirmed, "
	}
	text := fmt.Sprintf("%s to %s: left our territory, %s%s, %s; ", strings.Join(h.From, " "),
		strings.Join(h.To[:min(len(h.To), 3)], " "), roles, events, h.Evidence)
	switch {
	case h.Evidence == hotline.HitListed:
		return text + "weak: the address stands on lists, which say nothing of what it did"
	case !h.DestinationKnown:
		return text + "whose network it reached cannot be known from the feed: the sensor's location must be declared"
	}
	return text + "whose network it reached can be looked up, and is in no line of the feed"
}

// playAnsweredAlert plays a warning with a timely answer.
func (s *scenario) playAnsweredAlert(ctx context.Context) error {
	hits, err := s.submitFeedHits(ctx)
	if err != nil {
		return err
	}
	for i := range hits {
		s.report.Hits = append(s.report.Hits, HitLine{hits[i], explainHit(&hits[i])})
	}
	m, v, err := s.submitDetection(ctx, hotline.Priority, &hits[0], "")
	if err != nil {
		return err
	}
	s.addStep(s.xa, "XA adopts the strongest hit, and its deadlines begin",
		fmt.Sprintf("entry %d of XA: detection %s at %s of %s", v.Index, v.ID.Short(), FormatTime(v.Time),
			explainHit(&hits[0])),
		"from now on XA owes an assessment, and its own ladder runs")
	if v, err = s.submitAssessment(ctx, m, ""); err != nil {
		return err
	}
	_, judged, err := s.xa.Officer("O1").Show(ctx, v.ID)
	if err != nil {
		return err
	}
	s.addStep(s.xa, "XA assesses it: XB must be told",
		fmt.Sprintf("entry %d of XA: assessment %s, signed by %s: %s, notify %s", v.Index, v.ID.Short(),
			s.xa.Officer("O1").Signers(judged), judged.Header.Verdict,
			strings.Join(hotline.Strings(judged.Header.Notify), ", ")),
		"whom to tell is an officer's signed decision; no state is inferred from an address")
	const text = "Connections from our territory to many hosts of yours were seen. We look into their origin and tell you more."
	alert, v, err := s.draftAndReleaseAlert(ctx, m, text)
	if err != nil {
		return err
	}
	s.addStep(s.xa, "one officer writes the alert, another releases it",
		fmt.Sprintf("entry %d of XA: alert %s, signed by %s, number %d towards %s",
			v.Index, alert.ID.Short(), s.xa.Officer("O1").Signers(alert), v.Sequences[0].N, v.Sequences[0].To),
		"XA was in time, whatever XB does: that is judged on tendered")
	if err := s.awaitDelivery(ctx, alert, v.Time, text); err != nil {
		return err
	}
	return s.acknowledgeWhenPaged(ctx, alert)
}

// awaitDelivery follows a statement into XB's log and its receipt back into XA's.
func (s *scenario) awaitDelivery(ctx context.Context, st *hotline.Statement, tendered hotline.Time,
	text string) error {
	e, err := s.watchB.Wait(ctx, "XB receives the alert", network.EventMatcher(desk.EventReceived, st.ID))
	if err != nil {
		return err
	}
	if text != "" && bytes.Contains(st.Raw, []byte(text)) {
		return fmt.Errorf("the text of alert %s can be read in its signed bytes: it is not sealed", st.ID.Short())
	}
	_, err = s.watchA.Wait(ctx, "XA has the receipt", func(e *desk.Event) bool {
		return e.Type == desk.EventSettled && e.ID == st.ID && e.Peer == s.xb.Code
	})
	if err != nil {
		return err
	}
	view, _, err := s.xa.Officer("U1").Show(ctx, st.ID)
	if err != nil {
		return err
	}
	if len(view.Item.Addressees) == 0 {
		return fmt.Errorf("XA-U1 shows no addressee of %s", st.ID.Short())
	}
	if len(view.Receipts) != 1 {
		return fmt.Errorf("XA holds %d receipts of %s, not one", len(view.Receipts), st.ID.Short())
	}
	r, to := view.Receipts[0], view.Item.Addressees[0]
	s.addStep(s.xb, fmt.Sprintf("XB has it after %s, and gives a receipt", formatInterval(tendered, e.Time)),
		fmt.Sprintf("entry %d of XB, on a majority of %d: %d signed bytes with the body sealed; XA shows: %s %s",
			r.Index, r.Voters, len(st.Raw), to.Party, to.Stage),
		"XB verified XA's signatures and tender; XA can prove with XB's own signature that XB has it, and where")
	return nil
}

// acknowledgeWhenPaged waits until XB's desk rings, and has an officer of XB acknowledge the alert.
func (s *scenario) acknowledgeWhenPaged(ctx context.Context, st *hotline.Statement) error {
	page, err := s.desk.Wait(ctx, "XB's desk rings", func(e *desk.Event) bool {
		return e.Type == desk.EventPage && e.ID == st.ID && e.Office == "desk"
	})
	if err != nil {
		return err
	}
	l := s.xb.Officer("L1")
	view, got, err := l.Show(ctx, st.ID)
	if err != nil {
		return err
	}
	read, err := l.Read(view, got)
	if err != nil {
		return err
	}
	if view.Item.Ack == nil {
		return fmt.Errorf("XB shows no duty to acknowledge %s", st.ID.Short())
	}
	s.addStep(s.xb, "XB's desk rings, and a liaison reads the "+st.Header.Kind.String(),
		fmt.Sprintf("%s are woken, to acknowledge by %s; XB-L1 reads: %s", strings.Join(page.Targets, " and "),
			FormatTime(view.Item.Ack.Deadline), read),
		"XB's group opens the body for its officers, who check it against what XA signed")
	ack, v, err := l.Acknowledge(ctx, got)
	if err != nil {
		return err
	}
	e, err := s.watchA.Wait(ctx, "XA has XB's acknowledgement", network.EventMatcher(desk.EventReceived, ack.ID))
	if err != nil {
		return err
	}
	s.addStep(s.xb, "the liaison acknowledges in time",
		fmt.Sprintf("entry %d of XB, signed by %s, and entry %d of XA %s later",
			v.Index, l.Signers(ack), e.Index, formatInterval(v.Time, e.Time)),
		"a person has it, with their own key; that is no agreement and no admission")
	return nil
}

// FormatTime formats the time of day in UTC.
func FormatTime(t hotline.Time) string { return t.Std().Format("15:04:05.000") }

// countDetections returns the number of detections in the group's log.
func countDetections(ctx context.Context, o *network.Officer) (n int, err error) {
	r, err := o.Ask(ctx, &desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})
	if err != nil {
		return 0, err
	}
	if r.Inbox == nil {
		return 0, fmt.Errorf("%s: %w: no inbox", o.Name, desk.ErrAnswer)
	}
	for i := range r.Inbox.Items {
		if r.Inbox.Items[i].Kind == hotline.KindDetection {
			n++
		}
	}
	return n, nil
}
