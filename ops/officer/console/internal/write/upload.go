package write

import (
	"errors"
	"io"
	"maps"
	"mime/multipart"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
)

// readUpload reads a posted form into r.PostForm. It stores each picked file with the unsent form,
// and makes its path the answer. ParseMultipartForm is not used, because it would leave evidence in
// the machine's shared temporary directory.
func (r *request) readUpload(u *session.UnsentForm) error {
	parts, err := r.MultipartReader()
	if err != nil {
		return err
	}
	values, picked := url.Values{}, url.Values{}
	r.PostForm = values // so that a refusal on the way can give the words back
	for room := int64(auth.MaxPost); ; {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		name, _ := strings.CutPrefix(part.FormName(), "pick-")
		if part.FileName() != "" && slices.Contains(fileFields, name) {
			path, err := storeUpload(filepath.Join(r.Site.Unsent.FilesDir(u), name), part)
			if err != nil {
				return err
			}
			picked.Set(name, path)
			continue
		}
		b, err := io.ReadAll(io.LimitReader(part, room))
		if room -= int64(len(b) + len(part.FormName()) + 1); err != nil {
			return err
		} else if room <= 0 {
			return web.FormTooLargeError()
		}
		values.Add(part.FormName(), string(b))
	}
	maps.Copy(values, picked)
	return r.CheckFormSize()
}

// storeUpload makes a picked file the only one in dir, and returns its path. It keeps one byte more
// than evidence may have, so that the form refuses a larger file.
func storeUpload(dir string, part *multipart.Part) (path string, err error) {
	name := part.FileName() // without a directory
	if !filepath.IsLocal(name) || name == "." {
		name = "file"
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return "", err
	}
	path = filepath.Join(dir, name)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(f, io.LimitReader(part, hotline.MaxFile+1))
	if err = errors.Join(err, f.Close()); err != nil {
		// Remove a partial upload, so that it cannot be sent as the whole file.
		return "", errors.Join(err, os.Remove(path))
	}
	return path, nil
}

// fileFields lists the fields whose answer is the path of a file.
var fileFields = []string{schema.Attached, schema.Named}
