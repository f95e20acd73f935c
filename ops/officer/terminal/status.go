package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// foldedDutiesLine returns the summary line for a row that aggregates several duties. It is
// printed below the row's first duty.
func (p *Sheet) foldedDutiesLine(row *desk.DutyRow) string {
	line := "    " + p.Formatter().FormatFoldedDutyCount(row)
	if row.Duty.Class == hotline.DutyAcknowledge {
		line += "  (" + p.command("hotline ack --from "+prose.OneLine(string(row.Duty.Peer))) + ")"
	}
	return line
}

// WriteStatus prints the state of the group, its lines and its duties.
func (p *Sheet) WriteStatus(v *desk.StatusView) {
	if p.writeNode(v); v.Generation == 0 {
		p.writeSuiteNumber(v)
		p.writePeersAndDuties(v)
		return
	}
	for _, program := range v.Programs {
		p.Line(p.Say("build", "build", prose.OneLine(program.String())))
	}
	if v.Build != nil && len(v.Programs) == 0 {
		p.Line(p.Say("build", "build", v.Build.String()))
	}
	p.Line(p.Say("log", "generation", decimal(v.Generation), "size", decimal(v.Size), "time",
		p.Clock(v.Time), "root", v.Root.Short()))
	p.Line(p.Say("documents", "convention", v.Convention.Short(), "version", decimal(v.ConventionVersion),
		"directory", decimal(v.Directory),
		"ladder", decimal(v.Ladder)))
	p.writeSuiteNumber(v)
	p.WriteWitnesses(v.Cosigned, v.Size, v.Parties, v.Clock)
	p.Line(p.Say("waiting", "hits", decimal(v.Triage), "drafts", decimal(v.Drafts)))
	p.writePeersAndDuties(v)
}

// writeNode prints which node has answered.
func (p *Sheet) writeNode(v *desk.StatusView) {
	// Generation 0 means a party without a log (SPEC §5.5). A node that has not read its log yet
	// reports 0 too, but knows no directory.
	if v.Generation == 0 && v.Directory != 0 {
		p.Line(p.Say("no-log", "party", string(v.Party), "size", decimal(v.Size)))
		return
	}
	leader := p.Isolate(v.Leader)
	if v.Leader == "" {
		leader = p.Say("nobody")
	}
	line := p.Say("node", "party", string(v.Party), "node", v.Node, "member", p.Word(codebook.Members, v.Role),
		"leader", leader,
		"voters", cmp.Or(strings.Join(v.Voters, " "), "?"))
	if len(v.Learners) > 0 {
		line += ", " + p.Say("learning", "learners", strings.Join(v.Learners, " "))
	}
	p.Line(line)
	if v.Observer {
		p.Line(p.Say("observes", "party", string(v.Party)))
	}
}

func (p *Sheet) writeSuiteNumber(v *desk.StatusView) {
	if v.Suite != 0 {
		p.Line(p.Say("suite", "suite", decimal(v.Suite)))
	}
}

// writePeersAndDuties prints the lines to other parties and the duties.
func (p *Sheet) writePeersAndDuties(v *desk.StatusView) {
	for i := range v.Peers {
		l := &v.Peers[i]
		if l.Link == desk.LinkNone {
			count, since := words.CountUnacknowledgedBy(v, l.Party)
			line := p.Say("line-none", "party", Pad(string(l.Party), 8), "count", decimal(max(count, l.Outbox)))
			if since != 0 {
				line += "; " + p.Say("line-oldest") + " " + p.Clock(since)
			}
			p.Line(line)
			continue
		}
		party, link := Pad(string(l.Party), 8), p.Column("link", p.Word(codebook.Links, string(l.Link)))
		if l.Observer {
			p.Line(p.Say("line-observer", "party", party, "link", link))
			continue
		}
		p.Line(p.Say("line", "party", party, "link", link,
			"outbox", decimal(l.Outbox), "tested", prose.Clock(l.Tested), "missed", decimal(l.Missed)))
	}
	p.writePosts(v)
	p.writeAttention(v)
	p.writeAlarms(v)
}

func (p *Sheet) writePosts(v *desk.StatusView) {
	for _, post := range v.Posts {
		p.Line(p.Say("post", "role", p.Word(codebook.Roles, string(post.Role)), "officer", post.Officer,
			"time", p.Clock(post.Since)))
	}
	if len(v.Posts) > 0 {
		p.Line(p.Say("post-handovers", "list", codebook.Command(p.Book, "hotline inbox --kind handover"), "command", "hotline show ID"))
	}
}

func (p *Sheet) writeAlarms(v *desk.StatusView) {
	for _, text := range v.Alarms {
		p.Line(p.Say("alarm", "text", prose.OneLine(text)))
	}
}

// WriteLines prints a row for each line, its alarms, and a row for the path to each node.
func (p *Sheet) WriteLines(v *words.Lines) {
	rows := [][]string{p.tableHeadings("column-party", "column-state", "column-sent", "column-answered",
		"column-ms", "column-heard", "column-missed", "column-there", "column-here", "column-confirmed")}
	for i := range v.Lines {
		l := &v.Lines[i]
		trip := ""
		if l.Tested != 0 {
			trip = decimal(l.RoundTrip)
		}
		rows = append(rows, []string{string(l.Party), p.Word(codebook.Links, string(l.Link)),
			prose.Clock(l.Asked), prose.Clock(l.Tested), trip, prose.Clock(l.Heard),
			decimal(l.Missed), describeLastTestAcknowledgement(l.There),
			describeLastTestAcknowledgement(l.Here), prose.Clock(l.Confirmed)})
	}
	p.writeTable(rows)
	for i := range v.Lines {
		for _, d := range v.Lines[i].Rings {
			p.Line(p.Say("line-rings", "party", string(v.Lines[i].Party), "duty", p.Duty(d)))
		}
	}
	p.Line()
	p.Line(p.Say("line-paths", "node", v.Node))
	rows = [][]string{p.tableHeadings("column-node", "column-state", "column-since", "column-ms",
		"column-clock", "column-tests", "column-failed", "column-newest")}
	for i := range v.Lines {
		for _, x := range v.Lines[i].Nodes {
			rows = append(rows, p.nodeLinkRow(&x))
		}
	}
	p.writeTable(rows)
	p.writePaths(v.Paths)
}

// tableHeadings returns the codebook's text for each name.
func (p *Sheet) tableHeadings(names ...string) (row []string) {
	for _, name := range names {
		row = append(row, p.Say(name))
	}
	return row
}

// writePaths prints which of UDP, TCP and the proxy lead to each node, and why the others fail.
func (p *Sheet) writePaths(nodes []desk.PathsView) {
	for _, n := range nodes {
		p.Line()
		p.Line(p.Say("paths-to", "node", prose.OneLine(n.Node), "address", prose.OneLine(n.Addr)))
		overUDP := slices.ContainsFunc(n.Paths, func(x desk.PathView) bool { return x.Path == "udp" && x.State == desk.PathInUse })
		for _, x := range n.Paths {
			if overUDP && x.State == desk.PathFails && slices.Contains(withoutTCP, x.Cause) {
				p.Line("  " + p.Say("path-not-offered", "path", p.transportLabel(x.Path), "time", p.Clock(x.Tested)))
				continue
			}
			p.Line("  " + p.describePathState(x))
		}
		fails := func(x desk.PathView) bool { return x.State == desk.PathFails }
		working := slices.DeleteFunc(slices.Clone(n.Paths), fails)
		if len(n.Paths) > 1 && len(working) == 1 && working[0].State == desk.PathInUse {
			p.Line("  " + p.Say("path-no-fallback", "path", p.transportLabel(working[0].Path)))
		}
		if n.Accepted != "" {
			p.Line("  " + p.Say("path-accepted", "path", p.transportLabel(n.Accepted)))
		}
	}
}

func (p *Sheet) transportLabel(transport string) string {
	if transport == "proxy" {
		return p.Say("path-proxy")
	}
	return strings.ToUpper(prose.OneLine(transport))
}

func (p *Sheet) describePathState(x desk.PathView) string {
	name, at := p.transportLabel(x.Path), p.Clock(x.Tested)
	detail := ""
	if x.Detail != "" {
		detail = " (" + p.bidiIsolatedLine(x.Detail) + ")"
	}
	switch x.State {
	case desk.PathInUse:
		return p.Say("path-in-use", "path", name) + detail
	case desk.PathWorks:
		return p.Say("path-works", "path", name, "time", at)
	case desk.PathFails:
		cause := prose.OneLine(x.Cause) // a newer node may know more causes
		if slices.Contains(pathCauses, x.Cause) {
			cause = p.Say("path-cause-" + x.Cause)
		}
		return p.Say("path-fails", "path", name, "time", at) + " " + cause + detail
	}
	return p.Say("path-untested", "path", name)
}

// withoutTCP are the causes that a node gives which does not listen on TCP, as it need not (SPEC
// §9.1).
var withoutTCP = []string{"refused", "no-answer", "proxy-failed"}

// pathCauses are the causes of a path's failure that the codebook explains (SPEC §12).
var pathCauses = []string{"no-answer", "refused", "no-route", "cut", "not-node", "wrong-key",
	"proxy-unreachable", "not-proxy", "proxy-login", "proxy-no-basic", "proxy-cut", "proxy-denied",
	"proxy-failed", "other"}

func (p *Sheet) nodeLinkRow(x *desk.NodeView) []string {
	trip, ahead := "", ""
	if x.RTT != 0 {
		trip = fmt.Sprintf("%.1f", float64(x.RTT)/1000)
	}
	if x.Greeted != 0 {
		ahead = fmt.Sprintf("%+d", x.Ahead)
	}
	return []string{x.Node, p.Word(codebook.Links, string(x.Link)), prose.Clock(x.Since), trip, ahead,
		decimal(x.Taken),
		decimal(x.Failed), prose.Clock(x.TakenAt)}
}

// WriteWitnesses prints how much of a log of total entries is cosigned, and by which parties, as of
// now.
func (p *Sheet) WriteWitnesses(v *desk.CosignedView, total, parties uint64, now hotline.Time) {
	if v == nil || len(v.By) == 0 {
		p.Line(p.Say("no-witness"))
	} else {
		p.Line(p.Say("cosigned", "size", decimal(v.Size), "total", decimal(total)))
		for _, w := range v.By {
			line := p.Say("witness", "party", string(w.Party), "time", p.Clock(w.At), "span",
				words.FormatDuration(time.Duration(max(now-w.At, 0))*time.Millisecond))
			if w.Observer {
				line += ", " + p.Say("independent")
			}
			p.Line(line)
		}
	}
	if parties == 2 {
		p.Line(p.Say("two-parties"))
	}
}

// describeLastTestAcknowledgement returns which officer last acknowledged a TEST statement and
// when, or "-".
func describeLastTestAcknowledgement(m desk.ManView) string {
	if m.At == 0 {
		return "-"
	}
	return m.By + " " + prose.Clock(m.At)
}
