package hazard

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

// Promise: a request that breaks off reaches no handler, and a whole one arrives unchanged.
func TestOnlyWholeRequestsArrive(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	got := make(chan string, 2)
	server := httptest.NewServer(WholeRequest(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got <- string(body)
	}))
	defer server.Close()

	for _, body := range []string{"pa", "page"} {
		conn, err := net.DialTCP("tcp", nil, server.Listener.Addr().(*net.TCPAddr))
		must(err)
		_, err = io.WriteString(conn, "POST / HTTP/1.1\r\nHost: receiver\r\nContent-Length: 4\r\n\r\n"+body)
		must(err)
		must(conn.CloseWrite())
		_, err = io.ReadAll(conn) // ends when the server is done with the request
		must(err)
		must(conn.Close())
	}
	if len(got) != 1 {
		t.Fatalf("the handler got %d requests, want 1", len(got))
	}
	if body := <-got; body != "page" {
		t.Errorf("the handler got %q", body)
	}
}
