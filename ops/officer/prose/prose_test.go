package prose

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

func TestAddressesStayWhole(t *testing.T) {
	for _, address := range []string{"2001:db8:a::/48", "198.51.100[.]45", "198.51.100.0/24", "::1", "2001:db8::",
		"[2001:db8::1]:443", "hxxp://bad[.]example/", "198.51.100.1-198.51.100.9", "+99 22 555 01 02", "bad[.]example",
		"fe80::a", "CVE-2026-1234"} {
		for _, around := range []string{"احظروا %s فورًا", "العنوان: %s.", "(%s)،", "العنوان:%s"} {
			if strings.HasSuffix(around, ":%s") && strings.ContainsAny(address[:1], ":+") {
				continue // nobody could tell where it begins
			}
			text := fmt.Sprintf(around, address)
			if strings.HasPrefix(around, "(") && address[0] == '+' {
				text = "( " + address + ")،"
			}
			var whole string
			var found []string
			for _, p := range SplitAtAddresses(text) {
				if whole += p.Text; p.Address {
					found = append(found, p.Text)
				}
			}
			if whole != text || !slices.Equal(found, []string{address}) {
				t.Errorf("%q gives the addresses %q and the text %q", text, found, whole)
			}
		}
	}
	if p := SplitAtAddresses("منذ 03:40 بنسبة 2.5 من UTC, and/or so."); len(p) != 1 {
		t.Errorf("a text without addresses is cut into %+v", p)
	}
}

func TestAWrongTagIsNotRepeated(t *testing.T) {
	for _, c := range []struct{ text, tag, want string }{
		{"Атака с узла mail.bad.example продолжается.", "en", ""},
		{"Атака с узла mail.bad.example продолжается.", "ru", "ru"},
		{"The attack goes on.", "ar", ""},
		{"The file is named отчёт.doc, and it still spreads.", "en-GB", "en-GB"},
		{"198.51.100.7", "zh", "zh"},
		{"Η επίθεση συνεχίζεται.", "el", "el"},
	} {
		if got := LanguageOf(c.text, c.tag); got != c.want {
			t.Errorf("%q tagged %s is in %q, want %q", c.text, c.tag, got, c.want)
		}
	}
}

// Other parties recognise a phrase by its words, and a releaser's desk compares a correction's.
func TestSignedWordingNeverChanges(t *testing.T) {
	sum := sha256.New()
	for _, k := range slices.Concat(slices.Sorted(slices.Values(Phrases[:20])), written[:6]) {
		fmt.Fprintln(sum, k, English(k))
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)[:8]); got != "526b39d36421b2f2" {
		t.Errorf("the English wording has changed (%s): add a new text at the end instead", got)
	}
	if English("write.stop-question") != "Please stop the harmful traffic that this case is about, and tell us the outcome." ||
		English("phrase.continues") != casefile.Phrase(hotline.TrafficContinues) ||
		English("phrase.stopped") != casefile.Phrase(hotline.TrafficEnded) {
		t.Error("the English wording of a victim's word has changed")
	}
	for _, k := range codebook.Open(codebook.English).Keys() {
		if strings.HasPrefix(string(k), "phrase.") && !slices.Contains(Phrases, k) && !slices.Contains(Attendances, k) {
			t.Errorf("no desk offers %s", k)
		}
	}
}

func TestEachSideReadsItsOwnLanguage(t *testing.T) {
	inquiry := func(b *codebook.Book) string {
		return codebook.WithoutIsolates(b.Text("write.seen-question", "first", "2026-01-31T03:31:00Z", "last",
			"2026-01-31T03:40:00Z", "count", "12", "sources", "3", "traffic", "tcp "+b.Say("hit-port", "port", "22")))
	}
	for _, to := range codebook.Languages {
		reader := codebook.Open(to)
		check := func(text, want string) {
			t.Helper()
			if want == text {
				want = ""
			}
			if got := codebook.WithoutIsolates(Translate(reader, text)); got != want {
				t.Errorf("%q in %s is %q, want %q", text, to, got, want)
			}
		}
		for _, k := range Phrases {
			check(English(k), reader.Text(k))
		}
		for _, from := range codebook.Languages {
			check(inquiry(codebook.Open(from)), inquiry(reader))
		}
		first, second := English(Phrases[0]), English(Phrases[1])
		check(first+"\n"+second, reader.Text(Phrases[0])+"\n"+reader.Text(Phrases[1]))
		check(first+" Or we will take countermeasures.", "")
		if to != codebook.English { // a translation must not pass for the whole
			check(first+"\nOr we will take countermeasures.\nSoon.", reader.Text(Phrases[0])+"\n"+ownWordsMark)
		}
	}
}
