package sensor

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

// expiryGrace is how long an expired indicator still gives a hit. MISP's converter ends the
// validity at the last sighting, so a report of yesterday's attack arrives expired.
const expiryGrace = 30 * 24 * time.Hour

// Omission is an address or a network that a report of another team names and that gave no hit.
type Omission struct {
	Address string `json:"address"`
	// Own is true if any part of Address is in the party's territory.
	Own    bool   `json:"own"`
	Reason string `json:"reason"`
	// Report is the TLP label and the title of the report that names Address.
	Report string `json:"report"`
}

// readIndicatorReports reads reports of other teams. An address that a report names without traffic
// is weak evidence, as an address list is.
func (r *Report) readIndicatorReports(in io.Reader, g *aggregator, now time.Time) error {
	buffered := bufio.NewReader(&stickyReader{in: in})
	head, _ := buffered.Peek(8) // The next read returns the error again.
	if err := rejectUnsupportedArchive(head); err != nil {
		return err
	}
	content, err := indicators.Read(g.source, buffered)
	if err != nil {
		return err
	}
	r.Lines = len(content.Findings) + len(content.Omitted) + content.Other + len(content.Problems)
	r.Skipped = content.Other
	for _, text := range content.Problems {
		r.addBrokenLine(0, text)
	}
	if content.Incomplete {
		r.addProblem(0, "the file is one page of an answer: fetch the next page from the server too")
	}
	var titles lastTitle
	r.Omitted = slices.Grow(r.Omitted, len(content.Omitted))
	for _, o := range content.Omitted {
		r.addSkippedNetwork(g, o.Network, o.Reason, titles.of(o.Label, o.Title))
	}
	for i := range content.Findings {
		f := &content.Findings[i]
		host, title := netip.PrefixFrom(f.From, f.From.BitLen()), titles.of(f.Label, f.Title)
		switch {
		case !f.Until.IsZero() && now.Sub(f.Until) > expiryGrace:
			r.addSkippedNetwork(g, host, "expired on "+f.Until.Format(time.DateOnly), title)
		case !g.opt.passesRuleFilter(title, ""):
			r.addSkippedNetwork(g, host, "its title is not among the signatures that count", title)
		default:
			r.Events++
			g.addObservation(findingToObservation(f, g.opt, now))
		}
	}
	slices.SortStableFunc(r.Omitted, func(a, b Omission) int { return cmp.Compare(a.ownFirstRank(), b.ownFirstRank()) })
	return nil
}

// ownFirstRank returns a sort key that puts our own networks first, then our own addresses.
func (o *Omission) ownFirstRank() int {
	switch {
	case !o.Own:
		return 2
	case strings.Contains(o.Address, "/"):
		return 0
	}
	return 1
}

func (r *Report) addSkippedNetwork(g *aggregator, network netip.Prefix, reason, title string) {
	o := Omission{Address: network.String(), Reason: reason, Report: title}
	o.Own = g.territory.overlaps(network)
	if network.IsSingleIP() {
		o.Address = network.Addr().String()
	}
	r.Skipped++
	r.Omitted = append(r.Omitted, o)
}

// reportTitle puts the TLP label before the title, where truncation cannot remove it.
func reportTitle(tlpLabel, title string) string {
	title = cmp.Or(collapseWhitespace(title), noTitle)
	return sanitizeForDisplay(strings.TrimSpace(tlpLabel+" "+title), hotline.MaxHitText)
}

// lastTitle gives the many addresses of one report one copy of its reportTitle.
type lastTitle struct{ label, title, shown string }

func (l *lastTitle) of(label, title string) string {
	if l.shown == "" || l.label != label || l.title != title {
		*l = lastTitle{label, title, reportTitle(label, title)}
	}
	return l.shown
}

// collapseWhitespace returns the beginning of a text with single spaces in place of all white
// space.
func collapseWhitespace(text string) string {
	return strings.Join(strings.Fields(text[:min(len(text), 4*hotline.MaxHitText)]), " ")
}

// findingToObservation converts an attacker's address from a MISP or STIX report to the form that
// sensor records have.
func findingToObservation(imported *indicators.Finding, opt *Options, now time.Time) *observation {
	o := &observation{
		at: imported.At.UTC(), from: imported.From, to: imported.To, port: imported.Port, named: true,
		nature: hotline.HitAttack, protocol: imported.Protocol, family: reportTitle(imported.Label, imported.Title),
		sensor: cmp.Or(opt.Sensor, sanitizeForDisplay(collapseWhitespace(imported.Author), hotline.MaxHitName)),
		listed: !imported.Traffic,
		label:  imported.Label, sourcePort: imported.FromPort, attempts: imported.Count,
	}
	if imported.Duration > 0 {
		o.until = o.at.Add(imported.Duration)
	}
	details := ""
	if !imported.Until.IsZero() && imported.Until.Before(now) {
		details = "(expired on " + imported.Until.Format(time.DateOnly) + ") "
	}
	if imported.FromPort != 0 && !imported.To.IsValid() { // the port of a hit is that of its target
		details += fmt.Sprintf("(port %d) ", imported.FromPort)
	}
	o.signature = reportTitle(imported.Label, details+imported.Title)
	switch {
	case imported.At.UnixMilli() <= 0 || imported.At.Year() > 9999:
		// The key of a hit depends on its time: reading the file again today must not ring again.
		o.at = now.UTC().Truncate(24 * time.Hour)
		o.notes |= noteUndated
	case !imported.Seen:
		o.notes |= noteReported
	}
	if imported.Answer {
		o.named = false
		o.notes |= noteAnswer
	}
	if imported.UnknownMarking {
		o.notes |= noteMarking
	}
	return o
}
