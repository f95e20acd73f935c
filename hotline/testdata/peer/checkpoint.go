package main

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

// The types of keys in signature lines (CORE §7.5 rule 3).
const (
	noteLog       = 0x01
	noteWitness   = 0x04
	noteWitnessPQ = 0x06
)

type head struct {
	_      struct{} `cbor:",toarray"`
	Origin string
	Size   int64
	Root   hash
}

func origin(party string, generation uint64) string {
	return fmt.Sprintf("hotline/%s/%d", party, generation)
}

// parseOrigin returns zero values for anything but an origin.
func parseOrigin(s string) (party string, generation uint64) {
	_, err := fmt.Sscanf(strings.ReplaceAll(s, "/", " "), "hotline %s %d", &party, &generation)
	if err != nil || !aParty(party) || s != origin(party, generation) {
		return "", 0
	}
	return party, generation
}

func witnessName(party string) string { return "hotline/" + party + "/witness" }

// text is the three lines of CORE §7.5 rule 1.
func (h head) text() string {
	return fmt.Sprintf("%s\n%d\n%s\n", h.Origin, h.Size, tlog.Hash(h.Root))
}

type checkpoint struct {
	head
	lines []noteLine
}

type noteLine struct {
	name string
	data []byte
}

func (l noteLine) String() string {
	return "— " + l.name + " " + base64.StdEncoding.EncodeToString(l.data) + "\n"
}

func keyHint(name string, typ byte, key publicKey) []byte {
	sum := digest([]byte(name), []byte{'\n', typ}, key.Bytes)
	return sum[:4]
}

func (n *node) signCheckpoint() string {
	h := head{Origin: origin(n.me.Party, ourGeneration), Size: n.log.size()}
	h.Root = n.log.root(h.Size)
	sig := n.me.Log.sign([]byte(h.text()))
	data := append(keyHint(h.Origin, noteLog, n.me.Log.public()), sig...)
	return h.text() + "\n" + noteLine{h.Origin, data}.String()
}

// parseCheckpoint writes each part again, since there is only one spelling (CORE §7.5 rule 10).
func parseCheckpoint(note string) (c checkpoint, err error) {
	var encoded string
	if _, err := fmt.Sscan(note, &c.Origin, &c.Size, &encoded); err != nil {
		return c, malformed
	}
	c.Root, err = tlog.ParseHash(encoded)
	rest, ok := strings.CutPrefix(note, c.text()+"\n")
	if err != nil || !ok || c.Size < 0 || c.Size >= 1<<50 || c.Size == 0 && c.Root != digest() {
		return c, malformed
	}
	for s := range strings.Lines(rest) {
		var l noteLine
		if _, err := fmt.Sscanf(s, "— %s %s", &l.name, &encoded); err != nil {
			return c, malformed
		}
		l.data, err = base64.StdEncoding.DecodeString(encoded)
		if err != nil || len(l.data) < 5 || l.String() != s || len(c.lines) == 100 {
			return c, malformed
		}
		c.lines = append(c.lines, l)
	}
	return c, nil
}

// hasLine reports whether the key has a line, and no bad one.
func (c checkpoint) hasLine(name string, typ byte, key publicKey, good func([]byte) bool) bool {
	var found [][]byte
	for _, l := range c.lines {
		if rest, ok := bytes.CutPrefix(l.data, keyHint(name, typ, key)); ok && l.name == name {
			found = append(found, rest)
		}
	}
	return len(found) > 0 && every(found, good)
}

func (c checkpoint) signedBy(key publicKey) bool {
	return c.hasLine(c.Origin, noteLog, key, func(sig []byte) bool {
		return key.verify([]byte(c.text()), sig)
	})
}

func eightBytes(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func (h head) toCosign(name string, typ byte, seconds int64) []byte {
	if typ == noteWitness {
		return fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", seconds, h.text())
	}
	counted := func(s string) []byte { return append([]byte{byte(len(s))}, s...) }
	return slices.Concat([]byte("subtree/v1\n\x00"), counted(name), eightBytes(seconds),
		counted(h.Origin), eightBytes(0), eightBytes(h.Size), h.Root[:])
}

func (h head) cosign(party string, typ byte, key signer) string {
	name, t := witnessName(party), now()/second
	sig := key.sign(h.toCosign(name, typ, t))
	data := slices.Concat(keyHint(name, typ, key.public()), eightBytes(t), sig)
	return noteLine{name, data}.String()
}

func (c checkpoint) cosignedBy(party string, typ byte, key publicKey) bool {
	name := witnessName(party)
	return c.hasLine(name, typ, key, func(data []byte) bool {
		if len(data) < 8 {
			return false
		}
		t := int64(binary.BigEndian.Uint64(data))
		return t > 0 && key.verify(c.toCosign(name, typ, t), data[8:])
	})
}
