package sensor

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// shadowserverDecoder decodes the rows of one report of the Shadowserver Foundation.
type shadowserverDecoder struct {
	*tableReader
	opt  *Options
	file field.ShadowserverFile
	seen observation
}

func newShadowserverDecoder(opt *Options, fileName string) *shadowserverDecoder {
	d := &shadowserverDecoder{opt: opt, file: field.ShadowserverFileNamed(fileName)}
	addresses := []string{"src_ip", "ip"}
	if kind := d.file.Type; kind != nil && kind.Columns != nil && kind.Columns != field.EventColumns {
		addresses = slices.Concat(kind.Columns.From, kind.Columns.To)
	}
	d.tableReader = newTable([][]string{{"timestamp"}, addresses}, "src_ip", "ip", "http_referer_port",
		"protocol", "src_port", "port", "src_geo", "geo", "dst_ip", "dst_port", "dst_geo", "severity",
		"infection", "tag")
	return d
}

// unknownReport is the meaning of a type that is newer than the table. It never rings as an attack.
var unknownReport = &field.ShadowserverType{Incident: unknownIncident, Columns: field.EventColumns}

// reportType returns the name and the meaning of the current row's report.
func (d *shadowserverDecoder) reportType() (string, *field.ShadowserverType, error) {
	if report, kind := d.file.TypeOfRow(d.cellText("infection")); kind != nil || !d.file.IsRenamed() {
		return sanitizeForDisplay(report, hotline.MaxHitName), cmp.Or(kind, unknownReport), nil
	}
	return "", nil, errors.New("the type of report is unknown: name the file as Shadowserver did, " +
		"such as 2026-01-31-event4_sinkhole-xa.csv")
}

// decode reads one row. It returns errNothing for a row without an address.
func (d *shadowserverDecoder) decode(raw []byte) (*observation, error) {
	if d.file.Type != nil && d.file.Type.Columns == nil {
		return nil, fmt.Errorf("a report of type %s holds no addresses: pass it on by other means", d.file.Report)
	}
	if err := d.parseRecord(raw); err != nil {
		return nil, err
	}
	o := &d.seen
	*o = observation{named: true, sensor: cmp.Or(d.opt.Sensor, "Shadowserver"),
		hint: [2]string{countryCodeOrEmpty(d.cellText("src_geo", "geo")), countryCodeOrEmpty(d.cellText("dst_geo"))}}
	if err := o.readTime(d.tableReader, "timestamp", time.UTC, d.file.Date); err != nil {
		return nil, err
	}
	o.guessed &^= values.GuessedZone // Shadowserver's times are defined to be in UTC.
	report, kind, err := d.reportType()
	if err != nil {
		return nil, err
	}
	c := kind.Columns
	if err := o.readEndpoints(d.tableReader, c.From, c.FromPort, c.To, c.ToPort); err != nil {
		return nil, err
	}
	if c.MayLackAttacker() {
		o.setEnds(o.ends())
	}
	if !o.from.IsValid() {
		return nil, errNothing
	}
	if kind == unknownReport {
		o.named = false
		o.notes |= noteUnknownType
	}
	o.readMarks(d.tableReader)
	o.setProtocol(d.cellText("protocol"))
	o.notes |= severityFlagByName(d.cellText("severity"))
	detail := strings.TrimSpace(report + " " + sanitizeForDisplay(d.cellText("infection", "tag"), hotline.MaxHitName))
	return o, o.setSignatureAndNature(d.opt, kind.Incident, report, detail)
}
