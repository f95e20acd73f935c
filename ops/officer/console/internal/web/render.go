package web

import (
	"html/template"
	"io/fs"
	"strings"
	"sync"

	"example.org/hotline/hotline/codebook"
)

// Render returns the finished page of a response.
func (r *Request) Render(v *Response) (string, error) {
	set := r.Site.templatesIn(r.Book)
	main, err := execute(set, "views/"+v.Name+".html", v.data)
	if err != nil {
		return "", err
	}
	frame := r.newLayout(v)
	frame.Main = main
	page, err := execute(set, "layout.html", frame)
	if err != nil {
		return "", err
	}
	return Escape(WithoutFormMemory(string(page)), r.Language()), nil
}

// RenderReading returns the part "reading" in the words of a book, which need not be the reader's.
// The views that show this part have it checked against the same type.
func (s *Site) RenderReading(b *codebook.Book, x *StatementLayout) (template.HTML, error) {
	return execute(s.templatesIn(b), "reading", x)
}

// execute runs a template. Its output is escaped, and so may be put into another template.
func execute[T any](set *template.Template, name string, data T) (template.HTML, error) {
	var b strings.Builder
	err := set.ExecuteTemplate(&b, name, data)
	return template.HTML(b.String()), err
}

// templatesIn returns all templates in the words of a book. They are made on first use, because
// an officer needs one language and making all six would delay the start.
func (s *Site) templatesIn(b *codebook.Book) *template.Template {
	parse := sync.OnceValue(func() *template.Template {
		return template.Must(parsedTemplates().Clone()).Funcs(s.templateFuncs(b))
	})
	stored, _ := s.templates.LoadOrStore(b.Language(), parse)
	return stored.(func() *template.Template)()
}

// parsedTemplates is the set from which each language is copied. It is never executed, and the
// parser needs only the names of its functions.
var parsedTemplates = sync.OnceValue(func() *template.Template {
	return template.Must(parseTemplates(new(Site).templateFuncs(nil)))
})

// parseTemplates parses the layout, the views and the parts. Each file is a template under its own
// name, and may define further ones.
func parseTemplates(funcs template.FuncMap) (*template.Template, error) {
	set := template.New("").Funcs(funcs)
	names, err := fs.Glob(Files, "html/*/*.html")
	if err != nil {
		return nil, err
	}
	for _, name := range append(names, "html/layout.html") {
		source, err := Files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		// Indentation would be a third of each page. To a browser, the line break before it
		// already is white space.
		unindented := strings.ReplaceAll(string(source), "\t", "")
		if _, err := set.New(strings.TrimPrefix(name, "html/")).Parse(unindented); err != nil {
			return nil, err
		}
	}
	return set, nil
}
