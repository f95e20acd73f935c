package report

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/ops/officer/words"
)

// withoutReceipt lists the stages in which nothing shows that a statement has arrived.
var withoutReceipt = []desk.Stage{desk.StageTendered, desk.StageHanded, desk.StageUndelivered}

// MarkDeliveries adds to a timeline what only our group knows: which of our statements were
// rejected, and which of our warnings have no receipt.
func MarkDeliveries(t *timeline.Timeline, entries []*words.Entry) {
	for _, e := range entries {
		if !e.Ours || e.Record == nil {
			continue
		}
		for _, d := range e.Deliveries() {
			for _, party := range d.Parties {
				if d.Stage == desk.StageRejected {
					t.Mark(e.ID, party, timeline.Rejected)
				} else if casefile.IsAlert(e.Header.Kind) && slices.Contains(withoutReceipt, d.Stage) {
					t.Mark(e.ID, party, timeline.NoReceipt)
				}
			}
		}
	}
}

// unreached returns the addressees that have accepted none of our warnings, and those of them that
// have rejected none either.
func unreached(entries []*words.Entry) (all, silent []hotline.Party) {
	var reached, rejecting []hotline.Party
	for _, e := range entries {
		if !e.Ours || e.Record == nil || !casefile.IsAlert(e.Header.Kind) {
			continue
		}
		for _, d := range e.Deliveries() {
			switch {
			case d.Stage == desk.StageRejected:
				rejecting = append(rejecting, d.Parties...)
			case !slices.Contains(withoutReceipt, d.Stage):
				reached = append(reached, d.Parties...)
			}
			all = append(all, d.Parties...)
		}
	}
	slices.Sort(all)
	all = slices.DeleteFunc(slices.Compact(all), func(p hotline.Party) bool { return slices.Contains(reached, p) })
	return all, slices.DeleteFunc(slices.Clone(all), func(p hotline.Party) bool { return slices.Contains(rejecting, p) })
}
