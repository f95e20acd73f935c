package web

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// NewTrafficTable lays out all observations of a body. It folds the sample of a flood.
func (r *Request) NewTrafficTable(b *codebook.Book, body hotline.Body) words.TrafficTable {
	t := words.TrafficTableOf(body, len(history.TrafficOf(body).Rows), r.Now())
	t.Summary = history.FloodSummary(b, body)
	return t
}

// StrikeWrong marks the rows with an end that a correction has taken back.
func StrikeWrong(t words.TrafficTable, wrong []string) words.TrafficTable {
	isWrong := func(end string) bool { return slices.Contains(wrong, ipaddr.WithoutPort(end)) }
	for n, row := range t.Rows {
		t.Rows[n].WrongSource = isWrong(row.Source)
		t.Rows[n].Wrong = isWrong(row.Source) || isWrong(row.Target)
	}
	return t
}

// hasIPv6 reports whether a table has an IPv6 address, which is too long for a column.
func hasIPv6(t words.TrafficTable) bool {
	return slices.ContainsFunc(t.Rows, func(row words.TrafficCells) bool {
		return strings.Count(row.Source, ":") > 1 || strings.Count(row.Target, ":") > 1
	})
}
