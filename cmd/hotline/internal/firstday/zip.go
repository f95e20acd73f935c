package firstday

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

const unpackHint = "unpack it, and name your own folder"

// unpack writes the files of a ZIP archive into dir. No name can lead out of dir.
func unpack(path string, size int64, dir string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	archive, err := ceremony.OpenWholeZIP("it", file, size)
	if refusal, ok := errors.AsType[*hotline.Refusal](err); ok && refusal.Code == hotline.CodeMalformed {
		return fault.Refuse(fault.CodeFile, unpackHint, "%s", refusal.Text)
	} else if err != nil {
		return err
	}
	return os.CopyFS(dir, archive)
}

// findInZIP unpacks an archive into the empty folder temp, and opens the officer's folder there.
func findInZIP(path string, size int64, temp string) (f *folder, err error) {
	err = unpack(path, size, temp)
	if err == nil {
		f, err = findFolder(temp)
	}
	if err != nil {
		cause := fault.Explain(err)
		return nil, fault.Refuse(hotline.Code(cause.Code), unpackHint, "%s cannot be installed: %s",
			path, strings.ReplaceAll(cause.Text, temp, path))
	}
	for _, needed := range []string{f.Archive, f.Documents, f.Key} {
		if _, inside := f.nameOf(needed); !inside && strings.HasPrefix(needed, filepath.Dir(temp)) {
			return nil, fault.Refuse(fault.CodeFile, unpackHint, "the folder in %s needs files beside it", path)
		}
	}
	f.zip = path
	return f, nil
}
