package desk

import (
	"context"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// ReadyRequest asks whether the party is ready. An older node refuses it with CodeMalformed.
type ReadyRequest struct {
	// Desks asks for Report.Desks. A node of 0.7 or earlier refuses that with CodeMalformed.
	Desks bool `cbor:"1,keyasint,omitempty"`
	// Listing asks for Report.Listing. A node of 0.10 or earlier refuses that in the same way.
	Listing bool `cbor:"2,keyasint,omitempty"`
}

// Ready returns the readiness findings of the node that answers. For a node too old to run the
// check, it returns a finding that says so, followed by the alarms in that node's status.
func (c *Client) Ready(ctx context.Context) (*ready.Report, error) {
	r, err := c.Do(ctx, &Request{Ready: &ReadyRequest{Desks: true}})
	if hotline.CodeOf(err) == hotline.CodeMalformed {
		r, err = c.Do(ctx, &Request{Ready: &ReadyRequest{}})
	}
	if hotline.CodeOf(err) == hotline.CodeMalformed {
		r, err = c.Do(ctx, &Request{Status: &StatusRequest{}})
	}
	switch {
	case err != nil:
		return nil, err
	case r.Ready != nil:
		return r.Ready, nil
	case r.Status == nil:
		return nil, fmt.Errorf("%w: it holds no findings", ErrAnswer)
	}
	old := ready.MixedVersions.Finding("node " + r.Status.Node + " runs an older version, which cannot check readiness")
	report := &ready.Report{Party: r.Status.Party, Node: r.Status.Node, Findings: []ready.Finding{old}}
	for _, text := range r.Status.Alarms {
		report.Findings = append(report.Findings, ready.Alarm.Finding(text))
	}
	return report, nil
}
