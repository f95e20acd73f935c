package console

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// frame is the data of base.html, the layout around every page.
type frame struct {
	*response
	Language   codebook.Language
	Languages  []language
	Notice     []string // remark that the translation is unreviewed
	Path       string   // path of the current page
	Place      string   // Path with the query
	Query      string   // the words in the search box
	Self       string   // the officer's role name
	Roles      string
	Party      hotline.Party
	Convention string
	Sections   []section
	Several    bool // the officer works under more than one convention
	Lost       []lostGroup
	Closed     []error // errors of conventions that failed to open
	Urgent     *alarm  // the most urgent statement that waits; nil means none
	Answers    []answered
	Calls      []desk.Event // pages that are calling this officer
	Locked     bool
	Now        hotline.Time // the current time by the group's clock
	Drift      hotline.Time // how far this machine's clock is behind; 0 if it is right
}

// language is one choice of the reader.
type language struct {
	Tag  codebook.Language
	Name string // the language's own name for itself
}

var languageNames = map[codebook.Language]string{codebook.Arabic: "العربية", codebook.Chinese: "中文",
	codebook.English: "English",
	codebook.French:  "Français", codebook.Russian: "Русский", codebook.Spanish: "Español"}

// Direction returns the direction of the reader's language for HTML.
func (f *frame) Direction() string { return f.Language.Direction() }

// Reloads reports whether the page reloads by itself where script is off. Only pages without
// fields do, because a reload loses what was typed.
func (f *frame) Reloads() bool {
	return slices.Contains([]string{"alarm", "board", "now", "cases", "states", "system", "statement"}, f.Name)
}

// section is one entry of the side navigation.
type section struct {
	Name, Path, Label string
	Count             uint64
	Urgent, Current   bool
}

// addSections adds the navigation. A section is current if the path begins with one of its words.
func (f *frame) addSections(r *request, cases, hits uint64) {
	word, _, _ := strings.Cut(strings.TrimPrefix(f.Path, "/"), "/")
	add := func(s section, words ...string) {
		s.Current = slices.Contains(words, word)
		f.Sections = append(f.Sections, s)
	}
	now := section{Name: "now", Path: "/", Label: r.translate("nav-now")}
	if f.Urgent != nil {
		now.Count, now.Urgent = f.Urgent.Row.Count+uint64(f.Urgent.More), f.Urgent.Flash()
	}
	add(now, "", "board")
	add(section{Name: "cases", Path: "/cases", Label: r.translate("cases"), Count: cases}, "cases", "case")
	add(section{Name: "states", Path: "/states", Label: r.translate("nav-states")}, "states", "state")
	add(section{Name: "hits", Path: "/hits", Label: r.translate("nav-hits"), Count: hits}, "hits")
	add(section{Name: "shift", Path: "/shift", Label: r.translate("shift")}, "shift")
	add(section{Name: "system", Path: "/system", Label: r.translate("nav-system")}, "system", "picture")
	add(section{Name: "more", Path: "/write", Label: r.translate("nav-more")}, "write")
}

// countLiveCases returns the number of cases in which either side still owes something.
func countLiveCases(v *desk.StatusView) uint64 {
	cases := map[hotline.CaseID]bool{}
	for _, row := range view.DutyRows(v).Rows {
		if row.Duty.Case != nil {
			cases[*row.Duty.Case] = true
		}
	}
	return uint64(len(cases))
}

// Ring returns how the console rings: flash without a pause, slow once a minute, or not at all.
func (f *frame) Ring() string {
	switch {
	case f.Urgent != nil && f.Urgent.Flash():
		return "flash"
	case f.Urgent != nil, len(f.Calls) > 0, len(f.Lost) > 0:
		// no alarm can arrive from a lost group
		return "slow"
	}
	return ""
}

// lostGroup is a group that does not answer.
type lostGroup struct {
	Instrument string
	Since      hotline.Time // time of the group's last answer; 0 if none
	Why        *officer.Failure
}

// explained is a failure in the reader's language.
type explained struct {
	Field, Text, Next string
	Detail            string // technical detail in English, or ""
}

// answered is an acknowledgement of this sitting.
type answered struct {
	answer
	Instrument string
}

// shownFor is the time for which every console names the officer of the last acknowledgement.
const shownFor = 10 * time.Minute

func (c *Console) newFrame(r *request, v *response) *frame {
	f := &frame{response: v, Language: r.Language(), Notice: r.Notice(), Path: r.URL.Path,
		Several: len(c.current) > 1, Locked: c.lock.isLocked(), Closed: c.Closed,
		Now: hotline.Time(c.Now().UnixMilli())}
	for _, l := range codebook.Languages {
		f.Languages = append(f.Languages, language{l, languageNames[l]})
	}
	if f.Place = f.Path; r.Method == http.MethodGet {
		f.Place = r.URL.RequestURI()
	}
	if f.Path == "/search" {
		f.Query = r.URL.Query().Get("q")
	}
	var cases, hits uint64
	for _, i := range c.conventionDesks() {
		f.Self, f.Party, f.Convention, f.Roles = i.Self.Name, i.Party(), i.Name, listRoles(r.Book, i.Self.Roles)
		p := i.currentSnapshot()
		if p.Status != nil {
			cases, hits = cases+countLiveCases(p.Status), hits+p.Status.Triage
		}
		if p.Drift != 0 && f.Drift == 0 {
			// one group's clock drift is enough, since groups agree on the time
			f.Drift = p.Drift
			f.Now += p.Drift
		}
		if p.Lost != nil {
			f.Lost = append(f.Lost, lostGroup{i.Name, hotline.Time(max(0, p.At.UnixMilli())), officer.Explain(p.Lost)})
		}
		for _, e := range p.Calls {
			if f.Now-e.Time < hotline.Time(shownFor.Milliseconds()) && p.isDutyOpen(&e) {
				f.Calls = append(f.Calls, e)
			}
		}
		for _, a := range p.Answers {
			if f.Now-a.At < hotline.Time(shownFor.Milliseconds()) {
				f.Answers = append(f.Answers, answered{a, i.Name})
			}
		}
	}
	// Read this last, so that no statement shows as both acknowledged and waiting.
	f.Urgent = c.mostUrgentAlarm(r.Book)
	f.trimAcknowledgements()
	f.addSections(r, cases, hits)
	return f
}

func listRoles(b *codebook.Book, roles []hotline.Role) string {
	var words []string
	for _, role := range roles {
		words = append(words, b.Word(codebook.Roles, string(role)))
	}
	return b.List(words)
}

// trimAcknowledgements drops older acknowledgements, which in a busy hour would push the alarm off
// the screen.
func (f *frame) trimAcknowledgements() {
	most := 3
	if f.Urgent != nil {
		most = 1
	}
	slices.SortStableFunc(f.Answers, func(a, b answered) int { return cmp.Compare(b.At, a.At) })
	f.Answers = f.Answers[:min(len(f.Answers), most)]
}
