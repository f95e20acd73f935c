package read

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// downloadFile downloads the file attached to a statement. The decrypted copy is removed once it is
// sent.
func downloadFile(r *web.Request, i *session.Session) (*web.Response, error) {
	dir, err := os.MkdirTemp(i.Settings.Home, "file-*")
	if err != nil {
		return nil, err
	}
	save := i.Courier().SaveFile
	if r.URL.Query().Has("exact") {
		save = i.Courier().SaveExactFile
	}
	saved, err := save(r.Context(), r.PathValue("id"), dir)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	name, err := nameOfFile(r.Context(), i, saved)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &web.Response{Download: func(w http.ResponseWriter, _ *http.Request) {
		defer os.RemoveAll(dir)
		f, err := os.Open(saved.Path)
		if err != nil {
			http.Error(w, http.StatusText(http.StatusInternalServerError), http.StatusInternalServerError)
			return
		}
		defer f.Close()
		r.SendAttachment(w, name, f)
	}}, nil
}

// nameOfFile names the download of a statement's or a draft's file. A list of sources has the time
// of its newest traffic, as on its button, so that a corrected old list does not look like the
// newest. Other files keep their names, from which tools may take their type.
func nameOfFile(ctx context.Context, i *session.Session, saved *courier.SavedFile) (string, error) {
	name := filepath.Base(saved.Path)
	if saved.Name != history.ListFileName {
		return name, nil
	}
	_, st, err := i.Connection().Find(ctx, saved.Statement.String())
	if err != nil {
		drafts, _ := i.Reader().Drafts(ctx) // if they cannot be read, err remains
		n := slices.IndexFunc(drafts, func(d history.Draft) bool { return d.Statement.ID == saved.Statement })
		if n < 0 {
			return "", err
		}
		st = drafts[n].Statement
	}
	at := st.Header.Issued
	if in := st.InCase(); in != nil && st.Header.Re != nil {
		if f, err := i.Reader().FileOfCase(ctx, *in); err == nil && f.Find(*st.Header.Re) != nil {
			at = cmp.Or(history.LastTraffic(f, f.Find(*st.Header.Re)), at)
		}
	}
	return web.AttachmentName(&st.Header, at, hotline.StrictestTLP(st.Label(), saved.TLP), name), nil
}

// exportSuffixes maps each format in which a statement's indicators can be downloaded to its file
// name extension.
var exportSuffixes = map[string]string{indicators.MISP: ".misp.json", indicators.STIX: ".stix.json",
	indicators.XARF: ".xarf.jsonl", indicators.CSV: ".csv"}

// downloadExport downloads the observations and indicators of a statement for another tool, or
// with the parameter "case" those of its whole case. "round" asks for the rows of one round of a
// flood.
func downloadExport(r *web.Request, i *session.Session) (*web.Response, error) {
	format := r.PathValue("format")
	if exportSuffixes[format] == "" {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	v, st, err := i.Connection().Find(r.Context(), r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	name := "hotline-" + string(st.Header.From) + "-" + st.ID.Short() + exportSuffixes[format]
	var data []byte
	if in := st.InCase(); in != nil && r.URL.Query().Has("case") && format != indicators.XARF {
		name = "hotline-" + string(in.Party) + "-" + in.ID.Short() + exportSuffixes[format]
		data, err = i.Reader().ExportCase(r.Context(), *in, format)
	} else if in != nil && r.URL.Query().Has("round") && format == indicators.CSV {
		name, data, err = exportRound(r.Context(), i, st)
	} else {
		data, err = exportStatement(i, r.Context(), v, st, format)
	}
	return r.Attachment(name, data), err
}

// exportRound returns a statement's part of the table of its case, and a name for it. A later round
// may have no facts, and the export of a single statement refuses that.
func exportRound(ctx context.Context, i *session.Session, st *hotline.Statement) (name string, _ []byte, _ error) {
	reports, err := i.Reader().CaseReports(ctx, *st.InCase())
	if err != nil {
		return "", nil, err
	}
	n := slices.IndexFunc(reports, func(r indicators.Report) bool { return r.ID == st.ID.String() })
	if n < 0 {
		return "", nil, fault.Say(hotline.CodeUnreadable, "", "no-addresses")
	}
	data, err := indicators.Write(indicators.CSV, &reports[n])
	return web.AttachmentName(&st.Header, st.Header.Issued, reports[n].TLP, "hotline-"+st.ID.Short()+".csv"), data, err
}

func exportStatement(i *session.Session, ctx context.Context, v *desk.ShowView, st *hotline.Statement,
	format string) ([]byte, error) {
	report, err := i.Reader().IndicatorReport(ctx, v, st)
	switch {
	case err != nil:
		return nil, err
	case format != indicators.XARF:
		return indicators.Write(format, report)
	}
	if err := cases.CheckShareableWithISP(report); err != nil {
		return nil, err
	}
	if report.Reporter = i.Settings.Reporter; report.Reporter == "" {
		f := fault.Explain(fault.Say(fault.CodeFile, "", "no-reporter"))
		f.Text += ` (set reporter = "TEAM <MAIL ADDRESS>" in ` + home.SettingsFile + ", then restart the console)"
		return nil, f
	}
	return indicators.Write(indicators.XARF, report)
}
