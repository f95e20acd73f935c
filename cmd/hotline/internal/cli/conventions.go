package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/instrument"
)

// ChooseConvention points a.Home at the folder that --instrument names. It never falls back on a
// folder without that name, since that could answer for another convention.
func (a *App) ChooseConvention(defaultHome string) error {
	if a.Instrument == "" {
		a.Instrument = nameWithin(defaultHome, a.Home)
		return nil
	}
	homeDir, err := filepath.Abs(a.Home)
	if err != nil {
		return err
	}
	var named []home.Folder
	for _, c := range home.FoldersIn(homeDir) {
		if c.Name == a.Instrument {
			named = append(named, c)
		}
	}
	if len(named) == 1 {
		a.Home = named[0].Dir
		return nil
	}
	f := &fault.Failure{Effect: fault.Invalid, Field: "instrument", Code: fault.CodeUsage,
		Text: fmt.Sprintf("%s holds no convention named %q", a.Home, a.Instrument),
		Next: "name that convention's folder with --home, and set its instrument: see hotline help profile"}
	if len(named) > 1 {
		f.Text = fmt.Sprintf("%s holds %d folders named %q", a.Home, len(named), a.Instrument)
		f.Next = "give the settings of an officer with --home"
	}
	return f
}

// nameWithin returns the name by which --instrument finds home among the folders in root, or "".
// The commands that are printed after --home need it too.
func nameWithin(root, homeDir string) string {
	root, rootErr := filepath.Abs(root)
	homeDir, homeErr := filepath.Abs(homeDir)
	if rootErr != nil || homeErr != nil || filepath.Dir(homeDir) != root {
		return ""
	}
	all := home.FoldersIn(root)
	own := slices.IndexFunc(all, func(c home.Folder) bool { return c.Dir == homeDir })
	isNamesake := func(c home.Folder) bool { return c.Dir != homeDir && c.Name == all[own].Name }
	if own < 0 || slices.ContainsFunc(all, isNamesake) {
		return ""
	}
	return all[own].Name
}

// Command returns the command with these arguments under the chosen convention.
func (a *App) Command(arguments string) string {
	return instrument.Command("hotline", a.Instrument, arguments)
}

// CompleteHint adds the chosen convention to the commands in a hint that comes from a node, or from
// a package that does not know the convention's name.
func (a *App) CompleteHint(text string) string { return instrument.InCommands(text, a.Instrument) }

// AdviceOnAddressees returns the next step if --to names a state that is only in another of the
// officer's conventions, and otherwise "".
func (a *App) AdviceOnAddressees(cmd *cobra.Command) string {
	to := cmd.Flags().Lookup(schema.To)
	if to == nil || !to.Changed {
		return ""
	}
	isMember := func(home string, p hotline.Party) bool {
		_, docs, err := officer.Load(home)
		return err == nil && docs.Convention() != nil && docs.Convention().Member(p) != nil
	}
	for _, other := range home.OthersOfParty(a.Home) {
		for code := range strings.SplitSeq(strings.Trim(to.Value.String(), "[]"), ",") {
			p := hotline.Party(strict.Party(code))
			if p.Valid() && isMember(other.Dir, p) && !isMember(a.Home, p) {
				return fmt.Sprintf("%s is a state of %s, and not of this convention: write to it with %s",
					p, hotline.Printable(other.Label()), other.Option())
			}
		}
	}
	return ""
}

// WatchScope returns the name of the convention that a watch rings for, and for each other one a
// line that says how to watch it. An officer with one convention gets neither.
func (a *App) WatchScope() (name string, unwatched []string) {
	own, others := home.FoldersAround(a.Home)
	if own == nil || len(others) == 0 {
		return "", nil
	}
	for _, c := range others {
		unwatched = append(unwatched, hotline.Printable(codebook.WithoutIsolates(a.ReaderCodebook().Text(
			"attention.other-watch", "name", c.Label(), "command", "hotline "+c.Option()+" watch"))))
	}
	return hotline.Printable(own.Label()), unwatched
}

// ConventionName returns the words by which a verdict says which convention it is about, or "" if
// the officer has only one.
func (a *App) ConventionName() string {
	own, others := home.FoldersAround(a.Home)
	if own == nil || len(others) == 0 {
		return a.Instrument
	}
	return cmp.Or(own.Name, "this convention")
}

// overviews are the commands whose result could be read as "all is well".
var overviews = []string{"hotline status", "hotline ready"}

// NameOtherConventions says that a command covers only one of the officer's conventions. Only an
// overview says so on standard output, because programs read that of other commands.
func (a *App) NameOtherConventions(cmd *cobra.Command) {
	if a.JSON {
		return
	}
	own, others := home.FoldersAround(a.Home)
	if len(others) == 0 {
		return
	}
	w := a.Err
	if own != nil && slices.Contains(overviews, cmd.CommandPath()) {
		w = a.Out
	}
	if own != nil {
		a.printLine(w, "attention.one-convention", "name", own.Label())
	}
	for _, c := range others {
		a.printLine(w, "attention.other-convention", "name", c.Label(), "option", c.Option())
	}
	if advice := a.AdviceOnAddressees(cmd); advice != "" { // before a dialogue that must fail
		fmt.Fprintln(a.Err, advice)
	}
}

// printLine prints a text without wrapping it, so that a path in it can be copied.
func (a *App) printLine(w io.Writer, key codebook.Key, args ...string) {
	fmt.Fprintln(w, hotline.Printable(codebook.WithoutIsolates(a.ReaderCodebook().Text(key, args...))))
}
