package config

import (
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/sensor"
)

// MaxSensors limits the sensors of one node.
const MaxSensors = 16

// Territory holds the party's networks and a GeoIP database, used to tell whether an address is
// inside the party.
type Territory struct {
	Prefixes  []string `toml:"prefixes"`
	Countries string   `toml:"countries"`
	Parties   string   `toml:"parties"`
}

// Sensor is a sensor's log file that the daemon tails.
type Sensor struct {
	Name           string   `toml:"name"`
	Kind           string   `toml:"kind"`
	File           string   `toml:"file"`
	Private        string   `toml:"private"`
	Window         Duration `toml:"window"`
	Threshold      int      `toml:"threshold"`
	Merge          []string `toml:"merge"`
	Signatures     []string `toml:"signatures"`
	Ignore         []string `toml:"ignore"`
	Lists          []string `toml:"lists"`
	Attacks        []string `toml:"attacks"`
	Directions     []string `toml:"directions"`
	Natures        []string `toml:"natures"`
	PartyThreshold int      `toml:"party_threshold"`
}

// Options returns the options of the sensor's reader, without the table of countries and the
// networks of parties. The error names the key.
func (s *Sensor) Options() (sensor.Options, error) {
	o := sensor.Options{Sensor: s.Name, Window: s.Window.Duration, Threshold: s.Threshold, Merge: s.Merge,
		Signatures: s.Signatures,
		Ignore:     s.Ignore, Lists: s.Lists, Attacks: s.Attacks, PartyThreshold: s.PartyThreshold,
		MaxHits: sensor.MaxOpenHits}
	var ok bool
	if o.Place, ok = sensor.PlaceByName(s.Private); !ok {
		return o, fmt.Errorf("private: %q is neither inside nor outside", s.Private)
	}
	for _, word := range s.Directions {
		d := hotline.HitDirectionByName(word)
		if d == 0 {
			return o, fmt.Errorf("directions: %q is none of outbound, inbound, internal, foreign, unconfirmed", word)
		}
		o.Directions = append(o.Directions, d)
	}
	for _, word := range s.Natures {
		n, ok := hotline.HitNatureByName(word)
		if !ok {
			return o, fmt.Errorf("natures: %q is none of attack, reflector, infected, exposure, other", word)
		}
		o.Natures = append(o.Natures, n)
	}
	return o, o.Settle()
}

func (s *Sensor) check() (problem string) {
	switch {
	case !pageName().MatchString(s.Name):
		return fmt.Sprintf("name: %q is no name of a sensor: write 2 to 32 lower-case letters, digits and hyphens, beginning with a letter", s.Name)
	case s.Kind == sensor.SourceNfdump || s.Kind == sensor.SourceShadowserver || s.Kind == sensor.SourceXARF:
		return "kind: " + s.Kind + " files do not grow: read them with hotline detect"
	case s.Kind != sensor.SourceSuricata && s.Kind != sensor.SourceIntelMQ && s.Kind != sensor.SourceZeek:
		return "kind: " + checkOneOf(s.Kind, sensor.SourceSuricata, sensor.SourceIntelMQ, sensor.SourceZeek)
	}
	if text := checkRequired(s.File, "the file that the sensor writes"); text != "" {
		return "file: " + text
	}
	if _, err := s.Options(); err != nil {
		return err.Error()
	}
	return ""
}

func checkSensors(c *Config) (problem string) {
	return checkNamedTOMLTables("sensor", MaxSensors, c.Sensors,
		func(s *Sensor) (name, errText string) { return s.Name, s.check() })
}

func checkTerritoryPrefixes(c *Config) (problem string) {
	if _, err := sensor.NewPrefixes(c.Territory.Prefixes); err != nil {
		return err.Error()
	}
	return ""
}
