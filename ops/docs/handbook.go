package docs

import (
	"bytes"
	_ "embed" // the style sheet
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
)

const styleName = "manuals.css"

//go:embed manuals.css
var style []byte

// names lists the files of the set.
func names() ([]string, error) {
	list := []string{styleName}
	err := fs.WalkDir(Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		list = append(list, name)
		if base, isManual := strings.CutSuffix(name, ".md"); isManual {
			list = append(list, base+".html")
		}
		return nil
	})
	return list, err
}

// read returns one file of the set.
func read(name string) ([]byte, error) {
	if name == styleName {
		return style, nil
	}
	switch path.Ext(name) {
	case ".md":
		text, err := Files.ReadFile(name)
		return unlinkSource(text), err
	case ".html":
		text, err := read(strings.TrimSuffix(name, ".html") + ".md")
		if err != nil {
			return nil, err
		}
		return render(text)
	}
	return Files.ReadFile(name)
}

// sourceLink matches a link from the manuals' folder to another file of the repository.
var sourceLink = lazy.Regexp(`\[([^\]]+)\]\(\.\./\.\./([^)#]+)[^)]*\)`)

// unlinkSource names the file instead of linking to it, because the set does not hold it.
func unlinkSource(text []byte) []byte {
	return sourceLink().ReplaceAll(text, []byte("$1 (in the source: `$2`)"))
}

// WriteHandbook writes the set into dir.
func WriteHandbook(dir string) error {
	list, err := names()
	if err != nil {
		return err
	}
	for _, name := range list {
		content, err := read(name)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		file := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// policy allows no script. A drawing has its colours for light and dark in its own style element.
const policy = "default-src 'none'; img-src 'self'; style-src 'self' 'unsafe-inline'; frame-ancestors 'none'"

// ServeHandbook answers with the file of the set that the request's path value "file" names.
func ServeHandbook(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("file")
	content, err := read(name)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Security-Policy", policy)
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}
