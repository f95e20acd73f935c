package web

import (
	"cmp"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// layout is the data of layout.html, the frame around every page.
type layout struct {
	*Response
	Main       template.HTML // the view itself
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
	Lost       []unreachableGroup
	Closed     []ClosedConvention
	session.AlarmSoundState
	Readiness ready.Severity // severity of the worst readiness finding; "" means ready
	Locked    bool
	Mobile    []MobileStatus
	Forgotten uint64       // as in the request
	Now       hotline.Time // the current time by the group's clock
	Drift     string       // how far this machine's clock is wrong; "" if it is right
	ActNow    string       // shown while the log's time is ahead

	IsPractice, HasCoach bool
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
func (f *layout) TextDirection() string { return f.Language.Direction() }

// AutoRefreshes reports whether the page reloads by itself where script is off. Only pages without
// fields do, because a reload loses what was typed.
func (f *layout) AutoRefreshes() bool {
	return slices.Contains([]string{"now", "cases", "states", "system", "statement", "rota"}, f.Name)
}

// section is one entry of the side navigation.
type section struct {
	Name, Path, Label string
	Count             uint64
	Urgent, Current   bool
}

// addNavigation adds the navigation, and marks the section to which the current path belongs.
func (f *layout) addNavigation(r *Request, cases, hits uint64) {
	word, _, _ := strings.Cut(strings.TrimPrefix(f.Path, "/"), "/")
	add := func(s section, words ...string) {
		s.Current = slices.Contains(words, word)
		f.Sections = append(f.Sections, s)
	}
	add(section{Name: "now", Path: "/", Label: r.Translate("nav-now"), Count: f.Waiting,
		Urgent: f.Ring == board.RingFlash}, "", "board")
	add(section{Name: "cases", Path: "/cases", Label: r.Translate("cases"), Count: cases}, "cases", "case")
	add(section{Name: "states", Path: "/states", Label: r.Translate("nav-states")}, "states", "state")
	if f.mayTriage {
		add(section{Name: "hits", Path: "/hits", Label: r.Translate("nav-hits"), Count: hits}, "hits")
	}
	add(section{Name: "shift", Path: "/shift", Label: r.Translate("shift")}, "shift", "mobile", "rota", "exercise")
	add(section{Name: "system", Path: "/system", Label: r.Translate("nav-system")}, "system", "picture")
	add(section{Name: "more", Path: "/write", Label: r.Translate("nav-more")}, "write")
}

// unreachableGroups returns those of our groups that give no current answer.
func (r *Request) unreachableGroups() []unreachableGroup {
	last := ""
	for _, i := range r.Sessions() {
		last = i.Name
		if p := i.CurrentStatus(); p.Lost != nil && !r.isLostRead {
			r.lost = append(r.lost, unreachableGroup{i.Name, hotline.Time(max(0, p.At.UnixMilli())), fault.Explain(p.Lost)})
		}
	}
	r.isLostRead = true
	// This page may have met a stale answer before the cached status has.
	if s := desk.StaleAnswer(r.Context()); s != nil && r.lost == nil {
		name := cmp.Or(r.PathValue("instrument"), last)
		return []unreachableGroup{{name, s.AsOf, fault.Explain(query.CheckCurrent(r.Context()))}}
	}
	return r.lost
}

// MayBeOutdated reports whether some group gives no current answer, or a convention stayed closed,
// so that an empty list proves nothing. Call it after all that the view reads.
func (r *Request) MayBeOutdated() bool { return r.unreachableGroups() != nil || r.Site.Closed != nil }

// newLayout returns the layout around a response.
func (r *Request) newLayout(v *Response) *layout {
	f := &layout{Response: v, Language: r.Language(), Notice: unreviewedLanguageNotice(r.Book), Path: r.URL.Path,
		Locked: r.Site.Lock.IsLocked(),
		Now:    r.Site.GroupTime(), Forgotten: r.Forgotten, IsPractice: r.Site.IsPractice(), HasCoach: r.Site.HasCoach}
	if drift := time.Duration(r.Site.drift()) * time.Millisecond; drift != 0 {
		f.Drift = words.FormatDuration(drift.Abs())
	}
	for _, l := range codebook.Languages {
		f.Languages = append(f.Languages, languageOption{l, LanguageNames[l]})
	}
	if f.ReturnURL = f.Path; r.Method == http.MethodGet {
		f.ReturnURL = r.URL.RequestURI()
	}
	if f.Path == "/search" {
		f.Query = r.TypedWords("q")
	}
	var inCases, hits uint64
	for _, i := range r.Sessions() {
		f.Self, f.Party, f.Convention, f.Roles = i.Self.Name, i.Party(), i.Name, formatRoleList(r.Book, i.Self.Roles)
		f.MayWarn, f.mayTriage = f.MayWarn || i.MayWarn(), f.mayTriage || i.Profile().MayTriage()
		p := i.CurrentStatus()
		if p.Status != nil {
			open := i.FindCases(cases.CaseFilter{Open: true}, 0)
			inCases, hits = inCases+uint64(open.Total), hits+p.Status.Triage
		}
		if v := p.Status; v != nil && len(v.Duties) > 0 && prose.LogAhead(v.Time, v.Clock) {
			f.ActNow = r.Text("attention.act-now")
		}
		if p.Status == nil || p.Lost != nil {
			f.Readiness = ready.Broken
		} else if list := p.ReadinessFindings(); len(list) > 0 && f.Readiness != ready.Broken {
			f.Readiness = list[0].Severity
		} else if len(p.UnseenDesks) > 0 {
			f.Readiness = cmp.Or(f.Readiness, ready.Degraded)
		}
	}
	f.Lost, f.Closed = r.unreachableGroups(), r.Site.Closed
	if r.MayBeOutdated() {
		f.Readiness = ready.Broken
	}
	f.AlarmSoundState = r.Site.Sessions.CurrentAlarmSoundState(r.Book)
	f.Mobile = r.MobileStatuses()
	f.addNavigation(r, inCases, hits)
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
func (f *layout) ReadinessCSSClass() string { return severityClass(f.Readiness) }

// AnnouncedAlarm returns the alarm that the page must point to because it does not show it, or nil.
func (f *layout) AnnouncedAlarm() *session.Alarm {
	if !f.Intrudes || f.Urgent == nil || f.Name == "now" || f.About == f.Urgent.Subject {
		return nil
	}
	return f.Urgent
}

// AlarmCSSClass returns the colour of the notice about the most urgent alarm.
func (f *layout) AlarmCSSClass() string {
	return map[board.Ring]string{board.RingFlash: "bad", board.RingSlow: "warn"}[f.Urgent.AlarmSound()]
}

// PullsToNow reports whether the most urgent alarm is urgent enough for ring.js to open Now.
func (f *layout) PullsToNow() bool {
	return f.Urgent != nil && f.Urgent.Precedence <= hotline.Immediate
}

func formatRoleList(b *codebook.Book, roles []hotline.Role) string {
	var words []string
	for _, role := range roles {
		words = append(words, b.Word(codebook.Roles, string(role)))
	}
	return b.List(words)
}
