package backups

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	sumdb "golang.org/x/mod/sumdb/tlog"

	"example.org/hotline/crypto/tlog"
)

// Extends reports whether k begins with all entries of earlier. It reads a few of k's hash tiles,
// and is false if they are damaged.
func (k Kept) Extends(earlier Kept) bool {
	if k.Generation != earlier.Generation || k.Size < earlier.Size || earlier.Size == 0 {
		return false
	}
	if k.Size == earlier.Size {
		return k.Root == earlier.Root
	}
	tree := sumdb.Tree{N: int64(k.Size), Hash: sumdb.Hash(k.Root)}
	root, err := sumdb.TreeHash(int64(earlier.Size), sumdb.TileHashReader(tree, hashTiles(k.Dir)))
	return err == nil && tlog.Hash(root) == earlier.Root
}

// hashTiles reads the hash tiles of the backup in a directory. It implements sumdb.TileReader.
type hashTiles string

func (hashTiles) Height() int                      { return 8 }
func (hashTiles) SaveTiles([]sumdb.Tile, [][]byte) {}

func (dir hashTiles) ReadTiles(tiles []sumdb.Tile) (list [][]byte, err error) {
	for _, t := range tiles {
		name := strings.Replace(t.Path(), "tile/8/", "tile/", 1) // our paths leave out the height
		data, err := os.ReadFile(filepath.Join(string(dir), name))
		if err != nil {
			return nil, err
		}
		list = append(list, data)
	}
	return list, nil
}

// Latest returns the newest backup of the chain that was continued last, or the zero value for an
// empty list. The list must be in the order of Folder.List.
func Latest(list []Kept) Kept {
	if len(list) == 0 {
		return Kept{}
	}
	return tips(list)[0]
}

// tips returns the newest backup of each chain. The newest generation comes first, within it the
// good backups, and of those the one with the latest name. A backup whose checkpoint cannot be read
// is left out, unless there is no other. The list must be in the order of Folder.List.
func tips(list []Kept) (found []Kept) {
	for _, k := range slices.Backward(list) {
		i := slices.IndexFunc(found, func(tip Kept) bool { return tip.Extends(k) })
		switch {
		case i < 0 && (k.Generation > 0 || found == nil):
			found = append(found, k)
		case i >= 0 && found[i].Size == k.Size && found[i].NotCurrent && !k.NotCurrent:
			found[i] = k
		}
	}
	slices.SortStableFunc(found, func(a, b Kept) int {
		return cmp.Or(cmp.Compare(b.Generation, a.Generation), cmp.Compare(a.rank(), b.rank()),
			b.named().Compare(a.named()))
	})
	return found
}

// rank sorts good backups before those that are not current.
func (k Kept) rank() int {
	if k.NotCurrent {
		return 1
	}
	return 0
}
