package read

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
)

// downloadFile downloads the file attached to a statement. The decrypted copy is removed once it is
// sent.
func downloadFile(r *web.Request, i *session.Session) (*web.Response, error) {
	dir, err := os.MkdirTemp(i.Settings.Home, "file-*")
	if err != nil {
		return nil, err
	}
	saved, err := i.Courier().SaveFile(r.Context(), r.PathValue("id"), dir)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &web.Response{Download: func(w http.ResponseWriter, r *http.Request) {
		defer os.RemoveAll(dir)
		f, err := os.Open(saved.Path)
		if err != nil {
			http.Error(w, http.StatusText(http.StatusInternalServerError), http.StatusInternalServerError)
			return
		}
		defer f.Close()
		web.SendAttachment(w, r, filepath.Base(saved.Path), f)
	}}, nil
}

// exportSuffixes maps each format in which a statement's indicators can be downloaded to its file
// name extension.
var exportSuffixes = map[string]string{indicators.MISP: ".misp.json", indicators.STIX: ".stix.json",
	indicators.XARF: ".xarf.jsonl", indicators.CSV: ".csv"}

// downloadExport downloads the observations and indicators of a statement for another tool, or
// with the parameter "case" those of its whole case.
func downloadExport(r *web.Request, i *session.Session) (*web.Response, error) {
	format := r.PathValue("format")
	if exportSuffixes[format] == "" {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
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
	} else {
		data, err = exportStatement(i, r.Context(), v, st, format)
	}
	return &web.Response{Download: func(w http.ResponseWriter, r *http.Request) {
		web.SendAttachment(w, r, name, bytes.NewReader(data))
	}}, err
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
	if err := officer.CheckShareableWithISP(report); err != nil {
		return nil, err
	}
	if report.Reporter = i.Settings.Reporter; report.Reporter == "" {
		f := officer.Explain(officer.Say(officer.CodeFile, "", "no-reporter"))
		f.Text += ` (set reporter = "TEAM <MAIL ADDRESS>" in ` + officer.SettingsFile + ", then restart the console)"
		return nil, f
	}
	return indicators.Write(indicators.XARF, report)
}
