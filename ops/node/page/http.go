package page

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/config"
)

// httpChannel sends a page as a sentence, in one request for each address. A page is delivered if
// every answer is 2xx, begins as the template expects, and holds its confirmation, if any.
type httpChannel struct {
	template *config.PageRequest
	over     *config.PageRequest // ends a page at a service that keeps it open; nil if there is none
	client   *http.Client
	shared   []string // addresses for officers who have none of their own

	from, user, password, secret string

	requests chan struct{} // limits the concurrent requests; nil if the service does not
	refusals refusalPauses // by address
	queued   queuedMessages
}

func newHTTPChannel(c *config.Page, client *http.Client) (*httpChannel, error) {
	t, err := config.NewPageRequest(c.Preset,
		config.PageRequest{Method: c.Method, URL: c.URL, Headers: c.Headers, Body: c.Body, Expect: c.Expect})
	if err != nil {
		return nil, err
	}
	h := &httpChannel{template: t, over: t.End, client: client, from: c.From, user: c.User}
	if t.AtOnce > 0 {
		h.requests = make(chan struct{}, t.AtOnce)
	}
	for _, text := range c.To {
		address, err := c.NormalizeAddress(text)
		if err != nil {
			return nil, fmt.Errorf("to: %w", err)
		}
		h.shared = append(h.shared, address)
	}
	if !t.Uses("address") {
		h.shared = []string{""}
	}
	if c.Password != "" {
		if h.password, err = readSecret("password", c.Password); err != nil {
			return nil, err
		}
	}
	if c.Secret != "" {
		if h.secret, err = readSecret("secret", c.Secret); err != nil {
			return nil, err
		}
		h.secret = strings.TrimSpace(h.secret)
		if h.secret, err = secretFromURL(h.secret, c.URL, t.URL); err != nil {
			return nil, err
		}
	}
	if c.OverMethod+c.OverURL+c.OverBody != "" {
		h.over, err = t.Over(config.PageRequest{Method: c.OverMethod, URL: c.OverURL, Body: c.OverBody})
	}
	return h, err
}

// secretFromURL returns the part of secret that belongs in the place of {secret} in the template's
// URL. Chat services hand out a URL that ends in the secret, and people save the whole URL. The
// errors quote nothing of it.
func secretFromURL(secret, server, templateURL string) (string, error) {
	before, _, inURL := strings.Cut(templateURL, "{secret}")
	if !inURL {
		return secret, nil
	}
	if rest := strings.TrimPrefix(secret, before); !strings.Contains(rest, "://") {
		return rest, nil
	}
	saved, errSaved := url.Parse(secret)
	configured, err := url.Parse(server)
	if errSaved != nil || err != nil || saved.Scheme != configured.Scheme || saved.Host != configured.Host {
		return "", errors.New("secret: holds a URL that does not match url: " +
			"both must name the same server, so correct the one that is wrong")
	}
	if path, isPreset := strings.CutPrefix(before, strings.TrimRight(server, "/")); isPreset {
		return "", fmt.Errorf("secret: holds a URL of the right server, but url is not followed by %s in it: "+
			"save the URL of an incoming webhook, and write in url all that comes before %[1]s", path)
	}
	return "", errors.New("secret: holds a URL of the right server, but with another path than url: " +
		"correct the one that is wrong")
}

// Lasting reports whether the template has a request that ends a page.
func (h *httpChannel) Lasting() (bool, time.Duration) { return h.over != nil, 0 }

func (h *httpChannel) Send(ctx context.Context, n *Notice) error {
	if h.template.OnCall && n.SharedKey != "" && n.SharedKey != n.Key {
		// An older leader may have opened an incident under the notice's own key.
		if n.Event == Over {
			if err := h.sendToAll(ctx, h.over, n); err != nil {
				return err
			}
		}
		shared := *n
		shared.Key, n = n.SharedKey, &shared
	}
	if h.over != nil && n.Event == Over {
		return h.sendToAll(ctx, h.over, n)
	}
	if h.over != nil && n.isDailyTest() {
		return h.openAndEnd(ctx, n)
	}
	return h.sendToAll(ctx, h.template, n)
}

// testGrace is how long a daily test may go on after ctx has ended.
const testGrace = 3 * time.Second

// openAndEnd sends the daily test and ends it, which tests that request too. The test must leave no
// incident to escalate, so a stop or a reload of the node does not cut it off at once.
func (h *httpChannel) openAndEnd(ctx context.Context, n *Notice) error {
	graceful, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() {
		timing.Sleep(graceful, testGrace)
		cancel()
	})
	defer stop()
	if err := h.sendToAll(graceful, h.template, n); err != nil {
		return err
	}
	over := *n
	over.Event = Over
	if err := h.sendToAll(graceful, h.over, &over); err != nil {
		return fmt.Errorf("the request that ends a page: %w", err)
	}
	return nil
}

func (h *httpChannel) sendToAll(ctx context.Context, t *config.PageRequest, n *Notice) (err error) {
	someHaveIt := false
	for _, r := range n.recipients {
		addresses := h.shared
		if r.address != "" {
			addresses = []string{r.address}
		}
		for _, address := range addresses {
			to := recipient{r.officers, address, r.language}
			failed := h.queued.submitOnce(n, to, func() error { return h.sendWithinLimits(ctx, t, n, to) })
			if failed == errNoDevice || answeredWith(failed, addressRefusals) {
				failed = n.refusedAddress(r, failed)
			}
			someHaveIt = someHaveIt || failed == nil
			err = errors.Join(err, failed)
		}
	}
	return unsureIf(someHaveIt, err)
}

// sendWithinLimits sends one request, unless the service would take that as abuse.
func (h *httpChannel) sendWithinLimits(ctx context.Context, t *config.PageRequest, n *Notice, to recipient) error {
	if h.requests != nil {
		select {
		case h.requests <- struct{}{}:
			defer func() { <-h.requests }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if !h.template.BansRepeats || t != h.template {
		return h.sendToRecipient(ctx, t, n, to)
	}
	return h.refusals.unlessRefused(to.address, func() error { return h.sendToRecipient(ctx, t, n, to) })
}

func (h *httpChannel) sendToRecipient(ctx context.Context, t *config.PageRequest, n *Notice, to recipient) error {
	// A service that drops duplicates must see the same id for a retry, and another for each
	// reader.
	id := sha256.Sum256(fmt.Append(nil, n.ID(), to))
	address, mention := t.Address.Split(to.address)
	text := n.formatSentence(to)
	r, err := t.Build(ctx, config.PageValues{"address": address, "mention": mention, "text": text, "title": config.PageTitle(text),
		"priority": t.Priority(n.urgencyLevel()), "id": fmt.Sprintf("%x", id[:16]), "key": n.Key,
		"from": h.from, "user": h.user, "password": h.password, "secret": h.secret})
	if err != nil {
		return err
	}
	if h.queued.isFurtherTest(n) {
		r.URL.RawQuery += t.ShortLived
	}
	r.Header.Set("User-Agent", cmp.Or(r.Header.Get("User-Agent"), "hotlined"))
	answer, err := sendRequest(h.client, r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	// Errors quote nothing of the answer, because a server may repeat the request with its secrets.
	if code := answer.StatusCode; code < 200 || code > 299 {
		err := statusError{code, fmt.Sprint(code, " ", http.StatusText(code)), h.template.Limited}
		if code == http.StatusUnauthorized && t.Expired != "" {
			return fmt.Errorf("%w: %s", err, t.Expired)
		}
		return err.unsureIfLate()
	}
	if t.Expect == "" && t.Confirmation == "" {
		return nil
	}
	body, err := readAnswer(answer)
	switch {
	case t.Unreached != "" && strings.Contains(string(body), t.Unreached):
		return errNoDevice
	case t.IsExpected(body):
		return t.CheckConfirmation(body, address)
	case t.Queued != "" && strings.HasPrefix(string(body), t.Queued):
		return errQueued
	case err != nil:
		return unsureError{redactTransportError(err)}
	}
	verb := "does not begin with"
	if t.ExpectWhole {
		verb = "is not"
	}
	return fmt.Errorf("the answer %s %q: %s", verb, t.Expect,
		cmp.Or(t.Unexpected, "read the server's log"))
}

var errNoDevice = errors.New("the service has no active device for this address: enable the telephone in its account")

// statusError is an HTTP answer that is not 2xx.
type statusError struct {
	code    int
	status  string
	limited string // see config.PageRequest
}

func (e statusError) Error() string {
	text := "the server answers " + e.status
	if e.code == http.StatusTooManyRequests {
		text += ": " + cmp.Or(e.limited, "exempt this machine from its rate limit")
	}
	return text
}

// unsureIfLate marks the answer of a gateway that has stopped waiting for the service behind it. A
// 502 is not marked: it mostly means that the service is down.
func (e statusError) unsureIfLate() error { return unsureIf(e.code == http.StatusGatewayTimeout, e) }

// The status codes with which servers refuse one address, or the content of one request.
var (
	addressRefusals = []int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound, http.StatusGone,
		http.StatusUnprocessableEntity}
	contentRefusals = []int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotAcceptable,
		http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity}
)

func answeredWith(err error, codes []int) bool {
	e, ok := errors.AsType[statusError](err)
	return ok && slices.Contains(codes, e.code)
}

// redactTransportError returns the cause of a failed request without its URL. It also cuts the text
// where net/http begins to quote a malformed answer, which may repeat the URL.
func redactTransportError(err error) error {
	if at, ok := errors.AsType[*url.Error](err); ok {
		err = at.Err
	}
	if before, _, quotes := strings.Cut(err.Error(), `"`); quotes {
		return errors.New(strings.TrimRight(before, ": "))
	}
	return err
}

// urgencyLevel returns how loudly a telephone should ring, from 1 (not at all) to 5. A test
// that names officers rings as a real page does, so that they can check their settings.
func (n *Notice) urgencyLevel() int {
	switch {
	case n.isDailyTest():
		return 1
	case n.Event == Test || n.Overdue || n.Precedence <= hotline.Immediate:
		return 5
	case n.Precedence == hotline.Priority:
		return 4
	}
	return 3
}
