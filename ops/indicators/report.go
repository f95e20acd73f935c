// Package indicators converts between Hotline alerts and threat intelligence formats. [Write]
// exports an alert as a STIX 2.1 bundle, a MISP event or XARF 4 abuse reports. [Read] extracts
// attacker and target addresses from other teams' STIX and MISP reports.
//
// Exports keep these indicators as plain text: local addresses, networks wider than /12 (IPv6:
// /28), an address such as 198.51.100.15/24 that may mean a host or its network, and a value with a
// remark in brackets. Known words for a part of an attack, such as (relay) or (c2), are no such
// remark.
//
// Package spared names further values that are exported, but not marked for blocking.
//
// Suppose XA warns XB of an address, XB repeats it, and XA retracts or removes it. That carries
// over to XB's statement, with these exceptions:
//   - If XB has said that the traffic continues, the address is disputed. If XB says so only after
//     a correction that leaves other sources, XB must name the address as still seen.
//   - It stays listed if another party named it first, or if our own detection has it.
//   - It stays listed at XB's desk if XA had it from an inquiry that XB sent in the 30 days before
//     the warning. The bridge reads each case alone, so it keeps the address in the inquiry's
//     event.
//
// Other programs use [example.org/hotline/ops/client].
package indicators

import (
	"cmp"
	"crypto/sha1" //nolint:gosec // RFC 9562 builds names on it
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators/spared"
)

// The formats of reports.
const (
	STIX = "stix"
	MISP = "misp"
	CSV  = "csv"  // a table for people and spreadsheets
	XARF = "xarf" // XARF reports can be written but not read.
)

// Report is an alert or an inquiry prepared for export.
type Report struct {
	ID         string // the statement's id, in hexadecimal
	Party      string // the party that wrote the statement
	Time       time.Time
	TLP        hotline.TLP
	Title      string
	Text       string
	Language   string   // BCP 47 tag of Text
	Labels     []string // coded facts, such as "category:cybercrime"
	Indicators []string // the indicators exactly as the author wrote them
	Networks   []string // origin networks, in CIDR notation
	// Retracted is the time of the author's retraction, or zero. A retracted report is written as
	// a newer version with the same ids, which detects nothing.
	Retracted time.Time

	// TitlePrefix marks every heading of an export from a desk for practice.
	TitlePrefix string `json:",omitzero"`

	Ticket  string // Ticket is the author's own reference number for the incident.
	Typed   []hotline.Indicator
	Traffic hotline.Traffic
	// PassOn and Reporter apply to XARF, which names targets only if PassOn is set. Reporter is the
	// team that hands the report to a provider, such as "CERT XA <abuse@cert.example>".
	PassOn   bool
	Reporter string

	// Kind and To say which earlier reports of a case this one follows; see Listings.
	Kind hotline.Kind    `json:",omitzero"`
	To   []hotline.Party `json:",omitzero"`

	// Confirms is what the author says about the traffic, or zero.
	Confirms hotline.Confirmation `json:",omitzero"`
	// Background holds all reports that say whose the values of this one are, with this one and
	// those of linked cases, in the order of the log. If it is nil, the reports at hand are all.
	Background []Report `json:"-"`
	// Case holds all reports of the same case, or is nil. It keeps an export of this single report
	// from unblocking a value that another report still blocks.
	Case []Report `json:"-"`

	// Nodes holds addresses of members' nodes that our log listed before the statement, and Spared
	// the reader's own list, or nil. Neither is marked for blocking.
	Nodes  []netip.Addr `json:",omitzero"`
	Spared *spared.List `json:"-"`
	// Foreign holds those of Networks that a warning gives as its origin, although they are
	// another member's. What that member lists is not marked for blocking either.
	Foreign []spared.Foreign `json:",omitzero"`
	// ReadersOwn holds the indicators and sources of a warning that lie in the reader's own
	// networks. They are still marked for blocking, because a control server can be there.
	ReadersOwn []string `json:"-"`
	// Wide holds the other indicators of a warning that are networks, with addresses of members
	// other than its author. They too are marked for blocking.
	Wide []spared.Foreign `json:"-"`

	// withDropped sets these from the other reports of the case.
	dropped  droppedValues
	targeted map[string]time.Time // see targetedRows
	relays   map[string]bool      // see markRelays
}

// Write returns a report in a format. The same report gives the same bytes and ids.
func Write(format string, r *Report) ([]byte, error) {
	if err := checkLists(*r); err != nil && format != XARF {
		return nil, err
	}
	alone := []Report{*r}
	keepNodesOfAll(alone, r.Case)
	if r.Background != nil {
		alone = withDropped(alone)
	}
	r = &alone[0]
	switch format {
	case STIX:
		return r.encodeSTIX()
	case MISP:
		return r.encodeMISP()
	case XARF:
		if r.dropped != nil {
			r.Traffic.Rows = slices.DeleteFunc(r.distinctRows(), func(row hotline.TrafficRow) bool {
				return r.dropped.retracted(row.String())
			})
		}
		return r.encodeXARF()
	case CSV:
		return encodeCSV([]Report{*r}, statementColumns)
	}
	return nil, fmt.Errorf("format %q is unknown: choose %s, %s or %s", format, STIX, MISP, XARF)
}

// objectUUID returns the UUID of a STIX or MISP object of the report: version 5 of RFC
// 9562, in the name space of URLs.
func (r *Report) objectUUID(objectName string) string {
	return uuidFromName("hotline:" + r.ID + ":" + objectName)
}

func uuidFromName(name string) string {
	space := []byte{0x6b, 0xa7, 0xb8, 0x11, 0x9d, 0xad, 0x11, 0xd1, 0x80, 0xb4, 0x00, 0xc0, 0x4f, 0xd4, 0x30, 0xc8}
	return uuidInNamespace(space, name)
}

func uuidInNamespace(space []byte, name string) string {
	sum := sha1.Sum(append(space, name...)) //nolint:gosec // no secret rests on it
	sum[6], sum[8] = sum[6]&0x0f|0x50, sum[8]&0x3f|0x80
	text := hex.EncodeToString(sum[:16])
	return strings.Join([]string{text[:8], text[8:12], text[12:16], text[16:20], text[20:]}, "-")
}

// valueOfLabel returns the value of the report's first label of the form key:value, or "".
func (r *Report) valueOfLabel(key string) string {
	for _, l := range r.Labels {
		if word, ok := strings.CutPrefix(l, key+":"); ok {
			return word
		}
	}
	return ""
}

// exerciseLabel returns "exercise" or "test" for a report of that status, and otherwise "".
func (r *Report) exerciseLabel() string {
	for _, word := range []string{"exercise", "test"} {
		if slices.Contains(r.Labels, "status:"+word) {
			return word
		}
	}
	return ""
}

// modifiedTime returns the time of this version of the report. Tools keep the version that they
// have unless the new one is later, so a retraction is at least one unit of the format later.
func (r *Report) modifiedTime(timestampResolution time.Duration) time.Time {
	if r.Retracted.IsZero() {
		return r.Time
	}
	if next := r.Time.Add(timestampResolution); r.Retracted.Before(next) {
		return next
	}
	return r.Retracted
}

// title returns Title, marked if the report is retracted.
func (r *Report) title() string {
	if r.Retracted.IsZero() {
		return r.TitlePrefix + r.Title
	}
	return r.TitlePrefix + "RETRACTED: " + r.Title
}

// description returns Text, and says so if the observations are incomplete.
func (r *Report) description() string {
	if r.Traffic.Omitted == 0 {
		return r.Text
	}
	return strings.TrimSpace(fmt.Sprintf("%s\n\nObservations left out: %d", r.Text, r.Traffic.Omitted))
}

// observables returns the distinct values of the report's indicators and networks. A value that
// covers an observed target is returned as plain text, so that tools do not block the victim.
func (r *Report) observables() (list []observable) {
	add := func(found []observable, remark string) {
		for _, o := range found {
			if o.remark = cmp.Or(remark, o.remark); r.wouldBlocklistVictim(o) {
				o = observable{value: o.value, kind: "text", category: "Other", remark: remarkTarget}
			}
			i := slices.IndexFunc(list, func(x observable) bool {
				return x.value == o.value && (x.kind == o.kind || x.kind == "text" || o.kind == "text")
			})
			if i < 0 && o.value != "" {
				list = append(list, o)
			} else if i >= 0 && list[i].kind == "text" && list[i].remark != remarkTarget {
				list[i] = o
			}
		}
	}
	for _, text := range r.Indicators {
		add(parseObservables(text), "")
	}
	for _, i := range r.Typed {
		add(observablesFromTypedIndicator(i), "")
	}
	for _, text := range r.Networks {
		add(parseObservables(text), "origin network")
	}
	return list
}
