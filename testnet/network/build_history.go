package network

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// LastRelease is the commit of 0.13.0, the only release whose nodes may share a group with this
// version. .ci/systemd reads this line.
const LastRelease = "ef771d81"

// CheckCommit returns an error unless the repository's history holds the commit.
func CheckCommit(commit string) error {
	ctx := context.Background()
	root, err := ModuleDir(ctx)
	if err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "git", "-C", root, "cat-file", "-e",
		commit+"^{commit}").CombinedOutput(); err != nil {
		return fmt.Errorf("the history lacks the released version %s: fetch the whole history: %s",
			commit, bytes.TrimSpace(out))
	}
	return nil
}

// BuildCommit builds programs of a released version into outputDir.
func BuildCommit(ctx context.Context, outputDir, commit string, programs ...string) error {
	root, err := ModuleDir(ctx)
	if err != nil {
		return err
	}
	source, archive := filepath.Join(outputDir, "source"), filepath.Join(outputDir, "source.tar")
	if err := os.MkdirAll(source, 0o700); err != nil {
		return err
	}
	// Without optimisation the old sources compile in half the time, and no trial measures them.
	build := []string{"go", "build", "-C", source, "-buildvcs=false", "-gcflags=./...=-N -l -dwarf=false",
		"-o", outputDir + string(filepath.Separator)}
	for _, name := range programs {
		build = append(build, "./cmd/"+name)
	}
	for _, args := range [][]string{
		{"git", "-C", root, "archive", "-o", archive, commit},
		{"tar", "-xf", archive, "-C", source},
		build,
	} {
		if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s of the released version: %w\n%s", args[0], err, out)
		}
	}
	return nil
}
