package page

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: a heartbeat counts only if the service knows its address, and no error gives that
// address away.
func TestHeartbeatKeepsItsAddressSecret(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/s3cret/deleted":
			_, _ = io.WriteString(w, "OK (not found)")
		case "/s3cret/often":
			_, _ = io.WriteString(w, "OK (rate limited)")
		case "/s3cret/login":
			_, _ = io.WriteString(w, "<!doctype html><title>Log in</title>")
		case "/s3cret/moved":
			http.Redirect(w, r, "/s3cret", http.StatusFound)
		}
	}))
	defer s.Close()
	for address, want := range map[string]string{s.URL + "/s3cret\r\n": "", s.URL + "/s3cret/deleted": "no check",
		s.URL + "/s3cret/moved": "302", "http://" + freeAddr(t) + "/s3cret": "refused", "s3cret": "holds no address",
		"https://u:s3cret@127.0.0.1/": "without user", s.URL + "/s3cret/often": "too many", s.URL + "/s3cret/login": "web page"} {
		send, err := OpenHeartbeat(&config.Config{Heartbeat: config.Heartbeat{URL: "file:" + write(t, "url", []byte(address))}})
		if err == nil {
			err = send(t.Context())
		}
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret")) {
			t.Errorf("%q: got %v, want %q", address, err, want)
		}
	}
}
