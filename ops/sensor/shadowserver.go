package sensor

import (
	"cmp"
	"errors"
	"net/netip"
	"regexp"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// shadowserverTypes gives the incident type of a report by a part of its name. The first match
// counts. The names are those of github.com/The-Shadowserver-Foundation/report_schema.
var shadowserverTypes = []struct{ part, incident string }{
	// amplification reports list victims, whose address was forged as the source
	{"ddos_amp", "ddos"},
	{"ddos", "ddos"}, // other DDoS reports list participants and their command servers
	{"brute_force", "brute-force"},
	{"sinkhole", "infected-system"},
	{"compromised", "system-compromise"},
	{"access_broker", "system-compromise"},
	{"blocklist", "blacklist"},
	{"darknet", "scanner"},
	{"_scan", "scanner"}, // hosts that scanned a honeypot
	{"scan", "vulnerable-system"},
	{"population", "potentially-unwanted-accessible"},
	{"device_id", "potentially-unwanted-accessible"},
	{"openresolver", "ddos-amplifier"},
	{"spoofer", "other"},
	{"_url", "other"},
}

// shadowserverName matches the date and the type in a name such as
// 2026-01-31-event4_ddos_participant-xa-geo.csv.
var shadowserverName = regexp.MustCompile(`(\d{4}-\d\d-\d\d)-([a-z0-9_]+)`)

// shadowserverDecoder decodes the rows of one report of the Shadowserver Foundation. Only the name
// of the file says what the rows mean: a host that called a sinkhole and one that attacked have the
// same columns.
type shadowserverDecoder struct {
	*tableReader
	opt    *Options
	date   time.Time // the date in the file's name, or zero
	report string    // the type in the file's name, or empty
	seen   observation
}

func newShadowserverDecoder(opt *Options, fileName string) *shadowserverDecoder {
	d := &shadowserverDecoder{opt: opt, tableReader: newTable([][]string{{"timestamp"}, {"src_ip", "ip"}},
		"protocol", "src_port", "port", "src_geo", "geo", "dst_ip", "dst_port", "dst_geo", "severity",
		"infection", "tag")}
	if m := shadowserverName.FindStringSubmatch(strings.ToLower(fileName)); m != nil &&
		shadowserverIncidentType(m[2]) != "" {
		// An invalid date in the file name is treated as absent.
		d.date, _ = time.Parse(time.DateOnly, m[1])
		d.report = sanitizeForDisplay(m[2], hotline.MaxHitName)
	}
	return d
}

func shadowserverIncidentType(report string) string {
	for _, t := range shadowserverTypes {
		if strings.Contains(report, t.part) {
			return t.incident
		}
	}
	return ""
}

// reportType returns the type of the current row's report. If the file was renamed, the column
// "infection" names some types, such as "ssh-brute-force".
func (d *shadowserverDecoder) reportType() (string, error) {
	if d.report != "" {
		return d.report, nil
	}
	infection := strings.ReplaceAll(strings.ToLower(d.cellText("infection")), "-", "_")
	if containsAnyFold(infection, "ddos_participant", "ddos_amp", "brute_force", "_scan") {
		return sanitizeForDisplay(infection, hotline.MaxHitName), nil
	}
	return "", errors.New("the type of report is unknown: name the file as Shadowserver did, " +
		"such as 2026-01-31-event4_sinkhole-xa.csv")
}

// decode reads one row. It returns errNothing for a row without an address.
func (d *shadowserverDecoder) decode(raw []byte) (*observation, error) {
	if err := d.parseRecord(raw); err != nil {
		return nil, err
	}
	o := &d.seen
	*o = observation{named: true, sensor: cmp.Or(d.opt.Sensor, "Shadowserver"),
		hint: [2]string{countryCodeOrEmpty(d.cellText("src_geo", "geo")), countryCodeOrEmpty(d.cellText("dst_geo"))}}
	if err := o.setCellTime(d.cellText("timestamp"), time.UTC, d.date); err != nil {
		return nil, err
	}
	o.notes &^= noteNoOffset // Shadowserver's times are defined to be in UTC.
	err := o.readEndpoints(d.tableReader, []string{"src_ip", "ip"}, []string{"src_port", "port"}, []string{"dst_ip"},
		[]string{"dst_port"})
	if err != nil {
		return nil, err
	}
	if !o.from.IsValid() {
		return nil, errNothing
	}
	report, err := d.reportType()
	if err != nil {
		return nil, err
	}
	if strings.Contains(report, "ddos_amp") {
		o.from, o.to, o.port, o.sourcePort = netip.IPv4Unspecified(), o.from, 0, 0
		o.notes |= noteNoAttacker
	}
	o.setProtocol(d.cellText("protocol"))
	o.notes |= severityFlagByName(d.cellText("severity"))
	detail := strings.TrimSpace(report + " " + sanitizeForDisplay(d.cellText("infection", "tag"), hotline.MaxHitName))
	return o, o.setSignatureAndNature(d.opt, shadowserverIncidentType(report), report, detail)
}
