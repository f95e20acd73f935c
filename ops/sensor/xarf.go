package sensor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// xarfTypes gives the incident type for the types of XARF 4. Any other type is misuse that is no
// attack, such as spam.
var xarfTypes = map[string]string{
	"ddos": "ddos", "ddos_amplification": "ddos", "login_attack": "brute-force", "sql_injection": "exploit",
	"port_scan": "scanner", "reconnaissance": "scanner", "vulnerability_scan": "scanner",
	"infected_host": "infected-system", "botnet": "infected-system",
	"compromised_server": "system-compromise", "remote_compromise": "system-compromise",
	"cve": "vulnerable-system", "open_service": "potentially-unwanted-accessible",
	"misconfiguration": "vulnerable-system", "blocklist": "blacklist", "threat_intelligence": "blacklist",
	"phishing": "phishing", "malware": "malware-distribution",
}

// xarfDecoder decodes abuse reports in XARF 4 (xarf.org).
type xarfDecoder struct {
	*tableReader
	opt  *Options
	seen observation
	old  bool // the file is a report in X-ARF 0.1 or 0.2
}

// retiredXARFNames are the fields of X-ARF 0.2, of which any may come first.
var retiredXARFNames = strings.Fields(`reported-from category report-type report-id schema-url version service
	source source-type destination destination-type port occurrences attachment x-arf x-xarf`)

var errRetiredXARF = errors.New("the report is in a retired version of XARF, such as X-ARF 0.2: ask for version 4")

func newXARFDecoder(opt *Options) *xarfDecoder {
	return &xarfDecoder{opt: opt, tableReader: newTable(nil, "xarf_version", "Version", "timestamp", "reporter", "type",
		"tags", "protocol", "source_identifier", "source_port", "destination_ip", "destination_port", "attack_vector",
		"attempt_count", "first_seen", "last_seen", "description")}
}

// decode reads one report. It returns errNothing for an exercise, and for a report about a domain
// or an account.
func (d *xarfDecoder) decode(raw []byte) (*observation, error) {
	name, _, _ := bytes.Cut(raw, []byte(":"))
	if d.old = d.old || slices.Contains(retiredXARFNames, string(bytes.ToLower(name))); d.old && raw[0] != '{' {
		return nil, errRetiredXARF
	} else if string(raw) == "---" {
		return nil, errNothing // It opens the YAML of the first versions.
	} else if raw[0] != '{' {
		return nil, errors.New("not JSON: of a mail, save the attachment xarf.json and give that")
	}
	if err := d.parseRecord(raw); err != nil {
		return nil, fmt.Errorf("not an XARF report: %w", err)
	}
	switch version := d.cellText("xarf_version"); {
	case version == "" && d.cellText("Version") != "":
		return nil, errRetiredXARF
	case !strings.HasPrefix(version, "4"):
		return nil, errors.New("xarf_version is missing or not 4")
	}
	incident, severity, err := d.readTags()
	if err != nil {
		return nil, err
	}
	if source := d.cellText("source_identifier"); isNonAddressSource(source) {
		return nil, errNothing
	}
	o := &d.seen
	*o = observation{named: true, sensor: cmp.Or(d.opt.Sensor, d.reporterName()), notes: severity}
	o.readMarks(d.tableReader)
	o.marks.ReadTitle(d.cellText("description"))
	err = o.readEndpoints(d.tableReader, []string{"source_identifier"}, []string{"source_port"},
		[]string{"destination_ip"}, []string{"destination_port"})
	if err == nil && !o.from.IsValid() {
		err = errors.New("source_identifier is missing")
	}
	if err == nil {
		err = d.readPeriod(o)
	}
	if err != nil {
		return nil, err
	}
	attempts, ok := values.Count(cmp.Or(d.cellText("attempt_count"), "0"))
	if !ok {
		return nil, errors.New("attempt_count is not a whole number of at most 32 bits")
	}
	o.attempts = attempts
	o.setProtocol(d.cellText("protocol"))
	kind := sanitizeForDisplay(strings.TrimSpace(d.cellText("type")+" "+d.cellText("attack_vector")),
		hotline.MaxHitName)
	return o, o.setSignatureAndNature(d.opt, cmp.Or(incident, xarfTypes[d.cellText("type")], "other"), kind, kind)
}

// readPeriod sets the times of the attack. Many reporters put the time of their report into
// "timestamp", so that only supplies a missing end.
func (d *xarfDecoder) readPeriod(o *observation) error {
	first, last := "first_seen", "last_seen"
	if d.cellText(last) == "" {
		last = "timestamp"
	}
	if d.cellText(first) == "" {
		first = last
	}
	var end observation
	if err := cmp.Or(o.readTime(d.tableReader, first, d.opt.Zone, time.Time{}),
		end.readTime(d.tableReader, last, d.opt.Zone, time.Time{})); err != nil {
		return err
	}
	if end.at.Before(o.at) && last != "timestamp" {
		return errors.New("last_seen is before first_seen")
	}
	o.until, o.guessed = end.at, o.guessed|end.guessed
	return nil
}

// isNonAddressSource reports whether the source of a report is a domain, a URL or an account,
// rather than an address that may be mistyped.
func isNonAddressSource(source string) bool {
	_, err := netip.ParseAddr(source)
	return err != nil && strings.ContainsFunc(source, func(r rune) bool { return r > 'f' || r == '@' })
}

// readTags returns the incident type and the severity from an XARF report's tags, in the
// form that Hotline writes them. It returns errNothing for an exercise, a test or a false alarm.
func (d *xarfDecoder) readTags() (incidentType string, severityFlag noteFlags, err error) {
	var tags []string
	if m := d.members["tags"]; m.kind != 0 && json.Unmarshal(m.raw, &tags) != nil {
		return "", 0, errors.New("tags is not a list of strings")
	}
	for _, tag := range tags {
		switch name, value, _ := strings.Cut(strings.ToLower(tag), ":"); {
		case field.StatusOfTag(tag) != "":
			return "", 0, errNothing
		case name == "rsit" && value != "undetermined" && slices.Contains(hotline.FactCodes["incident"], value):
			incidentType = value
		case name == "severity":
			severityFlag = severityFlagByName(value)
		}
	}
	return incidentType, severityFlag, nil
}

// reporterName returns the organisation that made the report, or "" if it names none.
func (d *xarfDecoder) reporterName() string {
	var org jsonMember
	if d.members["reporter"].readObject(memberTargets{"org": &org}) != nil || org.kind != '"' {
		return ""
	}
	return sanitizeForDisplay(collapseWhitespace(unquote(org.raw)), hotline.MaxHitName)
}
