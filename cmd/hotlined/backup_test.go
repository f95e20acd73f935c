package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/setup"
	"example.org/hotline/testnet/hazard"
)

// agreeablePeople take the usual answer to each question of a ceremony.
type agreeablePeople struct{}

func (agreeablePeople) Answer(q setup.Question) (string, error) { return q.Usual, nil }
func (agreeablePeople) Agree(string) (bool, error)              { return true, nil }
func (agreeablePeople) Secret(string, bool) ([]byte, error)     { return []byte("secret"), nil }
func (agreeablePeople) Tell(string, ...any)                     {}

func newCeremony(dir string, given setup.Answers) *setup.Ceremony {
	given.NoStart = true
	return &setup.Ceremony{Dir: dir, Given: given, People: agreeablePeople{}, Now: time.Now, Cost: keys.TestnetCost()}
}

// setUpParties makes the folders XA and XB, each with one node, in the working directory.
func setUpParties(t *testing.T) {
	t.Helper()
	for i := range 5 {
		party, other := []string{"XA", "XB"}[i%2], []string{"XB", "XA"}[i%2]
		given := setup.Answers{Party: party}
		if i < 2 {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			given.Nodes = []string{l.Addr().String()}
			_ = l.Close()
		}
		if i > 0 {
			given.From = []string{filepath.Join(other, setup.PublicDir)}
		}
		if _, err := newCeremony(party, given).Run(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// runUntilBackedUp starts a node, and returns once hotlined backup has succeeded.
func runUntilBackedUp(t *testing.T, config string) (stop func()) {
	t.Helper()
	cmd := daemonCommand("run", "--config", config)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
	}
	t.Cleanup(stop)
	for limit := time.Now().Add(2 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		out, err := daemonCommand("backup", "--config", config, "--to", "backups", "--keep", "2").CombinedOutput()
		if err == nil {
			return stop
		}
		if time.Now().After(limit) {
			t.Fatalf("backup: %v\n%s", err, out)
		}
	}
}

func wantOutput(t *testing.T, line string, exit int, texts ...string) {
	t.Helper()
	cmd := daemonCommand(strings.Fields(line)...)
	out, _ := cmd.CombinedOutput()
	for _, text := range texts {
		if cmd.ProcessState.ExitCode() != exit || !strings.Contains(string(out), text) {
			t.Fatalf("hotlined %s: exit %d, want %d and %q:\n%s", line, cmd.ProcessState.ExitCode(), exit, text, out)
		}
	}
}

func wantBackups(t *testing.T, n int) {
	t.Helper()
	if list, err := os.ReadDir("backups/XA-1"); len(list) != n {
		t.Fatalf("want %d backups: %v, %v", n, list, err)
	}
}

// Promise: a node is backed up without a key, and a limited number of backups stay. After the loss
// of everything else, the kit, those backups and the root key bring the party back, and people are
// told how old the backup is, and at which addresses officers are paged from now on.
func TestRecoveryFromKitAndBackup(t *testing.T) {
	t.Chdir(t.TempDir())
	setUpParties(t)
	const backup = "backup --config XA/XA-1/hotlined.toml --to backups --keep 2"
	wantOutput(t, backup, exitStopped, "the node does not run")
	wantOutput(t, backup+" --keep 0", exitUsage, "at least 1")
	for _, path := range []string{"XA/XA-1/hotlined.toml", "XA/recovery-kit/XA-1/hotlined.toml"} {
		writeFile(t, path, strings.Replace(readFile(t, path), "page = []", "", 1)+
			"\n[[page]]\nname = 'sms'\nkind = 'command'\nargv = ['/bin/true']\n")
	}
	stop := runUntilBackedUp(t, "XA/XA-1/hotlined.toml")
	wantOutput(t, "address XA-R1 sms=4711 --config XA/XA-1/hotlined.toml", exitOK, "sms=4711")
	if err := os.Remove("XA/XA-1/passphrase"); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, backup, exitOK, "the restore is tested")
	wantOutput(t, backup+" --json", exitOK, `"node":"XA-1"`)
	unlock, _ := hazard.TryFlock(t, "backups/XA-1")
	wantOutput(t, backup, exitStopped, "another backup")
	unlock()
	wantOutput(t, backup, exitOK, "the restore is tested")
	wantBackups(t, 2)
	wantOutput(t, "ready --config XA/XA-1/hotlined.toml", exitStopped, "its backups lie on its own disk")
	wantOutput(t, backup+" --to XA/party.toml", exitStopped, "not a directory")
	if b, err := os.ReadFile("XA/XA-1/data/backup.json"); !strings.Contains(string(b), "not a directory") {
		t.Errorf("the node knows of no failure: %s, %v", b, err)
	}
	stop()

	if err := errors.Join(os.Rename("XA/recovery-kit", "kit"), os.Rename("XA/root.key", "root.key"),
		os.RemoveAll("XA")); err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"backups/XA-1/*/tile/*", "kit/XA-1/keys/*", "kit/public/*"} { // a Mac has carried them
		files, _ := filepath.Glob(pattern)
		for _, file := range files {
			writeFile(t, filepath.Join(filepath.Dir(file), "._"+filepath.Base(file)), "\x00")
		}
	}
	dated := fmt.Sprintf("as of %d-", time.Now().UTC().Year())
	wantOutput(t, "restore --config kit/XA-1/hotlined.toml --from backups/XA-1", exitOK, dated, "suspended later",
		"hotlined recover --from", "sms=4711", "Covers")
	const again = "recover --config kit/XA-1/hotlined.toml --documents kit/public --wait 1ms"
	wantOutput(t, again+" --from backups/XA-1", exitStopped, "of generation 1, until", "no answer from XB")
	if _, err := newCeremony("kit", setup.Answers{RootKey: "root.key"}).CloseLog("recovery-XA.json",
		[]hotline.Party{"XB"}); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, again, exitOK, "Generation 2 begins", "cannot know", "sms=4711", "hotlined test-page")
	runUntilBackedUp(t, "kit/XA-1/hotlined.toml")
	const keepOne = "backup --config kit/XA-1/hotlined.toml --to backups --keep 1"
	wantOutput(t, keepOne, exitOK, "the restore is tested")
	// The last name need not be the newest backup: those of one second take the names of the next.
	var newest struct{ Dir string }
	out, err := daemonCommand(strings.Fields(keepOne + " --json")...).Output()
	if err := errors.Join(err, json.Unmarshal(out, &newest)); err != nil {
		t.Fatal(err)
	}
	if shared := readFile(t, filepath.Join(newest.Dir, "attention.json")); !strings.Contains(shared, `"uncalled":["XB"]`) {
		t.Errorf("a second recovery would forget the call to XB: %s", shared)
	}
	wantBackups(t, 3) // the closed generation's two backups stay
}

// Promise: the backups of two conventions never mix. A node with an instrument has a folder of its
// own, and one without is told whose folder it has met.
func TestBackupsOfTwoConventions(t *testing.T) {
	top := t.TempDir()
	const config = "XA/XA-1/hotlined.toml"
	var stop func()
	for _, convention := range []string{"cyber", "nuclear"} {
		dir := filepath.Join(top, convention)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		t.Chdir(dir)
		setUpParties(t)
		stop = runUntilBackedUp(t, config)
	}
	const backup = "backup --config " + config + " --to ../cyber/backups"
	wantOutput(t, backup, exitStopped, "another convention", "--to")
	stop()
	writeFile(t, config, "instrument = 'nuclear'\n"+readFile(t, config))
	runUntilBackedUp(t, config)
	wantOutput(t, backup, exitOK, "cyber/backups/XA-1_nuclear/")
	wantOutput(t, "--instrument cyber "+backup, exitUsage, "--instrument")
	t.Chdir("../cyber")
	wantBackups(t, 1)
}

// Promise: a backup keeps one of release 0.13 out of its folder, and none runs in a folder that
// it cannot open for the lock.
func TestBackupLockHoldsAcrossReleases(t *testing.T) {
	folder := t.TempDir()
	lock, err := lockBackups(folder)
	if err != nil {
		t.Fatal(err)
	}
	if _, locked := hazard.TryFlock(t, folder); locked {
		t.Fatal("0.13 gets a folder that is locked")
	}

	if err := lock.Unlock(); err != nil {
		t.Fatal(err)
	}
	if _, locked := hazard.TryFlock(t, folder); !locked {
		t.Fatal("the folder stays locked")
	}
	if _, err := lockBackups(filepath.Join(folder, "missing")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing folder: %v", err)
	}
}
