package mobile

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"

	"golang.org/x/net/idna"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

// config is the checked table [mobile] of an officer's settings.
type config struct {
	host             string // the name that passkeys are bound to
	origin           string // https://host, with the port unless it is 443
	listen           string
	certificate, key string // paths
	networks         []netip.Prefix
	label            hotline.TLP
	release          bool
	title            string // of the site's icon
	isPractice       bool
}

// readConfig returns nil and no error if the settings have no mobile desk.
func readConfig(s *officer.Session) (*config, error) {
	if reflect.ValueOf(s.Settings.Mobile).IsZero() {
		return nil, nil
	}
	c, err := parseConfig(s.Settings)
	if err == nil && s.Profile().Offline() {
		err = errors.New("a party without nodes receives nothing while its officers are away: remove the table")
	}
	if err != nil {
		return nil, fault.Refuse(fault.CodeFile, "correct the settings: hotline help profile shows their form",
			"%s: mobile: %v", filepath.Join(s.Settings.Home, home.SettingsFile), err)
	}
	return c, nil
}

func parseConfig(s *home.Settings) (*config, error) {
	m := &s.Mobile
	c := &config{certificate: strict.Path(s.Home, m.Certificate), key: strict.Path(s.Home, m.Key), release: m.Release}
	if err := c.setAddress(strict.Bare(m.Address)); err != nil {
		return nil, err
	}
	c.isPractice = s.IsPractice
	c.title = "Hotline"
	if s.Name != "" {
		// An officer who names a convention may have several. Strangers can read the title, so it
		// tells the sites apart by their addresses.
		first, _, _ := strings.Cut(c.host, ".")
		c.title += " " + first + strings.TrimSuffix(c.listen, ":443")
	}
	if listen := strict.Bare(m.Listen); listen != "" {
		if at, err := netip.ParseAddrPort(listen); err != nil || at.Port() == 0 {
			return nil, fmt.Errorf("listen %q is not IP:port, as 192.0.2.7:8443", listen)
		}
		c.listen = listen
	}
	if m.Certificate == "" || m.Key == "" {
		return nil, fmt.Errorf("certificate or key is missing: the paths of the PEM files for %s", c.host)
	}
	if len(m.Networks) == 0 {
		return nil, errors.New(`networks is missing: where telephones may connect from, as ["10.8.0.0/24"]`)
	}
	for _, text := range m.Networks {
		list, err := strict.Networks(text)
		if err != nil {
			return nil, fmt.Errorf("networks: %w", err)
		}
		c.networks = append(c.networks, list...)
	}
	name := "TLP:" + strings.TrimPrefix(strings.ToUpper(cmp.Or(strict.Bare(m.Label), "AMBER")), "TLP:")
	for label := hotline.TLPRed; label <= hotline.TLPClear; label++ {
		if label.String() == name {
			c.label = label
			return c, nil
		}
	}
	return nil, fmt.Errorf("label %q is not RED, AMBER+STRICT, AMBER, GREEN or CLEAR", m.Label)
}

// setAddress spells the address as a browser will, because a passkey signs that spelling.
func (c *config) setAddress(address string) error {
	wrong := fmt.Errorf("address %q is not https://NAME or https://NAME:PORT, as https://desk7.example.org:8443", address)
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" || u.User != nil || strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != "" {
		return wrong
	}
	if net.ParseIP(u.Hostname()) != nil {
		return fmt.Errorf("address %q has an IP address, and a passkey needs a DNS name", address)
	}
	c.host, err = idna.Lookup.ToASCII(u.Hostname())
	if err != nil || c.host == "" {
		return wrong
	}
	port, err := strconv.ParseUint(cmp.Or(u.Port(), "443"), 10, 16)
	if err != nil || port == 0 {
		return wrong
	}
	c.listen = fmt.Sprintf(":%d", port)
	c.origin = "https://" + c.host + strings.TrimSuffix(c.listen, ":443")
	return nil
}
