package config

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"

	"example.org/hotline/hotline/lazy"
)

// This file builds the HTTP request of a page from a template. A placeholder such as {text} is
// replaced by its value, which is escaped for the place where it appears, so no value can change
// the structure of the URL, a header or the body.

// PageRequest describes the request that delivers one page to one address.
type PageRequest struct {
	Method  string
	URL     string
	Headers map[string]string // header values, by canonical header name
	Body    string
	Expect  string // prefix of a response body that means delivery; "" accepts any 2xx response

	ExpectWhole bool   // Expect is the whole body
	Unexpected  string // what a response without the Expect prefix usually means
	Expired     string // what the status 401 usually means; "" if nothing special is known
	Limited     string // what the status 429 means, if the service exempts nobody from its limit
	Queued      string // prefix of a response which says that the message may go out later
	ShortLived  string // added to the URL's query, it makes the service drop a queued message soon
	Unreached   string // words with which a successful response says that nobody got the message
	Address     AddressForm
	// Confirmation is the field of a JSON response that the service fills once it has the message,
	// or "" if there is none. If ConfirmsAddress is set, it names the address that got the message.
	Confirmation    string
	ConfirmsAddress bool

	// OnCall says that the service chooses whom to wake, so one incident serves all officers.
	OnCall bool
	// AtOnce limits the concurrent requests; 0 means no limit of the service's own.
	AtOnce int
	// BansRepeats says that the service blocks a sender who repeats a request that it has refused.
	BansRepeats bool

	// End is the request with which a preset ends a page, or nil if its service keeps none open.
	End *PageRequest

	priorities  [5]string // the service's own words for the priorities 1 to 5
	chat        bool      // the service is a chat, which may show a message without a sound
	mentionBody string    // replaces Body for an address that names a person to mention
}

// Priority returns the value of {priority} for a level from 1 (silent) to 5.
func (t *PageRequest) Priority(level int) string {
	return cmp.Or(t.priorities[level-1], strconv.Itoa(level))
}

// maxTitle is Opsgenie's limit, in characters.
const maxTitle = 130

// PageTitle returns the value of {title}: the beginning of text.
func PageTitle(text string) string {
	if r := []rune(text); len(r) > maxTitle {
		return string(r[:maxTitle-1]) + "…"
	}
	return text
}

// IsExpected reports whether a response body matches Expect.
func (t *PageRequest) IsExpected(response []byte) bool {
	rest, ok := strings.CutPrefix(strings.TrimSpace(string(response)), t.Expect)
	return ok && (rest == "" || !t.ExpectWhole)
}

// CheckConfirmation returns an error unless a response confirms the message to the address, or the
// service confirms nothing. The error quotes no address.
func (t *PageRequest) CheckConfirmation(response []byte, address string) error {
	var fields map[string]json.RawMessage
	var got string
	switch {
	case t.Confirmation == "":
	case json.Unmarshal(response, &fields) != nil || json.Unmarshal(fields[t.Confirmation], &got) != nil || got == "":
		return fmt.Errorf("the answer names no %s, so the page was not published: check the channel's url and method",
			t.Confirmation)
	case t.ConfirmsAddress && got != address:
		return fmt.Errorf("the server sent the page to another %s: remove the %[1]s from the channel's url",
			t.Confirmation)
	}
	return nil
}

// PageValues holds the value of each placeholder, by its name without braces.
type PageValues map[string]string

var (
	placeholder  = lazy.Regexp(`\{\w+\}`)
	placeholders = []string{"{address}", "{mention}", "{text}", "{title}", "{priority}", "{id}", "{key}", "{from}",
		"{user}", "{password}", "{secret}"}
	methods = []string{http.MethodGet, http.MethodPost, http.MethodPut}
)

// bodyEscapers holds the escaping for each supported media type of a body.
var bodyEscapers = map[string]func(string) string{
	"application/json":                  escapeJSON,
	"application/x-www-form-urlencoded": escapeURL,
	"application/xml":                   html.EscapeString,
	"text/xml":                          html.EscapeString,
	"text/plain":                        func(s string) string { return s },
}

func escapeJSON(s string) string {
	b, _ := json.Marshal(s) // a string always has an encoding
	return string(b[1 : len(b)-1])
}

// escapeURL escapes a value for both the path and the query of a URL.
func escapeURL(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// escapeHeader encodes a value that is not printable ASCII as RFC 2047 describes.
func escapeHeader(s string) string { return mime.BEncoding.Encode("UTF-8", s) }

func (t *PageRequest) textsWithPlaceholders() []string {
	return append(slices.Sorted(maps.Values(t.Headers)), t.URL, t.Body)
}

// Uses reports whether the template holds the placeholder with this name.
func (t *PageRequest) Uses(name string) bool {
	return slices.ContainsFunc(t.textsWithPlaceholders(),
		func(s string) bool { return strings.Contains(s, "{"+name+"}") })
}

func (t *PageRequest) mediaType() string {
	// A malformed Content-Type gives "", which counts as unsupported.
	name, _, _ := mime.ParseMediaType(t.Headers["Content-Type"])
	return name
}

// Check returns the first fault of the template, beginning with its configuration key. It never
// quotes the URL, a header's value or the body, which may hold secrets.
func (t *PageRequest) Check() error {
	if err := t.checkSyntax(""); err != nil {
		return err
	}
	if !t.Uses("text") {
		return errors.New("url, headers, body: none holds {text}: add it, or name a preset")
	}
	return nil
}

// Over returns the template of the request that ends a page: t with the method, URL and body of
// changes, where they are set. Any 2xx response means success.
func (t *PageRequest) Over(changes PageRequest) (*PageRequest, error) {
	over := &PageRequest{Method: strings.ToUpper(cmp.Or(changes.Method, t.Method)), URL: cmp.Or(changes.URL, t.URL),
		Headers: t.Headers, Body: cmp.Or(changes.Body, t.Body)}
	if err := over.checkSyntax("over_"); err != nil {
		return nil, err
	}
	switch {
	case !t.Uses("key"):
		return nil, errors.New("url, headers, body: none holds {key}, by which the page is ended later: add it")
	case !over.Uses("key"):
		return nil, errors.New("over_url, over_body: none holds {key}, which says what page is over: add it")
	case over.Method == t.Method && over.URL == t.URL && over.Body == t.Body:
		return nil, errors.New("over_method, over_url, over_body: this is the request of the page, " +
			"and would ring again: write the one that ends it")
	}
	for _, name := range []string{"address", "user", "password", "secret"} {
		if over.Uses(name) && !t.Uses(name) {
			return nil, fmt.Errorf("over_url, over_body: {%s} is not in the request of the page: use it in both", name)
		}
	}
	return over, nil
}

// checkSyntax returns the first fault in the form of the template. The configuration keys of its
// method, URL and body begin with prefix.
func (t *PageRequest) checkSyntax(prefix string) error {
	for _, name := range placeholder().FindAllString(strings.Join(t.textsWithPlaceholders(), " "), -1) {
		if !slices.Contains(placeholders, name) {
			return fmt.Errorf("%surl, headers, %[1]sbody: %s is not a placeholder: write %s", prefix, name,
				strings.Join(placeholders, ", "))
		}
	}
	for name, value := range t.Headers {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return fmt.Errorf("headers: %q is not a valid header: write a name without spaces and a value on one line", name)
		}
	}
	switch {
	case !slices.Contains(methods, t.Method):
		return fmt.Errorf("%smethod: %q is not known: write %s", prefix, t.Method, strings.Join(methods, ", "))
	case t.Body != "" && bodyEscapers[t.mediaType()] == nil:
		return fmt.Errorf("headers: a body needs a Content-Type: write one of %s",
			strings.Join(slices.Sorted(maps.Keys(bodyEscapers)), ", "))
	case t.Body != "" && t.mediaType() == "application/json" &&
		!json.Valid([]byte(placeholder().ReplaceAllString(t.Body, "x"))):
		return errors.New(prefix +
			`body: is not valid JSON: put each placeholder inside quotation marks, like {"text": "{text}"}`)
	}
	return nil
}

// Build returns the request with the values filled in. The template must have passed Check.
func (t *PageRequest) Build(ctx context.Context, v PageValues) (*http.Request, error) {
	fill := func(text string, escape func(string) string) string {
		return placeholder().ReplaceAllStringFunc(text, func(name string) string {
			return escape(v[strings.Trim(name, "{}")])
		})
	}
	// The secret of a chat webhook may span several segments of the path.
	target := strings.ReplaceAll(t.URL, "/{secret}", "/"+strings.ReplaceAll(escapeURL(v["secret"]), "%2F", "/"))
	body := t.Body
	if v["mention"] != "" {
		body = cmp.Or(t.mentionBody, body)
	}
	body = fill(body, bodyEscapers[t.mediaType()])
	r, err := http.NewRequestWithContext(ctx, t.Method, fill(target, escapeURL), strings.NewReader(body))
	if err != nil {
		// Do not wrap err: it quotes the URL, which may hold a secret.
		return nil, errors.New("url: is not valid with its values filled in")
	}
	switch {
	case v["user"] != "" && !t.Uses("password"):
		r.SetBasicAuth(v["user"], v["password"])
	case v["secret"] != "" && !t.Uses("secret"):
		r.Header.Set("Authorization", "Bearer "+escapeHeader(v["secret"]))
	}
	for name, value := range t.Headers {
		r.Header.Set(name, fill(value, escapeHeader))
	}
	return r, nil
}
