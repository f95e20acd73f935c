package indicators

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/ops/input/ipaddr"
)

// Limits on the values in the combinations of one pattern, and of all patterns of a report.
const (
	maxPatternValues = 1_000_000
	maxReportValues  = 16 * maxFindings
)

// addIndicator adds a traffic record for each way in which the pattern of an indicator can match.
func (r *stixReader) addIndicator(o *inputObject) {
	from, text := r.inheritedMetadata(o, 0), string(o.Pattern)
	o.Pattern = "" // the records take its place
	r.hold(-sizeOfTexts(text))
	if o.foreignPattern {
		r.addTrafficRecord(trafficRecord{reportMetadata: from, ends: addressesInText(text)})
		return
	}
	tree, err := parsePattern(text)
	var terms []conjunction
	if err == nil {
		budget := min(4096+16*len(text), maxPatternValues, maxReportValues-r.patternValues)
		x := patternExpander{budget: budget}
		terms, err = x.expandToConjunctions(tree)
		r.patternValues += budget - max(x.budget, 0)
	}
	if err != nil {
		r.noteUnreadablePart("a pattern cannot be read%s: %v, in %.60q", formatMentionedAddresses(text), err, o.ID)
		return
	}
	// listed keeps a pattern such as "source is A or destination is A" from naming A twice.
	listed := map[endpoint]bool{}
	for _, t := range terms {
		if r.excess != nil {
			return
		}
		k := r.recordFromConjunction(t, from)
		if len(k.ends) == 1 {
			e := endpoint{net: k.ends[0].net, void: k.ends[0].void}
			if listed[e] {
				continue
			}
			listed[e] = true
		}
		for i := range k.ends {
			if r.attacked[o.ID] {
				k.ends[i].role = roleVictim
			}
		}
		r.addTrafficRecord(k)
	}
}

// trafficField says what the object path in a STIX comparison refers to, such as the traffic's
// source or port.
type trafficField int

const (
	propertyOther       trafficField = iota
	propertyAddress                  // the property's value must be an IP address
	propertyHost                     // the property's value is a host name, a URL or an address
	propertySource                   // the traffic's source: a host name, a URL or an address
	propertyDestination              // the traffic's destination: a host name, a URL or an address
	propertyPort
	propertyProtocol
	propertyStart
	propertyMention // any other property with an address in its value
)

func comparedTrafficField(c *patternComparison) trafficField {
	object, path, _ := strings.Cut(c.Path, ":")
	value := path == "value" || strings.HasSuffix(path, ".value")
	switch {
	case value && strings.HasPrefix(path, "src_ref."), value && strings.Contains(path, ".src_ref."):
		return propertySource
	case value && strings.HasPrefix(path, "dst_ref."), value && strings.Contains(path, ".dst_ref."):
		return propertyDestination
	case path == "value" && (object == "ipv4-addr" || object == "ipv6-addr"):
		return propertyAddress
	case value && slices.Contains([]string{"domain-name", "url", "hostname", "x-opencti-hostname"}, object):
		return propertyHost
	case path == "x_misp_ip", strings.HasSuffix(path, ".misp_ip"):
		return propertyHost
	case c.Path == "network-traffic:dst_port":
		return propertyPort
	case c.Path == "network-traffic:protocols":
		return propertyProtocol
	case c.Path == "network-traffic:start":
		return propertyStart
	case slices.ContainsFunc(c.Values, func(v string) bool { return addressesInText(v) != nil }):
		return propertyMention
	}
	return propertyOther
}

// condition is a comparison in a STIX pattern that concerns addresses.
type condition struct {
	*patternComparison
	property trafficField
}

// conjunction is one way in which a STIX pattern can match: a list of conditions that must all
// hold.
type conjunction []condition

func (t conjunction) hasProperty(p trafficField) bool {
	return slices.ContainsFunc(t, func(c condition) bool { return c.property == p })
}

// patternExpander rewrites a STIX pattern in disjunctive normal form. That form can grow
// exponentially, so budget limits the number of values in it.
type patternExpander struct{ budget int }

var errTooManyTerms = errors.New("it has too many combinations")

func (x *patternExpander) expandToConjunctions(n *patternNode) ([]conjunction, error) {
	if n.Op == patternCompare {
		if p := comparedTrafficField(&n.Comparison); p != propertyOther {
			return []conjunction{{{&n.Comparison, p}}}, nil
		}
		return []conjunction{nil}, nil
	}
	var all []conjunction
	for i, child := range n.Children {
		next, err := x.expandToConjunctions(child)
		switch {
		case err != nil:
			return nil, err
		case i == 0:
			all = next
		case n.Op == patternAnd, n.Op == patternSequence && areSourceAndDestination(all, next):
			if all, err = x.crossProduct(all, next); err != nil {
				return nil, err
			}
		case len(next) > 1 || len(next[0]) > 0 || len(all[len(all)-1]) > 0:
			all = append(all, next...)
		}
	}
	return all, nil
}

// areSourceAndDestination reports whether one observation names only sources and the other only
// destinations. Producers split one connection in this way.
func areSourceAndDestination(a, b []conjunction) bool {
	only := func(terms []conjunction, with, without trafficField) bool {
		return !slices.ContainsFunc(terms, func(t conjunction) bool {
			return !t.hasProperty(with) || t.hasProperty(without)
		})
	}
	return only(b, propertyDestination, propertySource) && only(a, propertySource, propertyDestination) ||
		only(b, propertySource, propertyDestination) && only(a, propertyDestination, propertySource)
}

func (x *patternExpander) crossProduct(left, right []conjunction) (all []conjunction, err error) {
	for _, a := range left {
		for _, b := range right {
			t := slices.Concat(a, b)
			x.budget--
			for _, c := range t {
				x.budget -= 1 + len(c.Values)
			}
			if x.budget < 0 {
				return nil, errTooManyTerms
			}
			all = append(all, t)
		}
	}
	return all, nil
}

func (r *stixReader) recordFromConjunction(t conjunction, from reportMetadata) trafficRecord {
	k := trafficRecord{reportMetadata: from}
	roles := map[trafficField]trafficRole{propertyAddress: roleListed, propertyHost: roleListed,
		propertySource: roleSource, propertyDestination: roleDestination}
	if t.hasProperty(propertyDestination) && !t.hasProperty(propertySource) {
		roles[propertyAddress] = roleSource
	}
	for _, c := range t {
		equal := !c.Negated && (c.Operator == "=" || c.Operator == "IN")
		part, isEndpoint := roles[c.property]
		for _, value := range c.Values {
			switch {
			case isEndpoint:
				k.ends = append(k.ends, r.endpointOfCondition(c, value, part))
			case c.property == propertyMention:
				k.ends = append(k.ends, addressesInText(value)...)
			case !equal:
			case c.property == propertyPort:
				k.addPort(value)
			case c.property == propertyProtocol:
				k.addProtocol(value)
			case c.property == propertyStart:
				k.setActivityTime(firstValidTime(looseString(value)))
			}
		}
	}
	return k
}

// endpointOfCondition returns the IP address or network that a comparison in a STIX pattern tests
// for.
func (r *stixReader) endpointOfCondition(c condition, value string, role trafficRole) endpoint {
	e := endpoint{role: role}
	if c.Negated {
		e.void = whyExcluded
	}
	switch c.Operator {
	case "LIKE":
		value = likeToCIDR(value)
	case "MATCHES":
		value = strings.ReplaceAll(strings.Trim(value, "^$"), `\.`, ".")
	case "<", ">", "<=", ">=":
		e.void = whyMentioned
	}
	numeric := strings.Trim(value, "0123456789.") == "" && strings.Count(value, ".") == 3
	if e.net = ipaddr.Of(value); !e.net.IsValid() && (c.property == propertyAddress || numeric) {
		r.parseAddressOrNetwork(value)
	}
	return e
}

// likeToCIDR converts the operand of a STIX LIKE comparison, such as "198.51.100.%", to a network,
// "198.51.100.0/24". A URL loses its trailing "%", and other values are unchanged.
func likeToCIDR(value string) string {
	start, open := strings.CutSuffix(value, "%")
	if n := strings.Count(start, "."); open && n <= 3 && strings.HasSuffix(start, ".") {
		return fmt.Sprintf("%s0%s/%d", start, strings.Repeat(".0", 3-n), 8*n)
	}
	if strings.Contains(start, "/") {
		return start // A value with a slash is a URL, so only the trailing wildcard is removed.
	}
	return value
}
