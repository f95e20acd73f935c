package setup

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: under systemd the folder is installed for the service, hotlined checks it there, and
// hotlined@NAME is started.
func TestNodeBecomesAService(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root starts services")
	}
	a, _ := setUp(t, false)
	dir := t.TempDir()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("ok\n")) }))
	defer node.Close()
	from, calls := filepath.Join(a, "XA-1"), filepath.Join(dir, "calls")
	path := filepath.Join(from, ConfigFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), "listen_tcp = '") {
		t.Errorf("setup opens no TCP port:\n%s", text)
	}
	text = []byte(strings.Replace(string(text), "listen = '127.0.0.1:9470'", "listen = '"+node.Listener.Addr().String()+"'", 1))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{"systemctl", "hotlined"} {
		script := "#!/bin/sh\necho " + program + " \"$@\" >>" + calls + "\n"
		if program == "hotlined" {
			script += "exit 1\n" // the service lacks something, but can start
		}
		if err := os.WriteFile(filepath.Join(dir, program), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	self, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	places := servicePaths{folders: filepath.Join(dir, "etc"), data: filepath.Join(dir, "var"), user: self.Username}
	n := Node{Dir: from, Program: filepath.Join(dir, "hotlined"), Tell: t.Logf, service: cfg.Node}
	if err := errors.Join(os.MkdirAll(filepath.Join(cfg.Data, "raft"), 0o700), os.Mkdir(cfg.Data+".before-1", 0o700),
		os.WriteFile(filepath.Join(cfg.Data, "restored"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	// A run that fails to copy the data or the folder, or whose check fails, installs nothing.
	failsCleanly := func(n Node, wantData ...string) {
		t.Helper()
		err := n.startService(t.Context(), cfg, places)
		if folders, data := names(t, places.folders), names(t, places.data); err == nil || len(folders) > 0 ||
			!slices.Equal(data, wantData) {
			t.Fatalf("%v: the services have the folders %q and the data %q", err, folders, data)
		}
	}
	inData, inKeys := filepath.Join(cfg.Data, "unreadable"), filepath.Join(from, keysDir, "middle")
	if err := os.Symlink("nowhere", inData); err != nil {
		t.Fatal(err)
	}
	failsCleanly(n)
	if err := os.Rename(inData, inKeys); err != nil {
		t.Fatal(err)
	}
	failsCleanly(n, "XA-1")
	if err := os.Remove(inKeys); err != nil {
		t.Fatal(err)
	}
	failsCleanly(Node{Dir: from, Program: filepath.Join(dir, "missing"), Tell: t.Logf, service: cfg.Node}, "XA-1")
	// A run that was killed has left a part of its copy, and the next must finish that.
	if err := errors.Join(os.CopyFS(filepath.Join(places.folders, "XA-1", documentsDir), os.DirFS(cfg.Documents)),
		n.startService(t.Context(), cfg, places)); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(places.folders, "XA-1", keysDir, "tls.key")); err != nil {
		t.Errorf("the service starts with half a folder: %v", err)
	}
	if _, err := os.Stat(filepath.Join(places.data, "XA-1", "restored")); err != nil {
		t.Errorf("the service starts without the data that was recovered in the folder: %v", err)
	}
	if _, err := os.Stat(filepath.Join(places.folders, "XA-1", "data.before-1")); err == nil {
		t.Error("a copy of the old log is among the service's settings")
	}
	if info, err := os.Stat(places.folders); err != nil || info.Mode().Perm()&1 == 0 {
		t.Errorf("the service's user cannot pass through %s: %v", places.folders, err)
	}
	got, err := os.ReadFile(calls)
	if want := "hotlined check --config " + filepath.Join(dir, "etc", "XA-1", ConfigFile) +
		"\nsystemctl enable --now hotlined@XA-1\n"; err != nil || string(got) != want {
		t.Errorf("%v, calls:\n%swant:\n%s", err, got, want)
	}

	// A second loss spares the service's folder, which lacks a document of the recovery.
	documents, err := filepath.Glob(filepath.Join(places.folders, "XA-1", "documents", "directory-XA-*"))
	if err != nil || len(documents) == 0 {
		t.Fatalf("the service has the directories %v: %v", documents, err)
	}
	if err := errors.Join(os.Remove(documents[0]), os.RemoveAll(filepath.Join(places.data, "XA-1")),
		os.MkdirAll(filepath.Join(cfg.Data, "raft"), 0o700), os.WriteFile(filepath.Join(cfg.Data, "restored"), nil, 0o600),
		n.startService(t.Context(), cfg, places)); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(documents[0]); err != nil {
		t.Errorf("the service starts without the documents of its recovery: %v", err)
	}
}

// Promise: the first node of a new group counts as started while it waits for the others.
func TestFirstNodeOfAGroupMayWait(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "the group has no leader", http.StatusServiceUnavailable)
	}))
	defer node.Close()
	told := ""
	n := Node{NewGroup: true, Tell: func(format string, args ...any) { told += fmt.Sprintf(format, args...) }}
	err := n.awaitHealthy(t.Context(), &config.Config{Node: "XA-1", Metrics: config.Metrics{Listen: node.Listener.Addr().String()}}, nil)
	if err != nil || !strings.Contains(told, "the group has no leader") {
		t.Errorf("%v, told %q", err, told)
	}
}
