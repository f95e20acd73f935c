package testnet_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/setup"
	"example.org/hotline/testnet"
	"example.org/hotline/testnet/long"
)

// novices accept every default answer.
type novices struct{ t *testing.T }

func (novices) Answer(q setup.Question) (string, error) { return q.Usual, nil }
func (novices) Agree(string) (bool, error)              { return true, nil }
func (novices) Secret(string, bool) ([]byte, error)     { return []byte("secret"), nil }
func (n novices) Tell(format string, args ...any)       { n.t.Logf(format, args...) }

// Promise: the people of a new party practise with a partner that follows their steps and
// acknowledges their first TEST.
func TestPartnerFollowsAndAcknowledges(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds and runs a whole daemon")
	dir := t.TempDir()
	program := filepath.Join(dir, "hotlined")
	if out, err := exec.Command("go", "build", "-o", program, "../cmd/hotlined").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	home := filepath.Join(dir, "session", "XA")
	again := func(given setup.Answers) *setup.Result {
		c := setup.Ceremony{Dir: home, Given: given, People: novices{t}, Now: time.Now, Cost: keys.TestnetCost(), Program: program}
		r, err := c.Run(ctx)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	defer endDaemons(t, dir)
	again(setup.Answers{Party: "XA", Nodes: []string{freeUDP(t)}})
	playing, end := context.WithCancel(ctx)
	played := make(chan error, 1)
	partner := testnet.Partner{Dir: t.TempDir(), Public: filepath.Join(home, setup.PublicDir), Tell: t.Logf}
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
		if !sleep.For(ctx, time.Second/10) {
			t.Fatal("the partner begins no convention")
		}
	}
	from := setup.Answers{From: []string{public}}
	for len(again(from).Tested) == 0 {
		if !sleep.For(ctx, time.Second) {
			t.Fatal("the line to the partner never worked")
		}
	}
	s, err := officer.Open(ctx,
		officer.Options{Home: filepath.Join(home, "XA-O1"), Now: time.Now,
			Ask: func(string) ([]byte, error) { return []byte("secret"), nil }})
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
		if !sleep.For(ctx, time.Second) {
			t.Fatal("the partner acknowledges nothing")
		}
	}
}
