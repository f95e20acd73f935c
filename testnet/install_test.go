package testnet_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/module"
	modzip "golang.org/x/mod/zip"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
)

const modulePath = "example.org/hotline"

// installLimit ends a hanging build or network. The builds use the flags of ops/deploy/package, and
// so its compiled packages.
const installLimit = 10 * time.Minute

// Promise: `go install MODULE/cmd/NAME@VERSION` works wherever the module path resolves, so go.mod
// holds no directive that Go refuses there. Here a module proxy on loopback serves the path.
func TestInstallFromModuleProxy(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "compiles the programs anew")
	version := strings.TrimSuffix(hotline.ThisBuild().Version, "+dirty")
	proxy := httptest.NewServer(http.FileServer(http.Dir(moduleProxy(t, version))))
	defer proxy.Close()
	cache := strings.TrimSpace(command(t, "..", nil, "go", "env", "GOMODCACHE"))
	bin := t.TempDir()
	command(t, t.TempDir(), []string{
		"GOBIN=" + bin, "GOMODCACHE=" + filepath.Join(t.TempDir(), "modules"), "GOFLAGS=-modcacherw -trimpath", "CGO_ENABLED=0",
		// the dependencies come from this machine, which has verified them
		"GOPROXY=" + proxy.URL + ",file://" + filepath.ToSlash(filepath.Join(cache, "cache", "download")), "GOSUMDB=off",
	}, "go", "install", modulePath+"/cmd/hotline@"+version, modulePath+"/cmd/hotlined@"+version)
	for _, program := range []string{"hotline", "hotlined"} {
		if out := command(t, bin, nil, filepath.Join(bin, program), "--version"); !strings.HasPrefix(out, program+" "+version+",") {
			t.Errorf("%s --version: %s", program, out)
		}
	}
}

// moduleProxy returns a directory with the newest commit as a version of the module, in the form of
// a module proxy.
func moduleProxy(t *testing.T, version string) string {
	dir, clone := t.TempDir(), t.TempDir()
	command(t, "..", nil, "git", "clone", "--quiet", ".", clone)
	at := filepath.Join(dir, filepath.FromSlash(modulePath), "@v")
	if err := os.MkdirAll(at, 0o755); err != nil {
		t.Fatal(err)
	}
	source, err := os.Create(filepath.Join(at, version+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer source.Close()
	if err := modzip.CreateFromVCS(source, module.Version{Path: modulePath, Version: version}, clone, "HEAD", ""); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"list": version, version + ".info": `{"Version":"` + version + `"}`, version + ".mod": command(t, "..", nil, "git", "show", "HEAD:go.mod")}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(at, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Promise: a clone of a bare repository over a file: URL installs, and the installed programs play
// the story of a warning in a directory without the source.
func TestInstallFromClone(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "compiles the programs anew and runs a network of processes")
	work, bin := t.TempDir(), t.TempDir()
	command(t, "..", nil, "git", "clone", "--quiet", "--bare", ".", filepath.Join(work, "hotline.git"))
	command(t, work, nil, "git", "clone", "--quiet", "file://"+filepath.ToSlash(filepath.Join(work, "hotline.git")), "clone")
	command(t, filepath.Join(work, "clone"), []string{"GOBIN=" + bin, "GOFLAGS=-trimpath", "CGO_ENABLED=0"}, "go", "install", "./cmd/...")
	if err := os.RemoveAll(work); err != nil {
		t.Fatal(err)
	}
	commit := strings.TrimSpace(command(t, "..", nil, "git", "rev-parse", "--short=12", "HEAD"))
	if out := command(t, bin, nil, filepath.Join(bin, "hotlined"), "--version"); !strings.Contains(out, commit) {
		t.Errorf("hotlined --version does not name commit %s: %s", commit, out)
	}
	out := command(t, t.TempDir(), []string{"PATH=" + bin}, filepath.Join(bin, "testnet"), "up", "--once")
	if !strings.Contains(out, "The story took") {
		t.Errorf("the story is not told to its end:\n%s", out)
	}
}

// command runs a program in dir, with further environment variables, and returns its output.
func command(t *testing.T, dir string, env []string, name string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), installLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}
