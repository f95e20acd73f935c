package console

import (
	"errors"
	"io"
	"mime"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// downloadFile downloads the file attached to a statement. The decrypted copy is removed once it is
// sent.
func downloadFile(r *request, i *conventionSession) (*response, error) {
	dir, err := os.MkdirTemp(i.Settings.Home, "file-*")
	if err != nil {
		return nil, err
	}
	f, err := i.Courier().SaveFile(r.Context(), r.PathValue("id"), dir)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &response{download: func(w http.ResponseWriter, r *http.Request) { sendFile(w, r, f.Path) }}, nil
}

// sendFile sends a saved file as a download, and removes its directory.
func sendFile(w http.ResponseWriter, r *http.Request, path string) {
	defer os.RemoveAll(filepath.Dir(path))
	f, err := os.Open(path)
	if err != nil {
		http.Error(w, http.StatusText(http.StatusInternalServerError), http.StatusInternalServerError)
		return
	}
	defer f.Close()
	sendAttachment(w, r, filepath.Base(path), f)
}

// sendAttachment sends a download, which no browser shows or runs.
func sendAttachment(w http.ResponseWriter, r *http.Request, name string, content io.ReadSeeker) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	http.ServeContent(w, r, "", time.Time{}, content)
}
