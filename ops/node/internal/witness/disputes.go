package witness

import (
	"fmt"

	"example.org/hotline/hotline"
)

// A witness's claim that it has cosigned another history of our log is not signed. So it stops
// nothing, and only raises a finding. A true claim comes with a proof in that party's hellos.

func (co *Collector) setDispute(p hotline.Party, disputes bool) {
	co.mu.Lock()
	defer co.mu.Unlock()
	if co.disputes == nil {
		co.disputes = map[hotline.Party]bool{}
	}
	co.disputes[p] = disputes
}

// forgetDisputes leaves them to the next leader, which asks every witness at once.
func (co *Collector) forgetDisputes() {
	co.mu.Lock()
	defer co.mu.Unlock()
	co.disputes = nil
}

// DisputeAlarms returns a text for each of our witnesses that claims another history of our log.
func (co *Collector) DisputeAlarms() (partyByText map[string]hotline.Party) {
	witnesses := co.assignedWitnesses()
	co.mu.Lock()
	defer co.mu.Unlock()
	partyByText = map[string]hotline.Party{}
	for _, p := range witnesses {
		if co.disputes[p] {
			partyByText[fmt.Sprintf("%s refuses our checkpoint, and says that it has cosigned another history", p)] = p
		}
	}
	return partyByText
}
