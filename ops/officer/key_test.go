package officer

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

// Promise: with several conventions, a token is offered only the PIN that was typed for it, and
// the question names the token and the convention. A few wrong PINs would lock it.
func TestTokenGetsNoOtherSecret(t *testing.T) {
	const pinA, pinB = `PIN of the token "A"`, `PIN of the token "B"`
	for _, c := range []struct {
		tokens []string // of each convention; "" means a key file
		flag   bool     // --passphrase file:
		asked  []string
	}{
		{[]string{"", "A", "", "B"}, false, []string{"passphrase", pinA, pinB}},
		{[]string{"A", "B", "A", ""}, false, []string{pinA, pinB, "passphrase"}},
		{[]string{"", "A", "", "B"}, true, []string{pinA, pinB}},
		{[]string{"A", "A", "A", "A"}, true, nil},
	} {
		t.Run(fmt.Sprint(c.tokens, c.flag), func(t *testing.T) {
			_, _, homes := offline(t, 0)
			slices.Sort(homes)
			for i, dir := range homes {
				key := ""
				if c.tokens[i] != "" { // the PIN is asked for before the missing module is noticed
					key = "pkcs11:token=" + c.tokens[i] + ";object=key?module-path=none.so"
				}
				path := filepath.Join(dir, home.SettingsFile)
				text, err := os.ReadFile(path)
				if err != nil {
					t.Fatal(err)
				}
				edit := strings.NewReplacer("officer.key", cmp.Or(key, "officer.key"),
					"\npassphrase = 'file:../pass'", "")
				if err := os.WriteFile(path, []byte(edit.Replace(string(text))), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var asked []string
			o := Options{Home: filepath.Dir(homes[0]),
				Now: func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch) + 3600_000) },
				Ask: func(label string) ([]byte, error) {
					label, convention, _ := strings.Cut(label, " for ")
					home := filepath.Join(filepath.Dir(homes[0]), convention)
					if label != "passphrase" && !slices.Contains(homes, home) {
						t.Errorf("%s is asked for the convention %q", label, convention)
					}
					asked = append(asked, label)
					return []byte("only for tests"), nil
				}}
			if c.flag {
				o.Passphrase = "file:" + filepath.Join(o.Home, "pass")
			}
			open, _, _ := OpenAll(t.Context(), o)
			for _, s := range open {
				s.Close()
			}
			files := slices.DeleteFunc(slices.Clone(c.tokens), func(s string) bool { return s != "" })
			if !slices.Equal(asked, c.asked) || len(open) != len(files) {
				t.Errorf("asked %q, want %q; %d of %d key files are open", asked, c.asked, len(open), len(files))
			}
		})
	}
}

// Promise: an officer reads a wrong PIN or a missing token, and what to do, in their own language.
func TestTokenFaultsInEveryLanguage(t *testing.T) {
	for _, l := range codebook.Languages {
		book := codebook.Open(l)
		for _, cause := range []error{token.ErrPIN, token.ErrGone, token.ErrTouch} {
			text, next, _ := fault.Explain(fmt.Errorf("sign: %w", cause)).In(book)
			if text == codebook.Sentence(book.Text("failure.other")) || next == book.Text("next.other") {
				t.Errorf("%v in %s: %s %s", cause, l, text, next)
			}
			// If the token has stopped a connection, scripts keep the code and the exit status.
			f := fault.Explain(errors.Join(desk.ErrUnreachable, cause))
			if _, advice, _ := f.In(book); advice != next || f.Effect != fault.Unreachable || f.Code != "unreachable" {
				t.Errorf("%v in %s, at a connection: %s: %s", cause, l, f.Code, advice)
			}
		}
	}
}

// Promise: a wrong passphrase reads as at any other command. Only an officer with several
// conventions is told which are closed, with one hint for each.
func TestWrongPassphraseIsSaidOnce(t *testing.T) {
	_, _, homes := offline(t, 0)
	o := Options{Home: homes[0], Passphrase: "prompt",
		Now: func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch) + 3600_000) },
		Ask: func(string) ([]byte, error) { return []byte("a typo"), nil }}
	_, err := Open(t.Context(), o)
	want := fault.Explain(err)
	if _, _, err := OpenAll(t.Context(), o); fault.Explain(err).Error() != want.Error() {
		t.Errorf("one convention: %v, want %v", fault.Explain(err), want)
	}
	o.Home = filepath.Dir(o.Home)
	if _, _, err := OpenAll(t.Context(), o); strings.Count(fault.Explain(err).Error(), want.Next) != len(homes) {
		t.Errorf("%d conventions: %v", len(homes), fault.Explain(err))
	}
}
