package testnet

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: no story or test waits in vain for a statement that arrived while its watch had lost the
// connection.
func TestWatchCatchesUpWithTheLog(t *testing.T) {
	t.Parallel()
	long.Test(t, "starts two processes")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx := t.Context()
	w, err := network.New(network.Options{Dir: t.TempDir(), Parties: 2, Nodes: 1, Terms: network.DemoTerms()})
	must(err)
	t.Cleanup(func() { must(w.Close()) })
	must(w.StartAndAwaitReady(ctx))
	watcher := w.Party("XB").Officer("U1")
	watch, err := watcher.Watch(ctx)
	must(err)
	defer watch.Close()

	network.Disconnect(watcher)
	st, _,
		err := w.Party("XA").Officer("L1").Say(ctx, network.Letter{Kind: hotline.KindText, Precedence: hotline.Routine,
		To: []hotline.Party{"XB"}, Body: &hotline.Note{Language: "en", Text: "Are you there?"}})
	must(err)
	_, err = watch.Wait(ctx, "XB has the text", network.EventMatcher(desk.EventReceived, st.ID))
	must(err)
}
