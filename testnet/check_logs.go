package testnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/desk"
)

// Logged is one entry of an exported log.
type Logged struct {
	Index   uint64
	Raw     []byte
	Entry   *hotline.Entry
	Content any // the entry's content, as hotline.DecodeEntry returns it
	// Statement is the statement that was sent or received, or nil if the entry holds none.
	Statement *hotline.Statement
}

// Logs are the exported logs of all parties.
type Logs map[hotline.Party][]Logged

// ReadLog decodes the entries of one log.
func ReadLog(entries [][]byte) ([]Logged, error) {
	list := make([]Logged, len(entries))
	for i, raw := range entries {
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i, err)
		}
		list[i] = Logged{Index: uint64(i), Raw: raw, Entry: e, Content: content}
		switch c := content.(type) {
		case *hotline.Sent:
			list[i].Statement, err = hotline.Parse(c.Statement)
		case *hotline.Received:
			list[i].Statement, err = hotline.Parse(c.Statement)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i, err)
		}
	}
	return list, nil
}

// contentsOf returns the contents of a log's entries of one type.
func contentsOf[T any](log []Logged) (list []T) {
	for _, e := range log {
		if c, ok := e.Content.(T); ok {
			list = append(list, c)
		}
	}
	return list
}

// exportAndAudit exports the log of every node into dir, checks that the nodes of a party agree,
// audits all logs, and returns the longest log of each party. All exports must be of one moment:
// otherwise a statement sent after the peer's export would seem lost.
func (w *Network) exportAndAudit(ctx context.Context, dir string) (Logs, error) {
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeoutCause(ctx, waitLimit, errors.New("the logs grow without an end"))
	defer cancel()
	for {
		all, dirs, err := w.exportAll(ctx, dir)
		if err != nil {
			return nil, err
		}
		grown := false
		err = w.awaitEachStatus(ctx, "%s says how long its log is", func(p *Party, s *desk.StatusView) error {
			grown = grown || s.Size > uint64(len(all[p.Code]))
			return nil
		})
		if err != nil {
			return nil, err
		}
		if !grown {
			return all, w.auditExports(ctx, dirs)
		}
		if err := os.RemoveAll(dir); err != nil {
			return nil, err
		}
	}
}

// exportAll returns the longest log of each party, and the directories of these exports.
func (w *Network) exportAll(ctx context.Context, dir string) (all Logs, dirs []string, err error) {
	all, longest := Logs{}, map[hotline.Party]string{}
	for _, p := range w.Parties {
		for _, n := range p.Nodes {
			at := filepath.Join(dir, n.Name)
			var entries [][]byte
			err := pollUntil(ctx, "the log of "+n.Name+" is exported", func() (err error) {
				// The export is retried, because a node on a busy machine may not answer in time.
				entries, err = n.exportLog(ctx, at)
				return err
			})
			if err != nil {
				return nil, nil, err
			}
			log, err := ReadLog(entries)
			if err == nil {
				err = CheckAgreement(all[p.Code], log)
			}
			if err != nil {
				return nil, nil, fmt.Errorf("log of %s: %w", n.Name, err)
			}
			if len(log) > len(all[p.Code]) {
				all[p.Code], longest[p.Code] = log, at
			}
		}
	}
	return all, slices.Sorted(maps.Values(longest)), nil
}

// exportLog writes a full export of the log from this node alone.
func (n *Node) exportLog(ctx context.Context, dir string) ([][]byte, error) {
	auditor := n.party.Officer("U1").cloneConnectedTo(n)
	defer auditor.close()
	return n.party.exportLogAs(ctx, auditor, dir)
}

// auditExports audits exports. A broken rule or proof is an error; a lapse is not, since officers
// may stay silent.
func (w *Network) auditExports(ctx context.Context, dirs []string) error {
	found, err := audit.Replay(ctx, dirs, audit.Options{Convention: w.Documents.Convention().ID, TempDir: w.Dir})
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer found.Close()
	var broken []error
	for _, o := range found.Observations {
		if o.Class == audit.Protocol {
			broken = append(broken, fmt.Errorf("the auditor observes %s in entry %d of %s: %s", o.Code,
				o.Entry, o.Party, o.Text))
		}
	}
	return errors.Join(broken...)
}

// CheckAgreement returns an error unless one of a party's two logs is a prefix of the other.
func CheckAgreement(a, b []Logged) error {
	for i := range min(len(a), len(b)) {
		if !bytes.Equal(a[i].Raw, b[i].Raw) {
			return fmt.Errorf("entry %d is not what another node of the party has", i)
		}
	}
	return nil
}
