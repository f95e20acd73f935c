package desk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// laggingHost answers as a node that was last current at asOf, or as a current one while that is 0.
// Its replies name it in Text, its list of drafts is empty, and its watch passes on events.
type laggingHost struct {
	fakeHost
	asOf   atomic.Int64
	events chan EventType
}

// startLagging starts a node.
func startLagging(t *testing.T, p *hotlinetest.Party, name string, asOf hotline.Time) (*node, *laggingHost) {
	h := &laggingHost{events: make(chan EventType)}
	h.asOf.Store(int64(asOf))
	h.handle = func(ctx context.Context, _ Officer, req *Request, send func(*Reply) error) error {
		r, asOf := &Reply{Text: name}, hotline.Time(h.asOf.Load())
		if asOf != 0 {
			r.Stale = NewStale(name, asOf, 1000)
		}
		switch {
		case req.Drafts != nil && r.Stale == nil:
			return nil
		case req.Drafts != nil:
			r.Text = ""
		case req.Watch != nil:
			for r.Event = (&Event{Type: EventBegin}); send(r) == nil; {
				select {
				case r.Event.Type = <-h.events:
				case <-ctx.Done():
					return nil
				}
			}
			return nil
		}
		return send(r)
	}
	return startNode(t, p, name, h), h
}

// dialFirst returns a client of the nodes that is connected to the first.
func dialFirst(t *testing.T, p *hotlinetest.Party, nodes ...*node) *Client {
	c := dial(t, p.Officer("A1"), nodes[0])
	var list []Node
	for _, n := range nodes {
		list = append(list, n.Node)
	}
	c.Use(list)
	return c
}

// Promise: every read leaves a stale node for a current one. If there is none, it gets the newest
// state, marked with its age; so does an empty list.
func TestReadsLeaveAStaleNode(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	for third, want := range map[hotline.Time]*Stale{0: nil, 300: {"XA-3", 300, 700}} {
		a, _ := startLagging(t, p, "XA-1", 200)
		b, _ := startLagging(t, p, "XA-2", 100)
		c, _ := startLagging(t, p, "XA-3", third)
		for name, req := range requests() {
			if req.Changes() || req.Watch != nil {
				continue
			}
			client, ctx := dialFirst(t, p, a, b, c), TrackStale(t.Context())
			check := func(r *Reply) error {
				if r.Text != "XA-3" {
					t.Errorf("%s: the caller got the reply of %q", name, r.Text)
				}
				return nil
			}
			var err error
			if req.accessMode() == streams {
				err = client.Stream(ctx, req, check)
			} else if r, failed := client.Do(ctx, req); failed == nil {
				err = check(r)
			} else {
				err = failed
			}
			got := StaleAnswer(ctx)
			if err != nil || client.Node() != "XA-3" || (got == nil) != (want == nil) || got != nil && *got != *want {
				t.Errorf("%s: at %s with the mark %v instead of %v: %v", name, client.Node(), got, want, err)
			}
			client.Close()
		}
	}
}

// Promise: the pause after a search in vain never keeps a desk at a node whose state is older than
// one that the search has seen. A refusal starts a search too, and has no age to compare.
func TestRefusalKeepsNoDeskAtTheOldestNode(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	oldest := new(fakeHost)
	oldest.handle = func(_ context.Context, _ Officer, req *Request, send func(*Reply) error) error {
		if req.Status == nil {
			return hotline.Refuse(hotline.CodeBusy, "this node is still reading its log")
		}
		return send(&Reply{Text: "XA-1", Stale: NewStale("XA-1", 0, 1000)})
	}
	newer, _ := startLagging(t, p, "XA-2", 300)
	client, ctx := dialFirst(t, p, startNode(t, p, "XA-1", oldest), newer), TrackStale(t.Context())

	if _, err := client.Do(ctx, &Request{Build: &BuildRequest{}}); hotline.CodeOf(err) != hotline.CodeBusy {
		t.Fatalf("the refusal is %v", err)
	}
	_, err := client.Do(ctx, &Request{Status: &StatusRequest{}})
	if got := StaleAnswer(ctx); err != nil || got == nil || got.Node != "XA-2" {
		t.Errorf("the answer has the mark %v: %v", got, err)
	}
}

// Promise: a program that does not track stale answers gets no stale backup or export, and nobody
// gets a stale watch.
func TestStaleCopiesAndWatchesAreRefused(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	n, _ := startLagging(t, p, "XA-1", 200)
	c := dialFirst(t, p, n)
	for name, ctx := range map[string]context.Context{"backup": t.Context(), "export": t.Context(),
		"watch": TrackStale(t.Context())} {
		err := c.Stream(ctx, requests()[name], func(*Reply) error { return errors.New("a reply") })
		if hotline.CodeOf(err) != hotline.CodeNotLeader {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Promise: a watch ends when its node is cut off, and the next one begins at a current node.
func TestWatchEndsWhenItsNodeIsCutOff(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	a, host := startLagging(t, p, "XA-1", 0)
	b, _ := startLagging(t, p, "XA-2", 0)
	c := dialFirst(t, p, a, b)
	err := c.Stream(t.Context(), requests()["watch"], func(r *Reply) error {
		if r.Event.Type == EventBegin {
			host.asOf.Store(200)
			host.events <- EventWake
		}
		return nil
	})
	if hotline.CodeOf(err) != hotline.CodeNotLeader {
		t.Fatal(err)
	}
	err = c.Stream(t.Context(), requests()["watch"], func(r *Reply) error { return errors.New(r.Text) })
	if err.Error() != "XA-2" {
		t.Errorf("the next watch: %v", err)
	}
}

// Promise: a read at a current node is one request, and no other node is asked.
func TestCurrentNodeIsAskedOnce(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	a, first := startLagging(t, p, "XA-1", 0)
	b, second := startLagging(t, p, "XA-2", 0)
	_, err := dialFirst(t, p, a, b).Do(t.Context(), requests()["inbox"])
	if err != nil || !slices.Equal(first.calls(), []string{"inbox"}) || len(second.calls()) > 0 {
		t.Errorf("%v, %v: %v", first.calls(), second.calls(), err)
	}
}

// Promise: after CodeBehind a desk asks each other node once, also to sign. It keeps that code
// unless another node answers, decides, or may have taken the request.
func TestNodeThatIsBehindIsLeft(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	const behind = hotline.CodeBehind
	for _, test := range []struct {
		request string
		answers [3]hotline.Code
		want    hotline.Code
	}{
		{"submit", [3]hotline.Code{behind, behind, ""}, ""},
		{"withdraw", [3]hotline.Code{behind, hotline.CodeNotLeader, ""}, ""},
		{"backup", [3]hotline.Code{behind, behind, ""}, ""},
		{"submit", [3]hotline.Code{behind, behind, behind}, behind},
		{"backup", [3]hotline.Code{behind, behind, behind}, behind},
		{"submit", [3]hotline.Code{behind, hotline.CodeBusy, ""}, ""},
		{"submit", [3]hotline.Code{behind, behind, hotline.CodeNotLeader}, behind},
		{"submit", [3]hotline.Code{behind, behind, hotline.CodeNotOwed}, hotline.CodeNotOwed},
		{"submit", [3]hotline.Code{behind, hotline.CodeUnknown, behind}, hotline.CodeUnknown},
	} {
		var nodes []*node
		var hosts []*fakeHost
		for i, code := range test.answers {
			h := &fakeHost{handle: func(_ context.Context, _ Officer, _ *Request, send func(*Reply) error) error {
				return send(&Reply{Code: code})
			}}
			nodes, hosts = append(nodes, startNode(t, p, fmt.Sprint("XA-", i+1), h)), append(hosts, h)
		}
		c, req := dialFirst(t, p, nodes...), requests()[test.request]
		var err error
		if req.accessMode() == streams {
			err = c.Stream(t.Context(), req, func(*Reply) error { return nil })
		} else {
			_, err = c.Do(t.Context(), req)
		}
		if (err == nil) != (test.want == "") || err != nil && hotline.CodeOf(err) != test.want {
			t.Errorf("%v: %v", test, err)
		}
		for i, h := range hosts {
			if len(h.calls()) != 1 {
				t.Errorf("%v: node %d was asked %v", test, i+1, h.calls())
			}
		}
	}
}
