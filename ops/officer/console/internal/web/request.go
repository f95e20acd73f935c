// Package web holds what the screens of packages read and write have in common. A [View] turns a
// [Request] into a [Response], which a [Template] makes from the view's data.
//
//	html/layout.html  the frame of every page; layout.go fills it
//	html/views/       one template for each screen
//	html/parts/       the templates that screens are built from; each names the Go type that it takes
//	files/            style sheets and scripts
//	templates.go      ties the template of a view to the type of its data
//	render.go         parses and runs the templates; funcs.go has the functions that they can call
//	request.go        the request, with the reader's language; site.go has what requests share
//	posted.go         reads a form, and gives back what was typed into one that is refused
//	kept.go           keeps typed words out of the browser's history
//	escape.go         makes addresses and unprintable characters safe on a finished page
//	times.go          how a time is written
//
// Each other file lays out one part of a page: a statement (statement.go for signing, panel.go for
// reading), a hit, the box for a message (compose.go), an error, and so on. A part that only one of
// the two packages shows belongs to that package.
package web

import (
	"errors"
	"net/http"
	"strconv"

	"golang.org/x/text/collate"
	tags "golang.org/x/text/language"

	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

// Response is what a view returns: a page ([Template.Show]), a redirect or a download.
type Response struct {
	Name     string           // name of the template
	Title    string           // page title in the reader's language; never content (kept.go)
	Status   int              // HTTP status of an error page
	Refused  bool             // the page is a form, shown again because what it posted was refused
	data     any              // of the type that the [Template] declares
	About    hotline.ID       // the statement or draft that the page shows, if it is only one
	Location string           // if set, redirect to this path
	Cookie   *http.Cookie     // cookie to set, or nil
	Download http.HandlerFunc // if set, sends a file instead of a template
}

// Redirect redirects the browser, so that a reload does not repeat a POST.
func Redirect(targetURL string) *Response { return &Response{Location: targetURL} }

// Request is an HTTP request with the codebook of the reader's language.
type Request struct {
	*http.Request
	*codebook.Book
	Site      *Site
	Forgotten uint64          // how often a state had been replaced when the request began
	Act       *desk.Act       // keeps the group's answers until the response is written
	Times     words.TimeStyle // of [Request.Formatter]

	// lost lists the groups whose cached status said that they give no answer. It is read once,
	// so that a view and the banner above it cannot contradict each other.
	lost       []unreachableGroup
	isLostRead bool
}

// unreachableGroup describes one of our groups of which no node gives a current answer.
type unreachableGroup struct {
	Instrument string
	Since      hotline.Time // time of the group's last answer; 0 if none
	Why        *fault.Failure
}

// NeedsToken reports whether the officer can end the outage, by connecting or touching their token.
func (g unreachableGroup) NeedsToken() bool {
	return errors.Is(g.Why, token.ErrGone) || errors.Is(g.Why, token.ErrTouch)
}

// Formatter returns a formatter for the reader's language.
func (r *Request) Formatter() *words.Formatter { return r.FormatterWith(r.Times) }

// FormatterWith is Formatter for a part of a page that has its own way of writing a time.
func (r *Request) FormatterWith(times words.TimeStyle) *words.Formatter {
	p := &words.Formatter{Book: r.Book, Compact: true, Times: times}
	if times == words.ShortTimes {
		p.Now = r.Now()
	}
	return p
}

// KindName names a kind of statement in the officer's words.
func (r *Request) KindName(k hotline.Kind) string { return r.Formatter().KindName(k) }

// Translate returns a text from the codebook's group "console" in the reader's language.
func (r *Request) Translate(name string, args ...string) string {
	return r.Text(codebook.Key("console."+name), args...)
}

// Sessions returns the officer's session for each convention, with its newest documents.
func (r *Request) Sessions() []*session.Session { return r.Site.Sessions.Current() }

// IsUpload reports whether the request posts a form that may hold a file.
func (r *Request) IsUpload() bool { return auth.IsUpload(r.Request) }

// SessionFromURL returns the session of the convention that the URL's path names.
func (r *Request) SessionFromURL() (*session.Session, error) {
	for _, i := range r.Sessions() {
		if i.Name == r.PathValue("instrument") {
			return i, nil
		}
	}
	return nil, fault.Say(hotline.CodeNotFound, "", "unknown-instrument", "name", r.PathValue("instrument"))
}

// View answers a request.
type View func(*Request) (*Response, error)

// anyRequest is a request, or a type that embeds one.
type anyRequest interface {
	SessionFromURL() (*session.Session, error)
}

// WithSession adapts a view that needs the session of the convention in the URL's path.
func WithSession[R anyRequest](show func(R, *session.Session) (*Response, error)) func(R) (*Response, error) {
	return func(r R) (*Response, error) {
		i, err := r.SessionFromURL()
		if err != nil {
			return nil, err
		}
		return show(r, i)
	}
}

// LanguageCookie holds the language that the reader has chosen.
const LanguageCookie = "language"

// TranslateFormText returns a text from the codebook's group "write".
func (r *Request) TranslateFormText(name string, args ...string) string {
	return r.Text(codebook.Key("write."+name), args...)
}

// Now returns the time by this machine's clock.
func (r *Request) Now() hotline.Time { return hotline.TimeOf(r.Site.Now()) }

// PaginationOffset returns how many of the newest items a list leaves out. An invalid value means
// none.
func (r *Request) PaginationOffset() int {
	const most = 1 << 30 // The limit keeps sums of offsets from overflowing.
	n, _ := strconv.Atoi(r.FormValue("skip"))
	return min(max(0, n), most)
}

// CompareByName returns a function that orders parties by their names in the reader's language.
func (r *Request) CompareByName() func(x, y hotline.Party) int {
	order, p := collate.New(tags.Make(string(r.Language()))), r.Formatter()
	return func(x, y hotline.Party) int { return order.CompareString(p.PartyName(x), p.PartyName(y)) }
}

// CaseFromURL returns the case that the URL's path names.
func (r *Request) CaseFromURL() (hotline.CaseID, error) {
	id, err := strict.ID(r.PathValue("id"))
	if err != nil {
		err = fault.SayWrong("", "no-id", "answer", r.PathValue("id"), "least", hotline.MinIDDigits,
			"most", 2*len(hotline.ID{}))
	}
	return hotline.CaseID{Party: hotline.Party(r.PathValue("party")), ID: id}, err
}
