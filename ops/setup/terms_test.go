package setup

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/ceremony"
)

// Promise: whichever value a drafter changes, the summary has the article with the new value.
func TestSummaryShowsEveryChangedValue(t *testing.T) {
	book := codebook.Open(codebook.English)
	p := ceremony.Proposal{Name: "Early warning", Profile: "crisis", Suite: hotline.Suite3}
	for _, code := range []hotline.Party{"XA", "XB", "XC"} {
		p.Parties = append(p.Parties, ceremony.PartyRoot{Party: code, Root: hotlinetest.NewParty(code, "terms").Root.Public()})
	}
	usual := must(p.Version(nil))
	articles := codebook.Articles(book, &usual)
	if text := strings.Join(ceremony.SummaryOfTerms(book, &usual), "\n"); strings.Contains(text, "Article") {
		t.Errorf("the usual draft differs from itself:\n%s", text)
	}
	check := func(name string, edit func(*hotline.Convention)) {
		c := must(p.Version(nil))
		edit(&c)
		text, edited := strings.Join(ceremony.SummaryOfTerms(book, &c), "\n"), codebook.Articles(book, &c)
		if slices.Equal(edited, articles) {
			t.Errorf("no article shows %s", name)
		}
		for _, x := range edited {
			if (name == "Profile" || !slices.Contains(articles, x)) && !strings.Contains(text, x.Text) {
				t.Errorf("%s: article %s is missing in:\n%s", name, x.Number, text)
			}
		}
		for _, x := range articles {
			gone := !slices.ContainsFunc(edited, func(y codebook.Article) bool { return y.Number == x.Number })
			if gone && !strings.Contains(text, "is removed: "+x.Text) {
				t.Errorf("%s: the removal of article %s is missing in:\n%s", name, x.Number, text)
			}
		}
	}
	for name, edit := range map[string]func(*hotline.Convention){
		"name":        func(c *hotline.Convention) { c.Name = "Another" },
		"suite":       func(c *hotline.Convention) { c.Suite = hotline.Suite1 },
		"share":       func(c *hotline.Convention) { c.Amend.Num = 1 },
		"overlap":     func(c *hotline.Convention) { c.Overlap = 0 },
		"witnesses":   func(c *hotline.Convention) { c.Witnesses = 0 },
		"depositary":  func(c *hotline.Convention) { c.Depositary = "XA" },
		"reservation": func(c *hotline.Convention) { c.Parties[0].Reservations = []string{hotline.ReserveAutomaticAlert} },
		"vote":        func(c *hotline.Convention) { c.Parties[2].Adviser = true },
		"question":    func(c *hotline.Convention) { c.Questions[1] = "Is it Monday?" },
		"target":      func(c *hotline.Convention) { c.Always = c.Always[:1] },
		"translation": func(c *hotline.Convention) {
			c.Translations = []hotline.Translation{{Language: "fr", Always: []string{"a", "b", "c", "d"}}}
		},
	} {
		check(name, edit)
	}
	for field := range reflect.TypeFor[hotline.Terms]().Fields() {
		check(field.Name, func(c *hotline.Convention) {
			switch value := reflect.ValueOf(&c.Terms).Elem().FieldByIndex(field.Index).Addr().Interface().(type) {
			case *string:
				*value = "unknown"
			case *bool:
				*value = !*value
			case *uint64:
				*value++
			case *int64:
				*value++
			case *hotline.Durations:
				value[2]++
			}
		})
	}
}
