package console

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// doorPage is the data of door.html, "Report an attack": it takes what was seen, says who attacks
// whom, and leads to the form of the right act.
type doorPage struct {
	commonFormData
	Desks   []string      // the conventions under which the officer can report
	Open    []*unsentForm // the forms of the three acts that the officer has left
	Hit     *hitRow
	Traffic view.TrafficTable // of the hit
	Paste   *field
	Kept    map[string]string // the answers that have no control of their own
	Ends    *endsPart
	Notes   []string

	Proposed  *option  // the act that the addresses call for, or nil
	Acts      []option // the other acts
	Operators []string // who can do the acts that this officer cannot
}

// acts lists what an attack can lead to, with the words for a choice and for a proposal.
var acts = []struct {
	kind, signs      hotline.Kind
	choice, proposal string
}{
	{hotline.KindAlert, hotline.KindAssessment, "attack-by-us", "attack-warn"},
	{hotline.KindInquiry, hotline.KindInquiry, "attack-on-us", "attack-request"},
	{hotline.KindThirdPartyReport, hotline.KindThirdPartyReport, "attack-between-others", "attack-tell"},
}

// doorFields lists the answers that the door takes.
var doorFields = []officer.Field{{Name: schema.Observation, Many: true}, {Name: schema.Indicator, Many: true},
	{Name: schema.Attacker, Many: true}, {Name: schema.Victim, Many: true}, {Name: schema.Bystander, Many: true},
	{Name: schema.Incident}}

func doorView(r *request) (*response, error) {
	i, u, err := r.formOfDesk(doorForm)
	if err != nil {
		return nil, err
	}
	u = cmp.Or(r.console.unsent.findSavedVersion(u), u)
	i.Reader().Expect(r.Context(), officer.Needs{Hits: u.About != "", Networks: true})
	a, err := i.Composer().ReadAttack(r.Context(), 0, u.About, u.Answers)
	if err != nil {
		return nil, err
	}
	d := &doorPage{commonFormData: r.newCommonFormData(u), Desks: r.console.conventionsOpenToWarnings(),
		Ends: r.newEndsPart(i, a), Kept: map[string]string{}}
	if a.Hit != nil {
		d.Hit, d.Traffic = r.newHitRow(a.Hit), view.NewTrafficTable(a.Hit.Traffic(), maxFormRows, r.now())
	} else {
		d.addPaste(r, i, a)
	}
	for _, x := range doorFields[1:] {
		d.Kept[x.Name] = strings.Join(u.Answers[x.Name], "\n")
	}
	d.Open = slices.DeleteFunc(r.console.unsent.savedNewestFirst(), func(x *unsentForm) bool {
		return x.Instrument != i.Name || x.Kind != warningForm && (x.About != u.About ||
			x.Kind != hotline.KindInquiry.String() && x.Kind != hotline.KindThirdPartyReport.String())
	})
	if a.Unsure && !a.Asks() {
		d.Notes = append(d.Notes, r.translateFormText("attack-unsure"))
	}
	if a.ListsUnread {
		d.Notes = append(d.Notes, r.translateFormText("attack-lists-unread"))
	}
	d.addActs(r, i, a)
	return &response{Name: "door", Title: r.translate("nav-attack"), Data: d}, nil
}

func (d *doorPage) addPaste(r *request, i *conventionSession, a *officer.Attack) {
	typed := d.Unsent.Answers
	q := &officer.Question{Field: doorFields[0], Label: "write.warn-paste"}
	d.Paste = r.newField(i, q, typed[q.Name])
	d.Paste.Focus, d.Paste.Pasted = true, r.newPastedTable(i, a.ReadAs, q.Name, typed)
	d.Paste.Pasted.offerIndicators(typed)
	if _, err := i.Composer().ReadObservations(a.ReadAs, typed); err != nil {
		d.Paste.Failure = officer.Explain(err)
	}
}

// addActs offers what the officer's roles allow, and names who can do the rest.
func (d *doorPage) addActs(r *request, i *conventionSession, a *officer.Attack) {
	for _, act := range acts {
		choice := option{Value: act.kind.String(), Text: r.translateFormText(act.choice)}
		switch to := i.Profile().FilterAddressable(a.Addressees(act.kind)); {
		case !i.maySign(act.signs):
			d.Operators = i.officersWith(hotline.Operator)
		case a.Asks():
		case act.kind == a.Act:
			choice.Text = r.translateFormText(act.proposal, "parties", r.formatter().PartyNames(to))
			d.Proposed = &choice
		default:
			d.Acts = append(d.Acts, choice)
		}
	}
}
