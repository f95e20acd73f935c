package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Promise: wrong settings of a proxy are refused with their cause, and never shown, since they may
// hold the password.
func TestProxyFaultsShowNoPassword(t *testing.T) {
	for p, want := range map[Proxy]string{
		{URL: "http://xa:SECRET@192.0.2.8:3128"}:           "use the keys user and password",
		{URL: "xa:SECRET@192.0.2.8"}:                       "use the keys user and password",
		{URL: "http://xa:SECRET"}:                          "is not the address of a proxy",
		{URL: "socks5://192.0.2.8:1080"}:                   "only HTTP proxies",
		{URL: "http://192.0.2.8:70000"}:                    "the port",
		{URL: "192.0.2.8", User: "xa"}:                     "go together",
		{URL: "192.0.2.8", User: "xa", Password: "SECRET"}: "file:PATH",
		{URL: "a", User: "xa:SECRET", Password: "file:x"}:  "only the name",
		{User: "xa", Password: "file:x"}:                   "url: ",
	} {
		if _, err := p.Open(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("%+v: %v, want %q", p, err, want)
		}
	}
}

// Promise: a proxy's address is read as people write it, and its password as editors save it.
func TestProxyIsReadAsWritten(t *testing.T) {
	file := filepath.Join(t.TempDir(), "proxy.txt")
	if err := os.WriteFile(file, []byte("\ufeffp@ss\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{"HTTP://proxy.example:3128/": "proxy.example:3128",
		" 192.0.2.8:8080": "192.0.2.8:8080", "http://[2001:db8::8]": "[2001:db8::8]:80"} {
		u, err := Proxy{URL: text, User: "xa", Password: "file:" + file}.Open()
		if err != nil || u.String() != "http://xa:p%40ss@"+want {
			t.Errorf("%q: %v, %v", text, u, err)
		}
	}
}

// Promise: an operator who adds listen_tcp to an older configuration learns that the metrics have
// that port.
func TestListenTCPNamesAClashWithMetrics(t *testing.T) {
	c := Default()
	c.ListenTCP, c.Metrics.Listen = "0.0.0.0:4870", "127.0.0.1:4870"
	if got := checkListenTCP(c); !strings.Contains(got, "metrics.listen has TCP port 4870 too") {
		t.Errorf("the same port: %q", got)
	}
	c.Metrics.Listen = "127.0.0.1:9470"
	if got := checkListenTCP(c); got != "" {
		t.Errorf("another port: %q", got)
	}
}
