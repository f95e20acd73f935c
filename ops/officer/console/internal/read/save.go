package read

import (
	"net/http"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/saved"
)

// downloadCase sends a whole case as a ZIP file. Its name has the label, and says if it is a part.
func downloadCase(r *web.Request, i *session.Session) (*web.Response, error) {
	in, err := r.CaseFromURL()
	if err != nil {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	c, err := saved.Fetch(r.Context(), i.Session, in, i.Settings.Home)
	if err != nil {
		return nil, err
	}

	name := "case-" + in.ID.Short() + ".zip"
	if c.IsPart() {
		name = "PART-" + name
	}
	name = web.AttachmentName(&hotline.Header{From: i.Party(), Status: c.Cases[0].Status}, c.Made, c.TLP, name)
	return &web.Response{Download: func(w http.ResponseWriter, _ *http.Request) {
		defer c.Close()
		r.BeginAttachment(w, name)
		if err := c.WriteZip(r.Context(), w, r.Book); err != nil {
			r.Site.Warn(err)
			panic(http.ErrAbortHandler) // so that the browser calls the download failed
		}
	}}, nil
}
