package node

import (
	"bytes"
	"runtime"
	"time"

	"example.org/hotline/ops/node/internal/confine"
)

// ParserFaults lists the inputs that break the parsers of ServeBrokenParser.
var ParserFaults = []string{"parser, panic", "parser, loop", "parser, allocate"}

// WithBrokenParsers returns the options of a node whose parsers may take so long.
func WithBrokenParsers(limit time.Duration) Options {
	return Options{ConfineParsers: true, parseLimit: limit}
}

// ServeBrokenParser is ServeParser with a fault for each of ParserFaults.
func ServeBrokenParser() {
	list := parsers()
	for name, parse := range list {
		list[name] = func(request []byte) []byte {
			has := func(fault int) bool { return bytes.Contains(request, []byte(ParserFaults[fault])) }
			if has(0) {
				panic("a broken parser")
			}
			for has(1) {
				time.Sleep(time.Millisecond)
			}
			var kept [][]byte
			for has(2) {
				if len(kept) == 64 { // only the race detector gets here, under which memory has no limit
					panic("out of memory")
				}
				kept = append(kept, make([]byte, 16<<20))
			}
			runtime.KeepAlive(kept)
			return parse(request)
		}
	}
	confine.Serve(list)
}
