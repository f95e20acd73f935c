package page

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a failure that the daily test cannot find names the officer whom it concerns.
func TestRefusedAddressNamesItsOfficer(t *testing.T) {
	mail := newTalk(t, "8BITMIME", func(line string) string {
		return map[string]string{"RCPT TO:<gone@xb.test>": "550 no such mailbox"}[line]
	})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(map[string]int{"/ok": 200, "/barred": 403, "/down": 503}[r.URL.Path])
	}))
	defer web.Close()
	service := config.Page{Kind: "http", Method: "POST", URL: web.URL + "/{address}?text={text}"}
	for _, c := range []struct {
		channel       config.Page
		first, second string
		want          []string
	}{
		{startExchange(t, "udp").channel, "486", "404", []string{"XB-L2"}},
		{config.Page{Kind: "sip", Server: freeAddr(t), Transport: "tcp"}, "1", "2", nil},
		{mail.page(), "duty@xb.test", "gone@xb.test", []string{"XB-L2"}},
		{service, "ok", "barred", []string{"XB-L2"}},
		{service, "ok", "down", nil},
	} {
		n := alarmFor("XB-L1", "XB-L2")
		n.Precedence, n.Overdue, n.Due = hotline.Routine, false, n.Due.AddDate(100, 0, 0)
		a := try(t, openForOfficers(t, c.channel, c.first, c.second), n, hotline.PageRefused)
		var got []string
		if e, ok := errors.AsType[interface {
			error
			Unreached() []string
		}](a.Err); ok {
			got = e.Unreached()
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v names %q, want %q", c.second, a.Err, got, c.want)
		}
	}
}

// Promise: a ticket mail reaches each address that takes it, once, however often another one defers
// it.
func TestForwardedMailReachesTheOtherAddresses(t *testing.T) {
	answers := make(chan string, 1)
	s := newTalk(t, "8BITMIME", func(line string) string {
		if !strings.Contains(line, "gone@") {
			return ""
		}
		answer := <-answers
		answers <- answer
		return answer
	})
	c := s.page("gone@xb.test", "duty@xb.test")
	send, err := NewForwarder(&c)
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		answer string
		done   bool
	}{{"452 mailbox full", false}, {"452 mailbox full", false}, {"550 no such mailbox", true}} {
		answers <- step.answer
		err := send(t.Context(), &Item{ID: "one", Subject: "s", Text: "t"})
		<-answers
		if _, done := errors.AsType[interface {
			error
			PartlyDelivered()
		}](err); err == nil || done != step.done {
			t.Errorf("attempt %d: %v, done: %t", i, err, done)
		}
	}
	s.took(t, "duty@xb.test")
}

// Promise: the log names the officer whose mail was refused, and not the address.
func TestRefusedMailQuotesNoAddress(t *testing.T) {
	s := newTalk(t, "8BITMIME", func(line string) string {
		return map[string]string{"RCPT TO:<gone@xb.test>": "550 <Gone@XB.test>: no such mailbox"}[line]
	})
	text := try(t, openForOfficers(t, s.page(), "gone@xb.test"), alarmFor("XB-L1"), hotline.PageRefused).Err.Error()
	if strings.Contains(strings.ToLower(text), "gone@") || !strings.Contains(text, "<XB-L1>: no such mailbox") {
		t.Error(text)
	}
}

// Promise: a failed attempt says whether somebody may get the page all the same, so that the caller
// can limit its retries.
func TestFailureSaysThatItMayHaveArrived(t *testing.T) {
	mail := newTalk(t, "8BITMIME", func(line string) string {
		return map[string]string{"RCPT TO:<gone@xb.test>": "550 no such mailbox"}[line]
	})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/down":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/late":
			w.WriteHeader(http.StatusGatewayTimeout)
		case "/closed":
			panic(http.ErrAbortHandler)
		case "/cut":
			w.Header().Set("Content-Length", "1000")
		}
		_, _ = io.WriteString(w, "3: Queued for later delivery")
	}))
	defer web.Close()
	hook := func(url string) *Pager {
		secret := write(t, "secret", []byte("whsec_"+strings.Repeat("A", 32)))
		return openOne(t, config.Page{Kind: "webhook", URL: url, Secret: "file:" + secret})
	}
	unreachable := hook(web.URL)
	unreachable.DialWith(func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed })
	service := config.Page{Kind: "http", Method: "POST", URL: web.URL + "/{address}?text={text}"}
	confirming := service
	confirming.Expect = "OK"
	gateway := config.Page{Kind: "http", Preset: "kannel", URL: web.URL, User: "hotline",
		Password: "file:" + write(t, "password", []byte("word"))}
	exchange := startExchange(t, "udp").channel
	for name, c := range map[string]struct {
		channel *Pager
		want    bool
	}{
		"one shared mailbox has it": {openOne(t, mail.page("duty@xb.test", "gone@xb.test")), true},
		"no shared mailbox has it":  {openOne(t, mail.page("gone@xb.test")), false},
		"one officer has the mail":  {openForOfficers(t, mail.page(), "duty@xb.test", "gone@xb.test"), true},
		"one request was taken":     {openForOfficers(t, service, "ok", "down"), true},
		"no request was taken":      {openForOfficers(t, service, "down", "down"), false},
		"a gateway stopped waiting": {openForOfficers(t, service, "down", "late"), true},
		"no answer came":            {openForOfficers(t, service, "down", "closed"), true},
		"the answer was cut off":    {openForOfficers(t, confirming, "down", "cut"), true},
		"webhook: refused":          {hook(web.URL + "/down"), false},
		"webhook: not connected":    {unreachable, false},
		"webhook: gateway":          {hook(web.URL + "/late"), true},
		"webhook: no answer":        {hook(web.URL + "/closed"), true},
		"queued":                    {openForOfficers(t, gateway, "+999 555 0101", "+999 555 0102"), true},
		"one call was put through":  {openForOfficers(t, exchange, "486", "404"), true},
		"no call was put through":   {openForOfficers(t, exchange, "404", "404"), false},
	} {
		n := alarmFor("XB-L1", "XB-L2")
		n.Precedence, n.Overdue, n.Due = hotline.Routine, false, n.Due.AddDate(100, 0, 0)
		err := try(t, c.channel, n, hotline.PageRefused).Err
		if _, got := errors.AsType[unsureError](err); got != c.want {
			t.Errorf("%s: %v may have arrived: %t", name, err, got)
		}
	}
}
