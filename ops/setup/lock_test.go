package setup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// hesitantPeople do something else before they agree.
type hesitantPeople struct {
	fakePeople
	meanwhile func()
}

func (p *hesitantPeople) Agree(string) (bool, error) {
	p.meanwhile()
	return true, nil
}

// Promise: while a job waits at its question, every other job in that folder is refused. Afterwards
// the folder is free.
func TestOneJobAtATimeInAFolder(t *testing.T) {
	_, dir := setUp(t, false)
	record := filepath.Join(t.TempDir(), "recovery-XB.json")
	if err := (&recovery.Record{Party: "XB", Generation: 1,
		Heads: map[hotline.Party]*recovery.Head{}}).Write(record); err != nil {
		t.Fatal(err)
	}
	with := func(p People) *Ceremony {
		return &Ceremony{Dir: dir, Given: Answers{NoStart: true}, People: p, Now: time.Now, Cost: keys.TestnetCost()}
	}
	other := func() *Ceremony { return with(&fakePeople{t: t}) }
	asked := false
	refused := func(_ *Changed, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "another command") {
			t.Fatalf("a second job ends with %v", err)
		}
	}
	if _, err := with(&hesitantPeople{fakePeople{t: t}, func() {
		asked = true
		refused(other().AddOfficer("XB-L7=liaison", ""))
		refused(other().RemoveOfficers([]string{"XB-O1"}))
		refused(other().RenewOfficers(Renewal{}))
		refused(other().RotateKeys())
		refused(other().OrderSealingKeyDestroyed(1))
		refused(other().DeleteSealingKeyCopies(1))
		refused(other().ReplaceNode(Replacement{Node: "XB-1"}))
		refused(other().CloseLog(record, nil))
		refused(other().UpdateFolder(filepath.Join(dir, PublicDir)))
		_, err := other().Run(t.Context())
		refused(nil, err)
	}}).AddOfficer("XB-L6=liaison", ""); err != nil || !asked {
		t.Fatal(asked, err)
	}
	if r, err := other().RemoveOfficers([]string{"XB-L6"}); err != nil || r.Number != 3 {
		t.Fatalf("the next job: %+v, %v", r, err)
	}
	r, err := other().RemoveOfficers([]string{"XB-L6"})
	if err != nil || !strings.HasPrefix(r.Next[0].Text, "Nothing new") {
		t.Errorf("a job without a change: %+v, %v", r, err)
	}
}

// Promise: a second start leaves the process id of the node that runs, whether that node says that
// it cannot work yet or does not answer at all.
func TestSecondStartKeepsTheProcessID(t *testing.T) {
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Skip(err)
	}
	defer func(old servicePaths) { packaged = old }(packaged)
	packaged.systemd = filepath.Join(t.TempDir(), "absent")
	a, _ := setUp(t, false)
	dir, program := filepath.Join(a, "XA-1"), filepath.Join(t.TempDir(), "hotlined")
	first := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "behind: in recovery", http.StatusServiceUnavailable)
	}))
	defer first.Close()
	cfg, err := config.Load(filepath.Join(dir, ConfigFile))
	if err != nil {
		t.Fatal(err)
	}
	settings, err := os.ReadFile(filepath.Join(dir, ConfigFile))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(cfg.Data, "raft"), 0o700); err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{
		filepath.Join(dir, ConfigFile): strings.ReplaceAll(string(settings), cfg.Metrics.Listen, first.Listener.Addr().String()),
		filepath.Join(dir, pidFile):    "first\n",
		program:                        "#!" + shell + "\ntest \"$1\" = check\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, answers := range []bool{true, false} {
		told := ""
		n := Node{Dir: dir, Program: program, Tell: func(f string, args ...any) { told += fmt.Sprintf(f, args...) }}
		err := n.Start(t.Context())
		if (err == nil) != answers || strings.Contains(told, "runs already") != answers {
			t.Errorf("the first node answers: %v; the start says %q, %v", answers, told, err)
		}
		if pid, err := os.ReadFile(filepath.Join(dir, pidFile)); string(pid) != "first\n" {
			t.Errorf("the first node answers: %v; the process id is %q, %v", answers, pid, err)
		}
		first.Close()
	}
}
