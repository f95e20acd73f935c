package write

import (
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
)

// Promise: a later round proposes the urgency and the target of the first, however the log names
// that target.
func TestLaterRoundContinuesTheFirst(t *testing.T) {
	const public = "203.0.113.60"
	first := board.AttackRow{Header: &hotline.Header{From: "XB", Status: hotline.Actual, Precedence: hotline.Flash}, Body: new(hotline.Inquiry)}
	rows := hotline.Traffic{Rows: []hotline.TrafficRow{{First: 1, Source: "198.51.100.7", Target: public}}}
	if err := (&hotline.Convention{Suite: hotline.Suite3}).SetTraffic(first.Body, rows, nil); err != nil {
		t.Fatal(err)
	}
	for logged, wantServer := range map[string]string{public: "", "10.0.0.4": public} {
		counts := &reading.Flood{Targets: []reading.FloodTarget{{Addr: netip.MustParseAddr(logged)}}}
		x := &floodLog{answers: form.Answers{}, counts: &flood.Log{Flood: counts}, earlier: []string{public}}
		x.proposeTargetsLocked()
		x.proposeUrgencyLocked("XB", []board.AttackRow{first})
		choice, err := x.choiceLocked()
		if err != nil {
			t.Fatal(err)
		}
		got := choice.Targets
		if !slices.Equal(got.Chosen, []string{logged}) || got.Server != wantServer || choice.Answers.Text(schema.Precedence) != "FLASH" {
			t.Errorf("%s: proposes %v", logged, choice)
		}
	}
}

// Promise: a later round of a flood keeps a label that is stricter than the default, and never
// proposes a wider one. A missing label does not fall back to the default.
func TestLaterRoundKeepsAStrictLabel(t *testing.T) {
	for label, want := range map[hotline.TLP]string{
		0: hotline.TLP(0).String(), hotline.TLPRed: "RED", hotline.TLPAmberStrict: "AMBER+STRICT",
		hotline.TLPAmber: "", hotline.TLPGreen: "", hotline.TLPClear: "",
	} {
		x := &floodLog{answers: form.Answers{}, counts: &flood.Log{Flood: new(reading.Flood)}}
		x.proposeAnswersOf(&board.AttackRow{Header: &hotline.Header{TLP: label}, Flood: new(board.Flood)})
		if got := x.answers.Text(schema.TLP); got != want {
			t.Errorf("%s: proposes %q, want %q", label, got, want)
		}
	}
}
