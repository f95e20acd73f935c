package export

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// WriteCaseExport writes the case export of case id (SPEC §7.6) from the export in dir to the new
// directory outDir: all common entries, all entries of the case, and rejects of its statements
// outside the case. Hidden entries stay hidden. An export without any entry of the case is refused.
// WriteCaseExport reads the export twice and holds the ids of the case's statements in memory.
func WriteCaseExport(dir, outDir string, id hotline.CaseID) error {
	x, err := Open(dir)
	if err != nil {
		return err
	}
	defer x.Close()
	found := false
	err = x.scanLeavesAndCheckRoot(func(_ Leaf, e *hotline.Entry, _ any) error {
		found = found || e != nil && e.Scope.Case != nil && *e.Scope.Case == id
		return nil
	})
	if err != nil {
		return err
	}
	if !found {
		return fmt.Errorf("export: %s shows nothing of case %s: name a case that is in it", dir, id)
	}
	return x.WriteCaseExport(outDir, id)
}

// WriteCaseExport writes the case export in a single pass, even if x has no entry of the case. It
// fails if x is the export of another case.
func (x *Dir) WriteCaseExport(outDir string, id hotline.CaseID) error {
	h, err := x.headOfCase(id)
	if err != nil {
		return err
	}
	return WriteFilteredExport(x, outDir, h, CaseFilter(id))
}

// headOfCase returns the head of a case export that is made of x.
func (x *Dir) headOfCase(id hotline.CaseID) (Head, error) {
	h := x.Head
	if h.Case != "" && h.Case != id.Key() {
		return h, fmt.Errorf("export: %s is of case %s, not of %s", x.Path, AbbreviateCaseKey(h.Case), id)
	}
	h.Kind, h.Case = Case, id.Key()
	return h, nil
}

// CaseFilter returns the filter that selects the entries of a case export (SPEC §7.6 rule 8).
func CaseFilter(id hotline.CaseID) filter {
	said := map[hotline.ID]bool{} // ids of the statements in the case
	return func(e *hotline.Entry, content any) bool {
		switch s := &e.Scope; {
		case s.Class == hotline.ScopeCommon:
			return true
		case s.Case != nil && *s.Case == id:
			if st := StatementOf(content); st != nil {
				said[st.ID] = true
			}
			return true
		}
		st := StatementOf(content)
		return st != nil && st.Header.Kind == hotline.KindReject && said[*st.Header.Re]
	}
}

// StatementOf returns the statement in a sent, received or brought entry, or nil.
func StatementOf(content any) *hotline.Statement {
	var raw []byte
	switch x := content.(type) {
	case *hotline.Sent:
		raw = x.Statement
	case *hotline.Received:
		raw = x.Statement
	case *hotline.Brought:
		raw = x.Statement
	default:
		return nil
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil
	}
	return st
}

// ParseCase parses PARTY/ID, the id in 64 lower-case hexadecimal digits.
func ParseCase(s string) (id hotline.CaseID, err error) {
	party, digits, ok := strings.Cut(s, "/")
	id.Party = hotline.Party(party)
	if id.ID, err = ParseID(digits); err != nil || !ok || !id.Party.Valid() || id.ID.IsZero() {
		return id, errors.New("a case is PARTY/ID with 64 lower-case hexadecimal digits")
	}
	return id, nil
}

// FindCase returns the case whose name begins with name, if the exports in dirs hold exactly one.
// name is the beginning of an id, or of PARTY/ID, with at least hotline.MinIDDigits digits of the
// id. If no case begins so, it may be the id of a statement in the case. FindCase reads each export
// once.
func FindCase(dirs []string, name string) (hotline.CaseID, error) {
	return new(Trails).FindCase(dirs, name)
}

// FindCase is like the function of that name. On its way it notes the forwarded requests.
func (t *Trails) FindCase(dirs []string, name string) (hotline.CaseID, error) {
	*t = Trails{dirs: dirs, onward: map[hotline.ID][]hotline.CaseID{}}
	party, digits, ok := strings.Cut(name, "/")
	if !ok {
		party, digits = "", name
	}
	if len(digits) < hotline.MinIDDigits || len(digits) > 64 || strings.Trim(digits, "0123456789abcdef") != "" {
		return hotline.CaseID{},
			fmt.Errorf("%q is no case: write PARTY/ID, or the id, with at least %d lower-case hexadecimal digits of it",
				name, hotline.MinIDDigits)
	}
	var found, byStatement []hotline.CaseID
	var outside *hotline.Statement // one that has the id, but no case
	note := func(list *[]hotline.CaseID, c *hotline.CaseID, id hotline.ID) {
		if c != nil && strings.HasPrefix(id.String(), digits) && (party == "" || string(c.Party) == party) &&
			len(*list) < 2 && !slices.Contains(*list, *c) {
			*list = append(*list, *c)
		}
	}
	for _, dir := range dirs {
		x, err := Open(dir)
		if err != nil {
			return hotline.CaseID{}, err
		}
		err = x.scanLeavesAndCheckRoot(func(_ Leaf, e *hotline.Entry, content any) error {
			if e == nil {
				return nil
			}
			if e.Scope.Case != nil {
				note(&found, e.Scope.Case, e.Scope.Case.ID)
			}
			st := StatementOf(content)
			if st == nil {
				return nil
			}
			t.noteIfForwarded(st)
			if e.Scope.Case != nil {
				note(&byStatement, st.InCase(), st.ID)
			} else if outside == nil && st.InCase() == nil && strings.HasPrefix(st.ID.String(), digits) {
				outside = st
			}
			return nil
		})
		x.Close()
		if err != nil {
			return hotline.CaseID{}, err
		}
	}
	if len(found) == 0 {
		found = byStatement
	}
	switch len(found) {
	case 0:
		if outside != nil {
			return hotline.CaseID{}, fmt.Errorf("%s %s of %s belongs to no case: look for its id in the output of "+
				"hotline-audit verdicts or replay", outside.Header.Kind, outside.ID.Short(), outside.Header.From)
		}
		return hotline.CaseID{},
			fmt.Errorf("no case in these exports is called %s: see the chronology of hotline-audit replay", name)
	case 1:
		return found[0], nil
	}
	return hotline.CaseID{}, fmt.Errorf("several cases begin with %s: give more digits", name)
}

// CaseKey returns the full PARTY/ID of a case, or "" for nil.
func CaseKey(id *hotline.CaseID) string {
	if id == nil {
		return ""
	}
	return id.Key()
}

// AbbreviateCaseKey abbreviates a PARTY/ID for display.
func AbbreviateCaseKey(key string) string {
	if id, err := ParseCase(key); err == nil {
		return id.String()
	}
	return key
}
