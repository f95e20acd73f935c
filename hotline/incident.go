package hotline

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// This file holds what suite 3 adds to the description of an event (CORE §4.3).

var indicatorTypes = []string{"address", "network", "domain", "url", "email", "md5", "sha1", "sha256",
	"file-name", "cve"}

// Indicator is a typed indicator of compromise, such as a domain or a file hash. The type saves
// programs from guessing what the value is.
type Indicator struct {
	_     struct{} `cbor:",toarray"`
	Type  uint8    `json:"type"` // the indicator's type, a code from FactCodes["indicator"]
	Value string   `json:"value"`
}

// String returns the word of the type and the value, such as "domain example.org".
func (i Indicator) String() string {
	return enumName(i.Type, "type(%d)", indicatorTypes...) + " " + i.Value
}

// Validate refuses an unknown type, and a value that is not in the canonical form of its type.
func (i Indicator) Validate() error {
	if i.Type < 1 || int(i.Type) > len(indicatorTypes) || i.Value == "" {
		return Refuse(CodeMalformed, "an indicator needs a value and a type of 1 to %d", len(indicatorTypes))
	}
	if err := checkSingleLineText("indicator", i.Value, 512); err != nil {
		return err
	}
	if name := indicatorTypes[i.Type-1]; !isValidIndicatorValue(name, i.Value) {
		return Refuse(CodeMalformed, "indicator %q does not have the form of type %s", truncateHitName(i.Value), name)
	}
	return nil
}

func isValidIndicatorValue(indicatorType, v string) bool {
	const digits = "0123456789"
	only := func(s, set string) bool { return s != "" && strings.Trim(s, set) == "" }
	switch indicatorType {
	case "address":
		return isCanonicalIPAddress(v)
	case "network":
		p, err := netip.ParsePrefix(v)
		return err == nil && p.Masked().String() == v
	case "domain":
		return !slices.ContainsFunc(strings.Split(v, "."), func(label string) bool {
			return !only(label, "abcdefghijklmnopqrstuvwxyz_-"+digits)
		})
	case "md5":
		return isLowerHex(v, 32)
	case "sha1":
		return isLowerHex(v, 40)
	case "sha256":
		return isLowerHex(v, 64)
	case "cve":
		parts := strings.Split(v, "-")
		return len(parts) == 3 && parts[0] == "CVE" && len(parts[1]) == 4 && len(parts[2]) >= 4 &&
			only(parts[1]+parts[2], digits)
	}
	// The other types have no fixed form, because attackers write URLs, mail addresses and file
	// names as they like.
	return true
}

// checkIncidentDetails checks the uncoded fields that suite 3 adds to both Facts and Inquiry.
func checkIncidentDetails(title, ticket string, typed []Indicator) error {
	if len(typed) > MaxIndicators {
		return Refuse(CodeTooLarge, "%d typed indicators, at most %d", len(typed), MaxIndicators)
	}
	for _, i := range typed {
		if err := i.Validate(); err != nil {
			return err
		}
	}
	return cmp.Or(
		checkSingleLineText("title", title, MaxName),
		checkSingleLineText("ticket", ticket, MaxTicket),
	)
}

// checkSingleLineText is like checkText, but also refuses tabs and line breaks.
func checkSingleLineText(field, s string, max int) error {
	if err := checkText(field, s, max); err != nil {
		return err
	}
	if strings.ContainsAny(s, "\t\n") {
		return Refuse(CodeMalformed, "%s holds a tab or a line break: write it on one line", field)
	}
	return nil
}
