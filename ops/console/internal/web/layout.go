package web

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// baseLayout is the data of base.html, the layout around every page.
type baseLayout struct {
	*Response
	Language   codebook.Language
	Languages  []languageOption
	Notice     []string // remark that the translation is unreviewed
	Path       string   // path of the current page
	ReturnURL  string   // Path with the query
	Query      string   // the words in the search box
	Self       string   // the officer's role name
	Roles      string
	MayWarn    bool // under some convention
	mayTriage  bool
	Party      hotline.Party
	Convention string
	Sections   []section
	Several    bool // the officer works under more than one convention
	Lost       []unreachableGroup
	Closed     []error // errors of conventions that failed to open
	session.AlarmSoundState
	Readiness ready.Severity // severity of the worst readiness finding; "" means ready
	Locked    bool
	Mobile    []mobileStatus
	Forgotten uint64       // as in the request
	Now       hotline.Time // the current time by the group's clock
	Drift     hotline.Time // how far this machine's clock is behind; 0 if it is right
	ActNow    string       // shown while the log's time is ahead
}

// languageOption is one entry of the menu in which the officer chooses the display language.
type languageOption struct {
	Tag  codebook.Language
	Name string // the language's own name for itself
}

var LanguageNames = map[codebook.Language]string{codebook.Arabic: "العربية", codebook.Chinese: "中文",
	codebook.English: "English",
	codebook.French:  "Français", codebook.Russian: "Русский", codebook.Spanish: "Español"}

// TextDirection returns the direction of the reader's language for HTML.
func (f *baseLayout) TextDirection() string { return f.Language.Direction() }

// AutoRefreshes reports whether the page reloads by itself where script is off. Only pages without
// fields do, because a reload loses what was typed.
func (f *baseLayout) AutoRefreshes() bool {
	return slices.Contains([]string{"now", "cases", "states", "system", "statement", "rota"}, f.Name)
}

// section is one entry of the side navigation.
type section struct {
	Name, Path, Label string
	Count             uint64
	Urgent, Current   bool
}

// addNavigation adds the navigation, and marks the section to which the current path belongs.
func (f *baseLayout) addNavigation(r *Request, cases, hits uint64) {
	word, _, _ := strings.Cut(strings.TrimPrefix(f.Path, "/"), "/")
	add := func(s section, words ...string) {
		s.Current = slices.Contains(words, word)
		f.Sections = append(f.Sections, s)
	}
	add(section{Name: "now", Path: "/", Label: r.Translate("nav-now"), Count: f.Waiting,
		Urgent: f.Ring == view.RingFlash}, "", "board")
	add(section{Name: "cases", Path: "/cases", Label: r.Translate("cases"), Count: cases}, "cases", "case")
	add(section{Name: "states", Path: "/states", Label: r.Translate("nav-states")}, "states", "state")
	if f.mayTriage {
		add(section{Name: "hits", Path: "/hits", Label: r.Translate("nav-hits"), Count: hits}, "hits")
	}
	add(section{Name: "shift", Path: "/shift", Label: r.Translate("shift")}, "shift", "mobile", "rota")
	add(section{Name: "system", Path: "/system", Label: r.Translate("nav-system")}, "system", "picture")
	add(section{Name: "more", Path: "/write", Label: r.Translate("nav-more")}, "write")
}

// unreachableGroup describes one of our groups of which no node gives a current answer.
type unreachableGroup struct {
	Instrument string
	Since      hotline.Time // time of the group's last answer; 0 if none
	Why        *officer.Failure
}

// NewBaseLayout returns the layout around a response. closed holds the errors of the conventions
// that failed to open.
func (r *Request) NewBaseLayout(v *Response, closed []error) *baseLayout {
	f := &baseLayout{Response: v, Language: r.Language(), Notice: unreviewedLanguageNotice(r.Book), Path: r.URL.Path,
		Several: len(r.Site.Sessions) > 1, Locked: r.Site.Lock.IsLocked(), Closed: closed,
		Now: r.Now(), Forgotten: r.Forgotten}
	for _, l := range codebook.Languages {
		f.Languages = append(f.Languages, languageOption{l, LanguageNames[l]})
	}
	if f.ReturnURL = f.Path; r.Method == http.MethodGet {
		f.ReturnURL = r.URL.RequestURI()
	}
	if f.Path == "/search" {
		f.Query = r.TypedWords("q")
	}
	var cases, hits uint64
	for _, i := range r.Sessions() {
		f.Self, f.Party, f.Convention, f.Roles = i.Self.Name, i.Party(), i.Name, formatRoleList(r.Book, i.Self.Roles)
		f.MayWarn, f.mayTriage = f.MayWarn || i.MaySignKind(hotline.KindAssessment), f.mayTriage || i.Profile().MayTriage()
		p := i.CurrentStatus()
		if p.Status != nil {
			open := i.FindCases(officer.CaseFilter{Open: true}, 0)
			cases, hits = cases+uint64(open.Total), hits+p.Status.Triage
		}
		if v := p.Status; v != nil && len(v.Duties) > 0 && prose.LogAhead(v.Time, v.Clock) {
			f.ActNow = r.Text("attention.act-now")
		}
		if p.Drift != 0 && f.Drift == 0 {
			// Measure this machine's clock drift against one group only: the groups of all
			// conventions agree on the time.
			f.Drift = p.Drift
			f.Now += p.Drift
		}
		if p.Lost != nil {
			f.Lost = append(f.Lost,
				unreachableGroup{i.Name, hotline.Time(max(0, p.At.UnixMilli())), officer.Explain(p.Lost)})
		}
		if p.Status == nil || p.Lost != nil {
			f.Readiness = ready.Broken
		} else if list := p.ReadinessFindings(); len(list) > 0 && f.Readiness != ready.Broken {
			f.Readiness = list[0].Severity
		} else if len(p.UnseenDesks) > 0 {
			f.Readiness = cmp.Or(f.Readiness, ready.Degraded)
		}
	}
	// This page may have met a stale answer before the cached status has.
	if s := desk.StaleAnswer(r.Context()); s != nil && f.Lost == nil {
		f.Readiness, f.Lost = ready.Broken, []unreachableGroup{{cmp.Or(r.PathValue("instrument"), f.Convention),
			s.AsOf, officer.Explain(officer.CheckCurrent(r.Context()))}}
	}
	f.AlarmSoundState = r.Site.Sessions.CurrentAlarmSoundState(r.Book)
	f.Mobile = r.mobileStatuses()
	f.addNavigation(r, cases, hits)
	return f
}

// unreviewedLanguageNotice returns the caution that the translation has not been reviewed, in that
// language and in English. It returns nil for a reviewed translation.
func unreviewedLanguageNotice(b *codebook.Book) []string {
	if b.Reviewed() {
		return nil
	}
	english := codebook.Open(codebook.English)
	return slices.Compact([]string{b.Text("console.unreviewed"), english.Text("console.unreviewed")})
}

// ReadinessCSSClass returns the CSS class of the dot that shows our group's readiness.
func (f *baseLayout) ReadinessCSSClass() string { return severityClass(f.Readiness) }

// ShowsAlarm reports whether the page itself shows the most urgent alarm. Other pages show a notice
// about it.
func (f *baseLayout) ShowsAlarm() bool {
	return f.Name == "now" || f.Urgent != nil && f.About == f.Urgent.Subject
}

func formatRoleList(b *codebook.Book, roles []hotline.Role) string {
	var words []string
	for _, role := range roles {
		words = append(words, b.Word(codebook.Roles, string(role)))
	}
	return b.List(words)
}
