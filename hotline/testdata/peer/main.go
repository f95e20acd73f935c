// Peer is a party of the Hotline protocol at the level record, written from CORE alone.
// It is a test partner and an example, not a product.
package main

import (
	"fmt"
	"os"
)

const usage = `Usage: peer COMMAND

  root FILE                          make a party ($PEER_PARTY, or XB); write its public root key
  sign FILE                          sign the draft of a convention, in place
  directory CONVENTION ADDRESS FILE  write a signed directory with a node at ADDRESS
  start FOLDER                       start the node with the documents in FOLDER
  run FOLDER                         the same, in the foreground
  acknowledge ID                     acknowledge a statement
  alert PARTY                        send an ACTUAL FLASH alert
  contacts PARTY                     send our telephone numbers
  networks PARTY                     send our list of networks
  lists PARTY FILE                   write the telephone numbers and networks of PARTY
  fetch ID FILE                      write the file of received evidence to the new FILE
  export FOLDER                      write a full export of the log
  stop                               end the node
  backup                             keep a copy of the state of the stopped node
  restore                            replace the state of the stopped node with that copy
`

// wordCounts include the command itself.
var wordCounts = map[string]int{
	"root": 2, "sign": 2, "directory": 4, "start": 2, "run": 2,
	"acknowledge": 2, "alert": 2, "export": 2, "stop": 1,
	"contacts": 2, "networks": 2, "lists": 3, "fetch": 3, "backup": 1, "restore": 1,
}

func main() {
	words := os.Args[1:]
	if len(words) == 0 || wordCounts[words[0]] != len(words) {
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	}
	if err := execute(words[0], words[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "peer %s: %v\n", words[0], err)
		os.Exit(1)
	}
}

func execute(command string, args []string) error {
	if command == "root" {
		return makeParty(args[0])
	}
	me := &identity{}
	if err := load(keysFile, me); err != nil {
		return fmt.Errorf("no party in this directory: %w", err)
	}
	switch command {
	case "sign":
		return convert(args[0], args[0], me.signDraft)
	case "directory":
		return convert(args[0], args[2], func(convention []byte) ([]byte, error) {
			return me.signDirectory(convention, args[1])
		})
	case "start":
		return start(args[0])
	case "run":
		return runNode(me, args[0])
	case "lists", "fetch":
		return tell(command, args[0]+separator+args[1])
	case "backup":
		return whileStopped(backup)
	case "restore":
		return whileStopped(restore)
	case "stop":
		return tell(command, "")
	}
	return tell(command, args[0])
}

func convert(from, to string, f func([]byte) ([]byte, error)) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if content, err = f(content); err != nil {
		return fmt.Errorf("%s: %w", from, err)
	}
	return os.WriteFile(to, content, 0o644)
}
