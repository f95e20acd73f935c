// Package glean finds the addresses, host names and hashes in a text or a file. The check before
// signing reads with it both what we have and what we are about to send, so that a value is the
// same on both sides however it was written. Start at [Addresses], [Words] and [File].
//
// It finds a value that is defanged, escaped or encoded, or that touches something which cannot be
// a part of it: host.example.pcap, sha256_HASH. It does not cut a longer name or hash into a
// shorter one: my-host.example and host.example.org are not host.example.
package glean

import (
	"context"
	"net/netip"
	"strings"

	"example.org/hotline/ops/input/ipaddr"
)

// Addresses returns the IP addresses in a text, with repetitions.
func Addresses(text string) (list []netip.Addr) {
	r := reader{ctx: context.Background(), visit: func(line string) { list = append(list, addressesInLine(line)...) }}
	r.readText(text, 0)
	return list
}

func addressesInLine(line string) []netip.Addr {
	return append(ipaddr.In(line), ipaddr.InName(line)...)
}

// Words calls visit for each word of a text, and for the host names and hashes inside its words, in
// lower case.
func Words(text string, visit func(word string)) {
	r := reader{ctx: context.Background(), visit: func(line string) { visitWords(line, visit) }}
	r.readText(text, 0)
}

// Content is what a file names.
type Content struct {
	// Words holds its addresses, and those of its [Words] that may be a name or a hash.
	Words   map[string]bool
	Partial bool // some of the file is no text, or was not read
	Size    int  // the bytes that were read, after unpacking
}

// File reads a file, which may be packed. It stops after limit unpacked bytes, or when ctx ends.
func File(ctx context.Context, data []byte, limit int) Content {
	words := map[string]bool{}
	addWord := func(word string) {
		if mayBeNameOrHash(word) && !words[word] {
			words[strings.Clone(word)] = true // or the word would keep the whole file in memory
		}
	}
	r := reader{ctx: ctx, left: limit, visit: func(line string) {
		for _, addr := range addressesInLine(line) {
			words[addr.String()] = true
		}
		visitWords(line, addWord)
	}}
	r.readFile(data, 0)
	return Content{words, r.isPartial, limit - r.left}
}

func mayBeNameOrHash(word string) bool {
	dot := strings.LastIndexByte(word, '.')
	return dot > 0 && dot+1 < len(word) && !isDigit(word[dot+1]) || isHash(word)
}
