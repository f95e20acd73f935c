package setup

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/party/ceremony"
)

// copiedFile lies in the kit, and has a line with the digest and the name of each file of settings
// that a job has copied there.
const copiedFile = "copied.sha256"

// kitSettings copies settings and secrets into the recovery kit. People put a node's present files
// there, while the party's folder may still have those of the first day. So a job replaces only
// what a job has written. File times would not tell, because sticks and copies lose them.
type kitSettings struct {
	kit    string
	copied map[string]string // digests, by path in the kit
	kept   []string          // paths in the kit whose content differs from that in the party's folder
}

func loadKitSettings(kit string) *kitSettings {
	k := &kitSettings{kit: kit, copied: map[string]string{}}
	text, _ := chain.ReadFile(filepath.Join(kit, copiedFile), maxCopied) // without it, all files are kept
	for line := range strings.Lines(string(text)) {
		if digest, name, ok := strings.Cut(strings.TrimRight(line, "\r\n"), "  "); ok {
			k.copied[name] = digest
		}
	}
	return k
}

// write stores a file in the kit, unless somebody else has put another one there.
func (k *kitSettings) write(path string, text []byte) error {
	if followsDirectory(path) {
		return replaceIfChanged(path, text)
	}
	name, err := filepath.Rel(k.kit, path)
	if err != nil {
		return err
	}
	name = filepath.ToSlash(name)
	switch old, err := chain.ReadFile(path, maxCopied); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil, !bytes.Equal(old, text) && digestOf(old) != k.copied[name]:
		k.kept = append(k.kept, name)
		delete(k.copied, name)
		return nil
	}
	if err := replaceIfChanged(path, text); err != nil {
		return err
	}
	k.copied[name] = digestOf(text)
	return nil
}

func followsDirectory(path string) bool {
	return filepath.Ext(path) == ceremony.PublicExt || filepath.Ext(path) == chain.Ext
}

func digestOf(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text)) }

// filesOfPeople returns the settings and secrets of a node in the kit that no job has written, and
// that the party's folder does not have either.
func (k *kitSettings) filesOfPeople(partyDir, node string) (names []string) {
	entries, _ := os.ReadDir(filepath.Join(k.kit, node)) // the kit may lack the node
	for _, e := range entries {
		if e.IsDir() || followsDirectory(e.Name()) || e.Name() == kitMark || packed.IsLitter(e.Name()) {
			continue
		}
		text, err := chain.ReadFile(filepath.Join(k.kit, node, e.Name()), maxCopied)
		other, _ := chain.ReadFile(filepath.Join(partyDir, node, e.Name()), maxCopied)
		isCopy := digestOf(text) == k.copied[node+"/"+e.Name()] || bytes.Equal(text, other)
		if err != nil || !isCopy {
			names = append(names, e.Name())
		}
	}
	return names
}

func (k *kitSettings) save() error {
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(k.copied)) {
		text = fmt.Appendf(text, "%s  %s\n", k.copied[name], name)
	}
	return replaceIfChanged(filepath.Join(k.kit, copiedFile), text)
}
