package config

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/input/strict"
)

// Proxy is the HTTP proxy that a node or a desk tries when it cannot reach a node directly. An
// empty URL means none.
type Proxy struct {
	URL      string `toml:"url"`
	User     string `toml:"user"`
	Password string `toml:"password"` // source of the password: file:PATH or credential:NAME
}

// check returns the first error in the proxy settings, or "". It never quotes a value, because
// people put passwords into the URL and the user name too.
func (p Proxy) check() (errText string) {
	if p == (Proxy{}) {
		return ""
	}
	_, fault := p.hostPort()
	switch {
	case fault != "":
		return "url: " + fault
	case (p.User == "") != (p.Password == ""):
		return "user and password: go together: write both or neither"
	case strings.ContainsFunc(p.User, func(r rune) bool { return r == ':' || unicode.IsControl(r) }):
		return "user: must not contain a colon or a control character: write only the name"
	case p.Password != "" && !isFileOrCredentialRef(p.Password):
		return "password: is not the source of a secret: write file:PATH or credential:NAME"
	}
	return ""
}

// hostPort returns the proxy's address, or else what is wrong with its URL. The scheme may be left
// out, as it often is in http_proxy.
func (p Proxy) hostPort() (addr, errText string) {
	const form = "write it like http://192.0.2.8:3128"
	text := strings.TrimSpace(p.URL)
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	switch {
	case strings.Contains(text, "@"):
		return "", "must not contain a login: use the keys user and password"
	case err != nil || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return "", "is not the address of a proxy: " + form
	case u.Scheme != "http":
		return "", "only HTTP proxies are supported, without TLS or SOCKS: " + form
	}
	port := cmp.Or(u.Port(), "80")
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return "", "the port is not between 1 and 65535: " + form
	}
	return net.JoinHostPort(u.Hostname(), port), ""
}

// ResolvePaths resolves a relative path to the password file against the directory base.
func (p *Proxy) ResolvePaths(base string) { resolveSecretPath(base, &p.Password) }

// Open checks the settings, reads the password, and returns the proxy's URL with its port and
// login, or nil if there is no proxy. The result must not be logged.
func (p Proxy) Open() (*url.URL, error) {
	if fault := p.check(); fault != "" {
		return nil, errors.New("proxy: " + fault)
	}
	if p.URL == "" {
		return nil, nil
	}
	u := &url.URL{Scheme: "http"}
	u.Host, _ = p.hostPort()
	if p.User == "" {
		return u, nil
	}
	password, err := keys.ReadSecret(p.Password)
	if err != nil {
		return nil, fmt.Errorf("proxy: password: %w", err)
	}
	if text, err := strict.Text(password); err == nil {
		// A password that is not valid text is used byte for byte.
		password = text
	}
	u.User = url.UserPassword(p.User, strings.Trim(string(password), "\n"))
	return u, nil
}
