package sensor

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/spelling"
)

// Defaults and limits of Options.
const (
	// DefaultWindow is the longest time between an event and the first one of its hit.
	DefaultWindow = time.Hour
	// MaxWindow limits Options.Window.
	MaxWindow = 24 * time.Hour
	// DefaultMaxHits limits the hits of one reading unless Options.MaxHits says otherwise.
	DefaultMaxHits = 10_000
	// DefaultSweep is how many addresses one source must probe on one port to count as a sweep.
	DefaultSweep = 32
	// DefaultReflectors is how many services must reply to one address to count as a reflection
	// attack.
	DefaultReflectors = 8
	// MaxThreshold is the maximum of Threshold, Sweep and Reflectors, since a hit's totals are
	// capped there.
	MaxThreshold = hotline.MaxHitTotal
	// MaxRules limits each list of Options.
	MaxRules = 1024
)

// Place says whether the private addresses that a sensor sees (RFC 1918, RFC 4193 and similar) are
// inside or outside the party's territory.
type Place int

const (
	// PlaceUndeclared means unknown: a private address does not decide the direction of a hit.
	PlaceUndeclared Place = iota
	// PlaceInside means that private addresses are in the party's territory.
	PlaceInside
	// PlaceOutside means that private addresses are elsewhere, as with a sensor lent to another
	// party.
	PlaceOutside
)

// PlaceByName parses the setting that says whether private IP addresses count as part of the
// territory: "", "inside" or "outside".
func PlaceByName(insideOrOutside string) (privateAddresses Place, ok bool) {
	i := slices.Index([]string{"", "inside", "outside"}, insideOrOutside)
	return Place(max(i, 0)), i >= 0
}

// Values for Options.Merge: fields by which events can be grouped into hits. Events are always
// grouped by source address, direction, nature and kind of evidence.
const (
	MergeFamily      = "family"      // merge hits by the purpose of their rules
	MergePort        = "port"        // merge hits by the target's port
	MergeDestination = "destination" // merge hits by the target's address
)

// DefaultLists returns the signature prefixes of the Emerging Threats rules that match any packet
// of a listed address: CI Army, Spamhaus DROP and DShield, compromised hosts, Tor nodes, 3CORESec,
// command server trackers, and the former Russian Business Network list.
func DefaultLists() []string {
	return []string{
		"ET CINS", "ET DROP", "ET COMPROMISED", "ET TOR", "ET 3CORESec", "ET CNC Shadowserver",
		"ET CNC Feodo", "ET RBN",
	}
}

// DefaultAttacks returns the values of IntelMQ's classification.type that mean a possible attack by
// the source address.
func DefaultAttacks() []string {
	return []string{"brute-force", "ddos", "dos", "exploit", "ids-alert", "sabotage", "scanner", "sniffing"}
}

// DefaultReflectorPorts are UDP services that have been used for amplification (US-CERT alert
// TA14-017A).
func DefaultReflectorPorts() []uint16 {
	return []uint16{17, 19, 53, 69, 111, 123, 137, 161, 389, 520, 1900, 3283, 3702, 5093, 5353, 10001,
		11211, 27960, 37810}
}

// Options control how a feed is turned into hits. The zero value is usable. A nil list means the
// default; an empty one means none.
type Options struct {
	// Sensor is the sensor's name. If it is empty, the name comes from each line ("host" in EVE,
	// "feed.name" in IntelMQ).
	Sensor string
	// Window is the longest time between an event and the first one of the same hit; 0 means
	// DefaultWindow.
	Window time.Duration
	// Lists identifies rules that match every packet of a listed address, by prefixes of their
	// signature or category (whole words, any case). Nil means DefaultLists.
	Lists []string
	// Signatures selects the rules to use, by prefixes as in Lists. Nil and empty mean all.
	Signatures []string
	// Ignore excludes rules by prefix, even if Signatures selects them.
	Ignore []string
	// Attacks are the IntelMQ classification types that may be attacks. Nil means DefaultAttacks.
	Attacks []string
	// Merge lists the fields by which events are grouped into hits. Nil means MergeFamily alone.
	Merge []string
	// Threshold is the least number of events in a hit; 0 means 1. Flow records have Sweep and
	// Reflectors instead.
	Threshold int
	// Sweep and Reflectors are the thresholds of flow records; 0 means DefaultSweep and
	// DefaultReflectors.
	Sweep, Reflectors int
	// ReflectorPorts are the UDP ports of services that attackers abuse as reflectors. Nil means
	// DefaultReflectorPorts.
	ReflectorPorts []uint16
	// Directions and Natures select the hits that ring, that is, enter the triage queue. Nil
	// Directions means outbound and unconfirmed hits; nil Natures means attacks.
	Directions []hotline.HitDirection
	Natures    []hotline.HitNature
	// Parties holds the networks of other parties. All inbound attacks from one party's networks
	// make one hit, which enters the triage queue. If it is nil, there are no such hits.
	Parties *Parties
	// PartiesOf returns the codes of the parties that list an address. The rows of a hit keep a
	// target of each. If it is nil, or in the parser's process of a Feed, Parties is asked.
	PartiesOf func(netip.Addr) string `json:"-"`
	// PartyThreshold is the least number of events in a hit of a party; 0 means
	// DefaultPartyThreshold.
	PartyThreshold int
	// Place says whether private IP addresses, such as 10.0.0.0/8, count as inside or outside the
	// party's territory.
	Place Place
	// Zone is the zone of times without an offset; nil means UTC. nfdump writes the local time of
	// its machine.
	Zone *time.Location
	// Countries, if not nil, adds the likely country to each address that a hit shows.
	Countries *Countries
	// MaxHits limits the number of hits, and so memory; 0 means DefaultMaxHits.
	MaxHits int
}

// Settle fills in defaults and validates the options. The error names the option and its valid
// values.
func (o *Options) Settle() error {
	o.setDefaults()
	o.Lists, o.Signatures, o.Ignore = normalizeRuleNamePrefixes(o.Lists), normalizeRuleNamePrefixes(o.Signatures),
		normalizeRuleNamePrefixes(o.Ignore)
	if o.Window < time.Second || o.Window > MaxWindow {
		return fmt.Errorf("sensor: window %v is out of bounds: choose %v to %v", o.Window, time.Second, MaxWindow)
	}
	if o.MaxHits < 0 {
		return fmt.Errorf("sensor: at most %d hits makes no sense: choose 1 or more", o.MaxHits)
	}
	for name, v := range map[string]int{"threshold": o.Threshold, "sweep": o.Sweep, "reflectors": o.Reflectors} {
		if v < 1 || v > MaxThreshold {
			return fmt.Errorf("sensor: %s %d is out of bounds: choose 1 to %d", name, v, MaxThreshold)
		}
	}
	if o.PartyThreshold < 1 || o.PartyThreshold > MaxPartyThreshold {
		return fmt.Errorf("sensor: party_threshold %d is out of bounds: choose 1 to %d", o.PartyThreshold,
			MaxPartyThreshold)
	}
	for name, list := range map[string][]string{"lists": o.Lists, "signatures": o.Signatures,
		"ignore": o.Ignore, "attacks": o.Attacks} {
		if len(list) > MaxRules || slices.Contains(list, "") {
			return fmt.Errorf("sensor: %s has %d texts, or an empty one: name up to %d", name, len(list), MaxRules)
		}
	}
	for i, key := range o.Merge {
		if !slices.Contains([]string{MergeFamily, MergePort, MergeDestination}, key) ||
			slices.Contains(o.Merge[:i], key) {
			return fmt.Errorf("sensor: merge %q is unknown or stands twice: choose from %s, %s, %s",
				key, MergeFamily, MergePort, MergeDestination)
		}
	}
	if name := spelling.Portable(o.Sensor); sanitizeForDisplay(name, hotline.MaxHitName) != name ||
		len(o.Sensor) > hotline.MaxHitName {
		return fmt.Errorf("sensor: name %q is not printable text of up to %d bytes", o.Sensor, hotline.MaxHitName)
	}
	return nil
}

// normalizeRuleNamePrefixes normalises prefixes of IDS rule names: it collapses spaces and removes
// a trailing "*".
func normalizeRuleNamePrefixes(prefixes []string) []string {
	if prefixes == nil {
		return nil
	}
	tidy := make([]string, len(prefixes))
	for i, text := range prefixes {
		tidy[i] = strings.Join(strings.Fields(strings.TrimRight(text, "* \t")), " ")
	}
	return tidy
}

func (o *Options) setDefaults() {
	o.Zone = cmp.Or(o.Zone, time.UTC)
	o.Window = cmp.Or(o.Window, DefaultWindow)
	o.MaxHits = cmp.Or(o.MaxHits, DefaultMaxHits)
	o.Threshold = cmp.Or(o.Threshold, 1)
	o.PartyThreshold = cmp.Or(o.PartyThreshold, DefaultPartyThreshold)
	o.Sweep = cmp.Or(o.Sweep, DefaultSweep)
	o.Reflectors = cmp.Or(o.Reflectors, DefaultReflectors)
	setIfNil(&o.Lists, DefaultLists()...)
	setIfNil(&o.Attacks, DefaultAttacks()...)
	setIfNil(&o.ReflectorPorts, DefaultReflectorPorts()...)
	setIfNil(&o.Merge, MergeFamily)
	setIfNil(&o.Directions, hotline.HitOutbound, hotline.HitUnconfirmed)
	setIfNil(&o.Natures, hotline.HitAttack)
}

func setIfNil[T any](list *[]T, defaults ...T) {
	if *list == nil {
		*list = defaults
	}
}

// Rings reports whether a hit belongs in the triage queue. Settle must have been called.
func (o *Options) Rings(h *hotline.Hit) bool {
	return (slices.Contains(o.Directions, h.Direction) || len(h.SeenFrom()) > 0) && slices.Contains(o.Natures, h.Nature)
}

// passesRuleFilter reports whether Signatures and Ignore let a rule's events through.
func (o *Options) passesRuleFilter(ruleName, category string) bool {
	if startsWithAnyPhrase(ruleName, o.Ignore) || startsWithAnyPhrase(category, o.Ignore) {
		return false
	}
	return len(o.Signatures) == 0 || startsWithAnyPhrase(ruleName, o.Signatures) ||
		startsWithAnyPhrase(category, o.Signatures)
}

func (o *Options) isReflectorPort(port uint16) bool { return slices.Contains(o.ReflectorPorts, port) }
