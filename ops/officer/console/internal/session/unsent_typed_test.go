package session

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Promise: a box keeps its last text until it is emptied. One that is too large replaces nothing.
func TestBoxKeepsItsLastText(t *testing.T) {
	var texts TypedTexts
	store := http.MaxBytesHandler(http.HandlerFunc(texts.HandleStore), 20)
	for _, c := range []struct {
		text   string
		status int
		want   string
	}{
		{"one", http.StatusNoContent, `[{"box":"a","text":"one"}]`},
		{"two", http.StatusNoContent, `[{"box":"a","text":"two"}]`},
		{strings.Repeat("x", 20), http.StatusRequestEntityTooLarge, `[{"box":"a","text":"two"}]`},
		{"", http.StatusNoContent, `[]`},
	} {
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader("box=a&text="+c.text))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		stored, list := httptest.NewRecorder(), httptest.NewRecorder()
		store.ServeHTTP(stored, r)
		texts.HandleList(list, nil)
		if stored.Code != c.status || list.Body.String() != c.want+"\n" || list.Header().Get("Content-Type") != "application/json" {
			t.Errorf("after %q: status %d, and %s with %v", c.text, stored.Code, list.Body, list.Header())
		}
	}
}
