package flood_test

import (
	"crypto/sha256"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/home"
)

// Promise: a saved list marks what its receiver spares, in a column at the end, or is not saved. The
// sender's file stays at hand.
func TestSavedListMarksSparedSources(t *testing.T) {
	withFloods(t, func(b *flooded) {
		b.send(b.prepare(b.drafter, b.newTarget(), logOfNow()))
		b.releaseOnce()
		time.Sleep(time.Minute)
		homeDir := b.states["XA"].Settings.Home
		ownList, settings := filepath.Join(homeDir, "spared.txt"), filepath.Join(homeDir, home.SettingsFile)
		text, err := os.ReadFile(settings)
		b.must(err)
		b.must(os.WriteFile(settings, append([]byte("spared = 'spared.txt'\n"), text...), 0o600))
		s := *b.states["XA"]
		s.Settings, _, err = officer.Load(homeDir)
		b.must(err)
		reply, err := s.Client.Do(b.Context(), &desk.Request{Inbox: &desk.InboxRequest{Limit: 100}})
		b.must(err)
		n := slices.IndexFunc(reply.Inbox.Items, func(it desk.InboxItem) bool { return it.Kind == hotline.KindEvidence })
		id, dir := reply.Inbox.Items[n].ID.String(), b.TempDir()

		_, err = s.Courier().SaveFile(b.Context(), id, dir)
		if left, _ := os.ReadDir(dir); err == nil || len(left) > 0 {
			b.Errorf("without our own list, the save ends with %v, and leaves %v", err, left)
		}

		b.must(os.WriteFile(ownList, []byte("100.20.0.7\n"), 0o600))
		read := func(saved *courier.SavedFile, err error) (*courier.SavedFile, string) {
			b.must(err)
			text, err := os.ReadFile(saved.Path)
			b.must(err)
			return saved, string(text)
		}
		saved, exact := read(s.Courier().SaveExactFile(b.Context(), id, b.TempDir()))
		if sha256.Sum256([]byte(exact)) != saved.Hash || saved.Marked {
			b.Errorf("the exact file is not the signed one: %s", exact)
		}
		want := reading.ListHeader + ",spared\n"
		for _, row := range strings.Fields(exact)[1:] {
			if want += row + ","; strings.Contains(row, ",100.20.0.7,") {
				want += "own-list"
			}
			want += "\n"
		}
		if saved, marked := read(s.Courier().SaveFile(b.Context(), id, dir)); marked != want || !saved.Marked {
			b.Errorf("the saved list is\n%s\nwant\n%s", marked, want)
		}

		// Our own desks leave these out of a list, but another program need not.
		_, st, err := s.Connection().Find(b.Context(), id)
		b.must(err)
		node := netip.MustParseAddrPort(s.Documents.Directory("XC").Nodes[0].Addr).Addr()
		for source, why := range map[string]string{"8.8.8.8": "dns", node.String(): "node"} {
			list := reading.FormatList([]hotline.TrafficRow{{First: st.Header.Issued, Source: source, Count: 1}})
			marked, err := cases.MarkSpared(b.Context(), &cases.Reader{Log: s.Log()}, st, list)
			if err != nil || !strings.HasSuffix(string(marked), ","+why+"\n") {
				b.Errorf("%s, %v", marked, err)
			}
		}

		// A script finds lists by their name alone, and must block nothing of an exercise.
		drill := *st
		drill.Header.Status = hotline.Exercise
		marked, err := cases.MarkSpared(b.Context(), &cases.Reader{Log: s.Log()}, &drill, []byte(exact))
		if err != nil || strings.Count(string(marked), ",exercise\n") != strings.Count(exact, "\n")-1 {
			b.Errorf("the list of an exercise is saved as %s, %v", marked, err)
		}
	})
}
