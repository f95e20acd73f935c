package web

import (
	"io"
	"mime"
	"net/http"
	"time"
)

// SendAttachment sends a download, which no browser shows or runs.
func SendAttachment(w http.ResponseWriter, r *http.Request, name string, content io.ReadSeeker) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	http.ServeContent(w, r, "", time.Time{}, content)
}
