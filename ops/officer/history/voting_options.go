package history

import (
	"sync"

	"example.org/hotline/hotline"
)

// The options of the questions that this process has read are cached, so that a position can be
// shown in words. An id identifies exact content, so all sessions share the cache.

var (
	mu sync.Mutex
	by map[hotline.ID][]string // the options of each question, by its id
)

// maxCachedQuestions is the most questions whose voting options are cached. A full cache is
// cleared.
const maxCachedQuestions = 256

// CacheVotingOptions stores a question's voting options in a process-wide cache. It ignores other
// statements.
func CacheVotingOptions(st *hotline.Statement, body hotline.Body) {
	asks, ok := body.(*hotline.Question)
	if !ok {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	if by == nil || len(by) >= maxCachedQuestions {
		by = map[hotline.ID][]string{}
	}
	by[st.ID] = asks.Options
}

// CachedVotingOptions returns the voting options that CacheVotingOptions stored for a question, or
// nil.
func CachedVotingOptions(questionID *hotline.ID) []string {
	if questionID == nil {
		return nil
	}
	mu.Lock()
	defer mu.Unlock()
	return by[*questionID]
}
