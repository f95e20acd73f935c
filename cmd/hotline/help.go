package main

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/help"
)

const introduction = `Warn another party, be warned, and keep a record that both can prove.
Hotline attributes nothing, and makes no legal determination.`

// addHelp orders root's commands by role. The first two sections fill a screen of 24 lines.
func addHelp(root *cobra.Command) {
	help.Arrange(root, []help.Section{
		{Title: "An officer's day", Commands: []string{
			"console", "warn", "release", "watch", "ack", "status", "inbox", "show", "send", "search"}},
		{Title: "A technician's day", Commands: []string{"ready", "line", "backup", "ladder", "officer", "node"}},
		{Title: "A warning in single steps", Commands: []string{
			"triage", "detect", "adopt", "assess", "withdraw", "retract"}},
		{Title: "Requests and questions", Commands: []string{
			"inquire", "reply", "confirm", "question", "position", "admit", "finding"}},
		{Title: "At the desk", Commands: []string{"note", "file", "picture", "drill", "codebook", "lock"}},
		{Title: "When a line or a group fails", Commands: []string{"card", "envelope", "retry", "recover"}},
		{Title: "Setting up", Commands: []string{
			"setup", "documents", "contacts", "networks", "resend", "key", "convention", "directory", "party"}},
		{Title: "For auditors and programs", Commands: []string{
			"export", "proof", "events", "bridge", "completion", "man"}},
	}...)
	root.AddCommand(
		help.Topic("exit-codes", "What errors and exit codes mean", exitCodesHelp),
		help.Topic("ids", "How to name a statement", idsHelp),
		help.Topic("profile", "The settings of an officer's machine, in profile.toml", profileHelp))
}

const exitCodesHelp = `An error is one line, "hotline: CODE: text; hint", or with --json one object.

    0    done
    1    refused, or not confirmed: the code names the rule; nothing was done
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
    sitting = "12h"                      # how long it opens the key; 0s: one command
    documents = "documents"              # directory of signed documents
    prefixes = ["198.51.100.0/24"]       # the party's own networks
    reporter = "CERT XA <abuse@cert.example>" # named in reports to providers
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

Only a party without nodes has these:

    sealing = "sealing.key"              # the key that opens its envelopes
    sealing_passphrase = "prompt"        # as passphrase
    archive = "archive"                  # directory of its statements
    send_to.XB = "hotline@xb.example"    # where envelopes for XB go`
