package config

import (
	"cmp"
	"fmt"
	"maps"
	"net/mail"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
)

// AddressesFile, in a node's data directory, holds the officers' addresses that were set with
// hotlined address. Other programs look for it: a new node has the file once it has the addresses
// of its group.
const AddressesFile = "addresses.json"

// Officer holds the language and the addresses with which one officer is paged.
type Officer struct {
	Name string `toml:"name"`
	// language of the officer's pages; English if empty
	Language string `toml:"language"`
	// the officer's address on each channel, by channel name
	Addresses map[string]string `toml:"addresses"`
}

// normalize corrects the letter case of the name, and reduces a tag such as fr-CH to its language.
func (o *Officer) normalize() {
	o.Name = strict.Party(o.Name)
	o.Language, _, _ = strings.Cut(strings.ReplaceAll(strings.ToLower(strict.Bare(o.Language)), "_", "-"), "-")
}

var roleName = lazy.Regexp(`^[A-Z0-9-]{3,32}$`)

func checkOfficers(c *Config) (errText string) {
	return checkNamedTOMLTables("officer", hotline.MaxOfficers, c.Officers,
		func(o *Officer) (name, errText string) { return o.Name, o.check(c) })
}

func (o *Officer) check(c *Config) (errText string) {
	if !roleName().MatchString(o.Name) {
		return fmt.Sprintf("name: write the officer's role name as in the directory, like %s-O1", c.Party)
	}
	if text := checkOneOf(cmp.Or(o.Language, "en"), hotline.Strings(codebook.Languages)...); text != "" {
		return "language: " + text
	}
	for _, channel := range slices.Sorted(maps.Keys(o.Addresses)) {
		i := slices.IndexFunc(c.Pages, func(p Page) bool { return p.Name == channel })
		if i < 0 {
			return fmt.Sprintf("addresses: no [[page]] has the name %q: correct the name, or add the channel", channel)
		}
		if _, err := c.Pages[i].NormalizeAddress(o.Addresses[channel]); err != nil {
			return fmt.Sprintf("addresses.%s: %v", channel, err)
		}
	}
	return ""
}

// NormalizeAddress validates an officer's address for this page channel, and returns it normalised.
func (p *Page) NormalizeAddress(officerAddress string) (normalized string, err error) {
	switch p.Kind {
	case "smtp":
		a, err := mail.ParseAddress(strict.Bare(officerAddress))
		if err != nil {
			return "", fmt.Errorf("%q is not one mail address: write it like duty@example.org", officerAddress)
		}
		return MailAddress(a.Address)
	case "sip":
		return normalizeSIPAddress(officerAddress)
	case "webhook", "command":
		return AddressForm{}.Normalize(officerAddress)
	case "http":
		t, err := p.requestTemplate()
		if err != nil {
			return "", fmt.Errorf("correct the channel %s first", p.Name)
		}
		if t.Uses("address") {
			return t.Address.Normalize(officerAddress)
		}
	}
	return "", fmt.Errorf("the channel %s sends to no address: remove it", p.Name)
}

// hasOfficerAddress reports whether some officer has an address on the channel.
func (c *Config) hasOfficerAddress(channel string) bool {
	return slices.ContainsFunc(c.Officers, func(o Officer) bool { return o.Addresses[channel] != "" })
}
