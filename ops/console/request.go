package console

import (
	"net/http"
	"strconv"

	"golang.org/x/text/collate"
	tags "golang.org/x/text/language"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict"
)

// response is what a view returns: a template with its data, a redirect or a download.
type response struct {
	Name     string // name of the template
	Title    string // page title in the reader's language; never content (kept.go)
	Status   int    // HTTP status of an error page
	Refused  bool   // the page is a form, shown again because what it posted was refused
	Data     any
	About    hotline.ID       // the statement or draft that the page shows, if it is only one
	location string           // if set, redirect to this path
	cookie   *http.Cookie     // cookie to set, or nil
	download http.HandlerFunc // if set, sends a file instead of a template
}

// redirect redirects the browser, so that a reload does not repeat a POST.
func redirect(targetURL string) *response { return &response{location: targetURL} }

// request is an HTTP request with the codebook of the reader's language.
type request struct {
	*http.Request
	*codebook.Book
	console   *Console
	forgotten uint64    // Console.forgotten when the request began
	act       *desk.Act // keeps the group's answers until the response is written
}

// formatter returns a formatter for the reader's language.
func (r *request) formatter() *view.Formatter { return &view.Formatter{Book: r.Book, Compact: true} }

// kindName names a kind of statement in the officer's words.
func (r *request) kindName(k hotline.Kind) string { return r.formatter().KindName(k) }

// translate returns a text from the codebook's group "console" in the reader's language.
func (r *request) translate(name string, args ...string) string {
	return r.Text(codebook.Key("console."+name), args...)
}

// sessionFromURL returns the session of the convention that the URL's path names.
func (r *request) sessionFromURL() (*conventionSession, error) {
	for _, i := range r.console.conventionSessions() {
		if i.Name == r.PathValue("instrument") {
			return i, nil
		}
	}
	return nil, officer.Say(hotline.CodeNotFound, "", "unknown-instrument", "name", r.PathValue("instrument"))
}

// viewFunc answers a request.
type viewFunc func(*request) (*response, error)

// withConventionSession adapts a view that needs the session of the convention in the URL's path.
func withConventionSession(show func(*request, *conventionSession) (*response, error)) viewFunc {
	return func(r *request) (*response, error) {
		i, err := r.sessionFromURL()
		if err != nil {
			return nil, err
		}
		return show(r, i)
	}
}

// languageCookie holds the language that the reader has chosen.
const languageCookie = "language"

// codebookFor returns the codebook of the reader's chosen language, or of the default one.
func (c *Console) codebookFor(r *http.Request) *codebook.Book {
	if cookie, err := r.Cookie(languageCookie); err == nil {
		if l, ok := codebook.ParseLanguage(cookie.Value); ok {
			return c.book(l)
		}
	}
	return c.book(c.Language)
}

// translateFormText returns a text from the codebook's group "write".
func (r *request) translateFormText(name string, args ...string) string {
	return r.Text(codebook.Key("write."+name), args...)
}

func (r *request) now() hotline.Time { return hotline.Time(r.console.Now().UnixMilli()) }

// paginationOffset returns how many of the newest items a list leaves out. An invalid value means
// none.
func (r *request) paginationOffset() int {
	const most = 1 << 30 // The limit keeps sums of offsets from overflowing.
	n, _ := strconv.Atoi(r.FormValue("skip"))
	return min(max(0, n), most)
}

// compareByName returns a function that orders parties by their names in the reader's language.
func (r *request) compareByName() func(x, y hotline.Party) int {
	order, p := collate.New(tags.Make(string(r.Language()))), r.formatter()
	return func(x, y hotline.Party) int { return order.CompareString(p.PartyName(x), p.PartyName(y)) }
}

// dutyName names a duty in the officer's words.
func dutyName(f *view.Formatter, d hotline.Duty) string {
	if d == hotline.DutySupplement || d == hotline.DutyAwaitSupplement {
		return f.KindName(hotline.KindSupplement)
	}
	return f.Duty(d)
}

// caseFromURL returns the case that the URL's path names.
func (r *request) caseFromURL() (hotline.CaseID, error) {
	id, err := strict.ID(r.PathValue("id"))
	if err != nil {
		err = officer.SayWrong("", "no-id", "answer", r.PathValue("id"), "least", hotline.MinIDDigits,
			"most", 2*len(hotline.ID{}))
	}
	return hotline.CaseID{Party: hotline.Party(r.PathValue("party")), ID: id}, err
}
