package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

// This file has the three doors of TestSameAnswersSignTheSameAtEachDoor.

// trial is one act with an officer's answers.
type trial struct {
	officer string
	verb    []string
	page    string // where the browser begins
	about   string
	answers form.Answers
	// typed names the answers that the officer gives at the terminal's prompts, and not as options.
	typed []string
}

// args returns the command line, without the answers in leaveOut.
func (x *trial) args(leaveOut ...string) []string {
	args := slices.Clone(x.verb)
	if x.about != "" {
		args = append(args, x.about)
	}
	for _, name := range slices.Sorted(maps.Keys(x.answers)) {
		for _, value := range x.answers[name] {
			if !slices.Contains(leaveOut, name) {
				args = append(args, "--"+name+"="+value)
			}
		}
	}
	return args
}

// outcome is what has happened at one door.
type outcome struct {
	signed  []signedContent
	failure *fault.Failure // of a command
	// confirmed is set if a person has said yes to a review, and shown has the codes on it.
	confirmed bool
	shown     []string
	// asksWhichEnd is set if the form wants to know which end of a row is the attacker's.
	asksWhichEnd bool
	story        string // for the reader of a failed test
}

// seat is an officer's session over a held group, with a console.
type seat struct {
	*openDesk
	session *officer.Session
	group   *heldGroup
	console *console.Console
	lasting []string // the files that it had before the first act
}

func (s *seat) files() []string {
	s.Helper()
	files, err := filepath.Glob(filepath.Join(s.session.Settings.Home, "*"))
	s.must(err)
	return files
}

// leave returns what was signed since the last call, and lets the officer's machine forget it.
func (s *seat) leave() []signedContent {
	s.Helper()
	for _, file := range s.files() {
		if !slices.Contains(s.lasting, file) {
			s.must(os.RemoveAll(file))
		}
	}
	signed, err := s.group.takeSigned()
	s.must(err)
	return signed
}

func (s *seat) command(in io.Reader, screen io.Writer, args []string) *fault.Failure {
	a := &cli.App{In: in, Out: io.Discard, Err: screen, Clock: s.session.Now, Opened: s.session}
	root := newRootCmdOf(a)
	root.SetArgs(append([]string{"--home", s.home(s.session.Self.Name), "--lang", "en"}, args...))
	cmd, err := root.ExecuteContextC(s.Context())
	if err == nil {
		return nil
	}
	failure, _ := classifyFailure(cmd, err)
	return failure
}

// asScript runs the command without a terminal.
func (s *seat) asScript(x *trial, despite ...string) outcome {
	args, input := x.args(), ""
	switch x.verb[0] {
	case "warn", "release":
		args = append(args, "--yes")
	case "ack": // it has no such option
		input = "yes\n"
	}
	if despite != nil {
		args = append(args, "--despite", strings.Join(despite, ","))
	}
	failure := s.command(strings.NewReader(input), io.Discard, args)
	return outcome{signed: s.leave(), failure: failure, story: fmt.Sprintf("%q: %v", args, failure)}
}

// atTerminal runs the command for an officer who takes each proposal, and agrees to each review. At
// a question to which the trial has no answer, they give up.
func (s *seat) atTerminal(x *trial) outcome {
	keyboard, tty := openTerminal(s.T)
	ended := make(chan *fault.Failure, 1)
	go func() {
		ended <- s.command(tty, tty, x.args(x.typed...))
		_ = tty.Close() // which ends the reading below
	}()

	var o outcome
	typist := typist{trial: x, open: slices.Clone(x.typed)}
	timer := time.AfterFunc(patience, func() { _, _ = keyboard.WriteString(endOfInput) })
	defer timer.Stop()
	for screen, more := "", make([]byte, 1<<16); ; {
		n, err := keyboard.Read(more)
		screen += codebook.WithoutIsolates(string(more[:n]))
		if err != nil {
			o.story += screen
			break
		}
		keys := typist.answer(screen)
		if keys == "" {
			continue
		}
		o.confirmed = o.confirmed || keys == "y\n"
		o.story, screen = o.story+screen, ""
		_, err = keyboard.WriteString(keys)
		s.must(err)
	}
	o.failure, o.signed = <-ended, s.leave()
	s.must(keyboard.Close())
	o.story = fmt.Sprintf("%q: %v\n%s", x.args(x.typed...), o.failure, o.story)

	if len(typist.open) > 0 { // nobody has asked for these, so they must be options
		again := *x
		again.typed = slices.DeleteFunc(slices.Clone(x.typed), func(name string) bool { return slices.Contains(typist.open, name) })
		return s.atTerminal(&again)
	}
	return o
}

const endOfInput = "\x04"

var (
	atReview = regexp.MustCompile(`\[y/N(/\+)?\] ( \+[a-z ]+ )?$`)
	atPrompt = regexp.MustCompile(`(\n|[^-\n] )> $|\[y/n\] $`)
)

// typist answers the questions of a terminal.
type typist struct {
	*trial
	open []string // the answers that are still to be typed
	last string   // the last question; it comes again if its answer is refused
}

// answer returns the keys for what the terminal has shown, or "" if that is no question yet.
func (t *typist) answer(screen string) string {
	if strings.HasSuffix(screen, "(+ changes them) ") { // the form was refused, and offers another try
		return "n\n"
	}
	book := codebook.Open(codebook.English)
	switch {
	case atReview.MatchString(screen):
		return "y\n"
	case !atPrompt.MatchString(screen):
		return ""
	case strings.Contains(screen, book.Text("terminal.own-words")): // and not the hit that waits
		return "0\n"
	case strings.Contains(screen, book.Text("write.attack-by-us")):
		return "2\n"
	}
	if screen == t.last {
		return endOfInput
	}
	t.last = screen

	for _, name := range t.typed {
		label := cmp.Or(book.First(codebook.Key("write."+t.verb[0]+"-ask-"+name)), book.First(codebook.Key("write.ask-"+name)))
		if label != "" && strings.Contains(screen, "\n"+label+"\r\n") {
			t.open = slices.DeleteFunc(t.open, func(x string) bool { return x == name })
			return strings.Join(t.answers[name], ",") + "\n"
		}
	}
	return "\n"
}

// inBrowser opens the page of the act, puts the answers over its proposals, and signs the review.
func (s *seat) inBrowser(x *trial) outcome {
	var o outcome
	if log := x.answers.Text(signing.TrafficFileFlag); log != "" {
		s.upload(x.page+"/log", log)
	}
	page := s.load(x.page, nil)
	if form := page.find("form"); form != nil {
		path := strings.TrimPrefix(attribute(form, "action"), "/")
		defer s.load(path, url.Values{"do": {"clear"}})
		// The form follows its answers, with further fields and other proposals.
		page = s.load(path, page.fill(x, "keep"))
		page = s.load(path, page.fill(x, "review"))
	}

	o.story, o.asksWhichEnd = page.text("main"), page.find("q-ends") != nil
	if form := page.find("signing"); form != nil {
		o.confirmed = true
		for n := range page.Descendants() {
			if code := attribute(n, "data-code"); code != "" {
				o.shown = append(o.shown, code)
			}
		}
		// The page after the signature would look for the statement in the group.
		r := s.newRequest(strings.TrimPrefix(attribute(form, "action"), "/"), formType, []byte(page.values("signing").Encode()))
		answer := s.parse(http.DefaultTransport.RoundTrip(r))
		if answer.status != http.StatusSeeOther {
			o.story = answer.text("main")
		}
	}
	o.signed = s.leave()
	return o
}

// webPage is an answer of the console.
type webPage struct {
	*html.Node
	status int
}

const formType = "application/x-www-form-urlencoded"

// load gets a page, or posts a form to it, and follows redirections.
func (s *seat) load(path string, form url.Values) webPage {
	s.Helper()
	r := s.newRequest(path, formType, []byte(form.Encode()))
	if form == nil {
		r.Method = http.MethodGet
	}
	return s.parse(http.DefaultClient.Do(r))
}

func (s *seat) upload(path, file string) {
	s.Helper()
	text, err := os.ReadFile(file)
	s.must(err)
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("log", filepath.Base(file))
	s.must(err)
	_, err = part.Write(text)
	s.must(errors.Join(err, form.Close()))
	s.parse(http.DefaultClient.Do(s.newRequest(path, form.FormDataContentType(), body.Bytes())))
}

func (s *seat) newRequest(path, contentType string, body []byte) *http.Request {
	s.Helper()
	address, user, password := s.console.Login()
	r, err := http.NewRequestWithContext(s.Context(), http.MethodPost, address+path, bytes.NewReader(body))
	s.must(err)
	r.Header.Set("Content-Type", contentType)
	r.SetBasicAuth(user, password)
	return r
}

func (s *seat) parse(answer *http.Response, err error) webPage {
	s.Helper()
	s.must(err)
	root, err := html.Parse(answer.Body)
	s.must(errors.Join(err, answer.Body.Close()))
	return webPage{root, answer.StatusCode}
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func hasAttribute(n *html.Node, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

// find returns the element with an id, or nil.
func (p webPage) find(id string) *html.Node {
	for n := range p.Descendants() {
		if attribute(n, "id") == id {
			return n
		}
	}
	return nil
}

// text returns the words of the first element with a tag, without those of its menus.
func (p webPage) text(tag string) string {
	for n := range p.Descendants() {
		if n.Type == html.ElementNode && n.Data == tag {
			return strings.Join(strings.Fields(textIn(n)), " ")
		}
	}
	return "status " + strconv.Itoa(p.status)
}

func textIn(parent *html.Node) (text string) {
	for n := range parent.Descendants() {
		if n.Type == html.TextNode && n.Parent.Data != "option" {
			text += n.Data
		}
	}
	return text
}

// values returns what a browser posts for the form with an id, if nobody touches it.
func (p webPage) values(id string) url.Values {
	values, form := url.Values{}, p.find(id)
	for n := range p.Descendants() {
		name, kind := attribute(n, "name"), attribute(n, "type")
		switch {
		case name == "" || hasAttribute(n, "disabled") || kind == "file":
		case attribute(n, "form") != id && !slices.Contains(slices.Collect(n.Ancestors()), form):
		case (kind == "radio" || kind == "checkbox") && !hasAttribute(n, "checked"):
		case n.Data == "input":
			values.Add(name, attribute(n, "value"))
		case n.Data == "textarea":
			values.Add(name, strings.ReplaceAll(textIn(n), "\n", "\r\n"))
		case n.Data == "select":
			for option := range n.Descendants() {
				if option.Data == "option" && (!values.Has(name) || hasAttribute(option, "selected")) {
					values.Set(name, attribute(option, "value"))
				}
			}
		}
	}
	return values
}

// fill returns the post of a button, once the officer has entered the answers of a trial.
func (p webPage) fill(x *trial, button string) url.Values {
	values := p.values("form")
	for name, list := range x.answers {
		// An officer makes a proposal their own answer by changing it, and changing it back.
		values.Del("proposed-" + name)
		switch kind, _ := hotline.KindByName(x.verb[len(x.verb)-1]); {
		case name == schema.Answer:
			for n, word := range strings.Split(list[0], ",") {
				values.Set("answer-"+strconv.Itoa(n), word)
			}
		case name == schema.Outcome:
			for _, outcome := range list {
				request, result, _ := strings.Cut(outcome, "=")
				values.Set("outcome-"+request, result)
			}
		case name == schema.Tell || name == schema.PassOn:
			values.Set(name, "yes")
		case name == schema.Observation: // one box takes all rows
			values.Set(name, strings.Join(list, "\r\n"))
		case name == schema.Indicator && (kind == hotline.KindSupplement || kind == hotline.KindFinal):
			// The option adds to what the addressees have, as a further line in the box does.
			if !strings.Contains(values.Get(name), list[0]) {
				values[name] = append(values[name], list...)
			}
		default:
			values[name] = list
		}
	}
	if insists := p.find("from-us"); insists != nil {
		values.Set("from-us", attribute(insists, "value"))
	}
	values.Set("do", button)
	return values
}
