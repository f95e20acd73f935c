package write

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

var doorTemplate = web.NewTemplate[*doorPage]("door")

// doorPage is "Report an attack": it takes what was seen, says who attacks whom, and leads to the
// form of the right act.
type doorPage struct {
	commonFormData
	Desks   []web.Tab  // the conventions under which the officer can report
	Open    []openForm // the forms of the three acts that the officer has left
	Hit     *web.HitRow
	Traffic words.TrafficTable // of the hit
	Paste   *field
	Kept    map[string]string // the answers that have no control of their own
	Ends    *endsPart
	Notes   []string
	Notices cautions   // the advance notices that match what was seen
	Log     *logPicker // nil if this officer cannot ask states about a flood
	Same    []sameAttack
	Over    []sameAttack // those that have ended

	Conventions []otherConvention

	Proposed  *web.Option  // the act that the addresses call for, or nil
	Acts      []web.Option // the other acts
	Operators []string     // who can do the acts that this officer cannot
}

// logPicker is the form that takes the log of a flood.
type logPicker struct {
	Path     string // of the choices
	Flood    string // the key of a case of the flood that the log continues, or ""
	MaxBytes int64
	TooLarge string // what the script says of a larger file
	IsBegun  bool   // the console holds a log
}

// sameAttack is an attack that blames an end of what the officer reports.
type sameAttack struct {
	web.SharedAttack
	AddTo string // id of the statement that an addition follows; "" if this officer can make none
}

// acts lists what an attack can lead to, with the words for a choice and for a proposal.
var acts = []struct {
	kind, signs      hotline.Kind
	choice, proposal codebook.Key
}{
	{hotline.KindAlert, hotline.KindAssessment, "write.attack-by-us", "write.attack-warn"},
	{hotline.KindInquiry, hotline.KindInquiry, "write.attack-on-us", "write.attack-request"},
	{hotline.KindThirdPartyReport, hotline.KindThirdPartyReport, "write.attack-between-others", "write.attack-tell"},
}

// doorFields lists the answers that the door takes.
var doorFields = []form.Field{{Name: schema.Observation, Many: true}, {Name: schema.Indicator, Many: true},
	{Name: schema.Attacker, Many: true}, {Name: schema.Victim, Many: true}, {Name: schema.Bystander, Many: true},
	{Name: schema.Incident}}

var restrictedTemplate = web.NewTemplate[*fault.Failure]("restricted")

// explainRestriction returns the page for a member that can report no attack, or else nil.
func (r *request) explainRestriction(i *session.Session) *web.Response {
	why := i.Restriction(i.Party())
	if why == nil || i.Profile().Exchanges(hotline.KindAlert, 0) {
		return nil
	}
	return restrictedTemplate.Show(r.Translate("nav-attack"), why)
}

func doorView(r *request) (*web.Response, error) {
	i, u, err := r.formOfDesk(session.DoorForm)
	if err != nil {
		return nil, err
	}
	if v := r.explainRestriction(i); v != nil {
		return v, nil
	}
	u = cmp.Or(r.Site.Unsent.FindSavedVersion(u), u)
	i.Reader().Expect(r.Context(), query.Needs{Hits: u.About != "", Networks: true, Notices: true})
	a, err := i.Composer().ReadAttack(r.Context(), 0, u.About, u.Answers)
	if err != nil {
		return nil, err
	}
	d := &doorPage{commonFormData: r.newCommonFormData(u), Desks: r.conventionTabs(u),
		Ends: r.newEndsPart(i, a), Kept: map[string]string{}}
	if a.Hit != nil {
		d.Hit, d.Traffic = r.NewHitRow(a.Hit), words.NewTrafficTable(a.Hit.Traffic(), maxFormRows, r.Now())
		adopted := i.Log().AdoptedHits(r.Context(), []hotline.Hit{*a.Hit})
		d.Hit.Adopted = r.NewAdoptionLink(i, adopted[a.Hit.Key])
	} else {
		d.addPaste(r, i, a)
	}
	for _, x := range doorFields[1:] {
		d.Kept[x.Name] = strings.Join(u.Answers[x.Name], "\n")
	}
	d.Open = r.openForms(func(x *session.UnsentForm) bool {
		isRequestOrReport := x.Kind == hotline.KindInquiry.String() || x.Kind == hotline.KindThirdPartyReport.String()
		return x.Instrument == i.Name && (x.Kind == session.WarningForm || isRequestOrReport && x.About == u.About)
	})
	if a.Unsure && !a.Asks() {
		d.Notes = append(d.Notes, r.TranslateFormText("attack-unsure"))
	}
	if a.ListsUnread {
		d.Notes = append(d.Notes, r.TranslateFormText("attack-lists-unread"))
	}
	if a.Hit == nil && i.MaySignKind(hotline.KindInquiry) && flood.CheckSuite(i.Session) == nil {
		d.Log = &logPicker{Path: floodPath(i), MaxBytes: flood.MaxBytes, IsBegun: r.signing.floods.find(i) != nil,
			Flood: r.FormValue("flood"), TooLarge: codebook.Sentence(r.Text("failure.flood-too-long"))}
	}
	if a.FloodFrom != nil && a.OnUs {
		d.Notes = append(d.Notes, r.TranslateFormText("flood-pasted"))
	}
	d.addOtherConventions(r, i, a)
	d.addNotices(r, i, a)
	d.addSameAttacks(r, i, a)
	d.addActs(r, i, a)
	return doorTemplate.Show(r.Translate("nav-attack"), d), nil
}

func (d *doorPage) addPaste(r *request, i *session.Session, a *guide.Attack) {
	typed := d.Unsent.Answers
	q := &guide.Question{Field: doorFields[0], Label: "write.warn-paste"}
	d.Paste = r.newField(i, q, typed[q.Name])
	d.Paste.Focus, d.Paste.Pasted = true, r.newPastedTable(i, a.ReadAs, q.Name, typed)
	d.Paste.Pasted.offerIndicators(typed)
	if t := d.Paste.Pasted; t != nil {
		t.Folds = true
	}
	if _, err := i.Composer().ReadObservations(a.ReadAs, typed); err != nil {
		d.Paste.Failure = fault.Explain(err)
	}
}

// addNotices tells who has announced the traffic. The page has no label, so each names its own.
func (d *doorPage) addNotices(r *request, i *session.Session, a *guide.Attack) {
	d.Notices.Instrument = i.Name
	for _, remark := range words.NoticeRemarks(r.reviewFormatter(), &a.Announced, hotline.TLPRed) {
		c := review.Caution{Code: "announced", Text: remark.Text}
		if !remark.Notice.IsZero() {
			c.Notice = remark.Notice.String()
		}
		d.Notices.List = append(d.Notices.List, c)
	}
	others := review.OfOtherCases(r.reviewFormatter(), a.OtherCases, hotline.TLPRed)
	d.Notices.add(r.newCautions(&review.Review{Instrument: i.Name, Cautions: others}))
}

// addSameAttacks names the open and the recently ended attacks that blame one of the ends, so that
// one attack gets one case. Real traffic never joins an exercise, where nobody would act on it.
func (d *doorPage) addSameAttacks(r *request, i *session.Session, a *guide.Attack) {
	ends := slices.Concat(a.Sources.Addresses, a.Targets.Addresses)
	listed := i.CurrentStatus().Attacks
	open := cases.AttacksListing(listed, ends)
	ended := i.Ended.AttacksListing(r.Context(), i.Log(), &i.Cases, listed, i.KnownStatus(), ends)
	var named []hotline.CaseID
	var doubt codebook.Key
	for _, same := range slices.Concat(open, ended.Attacks) {
		if same.Status != a.Status || slices.Contains(named, same.ID) {
			continue
		}
		blamesTarget := same.Lists(a.Targets.Addresses)
		list, note := &d.Same, codebook.Key("write.attack-target-is-source")
		if !same.First.GoesOn() {
			list, note = &d.Over, "write.attack-target-was-source"
		}
		if blamesTarget {
			doubt = cmp.Or(doubt, note)
		}
		cannotReturn := !same.First.GoesOn() && same.First.Absence.IsAbsent()
		if cannotReturn || same.First.MustAskAnew(i.Party()) {
			continue
		}
		x := newSameAttack(r, i, a, same)
		if a.Asks() && !blamesTarget { // only a case that blames the called end settles the question
			x.AddTo = ""
		}
		*list = append(*list, x)
		named = append(named, same.Cases...)
	}
	if ended.Incomplete && d.Same == nil { // otherwise the attack has its case already
		d.Notes = append(d.Notes, r.TranslateFormText("attack-over-unread"))
	}
	if a.Named == nil && doubt != "" {
		// This may be a further call to a known control server, whose caller is a victim.
		a.Act = 0
		d.Notes = append(d.Notes, r.Text(doubt))
	}
}

func newSameAttack(r *request, i *session.Session, a *guide.Attack, same cases.OtherAttack) sameAttack {
	x := sameAttack{SharedAttack: r.NewSharedAttack(i, same)}
	subjects := subjectsOfAddition(same.File, i.Party())
	isForOthers := func(s *casefile.Statement) bool {
		return casefile.IsAlert(s.Kind) && s.From == i.Party() && !slices.ContainsFunc(s.To, func(p hotline.Party) bool {
			return slices.Contains(a.Targets.Parties, p) || slices.Contains(a.Sources.Parties, p)
		})
	}
	if fitting := slices.DeleteFunc(slices.Clone(subjects), isForOthers); len(fitting) > 0 {
		subjects = fitting
	}
	if n := len(subjects); n > 0 && i.MaySignKind(hotline.KindSupplement) {
		x.AddTo = subjects[n-1].ID.String()
	}
	return x
}

// addActs offers what the officer's roles allow, and names who can do the rest.
func (d *doorPage) addActs(r *request, i *session.Session, a *guide.Attack) {
	for _, act := range acts {
		choice := web.Option{Value: act.kind.String(), Text: r.Text(act.choice)}
		addressees := a.Addressees(act.kind)
		if act.kind == hotline.KindInquiry && a.FloodFrom != nil {
			addressees = a.FloodFrom
		}
		switch to := i.Profile().FilterAddressable(addressees); {
		case !i.MaySignKind(act.signs):
			d.Operators = i.OfficersWith(hotline.Operator)
		case a.Asks():
		case act.kind == a.Act:
			choice.Text = r.Text(act.proposal, "parties", r.Formatter().PartyNames(to))
			d.Proposed = &choice
		default:
			d.Acts = append(d.Acts, choice)
		}
	}
}

// addOtherConventions names the conventions that know more about the addresses than this one. It
// proposes the first of them if no state lists an end here.
func (d *doorPage) addOtherConventions(r *request, i *session.Session, a *guide.Attack) {
	c := r.readClaims(i, slices.Concat(a.Sources.Addresses, a.Targets.Addresses))
	news := slices.DeleteFunc(c.elsewhere, func(x claim) bool {
		return slices.Contains(c.here, claim{i.Name, x.address, x.party})
	})
	for _, in := range r.Sessions() {
		var addresses []string
		var parties []hotline.Party
		for _, x := range news {
			if x.convention == in.Name {
				addresses = append(addresses, x.address)
				parties = append(parties, x.party)
			}
		}
		if parties == nil {
			continue
		}
		slices.Sort(parties)
		x := otherConvention{Name: in.Name, Sentence: r.TranslateFormText("attack-other-convention", "instrument", in.Name,
			"parties", r.Formatter().PartyNames(slices.Compact(parties)), "list", firstOf(slices.Compact(addresses), 3, ", "))}
		// A hit waits in the triage of this convention, and may hold another state's request.
		x.MayGoOn = a.Hit == nil && slices.Contains(r.conventionsOpenToWarnings(), in.Name)
		x.IsProposed = x.MayGoOn && c.here == nil && !d.ProposesConvention()
		d.Conventions = append(d.Conventions, x)
	}
	if !a.Sources.Unlisted && !a.Targets.Unlisted {
		return
	}
	if d.Conventions != nil && d.Ends != nil {
		d.Ends.Sentence = "" // It would say that no state lists them.
	}
	for _, name := range slices.Concat(c.unread, r.Site.ClosedNames()) {
		d.Notes = append(d.Notes, r.TranslateFormText("attack-other-unread", "instrument", name))
	}
}

// ProposesConvention reports whether the door proposes to go on under another convention.
func (d *doorPage) ProposesConvention() bool {
	return slices.ContainsFunc(d.Conventions, func(x otherConvention) bool { return x.IsProposed })
}
