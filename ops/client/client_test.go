package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/client"
	"example.org/hotline/testnet/network"
	_ "example.org/hotline/testnet/quick"
)

// TestMain runs the examples and tests as the operator of a real node, which is a process of this
// executable. The suite is 1, since nothing but the reader's role needs a later one.
func TestMain(m *testing.M) {
	var err error
	if len(os.Args) == 3 && os.Args[1] == "node" {
		err = network.RunNode(os.Args[2])
	} else {
		err = runWithNode(m)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func runWithNode(m *testing.M) error {
	dir, err := os.MkdirTemp("", "client")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	terms, _ := hotline.Profile("standard")
	w, err := network.New(network.Options{Dir: dir, Parties: 2, Nodes: 1, Terms: terms})
	if err != nil {
		return err
	}
	defer w.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	home := w.Party("XA").Officer("O1").Home
	if err := errors.Join(w.Start(ctx), w.Ready(ctx), os.Setenv("HOTLINE_HOME", home)); err != nil {
		return err
	}
	if code := m.Run(); code != 0 {
		return fmt.Errorf("exit code %d", code)
	}
	return nil
}

// Promise: bad input gets an Error with a code, also from Follow, which must not wait it out.
func TestBadInputIsRefusedWithACode(t *testing.T) {
	c, err := client.Open(t.Context(), os.Getenv("HOTLINE_HOME"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	want := func(code string, err error) {
		t.Helper()
		if f, ok := errors.AsType[*client.Error](err); !ok || f.Code != code {
			t.Errorf("%v, want the code %s", err, code)
		}
	}
	for _, d := range []client.Detection{{Text: "no key"}, {Key: "no text"}, {Key: "two\nlines", Text: "x"},
		{Key: strings.Repeat("x", 201), Text: "x"}, {Key: "k", Text: "x", TLP: hotline.TLPClear},
		{Key: "k", Text: "x", Status: 9}, {Key: "k", Observations: []string{"no address"}}} {
		_, _, err := c.Detect(t.Context(), d)
		want("usage", err)
	}
	for cursor, code := range map[string]string{"17": "malformed", "XA.1.999999.00000000": "inconsistent"} {
		for _, err := range c.Follow(t.Context(), cursor) {
			want(code, err)
		}
	}
	_, err = c.Read(t.Context(), "0123456789abcdef")
	want("not-found", err)
	_, err = client.Open(t.Context(), t.TempDir())
	want("file", err)
}
