package testnet

import (
	"bytes"
	"testing"
	"time"

	"example.org/hotline/testnet/story"
)

// Promise: the hits of the demonstration are new whenever it runs.
func TestSampleEndsAMinuteAgo(t *testing.T) {
	feed := story.SampleFeedWithRecentTimes(time.Date(2031, 5, 6, 12, 0, 0, 0, time.UTC))
	if bytes.Contains(feed, []byte("2026-")) || !bytes.Contains(feed, []byte("2031-05-06T11:59:00.000000+0000")) {
		t.Errorf("wrong times in %s", feed)
	}
}
