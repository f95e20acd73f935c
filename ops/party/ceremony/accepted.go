package ceremony

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// MergedWithNodeCache returns d merged with the documents in nodeCacheDir, where a node stores
// those that its group has accepted. They are verified like any others. If both have a document
// with the same number, the accepted one wins and the other is listed in Refused.  The files in
// nodeCacheDir are only a cache of the ledger's documents, so a missing or damaged one is not an
// error: the node writes it again.
func (d *Documents) MergedWithNodeCache(nodeCacheDir string) *Documents {
	id := d.Conventions[0].ID
	found, _, _ := chain.ReadDir(nodeCacheDir)
	if len(found) == 0 {
		return d
	}
	accepted := map[string]*hotline.Statement{}
	found = slices.DeleteFunc(found, func(f chain.File) bool {
		name, err := DocumentName(f.Statement.Raw)
		if err == nil {
			accepted[name] = f.Statement
		}
		return err != nil
	})
	refused := slices.Clone(d.Refused)
	for _, raw := range d.Raw() {
		st, _ := hotline.Parse(raw) // the document is already verified, so it parses
		name, _ := DocumentName(raw)
		switch other := accepted[name]; {
		case other == nil:
			found = append(found, chain.File{Path: name, Statement: st})
		case !bytes.Equal(other.Payload, st.Payload):
			refused = append(refused, fmt.Errorf("%s: the group has accepted another document of this number", name))
		}
	}
	all := documentsOf(chain.Verify(found, id))
	if len(all.Conventions) < len(d.Conventions) || slices.ContainsFunc(d.Parties(), func(p hotline.Party) bool {
		return all.Newest(p) < d.Newest(p)
	}) {
		// The merged set lacks a document that d has, because a damaged copy from the node's cache
		// took precedence over a good file. Use d unmerged.
		return d
	}
	all.Refused = append(refused, slices.DeleteFunc(all.Refused, func(err error) bool {
		return strings.HasPrefix(err.Error(), nodeCacheDir)
	})...)
	return all
}
