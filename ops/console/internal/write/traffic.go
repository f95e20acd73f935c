package write

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

// handleVictimsWord prepares what a victim's buttons say: "stop", "continues" or "ended". Along a
// trail it also passes on new "sources". It keeps no unsent form, and so overwrites none.
func handleVictimsWord(r *request, i *session.Session) (*web.Response, error) {
	a := officer.Answers{schema.Language: {string(r.Language())}}
	for _, name := range []string{schema.To, schema.Case, schema.Releaser, schema.Onward} {
		if value := r.PostFormValue(name); value != "" {
			a[name] = []string{value}
		}
	}
	kind, hasCodes := hotline.KindInformation, i.Convention().Suite >= hotline.Suite3
	says := map[string]hotline.Confirmation{"continues": hotline.TrafficContinues, "ended": hotline.TrafficEnded}
	switch word := r.PostFormValue(schema.Traffic); {
	case word == "stop":
		kind, a[schema.Question] = hotline.KindInquiry, []string{codebook.WithoutIsolates(r.TranslateFormText("stop-question"))}
		if hasCodes {
			a[schema.Request] = []string{hotline.RequestStop.String()}
		}
	case word == "sources":
		a[schema.Text] = []string{r.TranslateFormText("passes-sources")}
	case says[word] == 0:
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	case hasCodes && i.MaySignKind(kind):
		a[schema.Traffic] = []string{word}
	default:
		a[schema.Text], a[schema.Language] = []string{casefile.Phrase(says[word])}, []string{"en"}
		if !r.PostForm.Has(schema.StillSeen) { // only an information can list the answer
			kind = hotline.KindText
		}
	}
	if kind != hotline.KindInquiry {
		delete(a, schema.Releaser)
	}
	f := officer.FormOf(kind)
	i.Reader().Expect(r.Context(), f.Needs("", a))
	if seen, answered := r.PostForm[schema.StillSeen]; answered {
		a[schema.StillSeen] = seen
	} else if says[r.PostFormValue(schema.Traffic)] == hotline.TrafficContinues && i.MaySignKind(hotline.KindInformation) {
		if question, err := r.askWhatIsStillSeen(i, a); question != nil || err != nil {
			return question, err
		}
	}
	m, err := i.Composer().Fill(r.Context(), f, "", a)
	if err == nil && says[r.PostFormValue(schema.Traffic)] != hotline.TrafficEnded {
		err = r.makeAsUrgentAsAttack(i, m)
	}
	if err != nil {
		return nil, err
	}
	return r.redirectToConfirmation(i, m, r.signingSummary(i, m), nil)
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
