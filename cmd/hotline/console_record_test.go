package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/testnet/quick"
)

// Promise: a question about repeated lapses carries the record of duties from the browser too. The
// audit runs once for the review, not for each preview, and under the newest directory.
func TestConsoleAttachesTheRecordOfLapses(t *testing.T) {
	quick.Omit(t, "two groups, a console and an audit")
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	authority := startParties(t, 2).Party("XA").Officer("A1")
	party := filepath.Dir(authority.Home)
	asAuthority := []string{"--home", authority.Home, "--passphrase", "file:" + filepath.Join(party, "../passphrase")}

	printed, out := io.Pipe()
	a := cli.NewApp(strings.NewReader(""), out, io.Discard)
	root, audit := newRootCmdOf(a), a.AuditDuties
	var audits, directory atomic.Uint64
	a.AuditDuties = func(ctx context.Context, s *cli.Session, of hotline.Party, from, until hotline.Time) (*hotline.Record, error) {
		audits.Add(1)
		directory.Store(s.Directory().Number)
		return audit(ctx, s, of, from, until)
	}
	root.SetArgs(append([]string{"console", "--by-address", "--no-browser", "--json"}, asAuthority...))
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	ended := make(chan error, 1)
	go func() {
		err := root.ExecuteContext(ctx)
		out.CloseWithError(err)
		ended <- err
	}()
	defer func() {
		cancel()
		must(t, <-ended)
	}()
	var login struct{ Address, User, Password string }
	must(t, json.NewDecoder(printed).Decode(&login))

	for _, args := range [][]string{
		{"officer", "renew", "XA-L1", "--dir", party, "--yes"},
		{"documents", "import", filepath.Join(party, "public", "directory-XA-2.cbor")},
		{"documents"}, // stores it in the home, if the console has not yet
	} {
		if exit, _, said := runUnattended(t, append(args, asAuthority...)...); exit != exitOK {
			t.Fatalf("%v: %s", args, said)
		}
	}
	form := url.Values{"to": {"XB"}, "text": {"Did XB keep its terms?"}, "matter": {"repeated-lapses"}, "concerned": {"XB"},
		"option": {"Yes\nNo"}, "share": {"2/3"}, "closes": {time.Now().UTC().AddDate(0, 0, 7).Format(time.DateOnly) + " 12:00"}}
	post := func(do string) string {
		form.Set("do", do)
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, login.Address+"write/hotline/question", strings.NewReader(form.Encode()))
		must(t, err)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.SetBasicAuth(login.User, login.Password)
		answer, err := http.DefaultClient.Do(r)
		must(t, err)
		defer answer.Body.Close()
		page, err := io.ReadAll(answer.Body)
		must(t, err)
		if answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s", answer.Status, page)
		}
		return string(page)
	}
	if post("keep"); audits.Load() != 0 {
		t.Errorf("a preview has audited the log %d times", audits.Load())
	}
	review := post("review")
	if audits.Load() != 1 || directory.Load() != 2 {
		t.Errorf("%d audits, the last under directory %d", audits.Load(), directory.Load())
	}
	if !strings.Contains(strings.ToLower(review), a.ReaderCodebook().Text("label.record")) {
		t.Errorf("the review has no record:\n%s", review)
	}
}
