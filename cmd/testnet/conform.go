package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/testnet/conform"
)

const conformHelp = `conform plays another party against an implementation of hotline/CORE.md, and prints one line for
each check. ADDRESS is the IP:port of your node; the tester dials nothing else. Each run makes a new
convention with your party, so begin each run with new keys and an empty log. The tester sends an
ACTUAL FLASH and breaks rules on purpose: never use a party that is in service.

The tester tells you what it needs and waits for Enter. With --command it runs PROGRAM instead,
with one of these lists of arguments:

  root FILE          Make a party, and write the public file of its root key to FILE.
  sign FILE          Add your signature to the draft of a convention in FILE, in place.
  directory CONVENTION ADDRESS FILE
                     Write your signed directory to FILE. CONVENTION is the file of the signed
                     convention. List a node at ADDRESS, and officers to alert and acknowledge.
  start FOLDER       Start your node, and leave it running. FOLDER holds the signed documents:
                     convention-1.cbor, and directory-PARTY-NUMBER.cbor of both parties.
  acknowledge ID     Acknowledge the statement ID (64 hexadecimal digits).
  alert PARTY        Send a FLASH alert to PARTY, the tester.
  stop               Kill your node, and wait until it has ended. Keep its files.
  export FOLDER      Write a full export of your running node's log to FOLDER, a new folder.

The first four come first, in this order. Later, sign comes again for an amendment, and stop and
start for a restart. A run that has asked for start ends with stop. The amendment adds two
members, whose nodes have the tester's address and answer no call there.

--optional also tests what no level demands. Only then does PROGRAM get these arguments too:

  contacts PARTY     Send your telephone numbers to PARTY.
  networks PARTY     Send your list of networks to PARTY.
  lists PARTY FILE   Write to FILE the numbers and networks of PARTY that count now, one a line.
  fetch ID FILE      Wait for the file of the evidence ID, and write it to FILE. If it is not the
                     file that the evidence names, write nothing, and fail.
  backup             Keep a copy of your stopped node's files.
  restore            Replace your stopped node's files with that copy.

PROGRAM is one executable, and runs without a shell or standard input, in the tester's working
directory and environment. Paths are absolute. It must exit with 0 within --wait; its output goes to
commands.log in --dir.

Exit codes: 0 the level asked for was reached, and the optional part passed if it was asked for;
1 otherwise; 2 usage.`

// conformCommand holds the flags of testnet conform.
type conformCommand struct {
	conform.Tester
	listen string
	json   bool
}

func newConformCmd() *cobra.Command {
	var c conformCommand
	cmd := &cobra.Command{
		Use: "conform ADDRESS", Short: "test another implementation of the protocol", Long: conformHelp,
		Example: "  testnet conform 127.0.0.1:7001 --listen 127.0.0.1:7002 --command ./drive.sh",
		Args:    cobra.ExactArgs(1), RunE: c.run,
	}
	f := cmd.Flags()
	f.StringVar(&c.listen, "listen", "", "the tester's own `IP:port`, which your node dials (required)")
	f.StringVar((*string)(&c.Level), "level", "record", "level to test: line or record")
	f.BoolVar(&c.Optional, "optional", false, "also test numbers, networks, files and a start from a backup; changes no level")
	f.StringVar(&c.Command, "command", "", "run `PROGRAM` for each request, instead of asking you")
	f.StringVar(&c.Dir, "dir", "", "new or empty folder for the files of the run (default a temporary one)")
	f.StringSliceVar(&c.Only, "only", nil, "run only these checks after joining; such a run reaches no level")
	f.DurationVar(&c.Wait, "wait", time.Minute, "time limit for each command, answer or awaited statement")
	f.BoolVar(&c.json, "json", false, "print one JSON object at the end; the lines go to standard error")
	return cmd
}

func (c *conformCommand) parse(address string) (err error) {
	if c.Peer, err = netip.ParseAddrPort(address); err != nil {
		return fmt.Errorf("%q is no IP:port: give the address of your node, as its directory will list it", address)
	}
	if c.Listen, err = netip.ParseAddrPort(c.listen); err != nil {
		return fmt.Errorf("--listen %q is no IP:port: give an address of this machine that your node can dial", c.listen)
	}
	if c.Command != "" {
		if _, err := exec.LookPath(c.Command); err != nil {
			return fmt.Errorf("--command: %w: name one executable file, without arguments", err)
		}
	}
	return c.Validate()
}

func (c *conformCommand) run(cmd *cobra.Command, args []string) (err error) {
	if err := c.parse(args[0]); err != nil {
		return err
	}
	if c.Dir == "" {
		if c.Dir, err = os.MkdirTemp("", "hotline-conform-"); err != nil {
			return runFailure{err}
		}
	}
	if c.In, c.Out = cmd.InOrStdin(), cmd.OutOrStdout(); c.json {
		c.Out = cmd.ErrOrStderr()
	}
	report, err := c.Run(cmd.Context())
	if report == nil {
		return runFailure{err}
	}
	if report.Reached != report.Asked {
		err = cmp.Or(err, fmt.Errorf("the level %s was not reached", report.Asked))
	}
	if c.Optional && report.Optional != "passed" {
		err = cmp.Or(err, errors.New("the optional part has not passed"))
	}
	if c.json {
		err = errors.Join(err, printJSON(cmd.OutOrStdout(), report))
	}
	return asRunFailure(err)
}
