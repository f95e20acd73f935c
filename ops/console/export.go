package console

import (
	"bytes"
	"encoding/csv"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
)

// exportSuffixes maps each format in which a statement's indicators can be downloaded to its file
// name extension.
var exportSuffixes = map[string]string{indicators.MISP: ".misp.json", indicators.STIX: ".stix.json",
	indicators.XARF: ".xarf.jsonl", "csv": ".csv"}

// downloadExport downloads the observations and indicators of a statement for another tool.
func downloadExport(r *request, i *conventionSession) (*response, error) {
	format := r.PathValue("format")
	if exportSuffixes[format] == "" {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	v, st, err := i.Connection().Find(r.Context(), r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	report, err := i.Reader().IndicatorReport(r.Context(), v, st)
	if err != nil {
		return nil, err
	}
	name := "hotline-" + string(st.Header.From) + "-" + st.ID.Short() + exportSuffixes[format]
	var data []byte
	switch format {
	case "csv":
		data, err = encodeCSV(report, st.Header.Status)
	case indicators.XARF:
		data, err = i.encodeXARF(report)
	default:
		data, err = indicators.Write(format, report)
	}
	return &response{download: func(w http.ResponseWriter, r *http.Request) {
		sendAttachment(w, r, name, bytes.NewReader(data))
	}}, err
}

// encodeXARF returns a report as a file for a provider, or the reason why there can be none.
func (i *conventionSession) encodeXARF(report *indicators.Report) ([]byte, error) {
	if err := officer.CheckShareableWithISP(report); err != nil {
		return nil, err
	}
	if report.Reporter = i.Settings.Reporter; report.Reporter == "" {
		return nil, officer.Say(officer.CodeFile, "", "no-reporter")
	}
	return indicators.Write(indicators.XARF, report)
}

// encodeCSV returns a row for each observation, indicator and network of a report. Every row has
// the status and the TLP label, because people copy single rows.
func encodeCSV(r *indicators.Report, status hotline.Status) ([]byte, error) {
	mark := status.String()
	if !r.Retracted.IsZero() {
		mark = "RETRACTED " + mark
	}
	rows := [][]string{strings.Split(
		"type,first,last,protocol,source,source_port,target,target_port,count,value,status,tlp,from", ",")}
	add := func(kind string, t hotline.TrafficRow, value string) {
		rows = append(rows, []string{kind, timeCell(t.First), timeCell(t.Last),
			hotline.EscapeSpreadsheetFormulas(t.Protocol),
			t.Source,
			numberCell(uint64(t.SourcePort)), t.Target, numberCell(uint64(t.TargetPort)), numberCell(t.Count),
			hotline.EscapeSpreadsheetFormulas(value), mark, r.TLP.String(), r.Party})
	}
	for _, t := range r.Traffic.Rows {
		add("observation", t, "")
	}
	if r.Traffic.Omitted > 0 {
		add("omitted-observations", hotline.TrafficRow{Count: r.Traffic.Omitted}, "")
	}
	for _, value := range indicatorTexts(r.Indicators, r.Typed) {
		add("indicator", hotline.TrafficRow{}, value)
	}
	for _, value := range r.Networks {
		add("network", hotline.TrafficRow{}, value)
	}
	// Without the byte order mark, spreadsheets read the file in a legacy encoding.
	out := bytes.NewBufferString("\ufeff")
	w := csv.NewWriter(out)
	w.UseCRLF = true
	err := w.WriteAll(rows)
	return out.Bytes(), err
}

// indicatorTexts returns the indicators of a statement, each once.
func indicatorTexts(texts []string, typed []hotline.Indicator) []string {
	texts = slices.Clone(texts)
	for _, x := range typed {
		if !slices.Contains(texts, x.Value) {
			texts = append(texts, x.Value)
		}
	}
	return texts
}

func timeCell(t hotline.Time) string {
	if t == 0 {
		return ""
	}
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02T15:04:05.000Z")
}

func numberCell(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}
