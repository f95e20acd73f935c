package ceremony

import (
	"strings"
	"testing"
	"time"
)

// Promise: parties that read the same text sign the same content. The hash of a draft depends
// neither on the machine's time zone nor on the editor that saved the draft.
func TestSameWordsAreTheSameContent(t *testing.T) {
	a, b, _ := three()
	d := draft(t, a, b)
	d.Convention.Name = "Alerte précoce : XA"
	text, err := d.Encode()
	if err != nil {
		t.Fatal(err)
	}
	d.Convention.ValidFrom = fromStdTime(time.Date(2027, 1, 1, 8, 0, 0, 0, time.UTC))
	want, err := d.Hash()
	if err != nil {
		t.Fatal(err)
	}
	line := lineOf(string(text), "valid_from")
	here := time.Local
	t.Cleanup(func() { time.Local = here })
	for _, zone := range []string{"UTC", "Europe/Zurich"} {
		if time.Local, err = time.LoadLocation(zone); err != nil {
			t.Skip(err)
		}
		for _, form := range []string{"2027-01-01T08:00:00Z", "'2027-01-01T09:00:00+01:00'", "2027-01-01T08:00:00", "'2027-01-01 08:00'"} {
			other := strings.Replace(string(text), line, "valid_from = "+form, 1)
			other = strings.Replace(other, "précoce :", "pre\u0301coce\u00a0:", 1)
			got, err := ParseConventionDraft([]byte("\ufeff" + strings.ReplaceAll(other, "\n", "\r\n")))
			if err != nil {
				t.Errorf("in %s, %s: %v", zone, form, err)
				continue
			}
			if hash, err := got.Hash(); err != nil || hash != want {
				t.Errorf("in %s with %s the content is valid from %v and has the name %q (%v)", zone,
					form, toStdTime(got.Convention.ValidFrom), got.Convention.Name, err)
			}
		}
	}
}

func lineOf(text, key string) string {
	_, rest, _ := strings.Cut(text, "\n"+key)
	rest, _, _ = strings.Cut(rest, "\n")
	return key + rest
}

// Promise: a term without a unit is refused with its line, with or without quotes. Otherwise
// seconds might be taken for milliseconds.
func TestTermWithoutUnitIsRefusedWithItsLine(t *testing.T) {
	a, b, _ := three()
	text, err := draft(t, a, b).Encode()
	if err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{"3600", "'3600'", "3600.0"} {
		line := lineOf(string(text), "assess")
		_, err := ParseConventionDraft([]byte(strings.Replace(string(text), line, "assess = "+value, 1)))
		if err == nil || !strings.Contains(err.Error(), ": line ") || !strings.Contains(err.Error(), "unit") {
			t.Errorf("assess = %s: %v", value, err)
		}
	}
}
