package codebook

import (
	"go/ast"
	"path/filepath"
	"strings"
	"testing"
)

// verdicts lists the beginnings of words that would judge a party, in each language. This program
// shows positions and lapses, and judges no party.
var verdicts = map[Language][]string{
	English: {"guilt", "breach", "violat", "culprit", "perpetrat", "convict", "unlawful", "illegal",
		"wrongdoing", "attribution is proven", "proven attribution", "to blame"},
	French: {"coupable", "culpabilité", "infraction", "violation", "violé", "illicite", "illégal",
		"responsable de l'attaque", "imputation prouvée", "attribution prouvée"},
	Spanish: {"culpable", "culpabilidad", "infracción", "infractor", "violación", "violado", "ilícit", "ilegal", "atribución probada"},
	Russian: {"винов", "преступник", "преступлен", "правонаруш", "незакон", "противоправ", "атрибуция доказана", "доказанная атрибуция"},
	Chinese: {"有罪", "罪行", "罪犯", "违法", "非法", "肇事", "归因成立", "归因属实"},
	Arabic:  {"مذنب", "إدانة", "مدان", "انتهاك", "غير قانوني", "غير مشروع", "ثبت الإسناد"},
}

// Promise: no text of the program calls a party guilty, finds a breach, or says that an attribution
// is proven.
func TestNoTextJudgesAParty(t *testing.T) {
	for _, l := range Languages {
		if len(verdicts[l]) < 7 {
			t.Errorf("%s has %d words", l, len(verdicts[l]))
		}
		b := Open(l)
		for _, k := range b.Keys() {
			if word := judging(l, b.texts[k]); word != "" {
				t.Errorf("%s %s says %q: %s", l, k, word, b.texts[k])
			}
		}
	}
	for _, dir := range []string{"../audit", "../audit/*", "../../cmd/hotline-audit", "../../cmd/hotline",
		"../../cmd/hotline/internal/*", "../../ops/officer", "../../ops/officer/*",
		"../../ops/officer/console/internal/*"} {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %v", dir, err)
		}
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			source(t, file, func(n ast.Node) {
				if lit, ok := n.(*ast.BasicLit); ok && judging(English, lit.Value) != "" {
					t.Errorf("%s says %q: %s", file, judging(English, lit.Value), lit.Value)
				}
			})
		}
	}
}

// judging returns the first word of the list in a text, or "".
func judging(l Language, text string) string {
	text = strings.ToLower(text)
	for _, word := range verdicts[l] {
		if strings.Contains(text, word) {
			return word
		}
	}
	return ""
}
