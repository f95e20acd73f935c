package bridge

import (
	"cmp"
	"encoding/json"
	"path/filepath"

	"example.org/hotline/hotline"
)

// definitionFile is in the target's state directory, and not in the feed, because it names a path.
const definitionFile = "misp-feed.json"

// feedDefinition is one feed for MISP's "Import Feeds from JSON".
type feedDefinition struct {
	Name         string `json:"name"`
	Provider     string `json:"provider"`
	URL          string `json:"url"`
	InputSource  string `json:"input_source"`
	SourceFormat string `json:"source_format"`
	// MISP gives each event the distribution of its feed, whatever the event says.
	Distribution string `json:"distribution"`
	// LookupVisible would let other organisations search the feed's cache.
	LookupVisible bool `json:"lookup_visible"`
}

const ownOrganisationOnly = "0"

// offerDefinition writes the definition of a feed, and says at each start why it matters: nothing
// here can tell how MISP was set up.
func (t *target) offerDefinition(party hotline.Party) error {
	d := feedDefinition{Name: "Hotline " + t.Name + ", up to " + t.TLP.String(), Provider: "Hotline of " + string(party),
		URL: cmp.Or(t.URL, t.Dir), InputSource: "local", SourceFormat: "misp", Distribution: ownOrganisationOnly}
	if t.URL != "" {
		d.InputSource = "network"
	}
	data, err := json.MarshalIndent([]struct{ Feed feedDefinition }{{d}}, "", "  ")
	if err != nil {
		return err
	}
	if err := makeDir(t.dir, 0o700); err != nil {
		return err
	}
	path := filepath.Join(t.dir, definitionFile)
	t.log.Info("in MISP, this feed's Distribution must be 'Your organisation only', or others read it whatever "+
		"its labels say: add it with 'Import Feeds from JSON', not with 'Add Feed'", "definition", path)
	return writeIfChanged(path, append(data, '\n'))
}
