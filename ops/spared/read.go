package spared

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"sync"

	"go4.org/netipx"
	"golang.org/x/net/idna"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/chain"
	"example.org/hotline/ops/internal/defang"
	"example.org/hotline/ops/internal/ipvalue"
	"example.org/hotline/ops/strict"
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
		return &List{err: fmt.Errorf("the list of spared values cannot be read: %w", err)}
	}
	list, err := Parse(data)
	if err != nil {
		return &List{err: fmt.Errorf("%s: %w", f.path, err)}
	}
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
		entry = defang.Undo(entry)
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
func (b *builder) readWarningList(text []byte) error {
	lineAt := func(offset int) int { return 1 + bytes.Count(text[:max(0, offset)], []byte("\n")) }
	var file struct {
		Type string   `json:"type"`
		List []string `json:"list"`
	}
	err := json.Unmarshal(text, &file)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return strict.Faults{{Line: lineAt(int(syntax.Offset) - 1), Text: "this is no valid JSON: " + err.Error()}}
	}
	if err != nil || file.List == nil {
		return errors.New(`this is no MISP warning list: it needs "list", with a text for each entry`)
	}
	if file.Type != "cidr" && file.Type != "hostname" && file.Type != "string" {
		return fmt.Errorf("a warning list of type %.40q is not read: take one of type cidr, hostname or string", file.Type)
	}
	for _, entry := range file.List {
		if !b.addWarningEntry(file.Type, strings.TrimSpace(entry)) {
			return strict.Faults{{Line: lineAt(bytes.Index(text, []byte(`"`+entry+`"`))),
				Text: fmt.Sprintf("%.80q does not fit a list of type %s: correct or remove it", entry, file.Type)}}
		}
	}
	return nil
}

func (b *builder) addWarningEntry(listType, entry string) (ok bool) {
	if p, err := netip.ParsePrefix(entry); err == nil {
		b.spare.AddPrefix(p.Masked()) // as MISP does
		return true
	}
	if a, err := netip.ParseAddr(entry); err == nil {
		b.spare.AddPrefix(ipvalue.Single(a))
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
