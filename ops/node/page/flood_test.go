package page

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// flooding returns the address of a server that sends begin and then bytes without end or line
// break. The server waits for a first byte of the client, except where its protocol lets the server
// begin (first). The server ends with the test.
func flooding(t *testing.T, begin string, first bool) string {
	return listening(t, func(c net.Conn) {
		var err error
		if !first {
			_, err = c.Read(make([]byte, 1))
		}
		if err == nil {
			_, err = c.Write([]byte(begin))
		}
		for block := bytes.Repeat([]byte{'x'}, 1<<16); err == nil; {
			_, err = c.Write(block)
		}
		_ = c.Close()
	})
}

// Promise: a connection to a server that sends without end is cut at maxAnswer, and only this
// channel fails.
func TestServerThatFloodsIsCutOff(t *testing.T) {
	source := "file:" + write(t, "secret", []byte("whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 24))))
	cases := []struct {
		name, begin string
		channel     config.Page
	}{
		{"mail", "220 ", config.Page{Kind: "smtp", TLS: "none", From: "a@xb.test", To: []string{"b@xb.test"}}},
		{"webhook", "HTTP/1.1 500 X\r\nX-Long: ", config.Page{Kind: "webhook", Secret: source}},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			addr := flooding(t, c.begin, c.channel.Kind == "smtp")
			if c.channel.Kind == "webhook" {
				c.channel.URL = "http://" + addr
			} else {
				c.channel.Server = addr
			}
			if a := try(t, openOne(t, c.channel), alarm(), hotline.PageRefused); !errors.Is(a.Err, errFlood) {
				t.Errorf("it failed for another reason: %v", a.Err)
			}
		})
	}
}

// Promise: a compressed answer is unpacked, but only up to maxAnswer.
func TestCompressedAnswerStaysWithinTheLimit(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		packer := gzip.NewWriter(w)
		_, _ = packer.Write(make([]byte, 2*maxAnswer))
		_ = packer.Close()
	}))
	defer s.Close()
	answer, err := httpClient(new(certificates)).Get(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if body, _ := readAnswer(answer); len(body) != maxAnswer {
		t.Errorf("read %d bytes, want %d", len(body), maxAnswer)
	}
}
