package bench

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
)

const commandsNote = "commands: processor time of the program and XA's only node together, whose peers are " +
	"stopped; the median of the repeats, or of those that fit into a second; memory is the program's peak"

// command is a row of the section "commands".
type command struct {
	name string
	// who is the post of an officer of XA, byAuditor or atConsole.
	who string
	// line holds the arguments, or the path of a page. See commandBench.expand for the capitals.
	line string
	// forget lists files in the officer's home that are deleted before each run.
	forget []string
	// needs names an earlier row that must have run.
	needs string
}

const (
	byAuditor = "hotline-audit"
	atConsole = "console"
)

// commands are run in this order. Those that sign come last, because they change the history.
var commands = []command{
	{name: "status", who: "L1", line: "status"},
	{name: "inbox", who: "L1", line: "inbox"},
	{name: "show, the oldest alert", who: "L1", line: "show OLDEST"},
	{name: "triage", who: "O1", line: "triage"},
	{name: "note, the list", who: "O1", line: "note"},
	{name: "file list", who: "O1", line: "file list"},
	{name: "figures", who: "A1", line: "figures"},
	{name: "picture", who: "O1", line: "picture"},
	{name: "picture show", who: "O1", line: "picture show"},
	{name: "question list", who: "A1", line: "question list"},
	{name: "retry", who: "L1", line: "retry"},
	{name: "search, the first", who: "L1", line: "search portal", forget: []string{"search.cache"}},
	{name: "search, again", who: "L1", line: "search portal", needs: "search, the first"},
	{name: "events, from the start", who: "P1", line: "events --json"},
	{name: "events, nothing new", who: "P1", line: "events --json --after CURSOR", needs: "events, from the start"},
	{name: "bridge, the first", who: "P1", line: "bridge --once", forget: []string{"feed", "bridge"}},
	{name: "bridge, nothing new", who: "P1", line: "bridge --once", needs: "bridge, the first"},

	{name: "ready", who: "T1", line: "ready"},
	{name: "line", who: "T1", line: "line"},
	{name: "ladder show", who: "A1", line: "ladder show"},
	{name: "node list", who: "T1", line: "node list"},
	{name: "documents", who: "T1", line: "documents"},
	{name: "backup", who: "T1", line: "backup NEW"},
	{name: "export", who: "U1", line: "export EXPORT", forget: []string{"../../exports/XA"}},
	{name: "backup --previous", who: "T1", line: "backup NEW --previous EXPORT", needs: "export"},
	{name: "export --case", who: "U1", line: "export NEW --case OLDEST"},

	{name: "audit: report", who: byAuditor, line: "report EXPORTS", needs: "export"},
	{name: "audit: report --html", who: byAuditor, line: "report EXPORTS --html NEW", needs: "export"},
	{name: "audit: stats", who: byAuditor, line: "stats EXPORTS", needs: "export"},
	{name: "audit: dossier", who: byAuditor, line: "dossier OLDEST --out NEW EXPORTS", needs: "export"},

	{name: "page: Now", who: atConsole, line: "/"},
	{name: "page: cases", who: atConsole, line: "/cases"},
	{name: "page: the oldest case", who: atConsole, line: "/case/INSTRUMENT/CASE"},
	{name: "page: that case, printed", who: atConsole, line: "/print/INSTRUMENT/CASE"},
	{name: "page: the newest request", who: atConsole, line: "/case/INSTRUMENT/REQUEST"},
	{name: "page: a statement", who: atConsole, line: "/statement/INSTRUMENT/OLDEST"},
	{name: "page: search", who: atConsole, line: "/search?q=portal"},
	{name: "page: response times", who: atConsole, line: "/figures"},
	{name: "page: Shift", who: atConsole, line: "/shift"},
	{name: "page: the printed report", who: atConsole, line: "/print/INSTRUMENT"},
	{name: "page: weekly counts", who: atConsole, line: "/picture"},
	{name: "page: states", who: atConsole, line: "/states"},
	{name: "page: one state", who: atConsole, line: "/state/INSTRUMENT/XB"},
	{name: "page: rota", who: atConsole, line: "/rota/INSTRUMENT"},
	{name: "page: hits", who: atConsole, line: "/hits"},
	{name: "page: system", who: atConsole, line: "/system"},
	{name: "page: write", who: atConsole, line: "/write"},
	{name: "page: warn", who: atConsole, line: "/warn"},
	{name: "page: report an attack", who: atConsole, line: "/report"},

	{name: "ack", who: "L1", line: "ack WAITING"},
	{name: "send text", who: "L1", line: "send text --to XB --re OPEN --text Text-NUMBER"},
	{name: "note --text", who: "O1", line: "note OPEN --text Note-NUMBER"},
	{name: "warn", who: "O1", line: flashWarning + " --to XB --text Attack-NUMBER"},
	{name: "release", who: "R1", line: "release --yes DRAFT", needs: "warn"},
}

// CommandCost is what one command or page costs on the smaller and on the larger history.
type CommandCost struct {
	Name  string `json:"name"`
	Small Cost   `json:"small"`
	Large Cost   `json:"large"`
}

// Cost is the processor time and the memory of one command.
type Cost struct {
	Millis     float64 `json:"ms"`      // of program and node together
	NodeMillis float64 `json:"node_ms"` // the node's part of Millis
	Mebibytes  float64 `json:"mib"`     // the program's peak
}

// selectCommands returns the rows that Options.Only names, and those that they need.
func selectCommands(only []string) []command {
	wanted := map[string]bool{}
	for _, c := range slices.Backward(commands) {
		named := slices.ContainsFunc(only, func(name string) bool {
			text, ok := strings.CutPrefix(name, "commands:")
			return name == "commands" || ok && strings.Contains(c.name, text)
		})
		if named || wanted[c.name] {
			wanted[c.name] = true
			wanted[c.needs] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(commands), func(c command) bool { return !wanted[c.name] })
}

// measureCommands times the real programs on two histories. It runs only when it is named.
func (b *runner) measureCommands(ctx context.Context) error {
	rows := selectCommands(b.opt.Only)
	if len(rows) == 0 {
		return nil
	}
	name := cmp.Or(b.opt.Shape, "usual")
	s, ok := shapes[name]
	if !ok {
		return fmt.Errorf("%q is no shape of history: choose usual, crowded or burst", name)
	}
	if b.opt.Quick {
		name += "-quick"
		s.cases = 5
		s.texts = min(s.texts, 2)
	}
	programs, err := b.buildPrograms(ctx)
	if err != nil {
		return err
	}

	var results [2][]namedCost
	var entries [2]uint64
	for i, scale := range []int{1, largeScale} {
		folder := fmt.Sprintf("%s-%d", name, s.cases*scale)
		b.logf("the history %s", folder)
		source := filepath.Join(cmp.Or(b.opt.Histories, filepath.Join(b.opt.Dir, "histories")), folder)
		h, err := loadOrMakeHistory(ctx, source, s, scale)
		if err != nil {
			return fmt.Errorf("make the history %s: %w", folder, err)
		}
		entries[i] = h.Entries

		d := &commandBench{runner: b, history: h, programs: programs, dir: filepath.Join(b.opt.Dir, folder)}
		if results[i], err = d.run(ctx, source, rows); err != nil {
			return fmt.Errorf("commands on %s: %w", folder, err)
		}
	}

	for i, small := range results[0] {
		b.report.Commands = append(b.report.Commands, CommandCost{small.name, small.Cost, results[1][i].Cost})
	}
	b.report.Notes = append(b.report.Notes, commandsNote,
		fmt.Sprintf("commands: the history %q has %d and %d cases among %d parties, and XA's log %d and %d entries",
			name, s.cases, s.cases*largeScale, s.parties, entries[0], entries[1]))
	return nil
}

// writeCommands writes the table of the section "commands".
func (r *Report) writeCommands(out io.Writer) error {
	if len(r.Commands) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(t, "command\tms\tms, 10 times the history\tof it the node\tgrowth\tMiB\tMiB, 10 times\n")
	for _, c := range r.Commands {
		fmt.Fprintf(t, "%s\t%.0f\t%.0f\t%.0f\t%.1f\t%.0f\t%.0f\n", c.Name, c.Small.Millis, c.Large.Millis,
			c.Large.NodeMillis, c.Large.Millis/c.Small.Millis, c.Small.Mebibytes, c.Large.Mebibytes)
	}
	return t.Flush()
}
