// Package options caches the options of questions that this process has read, so that a position
// can be shown in words. An id identifies exact content, so all sessions share the cache.
package options

import (
	"sync"

	"example.org/hotline/hotline"
)

var (
	mu sync.Mutex
	by map[hotline.ID][]string // the options of each question, by its id
)

// maxOptionTexts limits the cached questions. A full cache is cleared.
const maxOptionTexts = 256

// RememberFromQuestion adds the options of a statement that is a question.
func RememberFromQuestion(st *hotline.Statement, body hotline.Body) {
	asks, ok := body.(*hotline.Question)
	if !ok {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	if by == nil || len(by) >= maxOptionTexts {
		by = map[hotline.ID][]string{}
	}
	by[st.ID] = asks.Options
}

// CachedChoices returns the options of a question, or nil.
func CachedChoices(question *hotline.ID) []string {
	if question == nil {
		return nil
	}
	mu.Lock()
	defer mu.Unlock()
	return by[*question]
}
