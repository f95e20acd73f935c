package console

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"
)

// maxTyped limits the texts that typedTexts keeps; a new one evicts the oldest.
const maxTyped = 32

// typedText is what the officer has typed into one box and not sent. files/unsent.js names the box.
type typedText struct {
	Box  string `json:"box"`
	Text string `json:"text"`
}

// typedTexts lets a text outlive a reload of its page. The browser's own storage would put it on a
// disk where neither a suspension nor the end of the console removes it.
type typedTexts struct {
	mu   sync.Mutex
	list []typedText // the oldest first
}

// handleStore keeps a posted text, or drops it if it is empty.
func (t *typedTexts) handleStore(w http.ResponseWriter, r *http.Request) {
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
func (t *typedTexts) put(text typedText) {
	t.list = slices.DeleteFunc(t.list, func(x typedText) bool { return x.Box == text.Box })
	if text.Text != "" {
		t.list = append(t.list[max(0, len(t.list)+1-maxTyped):], text)
	}
}

// handleList answers with all texts.
func (t *typedTexts) handleList(w http.ResponseWriter, _ *http.Request) {
	t.mu.Lock()
	list := append([]typedText{}, t.list...)
	t.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(list) // only a closed window makes it fail
}

func (t *typedTexts) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.list = nil
}
