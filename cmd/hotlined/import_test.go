package main

import (
	"context"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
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

// Promise: an old directory is an error by itself, but not beside a later one that the group has.
func TestOldDirectoryIsExcusedOnlyBesideAKnownOne(t *testing.T) {
	directory := func(path string, number uint64) ceremony.Gathered {
		return ceremony.Gathered{Path: path, Statement: &hotline.Statement{
			Header: hotline.Header{Kind: hotline.KindDirectory, From: "XA", Directory: number}}}
	}
	for later, want := range map[string]string{outcomeKnown: "superseded", outcomePublished: outcomeRefused} {
		results := []importResult{{File: "2", Outcome: outcomeRefused, Code: hotline.CodeOldNumber}, {File: "3", Outcome: later}}
		excuseSuperseded([]ceremony.Gathered{directory("2", 2), directory("3", 3)}, results)
		if results[0].Outcome != want {
			t.Errorf("beside one that is %s: %s", later, results[0].Outcome)
		}
	}
}
