package split

import (
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

var (
	htmlStart = lazy.Regexp(`(?i)^\s*<(?:!doctype html|html|body|table|div|p|pre)[\s>]`)
	htmlSpace = lazy.Regexp(`\s+`)
)

// textOfHTML returns the text that a browser shows, with tabs between the cells of a table.
// An address or a number that its author has struck out is left out. links has the targets of the
// links, which may differ from what they show.
func textOfHTML(source string) (_ string, links []string) {
	var out strings.Builder
	var hidden, pre, struck bool
	row := htmlRow{out: &out, room: len(source)}
	// A break is written only before more text, since a paragraph within a cell must not end its
	// row.
	pending, fresh := false, true
	for z := html.NewTokenizer(strings.NewReader(source)); ; {
		kind := z.Next()
		if kind == html.ErrorToken {
			return out.String(), links
		}
		opens := kind != html.EndTagToken
		switch t := z.Token(); {
		case kind == html.TextToken:
			if !pre {
				t.Data = htmlSpace().ReplaceAllString(t.Data, " ")
			}
			if hidden || struck && strings.ContainsAny(t.Data, "0123456789") || t.Data == " " && (pending || fresh) {
				continue
			} else if pending && !fresh {
				out.WriteByte('\n')
			}
			out.WriteString(t.Data)
			pending, fresh = false, false
		case kind == html.CommentToken, kind == html.DoctypeToken:
		case values.HasWord("script style", t.Data):
			hidden = kind == html.StartTagToken
		case values.HasWord("td th", t.Data) && opens:
			row.beginCell(t.Attr)
			pending, fresh = false, true
		case values.HasWord("tr table", t.Data):
			if hadCells := row.end(t.Data == "table"); hadCells || !fresh {
				out.WriteByte('\n')
			}
			pending, fresh = false, true
		case values.HasWord("s del strike", t.Data):
			struck = kind == html.StartTagToken
		case values.HasWord("br p div li dt pre hr blockquote title h1 h2 h3 h4 h5 h6", t.Data):
			if pending = true; t.Data == "pre" {
				pre = opens
			}
		case t.Data == "dd":
			out.WriteByte(' ')
		case t.Data == "a":
			if i := slices.IndexFunc(t.Attr, func(a html.Attribute) bool { return a.Key == "href" }); i >= 0 {
				links = append(links, t.Attr[i].Val)
			}
		}
	}
}

// maxMergedColumns is how many columns of a table can have merged cells.
const maxMergedColumns = 64

// htmlRow writes the cells of a row. It fills the places that a merged cell covers, or the cells
// after it would move into the wrong columns.
type htmlRow struct {
	out   *strings.Builder
	room  int // bytes that may still be repeated
	cells int // begun in this row
	above [maxMergedColumns]struct {
		rows int // that it still covers
		text string
	}
	start, rows, columns int // of the open cell
}

func (r *htmlRow) beginCell(attributes []html.Attribute) {
	r.fill()
	r.next("")
	r.start, r.rows, r.columns = r.out.Len(), 1, 1
	for _, a := range attributes {
		if n, _ := strconv.Atoi(strings.TrimSpace(a.Val)); a.Key == "rowspan" {
			r.rows = max(n, 1)
		} else if a.Key == "colspan" {
			r.columns = min(max(n, 1), maxMergedColumns)
		}
	}
}

func (r *htmlRow) next(text string) {
	if r.cells++; r.cells > 1 {
		r.out.WriteByte('\t')
	}
	if r.room -= len(text); r.room >= 0 {
		r.out.WriteString(text)
	}
}

// fill ends the open cell, and writes the cells that reach down from earlier rows.
func (r *htmlRow) fill() {
	for text := r.out.String()[r.start:]; r.columns > 0; text = "" {
		if r.cells <= maxMergedColumns {
			r.above[r.cells-1].rows, r.above[r.cells-1].text = r.rows-1, text
		}
		if r.columns--; r.columns > 0 {
			r.next("")
		}
	}
	for r.cells < maxMergedColumns && r.above[r.cells].rows > 0 {
		r.above[r.cells].rows--
		r.next(r.above[r.cells].text)
	}
}

// end ends the row, and reports whether it had cells.
func (r *htmlRow) end(ofTable bool) bool {
	had := r.cells > 0
	if had {
		r.fill()
	}
	if r.cells = 0; ofTable {
		clear(r.above[:])
	}
	return had
}
