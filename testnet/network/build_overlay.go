package network

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Edit is a patch to one source file, applied through a build overlay and never to the repository.
// The struct has no name of its own, so that the tables of other packages need no field names.
type Edit = struct {
	File string // slash-separated path relative to the module root
	// Old is the text to replace, which must occur exactly once in the file. If Old is empty, New
	// is the content of a new file.
	Old string
	New string
}

// BuildWithEdits builds programs with edits into dir. The sources stay unchanged: the build reads
// the edited files through an overlay. It needs the go command and the sources of this module.
func BuildWithEdits(ctx context.Context, dir string, edits []Edit, programs ...string) error {
	root, err := ModuleDir(ctx)
	if err != nil {
		return err
	}
	if err := DependOnSources(root); err != nil {
		return err
	}
	list, err := WriteOverlay(root, dir, edits)
	if err != nil {
		return err
	}
	args := []string{"build", "-buildvcs=false", "-overlay", list, "-o", dir + string(filepath.Separator)}
	for _, name := range programs {
		args = append(args, "./cmd/"+name)
	}
	build := exec.CommandContext(ctx, "go", args...)
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("the modified programs do not build: the edits of testnet no longer fit the sources: %w\n%s",
			err, out)
	}
	return nil
}

// BuildPrograms builds programs from the unchanged sources into dir.
func BuildPrograms(ctx context.Context, dir string, programs ...string) error {
	return BuildWithEdits(ctx, dir, nil, programs...)
}

// DependOnSources is for a test that has the go command read the sources below root. The cache of
// go test sees only what the test itself opens, and would repeat an old result after a change. For
// a directory that was opened, it compares the size and time of each file.
func DependOnSources(root string) error {
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && (entry.Name() == ".git" || entry.Name() == "node_modules") && entry.IsDir() {
			return fs.SkipDir
		}
		return err
	})
}

// ModuleDir returns the directory of this module.
func ModuleDir(ctx context.Context) (string, error) {
	list := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "example.org/hotline")
	out, err := list.Output()
	if err != nil {
		return "", fmt.Errorf("the sources of this module are not found: run it in them, with the go command: %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// WriteOverlay writes the edited files to outputDir, and returns the path of their list for go
// build -overlay. An edit that no longer matches the sources is an error.
func WriteOverlay(moduleRoot, outputDir string, edits []Edit) (overlayJSONPath string, err error) {
	texts := map[string]string{}
	for _, e := range edits {
		if err := apply(e, moduleRoot, texts); err != nil {
			return "", err
		}
	}
	replace := map[string]string{}
	for file, text := range texts {
		to := filepath.Join(outputDir, strings.ReplaceAll(file, "/", "-"))
		if err := os.WriteFile(to, []byte(text), 0o600); err != nil {
			return "", err
		}
		replace[filepath.Join(moduleRoot, filepath.FromSlash(file))] = to
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	name := filepath.Join(outputDir, "overlay.json")
	return name, os.WriteFile(name, list, 0o600)
}

// apply applies the edit to texts, which maps the path of each file edited so far to its content.
func apply(e Edit, root string, texts map[string]string) error {
	text, edited := texts[e.File]
	if !edited {
		raw, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(e.File)))
		switch {
		case e.Old == "" && errors.Is(err, fs.ErrNotExist):
			texts[e.File] = e.New
			return nil
		case err != nil:
			return fmt.Errorf("an edit does not fit the sources: %w", err)
		}
		text = string(raw)
	}
	if e.Old == "" {
		return fmt.Errorf("%s is there already: the edit that adds it needs another name", e.File)
	}
	if n := strings.Count(text, e.Old); n != 1 {
		return fmt.Errorf("%s holds %d times what an edit is to replace, and must hold it once: adapt the edit in testnet to the sources:\n%s",
			e.File, n, e.Old)
	}
	texts[e.File] = strings.Replace(text, e.Old, e.New, 1)
	return nil
}
