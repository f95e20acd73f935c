package network

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// HoldBack takes the last party out of a network that has not started. admit signs the amendment
// by which it joins, and returns that and the party's directory.
func (w *Network) HoldBack() (admit func() (*Party, [][]byte, error), err error) {
	c, late := w.Documents.Convention().Convention, w.Parties[len(w.Parties)-1]
	first := c
	first.Parties, w.Parties = slices.Clone(c.Parties[:len(c.Parties)-1]), w.Parties[:len(w.Parties)-1]
	err = w.signDocuments(first, c.ValidFrom)
	for _, p := range w.Parties {
		err = errors.Join(err, w.rewriteSettings(p))
	}
	return func() (*Party, [][]byte, error) {
		w.Parties, c.ValidFrom = append(w.Parties, late), Now()
		before := w.Documents.Convention()
		draft, err := ceremony.DraftConvention(c, before, nil, c.ValidFrom)
		if err != nil {
			return nil, nil, err
		}
		for _, p := range w.Parties {
			err = errors.Join(err, ceremony.SignConvention(draft, p.root))
		}
		signed, unfinished := draft.Finish(before)
		if err := errors.Join(err, unfinished); err != nil {
			return nil, nil, err
		}
		err = w.Documents.Add(signed.Raw)
		directory, unsigned := w.SignDirectory(late, DirectoryDraft(late, 1),
			c.ValidFrom-hotline.Time(backdated.Milliseconds()))
		return late, [][]byte{signed.Raw, directory},
			errors.Join(err, unsigned, w.Documents.Store(filepath.Join(w.Dir, "documents")), w.rewriteSettings(late))
	}, err
}

func (w *Network) rewriteSettings(p *Party) (err error) {
	for _, n := range p.Nodes {
		err = errors.Join(err, os.Remove(n.config))
	}
	for _, o := range p.Officers {
		o.nodes = nil
		err = errors.Join(err, os.RemoveAll(filepath.Join(o.Home, "documents")), os.Remove(filepath.Join(o.Home, "profile.toml")))
	}
	return errors.Join(err, w.writeSettings(p))
}
