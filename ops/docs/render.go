package docs

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

// frame takes the title, the list of sections, and the text.
const frame = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>%s · Hotline</title>
<link rel="icon" href="pictures/icon.svg">
<link rel="stylesheet" href="` + styleName + `">
</head>
<body>
<header><nav aria-label="Manuals"><b>Hotline</b> <a href="OVERVIEW.html">Overview</a>
<a href="OFFICERS.html">Officers' guide</a> <a href="README.html">All manuals</a></nav></header>
<nav id="sections" aria-label="Sections"><ul>
%s</ul></nav>
<main>
%s</main>
</body>
</html>
`

// commentLine matches the marks around a generated table. They are for tests, not for readers.
var commentLine = regexp.MustCompile(`(?m)^<!-- .* -->$`)

// render turns one manual into a page of HTML.
func render(source []byte) ([]byte, error) {
	source = commentLine.ReplaceAll(source, nil)
	markdown := goldmark.New(goldmark.WithExtensions(extension.Table))
	document := markdown.Parser().Parse(text.NewReader(source))
	var title string
	var sections, body bytes.Buffer
	err := ast.Walk(document, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch node := node.(type) {
		case *ast.Link:
			if !bytes.Contains(node.Destination, []byte("://")) {
				node.Destination = bytes.Replace(node.Destination, []byte(".md"), []byte(".html"), 1)
			}
		case *ast.Heading:
			words := strings.ReplaceAll(string(node.Lines().Value(source)), "`", "")
			node.SetAttributeString("id", anchor(words))
			switch node.Level {
			case 1:
				title = words
			case 2:
				fmt.Fprintf(&sections, "<li><a href=\"#%s\">%s</a></li>\n", anchor(words), html.EscapeString(words))
			}
		}
		return ast.WalkContinue, nil
	})
	if err != nil {
		return nil, err
	}
	if err := markdown.Renderer().Render(&body, source, document); err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, frame, html.EscapeString(title), &sections, &body), nil
}

// anchor names a section as the sites that host repositories do, so that one link serves both.
func anchor(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-' || r == '_' || unicode.IsLetter(r) || unicode.IsNumber(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}
