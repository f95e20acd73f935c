package reading

import (
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// This file keeps a server that we called from being accused. See [assign.LineKind].
//
// Nobody reads the log of a flood, so each of its kinds is in doubt (flood_kinds.go). A person has
// chosen the lines of a pasted text and sees their rows, so there a kind is in doubt only if its
// lines look like calls, if the text mixes kinds that bring different sources, or if it would
// accuse another state without a word about a client.

// kindOf returns the kind of a row's line if the row could accuse somebody by it, or else zero.
func (j *judge) kindOf(row *Row, r *assign.Record) assign.LineKind {
	kind := r.Kind
	if kind.Name == "" {
		return kind
	}
	source, _ := netip.ParseAddr(row.Source)
	if !ipaddr.IsPublic(source) || j.side(source) < 0 {
		return assign.LineKind{}
	}
	hasLowPort := row.SourcePort != 0 && row.SourcePort < values.FirstUserPort
	if kind.Name == r.SeenKind {
		return assign.LineKind{}
	}
	if hasLowPort {
		kind.Name += ",low-port"
		kind.SeemsCalled = kind.SeemsCalled || j.Inbound // Reports name our own open servers by their ports.
	}
	return kind
}

// settleKinds leaves out the rows of the kinds that a person has rejected, and opens a question for
// those in doubt.
func (j *judge) settleKinds(rows []Row) []Row {
	rows = slices.DeleteFunc(rows, func(row Row) bool {
		counts, decided := j.doc.Corrections.Counts(row.kind.Name)
		if decided && !counts {
			j.Remarks.Skip(row.Line)
		}
		return decided && !counts
	})

	sources := map[string]map[string]bool{"": {}} // by kind; "" has the certain ones
	all := map[string]bool{}
	for _, row := range rows {
		name := j.openKind(&row)
		if sources[name] == nil {
			sources[name] = map[string]bool{}
		}
		if row.Source != "" && (name == "" || !row.kind.SeemsCalled) {
			sources[name][row.Source], all[row.Source] = true, true
		}
	}
	isMixed := true
	for _, named := range sources {
		isMixed = isMixed && len(named) < len(all)
	}

	for i := range rows {
		row := &rows[i]
		addsSource := j.openKind(row) != "" && !sources[""][row.Source]
		isInDoubt := isMixed || row.kind.SeemsCalled || j.Inbound && !row.kind.SeemsClient
		if addsSource && isInDoubt && (row.Open == nil || row.Open.Cause != values.InMail) {
			row.Open = &values.Problem{Line: row.Line, Text: excerpt(j.doc.Lines[row.Line-1], row.Source), Cause: values.MayBeCalled}
		}
	}
	return rows
}

// openKind returns the name of a pasted row's kind, or "" if a person stands behind the row.
func (j *judge) openKind(row *Row) string {
	_, isDecided := j.doc.Corrections.Counts(row.kind.Name)
	_, isConfirmed := j.doc.Corrections.Directions[row.Direction(false)]
	if isDecided || isConfirmed || row.kind.IsTyped && !row.kind.SeemsCalled {
		return ""
	}
	return row.kind.Name
}

// excerpt shortens a line so that a person can judge its address. It drops the time at the start,
// and then what lies between the first words and those before the address.
func excerpt(line, address string) string {
	const start, before = 40, 35 // bytes
	if stamps, _, _ := values.FindStamps(line); len(stamps) > 0 && stamps[0].From == 0 {
		line = line[stamps[0].To:]
	}
	if at := strings.Index(line, address); at > start+before && len(line) > values.MaxQuoted {
		line = strings.ToValidUTF8(line[:start]+" … "+line[at-before:], "")
	}
	return values.Shorten(line)
}

// KeepKind returns the correction that keeps the rows of all lines like the row's own.
func (r *Row) KeepKind() string { return correction.CountKind(r.kind.Name) }

// DropKind returns the correction that leaves them out.
func (r *Row) DropKind() string { return correction.LeaveOutKind(r.kind.Name) }
