package web

import (
	"bytes"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/home"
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
func (r *Request) SendAttachment(w http.ResponseWriter, name string, content io.ReadSeeker) {
	r.BeginAttachment(w, name)
	http.ServeContent(w, r.Request, "", time.Time{}, content)
}

// BeginAttachment sets the headers of a download. That of a desk for practice says so in its name,
// since its statements are ACTUAL.
func (r *Request) BeginAttachment(w http.ResponseWriter, name string) {
	i, err := r.SessionFromURL()
	if r.Site.IsPractice() || err == nil && i.Settings.IsPractice {
		name = home.PracticeMark + "-" + name
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
}

// Attachment returns the response that sends content as a download.
func (r *Request) Attachment(name string, content []byte) *Response {
	return &Response{Download: func(w http.ResponseWriter, _ *http.Request) {
		r.SendAttachment(w, name, bytes.NewReader(content))
	}}
}
