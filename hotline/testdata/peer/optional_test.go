package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
)

func TestAnchors(t *testing.T) {
	judged := map[bool]int{}
	judge(t, "entries", func(_ *vectorFile, v vector) error {
		var e entry
		var s sent
		decodes := decode(v.Bytes, &e) == nil && e.Type == entrySent && decode(e.Content, &s) == nil
		if !strings.Contains(v.Name, "anchor:") && (v.Code != "" || s.Anchor == nil) {
			return skipped
		}
		good := decodes && goodAnchor(s.Anchor)
		if judged[good]++; !good {
			return malformed
		}
		return nil
	})
	if len(judged) != 2 {
		t.Errorf("want good and bad anchors, got %v", judged)
	}
}

func TestNewestListsCount(t *testing.T) {
	n := &node{accepted: map[hash]*incoming{}}
	arrive := func(kind, status uint64, issued int64, body map[int]any) {
		s := &statement{header: header{Kind: kind, Status: status, From: "XA", Issued: issued}}
		n.accepted[hash(random(32))] = &incoming{
			parcel: &parcel{statement: s, tender: &proof{}}, content: encode(body),
		}
	}
	number := func(status uint64, issued int64, digits string) {
		arrive(kindContacts, status, issued, map[int]any{1: []any{map[int]any{1: "a", 2: digits}}})
	}
	part := func(issued int64, whole string, i, of int, lines string) {
		body := map[int]any{1: digest([]byte(whole)), 2: i, 3: of, 4: lines}
		arrive(kindNetworks, statusActual, issued, body)
	}
	expect := func(want string) {
		t.Helper()
		if got := n.numbersOf("XA") + n.networksOf("XA"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	const a, b = "192.0.2.0/24\n", "2001:db8::/32\n"
	expect("")
	number(statusActual, 2, "2")
	number(statusActual, 1, "1")
	number(statusTest, 3, "3")
	part(1, a, 1, 1, a)
	part(3, a+b, 2, 2, b)
	expect("2\n" + a)
	part(2, a+b, 1, 2, a)
	part(4, a, 1, 1, b) // with the hash of another list
	expect("2\n" + a + b)
}

func TestFetching(t *testing.T) {
	content, key := random(3*maxPiece), must(age.GenerateHybridIdentity())
	var buffer bytes.Buffer
	w := must(age.Encrypt(&buffer, key.Recipient()))
	must(w.Write(content))
	succeeds(t, w.Close())
	box := buffer.Bytes()
	holder := func(held []byte, from uint64) source {
		return func(q question) (answer, error) {
			if q.File.Offset < from || q.File.Offset >= uint64(len(held)) {
				return answer{}, refusal("not-found")
			}
			rest := held[q.File.Offset:]
			return answer{Piece: rest[:min(len(rest), maxPiece)]}, nil
		}
	}
	whole, wrong := holder(box, 0), holder(random(len(box)), 0)
	for name, c := range map[string]struct {
		named   []byte
		sources []source
		arrives bool
	}{
		"whole":              {content, []source{whole}, true},
		"from two nodes":     {content, []source{holder(box[:99], 0), holder(box, 99)}, true},
		"after wrong bytes":  {content, []source{wrong, whole}, true},
		"only wrong bytes":   {content, []source{wrong}, false},
		"nobody has it":      {content, []source{holder(nil, 0)}, false},
		"another file named": {random(len(content)), []source{whole}, false},
	} {
		t.Chdir(t.TempDir())
		succeeds(t, os.Mkdir(stateFolder, 0o700))
		a := attachment{
			plain:  measure{digest(c.named), int64(len(c.named))},
			sealed: measure{digest(box), int64(len(box))}, key: key,
		}
		// Less than the pause between rounds, so each source is asked once.
		err := a.fetch("file", time.Now().Add(time.Second), func() []source { return c.sources })
		got, missing := os.ReadFile("file")
		if (err == nil) != c.arrives || (missing == nil) != c.arrives ||
			c.arrives && !bytes.Equal(got, content) {
			t.Errorf("%s: %v, %v", name, err, missing)
		}
	}
}

func TestRestoring(t *testing.T) {
	x := readExchange()
	n := x.node(t, "XA", 5)
	succeeds(t, backup())
	must(n.sendContacts("XB"))
	newer := must(parseCheckpoint(n.signCheckpoint()))
	proven := hello{Head: &newer.head, Checkpoint: []byte(n.signCheckpoint())}
	for _, c := range []struct {
		hello
		halted bool
	}{{hello{Unsure: true}, true}, {proven, true}, {hello{}, false}} {
		succeeds(t, restore())
		n := must(openNode(n.me))
		defer n.log.file.Close()
		n.awaitHellos()
		c.Party, c.Node, c.Convention = "XB", "XB-1", n.conventionID
		succeeds(t, n.takeHello(remote{party: "XB", name: "XB-1"}, &c.hello))
		if _, err := n.sendNetworks("XB"); (err != nil) != c.halted || wasRestored() != c.halted {
			t.Errorf("after %+v: %v", c.hello, err)
		}
	}
}
