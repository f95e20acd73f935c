package casefile

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: we are told to pass a request on only if its label allows that. Under a stricter label,
// or none, we are told to ask its author first.
func TestLabelDecidesWhetherARequestGoesOn(t *testing.T) {
	convention := new(hotline.SignedConvention)
	convention.Parties = []hotline.Member{{Party: "XA"}, {Party: "XB"}, {Party: "XC"}}
	for label, want := range map[hotline.TLP]Action{
		0: AskPermission, hotline.TLPRed: AskPermission, hotline.TLPAmberStrict: AskPermission,
		hotline.TLPAmber: Onward, hotline.TLPGreen: Onward, hotline.TLPClear: Onward,
	} {
		asked, lead := said(1, "XB", hotline.KindInquiry, 0, 1), said(2, "XA", hotline.KindReply, 1, 2)
		asked.Requests, asked.TLP = []hotline.Request{hotline.RequestStop}, label
		lead.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultLeadsOn}}
		lead.Disposition, lead.Body = hotline.Conclusive, &hotline.Reply{LeadsTo: "XC"}
		f := New(hotline.CaseID{Party: "XB", ID: asked.ID}, []Statement{asked, lead})
		s := f.Next(Viewpoint{Self: "XA", Convention: convention}, asked.ID)
		if s == nil || s.Do != want {
			t.Errorf("%s: %+v, want %s", label, s, want)
		}
	}
}
