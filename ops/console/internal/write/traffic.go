package write

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

// handleTraffic prepares what the buttons of an attack say. A victim's are "stop", "continues" and
// "ended". The other state's is "stopped", and "pass" carries news along a trail. It keeps no unsent
// form, and so overwrites none.
func handleTraffic(r *request, i *session.Session) (*web.Response, error) {
	a := officer.Answers{schema.Language: {string(r.Language())}}
	for _, name := range []string{schema.To, schema.Case, schema.Onward} {
		if value := r.PostFormValue(name); value != "" {
			a[name] = []string{value}
		}
	}
	var s *confirmation
	var err error
	switch word := r.PostFormValue(schema.Traffic); word {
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
		err = officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(s), nil
}

// sayItGoesOn prepares the victim's word that the traffic continues. After a last reply it also asks
// to stop again, because only a request starts a deadline.
func (r *request) sayItGoesOn(i *session.Session, a officer.Answers) (*web.Response, error) {
	where := copyAnswers(a)
	kind := fillVictimsWord(i, a, hotline.TrafficContinues)
	i.Reader().Expect(r.Context(), officer.FormOf(kind).Needs("", a))
	if seen, answered := r.PostForm[schema.StillSeen]; answered {
		kind, a[schema.StillSeen] = hotline.KindInformation, seen // only an information can list them
	} else if i.MaySignKind(hotline.KindInformation) {
		if question, err := r.askWhatIsStillSeen(i, a); question != nil || err != nil {
			return question, err
		}
	}
	s, err := r.prepareWord(i, kind, a, 0)
	if err != nil {
		return nil, err
	}
	f, err := i.Reader().FileOfCase(r.Context(), *s.message.Case)
	if err != nil {
		return nil, err
	}
	if attack := f.Between(i.Party(), s.message.To[0]); attack.Stop != nil && !attack.OwesReply() && a[schema.Onward] == nil {
		if s.then, err = r.prepareRequestUnlessDrafted(i, s.message, where); err != nil {
			return nil, err
		}
	}
	return r.storeConfirmationAndRedirect(s), nil
}

// fillVictimsWord adds the victim's word to some answers, and returns the kind that says it. That is
// a message with a phrase if the suite has no confirmations, or this officer may not sign one.
func fillVictimsWord(i *session.Session, a officer.Answers, says hotline.Confirmation) hotline.Kind {
	if i.Convention().Suite >= hotline.Suite3 && i.MaySignKind(hotline.KindInformation) {
		a[schema.Traffic] = []string{says.String()}
		return hotline.KindInformation
	}
	withEnglishText(a, casefile.Phrase(says))
	return hotline.KindText
}

// withEnglishText adds a line to the text in some answers, and returns them.
func withEnglishText(a officer.Answers, line string) officer.Answers {
	a[schema.Text] = []string{strings.TrimSpace(a.Text(schema.Text) + "\n" + line)}
	a[schema.Language] = []string{string(codebook.English)}
	return a
}

// prepareRequest prepares a request to stop, for the releaser whom the officer has chosen, or else
// for the one whom a form would propose.
func (r *request) prepareRequest(i *session.Session, where officer.Answers) (*confirmation, error) {
	a := officer.Answers{schema.To: where[schema.To], schema.Case: where[schema.Case], schema.Language: {string(r.Language())},
		schema.Question: {codebook.WithoutIsolates(r.TranslateFormText("stop-question"))}}
	if i.Convention().Suite >= hotline.Suite3 {
		a[schema.Request] = []string{hotline.RequestStop.String()}
	}
	i.Reader().Expect(r.Context(), officer.FormOf(hotline.KindInquiry).Needs("", a))
	st, _, err := i.Reader().FindCase(r.Context(), a.Text(schema.Case))
	if err != nil {
		return nil, err
	}
	releaser := r.PostFormValue(schema.Releaser)
	if st.Header.Status == hotline.Actual {
		releaser = cmp.Or(releaser, i.ProposedReleaser(st), cmp.Or(i.Releasers()...))
	}
	if releaser != "" {
		a[schema.Releaser] = []string{releaser}
	}
	return r.prepareWord(i, hotline.KindInquiry, a, 0)
}

// prepareRequestUnlessDrafted prepares the request to stop that goes with a message. It returns nil
// if one waits for its release already, or this officer cannot have one sent.
func (r *request) prepareRequestUnlessDrafted(i *session.Session, with *officer.Message, where officer.Answers) (*confirmation, error) {
	if !i.MaySignKind(hotline.KindInquiry) || with.Status == hotline.Actual && len(i.Releasers()) == 0 {
		return nil, nil
	}
	drafts, _, _ := i.Reader().StoredDrafts(r.Context()) // if they cannot be read, a second request does no harm
	for _, d := range drafts {
		h := &d.Whole().Header
		if h.Kind == hotline.KindInquiry && h.Case != nil && *h.Case == *with.Case && slices.Equal(h.To, with.To) && !d.Expired(i.Time()) {
			return nil, nil
		}
	}
	return r.prepareRequest(i, where)
}

// prepareWord prepares a statement about an attack. It is as urgent as that attack, unless it says
// that the traffic has ended. Its label is no wider than label, which may be zero.
func (r *request) prepareWord(i *session.Session, kind hotline.Kind, a officer.Answers, label hotline.TLP) (*confirmation, error) {
	f := officer.FormOf(kind)
	i.Reader().Expect(r.Context(), f.Needs("", a))
	m, err := i.Composer().Fill(r.Context(), f, "", a)
	if err == nil && cmp.Or(m.Confirms, casefile.PhraseIn(m.Kind, m.Body)) != hotline.TrafficEnded {
		err = r.makeAsUrgentAsAttack(i, m)
	}
	if err != nil {
		return nil, err
	}
	m.TLP = hotline.StrictestTLP(m.TLP, label)
	u, err := i.Composer().Prepare(r.Context(), m)
	return &confirmation{in: i, Says: r.signingSummary(i, m), fresh: u, message: m}, err
}

// makeAsUrgentAsAttack raises the precedence of a message that asks one state for action, and has
// no form in which the guide could propose that.
func (r *request) makeAsUrgentAsAttack(i *session.Session, m *officer.Message) error {
	if m.Case == nil || len(m.To) != 1 {
		return nil
	}
	f, err := i.Reader().FileOfCase(r.Context(), *m.Case)
	if err == nil {
		m.Precedence = min(m.Precedence, f.Urgency(m.To[0]))
	}
	return err
}

// stillSeenPage is the data of still-seen.html.
type stillSeenPage struct {
	Instrument, To, Case string
	Addresses            []officer.Choice
}

// askWhatIsStillSeen returns the question about the addresses that the other state has taken back,
// or nil if there are none.
func (r *request) askWhatIsStillSeen(i *session.Session, a officer.Answers) (*web.Response, error) {
	g, err := i.Composer().Guide(r.Context(), officer.FormOf(hotline.KindInformation), "", a)
	if err != nil {
		return nil, err
	}
	for _, q := range g.Questions {
		if q.Name == schema.StillSeen {
			d := &stillSeenPage{i.Name, a.Text(schema.To), a.Text(schema.Case), q.Choices}
			return &web.Response{Name: "still-seen", Title: r.Translate("step-continues"), Data: d}, nil
		}
	}
	return nil, nil
}
