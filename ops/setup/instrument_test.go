package setup

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
)

// editSettings changes the text of a node's configuration.
func editSettings(t *testing.T, dir string, edit func(string) string) {
	t.Helper()
	path := filepath.Join(dir, ConfigFile)
	text, err := os.ReadFile(path)
	if err := errors.Join(err, os.WriteFile(path, []byte(edit(string(text))), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// Promise: node start never takes the service of another convention for its own, whether that runs
// or not. With an instrument, the node gets a service of its own, and keeps it.
func TestSecondConventionGetsItsOwnService(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root starts services")
	}
	self, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	top, usual := t.TempDir(), packaged
	t.Cleanup(func() { packaged = usual })
	packaged = servicePaths{systemd: top, folders: top + "/etc", data: top + "/var", user: self.Username}
	// A unit runs once it is enabled, and a node answers while one of its units runs.
	systemctl := "#!/bin/sh\ncd " + top + "\ncase $1 in enable) touch $3 ;; *) test -e $3 ;; esac\n"
	if err := errors.Join(os.WriteFile(top+"/systemctl", []byte(systemctl), 0o700),
		os.WriteFile(top+"/hotlined", []byte("#!/bin/sh\n"), 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", top+":"+os.Getenv("PATH"))
	answerFor := func(unit string) string {
		node := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			if runs, _ := exists(filepath.Join(top, unit)); !runs {
				panic(http.ErrAbortHandler)
			}
		}))
		t.Cleanup(node.Close)
		return node.Listener.Addr().String()
	}
	move := func(dir, from, to string) {
		editSettings(t, dir, func(text string) string { return strings.Replace(text, from, to, 1) })
	}
	start := func(dir string) error {
		return (&Node{Dir: dir, Program: top + "/hotlined", Tell: t.Logf}).Start(t.Context())
	}
	a, _ := setUp(t, false)
	found(t, top+"/second convention/XA", top+"/second convention/XB", false)
	first, second := filepath.Join(a, "XA-1"), top+"/second convention/XA/XA-1"
	firstPort, secondPort := answerFor("hotlined@XA-1"), answerFor("hotlined@XA-1_nuclear")
	move(first, "127.0.0.1:9470", firstPort)
	move(second, "127.0.0.1:9470", firstPort)
	if err := errors.Join(start(first), os.Mkdir(top+"/var/XA-1/raft", 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := start(second); hotline.CodeOf(err) != hotline.CodeDuplicate {
		t.Fatalf("a second node of the same name: %v", err)
	}
	move(second, "party = ", "instrument = 'nuclear'\nparty = ")
	if err := start(second); err == nil {
		t.Fatal("the first node's health counts for the second")
	}
	move(second, firstPort, secondPort)
	if err := errors.Join(start(second), os.Mkdir(top+"/var/XA-1_nuclear/raft", 0o700)); err != nil {
		t.Fatal(err)
	}
	// A later change of the name must not install either node a second time.
	move(first, "party = ", "instrument = 'cyber'\nparty = ")
	move(second, "instrument = 'nuclear'\n", "")
	if err := errors.Join(os.Remove(top+"/hotlined@XA-1"), start(first), start(second)); err != nil {
		t.Fatal(err)
	}
	if got := names(t, packaged.folders); !slices.Equal(got, []string{"XA-1", "XA-1_nuclear"}) {
		t.Errorf("the services are %q", got)
	}
	move(second, secondPort, firstPort)
	if err := errors.Join(os.Remove(top+"/hotlined@XA-1_nuclear"), start(second)); err == nil {
		t.Error("a node that is stopped counts as running, because the other convention's answers")
	}
}

// Promise: setup proposes a short name only to people who set up a second convention. The name
// reaches the settings of nodes and officers, the kit, and the commands of later jobs.
func TestOnlyASecondConventionGetsAName(t *testing.T) {
	a, _ := setUp(t, false)
	begin := func(dir, party string, terminal bool) (asked bool) {
		p := &typists{fakePeople: fakePeople{t: t}, terminal: terminal}
		c := Ceremony{Dir: filepath.Join(a, "..", dir), Given: Answers{Party: party, NoStart: true}, People: p,
			Now: time.Now, Cost: keys.TestnetCost()}
		if _, err := c.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		return slices.Contains(p.asked, "instrument")
	}
	if begin("XC", "XC", true) || begin("script", "XA", false) {
		t.Error("a first convention, or a script, is asked for a name")
	}
	if !begin("XA-nuclear", "XA", true) || begin("XA-nuclear", "XA", true) {
		t.Error("a second convention is not asked for its name exactly once")
	}
	second, other := filepath.Join(a, "..", "XA-nuclear"), filepath.Join(t.TempDir(), "XB")
	run(t, other, Answers{Party: "XB", Nodes: []string{"192.0.2.2"}, From: []string{filepath.Join(second, PublicDir)}}, false)
	run(t, second, Answers{From: []string{filepath.Join(other, PublicDir)}}, false)
	for dir, want := range map[string]string{a: "", second: "nuclear"} {
		cfg, err := config.Load(filepath.Join(dir, "XA-1", ConfigFile))
		settings, _, errOfficer := officer.Load(filepath.Join(dir, "XA-O1"))
		if err != nil || errOfficer != nil || cfg.Instrument != want || settings.Name != want {
			t.Errorf("%s does not give its node and its officer the name %q: %v, %v", dir, want, err, errOfficer)
		}
	}
	c := Ceremony{Dir: filepath.Join(second, kitDir), Given: Answers{RootKey: filepath.Join(second, "root.key")},
		People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
	changed, err := c.ReplaceNode(Replacement{Moves: "XA-1=192.0.2.9:4871"})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(changed.Next, func(s Step) bool { return strings.HasSuffix(s.Command, "@XA-1_nuclear") }) {
		t.Errorf("the steps do not name the node's own service: %v", changed.Next)
	}
}

// Promise: under a second convention, no command in the steps of a job lacks the convention's name.
// That holds also if only an option gives the name.
func TestStepsOfJobsNameTheConvention(t *testing.T) {
	a, _ := setUp(t, false)
	c := Ceremony{Dir: a, Given: Answers{Instrument: "nuclear"}, People: &fakePeople{t: t}, Now: time.Now,
		Cost: keys.TestnetCost()}
	check := func(changed *Changed, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		var steps string
		for _, step := range changed.Next {
			steps += step.Text + "\n" + step.Command + "\n"
		}
		if strings.Contains(steps, "they run hotlined --instrument") {
			t.Errorf("another party gets our name:\n%s", steps)
		}
		steps = strings.ReplaceAll(steps, "they run hotlined", "")
		if !strings.Contains(steps, " --instrument nuclear ") || instrument.InCommands(steps, "nuclear") != steps {
			t.Errorf("a command lacks the name:\n%s", steps)
		}
	}
	check(c.AddOfficer("XA-L9=liaison", ""))
	if err := os.WriteFile(filepath.Join(a, instrumentFile), []byte("nuclear\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c.Given.Instrument = ""
	check(c.RemoveOfficers([]string{"XA-L9"}))
	check(c.ReplaceNode(Replacement{Moves: "XA-1=192.0.2.9:4871"}))
	c.Given.NodeKey = true
	check(c.RotateKeys())
	c.Given.NodeKey = false
	check(c.AddNodes(Addition{Addresses: []string{"192.0.2.7:4000", "192.0.2.8:4000"},
		Settings: filepath.Join(a, "XA-1"), WithoutChannels: true}))
	check(c.RemoveNode("XA-3"))
}
