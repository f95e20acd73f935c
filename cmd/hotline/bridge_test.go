package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/bridge"
	"example.org/hotline/hotline/desk"
)

// Promise: the bridge follows the log while nobody reads its standard error.
func TestBridgeDoesNotWaitForItsLog(t *testing.T) {
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Events != nil {
			stop()
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	const target = "[[target]]\nname = 'misp'\nkind = 'misp'\ndir = 'feed'\ntlp = 'AMBER'\n"
	if err := os.WriteFile(filepath.Join(s.Home, bridge.ConfigFile), []byte(target), 0o600); err != nil {
		t.Fatal(err)
	}
	unread, log := io.Pipe()
	s.Err = log
	context.AfterFunc(ctx, func() { unread.Close() })
	if err := runAt(ctx, s, "bridge"); ctx.Err() != context.Canceled {
		t.Errorf("the bridge never asked for events: %v", err)
	}
}
