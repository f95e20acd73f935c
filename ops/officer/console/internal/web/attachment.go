package web

import (
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// AttachmentName puts the sender, a time, the label and any status but ACTUAL before the name of a
// file. Once it is saved, nothing else says whose it is, and who may have it.
func AttachmentName(h *hotline.Header, at hotline.Time, label hotline.TLP, name string) string {
	parts := []string{string(h.From), at.Std().Format("20060102T150405Z"),
		strings.ReplaceAll(label.String(), ":", "-")}
	if h.Status != hotline.Actual {
		parts = append(parts, h.Status.String())
	}
	return strings.Join(append(parts, name), "-")
}

// SendAttachment sends a download, which no browser shows or runs.
func SendAttachment(w http.ResponseWriter, r *http.Request, name string, content io.ReadSeeker) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	http.ServeContent(w, r, "", time.Time{}, content)
}
