package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/instrument"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/strict"
)

// convention is the folder of an officer for one convention.
type convention struct {
	home string
	name string // short name; "" if it has none
	id   hotline.ID
}

func (c convention) label() string { return cmp.Or(c.name, filepath.Base(c.home)) }

func (c convention) option() string { return "--home " + strict.Shell(c.home) }

// readConvention reads only what tells a folder from others. officer.Load would also verify its
// documents, for each folder at each command.
func readConvention(home string) (convention, error) {
	const maxSettings = 8 << 20
	text, err := ceremony.ReadFile(filepath.Join(home, officer.SettingsFile), maxSettings)
	if err == nil {
		text, err = strict.Text(text)
	}
	if err != nil {
		return convention{}, err
	}
	var settings struct{ Convention, Instrument string }
	if err := toml.Unmarshal(text, &settings); err != nil {
		return convention{}, err
	}
	id, err := strict.ID(settings.Convention)
	return convention{home, settings.Instrument, id}, err
}

// conventionsIn returns the conventions in an absolute path, by the names that the console gives
// them. Settings that cannot be read are skipped: the command that uses them reports why.
func conventionsIn(root string) (list []convention) {
	homes, _ := officer.Homes(root)
	for _, home := range homes {
		c, err := readConvention(home)
		if err != nil {
			continue
		}
		if c.name == "" && home != root {
			c.name = instrument.OfFolder(home)
		}
		list = append(list, c)
	}
	return list
}

// findConventions returns the convention of a.Home, and the officer's other ones. Those lie in
// a.Home, beside it, or in its parent. own is nil if a.Home itself has no settings.
func (a *App) findConventions() (own *convention, others []convention) {
	home, err := filepath.Abs(a.Home)
	if err != nil {
		return nil, nil
	}
	all := conventionsIn(home)
	if len(all) == 1 && all[0].home == home {
		all = conventionsIn(filepath.Dir(home))
	}
	seen := map[hotline.ID]bool{} // the folders of colleagues may lie there too
	for _, c := range all {
		if c.home == home {
			own = &c
			seen[c.id] = true
		}
	}
	for _, c := range all {
		if !seen[c.id] {
			seen[c.id] = true
			others = append(others, c)
		}
	}
	return own, others
}

// ChooseConvention points a.Home at the folder that --instrument names. It never falls back on a
// folder without that name, since that could answer for another convention.
func (a *App) ChooseConvention(defaultHome string) error {
	if a.Instrument == "" {
		a.Instrument = nameWithin(defaultHome, a.Home)
		return nil
	}
	home, err := filepath.Abs(a.Home)
	if err != nil {
		return err
	}
	var named []convention
	for _, c := range conventionsIn(home) {
		if c.name == a.Instrument {
			named = append(named, c)
		}
	}
	if len(named) == 1 {
		a.Home = named[0].home
		return nil
	}
	f := &officer.Failure{Effect: officer.Invalid, Field: "instrument", Code: officer.CodeUsage,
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
func nameWithin(root, home string) string {
	root, rootErr := filepath.Abs(root)
	home, homeErr := filepath.Abs(home)
	if rootErr != nil || homeErr != nil || filepath.Dir(home) != root {
		return ""
	}
	all := conventionsIn(root)
	own := slices.IndexFunc(all, func(c convention) bool { return c.home == home })
	isNamesake := func(c convention) bool { return c.home != home && c.name == all[own].name }
	if own < 0 || slices.ContainsFunc(all, isNamesake) {
		return ""
	}
	return all[own].name
}

// Command adds the chosen convention to the commands in a text of our own.
func (a *App) Command(text string) string { return instrument.InCommands(text, a.Instrument) }

// WatchScope returns the name of the convention that a watch rings for, and for each other one a
// line that says how to watch it. An officer with one convention gets neither.
func (a *App) WatchScope() (name string, unwatched []string) {
	own, others := a.findConventions()
	if own == nil || len(others) == 0 {
		return "", nil
	}
	for _, c := range others {
		unwatched = append(unwatched, hotline.Printable(codebook.WithoutIsolates(a.ReaderCodebook().Text(
			"attention.other-watch", "name", c.label(), "command", "hotline "+c.option()+" watch"))))
	}
	return hotline.Printable(own.label()), unwatched
}

// ConventionName returns the words by which a verdict says which convention it is about, or "" if
// the officer has only one.
func (a *App) ConventionName() string {
	own, others := a.findConventions()
	if own == nil || len(others) == 0 {
		return a.Instrument
	}
	return cmp.Or(own.name, "this convention")
}

// overviews are the commands whose result could be read as "all is well".
var overviews = []string{"hotline status", "hotline ready"}

// NameOtherConventions says that a command covers only one of the officer's conventions. Only an
// overview says so on standard output, because programs read that of other commands.
func (a *App) NameOtherConventions(cmd *cobra.Command) {
	if a.JSON {
		return
	}
	own, others := a.findConventions()
	if len(others) == 0 {
		return
	}
	w := a.Err
	if own != nil && slices.Contains(overviews, cmd.CommandPath()) {
		w = a.Out
	}
	if own != nil {
		a.printLine(w, "attention.one-convention", "name", own.label())
	}
	for _, c := range others {
		a.printLine(w, "attention.other-convention", "name", c.label(), "option", c.option())
	}
}

// printLine prints a text without wrapping it, so that a path in it can be copied.
func (a *App) printLine(w io.Writer, key codebook.Key, args ...string) {
	fmt.Fprintln(w, hotline.Printable(codebook.WithoutIsolates(a.ReaderCodebook().Text(key, args...))))
}
