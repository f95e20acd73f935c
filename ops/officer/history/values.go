package history

import (
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/glean"
)

// visitTexts calls visit for every text of a body, with those of its excerpts. It walks all fields,
// so that one that is added later cannot be missed. item is set for an entry of a list, a title
// or a ticket.
func visitTexts(v reflect.Value, item bool, visit func(text string, item bool)) {
	switch v.Kind() {
	case reflect.String:
		visit(v.String(), item)
	case reflect.Pointer:
		visitTexts(v.Elem(), item, visit)
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			visitTexts(v.Index(i), true, visit)
		}
	case reflect.Struct:
		if e, ok := v.Interface().(hotline.Excerpt); ok {
			_, body, _ := e.Open() // an excerpt that does not open is refused with its admission
			visitTexts(reflect.ValueOf(body), false, visit)
			return
		}
		for field, value := range v.Fields() {
			if field.IsExported() && !slices.Contains(codeFields, field.Name) {
				visitTexts(value, item || field.Name == "Title" || field.Name == "Ticket", visit)
			}
		}
	}
}

// codeFields lists the fields that hold a code as text, and so say nothing of their own.
var codeFields = []string{"Language", "Protocol", "Key"}

// Mentions returns the IP addresses in all texts of a body, sorted, and the networks in its lists.
func Mentions(b hotline.Body) (addresses []netip.Addr, networks []netip.Prefix) {
	visitTexts(reflect.ValueOf(b), false, func(text string, _ bool) {
		if network, err := netip.ParsePrefix(text); err == nil && !network.IsSingleIP() {
			networks = append(networks, network)
		} else {
			addresses = append(addresses, glean.Addresses(text)...)
		}
	})
	return sortedAddresses(addresses), networks
}

// Names reports whether an indicator or a network is the value that an officer has typed, or holds
// the address that they have typed.
func Names(text, typed string) bool {
	addr, err := netip.ParseAddr(ipaddr.Refang(typed))
	if network, wrong := netip.ParsePrefix(text); err != nil || wrong == nil && !network.IsSingleIP() {
		return text != "" && ipaddr.Plain(text) == ipaddr.Plain(typed)
	}
	return slices.Contains(glean.Addresses(text), addr.Unmap())
}

func sortedAddresses(list []netip.Addr) []netip.Addr {
	slices.SortFunc(list, netip.Addr.Compare)
	return slices.Compact(list)
}

// visitWords calls visit for the addresses, lines and words of a body, in one spelling. telling is
// set if meeting the same again is no accident, as it would be for a greeting.
func visitWords(b hotline.Body, visit func(word string, telling bool)) {
	const shortestItem, shortestName, shortestSentence = 4, 6, 16
	visitWord := func(word string) {
		visit(word, len(word) >= shortestName && strings.ContainsFunc(word, unicode.IsLetter) &&
			strings.ContainsAny(word, "0123456789.@_") && !partOfTime.MatchString(word))
	}
	visitTexts(reflect.ValueOf(b), false, func(text string, item bool) {
		for _, addr := range glean.Addresses(text) {
			visit(addr.String(), true)
		}
		for line := range strings.Lines(strings.ToLower(ipaddr.Refang(text))) {
			line = strings.TrimSpace(line)
			length := utf8.RuneCountInString(line)
			visit(line, length >= shortestSentence || item && length >= shortestItem)
		}
		glean.Words(text, visitWord)
	})
}

// partOfTime matches the words into which the colons of RFC 3339 cut a time.
var partOfTime = regexp.MustCompile(`^(\d{4}-\d\d-\d\dt\d\d|\d\d\.\d+z)$`)

// Words returns the addresses, lines and words of a body, as the keys of Labels spell them.
func Words(b hotline.Body) (list []string) {
	visitWords(b, func(word string, _ bool) { list = append(list, word) })
	return slices.Compact(slices.Sorted(slices.Values(list)))
}

// isName reports whether a word of [Words] is a host name, or something else that tools match, such
// as a hash. Like an address, it is the same thing in every case.
func isName(word string) bool {
	return !strings.ContainsFunc(word, glean.IsSeparator) && strings.ContainsFunc(word, unicode.IsLetter) &&
		len(indicators.FilterUnrecognised([]string{word})) == 0
}

// Texts returns every text of a body.
func Texts(b hotline.Body) (list []string) {
	visitTexts(reflect.ValueOf(b), false, func(text string, _ bool) { list = append(list, text) })
	return list
}

// Undated returns the rows of the case whose time was not observed.
func (c *Case) Undated() (u values.Undated) {
	for _, e := range c.Entries {
		ReadUndated(&u, e.Body)
	}
	return u
}

// ReadUndated adds to u the rows of a body whose time it says was not observed. b may be nil.
func ReadUndated(u *values.Undated, b hotline.Body) {
	if rows := TrafficOf(b).Rows; len(rows) > 0 {
		u.Read(rows, Texts(b))
	}
}

// WordsAndValues is [Words] with those of [Values] that no text spells.
func WordsAndValues(b hotline.Body) []string {
	list := Words(b)
	if e, ok := b.(*hotline.Evidence); ok && e.File != nil {
		list = append(list, e.File.Hash.String())
	}
	return list
}
