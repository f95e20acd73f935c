package export

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
)

// maxArchived limits the file of one archived statement.
const maxArchived = 1 << 20

// Archive lists the statements that a party without a log presents as its complete record (SPEC
// §5.5 rule 9), with the newest time among them.
type Archive struct {
	Ids   map[hotline.ID]bool
	Last  hotline.Time
	Ended bool // set once the audit has reported that a logged statement is newer than the archive
}

// OpenArchives reads the archives of parties without a log. The officers of a party may use
// several.
func OpenArchives(dirs map[hotline.Party][]string) (map[hotline.Party]*Archive, error) {
	all := map[hotline.Party]*Archive{}
	for p, list := range dirs {
		all[p] = &Archive{Ids: map[hotline.ID]bool{}}
		for _, dir := range list {
			if err := all[p].readDir(dir); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

func (a *Archive) readDir(dir string) error {
	for number := 1; number <= hotline.MaxArchive; number++ {
		name := fmt.Sprintf("%08d", number)
		err := a.addStatementFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) && number > 1 {
			return nil
		}
		if err != nil {
			return UnusableErrorf(dir, name, "%v", err)
		}
	}
	return nil
}

// addStatementFile adds the statement in one archive file.
func (a *Archive) addStatementFile(path string) error {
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
	a.Ids[st.ID], a.Last = true, max(a.Last, x.At)
	return nil
}
