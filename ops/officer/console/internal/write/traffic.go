package write

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
)

// handleTraffic prepares the statement for the button that an officer has pressed on an attack. A
// victim can press "stop", "continues" or "ended". The other state can press "stopped", or "pass"
// to forward news. No form is saved, so the officer's unsent forms are not overwritten.
func handleTraffic(r *request, i *session.Session) (*web.Response, error) {
	a := form.Answers{}
	for _, name := range []string{schema.To, schema.Case, schema.Onward} {
		if value := r.PostFormValue(name); value != "" {
			a[name] = []string{value}
		}
	}
	return r.reviewWord(i, r.PostFormValue(schema.Traffic), a)
}

// reviewWord leads to the review of a button's statement. a names its addressee and its case.
func (r *request) reviewWord(i *session.Session, word string, a form.Answers) (*web.Response, error) {
	a[schema.Language] = []string{string(r.Language())}
	if word == "ended" || word == "continues" {
		// The case may hold reports of other attacks. Preparing the word reports any error.
		if st, _, err := i.Reader().FindCase(r.Context(), a.Text(schema.Case)); err == nil && st.Header.Kind == hotline.KindThirdPartyReport {
			a[schema.Re] = []string{st.ID.String()}
		}
	}
	var s []*newStatement
	var err error
	switch word {
	case "stop":
		s, err = r.prepareRequest(i, a)
	case "stopped":
		s, err = r.prepareWord(i, hotline.KindText, withEnglishText(a, casefile.PhraseStopped), 0)
	case "pass":
		s, err = r.preparePassing(i, a)
	case "sources":
		a[schema.Text] = []string{r.TranslateFormText("passes-sources")}
		s, err = r.prepareWord(i, hotline.KindInformation, a, 0)
	case "ended":
		s, err = r.prepareWord(i, fillVictimsWord(i, a, hotline.TrafficEnded), a, 0)
	case "continues":
		return r.sayItGoesOn(i, a)
	default:
		err = fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(i, statementsOf(s...)), nil
}

// sayItGoesOn leads to the review of "It goes on", or first asks which addresses are still seen.
func (r *request) sayItGoesOn(i *session.Session, a form.Answers) (*web.Response, error) {
	where := copyAnswers(a)
	kind := fillVictimsWord(i, a, hotline.TrafficContinues)
	i.Reader().Expect(r.Context(), query.NeedsOfForm(form.Of(kind), "", a))
	if seen, answered := r.PostForm[schema.StillSeen]; answered {
		// Only a statement of the kind "information" can list the sources that are still seen.
		kind, a[schema.StillSeen] = hotline.KindInformation, seen
	} else if i.MaySignKind(hotline.KindInformation) {
		if question, err := r.askWhatIsStillSeen(i, a); question != nil || err != nil {
			return question, err
		}
	}
	s, err := r.prepareGoesOn(i, kind, a, where)
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(i, statementsOf(s...)), nil
}

// prepareGoesOn prepares the victim's report that the traffic continues. If our request to stop has
// had its final reply, it prepares a new request too, because only a request starts a deadline.
func (r *request) prepareGoesOn(i *session.Session, kind hotline.Kind, a, where form.Answers) ([]*newStatement, error) {
	s, err := r.prepareWord(i, kind, a, 0)
	if err != nil {
		return nil, err
	}
	m := s[0].message
	f, err := i.Reader().FileOfCase(r.Context(), *m.Case)
	if err != nil {
		return nil, err
	}
	if attack := f.Between(i.Party(), m.To[0]); attack.Stop != nil && !history.HasReplyDeadline(attack) && a[schema.Onward] == nil {
		return r.addRequestUnlessDrafted(i, s, where)
	}
	return s, nil
}

var stillSeenTemplate = web.NewTemplate[*stillSeenPage]("still-seen")

// stillSeenPage asks which of the addresses that were taken back the victim still sees.
type stillSeenPage struct {
	Instrument, To, Case string
	Addresses            []form.Choice
	TLP                  hotline.TLP // the strictest label of the case
}

// askWhatIsStillSeen returns the question about the addresses that the other state has taken back,
// or nil if there are none.
func (r *request) askWhatIsStillSeen(i *session.Session, a form.Answers) (*web.Response, error) {
	g, err := i.Composer().Guide(r.Context(), form.Of(hotline.KindInformation), "", a)
	if err != nil {
		return nil, err
	}
	for _, q := range g.Questions {
		if q.Name == schema.StillSeen {
			label, err := r.strictestLabelInCase(i, a.Text(schema.Case))
			d := &stillSeenPage{i.Name, a.Text(schema.To), a.Text(schema.Case), q.Choices, label}
			return stillSeenTemplate.Show(r.Translate("step-continues"), d), err
		}
	}
	return nil, nil
}

// strictestLabelInCase returns the strictest label in the case of a statement, and at least AMBER.
func (r *request) strictestLabelInCase(i *session.Session, id string) (hotline.TLP, error) {
	_, in, err := i.Reader().FindCase(r.Context(), id)
	if err != nil {
		return 0, err
	}
	f, err := i.Reader().FileOfCase(r.Context(), *in)
	if err != nil {
		return 0, err
	}
	label := hotline.TLPAmber
	for _, x := range f.Statements {
		label = hotline.StrictestTLP(label, x.TLP)
	}
	return label, nil
}
