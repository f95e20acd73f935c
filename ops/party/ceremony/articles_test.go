package ceremony_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/ceremony"
)

// changeEach makes the smallest change to each value below v in turn, and calls check meanwhile.
func changeEach(t *testing.T, path string, v reflect.Value, check func(path string)) {
	was := reflect.New(v.Type()).Elem()
	was.Set(v)
	switch {
	case v.Type() == reflect.TypeFor[keys.Public]():
		v.Set(reflect.ValueOf(hotlinetest.NewParty("XZ", "seed").Root.Public()))
	case v.Kind() == reflect.Struct:
		for f, x := range v.Fields() {
			// The heading has the version and its date; the predecessor's hash is no term.
			if f.IsExported() && !slices.Contains([]string{"Version", "Previous", "ValidFrom"}, f.Name) {
				changeEach(t, path+"."+f.Name, x, check)
			}
		}
		return
	case (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && v.Len() > 0:
		for i := range v.Len() {
			changeEach(t, fmt.Sprintf("%s[%d]", path, i), v.Index(i), check)
		}
		return
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.Kind() == reflect.String:
		v.SetString(v.String() + "x")
	case v.CanInt():
		v.SetInt(v.Int() + 1)
	case v.CanUint():
		v.SetUint(v.Uint() + 1)
	default:
		t.Fatalf("the test cannot change %s", path)
	}
	check(path)
	v.Set(was)
}

// Promise: nothing that a state signs is hidden from it. In every language, a change of any field,
// by as little as a millisecond, changes an article.
func TestArticlesShowEverySignedField(t *testing.T) {
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"), hotlinetest.NewParty("XA", "seed"), hotlinetest.NewParty("XB", "seed"))
	c.Questions, c.Always = hotline.Instrument()
	c.Translations = []hotline.Translation{{Language: "fr", Questions: []string{"a", "b", "c", "d"},
		Always: []string{"e", "f", "g", "h"}}}
	c.Parties[0].Reservations = []string{hotline.ReserveAutomaticAlert}
	c.Parties[1].Reservations = []string{hotline.ReserveLineTest}
	for _, l := range codebook.Languages {
		book := codebook.Open(l)
		before := codebook.Articles(book, c)
		if text := fmt.Sprintf("%s", before); strings.Contains(text, "convention.re") || strings.Contains(text, "{span") {
			t.Errorf("%s: a text is missing: %s", l, text)
		}
		changeEach(t, "", reflect.ValueOf(c).Elem(), func(path string) {
			if slices.Equal(before, codebook.Articles(book, c)) {
				t.Errorf("%s: a change of %s does not show", l, path)
			}
		})
	}
}

// Promise: an amendment says that it replaces a root key exactly if the former key does not sign,
// also if the party is removed first and brought back with the new key.
func TestAmendmentNamesAReplacedRoot(t *testing.T) {
	a, b, c := hotlinetest.NewParty("XA", "seed"), hotlinetest.NewParty("XB", "seed"), hotlinetest.NewParty("XC", "seed")
	other := hotlinetest.NewParty("XA", "seed")
	other.Root = hotlinetest.NewParty("XZ", "seed").Root
	terms := hotlinetest.Terms("crisis")
	first := hotlinetest.Convention(terms, a, b, c)
	amend := func(before *hotline.SignedConvention, members []*hotlinetest.Party,
		signers ...*hotlinetest.Party) *hotline.SignedConvention {
		next := hotlinetest.Draft(terms, members...)
		next.Version, next.Previous = before.Version+1, before.Hash
		return hotlinetest.Amend(before, next, signers...)
	}
	rekeyed := []*hotlinetest.Party{other, b, c}
	without := amend(first, rekeyed[1:], b, c)
	for name, x := range map[string]struct {
		versions []*hotline.SignedConvention
		replaced bool
	}{
		"signed by the former key": {[]*hotline.SignedConvention{first, amend(first, rekeyed, a, other, b)}, false},
		"without it":               {[]*hotline.SignedConvention{first, amend(first, rekeyed, other, b, c)}, true},
		"removed":                  {[]*hotline.SignedConvention{first, without}, false},
		"brought back":             {[]*hotline.SignedConvention{first, without, amend(without, rekeyed, other, b, c)}, true},
	} {
		last := ceremony.SignedAmendment(x.versions, uint64(len(x.versions)))
		changes := last.Changes(codebook.Open(codebook.English))
		if last.ReplacesRootOf("XA") != x.replaced || last.ReplacesRootOf("XB") ||
			strings.Contains(changes[0], "root key of XA is named without its former key") != x.replaced ||
			!strings.HasPrefix(changes[len(changes)-1], "Article 2.XA ") {
			t.Errorf("%s: %q", name, changes)
		}
	}
}

// Promise: a threshold of 0 cannot be read as a duty to notify every case.
func TestNoThresholdSaysThatAnswersDecideNothing(t *testing.T) {
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"), hotlinetest.NewParty("XA", "seed"), hotlinetest.NewParty("XB", "seed"))
	c.Terms.Threshold = 0
	if text := fmt.Sprint(codebook.Articles(codebook.Open(codebook.English), c)); !strings.Contains(text, "do not decide") {
		t.Error(text)
	}
}
