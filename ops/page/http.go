package page

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/internal/request"
)

// httpChannel sends a page as a sentence, in one request for each address. A page is delivered if
// every answer is 2xx, begins as the template expects, and holds its confirmation, if any.
type httpChannel struct {
	oneShot
	template *request.Template
	client   *http.Client
	shared   []string // addresses for officers who have none of their own

	from, user, password, secret string
}

func newHTTPChannel(c *config.Page, trust *x509.CertPool) (*httpChannel, error) {
	t, err := request.New(c.Preset,
		request.Template{Method: c.Method, URL: c.URL, Headers: c.Headers, Body: c.Body, Expect: c.Expect})
	if err != nil {
		return nil, err
	}
	h := &httpChannel{template: t, client: httpClient(trust), from: c.From, user: c.User}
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
		// Chat services hand out a URL that ends in the secret, and people save the whole URL as
		// the secret.
		if before, _, ok := strings.Cut(t.URL, "{secret}"); ok {
			if h.secret = strings.TrimPrefix(h.secret, before); strings.Contains(h.secret, "://") {
				return nil, errors.New("secret: holds a URL that does not match url: " +
					"both must name the same server, so correct the one that is wrong")
			}
		}
	}
	return h, nil
}

func (h *httpChannel) Send(ctx context.Context, n *Notice) (err error) {
	for _, r := range n.recipients {
		addresses := h.shared
		if r.address != "" {
			addresses = []string{r.address}
		}
		for _, r.address = range addresses {
			err = errors.Join(err, h.sendToRecipient(ctx, n, r))
		}
	}
	return err
}

func (h *httpChannel) sendToRecipient(ctx context.Context, n *Notice, to recipient) error {
	// A service that drops duplicates must see the same id for a retry, and another for each
	// reader.
	id := sha256.Sum256(fmt.Append(nil, n.ID(), to))
	r, err := h.template.Build(ctx, request.Values{"address": to.address, "text": n.formatSentence(to),
		"priority": n.urgencyLevel(), "id": fmt.Sprintf("%x", id[:16]),
		"from": h.from, "user": h.user, "password": h.password, "secret": h.secret})
	if err != nil {
		return err
	}
	r.Header.Set("User-Agent", cmp.Or(r.Header.Get("User-Agent"), "hotlined"))
	answer, err := h.client.Do(r)
	if err != nil {
		return redactTransportError(err)
	}
	defer answer.Body.Close()
	// Errors quote nothing of the answer, because a server may repeat the request with its secrets.
	if code := answer.StatusCode; code < 200 || code > 299 {
		return fmt.Errorf("the server answers %d %s", code, http.StatusText(code))
	}
	if h.template.Expect == "" && h.template.Confirmation == "" {
		return nil
	}
	// The body cannot fill the memory, because the connection is a readLimitedConn.
	body, err := io.ReadAll(answer.Body)
	switch {
	case h.template.IsExpected(body):
		return h.template.CheckConfirmation(body, to.address)
	case err != nil:
		return redactTransportError(err)
	}
	verb := "does not begin with"
	if h.template.ExpectWhole {
		verb = "is not"
	}
	return fmt.Errorf("the answer %s %q: %s", verb, h.template.Expect,
		cmp.Or(h.template.Unexpected, "read the server's log"))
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
func (n *Notice) urgencyLevel() (oneToFive string) {
	switch {
	case n.Event == Test && len(n.Targets) == 0:
		return "1"
	case n.Event == Test || n.Overdue || n.Precedence <= hotline.Immediate:
		return "5"
	case n.Precedence == hotline.Priority:
		return "4"
	}
	return "3"
}
