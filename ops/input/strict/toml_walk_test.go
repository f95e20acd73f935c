package strict_test

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/ops/input/strict"
	"example.org/hotline/testnet/hazard"
)

func numbered(n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

// Promise: no TOML file takes much memory, and one beyond a limit is refused with that limit.
func TestWorkIsLimited(t *testing.T) {
	many := strings.Repeat
	for _, c := range []struct{ name, text, want string }{
		{"dotted key", "\n" + many("a.", 30_000) + "a = 1", "line 2: keys and lists are nested more than 16 levels"},
		{"dotted table", "[" + many(`"".`, 30_000) + "a]", "nested more than 16 levels"},
		{"lists", "a = " + many("[", 9000) + many("]", 9000), "nested more than 16 levels"},
		{"inline tables", many("a = {", 9000) + many("}", 9000), "nested more than 16 levels"},
		{"long table name", "[" + many("a", 100_000) + "]\n" + numbered(10_000, "k%d=1\n"), "longer than 512 bytes"},
		{"keys", numbered(30_000, "k%d=1\n"), "line 20001: the file has more than 20000 keys"},
		{"values", "a = [" + many("1,", 4_000_000) + "]", "more than 1000000 values"},
		{"unknown keys", numbered(5000, "k%d=1\n"), `line 20: unknown key "k19": remove it or correct its name; and 4980 more`},
		{"unknown keys in a line", "row = [" + many(`{""=1},`, 5000) + "]", "and 4980 more"},
		{"wrong values", "row = [" + many("1,", 400_000) + "]", "line 1: row is a number"},
		{"typographic quotes", many("“\n", 1_000_000), "line 1: “ is a typographic"},
		{"rewritten values", many("[[row]]\ncount = '1'\n", 9000), ""},
	} {
		var into struct {
			Rows []struct {
				Count int `toml:"count"`
			} `toml:"row"`
		}
		var err error
		hazard.AllocatesWithin(t, c.name, func() { _, err = strict.Read([]byte(c.text), 8<<20, &into) })
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %.300v, want %q", c.name, err, c.want)
		}
	}
}

// Promise: a key is unknown only if no field takes it, and an unknown table is named once.
func TestUnknownKeysAreNamed(t *testing.T) {
	type common struct {
		Name string `toml:"name"`
	}
	var into struct {
		common
		Untagged int
		Hidden   int               `toml:"-"`
		Open     map[string]any    `toml:"open"`
		Named    map[string]common `toml:"named"`
	}
	text := "NAME='a'\nuntagged=1\nhidden=1\nopen.a.b=1\n[named.x]\nname='a'\nnaem='a'\n[other.x]\na=1\n"
	_, err := strict.ReadWith([]byte(text), 1<<10, &into, func(string) string { return "no" })
	want := `line 3: unknown key "hidden": no; line 7: unknown key "named.x.naem": no; line 8: unknown key "other.x": no`
	if fmt.Sprint(err) != want {
		t.Errorf("got %v", err)
	}
}

// Promise: no table of a list is lost because its name has a capital letter.
func TestTablesOfAListAreReadInAnyCase(t *testing.T) {
	var into struct {
		Pages []struct {
			Name string `toml:"name"`
		} `toml:"page"`
	}
	text := "[[page]]\nname = 'a'\n[[Page]]\nname = 'b'\n[[ \"PAGE\" ]]\nname = 'c'\n[[page]]\nname = 'd'\n"
	if _, err := strict.Read([]byte(text), 1<<10, &into); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(into.Pages); got != "[{a} {b} {c} {d}]" {
		t.Errorf("read %s", got)
	}
}
