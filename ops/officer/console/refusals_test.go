package console

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/testnet/quick"
)

// wrongAnswers are invalid for at least one question of each form.
var wrongAnswers = []string{"", "?", "0001-01-01T00:00", "9999-01-01T00:00", "XA", "ZZ", "XA-O1",
	"XA-X9", "01234567", strings.Repeat("word ", 5000), "10.0.0.1/8", "a\u202eb"}

// Promise: an officer reads every refusal of every form in the language of the console. Each
// question of each form gets each wrong answer; the English refusal is the measure.
func TestRefusalsOfFormsInEveryLanguage(t *testing.T) {
	quick.Omit(t, "every form in six languages")
	t.Parallel()
	b := newBed(t, "O1")
	i := b.Console.site.Sessions.Current()[0]
	st := b.alert()
	b.Group.Take(st)
	known := map[string]bool{}
	for n := range form.Forms {
		f := &form.Forms[n]
		about := ""
		if f.About != "" && f.Kind != hotline.KindDetection {
			about = st.ID.String()
		}
		usual := form.Answers{}
		for _, q := range i.Composer().Choices(f, nil) {
			usual[q.Name] = []string{right(&q)}
		}
		for name := range usual {
			for _, wrong := range wrongAnswers {
				answers := maps.Clone(usual)
				answers[name] = []string{wrong}
				m, err := i.Composer().Fill(t.Context(), f, about, answers)
				if err == nil {
					_, err = i.PrepareMessages(t.Context(), m)
				}
				if err != nil {
					readAlike(t, fault.Explain(err), known)
				}
			}
		}
	}
	if len(known) < 20 {
		t.Errorf("only %d refusals: %v", len(known), known)
	}
}

// right returns an answer that a question takes.
func right(q *guide.Question) string {
	switch {
	case len(q.Usual) > 0:
		return q.Usual[0]
	case len(q.Choices) > 0:
		return q.Choices[0].Answer
	case q.Time:
		return "2030-01-01T00:00"
	case q.Name == "language":
		return "en"
	case q.Name == "network":
		return "198.51.100.0/24"
	case q.Must:
		return "Some words."
	}
	return ""
}

var idOrQuotation = regexp.MustCompile(`[0-9a-f]{8,}|"[^"]*"`)

// readAlike fails the test if a refusal without its own words for a technician shows English words
// in another language.
func readAlike(t *testing.T, f *fault.Failure, known map[string]bool) {
	t.Helper()
	english, _, _ := f.In(codebook.Open(codebook.English))
	kind := idOrQuotation.ReplaceAllString(english, "")
	if known[kind] {
		return
	}
	known[kind] = true
	for _, l := range codebook.Languages {
		if text, next, _ := f.In(codebook.Open(l)); l != codebook.English && (text == "" || next == "" || sharesWords(text, english)) {
			t.Errorf("%s: %q, in English %q", l, text, english)
		}
	}
}

// sharesWords reports whether a text holds three words in a row of an English one. Codes, names and
// the officer's own answer are the same everywhere.
func sharesWords(text, english string) bool {
	words := strings.Fields(regexp.MustCompile(`"[^"]*"|: .*`).ReplaceAllString(english, ""))
	for i := range len(words) - 2 {
		if words[i] != words[i+1] && strings.Contains(text, strings.Join(words[i:i+3], " ")) {
			return true
		}
	}
	return false
}

// Promise: every refusal by a node has a text and a hint in every language, also one of a later
// version.
func TestRefusalsOfNodesInEveryLanguage(t *testing.T) {
	codes := []string{"of-a-later-version"}
	for _, k := range codebook.Open(codebook.English).Keys() {
		if code, ok := strings.CutPrefix(string(k), "refusal."); ok {
			codes = append(codes, code)
		}
	}
	for _, code := range codes {
		f := fault.Explain(&hotline.Refusal{Code: hotline.Code(code), Text: "the words of the node"})
		for _, l := range codebook.Languages {
			text, next, detail := f.In(codebook.Open(l))
			// a lost connection keeps its technical detail separate
			inText := l == codebook.English && code != string(hotline.CodeUnknown)
			if text == "" || next == "" || inText != (detail == "") || l != codebook.English && strings.Contains(text+next, "the words") {
				t.Errorf("%s in %s: %q, %q, %q", code, l, text, next, detail)
			}
		}
	}
}

// faceless lists the files that may refuse in English only, because the console never shows their
// text.
var faceless = map[string]string{
	"config.go":         "the settings of the mobile desk are read before the console has a screen",
	"act_statements.go": "only programs and the command line give a detection a key",
	"incomplete.go":     "only a script leaves out a part of a flood without being asked",
	"server.go":         "before the console opens", "agent.go": "commands alone use the agent",
	"session.go": "before the console opens", "settings.go": "before the console opens", "trial.go": "hotline setup tries a line",
	"instruments.go": "before the console opens",
	"report.go":      "the console offers notes only to those who can read them",
	"key.go":         "only a command suspends a key",
	"connection.go":  "the text of its code is shown",
	"courier.go":     "hotline envelope writes and reads envelopes",
	"answers.go":     "a body in JSON comes from a command", "fault.go": "defines them",
}

// Promise: each refusal that a view can show has a name in the codebook, and the codebook has no
// other ones.
func TestEveryRefusalHasAName(t *testing.T) {
	named := map[string]bool{"other": true} // the fallback for codes without a text
	for _, code := range []string{"choose", "unreachable", "bad-answer", "passphrase", "locked", "usage", "needed", "no-answer",
		"token-pin", "token-gone", "token-touch", "unfit", "too-long", "hidden-character", "no-language", "few-options",
		"flood-damaged", "flood-not-text", "flood-sources", "new-doubt"} {
		named[code] = true // package officer sets these names without calling Say
	}
	for _, pattern := range []string{"internal/*/*.go", "../*.go", "../*/*.go"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatal(pattern, err)
		}
		for _, file := range files {
			parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			isForTechnicians := filepath.Dir(file) == filepath.Join("..", "card")
			if strings.HasSuffix(file, "_test.go") || isForTechnicians {
				continue
			}
			ast.Inspect(parsed, func(n ast.Node) bool {
				switch call, verb := refusalOf(n); {
				case verb == "Refuse" || verb == "Wrong":
					if faceless[filepath.Base(file)] == "" {
						t.Errorf("%s refuses in English alone: use fault.Say or fault.SayWrong", file)
					}
				case verb != "":
					if name, ok := call.Args[nameAt[verb]].(*ast.BasicLit); ok {
						named[strings.Trim(name.Value, `"`)] = true
					}
				}
				return true
			})
		}
	}
	for _, k := range codebook.Open(codebook.English).Keys() {
		if n, ok := strings.CutPrefix(string(k), "failure."); ok {
			if !named[n] {
				t.Errorf("no refusal uses %s", k)
			}
			delete(named, n)
		}
	}
	for n := range named {
		t.Errorf("the codebook lacks failure.%s", n)
	}
}

// nameAt maps each function that takes a codebook name to that argument's index.
var nameAt = map[string]int{"Say": 2, "SayWrong": 1, "WriteRefusal": 3}

// refusalOf returns a call that makes a refusal for an officer, and the name of its function, or
// "".
func refusalOf(n ast.Node) (*ast.CallExpr, string) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return nil, ""
	}
	name := ""
	switch f := call.Fun.(type) {
	case *ast.Ident:
		name = f.Name
	case *ast.SelectorExpr:
		if of, ok := f.X.(*ast.Ident); ok && of.Name == "fault" || f.Sel.Name == "WriteRefusal" {
			name = f.Sel.Name
		}
	}
	if _, named := nameAt[name]; named || name == "Refuse" || name == "Wrong" {
		return call, name
	}
	return nil, ""
}
