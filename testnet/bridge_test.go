package testnet_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

var bridgeFull = flag.Bool("bridge.full", false, "kill the bridge 20 times during 1,000 statements and 3 changes of leader")

// redWords is the text of each TLP:RED statement.
const redWords = "eyes-only"

// toldCase is a case of XA with the four statements that XB gets: an alert, a supplement, a text
// under TLP:RED, and last a text or, in every second case, the alert's retraction.
type toldCase struct {
	id         hotline.CaseID
	statements []hotline.ID
	indicators []string // of the alert, and the one that the supplement adds
	retracted  bool
}

func (c *toldCase) red() hotline.ID { return c.statements[2] }

// tell plays case number n, and calls sent after each statement to XB.
func (x *team) tell(t *testing.T, n int, sent func()) *toldCase {
	operator, releaser := x.xa.Officer("O1"), x.xa.Officer("R1")
	detection, err := sayJointly(t.Context(), operator,
		network.Letter{Kind: hotline.KindDetection, Precedence: hotline.Routine,
			Detected: hotline.Time(time.Now().UnixMilli()), Body: &hotline.Detection{Text: "Scans."}})
	check(t, err)
	c := &toldCase{id: *detection.InCase(), retracted: n%2 == 1,
		indicators: []string{fmt.Sprintf("first%d.example.com", n), fmt.Sprintf("second%d.example.com", n)}}
	say := func(l network.Letter) {
		l.Precedence, l.To, l.Case = hotline.Routine, []hotline.Party{"XB"}, &c.id
		st, err := sayJointly(t.Context(), operator, l)
		check(t, err)
		c.statements = append(c.statements, st.ID)
		sent()
	}
	facts := hotline.Facts{Nature: 1, Category: 4, Relation: 1, Actor: 1, State: 1, Indicators: c.indicators[:1]}
	_, err = sayJointly(t.Context(), operator, network.Letter{Kind: hotline.KindAssessment, Precedence: hotline.Routine,
		Case: &c.id, Re: &detection.ID, Assessed: detection.Header.Detected, Verdict: hotline.Notifiable,
		Notify: []hotline.Party{"XB"}, Answers: []bool{true, true, true, true}, Body: &hotline.Assessment{Facts: facts}})
	check(t, err)
	say(network.Letter{Kind: hotline.KindAlert, With: releaser, Body: &hotline.Alert{Facts: facts, Text: "[test #1] Привет"}})
	facts.Indicators = c.indicators
	say(network.Letter{Kind: hotline.KindSupplement, With: releaser, Re: &c.statements[0], Body: &hotline.Supplement{Facts: facts}})
	say(network.Letter{Kind: hotline.KindText, TLP: hotline.TLPRed, Body: &hotline.Note{Text: redWords}})
	if c.retracted {
		say(network.Letter{Kind: hotline.KindRetract, With: releaser, Re: &c.statements[0], Reason: "mistaken",
			Body: &hotline.Words{Text: "last words"}})
	} else {
		say(network.Letter{Kind: hotline.KindText, Body: &hotline.Note{Text: "last words"}})
	}
	return c
}

// inbox holds what one target has received, by id.
type inbox struct {
	mu    sync.Mutex
	items map[string]string
	down  atomic.Bool
}

func (b *inbox) put(id, content string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.items[id] = content
}

func (b *inbox) all() map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.items)
}

var hookSecret = "whsec_" + base64.StdEncoding.EncodeToString([]byte("only for a test network."))

// serveWebhook receives signed posts, and returns the keys of its target.
func serveWebhook(t *testing.T) (*inbox, string) {
	b := &inbox{items: map[string]string{}}
	verifier, err := webhooks.NewWebhook(hookSecret)
	check(t, err)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || b.down.Load() || verifier.Verify(body, r.Header) != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		b.put(r.Header.Get("Webhook-Id"), string(body))
	}))
	t.Cleanup(s.Close)
	return b, fmt.Sprintf("kind = 'webhook'\nurl = '%s'\nsecret = 'file:hook.secret'\n", s.URL)
}

// serveSMTP passes each mail to deliver, as a mail server does with an alias, and returns the keys
// of its target.
func serveSMTP(t *testing.T, deliver func([]byte) error) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	var wg sync.WaitGroup
	t.Cleanup(func() { l.Close(); wg.Wait() })
	wg.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c := textproto.NewConn(conn)
			for answer := "220 ready"; c.PrintfLine("%s", answer) == nil; {
				line, err := c.ReadLine()
				if answer = "250 done"; err != nil || line == "QUIT" {
					_ = c.PrintfLine("221 bye")
					break
				}
				if line == "DATA" && c.PrintfLine("354 go on") == nil {
					if data, err := c.ReadDotBytes(); err != nil || deliver(data) != nil {
						answer = "451 not delivered"
					}
				}
			}
			c.Close()
		}
	})
	return fmt.Sprintf("kind = 'smtp'\nserver = '%s'\ntls = 'none'\nfrom = 'root@localhost'\nto = ['rt@localhost']\ntimeout = '1m'\n", l.Addr())
}

// configure writes bridge.toml. Each target is given as its name, its ceiling and its other keys.
func (x *team) configure(t *testing.T, targets ...[3]string) {
	var text strings.Builder
	for _, k := range targets {
		fmt.Fprintf(&text, "[[target]]\nname = '%s'\ntlp = '%s'\n%s\n", k[0], k[1], k[2])
	}
	check(t, os.WriteFile(filepath.Join(x.reader, "bridge.toml"), []byte(text.String()), 0o600))
	check(t, os.WriteFile(filepath.Join(x.reader, "hook.secret"), []byte(hookSecret), 0o600))
}

func (x *team) checkBridgeUnderFaults(t *testing.T) {
	cases, kills, elections := 6, 4, 1
	if *bridgeFull {
		cases, kills, elections = 250, 20, 3
	}
	everything, hookAll := serveWebhook(t)
	amber, hookAmber := serveWebhook(t)
	late, hookLate := serveWebhook(t)
	late.down.Store(true)
	mails := &inbox{items: map[string]string{}}
	queue := serveSMTP(t, func(data []byte) error {
		m, err := mail.ReadMessage(bytes.NewReader(data))
		if err == nil {
			text, _ := io.ReadAll(quotedprintable.NewReader(m.Body))
			mails.put(m.Header.Get("Message-ID"), m.Header.Get("References")+"\n"+string(text))
		}
		return err
	})
	x.configure(t, [3]string{"late", "RED", hookLate}, [3]string{"all", "RED", hookAll}, [3]string{"amber", "AMBER", hookAmber},
		[3]string{"queue", "AMBER+STRICT", queue}, [3]string{"misp", "AMBER", "kind = 'misp'\ndir = 'feed'"})
	log, followed := new(output), new(output)
	start := func(stdout io.Writer, args ...string) (kill func()) {
		cmd := exec.Command(x.program, append([]string{"--home", x.reader}, args...)...)
		cmd.Stdout, cmd.Stderr = stdout, log
		return background(t, cmd)
	}
	start(followed, "events", "--follow", "--json")
	followed.await(t, "cursor")
	operator := x.xb.Officer("O1").Home
	ticket := x.detect(t, operator, "XB-1")

	kill, count, killed, elected, delivered := start(log, "bridge"), 0, 0, 0, len(everything.all())
	injectFaults := func() {
		count++
		if count > (elected+1)*4*cases/(elections+1) && elected < elections {
			elected++
			leader, err := x.xb.Leader(t.Context(), nil)
			check(t, err)
			check(t, leader.Kill())
			_, err = x.xb.Leader(t.Context(), leader)
			check(t, err)
			check(t, leader.Start(t.Context()))
		}
		if count > (killed+1)*4*cases/(kills+1) && killed < kills {
			// Wait until this process has delivered something, so that the kill finds it at work.
			eventually(t, func() error {
				if len(everything.all()) == delivered {
					return fmt.Errorf("the bridge delivers nothing:\n%s", log)
				}
				return nil
			})
			kill()
			killed, delivered, kill = killed+1, len(everything.all()), start(log, "bridge")
		}
	}
	var told []*toldCase
	for n := range cases {
		told = append(told, x.tell(t, n, injectFaults))
	}
	for _, c := range told {
		for _, id := range c.statements {
			x.awaitAtXB(t, id)
		}
	}
	// status returns the targets that are not up to date.
	status := func() (behind []string, err error) {
		var s struct {
			Targets []struct {
				Target, Error string
				Waiting       int
			}
		}
		out, err := exec.Command(x.program, "--home", x.reader, "bridge", "--status", "--json").Output()
		if json.Unmarshal(out, &s) != nil {
			return []string{"no status"}, err
		}
		for _, k := range s.Targets {
			if k.Waiting > 0 || k.Error != "" {
				behind = append(behind, k.Target+": "+k.Error)
			}
		}
		return behind, err
	}
	eventually(t, func() error {
		if behind, err := status(); len(behind) != 1 || !strings.HasPrefix(behind[0], "late: the server answers 503") || err == nil {
			return fmt.Errorf("only the target that is down must be reported: %q, %v\n%s", behind, err, log)
		}
		return nil
	})
	if err := attempt(x.program, "--home", x.reader, "bridge", "--once")(); err == nil || !strings.Contains(err.Error(), "another bridge") {
		t.Errorf("a second bridge: %v", err)
	}
	kill()
	late.down.Store(false)
	x.run(t, x.reader, "bridge", "--once")
	if behind, err := status(); behind != nil || err != nil {
		t.Errorf("in the end: %q, %v", behind, err)
	}

	checkDeliveries(t, told, everything.all(), late.all(), amber.all(), mails.all())
	checkFeed(t, told, filepath.Join(x.reader, "feed"))
	listed := x.run(t, x.reader, "events", "--json")
	eventually(t, func() error {
		if !strings.HasPrefix(followed.String(), listed) {
			return fmt.Errorf("events --follow printed:\n%s\nthe log has:\n%s", followed, listed)
		}
		return nil
	})
	if again := x.detect(t, operator, "XB-1"); again != ticket {
		t.Errorf("under a new leader the key has the case %s, not %s", again, ticket)
	}
	t.Logf("%d statements, %d kills, %d changes of leader, %d events", count, killed, elected, strings.Count(listed, "\n"))
}

func checkDeliveries(t *testing.T, told []*toldCase, everything, late, amber, mails map[string]string) {
	for _, c := range told {
		var threads []string
		for _, id := range c.statements {
			messageID := "<hotline." + id.String() + "@localhost>"
			within := id != c.red()
			if everything[id.String()] == "" || late[id.String()] == "" || (amber[id.String()] != "") != within ||
				(mails[messageID] != "") != within {
				t.Errorf("statement %s, red %t, is missing or has reached a lower target", id.Short(), !within)
			}
			if refers, _, _ := strings.Cut(mails[messageID], "\n"); refers != "" {
				threads = append(threads, refers)
			} else if within {
				threads = append(threads, messageID)
			}
		}
		if len(slices.Compact(threads)) != 1 {
			t.Errorf("case %s has the threads %q", c.id, threads)
		}
		if !strings.Contains(everything[c.red().String()], redWords) ||
			!strings.Contains(mails["<hotline."+c.statements[0].String()+"@localhost>"], "Привет") {
			t.Errorf("case %s arrived without its content", c.id)
		}
	}
	if strings.Contains(fmt.Sprint(amber, mails), redWords) {
		t.Error("TLP:RED words have reached a lower target")
	}
}

// checkFeed checks that the feed holds each case once and complete, without its TLP:RED text.
func checkFeed(t *testing.T, told []*toldCase, dir string) {
	var manifest map[string]struct{ Timestamp string }
	data, err := os.ReadFile(filepath.Join(dir, "manifest.json"))
	check(t, err)
	check(t, json.Unmarshal(data, &manifest))
	if files, _ := os.ReadDir(dir); len(files) != len(manifest)+2 { // with the manifest and the hashes
		t.Errorf("%d files for %d events", len(files), len(manifest))
	}
	values := map[string][]string{} // by the tag of the case
	for uuid, listed := range manifest {
		var file struct {
			Event struct {
				UUID, Timestamp string
				Tag             []struct{ Name string }
				Attribute       []struct {
					Value string
					ToIDS bool `json:"to_ids"`
				}
			}
		}
		data, err := os.ReadFile(filepath.Join(dir, uuid+".json"))
		check(t, err)
		check(t, json.Unmarshal(data, &file))
		e := file.Event
		if e.UUID != uuid || e.Timestamp != listed.Timestamp || e.Tag[0].Name != "tlp:amber" || bytes.Contains(data, []byte(redWords)) {
			t.Errorf("event %s:\n%s", uuid, data)
		}
		for _, a := range e.Attribute {
			values[e.Tag[1].Name] = append(values[e.Tag[1].Name], fmt.Sprint(a.Value, " ", a.ToIDS))
		}
	}
	for _, c := range told {
		got := slices.Sorted(slices.Values(values[`hotline:case="`+c.id.Key()+`"`]))
		want := []string{"[test #1] Привет false", fmt.Sprint(c.indicators[0], " ", !c.retracted), "last words false",
			fmt.Sprint(c.indicators[1], " ", !c.retracted)}
		if !slices.Equal(got, want) {
			t.Errorf("case %s has %q, want %q", c.id, got, want)
		}
	}
}

// checkRequestTracker mails two cases to Debian's Request Tracker, through its mail gate. The first
// mail arrives twice, as after a crash of the bridge.
func (x *team) checkRequestTracker(t *testing.T) {
	if _, err := exec.LookPath("rt-mailgate-5"); err != nil && os.Getenv("HOTLINE_PAGES_REQUIRED") == "" {
		t.Skip("Request Tracker is not installed: .ci/run tools installs it")
	}
	since := time.Now().UTC().Format(time.RFC3339Nano)
	told := []*toldCase{x.tell(t, 1000, func() {}), x.tell(t, 1001, func() {})}
	url, database := startRequestTracker(t)
	for _, c := range told {
		for _, id := range c.statements {
			x.awaitAtXB(t, id)
		}
	}
	copies := 2
	queue := serveSMTP(t, func(data []byte) error {
		for ; copies > 0; copies-- {
			gate := exec.Command("rt-mailgate-5", "--queue", "General", "--action", "correspond", "--url", url)
			// without a proxy
			gate.Stdin, gate.Env = bytes.NewReader(data), []string{"PATH=" + os.Getenv("PATH")}
			if out, err := gate.CombinedOutput(); err != nil || len(out) > 0 {
				t.Errorf("rt-mailgate: %v, %s", err, out)
				return err
			}
		}
		copies = 1
		return nil
	})
	x.configure(t, [3]string{"rt", "AMBER", queue + "since = " + since})
	x.run(t, x.reader, "bridge", "--once")

	const query = `print "@$_\n" for @{DBI->connect("dbi:SQLite:$ARGV[0]")->selectall_arrayref(q{
		select a.MessageId, t.ObjectId from Attachments a join Transactions t on t.id = a.TransactionId
		where t.Type in ('Create', 'Correspond')})}`
	rows := command(t, ".", nil, "perl", "-MDBI", "-e", query, database)
	ticketOf := map[string]string{}
	for row := range strings.Lines(rows) {
		mail, ticket, _ := strings.Cut(strings.TrimSpace(row), " ")
		ticketOf[mail] = ticket
	}
	var tickets []string
	for _, c := range told {
		for _, id := range slices.Delete(c.statements, 2, 3) { // without the text under TLP:RED
			tickets = append(tickets, ticketOf["hotline."+id.String()+"@localhost"])
		}
	}
	if got := strings.Join(tickets, " "); got != "1 1 1 2 2 2" && got != "2 2 2 1 1 1" || strings.Count(rows, "\n") != 7 {
		t.Errorf("the statements of two cases are in the tickets %s:\n%s", got, rows)
	}
}

// startRequestTracker runs Request Tracker on loopback with an empty database and our mail plugin.
// It writes its own mails to a file.
func startRequestTracker(t *testing.T) (url, database string) {
	dir := t.TempDir()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	port := fmt.Sprint(l.Addr().(*net.TCPAddr).Port)
	check(t, l.Close())
	plugin, err := os.ReadFile("../ops/deploy/rt/Hotline.pm")
	check(t, err)
	check(t, os.MkdirAll(filepath.Join(dir, "RT/Interface/Email/Filter"), 0o700))
	check(t, os.WriteFile(filepath.Join(dir, "RT/Interface/Email/Filter/Hotline.pm"), plugin, 0o600))
	database = filepath.Join(dir, "database")
	check(t, os.WriteFile(filepath.Join(dir, "site.pm"), fmt.Appendf(nil, `Set(@MailPlugins, 'Filter::Hotline');
		Set($rtname, 'test'); Set($Organization, 'localhost'); Set($WebDomain, '127.0.0.1'); Set($WebPort, %s);
		Set($DatabaseType, 'SQLite'); Set($DatabaseName, '%s'); Set($MailCommand, 'mbox'); Set($LogToSyslog, undef);
		Set(%%GnuPG, Enable => 0); Set(%%SMIME, Enable => 0); Set(@LexiconLanguages, 'en'); Set($WebPath, '');
		$RT::VarPath = $RT::MasonDataDir = $RT::MasonSessionDir = '%s'; 1;`, port, database, dir), 0o600))
	env := []string{"RT_SITE_CONFIG=" + filepath.Join(dir, "site.pm"), "RT_SITE_CONFIG_DIR=" + t.TempDir(), "PERL5LIB=" + dir}
	command(t, dir, env, "rt-setup-database-5", "--action", "init", "--skip-create", "--dba-password", "")

	log := new(output)
	server := exec.Command("/usr/share/request-tracker5/libexec/rt-server", "--host", "127.0.0.1", "--port", port, "--max-workers", "1")
	server.Env, server.Stdout, server.Stderr = append(os.Environ(), env...), log, log
	server.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	background(t, server)
	t.Cleanup(func() {
		_ = syscall.Kill(-server.Process.Pid, syscall.SIGKILL) // its worker too
		if t.Failed() {
			t.Log(log)
		}
	})
	eventually(t, func() error {
		conn, err := net.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			return fmt.Errorf("%w:\n%s", err, log)
		}
		return conn.Close()
	})
	return "http://127.0.0.1:" + port, database
}
