package compose_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// Promise: the rows that fit cover as many sources and targets as they can, and their statement
// shows the number of distinct sources, or says "at least" and no more. A hash or a name is none.
func TestSampleShowsItsSources(t *testing.T) {
	for seed := range uint64(100) {
		dice := rand.New(rand.NewPCG(seed, 0))
		hosts, servers, isRound := 1+dice.IntN(1<<dice.IntN(9)), 1+dice.IntN(1<<dice.IntN(8)), seed%2 == 0
		var rows []hotline.TrafficRow
		sources, targets, pairs := map[string]bool{}, map[string]bool{}, map[string]bool{}
		for n := range 1 + dice.IntN(1000) {
			row := hotline.TrafficRow{First: hotline.Time(1 + n), Source: fmt.Sprint("198.51.100.", dice.IntN(hosts)),
				Target: fmt.Sprint("203.0.113.", dice.IntN(servers))}
			if pair := row.Source + " " + row.Target; !isRound || !pairs[pair] { // a list has each pair once
				rows = append(rows, row)
				sources[row.Source], targets[row.Target], pairs[pair] = true, true, true
			}
		}

		sample := compose.SampleRows(rows, hotline.MaxTrafficRows)
		body := &hotline.Inquiry{Traffic: &sample, Indicators: []string{"bad.example", "d41d8cd98f00b204e9800998ecf8427e"}}
		if isRound {
			body.Questions = []string{prose.English("write.flood-forged")}
		}
		got, want := history.SourcesIn(body), uint64(len(sources))
		mustBeExact := sample.Omitted == 0 || isRound && len(targets) == 1
		if got.Count > want || !got.AtLeast && got.Count != want || got.AtLeast && mustBeExact {
			t.Errorf("seed %d: counts %d of %d sources; at least: %t", seed, got.Count, want, got.AtLeast)
		}

		shown := map[string]bool{}
		for _, row := range sample.Rows {
			shown[row.Target] = true
		}
		leastSources := min(len(sources), hotline.MaxTrafficRows-len(targets)+1)
		if len(shown) != min(len(targets), hotline.MaxTrafficRows) || len(got.Named) < leastSources {
			t.Errorf("seed %d: names %d of %d sources, and %d of %d targets", seed, len(got.Named), want, len(shown), len(targets))
		}
	}
}
