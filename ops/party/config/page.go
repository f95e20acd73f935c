package config

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/netip"
	"net/url"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/net/idna"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
)

// Limits of page channels.
const (
	MaxPages           = 8 // most paging channels in one configuration
	MaxPageTo          = 16
	MaxPageArgv        = 32
	MinPageTimeout     = time.Second
	MaxPageTimeout     = time.Minute
	DefaultPageTimeout = 10 * time.Second
	DefaultFacility    = 14 // the syslog facility "log alert"
	MaxFacility        = 23
)

var pageName = lazy.Regexp(`^[a-z][a-z0-9-]{1,31}$`)

func checkPages(c *Config) (errText string) {
	return checkNamedTOMLTables("channel", MaxPages, c.Pages,
		func(p *Page) (name, errText string) {
			return p.Name, cmp.Or(p.check(c.hasOfficerAddress(p.Name)), p.checkProxy(c.Proxy))
		})
}

// checkNamedTOMLTables returns the first error in an array of TOML tables, or "". Their names must
// be unique.
func checkNamedTOMLTables[T any](tableKind string, maxTables int, list []T,
	check func(*T) (name, errText string)) (errText string) {
	if len(list) > maxTables {
		return fmt.Sprintf("%d %ss: configure at most %d", len(list), tableKind, maxTables)
	}
	seen := map[string]bool{}
	for i := range list {
		name, text := check(&list[i])
		if text == "" && seen[name] {
			text = "name: stands twice: give each " + tableKind + " its own"
		}
		if text != "" {
			return fmt.Sprintf("%s %d (%q): %s", tableKind, i+1, name, text)
		}
		seen[name] = true
	}
	return ""
}

// check returns the first error in the channel's settings, or "". hasOfficerAddresses says whether
// any officer has an address on the channel.
func (p *Page) check(hasOfficerAddresses bool) (problem string) {
	switch {
	case !pageName().MatchString(p.Name):
		return fmt.Sprintf("name: %q is no name of a channel: write 2 to 32 lower-case letters, digits and hyphens, beginning with a letter", p.Name)
	case !slices.Contains(PageKinds(), p.Kind):
		return "kind: " + checkOneOf(p.Kind, PageKinds()...)
	}
	if text := checkRange(p.AttemptTimeout(), MinPageTimeout, MaxPageTimeout); text != "" {
		return "timeout: " + text
	}
	if key := p.inapplicableSetting(); key != "" {
		return fmt.Sprintf("%s: has no meaning for %s: remove it", key, p.Kind)
	}
	for _, source := range []struct{ key, value string }{{"password", p.Password}, {"secret", p.Secret}} {
		if source.value != "" && !isFileOrCredentialRef(source.value) {
			// The error must not quote the value, which may be the secret itself.
			return source.key + ": is no source of a secret: write file:PATH or credential:NAME"
		}
	}
	if (p.User == "") != (p.Password == "") {
		return "user and password: go together: write both or neither"
	}
	keys, tls := settingsOfKind(p.Kind)
	switch {
	case p.Facility < 0 || p.Facility > MaxFacility:
		return fmt.Sprintf("facility: %d is no facility of syslog: write 1 to %d, %d is log alert",
			p.Facility, MaxFacility, DefaultFacility)
	case p.Kind == "http":
		return cmp.Or(p.checkURL(), p.checkHTTP(hasOfficerAddresses), p.checkOver())
	case p.Kind == "sip":
		return p.checkSIP()
	case p.Kind == "syslog" && p.Secret != "" && p.TLS == "none":
		return `secret: a client certificate needs TLS: write tls = "tls", or remove it`
	case p.Kind == "webhook" && p.Secret == "":
		return "secret: missing: a webhook is signed, name file:PATH or credential:NAME"
	case p.Kind == "alertmanager" && strings.ContainsRune(p.URL, '?'):
		return "url: of alertmanager ends with its path: /api/v2/alerts is put behind it"
	case slices.Contains(keys, "to"):
		return cmp.Or(p.checkRecipientCount(hasOfficerAddresses), p.checkMail(), p.checkServerAndTLS(tls...))
	case slices.Contains(keys, "server"):
		return p.checkServerAndTLS(tls...)
	case slices.Contains(keys, "url"):
		return p.checkURL()
	}
	return p.checkArgv()
}

// inapplicableSetting returns a key that is set although the channel's kind does not have it.
func (p *Page) inapplicableSetting() string {
	keys, _ := settingsOfKind(p.Kind)
	keys = append(keys, "name", "kind", "timeout")
	for field, value := range reflect.ValueOf(*p).Fields() {
		// An empty list counts as unset, because programs that generate configurations write one
		// for a missing list.
		empty := value.IsZero() || (value.Kind() == reflect.Slice || value.Kind() == reflect.Map) && value.Len() == 0
		if key, _, _ := strings.Cut(field.Tag.Get("toml"), ","); !empty && !slices.Contains(keys, key) {
			return key
		}
	}
	return ""
}

func isFileOrCredentialRef(s string) bool {
	kind, rest, _ := strings.Cut(s, ":")
	return (kind == "file" && rest != "") || (kind == "credential" && rest != "" && !strings.ContainsAny(rest, `/\`) && rest != "." && rest != "..")
}

func (p *Page) checkRecipientCount(hasOfficerAddresses bool) (errText string) {
	if len(p.To) == 0 && !hasOfficerAddresses || len(p.To) > MaxPageTo {
		return fmt.Sprintf("to: %d addresses: write 1 to %d, or give each [[officer]] an address on this channel",
			len(p.To), MaxPageTo)
	}
	return ""
}

func (p *Page) requestTemplate() (*PageRequest, error) {
	return NewPageRequest(p.Preset,
		PageRequest{Method: p.Method, URL: p.URL, Headers: p.Headers, Body: p.Body, Expect: p.Expect})
}

func (p *Page) checkHTTP(hasOfficerAddresses bool) (errText string) {
	t, err := p.requestTemplate()
	if err != nil {
		return err.Error()
	}
	for _, key := range []struct{ name, value string }{{"user", p.User}, {"password", p.Password},
		{"secret", p.Secret}} {
		if key.value == "" && t.Uses(key.name) {
			return key.name + ": missing: the request needs it"
		}
	}
	switch {
	case p.From != "" && !t.Uses("from"):
		return "from: the request has no place for it: remove it"
	case p.User != "" && p.Secret != "" && !t.Uses("password") && !t.Uses("secret"):
		return "user, secret: both would authenticate the request: remove one"
	}
	for i, address := range p.To {
		if _, err := p.NormalizeAddress(address); err != nil {
			return fmt.Sprintf("to: address %d: %v", i+1, err)
		}
	}
	return p.checkRecipientCount(hasOfficerAddresses || !t.Uses("address"))
}

// checkOver checks the request that an http channel sends when a page is over.
func (p *Page) checkOver() (errText string) {
	over := PageRequest{Method: p.OverMethod, URL: p.OverURL, Body: p.OverBody}
	if over.Method+over.URL+over.Body == "" {
		return ""
	}
	if p.Preset != "" {
		return "over_method, over_url, over_body: a preset decides how its pages end: remove them"
	}
	if over.URL != "" {
		if text := (&Page{URL: over.URL}).checkURL(); text != "" {
			return "over_" + text
		}
	}
	t, err := p.requestTemplate()
	if err == nil {
		_, err = t.Over(over)
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

// checkProxy checks that a channel which asks for the proxy can use it.
func (p *Page) checkProxy(proxy Proxy) (errText string) {
	if !p.Proxy {
		return ""
	}
	if proxy.URL == "" {
		return "proxy: there is none to use: set url under [proxy] in a node's configuration, or remove this key"
	}
	for _, text := range []string{p.URL, p.OverURL} {
		if u, err := url.Parse(text); err == nil && u.Scheme == "http" {
			return "proxy: the proxy would read a page sent by http: write https, or remove this key"
		}
	}
	return ""
}

func (p *Page) checkMail() (errText string) {
	for _, a := range append([]string{p.From}, p.To...) {
		if got, err := mail.ParseAddress(a); err != nil || got.Address != a {
			return fmt.Sprintf("from, to: %q is no plain mail address: write it like duty@example.org", a)
		}
		if _, err := MailAddress(a); err != nil {
			return "from, to: " + err.Error()
		}
	}
	return ""
}

// MailAddress returns a mail address in the form that every mail server accepts: the domain in
// ASCII (RFC 5891). The part before the @ has no ASCII form, so other letters there are an error.
func MailAddress(a string) (string, error) {
	at := strings.LastIndexByte(a, '@')
	if at < 0 {
		return "", fmt.Errorf("%q is no mail address: write it like duty@example.org", a)
	}
	if strings.ContainsFunc(a[:at], func(r rune) bool { return r > unicode.MaxASCII }) {
		return "", fmt.Errorf("%q has letters before the @ that not every mail server takes: use an address in plain letters a to z", a)
	}
	if strings.HasPrefix(a[at+1:], "[") {
		return a, nil // The domain is an IP address in brackets, which is ASCII already.
	}
	domain, err := idna.Lookup.ToASCII(a[at+1:])
	if err != nil {
		return "", fmt.Errorf("%q has no domain that a mail server finds: write it like duty@example.org", a)
	}
	return a[:at+1] + domain, nil
}

func (p *Page) checkServerAndTLS(ways ...string) (errText string) {
	host, port, err := net.SplitHostPort(p.Server)
	if n, bad := strconv.ParseUint(port, 10, 16); err != nil || host == "" || bad != nil || n == 0 {
		return fmt.Sprintf("server: %q is no host with a port: write it like mail.example.org:587", p.Server)
	}
	if text := checkOneOf(p.TLS, ways...); text != "" {
		return "tls: " + text
	}
	if p.TLS == "none" && !isLoopback(host) {
		return fmt.Sprintf("tls: none is allowed towards a loopback address alone, and %s is none: write %s",
			host, ways[0])
	}
	return ""
}

func isLoopback(host string) bool {
	a, err := netip.ParseAddr(host)
	return err == nil && a.IsLoopback()
}

func (p *Page) checkURL() (errText string) {
	u, err := url.Parse(p.URL)
	switch {
	case err != nil || u.Host == "" || u.User != nil || u.Fragment != "" || (u.Scheme != "https" && u.Scheme != "http"):
		return "url: is no address of a server: write it like https://page.example.org/hotline, without user and fragment"
	case u.Scheme == "http" && !isLoopback(u.Hostname()):
		return "url: http is allowed towards a loopback address alone: write https"
	}
	return ""
}

func (p *Page) checkArgv() (errText string) {
	if len(p.Argv) == 0 || len(p.Argv) > MaxPageArgv || !filepath.IsAbs(p.Argv[0]) {
		return fmt.Sprintf("argv: write the program as an absolute path, and at most %d arguments", MaxPageArgv-1)
	}
	if slices.ContainsFunc(p.Argv, func(s string) bool { return strings.ContainsRune(s, 0) }) {
		return "argv: holds a zero byte"
	}
	return ""
}

// ValidateAndResolvePaths validates a page channel that is configured outside a node's
// configuration file, and resolves its relative paths against baseDir.
func (p *Page) ValidateAndResolvePaths(baseDir string) error {
	if fault := cmp.Or(p.check(false), p.checkProxy(Proxy{})); fault != "" {
		return errors.New(fault)
	}
	p.resolvePaths(baseDir)
	return nil
}

// resolvePaths resolves the channel's relative paths against the directory base.
func (p *Page) resolvePaths(base string) {
	resolveSecretPath(base, &p.Password)
	resolveSecretPath(base, &p.Secret)
	if p.CA != "" {
		p.CA = strict.Path(base, p.CA)
	}
}

// AttemptTimeout returns the time limit of one attempt. For a call it does not include the ringing.
func (p *Page) AttemptTimeout() time.Duration {
	return cmp.Or(p.Timeout.Duration, DefaultPageTimeout)
}
