package transport

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	_ "example.org/hotline/testnet/quick"
)

// Promise: only a proxy that offers Basic is said to want another password.
func TestRefusalNamesTheMissingScheme(t *testing.T) {
	for _, c := range []struct {
		offers []string
		want   TunnelReason
	}{
		{nil, TunnelLogin},
		{[]string{`Basic realm="proxy"`}, TunnelLogin},
		{[]string{"NTLM", `basic realm="proxy"`}, TunnelLogin},
		{[]string{`Negotiate, Basic realm="proxy"`}, TunnelLogin},
		{[]string{"Negotiate", "NTLM"}, TunnelNoBasic},
		{[]string{`Digest realm="basic users"`}, TunnelNoBasic},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header()["Proxy-Authenticate"] = c.offers
			w.WriteHeader(http.StatusProxyAuthRequired)
		}))
		_, err := DialTunnel(t.Context(), &url.URL{Host: s.Listener.Addr().String()}, "127.0.0.1:1", time.Hour)
		s.Close()
		if e, ok := errors.AsType[*TunnelError](err); !ok || e.Reason != c.want {
			t.Errorf("%q: %v, want %s", c.offers, err, c.want)
		}
	}
}

// Promise: a wrong password is tried ever more rarely, and a repaired proxy is used again. Its next
// refusal starts with the shortest pause.
func TestPausesBetweenFailedLoginsGrow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAccount()
		var tried []int
		for minute := range 55 {
			_, _ = a.logIn(t.Context(), 15*time.Minute, func() (net.Conn, *TunnelError) {
				if tried = append(tried, minute); minute == 44 || minute == 45 {
					return nil, nil
				}
				return nil, &TunnelError{Reason: TunnelLogin}
			})
			time.Sleep(time.Minute)
		}
		if want := []int{0, 2, 6, 14, 29, 44, 45, 46, 48, 52}; !slices.Equal(tried, want) {
			t.Errorf("logins in the minutes %v, want %v", tried, want)
		}
	})
}

// Promise: dials that start together cost one failed login, and a server that is down does not hold
// up the dials to the others.
func TestOneDialTriesTheLogin(t *testing.T) {
	for _, c := range []struct {
		answer TunnelReason
		after  time.Duration
		logins int32
	}{{TunnelLogin, time.Second, 1}, {TunnelFailed, time.Minute, 20}} {
		synctest.Test(t, func(t *testing.T) {
			a, begun := newAccount(), time.Now()
			var logins atomic.Int32
			var wg sync.WaitGroup
			for range 20 {
				wg.Go(func() {
					_, _ = a.logIn(t.Context(), time.Hour, func() (net.Conn, *TunnelError) {
						logins.Add(1)
						time.Sleep(c.after)
						return nil, &TunnelError{Reason: c.answer}
					})
				})
			}
			wg.Wait()
			if took := time.Since(begun); logins.Load() != c.logins || took > c.after+trialWait {
				t.Errorf("%s: %d logins in %v", c.answer, logins.Load(), took)
			}
		})
	}
}

// Promise: whatever a proxy answers, only a status of 2xx opens a tunnel, and no error repeats the
// password.
func FuzzProxyAnswers(f *testing.F) {
	const password = "correct horse"
	f.Add("HTTP/1.1 200 Connection established\r\n\r\n")
	f.Add("HTTP/1.0 407 " + password + "\r\nProxy-Authenticate: NTLM, Basic realm=x\r\n\r\n")
	f.Add("SSH-2.0 " + password + "\r\n")
	success := regexp.MustCompile(`^HTTP/\S+ +2\d\d`)
	f.Fuzz(func(t *testing.T, answer string) {
		proxy := struct {
			io.Reader
			io.Writer
		}{strings.NewReader(answer), io.Discard}
		err := requestTunnel(proxy, url.UserPassword("xb", password), "node.test:4433")
		if err == nil && !success.MatchString(answer) {
			t.Error("the tunnel counts as open")
		}
		if err != nil && strings.Contains(err.Error(), password) {
			t.Errorf("the error repeats the password: %v", err)
		}
	})
}
