package mobile

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"net/http"
	"strings"
	"sync"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/officer/prose"
)

//go:embed files
var files embed.FS

// templatesIn returns the templates of a language, which are parsed on first use.
var templatesIn = func() map[codebook.Language]func() *template.Template {
	m := map[codebook.Language]func() *template.Template{}
	for _, l := range codebook.Languages {
		m[l] = sync.OnceValue(func() *template.Template { return parseTemplates(codebook.Open(l)) })
	}
	return m
}()

func parseTemplates(b *codebook.Book) *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"say":    func(key string, args ...string) string { return b.Text(codebook.Key(key), args...) },
		"in":     func(l codebook.Language, key string) string { return codebook.Open(l).Text(codebook.Key(key)) },
		"class":  func(code fmt.Stringer) string { return strings.ToLower(code.String()) },
		"status": b.Status, "precedence": b.Precedence, "sentence": codebook.Sentence, "dial": dial,
		"passage": prose.PassageOf,
	}).ParseFS(files, "files/*.html"))
}

// dialable matches a number that is nothing but one. An extension or a call sign is left to the
// officer, since a guess could ring the wrong telephone.
var dialable = lazy.Regexp(`^\+?[0-9][0-9 .-]{2,}$`)

// dial returns the link that calls a number, or "".
func dial(number string) template.URL {
	if !dialable().MatchString(number) {
		return ""
	}
	return template.URL("tel:" + strings.ReplaceAll(number, " ", ""))
}

// bookFor returns the language in the address, or else the first of the browser's that we have.
func bookFor(r *http.Request) *codebook.Book {
	for wish := range strings.SplitSeq(r.URL.Query().Get("language")+","+r.Header.Get("Accept-Language"), ",") {
		tag, _, _ := strings.Cut(wish, ";")
		tag, _, _ = strings.Cut(strings.TrimSpace(tag), "-")
		if l, ok := codebook.ParseLanguage(tag); ok {
			return codebook.Open(l)
		}
	}
	return codebook.Open(codebook.English)
}

// serveShell serves the one document of the site. It is the same for everybody.
func (s *Site) serveShell(w http.ResponseWriter, r *http.Request) {
	b := bookFor(r)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	// It fails only if the telephone has gone.
	_ = templatesIn[b.Language()]().ExecuteTemplate(w, "shell", struct {
		Language   codebook.Language
		Languages  []codebook.Language
		Title      string
		IsPractice bool
	}{b.Language(), codebook.Languages, s.config.title, s.config.isPractice})
}

// serveFile serves one embedded file. It reads nothing of the request, which is a stranger's.
func serveFile(name, mediaType string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		content, _ := files.ReadFile(name) // the browser tests fail without it
		w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
		_, _ = w.Write(content)
	}
}

// serveManifest lets the site be put on the home screen, in the language that it has now.
func (s *Site) serveManifest(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/manifest+json")
	fmt.Fprintf(w, `{"name": %q, "start_url": "/?language=%s", "display": "standalone", "background_color": "#14202e",
"icons": [{"src": "/icon.png", "sizes": "512x512", "type": "image/png"}]}`, s.config.title, bookFor(r).Language())
}

// icon is the desk's icon as a PNG, the only format that every home screen takes.
var icon = sync.OnceValue(func() []byte {
	const unit = 16
	picture := image.NewPaletted(image.Rect(0, 0, 32*unit, 32*unit),
		color.Palette{color.RGBA{0x14, 0x20, 0x2e, 0xff}, color.RGBA{0xf2, 0xc1, 0x4e, 0xff}})
	for _, bar := range [][4]int{{8, 7, 12, 25}, {20, 7, 24, 25}, {12, 14, 20, 18}} {
		draw.Draw(picture, image.Rect(bar[0]*unit, bar[1]*unit, bar[2]*unit, bar[3]*unit),
			image.NewUniform(picture.Palette[1]), image.Point{}, draw.Src)
	}
	var out bytes.Buffer
	_ = png.Encode(&out, picture) // a buffer takes everything
	return out.Bytes()
})

func serveIcon(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "image/png")
	_, _ = w.Write(icon())
}
