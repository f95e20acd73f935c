package node_test

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/config"
)

// mailbox is a node of XA that imports replies from XD, a party without a log, out of a Maildir.
type mailbox struct {
	*gatewaySide
	a, d  *party
	cfg   config.Envelopes
	later atomic.Int64 // nanoseconds that the node's clock is ahead
}

func newMailbox(t *testing.T, maildir string) *mailbox {
	t.Helper()
	w := prepareWithoutLog(t, hotlinetest.Terms("crisis"), "XA", "XD")
	m := &mailbox{gatewaySide: &gatewaySide{t: t, dir: maildir}, a: w.parties["XA"], d: w.parties["XD"],
		cfg: config.Envelopes{Dir: t.TempDir(), Maildir: maildir, Again: config.Duration{Duration: time.Hour}}}
	m.a.nodes = append(m.a.nodes, w.startAt(m.a.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(m.later.Load())) }))
	w.ready()
	for _, part := range []string{"new", "cur", "tmp"} {
		if err := os.MkdirAll(filepath.Join(maildir, part), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	m.restart()
	return m
}

// restart replaces the gateway by one that knows only what is on disk.
func (m *mailbox) restart() {
	m.t.Helper()
	var err error
	if m.look, err = m.a.nodes[0].OpenGateway(m.cfg); err != nil {
		m.t.Fatal(err)
	}
}

// alarms polls the gateway now and again after the grace period, and returns its alarms.
func (m *mailbox) alarms() string {
	m.look(m.t.Context())
	m.later.Add(int64(61 * time.Second))
	return strings.Join(m.look(m.t.Context()), "\n")
}

// exchange sends a text to XD, and returns its id and the envelope with XD's acknowledgement.
func (m *mailbox) exchange() (hotline.ID, []byte) {
	m.t.Helper()
	at := now() + hotline.Time(time.Duration(m.later.Load()).Milliseconds())
	text := m.a.Text(at, "XD", "by mail")
	m.a.submit(m.t, 0, text)
	head := hotline.EnvelopeHead{From: "XD", To: "XA", Convention: m.a.Convention.ID, Precedence: hotline.Flash}
	raw, err := hotline.SealEnvelope(head, &hotline.EnvelopeContent{Statement: m.d.Acknowledgement(at, text).Raw}, m.a.Sealing.Public())
	if err != nil {
		m.t.Fatal(err)
	}
	return text.ID, raw
}

func (m *mailbox) wantAcknowledged(what string, id hotline.ID) {
	m.t.Helper()
	if stage := m.a.shown(m.t, id).Item.Addressees[0].Stage; stage != desk.StageAcknowledged {
		m.t.Errorf("%s: the text is %s", what, stage)
	}
}

func mailWith(files ...[]byte) []byte {
	mail := "From: duty@xd.test\r\nSubject: answer\r\nContent-Type: multipart/mixed; boundary=x\r\n\r\n--x\r\n\r\nSee the files.\r\n"
	for _, f := range files {
		mail += "--x\r\nContent-Transfer-Encoding: base64\r\n\r\n" + base64.StdEncoding.EncodeToString(f) + "\r\n"
	}
	return []byte(mail + "--x--\r\n")
}

// Promise: a bounce and a damaged envelope raise an alarm, also next to a good envelope and also if
// a person opened the mail early. A reply with our own mail attached raises none. An alarm ends
// when a person opens the mail, and a restart does not bring it back.
func TestMailsThatNeedAPerson(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		m := newMailbox(t, t.TempDir())
		first, answer := m.exchange()
		ours := m.a.envelopes(t, desk.OutgoingRequest{To: "XD"})[0].Envelope
		second, next := m.exchange()
		m.put("new", "reply", mailWith(ours, answer))
		m.put("new", "bounce", mailWith(ours))
		m.put("cur", "cut:2,RS", mailWith(next, answer[:9000]))
		m.put("cur", "letter:2,S", mailWith())
		alarms := m.alarms()
		for _, want := range []string{"2 mails wait", "bounce: wrong-sender: an envelope to XD came back",
			"cut:2,R: malformed: an envelope is incomplete"} {
			if !strings.Contains(alarms, want) {
				t.Errorf("alarms %q lack %q", alarms, want)
			}
		}
		m.wantAcknowledged("next to our own envelope", first)
		m.wantAcknowledged("next to a damaged envelope", second)
		for from, to := range map[string]string{"new/bounce": "cur/bounce:2,S", "cur/cut:2,R": "cur/cut:2,RS"} {
			if err := os.Rename(filepath.Join(m.dir, from), filepath.Join(m.dir, to)); err != nil {
				t.Fatal(err)
			}
		}
		for _, when := range []string{"after the mails were opened", "after a restart"} {
			if alarms := m.alarms(); alarms != "" {
				t.Errorf("%s: alarms %q", when, alarms)
			}
			m.restart()
		}
	})
}

// Promise: an acknowledgement is imported whatever a person's mail program has done to the mail
// through a real IMAP server, and the person sees which mails still need attention.
func TestGatewaySharesItsMaildirWithDovecot(t *testing.T) {
	t.Parallel()
	maildir, imap := startDovecot(t)
	m := newMailbox(t, maildir)
	imap("CREATE Archive")
	sent := map[string]hotline.ID{}
	for i, action := range []string{"NOOP", `STORE * +FLAGS (\Flagged)`, "FETCH * BODY[]", "MOVE * Archive", `STORE * +FLAGS (\Seen \Deleted)`} {
		id, answer := m.exchange()
		sent[action] = id
		deliver(t, maildir, i, mailWith(answer))
		imap("SELECT INBOX")
		imap(action)
	}
	deliver(t, maildir, 9, mailWith())
	imap("SELECT INBOX")
	if left := m.files("new"); len(left) > 0 {
		t.Fatalf("Dovecot has left %q in new", left)
	}
	if alarms := m.alarms(); !strings.Contains(alarms, "1 mails wait") || !strings.Contains(alarms, "no envelope in the mail") {
		t.Errorf("alarms %q", alarms)
	}
	for action, id := range sent {
		m.wantAcknowledged(action, id)
	}
	imap("SELECT INBOX")
	for search, want := range map[string]string{"UNSEEN": "* SEARCH 5\n", "FLAGGED": "* SEARCH 2\n"} {
		if got := imap("SEARCH " + search); got != want {
			t.Errorf("%s: got %q, want %q", search, got, want)
		}
	}
	imap("FETCH 5 BODY[]")
	if alarms := m.alarms(); alarms != "" {
		t.Errorf("after the mail was opened: alarms %q", alarms)
	}
}

// deliver puts a mail into a Maildir as a mail server does, readable for Dovecot's user.
func deliver(t *testing.T, maildir string, number int, mail []byte) {
	t.Helper()
	name := fmt.Sprintf("%d.M%dP1.test", time.Now().Unix(), number)
	if err := os.WriteFile(filepath.Join(maildir, "tmp", name), mail, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(maildir, "tmp", name), filepath.Join(maildir, "new", name)); err != nil {
		t.Fatal(err)
	}
}

// dovecotConfig is for Dovecot 2.3 without privileges. Its arguments are a directory, a user, a
// group and a port.
const dovecotConfig = `base_dir = %[1]s/run
state_dir = %[1]s/state
mail_location = maildir:%[1]s/Maildir
log_path = /dev/stderr
default_internal_user = %[2]s
default_login_user = %[2]s
default_internal_group = %[3]s
first_valid_uid = 1
protocols = imap
listen = 127.0.0.1
ssl = no
passdb {
  driver = static
  args = password=test
}
userdb {
  driver = static
  args = uid=%[2]s gid=%[3]s home=%[1]s
}
service anvil {
  chroot =
}
service imap-login {
  chroot =
  inet_listener imap {
    port = %[4]d
  }
}
`

// startDovecot runs Dovecot on loopback until the test ends. It returns the Maildir, and a function
// that runs an IMAP command and returns its untagged responses.
func startDovecot(t *testing.T) (maildir string, imap func(command string) string) {
	t.Helper()
	if _, err := os.Stat("/usr/lib/dovecot/imap"); err != nil {
		if os.Getenv("HOTLINE_PAGES_REQUIRED") != "" {
			t.Fatal("dovecot-imapd is missing: .ci/tools installs it")
		}
		t.Skip("dovecot-imapd is missing")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, err := os.MkdirTemp("", "dovecot") // another user cannot reach t.TempDir
	check(err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	cmd := exec.Command("/usr/sbin/dovecot", "-F", "-c", filepath.Join(dir, "dovecot.conf"))
	owner, err := user.LookupId(strconv.Itoa(os.Getuid()))
	if os.Getuid() == 0 { // Dovecot serves no mail as root
		owner, err = user.Lookup("nobody")
		check(err)
		uid, _ := strconv.Atoi(owner.Uid)
		gid, _ := strconv.Atoi(owner.Gid)
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
		check(os.Chown(dir, uid, gid))
	}
	check(err)
	group, err := user.LookupGroupId(owner.Gid)
	check(err)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	check(free.Close())
	settings := fmt.Appendf(nil, dovecotConfig, dir, owner.Username, group.Name, free.Addr().(*net.TCPAddr).Port)
	check(os.WriteFile(filepath.Join(dir, "dovecot.conf"), settings, 0o644))
	log, err := cmd.StderrPipe()
	check(err)
	check(cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		if rest, _ := io.ReadAll(log); t.Failed() {
			t.Logf("dovecot: %s", rest)
		}
		_ = cmd.Wait()
	})
	for lines := bufio.NewScanner(log); lines.Scan() && !strings.Contains(lines.Text(), "starting up"); {
		t.Log(lines.Text())
	}
	conn, err := net.Dial("tcp", free.Addr().String())
	check(err)
	t.Cleanup(func() { _ = conn.Close() })
	check(conn.SetDeadline(time.Now().Add(5 * time.Minute)))
	c := textproto.NewConn(conn)
	imap = func(command string) (untagged string) {
		t.Helper()
		check(c.PrintfLine("tag %s", command))
		for {
			line, err := c.ReadLine()
			check(err)
			if strings.HasPrefix(line, "tag OK") {
				return untagged
			} else if strings.HasPrefix(line, "tag ") {
				t.Fatalf("%s: %s", command, line)
			}
			untagged += line + "\n"
		}
	}
	imap("LOGIN duty test")
	imap("SELECT INBOX") // makes the Maildir
	return filepath.Join(dir, "Maildir"), imap
}
