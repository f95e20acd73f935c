package write

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
)

var exerciseTemplate = web.NewTemplate[*exercisePage]("exercise")

// exercisePage follows one exercise.
type exercisePage struct {
	*web.ExerciseCard
	Summary   web.Words
	Upload    string
	Players   []player
	Cases     []web.Link
	Duties    []exerciseDuty
	IsPartial bool // Duties may lack some
}

type player struct {
	Party hotline.Party
	Does  string
}

type exerciseDuty struct {
	desk.DutyView
	IsOwn bool // End signs it for this officer
}

// withExercise adapts a view that needs the exercise in the URL's path.
func withExercise(show func(*request, *session.Session, *exercise.Exercise) (*web.Response, error)) func(*request) (*web.Response, error) {
	return web.WithSession(func(r *request, i *session.Session) (*web.Response, error) {
		e, err := i.Reader().Exercise(r.Context(), r.PathValue("id"))
		if err != nil {
			return nil, err
		}
		return show(r, i, e)
	})
}

func exerciseView(r *request, i *session.Session, e *exercise.Exercise) (*web.Response, error) {
	status, err := i.Connection().Status(r.Context())
	if err != nil {
		return nil, err
	}
	p := &exercisePage{ExerciseCard: r.NewExerciseCard(i, e, status), IsPartial: status.MoreDuties > 0 || e.Record.IsPartial,
		Upload: "/exercise/" + i.Name + "/file?for=" + e.ID.String()}
	if e.Script != nil {
		p.Summary = r.WordsOfScenario(e.Script, e.Script.Scenario)
	}
	for _, party := range e.Parties() {
		does := r.Text("exercise.not-joined")
		if party == e.Lead {
			does = r.Text("exercise.leads", "officer", e.Announced.By)
		} else if joined := e.JoinOf(party); joined != nil {
			does = r.Text("exercise.joined", "officer", joined.By, "time", r.FormatterWith(words.ShortTimes).Clock(joined.At))
		}
		p.Players = append(p.Players, player{party, does})
	}
	for _, id := range e.Record.Cases {
		p.Cases = append(p.Cases, web.Link{Path: i.CaseURL(id), Label: id.String()})
	}
	for _, d := range e.Owed(status) {
		p.Duties = append(p.Duties, exerciseDuty{d, exercise.MayClose(i.Profile(), &d)})
	}
	return exerciseTemplate.Show(r.Text("exercise.title"), p), nil
}

// prepareExerciseAct leads to the review of "Take part", "Stop" or "End". The end has two reviews:
// what closes our duties, and then what waits for an acknowledgement.
func prepareExerciseAct(r *request, i *session.Session, e *exercise.Exercise) (*web.Response, error) {
	card := r.NewExerciseCard(i, e, i.KnownStatus())
	switch act := r.PathValue("act"); {
	case act == "join" && card.MayJoin:
		return r.reviewMessages(i, "/", e.Message(i.Profile(), exercise.Join))
	case act == "stop" && card.MayStop:
		return r.reviewMessages(i, "/", e.Message(i.Profile(), exercise.Stop))
	case act == "end":
		list, err := i.Composer().EndOfExercise(r.Context(), e)
		if err != nil {
			return nil, err
		}
		return r.reviewMessages(i, card.Path+"/acknowledge", list...)
	case act == "acknowledge":
		review, err := i.Composer().PrepareExerciseAck(r.Context(), e)
		if review == nil {
			return web.Redirect(card.Path), err
		}
		a := &bulkAcknowledgement{list: []*waitingStatements{{review: review}}, back: card.Path}
		return r.storeConfirmationAndRedirect(i, a), nil
	}
	return web.Redirect(card.Path), nil // it says what a colleague has done meanwhile
}

// reviewMessages leads to the review of some messages, and from there to a path. Without any, it
// leads there at once.
func (r *request) reviewMessages(i *session.Session, next string, messages ...*compose.Message) (*web.Response, error) {
	if len(messages) == 0 {
		return web.Redirect(next), nil
	}
	a := &newStatements{back: next}
	for _, m := range messages {
		s, err := r.prepareStatement(i, m)
		if err != nil {
			return nil, err
		}
		a.list = append(a.list, s)
	}
	return r.storeConfirmationAndRedirect(i, a), nil
}

// openInjectForm opens the form that an inject asks for, as an EXERCISE with the step's mark.
func openInjectForm(r *request, i *session.Session, e *exercise.Exercise) (*web.Response, error) {
	now := r.Site.GroupTime()
	if e.IsRunning(now) {
		for _, inject := range e.Injects(now) {
			n := slices.IndexFunc(inject.Asks, func(x *exercise.Step) bool { return x.ID == r.PostForm.Get("form") })
			if n >= 0 && web.OpensForm(inject.Asks[n]) {
				return r.beginStep(i, e.Script, inject.Asks[n], inject.Pasted())
			}
		}
	}
	return web.Redirect(i.ExerciseURL(e.ID)), nil
}

func (r *request) beginStep(i *session.Session, s *exercise.Script, step *exercise.Step, log string) (*web.Response, error) {
	u := &session.UnsentForm{Instrument: i.Name, Kind: step.Do.Kind().String(), At: r.Now()}
	words := r.Text("fixed.exercise")
	if step.Do == exercise.Alert {
		u.Kind = session.WarningForm
	} else if log != "" {
		words = r.TranslateFormText("stop-question") + "\n" + words
	}

	// A desk has one form of each kind, and an exercise must not cost the officer a real one.
	if left := r.Site.Unsent.FindSavedVersion(u); left != nil && left.Status() == hotline.Actual {
		return nil, fault.Say(fault.CodeExists, "", "real-form-open")
	} else if left != nil && strings.Contains(left.TypedText(), s.Mark("", step.ID)) {
		return web.Redirect(u.URL()), nil
	}

	given := form.Answers{schema.Observation: {log}, schema.Status: {hotline.Exercise.String()},
		schema.Precedence: {step.Precedence.String()}, schema.Text: {s.Mark(codebook.WithoutIsolates(words), step.ID)}}
	a, err := i.Composer().ReadAttack(r.Context(), 0, "", given)
	if err != nil {
		return nil, err
	}
	// No list has the addresses of a scenario, so the script says whose they are.
	u.Answers, _ = a.Begin(step.Do.Kind(), given, r.Language())
	u.Answers[schema.To] = hotline.Strings(s.To(step))
	if step.Do == exercise.Alert && len(s.To(step)) == 1 && a.Targets.Addresses != nil {
		u.Answers[schema.Target] = []string{strings.Join(a.Targets.Addresses, ",")}
	}
	return web.Redirect(u.URL()), r.Site.Unsent.Put(u)
}
