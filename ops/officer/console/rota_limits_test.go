package console

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"example.org/hotline/ops/officer/fault"
)

// Promise: the forms of the rota take each answer up to its limit, and refuse one beyond it with
// its own cause.
func TestRotaFormsNameAWrongAnswer(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	for _, c := range []struct{ way, field, value, cause string }{
		{"turns", "hours", "8", ""}, {"turns", "hours", "7", "choose"}, {"turns", "hours", "169", "choose"},
		{"turns", "weeks", "52", ""}, {"turns", "weeks", "0", "unfit"}, {"turns", "weeks", "53", "unfit"},
		{"turns", "officer", "", "choose"}, {"turns", "officer", "XA-L9", "choose"},
		{"turns", "zone", "Nowhere", "rota-zone"}, {"turns", "from", "soon", "needed"},
		{"turns", "from", hourField(-168), "rota-period"},
		{"cover", "until", "later", "needed"}, {"cover", "until", hourField(0), "rota-period"},
		{"cover", "by", "XA-L1", "rota-stand-in"}, {"cover", "by", "XA-L9", "rota-stand-in"},
	} {
		form := url.Values{"zone": {"UTC"}, "from": {hourField(0)}, "until": {hourField(1)}, "hours": {"168"}, "weeks": {"1"},
			"officer": {"XA-L1"}, "absent": {"XA-L1"}, "by": {"XA-L2"}}
		form.Set(c.field, c.value)
		page := b.Browser.read(b.Browser.PostForm(b.Browser.base+rotaPath+"/"+c.way, form))
		if c.cause == "" {
			page.Link("/sheet/")
			continue
		}
		want := fault.Explain(fault.SayWrong(c.field, c.cause)).Text
		if strings.Contains(page.Text, "/sheet/") || !strings.Contains(strings.ToLower(page.Text), strings.ToLower(want)) {
			t.Errorf("%s = %q is not refused with %q", c.field, c.value, want)
		}
	}
	for _, path := range []string{"/rota/other", rotaPath + "?rota=other", rotaPath + "/other"} {
		b.Browser.Get(path).isNotFound()
	}
	b.Browser.Post(rotaPath + "/other").isNotFound()
}

func (s *shown) isNotFound() {
	s.Helper()
	if s.Status != http.StatusNotFound {
		s.Errorf("%s has the status %d, want 404", s.Path, s.Status)
	}
}
