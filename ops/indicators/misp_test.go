package indicators

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: MISP's database can store an event whatever characters its title has, and none of them
// is dropped.
func TestMISPGetsNoCharacterOfFourBytes(t *testing.T) {
	r := Report{ID: "one", Party: "XA", TLP: hotline.TLPGreen, Time: time.Unix(1e9, 0), Title: "攻击 \U0001F525",
		Text: "text", Labels: []string{"sector:\U00020BB7"}}
	file, err := Write(MISP, &r)
	if err != nil {
		t.Fatal(err)
	}
	e, err := MergeCase("case", []Report{r}, r.Time)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{string(file), string(e.File), string(e.Manifest)} {
		if strings.ContainsFunc(text, func(c rune) bool { return c > 0xFFFF }) || !strings.Contains(text, "攻击 [U+1F525]") {
			t.Error(text)
		}
	}
}
