package hotline

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline/spelling"
)

// Limits of one Hit. Sensor output is untrusted and may be huge. A feed reader aggregates within
// these limits, and a node refuses a hit that exceeds them before it enters the triage queue.
const (
	// MaxHitAddresses limits the addresses in each of Hit.From and Hit.To. Hit.FromTotal and
	// Hit.ToTotal count all that were seen.
	MaxHitAddresses = 16
	// MaxHitSignatures limits the matched sensor rules that one hit lists.
	MaxHitSignatures = 8
	// MaxHitFlows limits the flow numbers that one hit lists.
	MaxHitFlows = 16
	// MaxHitNotes limits the notes of one hit.
	MaxHitNotes = 10
	// MaxHitText limits each signature and each note, in bytes of UTF-8.
	MaxHitText = 200
	// MaxHitName limits Source, Sensor and Protocol, in bytes of UTF-8.
	MaxHitName = 64
	// MaxHitTotal limits FromTotal, ToTotal and PortTotal. A feed reader stops counting distinct
	// values there, so this total means "this many or more".
	MaxHitTotal = 4096
	// HitKeyLength is the length of Key: SHA-256 in lower-case hexadecimal.
	HitKeyLength = 64
	// MaxHitCountries limits the pairs of address and country in a HitHint.
	MaxHitCountries = 2 * MaxHitAddresses
)

// HitDirection says whether the two ends of the traffic are inside or outside the party's networks,
// according to its own prefix list. The ends are attacker and target if the sensor names them,
// otherwise the packet's source and destination (see Hit.RolesConfirmed). The values are signed and
// must never change.
type HitDirection uint

const (
	// HitOutbound is traffic that leaves the party's territory: the party may owe a warning.
	HitOutbound HitDirection = 1
	// HitInbound is traffic that enters the party's territory from abroad.
	HitInbound HitDirection = 2
	// HitInternal is traffic that begins and ends in the party's territory.
	HitInternal HitDirection = 3
	// HitForeign is traffic that a sensor of the party saw between two addresses abroad.
	HitForeign HitDirection = 4
	// HitUnconfirmed means that the direction is unknown: no prefixes are configured, or the
	// deciding address is private and the sensor's location is not configured.
	HitUnconfirmed HitDirection = 5
)

// String returns the direction as one word, such as "outbound".
func (d HitDirection) String() string {
	return enumName(d, "direction-%d", "outbound", "inbound", "internal", "foreign", "unconfirmed")
}

// HitDirectionByName returns the direction with this word, or 0.
func HitDirectionByName(word string) HitDirection { return enumByName(word, HitUnconfirmed) }

// HitEvidence says whether a hit comes from observed traffic or only from a list of addresses.
type HitEvidence uint

const (
	// HitObserved means that a rule matched the traffic itself.
	HitObserved HitEvidence = 1
	// HitListed means only that the address is on a reputation list; what it did here is unknown.
	HitListed HitEvidence = 2
)

// String returns the evidence as one word: "observed" or "listed".
func (e HitEvidence) String() string { return enumName(e, "evidence-%d", "observed", "listed") }

// HitNature distinguishes a possible attack from traffic that only looks like one. The codes are
// signed and keep their meaning forever.
type HitNature uint

const (
	// HitAttack is a possible attack by the addresses in From.
	HitAttack HitNature = 1
	// HitReflector is the answer of an abused service to a forged sender. The addresses in From
	// were abused; the attacker is unknown.
	HitReflector HitNature = 2
	// HitInfected is a host under foreign control that calls home, for example to a sinkhole. The
	// addresses in To were not attacked.
	HitInfected HitNature = 3
	// HitExposure is a service that could be abused, found by a scan. No incident has happened.
	HitExposure HitNature = 4
	// HitOther is reported misuse of another kind, such as a phishing page.
	HitOther HitNature = 5
)

// hitNatures lists the names of the natures by number. Operators read them, and configurations
// contain them.
var hitNatures = []string{"", "attack", "reflector", "infected", "exposure", "other"}

// String returns the nature as one word, such as "attack", and "unstated" for 0.
func (n HitNature) String() string {
	switch {
	case n == 0:
		return "unstated"
	case int(n) < len(hitNatures):
		return hitNatures[n]
	}
	return fmt.Sprintf("nature-%d", uint(n))
}

// HitNatureByName returns the nature with the given name: a possible attack, or a kind of traffic
// that only looks like one.
func HitNatureByName(name string) (HitNature, bool) {
	i := slices.Index(hitNatures, name)
	return HitNature(max(i, 0)), i > 0
}

// HitParties is the value of HitHint.Table if the hint comes from the network lists that the
// parties publish.
const HitParties = "parties"

// HitHint holds the countries of a hit's addresses, from a geolocation table. No decision uses it:
// tables disagree on some addresses, and show only where a network is registered.
type HitHint struct {
	// Table names the source: a table file with its date, "feed" if the feed supplied the
	// countries, or HitParties.
	Table string `cbor:"1,keyasint" json:"table"`
	// Built is when the table was built, in Unix milliseconds; 0 if it does not say.
	Built int64 `cbor:"2,keyasint,omitempty" json:"built,omitempty"`
	// Countries have the form "ADDRESS=CC". An address appears twice if two parties list its
	// network.
	Countries []string `cbor:"3,keyasint" json:"countries"`
}

// Hit is one aggregated sensor observation. It waits in a party's triage queue, which is not
// logged, and becomes a log entry only when an officer adopts it. Until then it is unverified
// machine output.
type Hit struct {
	// Key is the hexadecimal SHA-256 of the fields that identify the event, so that reading the
	// same input again yields the same hit and no second alarm.
	Key string `cbor:"1,keyasint" json:"key"`
	// Source is the kind of feed that reported the hit, such as "suricata".
	Source string `cbor:"2,keyasint" json:"source"`
	// Sensor is the sensor's own name, or empty where the feed does not say.
	Sensor string `cbor:"3,keyasint,omitempty" json:"sensor,omitempty"`
	// First and Last are the times of the earliest and the latest event, in Unix milliseconds by
	// the sensor's clock.
	First int64 `cbor:"4,keyasint" json:"first"`
	Last  int64 `cbor:"5,keyasint" json:"last"`
	// Count is the number of events; several signatures that matched one packet are one event.
	Count uint64 `cbor:"6,keyasint" json:"count"`
	// Direction is derived from the party's list of its own network prefixes.
	Direction HitDirection `cbor:"7,keyasint" json:"direction"`
	// RolesConfirmed is true if the sensor named attacker and target. Otherwise From is merely the
	// source of the matching packet, and could be the victim replying.
	RolesConfirmed bool `cbor:"8,keyasint" json:"roles_confirmed"`
	// From and To are addresses in the form of netip.Addr, each at most once, in the order seen.
	From      []string `cbor:"9,keyasint" json:"from"`
	FromTotal uint     `cbor:"10,keyasint" json:"from_total"`
	To        []string `cbor:"11,keyasint" json:"to"`
	ToTotal   uint     `cbor:"12,keyasint" json:"to_total"`
	// Protocol is the transport in upper case, such as "TCP".
	Protocol string `cbor:"13,keyasint" json:"protocol"`
	// Port is the destination port. It is 0 if the events have different ports or the protocol has
	// none.
	Port uint16 `cbor:"14,keyasint,omitempty" json:"port,omitempty"`
	// PortTotal is the number of distinct destination ports.
	PortTotal uint `cbor:"15,keyasint,omitempty" json:"port_total,omitempty"`
	// Signatures are the texts of the rules that matched, each at most once, in the order seen.
	Signatures []string    `cbor:"16,keyasint" json:"signatures"`
	Evidence   HitEvidence `cbor:"17,keyasint" json:"evidence"`
	// DestinationKnown is true if the owner of every address in To can be found: the address is
	// public, or private and declared by the party as its own. It names no owner and no state.
	DestinationKnown bool `cbor:"18,keyasint" json:"destination_known"`
	// Flows are the sensor's flow numbers, so that the operator finds the packets again.
	Flows []uint64 `cbor:"19,keyasint,omitempty" json:"flows,omitempty"`
	// Notes are human-readable caveats about this hit's evidence.
	Notes []string `cbor:"20,keyasint,omitempty" json:"notes,omitempty"`
	// Nature tells an attack from other traffic, such as that of an infected host or a reflector.
	// It is 0 if the sensor or reporter does not state it.
	Nature HitNature `cbor:"21,keyasint,omitempty" json:"nature,omitempty"`
	// Territory is the hexadecimal SHA-256 of the prefix list by which Direction was judged; empty
	// if there was none.
	Territory string `cbor:"22,keyasint,omitempty" json:"territory,omitempty"`
	// Hint holds the countries of the addresses; nil without a table.
	Hint *HitHint `cbor:"23,keyasint,omitempty" json:"hint,omitempty"`
	// Reporter is the role name of whoever submitted the hit. The node sets it, and leaves it empty
	// for its own sensors.
	Reporter string `cbor:"24,keyasint,omitempty" json:"reporter,omitempty"`
}

// SeenFrom returns the parties whose published networks contain the source addresses of an inbound
// hit, or nil.
func (h *Hit) SeenFrom() (list []Party) {
	if h.Direction != HitInbound || h.Hint == nil || h.Hint.Table != HitParties {
		return nil
	}
	for _, c := range h.Hint.Countries {
		_, code, _ := strings.Cut(c, "=")
		if !slices.Contains(list, Party(code)) {
			list = append(list, Party(code))
		}
	}
	return list
}

// Portable returns a copy of the hit that every release accepts: "?" replaces each character that
// is newer than Unicode 15. Call it before a hit is proposed or signed. A nil hit stays nil.
func (h *Hit) Portable() *Hit {
	if h == nil {
		return nil
	}
	c := *h
	c.Signatures = slices.Clone(h.Signatures)
	c.Notes = slices.Clone(h.Notes)
	texts := []*string{&c.Source, &c.Sensor, &c.Protocol}
	for _, list := range [][]string{c.Signatures, c.Notes} {
		for i := range list {
			texts = append(texts, &list[i])
		}
	}
	if h.Hint != nil {
		c.Hint = new(*h.Hint)
		texts = append(texts, &c.Hint.Table)
	}
	for _, text := range texts {
		*text = spelling.Portable(*text)
	}
	return &c
}

// Validate returns an error for the first broken rule. The error refuses only this hit.
func (h *Hit) Validate() error {
	return prefixError(cmp.Or(h.validateKeyAndNames(), h.validateTimes(), h.validateCodes(),
		h.validateAddressesAndFlows(), h.validateTexts()), "hit")
}

func (h *Hit) validateKeyAndNames() error {
	if len(h.Key) != HitKeyLength {
		return fmt.Errorf("key has %d characters, want %d", len(h.Key), HitKeyLength)
	}
	if !isLowerHex(h.Key, HitKeyLength) {
		return errors.New("key is not lower-case hexadecimal")
	}
	if h.Source == "" {
		return errors.New("source is empty")
	}
	if h.Protocol == "" {
		return errors.New("protocol is empty")
	}
	if h.Territory != "" && !isLowerHex(h.Territory, HitKeyLength) {
		return errors.New("territory is no hash in lower-case hexadecimal")
	}
	if h.Reporter != "" && !isValidRoleName(h.Reporter) {
		return fmt.Errorf("reporter %q is no role name", truncateHitName(h.Reporter))
	}
	for _, name := range []string{h.Source, h.Sensor, h.Protocol} {
		if err := checkHitText(name, MaxHitName); err != nil {
			return err
		}
	}
	return nil
}

func (h *Hit) validateTimes() error {
	if h.First <= 0 {
		return fmt.Errorf("first is %d, want a time after 1970", h.First)
	}
	if h.Last < h.First {
		return fmt.Errorf("last %d is before first %d", h.Last, h.First)
	}
	if h.Count == 0 {
		return errors.New("count is 0")
	}
	return nil
}

func (h *Hit) validateCodes() error {
	if h.Direction < HitOutbound || h.Direction > HitUnconfirmed {
		return fmt.Errorf("direction %d is not known", uint(h.Direction))
	}
	if h.Evidence != HitObserved && h.Evidence != HitListed {
		return fmt.Errorf("evidence %d is not known", uint(h.Evidence))
	}
	if h.Nature > HitOther {
		return fmt.Errorf("nature %d is not known", uint(h.Nature))
	}
	if h.Port != 0 && h.PortTotal != 1 {
		return fmt.Errorf("port %d is given together with a total of %d ports", h.Port, h.PortTotal)
	}
	if h.PortTotal > MaxHitTotal {
		return fmt.Errorf("port total %d exceeds %d", h.PortTotal, MaxHitTotal)
	}
	return nil
}

func (h *Hit) validateAddressesAndFlows() error {
	if err := checkHitAddresses("from", h.From, h.FromTotal, 1); err != nil {
		return err
	}
	if err := checkHitAddresses("to", h.To, h.ToTotal, 0); err != nil {
		return err
	}
	if len(h.Flows) > MaxHitFlows {
		return fmt.Errorf("%d flows exceed %d", len(h.Flows), MaxHitFlows)
	}
	return nil
}

func (h *Hit) validateTexts() error {
	if len(h.Signatures) == 0 {
		return errors.New("no signature is given")
	}
	if err := checkHitTexts("signature", h.Signatures, MaxHitSignatures); err != nil {
		return err
	}
	if err := checkHitTexts("note", h.Notes, MaxHitNotes); err != nil || h.Hint == nil {
		return err
	}
	return h.Hint.validate()
}

func (t *HitHint) validate() error {
	if t.Table == "" || len(t.Countries) == 0 {
		return errors.New("a hint names no table, or says nothing")
	}
	if err := checkHitText(t.Table, MaxHitName); err != nil {
		return err
	}
	if t.Built < 0 || len(t.Countries) > MaxHitCountries {
		return fmt.Errorf("a hint built at %d with %d countries is out of bounds", t.Built, len(t.Countries))
	}
	for _, c := range t.Countries {
		text, country, _ := strings.Cut(c, "=")
		if !isCanonicalIPAddress(text) || len(country) != 2 ||
			strings.Trim(country, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
			return fmt.Errorf("hint %q is not ADDRESS=CC", truncateHitName(c))
		}
	}
	return nil
}

func truncateHitName(text string) string { return text[:min(len(text), MaxHitName)] }

// checkHitAddresses checks the source or destination addresses of a hit: between minListed and
// MaxHitAddresses distinct, canonical addresses, and a total no smaller than their number. The list
// may be empty in a report that withholds the addresses, and for an exposed service.
func checkHitAddresses(fieldName string, listed []string, totalSeen uint, minListed int) error {
	if len(listed) < minListed || len(listed) > MaxHitAddresses {
		return fmt.Errorf("%s has %d addresses, want %d to %d", fieldName, len(listed), minListed, MaxHitAddresses)
	}
	if totalSeen < uint(len(listed)) || totalSeen > MaxHitTotal || (len(listed) == 0 && totalSeen > 0) {
		return fmt.Errorf("%s total is %d, want %d to %d", fieldName, totalSeen, len(listed), MaxHitTotal)
	}
	for i, text := range listed {
		if !isCanonicalIPAddress(text) {
			return fmt.Errorf("%s address %q is not in its one written form", fieldName, text)
		}
		if slices.Contains(listed[:i], text) {
			return fmt.Errorf("%s address %s is given twice", fieldName, text)
		}
	}
	return nil
}

func checkHitTexts(what string, list []string, bound int) error {
	if len(list) > bound {
		return fmt.Errorf("%d %ss exceed %d", len(list), what, bound)
	}
	for _, text := range list {
		if text == "" {
			return fmt.Errorf("a %s is empty", what)
		}
		if err := checkHitText(text, MaxHitText); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
	}
	return nil
}

// checkHitText refuses unprintable characters. Sensors quote attacker-controlled text, which could
// manipulate a terminal or inject a line.
func checkHitText(text string, maxBytes int) error {
	if len(text) > maxBytes {
		return fmt.Errorf("text of %d bytes exceeds %d", len(text), maxBytes)
	}
	if !utf8.ValidString(text) {
		return errors.New("text is not UTF-8")
	}
	for _, r := range text {
		if !spelling.IsPrintable(r) {
			return fmt.Errorf("text holds the unprintable character %U", r)
		}
	}
	return nil
}

// isLowerHex reports whether s consists of exactly n lower-case hexadecimal digits.
func isLowerHex(s string, n int) bool {
	return len(s) == n && strings.Trim(s, "0123456789abcdef") == ""
}
