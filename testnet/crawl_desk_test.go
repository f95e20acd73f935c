package testnet

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"example.org/hotline/hotline"
)

// browser is an officer at a desk.
type browser struct {
	c      *crawl
	name   string
	login  struct{ Address, User, Password string }
	routes *http.ServeMux
}

// desk returns the desk of an officer, and starts it the first time.
func (c *crawl) desk(name string) *browser {
	if c.desks[name] != nil {
		return c.desks[name]
	}
	b := &browser{c: c, name: name, routes: http.NewServeMux()}
	for _, pattern := range c.listRoutes() {
		b.routes.Handle(pattern, http.NotFoundHandler())
	}
	cmd := exec.CommandContext(c.Context(), filepath.Join(c.bin, "hotline"), "console", "--home", c.home(name),
		"--by-address", "--no-browser", "--json")
	out, err := cmd.StdoutPipe()
	c.must(err)
	c.must(cmd.Start())
	c.Cleanup(func() { _ = cmd.Wait() }) // the end of the context has killed it
	c.must(json.NewDecoder(out).Decode(&b.login))
	c.desks[name], c.reached["hotline console"] = b, true
	c.await("the desk of "+name, func() bool { return markers.MatchString(b.open("/cases", nil).text) })
	return b
}

// RoundTrip logs in, and notes the routes that answer.
func (b *browser) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.SetBasicAuth(b.login.User, b.login.Password)
	answer, err := http.DefaultTransport.RoundTrip(r)
	if _, pattern := b.routes.Handler(r); err == nil && answer.StatusCode < http.StatusBadRequest {
		b.c.reached[pattern] = true
	}
	return answer, err
}

// page is a view or a download.
type page struct {
	path, text string
	links      []link
	forms      []form
}

// link has as its context the markers of its own text, or else those of its page.
type link struct{ path, text, context string }

// form is what pressing one button posts.
type form struct {
	action string
	values url.Values
}

// open fetches a path, or posts values to it. It checks whatever is made to leave the desk.
func (b *browser) open(path string, values url.Values) *page {
	client, address := &http.Client{Transport: b, Timeout: patience}, strings.TrimSuffix(b.login.Address, "/")+path
	get := client.Get
	if values != nil {
		get = func(address string) (*http.Response, error) { return client.PostForm(address, values) }
	}
	answer, err := get(address)
	b.c.must(err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	b.c.must(err)
	p := &page{path: answer.Request.URL.Path, text: string(text)}
	if archive, err := zip.NewReader(bytes.NewReader(text), int64(len(text))); err == nil {
		index, err := fs.ReadFile(archive, "index.html") // of a saved case
		b.c.must(err)
		p.text = string(index)
	}
	if answer.Header.Get("Content-Disposition") != "" || strings.HasPrefix(path, "/print/") {
		b.c.checkShowsLabel(path, p.text)
		if strings.HasPrefix(path, "/print/") {
			p.forms = []form{{path, url.Values{"summary": {"Noted"}}}}
		}
		return p
	}
	root, err := html.Parse(strings.NewReader(p.text))
	b.c.must(err)
	b.c.checkPage(p.path, root)
	onPage := strings.Join(markers.FindAllString(p.text, -1), " ")
	for n := range root.Descendants() {
		b.c.checkShowsLabel("the clipboard of "+path, attribute(n, "data-copy"))
		if to, _, _ := strings.Cut(attribute(n, "href"), "#"); n.Data == "a" && strings.HasPrefix(to, "/") {
			p.links = append(p.links, link{to, textOf(n), cmp.Or(markers.FindString(textOf(n)), onPage)})
		} else if n.Data == "form" && attribute(n, "method") == "post" {
			p.forms = append(p.forms, readForm(n)...)
		}
	}
	return p
}

func attribute(n *html.Node, key string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

func has(n *html.Node, key string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key })
}

func textOf(n *html.Node) (text string) {
	for x := range n.Descendants() {
		if x.Type == html.TextNode {
			text += x.Data
		}
	}
	return text
}

// readForm returns the proposed values of a form, once for each button that goes on. Where nothing
// is proposed it takes the first choice, or a harmless word. That choice is never XC.
func readForm(f *html.Node) (list []form) {
	values, first := url.Values{}, map[string]string{}
	var buttons [][2]string
	for n := range f.Descendants() {
		name, value, kind := attribute(n, "name"), attribute(n, "value"), attribute(n, "type")
		switch {
		case n.Type != html.ElementNode || has(n, "disabled") || kind == "button" || kind == "file":
		case n.Data == "button":
			goesOn := name != "do" || value == "review" || strings.HasPrefix(attribute(f, "action"), "/note/")
			if x := [2]string{name, value}; goesOn && !slices.Contains(buttons, x) {
				buttons = append(buttons, x)
			}
		case n.Data == "option":
			if name = attribute(n.Parent, "name"); !has(n, "value") {
				value = textOf(n)
			}
			if has(n, "selected") || !values.Has(name) {
				values.Set(name, value)
			}
			if has(n.Parent, "required") || has(n.Parent, "aria-required") {
				first[name] = cmp.Or(first[name], value)
			}
		case kind == "radio" || kind == "checkbox":
			if has(n, "checked") {
				values.Add(name, value)
			}
			if kind == "radio" || name == "to" || name == "notify" || name == "wrong" {
				first[name] = cmp.Or(first[name], value)
			}
		case n.Data == "textarea" || n.Data == "input":
			if values.Add(name, cmp.Or(value, textOf(n))); name == "text" || name == "note" || has(n, "aria-required") {
				first[name] = "Noted"
			}
		}
	}
	for name, value := range first {
		if strings.Join(values[name], "") == "" {
			values.Set(name, value)
		}
	}
	for _, x := range buttons {
		pressed := maps.Clone(values)
		if x[0] != "" {
			pressed[x[0]] = slices.Concat(pressed[x[0]], x[1:])
		}
		list = append(list, form{attribute(f, "action"), pressed})
	}
	return list
}

// submit posts a form, signs what it leads to, and has a colleague release the draft.
func (b *browser) submit(f form) {
	p := b.open(f.action, f.values)
	if strings.HasPrefix(p.path, "/sheet/") {
		b.open(p.path, url.Values{})
	}
	s := b.c.session(b.name[:2] + "-L1")
	drafts, err := s.Reader().Drafts(b.c.Context())
	b.c.must(err)
	for _, d := range drafts {
		second := b.c.desk(s.Profile().OfficerName(s.Party(), d.Next()))
		draft := s.Settings.Instrument() + "/" + d.Statement.ID.String()
		if sheet := second.open("/release/"+draft, nil); strings.HasPrefix(sheet.path, "/sheet/") {
			if second.open(sheet.path, url.Values{}).path != sheet.path {
				continue
			}
		}
		b.open("/withdraw/"+draft, url.Values{})
	}
}

// handOver signs the proposed handover, once it quotes a word.
func (b *browser) handOver(word string) {
	b.c.await("a handover with "+word, func() bool {
		for _, f := range b.open("/shift", nil).forms {
			if strings.Contains(f.values.Get("text"), word) {
				b.submit(f)
				return true
			}
		}
		return false
	})
}

// acknowledge signs for one statement, and then for the rest of its case. With many waiting, the
// desk's own links lead only to all at once.
func (b *browser) acknowledge(id string) {
	s := b.c.session(b.name)
	_, st, err := s.Connection().Find(b.c.Context(), id)
	b.c.must(err)
	in := s.Settings.Instrument() + "/"
	one := "/acknowledge/" + in + st.ID.String()
	if p := b.open(one, url.Values{}); !strings.HasPrefix(p.path, "/sheet/") {
		b.c.Errorf("a post to %s leads to %s, without showing the words", one, p.path)
	}
	for _, path := range []string{one, "/review/" + in + st.InCase().Key()} {
		b.open(b.open(path, nil).path, url.Values{})
	}
}

var ids = regexp.MustCompile(`[0-9a-f]{12,}|[A-Z0-9]{26}|\d{4}-[-W\d]+`)

// likeness is equal for links or forms that differ only in ids, and stand beside markers of the
// same labels. No default is wider than AMBER, so the wider labels count as one.
func likeness(path, context string) string {
	var beside [hotline.TLPAmber + 1]bool
	for _, marker := range markers.FindAllString(context, -1) {
		_, label := strictestMarker(marker)
		beside[min(label, hotline.TLPAmber)] = true
	}
	return fmt.Sprint(ids.ReplaceAllString(path, ""), beside)
}

// crawl visits each case with a marker, and of all other links and forms one of each likeness. The
// desks of a party share seen. It submits the forms last, because each makes new pages.
func (b *browser) crawl(seen map[string]bool) {
	queue, cases := []string{"/", "/board", "/cases", "/write", "/search?q=marked", "/search?q=marked1"}, map[string]bool{}
	var forms, ending []form
	for n := 0; n < len(queue); n++ {
		p := b.open(queue[n], nil)
		for _, l := range p.links {
			known, key := seen, likeness(l.path, l.context)
			if strings.HasPrefix(l.path, "/case/") && p.path == "/cases" && markers.MatchString(l.text) {
				known, key = cases, l.path
			}
			if !known[key] {
				known[key], queue = true, append(queue, l.path)
			}
		}
		for _, f := range p.forms {
			key := fmt.Sprint(likeness(f.action, p.text), slices.Sorted(maps.Keys(f.values)))
			switch {
			case seen[key] || notCrawled["POST "+f.action] != "" || strings.HasPrefix(f.action, "/test/"):
			case strings.HasPrefix(f.action, "/sheet/"): // the desk keeps only a few of these
				b.submit(f)
			case strings.Contains(f.action, "/retract") || strings.Contains(f.action, "/final"):
				ending = append(ending, f)
			default:
				forms = append(forms, f)
			}
			seen[key] = true
		}
	}
	b.c.Logf("%s: %d pages, %d forms", b.name, len(queue), len(forms)+len(ending))
	for _, f := range append(forms, ending...) {
		b.submit(f)
	}
}
