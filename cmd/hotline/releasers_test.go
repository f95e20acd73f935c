package main

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer"
)

// Promise: the terminal offers no suspended officer as the second signer.
func TestPromptLeavesOutSuspendedOfficers(t *testing.T) {
	suspended := ready.Finding{Code: ready.KeySuspended, About: []string{"XA-L1"}}
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Ready != nil {
			return send(&desk.Reply{Ready: &ready.Report{Party: "XA", Findings: []ready.Finding{suspended}}})
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	s.Self = new(*s.Self)
	s.Self.Roles = hotline.Roles // so that any colleague can take over
	given := officer.Answers{"text": {"All quiet."}, "precedence": {"ROUTINE"}, "status": {"TEST"}, "case": nil}
	_, err := signing.PromptAnswers(t.Context(), s, s.NewPrinter(s.Err), officer.FormOf(hotline.KindHandover), "",
		given, given, false)
	if got := fmt.Sprint(s.Err); strings.Contains(got, "XA-L1") || !strings.Contains(got, "XA-L2") {
		t.Errorf("%v after:\n%s", err, got)
	}
}
