package main

import (
	"context"
	"testing"

	"example.org/hotline/cmd/hotline/internal/technician"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/desktest"
)

// Promise: a party is not called ready if its nodes do not say whether they have an amendment.
func TestUncheckedAmendmentIsAFinding(t *testing.T) {
	s := desktest.Session(t, desktest.Host(func(context.Context, *desk.Request, func(*desk.Reply) error) error {
		return hotline.Refuse(hotline.CodeMalformed, "no documents")
	}))
	s.Documents.Conventions = append(s.Documents.Conventions, &hotline.SignedConvention{Convention: hotline.Convention{Version: 2}})
	for inForce, findings := range []int{1, 1, 0} {
		report := &ready.Report{Ready: true}
		technician.CheckAmendments(t.Context(), report, commandAt(s), uint64(inForce))
		if len(report.Findings) != findings || report.Ready != (findings == 0) {
			t.Errorf("the status names version %d:\n%s", inForce, report)
		}
	}
}
