package spared

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"go4.org/netipx"
	"golang.org/x/net/idna"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
)

// maxFile limits the size of a list. It has room for a million domains.
const maxFile = 32 << 20

// File is a list on disk. A nil File has no list. It is safe for concurrent use.
type File struct {
	path string

	mu   sync.Mutex
	list *List
	read os.FileInfo // of the version in list
}

// NewFile returns the list at a path, without reading it.
func NewFile(path string) *File { return &File{path: path} }

// List returns the list as it is now. It reads the file again only after a change. See [List.Err]
// for a file that is missing or has a fault.
func (f *File) List() *List {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	info, err := os.Stat(f.path)
	if err == nil && os.SameFile(info, f.read) && info.Size() == f.read.Size() && info.ModTime().Equal(f.read.ModTime()) {
		return f.list
	}
	data, err := chain.ReadFile(f.path, maxFile)
	if err != nil {
		return &List{path: f.path, err: fmt.Errorf("the list of spared values cannot be read: %w", err)}
	}
	list, err := Parse(data)
	if err != nil {
		list = &List{err: fmt.Errorf("%s: %w", f.path, err)}
	}
	list.path = f.path
	f.list, f.read = list, info
	return list
}

// Parse reads a MISP warning list, or a text with addresses, networks and domains. In a text, #
// begins a remark, and a line that begins with "block" names values that are never spared.
func Parse(data []byte) (*List, error) {
	text, err := strict.Text(data)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, errors.New("the file is empty, as after a failed download: if it is to name nothing, write a line with # into it")
	}
	b := &builder{List: List{domains: map[string]bool{}, exact: map[string]bool{}, forced: map[string]bool{}}}
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		err = b.readWarningList(text)
	} else {
		err = b.readLines(string(text))
	}
	if err != nil {
		return nil, err
	}
	b.digest = sha256.Sum256(data)
	b.indexParents()
	networks, err := b.spare.IPSet()
	forced, forcedErr := b.force.IPSet()
	b.networks, b.forcedNetworks = networks.Ranges(), forced.Ranges()
	return &b.List, errors.Join(err, forcedErr)
}

// builder collects the entries of a list.
type builder struct {
	List
	spare, force netipx.IPSetBuilder
}

// indexParents fills in [List.below]. Of several names below a domain it takes the first in
// alphabetical order, so that the same list gives the same export.
func (b *builder) indexParents() {
	b.below = map[string]string{}
	for _, names := range []map[string]bool{b.domains, b.exact} {
		for name := range names {
			if strings.Count(name, ".") < 2 || b.forced[name] || !domain().MatchString(name) {
				continue
			}
			_, parent, _ := strings.Cut(name, ".")
			for ; strings.Contains(parent, "."); _, parent, _ = strings.Cut(parent, ".") {
				b.below[parent] = min(name, cmp.Or(b.below[parent], name))
			}
		}
	}
}

// maxFaults limits the faulty lines that are collected. A file with more is of another kind.
const maxFaults = 10

func (b *builder) readLines(text string) error {
	var faults strict.Faults
	for i, line := range strings.Split(text, "\n") {
		if err := b.readLine(line); err != nil {
			faults = append(faults, strict.Fault{Line: i + 1, Text: err.Error()})
		}
		if len(faults) == maxFaults {
			return fmt.Errorf("%w; later lines were not read", faults)
		}
	}
	if faults != nil {
		return faults
	}
	return nil
}

// readLine adds the values of one line, which may have several cells if a spreadsheet saved it. A
// cell that cannot be parsed is an error, because it may be a mistyped value.
func (b *builder) readLine(line string) error {
	if p, err := netip.ParsePrefix(line); err == nil && p == p.Masked() && !p.Addr().Is4In6() {
		b.spare.AddPrefix(p) // long lists are written by programs, and need none of the tidying below
		return nil
	}
	line, _, _ = strings.Cut(line, "#")
	forces, values := false, 0
	for i, cell := range strings.FieldsFunc(line, func(r rune) bool { return r == ',' || r == ';' || r == '\t' }) {
		cell = strict.Bare(strings.Trim(strict.Bare(cell), `"'“”`))
		if first, rest, _ := strings.Cut(cell, " "); i == 0 && strings.EqualFold(first, "block") {
			forces, cell = true, strings.TrimSpace(rest)
		}
		if cell == "" {
			continue
		}
		if err := b.add(cell, forces); err != nil {
			return err
		}
		values++
	}
	if forces && values == 0 {
		return errors.New("block names nothing: write the value behind it, on the same line")
	}
	return nil
}

func (b *builder) add(entry string, forces bool) error {
	networks, domains := &b.spare, b.domains
	if forces {
		networks, domains = &b.force, b.forced
	}
	list, err := strict.Networks(entry)
	if err != nil { // most entries are not defanged, and undoing that is slow
		entry = ipaddr.Refang(entry)
		list, err = strict.Networks(entry)
	}
	for _, p := range list {
		networks.AddPrefix(p)
	}
	if err == nil {
		return nil
	}
	if name := domainIn(entry); name != "" {
		domains[name] = true
		return nil
	}
	if numeric().MatchString(entry) {
		return err
	}
	return fmt.Errorf("%.80q is no address, network or domain: write one on each line, and put # before a remark", entry)
}

var (
	// numeric matches what was meant as an address or a network.
	numeric = lazy.Regexp(`^[0-9a-fA-F]*[.:][0-9a-fA-F.:/ -]*$`)
	domain  = lazy.Regexp(`^([a-z0-9_-]{1,63}\.)+[a-z][a-z0-9-]{1,62}$`)
	toASCII = idna.New(idna.MapForLookup(), idna.StrictDomainName(false), idna.CheckHyphens(false))
)

// domainIn returns the domain of an entry such as Example.org, .example.org or *.example.org, or
// "".
func domainIn(entry string) string {
	name, err := toASCII.ToASCII(strings.Trim(strings.TrimPrefix(entry, "*."), "."))
	if err != nil || !domain().MatchString(name) {
		return ""
	}
	return name
}

// readWarningList reads MISP's format. Its type says how an entry matches.
//
// MISP takes any text as an entry, and its own lists hold typing errors that their user cannot
// correct. So an entry that fits no value is skipped. So is a top-level domain, which would spare
// every attacker below it.
func (b *builder) readWarningList(text []byte) error {
	var file struct {
		Type string         `json:"type"`
		List warningEntries `json:"list"`
	}
	err := json.Unmarshal(text, &file)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		line := 1 + bytes.Count(text[:max(0, syntax.Offset-1)], []byte("\n"))
		return strict.Faults{{Line: line, Text: "this is no valid JSON: " + err.Error()}}
	}
	if err != nil || file.List == nil {
		return errors.New(`this is no MISP warning list: it needs "list", as in MISP's export of a list as JSON`)
	}
	if file.Type != "cidr" && file.Type != "hostname" && file.Type != "string" {
		return fmt.Errorf("a warning list of type %.40q is not read: take one of type cidr, hostname or string", file.Type)
	}
	b.isMISP = true
	for _, entry := range file.List {
		entry = strings.TrimSpace(entry)
		if entry == "" || !b.addWarningEntry(file.Type, entry) {
			b.skipped++
		}
	}
	if b.skipped > 0 && b.skipped == len(file.List) {
		return fmt.Errorf("no entry fits a list of type %s: correct the type, or take another list", file.Type)
	}
	return nil
}

// warningEntries is the "list" of a warning list: an array of values, or an object that maps each
// value to a comment. An element that is no text is left empty.
type warningEntries []string

func (w *warningEntries) UnmarshalJSON(data []byte) error {
	if data[0] == '{' {
		var comments map[string]json.RawMessage
		err := json.Unmarshal(data, &comments)
		*w = slices.AppendSeq([]string{}, maps.Keys(comments))
		return err
	}
	err := json.Unmarshal(data, (*[]string)(w))
	if _, wrongType := errors.AsType[*json.UnmarshalTypeError](err); wrongType && data[0] == '[' {
		return nil
	}
	return err
}

func (b *builder) addWarningEntry(listType, entry string) (ok bool) {
	if p, err := netip.ParsePrefix(entry); err == nil {
		b.spare.AddPrefix(p.Masked()) // as MISP does
		return true
	}
	if a, err := netip.ParseAddr(entry); err == nil {
		b.spare.AddPrefix(ipaddr.Single(a))
		return true
	}
	if listType == "string" {
		b.exact[strings.ToLower(entry)] = true
		return true
	}
	name := domainIn(entry)
	if listType != "hostname" || name == "" {
		return false
	}
	b.domains[name] = true
	return true
}
