package session

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
)

// maxTyped limits the texts that TypedTexts keeps; a new one evicts the oldest.
const maxTyped = 32

// typedText is what the officer has typed into one box and not sent. files/unsent.js names the box.
type typedText struct {
	Box  string `json:"box"`
	Text string `json:"text"`
}

// TypedTexts lets a text outlive a reload of its page. The browser's own storage would put it on a
// disk where neither a suspension nor the end of the console removes it.
type TypedTexts struct {
	mu   sync.Mutex
	list []typedText // the oldest first
}

// HandleStore keeps a posted text, or drops it if it is empty.
func (t *TypedTexts) HandleStore(w http.ResponseWriter, r *http.Request) {
	if err := r.ParseForm(); err != nil {
		w.WriteHeader(http.StatusRequestEntityTooLarge)
		return
	}
	posted := typedText{r.PostForm.Get("box"), r.PostForm.Get("text")}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.put(posted)
	w.WriteHeader(http.StatusNoContent)
}

// put makes a text the newest. The caller holds t.mu.
func (t *TypedTexts) put(text typedText) {
	t.list = slices.DeleteFunc(t.list, func(x typedText) bool { return x.Box == text.Box })
	if text.Text != "" {
		t.list = append(t.list[max(0, len(t.list)+1-maxTyped):], text)
	}
}

// HandleList answers with all texts.
func (t *TypedTexts) HandleList(w http.ResponseWriter, _ *http.Request) {
	t.mu.Lock()
	list := append([]typedText{}, t.list...)
	t.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(list) // only a closed window makes it fail
}

// Clear drops all texts.
func (t *TypedTexts) Clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.list = nil
}

// Keep stores words that select or fill a page, and returns a random name for them.
func (t *TypedTexts) Keep(text string) (name string) {
	if text == "" {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	name = rand.Text()
	if n := slices.IndexFunc(t.list, func(x typedText) bool { return x.Text == text }); n >= 0 {
		name = t.list[n].Box
	}
	t.put(typedText{name, text})
	return name
}

// Find returns the words that are kept under a name, or "".
func (t *TypedTexts) Find(name string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if n := slices.IndexFunc(t.list, func(x typedText) bool { return x.Box == name }); n >= 0 {
		return t.list[n].Text
	}
	return ""
}
