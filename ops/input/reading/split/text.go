package split

import (
	"bytes"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/spelling"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
)

// invisible removes the zero-width and directional characters that text copied from a web page or a
// chat may contain, and undoes the entities and lines that it may have.
var invisible = strings.NewReplacer("\u200b", "", "\u200e", "", "\u200f", "", "\u2060", "", "\u2066", "",
	"\u2067", "", "\u2068", "", "\u2069", "", "\ufeff", "", "\u00ad", "", "\u202a", "", "\u202b", "", "\u202c", "",
	"\x00", " ", "&gt;", ">", "&lt;", "<", "&nbsp;", " ", "│", "|", "“", `"`, "”", `"`)

var colourCode = lazy.Regexp(`\x1b\[[\d;]*[mK]`)

// WithoutColours removes the codes with which programs colour their output for a terminal.
func WithoutColours(text string) string { return colourCode().ReplaceAllString(text, "") }

// MaxRows limits the rows of the texts of one Read. A statement holds far fewer, and counts the
// rest.
const MaxRows = 40_000

// maxLines limits the lines of a text, since even the shortest costs time.
const maxLines = 2 * MaxRows

// MaxLine limits a pasted line in bytes.
const MaxLine = 64 << 10

// maxHeader limits the header of a table in bytes.
const maxHeader = 16 << 10

// emphasised matches an address between stars, which would otherwise stand for withheld digits.
var emphasised = lazy.Regexp(`\B\*{1,2}(\d+(?:\.\d+){3}(?::\d+)?)\*{1,2}\B`)

func normalize(text string) string {
	if strings.Contains(text, "*") {
		text = emphasised().ReplaceAllString(text, "$1")
	}
	return values.WithPlainTimes(ipaddr.Refang(invisible.Replace(spelling.Plain(WithoutColours(text)))))
}

var mailQuote = lazy.Regexp(`^(?: {0,3}>)+ ?`)

func withoutMailQuote(line string) string {
	if strings.HasPrefix(strings.TrimLeft(line, " "), ">") {
		return mailQuote().ReplaceAllString(line, "")
	}
	return line
}

// DecodeLine is [Decode] for one line of a log. An attacker may have written any bytes into it, so
// those that are not UTF-8 are no reason to refuse the log.
func DecodeLine(line string) string {
	if len(line) > MaxLine {
		return line
	}
	return withoutMailQuote(normalize(strings.ToValidUTF8(line, "\ufffd")))
}

// Text is a pasted text as a mail program would show it, without the lines that a person left out.
type Text struct {
	Pasted  string // as it was given, but in UTF-8
	Lines   []string
	Remarks values.Remarks // from decoding
	Links   []string       // the targets of the links in HTML, which Lines do not show
	// The corrections that count for the whole text, wherever they stand.
	File      string // the name of the file from which the text comes
	Mappings  []MappingLine
	Forwarded correction.Forwarded
}

// MappingLine is a correction that gives fields their roles, without its prefix.
type MappingLine struct {
	Line int
	Text string
}

// Decode returns the lines of a text. The error is a *Problem, or says that the text is in no known
// encoding.
func Decode(pasted string) (*Text, error) {
	plain, err := strict.Text([]byte(pasted))
	if err != nil {
		return nil, err
	}
	if bytes.Count(plain, []byte("\n")) > maxLines {
		return nil, &values.Problem{Line: maxLines, Cause: values.TooManyRows}
	}
	t := &Text{Pasted: string(plain)}
	text, wrong := decodeMail(string(plain), t)
	if wrong != nil {
		return nil, wrong
	}
	lines := strings.Split(normalize(text), "\n")
	var written map[string]bool
	if text != string(plain) {
		written = map[string]bool{}
		for line := range strings.Lines(string(plain)) {
			written[strings.TrimSpace(line)] = true
		}
	}
	for i := range lines {
		lines[i] = withoutMailQuote(lines[i])
		// A correction that only decoding shows is the sender's, and nobody here has seen it.
		if line := strings.TrimSpace(lines[i]); written != nil && !written[line] && strings.HasPrefix(line, correction.Prefix) {
			lines[i] = "# " + line
		}
	}
	for i, line := range lines {
		if name, ok := strings.CutPrefix(line, correction.FilePrefix); ok {
			t.File = name
		} else if n, ok := strings.CutPrefix(strings.TrimSpace(line), correction.SkipPrefix); ok && 0 < values.Number(n) && values.Number(n) <= i {
			t.Remarks.ReadTitle(lines[values.Number(n)-1])
			t.Remarks.Skip(values.Number(n))
			lines[values.Number(n)-1] = ""
		} else if text, ok := strings.CutPrefix(strings.TrimSpace(line), correction.MapPrefix); ok {
			t.Mappings = append(t.Mappings, MappingLine{i + 1, text})
		} else if choice := correction.ForwardedIn(line); choice != "" {
			t.Forwarded = choice
		}
	}
	t.Lines = lines
	t.readLabelsOnTwoLines()
	return t, nil
}

// readLabelsOnTwoLines reads a colour below the word TLP, as a copied form has it.
func (t *Text) readLabelsOnTwoLines() {
	const longestName = 40
	name := ""
	for _, line := range t.Lines {
		if line = strings.TrimSpace(line); line == "" {
			continue
		} else if name != "" {
			t.Remarks.Add(values.Marks{Label: values.Label(name + " " + line)})
		}
		name = ""
		if len(line) <= longestName && field.IsLabelColumn(line) {
			name = line
		}
	}
}
