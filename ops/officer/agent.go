package officer

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// An agent is a process that holds an officer's open key for one sitting. Commands send the agent
// messages and get signatures; the key never leaves the agent. Requests and replies are JSON, one a
// line, over a socket in a directory that only the officer can enter.

const (
	agentDir  = "agent" // in the home directory, with mode 0700
	agentName = "key"   // of the socket
	// agentClients bounds the commands that use one agent at a time.
	agentClients = 64
	// agentLine bounds a request: a statement in base64.
	agentLine = 2 * hotline.MaxStatement
	// agentCheck is the time between two looks at the clock and the socket.
	agentCheck = time.Minute
	// agentWait bounds one signature. An agent that takes longer hangs.
	agentWait = 10 * time.Second
)

// errAgentGone says that no agent holds the key any more.
var errAgentGone = Refuse(CodeLocked, "run the command again and give the passphrase",
	"the key is locked: the agent that held it has ended")

// CodeLocked means that a sitting is over: the agent signs no statement any more.
const CodeLocked hotline.Code = "locked"

type agentRequest struct {
	Sign []byte `json:"sign,omitempty"`
	Lock bool   `json:"lock,omitempty"`
}

type agentReply struct {
	Public    []byte `json:"public,omitempty"`
	Signature []byte `json:"signature,omitempty"`
	Locked    bool   `json:"locked,omitempty"`
	Error     string `json:"error,omitempty"`
}

// agent is a running agent.
type agent struct {
	key   keys.Signer
	until time.Time // on the wall clock, which goes on while the machine sleeps
	lock  context.CancelFunc
	over  context.Context // ends when the sitting ends
}

// HoldKey opens the officer's key of a home directory, and holds the key for other commands until
// the sitting is over, Lock asks for the end, ctx ends, or the socket is removed. ready is called
// once commands can connect.
func HoldKey(ctx context.Context, home string, passphrase []byte, ready func()) error {
	settings, err := loadSettings(home)
	if err != nil {
		return err
	}
	key, err := keys.Load(settings.Key, keys.PurposeOfficer, passphrase)
	clear(passphrase)
	if err != nil {
		return err
	}
	return hold(ctx, home, key, settings.sitting, ready)
}

// hold is HoldKey with an open key. Commands that are connected at the end, such as a watch, may
// still prove their key to a node until they close: a desk goes on ringing. The agent signs nothing
// else for them.
func hold(ctx context.Context, home string, key keys.Signer, sitting time.Duration, ready func()) error {
	path, err := agentSocket(home)
	if err != nil {
		return err
	}
	l, err := net.Listen("unix", path)
	if errors.Is(err, syscall.EINVAL) {
		return fmt.Errorf("the path %s is too long for a socket: move the home directory to a shorter one", path)
	}
	if err != nil {
		return fmt.Errorf("open the agent's socket: %w", err)
	}
	over, lock := context.WithTimeout(ctx, sitting)
	defer lock()
	a := &agent{key: key, until: time.Now().Add(sitting).Round(0), lock: lock, over: over}
	var wait sync.WaitGroup
	defer wait.Wait()
	wait.Go(func() {
		a.keepTime(path)
		_ = l.Close() // removes the socket
	})
	ready()
	room := make(chan struct{}, agentClients)
	for {
		conn, err := l.Accept()
		if err != nil {
			lock()
			return nil
		}
		select {
		case room <- struct{}{}:
		default:
			_ = conn.Close()
			continue
		}
		wait.Go(func() {
			defer func() { <-room }()
			defer conn.Close()
			defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
			a.serve(conn)
		})
	}
}

// agentSocket makes the directory of the socket, and removes a socket that no agent answers any
// more.
func agentSocket(home string) (string, error) {
	dir := filepath.Join(home, agentDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	if err := os.Chmod(dir, 0o700); err != nil { // #nosec G302: a directory
		return "", err
	}
	path := filepath.Join(dir, agentName)
	if conn, err := net.Dial("unix", path); err == nil {
		_ = conn.Close()
		return "", Refuse(codeExists, "hotline lock ends it", "an agent holds the key already")
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	return path, nil
}

// keepTime returns when the sitting is over.
func (a *agent) keepTime(path string) {
	tick := time.NewTicker(agentCheck)
	defer tick.Stop()
	for {
		select {
		case <-a.over.Done():
			return
		case <-tick.C:
			if _, err := os.Lstat(path); err != nil || a.isOver() {
				a.lock()
			}
		}
	}
}

func (a *agent) isOver() bool { return a.over.Err() != nil || time.Now().Round(0).After(a.until) }

// serve answers the requests of one command.
func (a *agent) serve(conn net.Conn) {
	lines, out := bufio.NewScanner(conn), json.NewEncoder(conn)
	lines.Buffer(nil, agentLine)
	for lines.Scan() {
		var r agentRequest
		if json.Unmarshal(lines.Bytes(), &r) != nil || out.Encode(a.answer(&r)) != nil {
			return
		}
	}
}

func (a *agent) answer(r *agentRequest) (reply agentReply) {
	switch {
	case r.Lock:
		a.lock()
		return agentReply{Locked: true}
	case r.Sign == nil:
		return agentReply{Public: a.key.Public().Bytes(), Locked: a.isOver()}
	case a.isOver() && !isHandshake(r.Sign):
		return agentReply{Locked: true}
	}
	signature, err := a.key.Sign(r.Sign)
	if err != nil {
		return agentReply{Error: err.Error()}
	}
	return agentReply{Signature: signature}
}

// isHandshake reports whether a message proves the client's key in TLS 1.3 (RFC 8446 section
// 4.4.3). No statement begins so.
func isHandshake(msg []byte) bool {
	return bytes.HasPrefix(msg, []byte(strings.Repeat(" ", 64)+"TLS 1.3, client CertificateVerify\x00"))
}

// agentKey is a key in an agent. It implements keys.Signer.
type agentKey struct {
	public keys.Public
	mu     sync.Mutex // one request at a time
	conn   net.Conn
	lines  *bufio.Scanner
	// opened again in this process after the end of the sitting; nil: not
	own atomic.Pointer[keys.Private]
}

// dialAgent connects to the agent of a home directory.
func dialAgent(home string) (*agentKey, error) {
	conn, err := net.Dial("unix", filepath.Join(home, agentDir, agentName))
	if err != nil {
		return nil, err
	}
	k := &agentKey{conn: conn, lines: bufio.NewScanner(conn)}
	k.lines.Buffer(nil, agentLine)
	reply, err := k.ask(agentRequest{})
	if err == nil {
		k.public, err = keys.ParsePublic(reply.Public)
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return k, nil
}

func (k *agentKey) ask(r agentRequest) (*agentReply, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	var reply agentReply
	if err := errors.Join(k.conn.SetDeadline(time.Now().Add(agentWait)),
		json.NewEncoder(k.conn).Encode(r)); err != nil ||
		!k.lines.Scan() {
		return nil, errAgentGone
	}
	if err := json.Unmarshal(k.lines.Bytes(), &reply); err != nil {
		return nil, err
	}
	if reply.Error != "" {
		return nil, errors.New(reply.Error)
	}
	return &reply, nil
}

func (k *agentKey) Public() keys.Public { return k.public }

// Sign returns the agent's signature, or that of the key that this process has opened again.
func (k *agentKey) Sign(msg []byte) ([]byte, error) {
	if own := k.own.Load(); own != nil {
		return own.Sign(msg)
	}
	reply, err := k.ask(agentRequest{Sign: msg})
	if err != nil {
		return nil, err
	}
	if reply.Locked {
		return nil, Refuse(CodeLocked, "run the command again and give the passphrase",
			"the key is locked: the sitting is over")
	}
	return reply.Signature, nil
}

// Close ends the connection. The agent goes on.
func (k *agentKey) Close() error { return k.conn.Close() }

// Lock ends the sitting of a home directory. It reports whether an agent held the key.
func Lock(home string) (bool, error) {
	k, err := dialAgent(home)
	if err != nil {
		return false, nil // no agent answers
	}
	defer k.Close()
	_, err = k.ask(agentRequest{Lock: true})
	return err == nil, err
}
