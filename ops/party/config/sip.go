package config

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
)

// DefaultRing is how long a channel of kind sip lets a telephone ring.
const DefaultRing = 30 * time.Second

var (
	numberSeparators = lazy.Regexp(`[\p{Zs}\p{Pd}.()]`)
	dialledNumber    = lazy.Regexp(`^\+?[\d*]{1,32}$`)
	sipAddress       = lazy.Regexp(`^[\w+*][\w+*.-]{0,63}(@` + hostName + `)?$`)
	sipHost          = lazy.Regexp(`^(` + hostName + `|[\da-fA-F:.]+)$`)
)

const hostName = `[a-zA-Z\d][a-zA-Z\d.-]{0,252}`

// normalizeSIPAddress returns a number without separators, or a name with or without a domain. None
// of its characters needs escaping in a SIP URI.
func normalizeSIPAddress(text string) (string, error) {
	text = strings.TrimPrefix(strict.Bare(text), "sip:")
	// "(0)" is dialled only within the country, so it is refused instead of being guessed at.
	number := numberSeparators().ReplaceAllString(text, "")
	switch {
	case dialledNumber().MatchString(number) && !strings.Contains(text, "(0)"):
		return number, nil
	case sipAddress().MatchString(text):
		return text, nil
	}
	return "", errors.New("write one number as the exchange dials it, like 4711 or +999 555 0101, or NAME@DOMAIN")
}

func (p *Page) checkSIP() (errText string) {
	host, port, _ := net.SplitHostPort(p.Server)
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || !sipHost().MatchString(host) {
		return fmt.Sprintf("server: %q is no host with a port: write it like pbx.example.org:5061", p.Server)
	}
	if text := checkOneOf(p.Transport, "tls", "tcp", "udp"); text != "" {
		return "transport: " + text
	}
	if text := checkRange(cmp.Or(p.Ring.Duration, DefaultRing), time.Second, time.Minute); text != "" {
		return "ring: " + text
	}
	_, badFrom := normalizeSIPAddress(cmp.Or(p.From, p.User, "hotline"))
	switch {
	case p.Secret != "" && p.Transport != "tls":
		return `secret: a client certificate needs TLS: write transport = "tls", or remove it`
	case p.CA != "" && p.Transport != "tls":
		return "ca: has no meaning without TLS: remove it, or write transport = \"tls\""
	case strings.ContainsFunc(p.User, func(r rune) bool { return r <= ' ' || r > unicode.MaxASCII }):
		return "user: write the account's name in ASCII, without spaces"
	case badFrom != nil:
		return "from: " + badFrom.Error()
	}
	return ""
}
