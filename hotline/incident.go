package hotline

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// This file holds what suite 3 adds to the description of an event (SPEC §4.3).

// incidentTypes are the types of the Reference Security Incident Taxonomy, version 1003, in its
// order. The class abusive-content is left out: states disagree on the control of content.
var incidentTypes = []string{
	"infected-system", "c2-server", "malware-distribution", "malware-configuration",
	"scanner", "sniffing", "social-engineering",
	"ids-alert", "brute-force", "exploit",
	"privileged-account-compromise", "unprivileged-account-compromise", "application-compromise",
	"system-compromise", "burglary",
	"dos", "ddos", "misconfiguration", "sabotage", "outage",
	"unauthorised-information-access", "unauthorised-information-modification", "data-loss", "data-leak",
	"unauthorised-use-of-resources", "copyright", "masquerade", "phishing",
	"weak-crypto", "ddos-amplifier", "potentially-unwanted-accessible", "information-disclosure",
	"vulnerable-system",
	"other", "undetermined",
	"test",
}

var (
	severities     = []string{"low", "medium", "high", "critical"}
	indicatorTypes = []string{"address", "network", "domain", "url", "email", "md5", "sha1", "sha256",
		"file-name", "cve"}
	adviceCodes = []string{"block-source", "check-targets", "patch", "change-credentials", "isolate",
		"preserve-logs", "search-indicators", "warn-operators"}
	takenCodes = []string{"provider-told", "owner-told", "host-isolated", "traffic-blocked", "logs-preserved",
		"investigation-opened", "service-restored"}
)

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

// incidentDetails holds the fields that suite 3 adds to both Facts and Inquiry: title, ticket
// number, classification and typed indicators.
type incidentDetails struct {
	title, ticket      string
	incident, severity uint8
	typed              []Indicator
	advice, taken      []uint16
}

func (f *Facts) incidentDetails() incidentDetails {
	return incidentDetails{f.Title, f.Ticket, f.Incident, f.Severity, f.Typed, f.Advice, f.Taken}
}

func (i *Inquiry) incidentDetails() incidentDetails {
	return incidentDetails{title: i.Title, ticket: i.Ticket, incident: i.Incident, severity: i.Severity,
		typed: i.Typed}
}

// incidentDetailsOf returns the suite 3 fields of a body, or the zero value if its kind has
// none.
func incidentDetailsOf(b Body) incidentDetails {
	var f *Facts
	switch b := b.(type) {
	case *Inquiry:
		return b.incidentDetails()
	case *Assessment:
		f = &b.Facts
	case *Alert:
		f = &b.Facts
	case *Supplement:
		f = &b.Facts
	case *Final:
		f = &b.Facts
	case *ThirdPartyReport:
		f = &b.Facts
	case *Information:
		f = b.Facts
	case *Evidence:
		f = b.Facts
	}
	if f == nil {
		return incidentDetails{}
	}
	return f.incidentDetails()
}

func (d incidentDetails) validate() error {
	switch {
	case len(d.typed) > MaxIndicators:
		return Refuse(CodeTooLarge, "%d typed indicators, at most %d", len(d.typed), MaxIndicators)
	case int(d.incident) > len(incidentTypes):
		return Refuse(CodeMalformed, "incident code %d, known are 1 to %d", d.incident, len(incidentTypes))
	case int(d.severity) > len(severities):
		return Refuse(CodeMalformed, "severity code %d, known are 1 to %d", d.severity, len(severities))
	case !areSortedUniqueCodes(d.advice, len(adviceCodes)):
		return Refuse(CodeMalformed, "advice must be sorted codes of 1 to %d", len(adviceCodes))
	case !areSortedUniqueCodes(d.taken, len(takenCodes)):
		return Refuse(CodeMalformed, "measures taken must be sorted codes of 1 to %d", len(takenCodes))
	}
	for _, i := range d.typed {
		if err := i.Validate(); err != nil {
			return err
		}
	}
	return cmp.Or(
		checkSingleLineText("title", d.title, MaxName),
		checkSingleLineText("ticket", d.ticket, MaxTicket),
	)
}

// areSortedUniqueCodes reports whether a list holds codes of 1 to last, sorted and without
// duplicates.
func areSortedUniqueCodes[N ~uint16 | ~uint64](list []N, last int) bool {
	var before N
	for _, n := range list {
		if n <= before || n > N(last) {
			return false
		}
		before = n
	}
	return true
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
