package audit

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
)

// This file holds the statements of a party without a log against the archive that the party shows
// (SPEC §5.5 rule 9).

// maxArchived bounds the file of one archived statement.
const maxArchived = 1 << 20

// shownArchive is the archive that a party shows: its statements, and the newest time in it.
type shownArchive struct {
	ids   map[hotline.ID]bool
	last  hotline.Time
	ended bool // a log holds a statement that was issued after the newest time
}

// openArchives reads the archives of parties without a log. The officers of a party may use
// several.
func openArchives(dirs map[hotline.Party][]string) (map[hotline.Party]*shownArchive, error) {
	all := map[hotline.Party]*shownArchive{}
	for p, list := range dirs {
		all[p] = &shownArchive{ids: map[hotline.ID]bool{}}
		for _, dir := range list {
			if err := all[p].open(dir); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

func (a *shownArchive) open(dir string) error {
	for number := 1; number <= hotline.MaxArchive; number++ {
		name := fmt.Sprintf("%08d", number)
		err := a.read(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) && number > 1 {
			return nil
		}
		if err != nil {
			return unusable(dir, name, "%v", err)
		}
	}
	return nil
}

// read takes the statement of one file.
func (a *shownArchive) read(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	raw, err := io.ReadAll(io.LimitReader(f, maxArchived+1))
	if err != nil {
		return err
	}
	var x hotline.Archived
	if err := hotline.Unmarshal(raw, &x, maxArchived); err != nil {
		return err
	}
	st, err := hotline.Parse(x.Statement)
	if err != nil {
		return err
	}
	a.ids[st.ID], a.last = true, max(a.last, x.At)
	return nil
}

// missing observes a statement of a party without a log that its archive lacks. An archive that
// ends before the time of the statement shows nothing.
func (j *judged) missing(it *item) {
	st := it.facts.st
	if _, ok := it.content.(*hotline.Brought); !ok || st == nil {
		return
	}
	h := &st.Header
	a := j.archives[h.From]
	switch {
	case a == nil || a.ids[st.ID]:
	case h.Issued > a.last && !a.ended:
		a.ended = true
		j.notJudged = append(j.notJudged,
			fmt.Sprintf("statements of %s after %s: the given archive ends there", h.From, stamp(a.last)))
		j.limits = append(j.limits, limit{endsEarly, h.From})
	case h.Issued <= a.last:
		j.observe(observe(NotInArchive, h.From, it.index,
			fmt.Sprintf("entry %d of %s holds %s, signed by %s, and the archive that %s shows lacks the statement",
				it.index, j.x.head.Party, title(st), j.teller.authors(st), h.From)))
	}
}
