package story

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/network"
)

// Report is the result of the demonstration. All fields except Nodes, Hits, Steps and AbuseReport
// come from the exported logs. Times are Unix milliseconds, and 0 or absent if not in the logs. Ids
// are 64 hexadecimal digits.
type Report struct {
	// Dir holds keys, documents, logs and exports of the network. A run with --once and without
	// --keep removes it.
	Dir string `json:"dir"`
	// Convention is the id of the convention that all parties signed, Terms the name of its terms.
	Convention string      `json:"convention"`
	Terms      string      `json:"terms"`
	Parties    []PartyLine `json:"parties"`
	Nodes      []NodeLine  `json:"nodes"`
	// Hits holds the sensor hits that left the first party's territory, the strongest evidence
	// first.
	Hits []HitLine `json:"hits"`
	// Steps holds the steps of the demonstration, as they were printed.
	Steps []Step `json:"steps"`
	// AbuseReport is the file of the XARF report that the party which stopped the attack wrote.
	AbuseReport string `json:"abuse_report,omitempty"`
	// Statements has one line for each statement and addressee, and one for each that stays in its
	// own ledger, in order of tendering.
	Statements []StatementLine `json:"statements"`
	// Rungs lists the escalation steps that were reached, with whom they paged, in order of due
	// time.
	Rungs []RungLine `json:"rungs"`
	// Observations holds the auditor's observations about all logs together.
	Observations []ObservationLine `json:"observations"`
	// Requests holds the auditor's counts of requests, outcomes and confirmations.
	Requests *tally.Requests `json:"requests,omitempty"`
	// NotJudged lists what the auditor could not check from the exports.
	NotJudged []string `json:"not_judged"`
	// Exit is the exit code that hotline-audit gives for these exports: 0 nothing to observe, 1
	// lapses only, 3 a rule or proof broken.
	Exit int `json:"audit_exit"`
	// Elapsed is the length of the story in milliseconds.
	Elapsed int64 `json:"elapsed"`
}

// PartyLine is the report's row for one party: its officers and its exported log.
type PartyLine struct {
	Party    hotline.Party `json:"party"`
	Officers []string      `json:"officers"` // Officers holds the officers' role names.
	Size     uint64        `json:"size"`     // Size is the number of entries in the log.
	Root     string        `json:"root"`     // Root is the root hash of the log's Merkle tree.
	Export   string        `json:"export"`   // Export is the directory of the exported log.
}

// NodeLine tells where a node runs: its address, process and log file.
type NodeLine struct {
	Node    string        `json:"node"`
	Party   hotline.Party `json:"party"`
	Address string        `json:"address"` // Address is the node's UDP address, as IP:port.
	PID     int           `json:"pid"`
	Log     string        `json:"log"` // Log is the path of the node's log file.
}

// HitLine is the report's row for one sensor hit, with a sentence that explains what the hit shows.
type HitLine struct {
	hotline.Hit
	Conclusion string `json:"conclusion"`
}

// Step is one line of the story.
type Step struct {
	At     int64         `json:"at"` // At is the time since the story began, in milliseconds.
	Party  hotline.Party `json:"party,omitempty"`
	Did    string        `json:"did"`
	Fact   string        `json:"fact"`   // Fact says what the step durably recorded.
	Proves string        `json:"proves"` // Proves says what the recorded fact proves.
}

// StatementLine is the progress of one statement towards one addressee.
type StatementLine struct {
	ID   string        `json:"id"`
	Kind string        `json:"kind"`
	From hotline.Party `json:"from"`
	// To is the addressee. It is absent if the statement stays in its author's ledger.
	To hotline.Party `json:"to,omitempty"`
	// Tendered is when the sender logged the statement.
	Tendered hotline.Time `json:"tendered"`
	// Received is when the addressee logged the statement.
	Received hotline.Time `json:"received,omitempty"`
	// Acknowledged is when the addressee logged its officer's acknowledgement.
	Acknowledged hotline.Time `json:"acknowledged,omitempty"`
	Entry        uint64       `json:"entry"` // Entry is the statement's index in the sender's log.
	Precedence   string       `json:"precedence"`
	Case         string       `json:"case,omitempty"`
}

// RungLine is one escalation step that a duty reached.
type RungLine struct {
	Party  hotline.Party `json:"party"` // owner of the ladder
	Duty   string        `json:"duty"`
	Office string        `json:"office"`
	// Permille is the rung's position in thousandths of the duty's time limit; 1000 is the
	// deadline.
	Permille uint64   `json:"permille"`
	Overdue  bool     `json:"overdue,omitempty"` // this rung is the deadline of the duty
	Targets  []string `json:"targets"`           // Targets names the officers who were paged.
	// Statement identifies the statement that opened the duty.
	Statement string       `json:"statement"`
	Due       hotline.Time `json:"due"`
	// Entry is the index, in the log of Party, of the Due entry which records that the rung was
	// reached.
	Entry uint64 `json:"entry"`
}

// ObservationLine is a broken rule or a lapse that the auditor found.
type ObservationLine struct {
	// Class is "protocol" for a broken rule and "terms" for a missed deadline.
	Class audit.Class   `json:"class"`
	Code  audit.Code    `json:"code"`
	Party hotline.Party `json:"party"` // owner of the log
	// Other is set if either Party or Other is at fault, and the logs do not show which.
	Other hotline.Party `json:"other,omitempty"`
	Entry uint64        `json:"entry"`
	Text  string        `json:"text"`
}

// exportAndReport exports and audits all logs, and fills the report.
func exportAndReport(ctx context.Context, w *network.Network, r *Report) error {
	logs := invariants.Logs{}
	var dirs []string
	for _, p := range w.Parties {
		dir := filepath.Join(w.Dir, "exports", string(p.Code))
		entries, err := p.Export(ctx, dir)
		if err != nil {
			return err
		}
		if logs[p.Code], err = invariants.ReadLog(entries); err != nil {
			return fmt.Errorf("log of %s: %w", p.Code, err)
		}
		dirs = append(dirs, dir)
	}
	found, err := audit.Replay(ctx, dirs, audit.Options{Convention: w.Documents.Convention().ID, TempDir: w.Dir})
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer found.Close()
	counts, err := tally.NewStatistics(found)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	r.Requests = counts.Requests
	r.Exit, r.NotJudged, r.Observations = found.ExitCode(), found.NotJudged, []ObservationLine{}
	for _, o := range found.Observations {
		r.Observations = append(r.Observations, ObservationLine{o.Class, o.Code, o.Party, o.Other, o.Entry, o.Text})
	}
	for _, p := range w.Parties {
		line := PartyLine{Party: p.Code}
		for _, o := range p.Officers {
			line.Officers = append(line.Officers, o.Name)
		}
		for _, l := range found.Logs {
			if l.Party == p.Code {
				line.Size, line.Root, line.Export = l.Size, l.Root, l.Dir
			}
		}
		r.Parties = append(r.Parties, line)
		for _, n := range p.Nodes {
			r.Nodes = append(r.Nodes, NodeLine{n.Name, p.Code, n.Addr, n.PID(), n.Log})
		}
	}
	r.addStatementsAndRungs(logs)
	return nil
}

// addStatementsAndRungs fills the report's Statements and Rungs from the entries of all logs.
func (r *Report) addStatementsAndRungs(logs invariants.Logs) {
	r.Statements, r.Rungs = []StatementLine{}, []RungLine{}
	received, acknowledged := map[addresseeCopy]hotline.Time{}, map[addresseeCopy]hotline.Time{}
	var sent []*invariants.Logged
	_ = invariants.ForEachEntry(logs, func(party hotline.Party, e *invariants.Logged) error {
		// The callback never fails, so there is no error to handle.
		switch c := e.Content.(type) {
		case *hotline.Sent:
			if h := &e.Statement.Header; h.Kind == hotline.KindAcknowledgement {
				acknowledged[addresseeCopy{*h.Re, party}] = e.Entry.Time
			}
			sent = append(sent, e)
		case *hotline.Received:
			if c.Code == "" {
				received[addresseeCopy{e.Statement.ID, party}] = e.Entry.Time
			}
		case *hotline.Due:
			if len(c.Targets) > 0 {
				r.Rungs = append(r.Rungs,
					RungLine{Party: party, Duty: c.Duty.String(), Office: c.Office, Permille: c.Permille,
						Overdue: c.Overdue, Targets: c.Targets, Statement: c.Subject.String(),
						Due: c.Due, Entry: e.Index})
			}
		}
		return nil
	})
	for _, e := range sent {
		r.Statements = append(r.Statements, reportLinesForStatement(e, received, acknowledged)...)
	}
	slices.SortFunc(r.Statements, func(a, b StatementLine) int {
		return cmp.Or(cmp.Compare(a.Tendered, b.Tendered), cmp.Compare(a.From, b.From), cmp.Compare(a.Entry, b.Entry))
	})
	slices.SortFunc(r.Rungs, func(a, b RungLine) int {
		return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.Party, b.Party), cmp.Compare(a.Entry, b.Entry))
	})
}

// reportLinesForStatement returns one line for each addressee of a local statement, and one for a
// statement without addressees.
func reportLinesForStatement(e *invariants.Logged, received,
	acknowledged map[addresseeCopy]hotline.Time) (list []StatementLine) {
	st, h := e.Statement, &e.Statement.Header
	line := StatementLine{ID: st.ID.String(), Kind: h.Kind.String(), From: h.From, Tendered: e.Entry.Time,
		Entry: e.Index, Precedence: h.Precedence.String()}
	if in := st.InCase(); in != nil {
		line.Case = in.String()
	}
	if len(h.To) == 0 {
		return []StatementLine{line}
	}
	for _, to := range h.To {
		at := addresseeCopy{st.ID, to}
		line.To, line.Received, line.Acknowledged = to, received[at], acknowledged[at]
		list = append(list, line)
	}
	return list
}

// addresseeCopy identifies a statement at one addressee.
type addresseeCopy struct {
	id hotline.ID
	at hotline.Party
}
