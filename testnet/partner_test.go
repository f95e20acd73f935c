package testnet_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/setup"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

// novices sit at a terminal, and accept the default of every question that they have no answer to.
type novices struct {
	t       *testing.T
	answers map[string]string // by the question's flag
	prompts []string
	written string // the passphrase that setup has made up for XA-O1
}

func (n *novices) AtTerminal() bool { return true }

func (n *novices) Tell(format string, args ...any) {
	n.t.Logf(format, args...)
	if _, rest, found := strings.Cut(fmt.Sprintf(format, args...), " XA-O1  "); found && n.written == "" {
		n.written = strings.Fields(rest)[0]
	}
}

func (n *novices) Answer(q setup.Question) (string, error) {
	n.prompts = append(n.prompts, q.Text)
	return cmp.Or(n.answers[q.Flag], q.Usual), nil
}

func (n *novices) Agree(text string) (bool, error) {
	n.prompts = append(n.prompts, text)
	return true, nil
}

func (n *novices) Secret(label string, fresh bool) ([]byte, error) {
	if n.prompts = append(n.prompts, label); fresh {
		n.prompts = append(n.prompts, "the same again")
	}
	if strings.HasSuffix(label, "XA-O1") {
		return []byte(n.written), nil
	}
	return []byte("secret"), nil
}

// ntfyServer confirms every page, as ntfy does.
func ntfyServer(t *testing.T) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"topic":%q}`, path.Base(r.URL.Path))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// Promise: the people of a new party practise with a partner that follows their steps and
// acknowledges their first TEST. With one node, two officers and ntfy they answer at most 16
// prompts, without any option but --from.
func TestPartnerFollowsAndAcknowledges(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds and runs a whole daemon")
	dir := t.TempDir()
	program := filepath.Join(dir, "hotlined")
	if err := network.BuildPrograms(t.Context(), dir, "hotlined"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	home := filepath.Join(dir, "session", "XA")
	people := &novices{t: t, answers: map[string]string{"party": "XA", "node": freeUDP(t), "network": "198.51.100.0/24",
		"wake": "ntfy", "wake-set ntfy.url": ntfyServer(t), "telephone": "+999 555 0101"}}
	again := func(given setup.Answers) *setup.Result {
		c := setup.Ceremony{Dir: home, Given: given, People: people, Now: time.Now, Cost: keys.TestnetCost(), Program: program}
		r, err := c.Run(ctx)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	defer endDaemons(t, dir)
	again(setup.Answers{})
	playing, end := context.WithCancel(ctx)
	played := make(chan error, 1)
	partner := story.Partner{Dir: t.TempDir(), Public: filepath.Join(home, setup.PublicDir), Tell: t.Logf}
	go func() { played <- partner.Run(playing) }() // awaited below
	defer func() {
		end()
		if err := <-played; err != nil {
			t.Error(err)
		}
	}()
	public := filepath.Join(partner.Dir, "XZ", setup.PublicDir)
	for {
		if _, err := os.Stat(filepath.Join(public, setup.DraftFile)); err == nil {
			break
		}
		if !timing.Sleep(ctx, time.Second/10) {
			t.Fatal("the partner begins no convention")
		}
	}
	from := setup.Answers{From: []string{public}}
	// A run that finds the partner's node not yet up has asked for a passphrase in vain.
	inVain := 0
	for r := again(from); len(r.Tested) == 0; r = again(from) {
		if len(r.Started) > 0 {
			inVain++
		}
		if !timing.Sleep(ctx, time.Second) {
			t.Fatal("the line to the partner never worked")
		}
	}
	if _, err := os.Stat(filepath.Join(home, "lists-sent")); err != nil || len(people.prompts)-inVain > 16 {
		t.Errorf("%d prompts, %v:\n%s", len(people.prompts), err, strings.Join(people.prompts, "\n"))
	}
	s, err := officer.Open(ctx,
		officer.Options{Home: filepath.Join(home, "XA-O1"), Now: time.Now,
			Ask: func(string) ([]byte, error) { return []byte(people.written), nil }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for {
		v, err := s.Connection().Inbox(ctx, 10, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, it := range v.Items {
			if len(it.Addressees) == 1 && it.Addressees[0].Stage == desk.StageAcknowledged {
				return
			}
		}
		if !timing.Sleep(ctx, time.Second) {
			t.Fatal("the partner acknowledges nothing")
		}
	}
}
