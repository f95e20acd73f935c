package card

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
)

func bookWith(t *testing.T, file string, l codebook.Language) (*codebook.Book, error) {
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, namesFile), []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	return NamedBook(home, l)
}

// Promise: a state has the name that our own file gives it, always beside its code, and no other.
func TestStatesHaveOurNames(t *testing.T) {
	const file = "\ufeff[names]\r\nxa = \" First \"\r\nXB = \"Second, Republic of\"\r\n[in.fr]\r\nXA = \"Premier\"\r\n"
	for _, c := range []struct {
		language    codebook.Language
		codes, want string
	}{
		{codebook.English, "XA", "First (XA)"}, {codebook.French, "XA", "Premier (XA)"},
		{codebook.French, "XB,XC", "Second, Republic of (XB), XC"},
		{codebook.English, "First (XA)", "First (XA)"}, {codebook.English, "CH,XC", "CH,XC"},
	} {
		b, err := bookWith(t, file, c.language)
		if err != nil {
			t.Fatal(err)
		}
		if got := b.Text("write.warn-sign", "parties", c.codes); !strings.HasSuffix(got, " "+c.want) {
			t.Errorf("%s in %s gives %q, want %q", c.codes, c.language, got, c.want)
		}
	}
	if got := codebook.Open(codebook.English).Named("XA"); got != "XA" {
		t.Errorf("the book of signed texts has the name %q", got)
	}
}

// Promise: a bad file of names is reported, and the desk goes on with codes.
func TestBadNamesStopNothing(t *testing.T) {
	for _, file := range []string{`XA = "First"`, "[names]\n'X A' = 'First'", "[names]\nXA = ''",
		"[names]\nXA = \"a\\nb\"", "[names]\nXA = 'a'\nxa = 'b'", "[in.de]\nXA = 'First'",
		"[names]\nXA = '" + strings.Repeat("a", maxNameWidth+1) + "'"} {
		if b, err := bookWith(t, file, codebook.English); err == nil || b.Named("XA") != "XA" {
			t.Errorf("%q gives %q and the error %v", file, b.Named("XA"), err)
		}
	}
}
