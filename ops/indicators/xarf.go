package indicators

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/mail"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

// xarfReport is an abuse report in XARF 4. It goes to a provider outside the convention, so it
// holds none of the author's free text, which may name the victim.
type xarfReport struct {
	Version    string      `json:"xarf_version"`
	ID         string      `json:"report_id"`
	Timestamp  string      `json:"timestamp"`
	Reporter   xarfContact `json:"reporter"`
	Sender     xarfContact `json:"sender"`
	Source     string      `json:"source_identifier"`
	SourcePort uint16      `json:"source_port,omitempty"`
	Category   string      `json:"category"`
	Type       string      `json:"type"`

	Protocol   string `json:"protocol,omitempty"`
	Target     string `json:"destination_ip,omitempty"`
	TargetPort uint16 `json:"destination_port,omitempty"`
	FirstSeen  string `json:"first_seen"`
	LastSeen   string `json:"last_seen"`
	Compromise string `json:"compromise_evidence,omitempty"`
	Threat     string `json:"threat_type,omitempty"`

	Description string         `json:"description"`
	Tags        []string       `json:"tags"`
	Evidence    []xarfEvidence `json:"evidence"`
}

type xarfContact struct {
	Org     string `json:"org"`
	Contact string `json:"contact"`
	Domain  string `json:"domain"`
}

type xarfEvidence struct {
	ContentType string `json:"content_type"`
	Description string `json:"description"`
	Payload     []byte `json:"payload"`
}

// xarfConnections maps Hotline's incident types to XARF report types. All of these are in XARF's
// abuse category "connection".
var xarfConnections = map[string]string{"dos": "ddos", "ddos": "ddos", "brute-force": "login_attack",
	"scanner": "port_scan"}

// xarfProtocols lists the protocols that XARF allows in reports of the category "connection".
var xarfProtocols = []string{"tcp", "udp", "icmp", "sctp"}

const maxXARFOrg = 200

// parseReporter reads a team's name and mail address, such as "CERT XA <abuse@cert.example>".
func parseReporter(text string) (xarfContact, error) {
	wrong := fmt.Errorf("reporter %q is not a name with a mail address, as \"CERT XA <abuse@cert.example>\"", text)
	// The name is split off by hand, because net/mail would demand quotes around one such as "CERT
	// (XA), Desk 2".
	name, address, _ := strings.Cut(text, "<")
	name = strings.Trim(name, " \t\"")
	a, err := mail.ParseAddress("<" + address)
	if err != nil || name == "" || len([]rune(name)) > maxXARFOrg {
		return xarfContact{}, wrong
	}
	local, domain, _ := strings.Cut(a.Address, "@")
	host, kind := parseHost(domain, true)
	if kind != domainType || strings.Contains(host, "_") || len(local) > 64 ||
		strings.ContainsFunc(local, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return xarfContact{}, wrong
	}
	return xarfContact{Org: name, Contact: local + "@" + host, Domain: host}, nil
}

// encodeXARF returns one report for each source address, each on a line of its own.
func (r *Report) encodeXARF() ([]byte, error) {
	reporter, err := parseReporter(r.Reporter)
	if err != nil {
		return nil, err
	}
	traffic := r.Traffic
	if !r.PassOn {
		traffic = traffic.WithoutTargets()
	}
	var sources []string
	rows := map[string][]hotline.TrafficRow{}
	for _, row := range traffic.Rows {
		if row.Source == "" {
			continue
		}
		if rows[row.Source] == nil {
			sources = append(sources, row.Source)
		}
		rows[row.Source] = append(rows[row.Source], row)
	}
	if sources == nil {
		return nil, errors.New("no observation names a source address")
	}
	var undated values.Undated
	undated.Read(r.Traffic.Rows, append([]string{r.Text}, r.Indicators...))
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	for _, source := range sources {
		if err := e.Encode(r.xarfReportForSource(rows[source], undated, reporter)); err != nil {
			return nil, err
		}
	}
	return b.Bytes(), nil
}

// xarfReportForSource returns the report on the rows of one source. A provider looks up port and
// time together, so both come from one row, if possible one with an observed time. The evidence
// lists all rows.
func (r *Report) xarfReportForSource(rows []hotline.TrafficRow, undated values.Undated, reporter xarfContact) *xarfReport {
	var lines []byte
	for _, row := range rows {
		if lines = fmt.Append(lines, row); undated.Has(row) {
			lines = append(lines, " (time not observed)"...)
		}
		lines = append(lines, '\n')
	}
	if observed := slices.DeleteFunc(slices.Clone(rows), undated.Has); len(observed) > 0 {
		rows = observed
	}
	row := rows[max(0, slices.IndexFunc(rows, func(row hotline.TrafficRow) bool { return row.SourcePort != 0 }))]
	first, last := row.First, row.First
	for _, row := range rows {
		first, last = min(first, row.First), max(last, row.First, row.Last)
	}
	incident := cmp.Or(r.valueOfLabel("incident"), "undetermined")
	x := &xarfReport{Version: "4.0.0", ID: asVersion4(r.objectUUID("xarf:" + row.Source)), Timestamp: formatTimeMillis(row.First),
		Reporter: reporter, Sender: reporter, Source: row.Source, SourcePort: row.SourcePort,
		Protocol: strings.ToLower(row.Protocol), Target: row.Target, TargetPort: row.TargetPort,
		FirstSeen: formatTimeMillis(first), LastSeen: formatTimeMillis(last),
		Description: fmt.Sprintf("%s. Abuse from %s was reported to us (incident type: %s): %s.",
			r.TLP, row.Source, incident, row),
		Tags:     []string{mispTLPTag(r.TLP), "rsit:" + incident},
		Evidence: []xarfEvidence{{"text/plain", "All reported observations of this source, in UTC", lines}}}
	if undated.Has(row) {
		x.Description += " Caution, " + values.UndatedNote(row.First) + ", and identifies no subscriber."
		x.Tags = append(x.Tags, "time:not-observed")
	}
	if values.HasNote(values.AnswerNote, r.Indicators, r.Text) {
		x.Description += " Caution, " + values.AnswerNote + "."
	}
	if r.isSample() {
		x.Description += " The observations are a sample."
	}
	if severity := r.valueOfLabel("severity"); severity != "" {
		x.Tags = append(x.Tags, "severity:"+severity)
	}
	if word := r.exerciseLabel(); word != "" {
		x.Description = strings.ToUpper(word) + ", take no action. " + x.Description
		x.Tags = append(x.Tags, "status:"+word)
	}
	x.Description = r.TitlePrefix + x.Description
	x.setCategoryAndType(incident)
	return x
}

// asVersion4 gives a UUID the form that XARF asks for. It stays the same for the same report, so
// that a provider recognises a repeat.
func asVersion4(uuid string) string { return uuid[:14] + "4" + uuid[15:] }

// setCategoryAndType sets category and type. Where XARF has no type for the incident, or requires a
// fact that was not observed, the report has the general type: it never invents a port or a
// protocol.
func (x *xarfReport) setCategoryAndType(incident string) {
	switch kind := xarfConnections[incident]; {
	case kind != "" && x.SourcePort != 0 && slices.Contains(xarfProtocols, x.Protocol):
		x.Category, x.Type = "connection", kind
	case incident == "infected-system": // the source of a botnet report is a bot, never its controller
		x.Category, x.Type, x.Compromise = "infrastructure", "botnet", "Traffic reported as "+incident
	default:
		x.Category, x.Type, x.Threat = "reputation", "threat_intelligence", incident
	}
}

// formatTimeMillis formats a time in UTC with milliseconds.
func formatTimeMillis(t hotline.Time) string { return t.Std().Format(stixTime) }
