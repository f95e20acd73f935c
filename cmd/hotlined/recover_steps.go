package main

import (
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// This file words the result of hotlined recover: what it knows, and what people do next.

func (j *recoverJob) nextSteps(r *recoverResult) []step {
	again := "hotlined recover --config " + strict.Shell(j.path)
	start := step{"Start this node:", "hotline node start " + strict.Shell(filepath.Dir(j.path))}
	begin := []step{start}
	if j.hasOtherNodes() {
		begin = append(begin, step{"On each other node of the group, stop it, and run (a folder from before a key " +
			"rotation first needs hotlined keys add FOLDER):",
			"hotlined recover --config NODE/hotlined.toml --join --documents PUBLIC"})
	}
	check := step{"When all nodes run, check the party:",
		"hotlined ready --config " + strict.Shell(j.installedConfigPath())}
	pages := step{"Send a TEST, and ask each officer whether it came. Correct an old address with " +
		"hotlined address OFFICER CHANNEL=ADDRESS:",
		"hotlined test-page --config " + strict.Shell(j.installedConfigPath())}
	file := strict.Shell(filepath.Base(r.File))
	sign := []step{
		{"Carry " + r.File + " to the root key, and run in the party's folder:", "hotline recover sign " + file},
		{"Bring the party's public folder here, and run:", again + " --documents PUBLIC"},
	}
	switch r.Stage {
	case recovery.Joining:
		return []step{start, check}
	case recovery.Resumed:
		list := slices.Concat(begin, []step{pages, check})
		if len(r.Record.NoHead) > 0 {
			return slices.Insert(list, 0, step{"The node would wait for ever for the parties that answered by files. " +
				"If they made those after the loss, end that wait:",
				"hotlined restore --confirm-without-peers --config " + strict.Shell(j.path)})
		}
		return list
	case recovery.NeedsRoot:
		if !r.couldResume || j.order.NewGeneration || j.order.NoBackup {
			return sign
		}
		sign[0].Text = "Only if somebody has, or you want a new generation: carry " + r.File +
			" to the root key once more, and run in the party's folder:"
		return slices.Insert(sign, 0, step{"The log can go on without the root key, unless that has closed it. " +
			"Ask its holders. If nobody has run hotline recover sign, run:", again + " --not-signed"})
	case recovery.Waiting:
		wait := stepsToGetAnswers(r.Record, again)
		if r.Record.LargestHead() == nil {
			return wait
		}
		sign[0].Text = "Only if they cannot answer in time, carry " + r.File +
			" to the root key, and run in the party's folder:"
		for _, p := range r.Record.Absent {
			sign[0].Command += " --absent " + string(p)
		}
		return append(wait, sign...)
	}
	list := append(begin, step{"Carry " + r.File + " to an authority, who sets the ladder again and tells the other parties:",
		"hotline recover finish " + file})
	if r.Record.Backup == nil && len(r.Record.Ladders) == 0 {
		list = append(list, step{"The authority submits the ladder's file, and enters all covers and watches of " +
			"the desk again: they are lost. If the party never had a ladder, run " +
			"hotlined recover --no-ladder here instead:", "hotline ladder submit FILE"})
	}
	list = append(list, stepsForNewLog(j.cfg, j.installedConfigPath(), r.Record.Opened)...)
	return append(list, pages, check, step{"Take a backup of the new generation, unless the packaged timer does:",
		"hotline backup DIR"})
}

// stepsToGetAnswers returns what to do about the parties whose answer is missing.
func stepsToGetAnswers(r *recovery.Record, again string) (list []step) {
	for _, p := range r.Absent {
		if slices.Contains(r.NoHead, p) {
			list = append(list, step{fmt.Sprintf("Ask %s for a new full export of its log, and for the last checkpoint "+
				"of ours that it has cosigned, if any. Name them:", p),
				fmt.Sprintf("%s --held %s=EXPORT --held %s=CHECKPOINT", again, p, p)})
		}
	}
	if len(list) < len(r.Absent) {
		list = append(list, step{"Call the parties that have not answered. If their nodes run, or they have left the " +
			"convention, the documents here are probably old: add --documents with our newest public folder, with " +
			"theirs, and with any later amendment. Ask again:", again})
	}
	return list
}

// hasOtherNodes reports whether the party's newest directory may list further nodes.
func (j *recoverJob) hasOtherNodes() bool {
	docs, err := node.OpenDocuments(j.cfg)
	if err != nil {
		return true
	}
	own := docs.Directory(hotline.Party(j.cfg.Party))
	return own == nil || len(own.Nodes) > 1
}

func (r *recoverResult) print(w io.Writer, cfg *config.Config) {
	if r.Record != nil {
		printEvidence(w, r.Record)
	}
	switch r.Stage {
	case recovery.Resumed:
		printLogGoesOn(w, cfg, r.Record.Generation)
	case recovery.Opened:
		fmt.Fprintf(w, "Generation %d begins with an empty log.\n", r.Record.Opened)
		for _, duty := range r.Record.Open {
			fmt.Fprintf(w, "    open in the old log, and no longer timed: %s\n", hotline.Printable(duty))
		}
	case recovery.Joining:
		fmt.Fprintf(w, "%s will join the node that has recovered.\n", cfg.Node)
	}

	// While people fetch the root key, the officers can already telephone.
	if r.Stage == recovery.Opened || r.Stage == recovery.NeedsRoot && !r.couldResume {
		fmt.Fprint(w, r.Record.DescribeUnsent())
	}
	if r.Stage == recovery.Resumed || r.Stage == recovery.Opened {
		printUnknowns(w, r.Record)
		warnOfLaterAddresses(w, cfg)
	}
	for i, s := range r.Next {
		fmt.Fprintf(w, "\n%d. %s\n\n    %s\n", i+1, s.Text, s.Command)
	}
}

// printEvidence prints what a recovery has read and heard, and what follows from that.
func printEvidence(w io.Writer, r *recovery.Record) {
	for _, s := range r.Sources {
		switch {
		case s.Fault != "":
			fmt.Fprintf(w, "%s is left out, because its log cannot be read: %s\n", s.Path, hotline.Printable(s.Fault))
		case s.Size > 0:
			fmt.Fprintf(w, "%s has %d entries of generation %d, until %s\n", s.Path, s.Size, s.Generation,
				recovery.FormatTime(s.Time))
		}
		if s.Saved != "" {
			fmt.Fprintf(w, "    its backup, to keep for the auditors: %s\n", s.Saved)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(r.Heads)) {
		if h := r.Heads[p]; h != nil {
			fmt.Fprintf(w, "%s proves %d entries of generation %d\n", p, h.Size, h.Generation)
		} else {
			fmt.Fprintf(w, "%s holds no head of the log\n", p)
		}
	}

	fmt.Fprintf(w, "%s: %v.\n", r.Party, r)
	if r.TimeAhead {
		fmt.Fprintln(w, "If this machine's clock is behind, correct it, and run this command again.")
	}
	if last := r.LargestHead(); r.InProgress() && last != nil && (r.Diverges || last.Size > r.EntriesInBackup()) {
		fmt.Fprintln(w, "If you have another backup, or the data directory of another node or of a later snapshot, "+
			"add it now with --from DIR.")
	}
	if len(r.Suspended) > 0 {
		fmt.Fprintf(w, "The suspensions of these officers stay, until each has a new key: %s.\n", strings.Join(r.Suspended, ", "))
	}
}

// printUnknowns says what no recovery can know, and who does.
func printUnknowns(w io.Writer, r *recovery.Record) {
	when := "in the lost log"
	if r.BackupTime != 0 {
		when = "after " + recovery.FormatTime(r.BackupTime) + ", or between a snapshot and its revert"
	}
	fmt.Fprintf(w, "This recovery cannot know what was done %s:\n", when)
	fmt.Fprintln(w, "    Statements: each officer opens their desk, which names those that the log has lost.")
	fmt.Fprintln(w, "    Suspended keys: each authority opens their desk as soon as the node runs. It repeats their suspensions.")
	fmt.Fprintln(w, "    Covers and watches: an authority checks the rota, and enters what is missing.")
	fmt.Fprintln(w, "    Incidents at an on-call service: close them there.")
}
