package main

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
)

type hexBytes []byte

func (b *hexBytes) UnmarshalText(s []byte) (err error) {
	*b, err = hex.DecodeString(string(s))
	return err
}

// A vectorFile is described in CORE §13.
type vectorFile struct {
	Keys    map[string]publicKey
	Context struct {
		Before, Statement, Sender, Tender, Sealing hexBytes
		Log                                        publicKey
		Origin                                     string
	}
	Vectors []vector
}

type vector struct {
	Name, Code  string
	Kind        uint64
	Bytes, Body hexBytes
}

// skipped marks a vector of a rule that a peer need not know (CORE §13 rule 6).
const skipped = refusal("not described in CORE")

// judge compares only the verdict, not the code (CORE §3.5).
func judge(t *testing.T, pattern string, check func(*vectorFile, vector) error) {
	files := must(filepath.Glob("../vectors/" + pattern + ".json"))
	if len(files) == 0 {
		t.Fatal("no vectors")
	}
	for _, file := range files {
		var f vectorFile
		succeeds(t, json.Unmarshal(must(os.ReadFile(file)), &f))
		for _, v := range f.Vectors {
			if err := check(&f, v); err != skipped && (err == nil) != (v.Code == "") {
				t.Errorf("%s: %s: got %v, want %q", filepath.Base(file), v.Name, err, v.Code)
			}
		}
	}
}

func TestStatements(t *testing.T) {
	judge(t, "statements*", func(f *vectorFile, v vector) error {
		s, err := parseStatement(v.Bytes)
		if err != nil {
			return err
		}
		undescribed := bodies[s.Kind] == nil && (v.Body != nil || !s.kind().is(delivered))
		if v.Code != "" && (undescribed || s.Parts != nil && v.Code == "reference") {
			return skipped
		}
		if v.Body != nil {
			if _, err := s.read(kemSeed(f.Context.Sealing)); err != nil {
				return err
			}
		}
		known := map[hash]publicKey{}
		for _, key := range f.Keys {
			known[key.id()] = key
		}
		return s.verify(known)
	})
}

func TestBodies(t *testing.T) {
	judge(t, "bodies*", func(_ *vectorFile, v vector) error {
		if bodies[v.Kind] == nil || v.Kind == kindAutomaticAlert { // judged as a statement
			return skipped
		}
		if !bodies[v.Kind].fits(v.Bytes) {
			return malformed
		}
		return nil
	})
}

func TestDocuments(t *testing.T) {
	judge(t, "conventions*", checkDocument)
	judge(t, "directories*", checkDocument)
}

func checkDocument(f *vectorFile, v vector) error {
	// These are bad only under a lower suite, which admitConvention refuses as a whole.
	if v.Code != "" && pattern(`.* under suite 2|a reader|an officer with a seat`)(v.Name) {
		return skipped
	}
	var n node
	if f.Context.Before != nil {
		if err := n.add(must(parseStatement(f.Context.Before))); err != nil {
			return err
		}
	}
	s, err := parseStatement(v.Bytes)
	switch {
	case err != nil:
		return err
	case s.Convention != n.conventionID:
		return refusal("convention")
	case s.Kind == kindDirectory:
		return n.admitDirectory(s)
	}
	c, err := parseConvention(s)
	if err != nil {
		return err
	}
	return c.follows(n.newestVersion())
}

func TestTenders(t *testing.T) {
	judge(t, "tenders", func(f *vectorFile, v vector) error {
		p, err := parseDelivery(delivery{f.Context.Statement, f.Context.Sender, v.Bytes})
		if err != nil {
			return err
		}
		return p.checkTender(&directory{Generation: 1, Log: f.Context.Log})
	})
}

func TestReceipts(t *testing.T) {
	judge(t, "receipts", func(f *vectorFile, v vector) error {
		r, err := parseProof(v.Bytes)
		if err != nil {
			return err
		}
		p := must(parseDelivery(delivery{f.Context.Statement, f.Context.Sender, f.Context.Tender}))
		return p.checkReceipt(r, "XB", f.Context.Log)
	})
}

func TestCheckpoints(t *testing.T) {
	judge(t, "checkpoints", func(f *vectorFile, v vector) error {
		c, err := parseCheckpoint(string(v.Bytes))
		if err != nil || c.Origin != f.Context.Origin || !c.signedBy(f.Context.Log) {
			return refusal("checkpoint")
		}
		return nil
	})
}
