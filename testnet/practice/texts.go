package practice

import (
	"embed"
	"html/template"
	"strings"
	"sync"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/network"
)

//go:embed files text
var files embed.FS

// allTexts holds the texts of the practice. They are not in the codebook, which every program links
// and legal readers must review.
var allTexts = sync.OnceValue(func() map[codebook.Language]map[string]string {
	all := map[codebook.Language]map[string]string{}
	for _, l := range codebook.Languages {
		var texts map[string]string
		source, err := files.ReadFile("text/" + string(l) + ".toml")
		if err == nil {
			err = toml.Unmarshal(source, &texts)
		}
		if err != nil {
			panic("practice: " + err.Error())
		}
		all[l] = texts
	}
	return all
})

func textsIn(l codebook.Language) map[string]string { return allTexts()[l] }

// Ended returns the sentence that says that the practice is over.
func Ended(l codebook.Language) string { return textsIn(l)["ended"] }

// speaker gives a template the texts of the reader's language.
type speaker struct{ *codebook.Book }

// Say returns a text as HTML. args alternates the names and values of further placeholders.
// {control} and {row} stay empty, for the script to fill in.
func (s speaker) Say(key string, args ...string) template.HTML {
	args = append(args, "address", wrongSource, "passphrase", network.Passphrase, "actual", s.Text("status.actual"))
	pairs := []string{"{control}", `<b class="control"></b>`, "{row}", `<b class="row-name"></b>`}
	for n := 0; n+1 < len(args); n += 2 {
		pairs = append(pairs, "{"+args[n]+"}", "<bdi>"+template.HTMLEscapeString(args[n+1])+"</bdi>")
	}
	text := template.HTMLEscapeString(textsIn(s.Language())[key])
	return template.HTML(strings.NewReplacer(pairs...).Replace(text))
}
