package console

import (
	"cmp"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// templates holds every view in one language, by name.
type templates struct {
	views map[string]*template.Template
}

// frame is the data of base.html, the layout around every page.
type frame struct {
	*response
	Language  codebook.Language
	Languages []language
	Notice    []string // remark that the translation is unreviewed
	Path      string   // path of the current page
	Self      string   // the officer's role name
	Several   bool     // the officer works under more than one convention
	Lost      []lostGroup
	Closed    []error // errors of conventions that failed to open
	Urgent    *alarm  // the most urgent statement that waits; nil means none
	Answers   []answered
	Calls     []desk.Event // pages that are calling this officer
	Locked    bool
	Now       hotline.Time // the current time by the group's clock
	Drift     hotline.Time // how far this machine's clock is behind; 0 if it is right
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
func (f *frame) Direction() string {
	if f.Language == codebook.Arabic {
		return "rtl"
	}
	return "ltr"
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
	for _, i := range c.conventionDesks() {
		f.Self = i.Self.Name
		p := i.currentSnapshot()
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
	return f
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

// loadTemplates reads the views in every language.
func loadTemplates() map[codebook.Language]*templates {
	books := map[codebook.Language]*templates{}
	for _, l := range codebook.Languages {
		books[l] = loadLanguage(codebook.Open(l))
	}
	return books
}

func loadLanguage(b *codebook.Book) *templates {
	base := template.Must(template.New("base.html").Funcs(templateFuncs(b)).ParseFS(embedded, "html/base.html",
		"html/parts.html"))
	names, err := fs.Glob(embedded, "html/*.html")
	if err != nil {
		panic("console: " + err.Error())
	}
	t := &templates{map[string]*template.Template{}}
	for _, name := range names {
		if short := strings.TrimSuffix(path.Base(name), ".html"); short != "base" && short != "parts" {
			t.views[short] = template.Must(template.Must(base.Clone()).ParseFS(embedded, name))
		}
	}
	return t
}

func (t *templates) write(w io.Writer, f *frame) error {
	return t.views[f.Name].ExecuteTemplate(w, "base.html", f)
}

// templateFuncs returns the functions of the templates, in the language of a codebook.
func templateFuncs(b *codebook.Book) template.FuncMap {
	return template.FuncMap{
		"say": func(name string, args ...any) string {
			return b.Text(codebook.Key("console."+name), toStrings(args)...)
		},
		"sheet": func(name string, args ...any) string { return b.Say(name, toStrings(args)...) },
		"write": func(name string, args ...any) string {
			return b.Text(codebook.Key("write."+name), toStrings(args)...)
		},
		"word": func(group, code string) string { return b.Word(codebook.Group(group), code) },
		"kind": b.Kind, "status": b.Status, "precedence": b.Precedence, "duty": b.Duty,
		"seat": func(s hotline.Seats) string { return b.Word(codebook.Seats, s.String()) }, "fixed": b.Fixed,
		"mark":  func(s hotline.Status) string { return codebook.MarkOf(s).Sign },
		"local": localTime, "utc": utcTime, "iso": view.Clock,
		"span": func(until, now hotline.Time) string {
			return view.Span(time.Duration(max(until-now, now-until)) * time.Millisecond)
		},
		"lower": strings.ToLower,
		"explain": func(f *officer.Failure) (x explained) {
			x.Field = f.Field
			x.Text, x.Next, x.Detail = f.In(b)
			return x
		},
		"join":     func(list []string) string { return strings.Join(list, " ") },
		"sentence": codebook.Sentence,
		"list":     func(values ...any) []any { return values },
		"pieces":   splitAtTimes,
		"at":       func(t, now hotline.Time) moment { return moment{t, now} },
	}
}

// toStrings returns the values of a template as texts.
func toStrings(args []any) []string {
	list := make([]string, len(args))
	for i, a := range args {
		list[i] = fmt.Sprint(a)
	}
	return list
}

// piece is a part of a text: a time, which stays on one line and reads from left to right in every
// language, or other words.
type piece struct {
	Text   string
	IsTime bool
}

var timeInText = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)

func splitAtTimes(text string) (list []piece) {
	end := 0
	for _, at := range timeInText.FindAllStringIndex(text, -1) {
		list = append(list, piece{Text: text[end:at[0]]}, piece{text[at[0]:at[1]], true})
		end = at[1]
	}
	return append(list, piece{Text: text[end:]})
}

// moment is a time as seen from another one, for the parts "clock" and "left".
type moment struct{ At, Now hotline.Time }

// localTime returns a time by this machine's clock: the hour alone if the day is today.
func localTime(t, now hotline.Time) string { return formatTime(t, now, time.Local) }

// utcTime returns a time in UTC.
func utcTime(t, now hotline.Time) string { return formatTime(t, now, time.UTC) }

func formatTime(t, now hotline.Time, zone *time.Location) string {
	at, today := time.UnixMilli(int64(t)).In(zone), time.UnixMilli(int64(now)).In(zone)
	if at.YearDay() == today.YearDay() && at.Year() == today.Year() {
		return at.Format("15:04")
	}
	return at.Format("2006-01-02 15:04")
}
