package main

import (
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/help"
)

const introduction = `Warn another party, be warned, and keep a record that both can prove.
Hotline attributes nothing, and makes no legal determination.`

// examples has the command lines that the help of each daily command shows.
var examples = map[string][]string{
	"console": {"hotline console", "hotline console /media/stick/XA-O1", "hotline console --no-browser"},
	"warn": {"hotline warn", "hotline warn 3fa9c2d1",
		"hotline warn --observation '198.51.100.77:51877 -> 203.0.113.60:443' --precedence FLASH"},
	"release": {"hotline release", "hotline release 3fa9c2d1"},
	"watch":   {"hotline watch"},
	"ack":     {"hotline ack", "hotline ack 3fa9c2d1 --note 'We are looking into it.'"},
	"status":  {"hotline status", "hotline status --verbose"},
	"inbox":   {"hotline inbox --kind alert,inquiry --party XB --since 2h"},
	"show":    {"hotline show 3fa9c2d1", "hotline show 3fa9c2d1 --format stix"},
	"send":    {"hotline send", "hotline send text --to XB --status TEST --text 'This is a test.'"},
	"search": {"hotline search 198.51.100.77", "hotline search hospital XB 2026-11",
		`hotline search '"patient portal"'`},

	"ready":   {"hotline ready"},
	"line":    {"hotline line", "hotline line XB --test"},
	"backup":  {"hotline backup backups/monday", "hotline backup backups/tuesday --previous backups/monday"},
	"ladder":  {"hotline ladder show", "hotline ladder check ladder.toml", "hotline ladder submit ladder.toml"},
	"officer": {"hotline officer list", "hotline officer add XA-L2=liaison --dir XA", "hotline officer suspend XA-L2"},
	"node": {"hotline node list", "hotline node start XA-1", "hotline node add 192.0.2.2:4870 192.0.2.3:4870",
		"hotline node replace XA-1 --settings /media/stick/XA-2"},
}

// addHelp orders root's commands by role. The daily sections fill a screen of 24 lines.
func addHelp(root *cobra.Command) {
	for _, c := range root.Commands() {
		if lines, ok := examples[c.Name()]; ok {
			c.Example = "  " + strings.Join(lines, "\n  ")
		}
	}
	daily := []help.Section{
		{Title: "An officer's day", Commands: []string{
			"console", "warn", "release", "watch", "ack", "status", "inbox", "show", "send", "search"}},
		{Title: "A technician's day", Commands: []string{"ready", "line", "backup", "ladder", "officer", "node"}},
		{Title: "Before the first day", Commands: []string{"setup"}},
	}
	help.ArrangeBriefly(root, daily, []help.Section{
		{Title: "A warning in single steps", Commands: []string{
			"triage", "detect", "adopt", "assess", "withdraw", "retract"}},
		{Title: "Requests and questions", Commands: []string{
			"inquire", "reply", "confirm", "question", "position", "admit", "finding"}},
		{Title: "At the desk", Commands: []string{"note", "file", "picture", "figures", "drill", "codebook", "lock"}},
		{Title: "When a line or a group fails", Commands: []string{"card", "envelope", "retry", "recover"}},
		{Title: "Setting up", Commands: []string{
			"documents", "contacts", "networks", "resend", "key", "convention", "directory", "party"}},
		{Title: "For auditors and programs", Commands: []string{
			"export", "proof", "events", "bridge", "version", "completion", "man"}},
	})
	root.AddCommand(
		help.Topic("exit-codes", "What errors and exit codes mean", exitCodesHelp),
		help.Topic("ids", "How to name a statement", idsHelp),
		help.Topic("profile", "The settings of an officer's machine, in profile.toml", profileHelp))
}

const exitCodesHelp = `An error is one line, "hotline: CODE: text; hint", or with --json one object.

    0    done
    1    refused, or not confirmed: the code names the rule. Nothing was done,
         but for the detection of a stopped warn, and what the output lists.
         After a doubt, the hint names the --despite that passes it.
         With the code old-answer, the command has printed an answer that may
         be out of date; --despite old-answer accepts it
    2    the command line cannot be understood
    3    no node of the group was reached; nothing was done
    4    the outcome is unknown: hotline retry asks again with the same id
    130  ended by Ctrl-C at a question; nothing was done after it`

const idsHelp = `A statement is named by its id, or by at least 8 of its first digits where no
other id begins with them. hotline inbox and hotline search list ids.`

const profileHelp = `The home directory (--home) holds profile.toml, which hotline setup writes.
Paths begin in that directory. These keys are required:

    party = "XA"
    officer = "XA-O1"
    key = "XA-O1.key"                    # or the address of a key in a token
    convention = "64 hexadecimal digits" # its id: the one thing that is trusted

These are optional:

    passphrase = "prompt"                # or file:PATH or credential:NAME
    sitting = "12h"                      # how long it opens a key file, or a watch with a token;
                                         # 0s: each command, and each act in a watch, asks
    documents = "documents"              # directory of signed documents
    prefixes = ["198.51.100.0/24"]       # the party's own networks
    reporter = "CERT XA <abuse@cert.example>" # named in reports to providers
    spared = "spared.txt"                # values that exports do not mark for blocking
    instrument = "cyber"                 # the convention's name, if you have several
    node = ["XA-1=192.0.2.1:4870"]       # if a node is not where the directory says
    proxy.url = "http://192.0.2.8:3128"  # if no node can be reached directly
    proxy.user = "desk"                  # if the proxy asks for a login
    proxy.password = "file:proxy.txt"    # or credential:NAME

With these, hotline console also serves the officer's paired telephone:

    mobile.address = "https://desk7.example.org:8443" # what the telephone opens
    mobile.certificate = "desk7.crt"     # the chain for that name, in PEM
    mobile.key = "desk7.key"             # its private key
    mobile.networks = ["10.8.0.0/24"]    # who may connect: the VPN
    mobile.listen = "10.8.0.7:8443"      # optional; else that port on all interfaces
    mobile.label = "AMBER"               # optional; nothing stricter is shown
    mobile.release = true                # optional; a releaser may allow releasing

Only a party without nodes has these:

    sealing = "sealing.key"              # the key that opens its envelopes
    sealing_passphrase = "prompt"        # as passphrase
    archive = "archive"                  # directory of its statements
    send_to.XB = "hotline@xb.example"    # where envelopes for XB go`
