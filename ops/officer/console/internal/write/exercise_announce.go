package write

import (
	"cmp"
	"encoding/hex"
	"errors"
	"io"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

var exercisesTemplate = web.NewTemplate[*exercisesPage]("exercises")

// exercisesPage lists the exercises, and lets an operator announce one.
type exercisesPage struct {
	Instrument, Upload string
	Failure            *fault.Failure
	Scenarios          []scenarioChoice // nil if this officer may announce nothing
	Parties            []web.Option     // nil for a file, which names its own
	Begins             string
	Announced          []announcedExercise
}

type scenarioChoice struct {
	web.Option
	Summary string
}

type announcedExercise struct {
	*exercise.Exercise
	Path, Title string
}

func exercisesView(r *request, i *session.Session) (*web.Response, error) {
	return r.showExercises(i, nil)
}

// showExercises shows the page with the posted choices. refusal may be nil.
func (r *request) showExercises(i *session.Session, refusal error) (*web.Response, error) {
	list, err := i.Reader().Exercises(r.Context())
	if err != nil {
		return nil, err
	}
	p := &exercisesPage{Instrument: i.Name, Upload: "/exercise/" + i.Name + "/file", Begins: r.PostForm.Get("begins")}
	for _, e := range list {
		p.Announced = append(p.Announced, announcedExercise{e, i.ExerciseURL(e.ID), e.Title(r.Book)})
	}
	if i.MayBegin(hotline.KindAdvanceNotice) {
		p.addChoices(r, i)
	}
	if refusal != nil {
		p.Failure = fault.Explain(refusal)
	}
	v := exercisesTemplate.Show(r.Text("exercise.title"), p)
	v.Refused = refusal != nil
	return v, nil
}

func (p *exercisesPage) addChoices(r *request, i *session.Session) {
	chosen := cmp.Or(r.Form.Get("scenario"), r.URL.Query().Get("scenario"), exercise.BuiltIns[0].Name)
	if s := keptScenario(i, chosen); s != nil {
		summary := r.Formatter().PartyNames(s.Parties()) + ": " + s.Scenario
		p.Scenarios = []scenarioChoice{{web.Option{Value: chosen, Text: s.Name, Chosen: true}, summary}}
		return
	}

	others := i.Profile().AddresseeChoices(hotline.KindAdvanceNotice, 0)
	for _, c := range others {
		p.Parties = append(p.Parties, web.Option{Value: c.Answer, Text: r.Formatter().PartyName(hotline.Party(c.Answer)),
			Chosen: len(others) == 1 || slices.Contains(r.PostForm[schema.To], c.Answer)})
	}
	for _, b := range exercise.BuiltIns {
		if s := b.Script(); len(s.With) <= len(others) {
			choice := web.Option{Value: b.Name, Text: s.Title(r.Book), Chosen: b.Name == chosen}
			p.Scenarios = append(p.Scenarios, scenarioChoice{choice, s.Say(r.Book, b.Name+"-choice")})
		}
	}
}

// keptScenario returns the file with a digest that this desk has loaded, or nil.
func keptScenario(i *session.Session, digest string) *exercise.Script {
	raw, err := hex.DecodeString(digest)
	if err != nil || len(raw) != 32 {
		return nil
	}
	return exercise.Kept(i.Settings.Home, [32]byte(raw))
}

// announceExercise leads to the review of an announcement.
func announceExercise(r *request, i *session.Session) (*web.Response, error) {
	s, err := r.prepareAnnouncement(i)
	if err != nil {
		return r.showExercises(i, err)
	}
	a := statementsOf(s)
	s.onSent = func() { a.back = i.ExerciseURL(s.act.Sent().Statement.ID) }
	return r.storeConfirmationAndRedirect(i, a), nil
}

func (r *request) prepareAnnouncement(i *session.Session) (*newStatement, error) {
	script, err := r.chosenScenario(i)
	if err != nil {
		return nil, err
	}
	begins := i.Time()
	if typed := r.PostForm.Get("begins"); typed != "" {
		if begins, err = form.ParseTime(form.Answers{"begins": {typed + "Z"}}, "begins"); err != nil {
			return nil, err
		}
	}
	if begins+hotline.Time(script.Lasts) <= i.Time() {
		return nil, fault.SayWrong("begins", "exercise-past")
	}

	// The others must acknowledge it before anything begins.
	urgency := hotline.Routine
	if begins < i.Time()+24*3600_000 {
		urgency = hotline.Priority
	}
	return r.prepareStatement(i, exercise.Announcement(i.Convention(), script, begins, urgency))
}

func (r *request) chosenScenario(i *session.Session) (*exercise.Script, error) {
	chosen := r.PostForm.Get("scenario")
	if s := keptScenario(i, chosen); s != nil && s.Lead != i.Party() {
		return nil, fault.Say(hotline.CodeWrongSender, "", "exercise-lead", "party", s.Lead)
	} else if s != nil {
		return s, nil
	}

	n := slices.IndexFunc(exercise.BuiltIns, func(b exercise.BuiltIn) bool { return b.Name == chosen })
	if n < 0 {
		return nil, fault.SayWrong("scenario", "needed")
	}
	var with []hotline.Party
	for _, p := range r.PostForm[schema.To] {
		with = append(with, hotline.Party(p))
	}
	b := exercise.BuiltIns[n]
	if s := b.Between(i.Party(), with); s != nil {
		return s, nil
	}
	return nil, fault.SayWrong(schema.To, "exercise-parties", "count", len(b.Script().With))
}

// loadScenario keeps the file of a scenario, to announce it or for the exercise that the URL names.
func loadScenario(r *request, i *session.Session) (*web.Response, error) {
	text, err := r.readScenarioFile()
	if err != nil {
		return nil, err
	}
	s, err := exercise.Keep(i.Settings.Home, text)
	if faults, ok := errors.AsType[strict.Faults](err); ok {
		refusal := fault.Explain(fault.Say(fault.CodeFile, "", "bad-scenario", "line", faults[0].Line))
		refusal.Text = err.Error()
		return r.showExercises(i, refusal)
	} else if err != nil {
		return nil, err
	}

	id := r.URL.Query().Get("for")
	if id == "" {
		return web.Redirect("/exercise/" + i.Name + "?scenario=" + hex.EncodeToString(s.Digest[:])), nil
	}
	e, err := i.Reader().Exercise(r.Context(), id)
	if err != nil {
		return nil, err
	}
	if !e.IsOf(s) {
		return nil, fault.Say(fault.CodeFile, "", "other-scenario", "party", e.Lead)
	}
	i.ForgetBusiness()
	return web.Redirect(i.ExerciseURL(e.ID)), nil
}

// readScenarioFile returns the posted file. It keeps one byte more than a script may have, so that
// a larger one is refused.
func (r *request) readScenarioFile() ([]byte, error) {
	defer io.Copy(io.Discard, r.Body) // A browser shows no answer until it has sent all.
	parts, err := r.MultipartReader()
	if err != nil {
		return nil, fault.SayWrong("file", "needed")
	}
	part, err := parts.NextPart()
	if err != nil || part.FileName() == "" {
		return nil, fault.SayWrong("file", "needed")
	}
	return io.ReadAll(io.LimitReader(part, exercise.MaxFile+1))
}
