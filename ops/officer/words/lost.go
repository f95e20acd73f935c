package words

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
)

// Lost is a statement or a draft that our nodes took from this desk and no longer have, and for
// which this desk has not seen every receipt. It holds nothing of the body.
type Lost struct {
	ID         hotline.ID         `json:"id"`
	Kind       hotline.Kind       `json:"kind"`
	Status     hotline.Status     `json:"status"`
	Precedence hotline.Precedence `json:"precedence"`
	Case       *hotline.CaseID    `json:"case,omitempty"`
	To         []hotline.Party    `json:"to"` // the addressees without a receipt
	Issued     hotline.Time       `json:"issued"`
	Found      hotline.Time       `json:"found"` // when this desk noticed the loss
	// Draft is set if this desk has not seen it released.
	Draft bool `json:"draft"`
	// Retracted is set if this desk has signed a retraction of it, which has no receipt either.
	Retracted bool `json:"retracted"`

	Header *hotline.Header `json:"-"`
}

// The causes of a task about something [Lost]. A desk finds them itself: no node sends them.
const (
	CauseLost      desk.Cause = "statement-lost"
	CauseDraftLost desk.Cause = "draft-lost"
)

// maxLostNamed limits the ids in a finding.
const maxLostNamed = 16

// LostFinding returns the readiness finding of a desk that has these lost statements.
func LostFinding(list []Lost) ready.Finding {
	var ids []string
	for _, l := range list[:min(len(list), maxLostNamed)] {
		ids = append(ids, l.ID.Short())
	}
	if more := len(list) - len(ids); more > 0 {
		ids = append(ids, "and "+strconv.Itoa(more)+" more")
	}
	return ready.Finding{Code: ready.SendAgain, Severity: ready.Degraded,
		Text: "our nodes have lost what this desk gave them, and it has seen no receipt: " + strings.Join(ids, ", "),
		Fix:  "send each again with hotline retry ID, or give it up with hotline retry ID --dismiss"}
}

// WorstFirst sorts the findings of a report to which a desk has added its own.
func WorstFirst(list []ready.Finding) []ready.Finding {
	order := []ready.Severity{ready.Broken, ready.Degraded, ready.Soon}
	slices.SortStableFunc(list, func(a, b ready.Finding) int {
		return slices.Index(order, a.Severity) - slices.Index(order, b.Severity)
	})
	return list
}
