package indicators

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// typeWords maps MISP attribute types to the words of hotline.FactCodes["indicator"].
var typeWords = map[string]string{"ip-src": "address", "domain": "domain", "url": "url", "email-src": "email",
	"md5": "md5", "sha1": "sha1", "sha256": "sha256", "filename": "file-name"}

// maxTypedBytes limits the values that Typed repeats, so that they cannot make a body too large.
const maxTypedBytes = 8 << 10

// ExtractTyped extracts the distinct values from free-text indicators for which the protocol has a
// type. It drops values beyond the limits of a statement, so the caller must send the texts too.
func ExtractTyped(indicators []string) (list []hotline.Indicator) {
	size := 0
	add := func(word, value string) {
		i := hotline.Indicator{Type: uint8(slices.Index(hotline.FactCodes["indicator"], word) + 1), Value: value}
		fits := len(list) < hotline.MaxIndicators && size+len(value) <= maxTypedBytes
		if fits && i.Validate() == nil && !slices.Contains(list, i) {
			list, size = append(list, i), size+len(value)
		}
	}
	for _, text := range indicators {
		if len(list) == hotline.MaxIndicators {
			break
		}
		add("cve", strings.ToUpper(strings.TrimSpace(text)))
		for _, o := range parseObservables(text) {
			if o.kind == "ip-src" && strings.Contains(o.value, "/") {
				add("network", o.value)
			} else {
				add(typeWords[o.kind], o.value)
			}
		}
	}
	return list
}

// observablesFromTypedIndicator exports an indicator of a statement. Its declared type resolves
// ambiguities, such as file name or domain, but the checks against unsafe blocking still apply.
func observablesFromTypedIndicator(i hotline.Indicator) []observable {
	switch word, _, _ := strings.Cut(i.String(), " "); word {
	case "file-name":
		return []observable{newObservable("file:name", "filename", payloadDelivery, i.Value)}
	case "cve":
		return []observable{{value: i.Value, kind: "vulnerability", category: "External analysis"}}
	case "domain":
		if host, kind := parseHost(i.Value, true); kind == domainType {
			return []observable{newObservable(kind+":value", "domain", networkActivity, host)}
		}
	}
	return parseObservables(i.Value)
}

// rsitClasses lists the classes of the Reference Security Incident Taxonomy. Each covers a range of
// the codes in hotline.FactCodes["incident"], which ends at last.
var rsitClasses = []struct {
	last int
	name string
}{{4, "malicious-code"}, {7, "information-gathering"}, {10, "intrusion-attempts"}, {15, "intrusions"},
	{20, "availability"}, {24, "information-content-security"}, {28, "fraud"}, {33, "vulnerable"}, {35, "other"},
	{36, "test"}}

// incidentTaxonomyTag returns the report's incident type as a tag of MISP's taxonomy "rsit", or "".
func (r *Report) incidentTaxonomyTag() string {
	word := r.valueOfLabel("incident")
	code := slices.Index(hotline.FactCodes["incident"], word) + 1
	for _, class := range rsitClasses {
		if code > 0 && code <= class.last {
			return "rsit:" + class.name + `="` + word + `"`
		}
	}
	return ""
}
