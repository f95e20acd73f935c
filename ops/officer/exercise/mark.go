package exercise

import (
	"encoding/hex"
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/lazy"
)

// marker matches the "[drill …]" mark that ends every exercise text and names its script and step.
var marker = lazy.Regexp(`\[drill ([0-9a-f]{12})/([a-z][a-z0-9-]{0,15})\]$`)

// Mark returns a statement's text with the mark of script and step at its end.
func (s *Script) Mark(text, step string) string {
	return strings.TrimSpace(text + " [drill " + s.Short() + "/" + step + "]")
}

// Short returns the prefix of the script's digest that appears in the "[drill …]" mark of its
// statements.
func (s *Script) Short() string { return short(s.Digest) }

func short(digest [32]byte) string { return hex.EncodeToString(digest[:6]) }

// ReadMark returns script and step from the mark at the end of a text; ok is false without a mark.
func ReadMark(text string) (script, step string, ok bool) {
	m := marker().FindStringSubmatch(text)
	if m == nil {
		return "", "", false
	}
	return m[1], m[2], true
}

var digestLine = lazy.Regexp(`\nScript, SHA-256: ([0-9a-f]{64})$`)

// Announce returns the text that announces the exercise to the other parties: its name, lead and
// scenario, and the script's digest.
func (s *Script) Announce() string {
	name := s.Name
	if s.Version != 0 {
		name = fmt.Sprintf("%s (built in, version %d)", s.Name, s.Version)
	}
	summary := strings.TrimSpace(s.Say(codebook.Open(codebook.English), s.Scenario))
	return fmt.Sprintf("Exercise %s, led by %s. Every statement of it bears the status EXERCISE.\n\n"+
		"%s\n\nScript, SHA-256: %x", name, s.Lead, summary, s.Digest)
}

// AnnouncedDigest returns the digest of the script that the text of a notice announces.
func AnnouncedDigest(text string) (digest [32]byte, ok bool) {
	m := digestLine().FindStringSubmatch(text)
	if m == nil {
		return digest, false
	}
	_, err := hex.Decode(digest[:], []byte(m[1]))
	return digest, err == nil
}

// Signal is what a party says about an exercise as a whole. It travels as a message with a mark
// that names the announcement, since a script can be played many times.
type Signal string

// The signals.
const (
	Join Signal = "join" // our officers take part
	Stop Signal = "stop" // we break off
	End  Signal = "end"  // we have finished
)

var signalMarker = lazy.Regexp(`\[exercise ([0-9a-f]{12})/(join|stop|end)\]$`)

func (s Signal) mark(announcement hotline.ID) string {
	return "[exercise " + short(announcement) + "/" + string(s) + "]"
}

// readSignal returns the signal at the end of a text, and the prefix of its announcement's id.
func readSignal(text string) (s Signal, announcement string) {
	m := signalMarker().FindStringSubmatch(text)
	if m == nil {
		return "", ""
	}
	return Signal(m[2]), m[1]
}
