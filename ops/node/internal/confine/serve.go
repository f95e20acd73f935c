package confine

import (
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"
)

// childFlag is the first argument of a child.
const childFlag = "--confined-parser"

// maxMemory limits a child's memory. A mail may unpack to 128 MiB.
const maxMemory = 768 << 20

// A Parser answers requests. It may keep state between them, but not their bytes.
type Parser func(request []byte) (reply []byte)

// Serve returns at once, unless a Child has started this process. Then it gives up all rights,
// answers requests with the parser that the Child names, and exits when the parent is gone.
func Serve(parsers map[string]Parser) {
	if len(os.Args) != 3 || os.Args[1] != childFlag {
		return
	}
	parse := parsers[os.Args[2]]
	if parse == nil {
		fmt.Fprintf(os.Stderr, "no parser is called %q\n", os.Args[2])
		os.Exit(2)
	}
	// These reach all processes of a terminal or a service. The parent ends us when it is ready.
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	runtime.GOMAXPROCS(1) // the other processors stay free for the node
	debug.SetMemoryLimit(maxMemory / 2)
	exitWithParent()
	var greeting []byte
	if err := giveUpRights(); err != nil {
		greeting = []byte(err.Error())
	}
	var request []byte
	for answer := func([]byte) []byte { return greeting }; ; answer = parse {
		var err error
		if request, err = readFrame(os.Stdin, request); err != nil || writeFrame(os.Stdout, answer(request)) != nil {
			os.Exit(0)
		}
	}
}

// exitWithParent ends a parser that is caught in a loop when its parent dies. An idle one notices
// the closed pipe.
func exitWithParent() {
	parent, tick := os.Getppid(), time.NewTicker(5*time.Second)
	go func() {
		for range tick.C {
			if os.Getppid() != parent {
				os.Exit(0)
			}
		}
	}()
}
