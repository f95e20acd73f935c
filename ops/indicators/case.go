package indicators

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// WriteCase returns all reports of a case, which must not be empty, as one file in STIX, MISP or
// CSV. Each has every one of the case's [Listings], and says which are no longer listed,
// disputed or retracted. id is the case's full name.
func WriteCase(format, id string, reports []Report) ([]byte, error) {
	if err := checkLists(reports...); err != nil {
		return nil, err
	}
	switch format {
	case CSV:
		return encodeCSV(reports, len(csvColumns))
	case STIX:
		return encodeCaseSTIX(id, reports)
	case MISP:
		var modified time.Time
		var owners time.Time
		for _, r := range withDropped(reports) {
			owners = cmp.Or(owners, r.dropped.ownersChange())
			// Each report adds a second, because MISP ignores a version that is not newer.
			for _, at := range []time.Time{r.Time, r.Retracted} {
				if next := modified.Add(time.Second); !at.IsZero() {
					modified = slices.MaxFunc([]time.Time{at, next}, time.Time.Compare)
				}
			}
		}
		if !owners.Before(modified) {
			modified = owners.Add(time.Second)
		}
		e, err := MergeCase(id, reports, modified.Add(sparedStep(reports...)))
		if err != nil {
			return nil, err
		}
		return e.File, nil
	}
	return nil, fmt.Errorf("a case cannot be written as %q: choose %s, %s or %s", format, STIX, MISP, CSV)
}

// encodeCaseSTIX returns one bundle with the objects of all reports. They keep the ids that the
// export of each report alone gives them, so that a tool can import both.
func encodeCaseSTIX(id string, reports []Report) ([]byte, error) {
	var objects []stixObject
	seen, version := map[string]bool{}, id
	reports = withDropped(reports)
	standing := blockedPatterns(reports)
	for _, r := range reports {
		version += r.ID + r.modifiedTime(time.Millisecond).UTC().Format(stixTime)
		for _, o := range r.stixObjects(standing) {
			if !seen[o.ID] {
				seen[o.ID], objects = true, append(objects, o)
			}
		}
	}
	return marshalIndented(stixBundle{Type: "bundle", ID: "bundle--" + uuidFromName("hotline:"+version), Objects: objects})
}

// csvColumns names the columns of a case. Every line has the status and the TLP label, because
// people copy single lines.
var csvColumns = strings.Split(
	"type,first,last,protocol,source,source_port,target,target_port,count,value,status,tlp,from,listing,statement,block", ",")

// statementColumns is how many of csvColumns the table of a single report has.
const statementColumns = 13

// encodeCSV returns a line for each listing, with the first of csvColumns. Scripts hand each cell
// of the column "block" to a firewall, so a listing that blocks several values has a line for each.
func encodeCSV(reports []Report, columns int) ([]byte, error) {
	lines := [][]string{csvColumns[:columns]}
	add := func(kind string, l Listing) {
		status, t := strings.ToUpper(cmp.Or(l.Report.exerciseLabel(), "actual")), l.Row
		if l.State == Retracted {
			status = "RETRACTED " + status
		}
		listing := string(l.State)
		if l.isDisputed() {
			listing = disputed
		}
		blocked := l.blocked()
		if blocked == nil || columns < len(csvColumns) {
			blocked = []string{""}
		}
		for _, value := range blocked {
			lines = append(lines, []string{kind, timeCell(t.First), timeCell(t.Last),
				hotline.EscapeSpreadsheetFormulas(t.Protocol), t.Source, numberCell(uint64(t.SourcePort)),
				t.Target, numberCell(uint64(t.TargetPort)), numberCell(t.Count),
				hotline.EscapeSpreadsheetFormulas(l.Indicator + l.Network), status, l.TLP.String(), l.Report.Party,
				listing, l.Report.ID, hotline.EscapeSpreadsheetFormulas(value)}[:columns])
		}
	}
	listings := Listings(withDropped(reports))
	for _, l := range listings {
		if l.Indicator+l.Network == "" {
			add("observation", l)
		}
	}
	for i := range reports {
		if r := &reports[i]; r.Traffic.Omitted > 0 {
			l := Listing{Row: hotline.TrafficRow{Count: r.Traffic.Omitted}, State: Added, Report: r, TLP: r.TLP}
			if !r.Retracted.IsZero() {
				l.State = Retracted
			}
			add("omitted-observations", l)
		}
	}
	for _, l := range listings {
		if l.Indicator != "" {
			add("indicator", l)
		} else if l.Network != "" {
			add("network", l)
		}
	}
	// Without the byte order mark, spreadsheets read the file in a legacy encoding.
	out := bytes.NewBufferString("\ufeff")
	w := csv.NewWriter(out)
	w.UseCRLF = true
	err := w.WriteAll(lines)
	return out.Bytes(), err
}

func timeCell(t hotline.Time) string {
	if t == 0 {
		return ""
	}
	return formatTimeMillis(t)
}

func numberCell(n uint64) string { return strings.TrimPrefix(strconv.FormatUint(n, 10), "0") }
