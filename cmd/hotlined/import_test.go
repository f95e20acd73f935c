package main

import (
	"context"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: an import outlasts a change of leader, and does not repeat a refusal.
func TestImportIsRepeatedUntilDecided(t *testing.T) {
	codes := []hotline.Code{hotline.CodeUnknown, hotline.CodeNotLeader, hotline.CodeMalformed}
	tries := 0
	err := retryUntilAcceptedOrRefused(t.Context(), func(context.Context) error {
		tries++
		return hotline.Refuse(codes[tries-1], "words")
	})
	if hotline.CodeOf(err) != hotline.CodeMalformed {
		t.Errorf("after %d tries: %v", tries, err)
	}
}
