package unlock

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
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

// The agent holds an officer's unlocked key in a background process for a limited time (a sitting),
// as ssh-agent does. Commands send it messages and get signatures; the key never leaves it.
// Requests and replies are lines of JSON on a socket that only the officer can reach. On Windows a
// named pipe takes its place. A key that no agent holds is locked by way of [heldKey].

// locked returns the failure of a key that the agent no longer signs with.
func locked(why string) error {
	return fault.Refuse(fault.CodeLocked, "run the command again and give the passphrase", "the key is locked: %s", why)
}

const (
	agentDir  = "agent" // subdirectory of the home directory, with mode 0700
	agentName = "key"   // file name of the socket
	// agentClients limits the commands that use one agent at a time.
	agentClients = 64
	// maxLineBytes limits the bytes in one line of the agent's protocol. A request holds a
	// statement in base64.
	maxLineBytes = 2 * hotline.MaxStatement
	// checkInterval is how often the agent checks the wall clock and that its socket still exists.
	checkInterval = time.Minute
	// requestTimeout limits one request to the agent.
	requestTimeout = 10 * time.Second
)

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

type agent struct {
	key   keys.Signer
	until time.Time // by wallClock
	lock  context.CancelFunc
	over  context.Context // cancelled when the officer's session with the agent ends
}

// serveKey signs with key until the unlock period ends. After that it signs only TLS handshakes,
// for commands that are still connected, so that a running watch can reconnect and keep ringing.
func serveKey(ctx context.Context, home string, key keys.Signer, unlockPeriod time.Duration, ready func()) error {
	path, err := prepareSocketPath(home)
	if err != nil {
		return err
	}
	l, err := listen(path)
	if err != nil {
		return fmt.Errorf("open the agent's socket: %w", err)
	}
	over, lock := context.WithTimeout(ctx, unlockPeriod)
	defer lock()
	a := &agent{key: key, until: wallClock().Add(unlockPeriod), lock: lock, over: over}
	var wait sync.WaitGroup
	defer wait.Wait()
	wait.Go(func() {
		a.waitForExpiry(path)
		_ = l.Close() // closing the listener removes the socket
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

// prepareSocketPath makes the directory of the socket, and removes a socket that no agent answers
// any more.
func prepareSocketPath(home string) (string, error) {
	dir := filepath.Join(home, agentDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	if err := os.Chmod(dir, 0o700); err != nil { // #nosec G302: a directory
		return "", err
	}
	path := filepath.Join(dir, agentName)
	if conn, err := dial(path); err == nil {
		_ = conn.Close()
		return "", fault.Refuse(fault.CodeExists, "hotline lock ends it", "an agent holds the key already")
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	return path, nil
}

// waitForExpiry returns when the key's unlock period has ended.
func (a *agent) waitForExpiry(path string) {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for {
		select {
		case <-a.over.Done():
			return
		case <-tick.C:
			if _, err := os.Lstat(path); err != nil || a.isExpired() {
				a.lock()
			}
		}
	}
}

func (a *agent) isExpired() bool { return a.over.Err() != nil || wallClock().After(a.until) }

// wallClock times a sitting. Unlike the monotonic clock, it continues while the machine sleeps.
func wallClock() time.Time { return time.Now().Round(0) }

// serve answers the requests of one command.
func (a *agent) serve(conn net.Conn) {
	lines, out := bufio.NewScanner(conn), json.NewEncoder(conn)
	lines.Buffer(nil, maxLineBytes)
	for lines.Scan() {
		var r agentRequest
		if json.Unmarshal(lines.Bytes(), &r) != nil || out.Encode(a.handleRequest(&r)) != nil {
			return
		}
	}
}

func (a *agent) handleRequest(r *agentRequest) (reply agentReply) {
	switch {
	case r.Lock:
		a.lock()
		return agentReply{Locked: true}
	case r.Sign == nil:
		return agentReply{Public: a.key.Public().Bytes(), Locked: a.isExpired()}
	case a.isExpired() && !isCertificateVerifyPayload(r.Sign):
		return agentReply{Locked: true}
	}
	signature, err := a.key.Sign(r.Sign)
	if err != nil {
		return agentReply{Error: err.Error()}
	}
	return agentReply{Signature: signature}
}

// isCertificateVerifyPayload reports whether toSign is what a TLS 1.3 client signs in its
// CertificateVerify message (RFC 8446 section 4.4.3). No statement has this prefix.
func isCertificateVerifyPayload(toSign []byte) bool {
	return bytes.HasPrefix(toSign, []byte(strings.Repeat(" ", 64)+"TLS 1.3, client CertificateVerify\x00"))
}

// agentKey is a key in an agent. It implements keys.Signer.
type agentKey struct {
	public keys.Public
	mu     sync.Mutex // serializes the requests
	conn   net.Conn
	lines  *bufio.Scanner
	// Local is the key that the officer has unlocked again in this process. If set, it signs
	// instead of the agent.
	Local atomic.Pointer[heldKey]
}

// dialSigner connects to the agent of a home directory.
func dialSigner(home string) (*agentKey, error) {
	conn, err := dial(filepath.Join(home, agentDir, agentName))
	if err != nil {
		return nil, err
	}
	k := &agentKey{conn: conn, lines: bufio.NewScanner(conn)}
	k.lines.Buffer(nil, maxLineBytes)
	reply, err := k.callAgent(agentRequest{})
	if err == nil {
		k.public, err = keys.ParsePublic(reply.Public)
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return k, nil
}

func (k *agentKey) callAgent(r agentRequest) (*agentReply, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	var reply agentReply
	if err := errors.Join(k.conn.SetDeadline(time.Now().Add(requestTimeout)),
		json.NewEncoder(k.conn).Encode(r)); err != nil ||
		!k.lines.Scan() {
		return nil, locked("the agent that held it has ended")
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
	if local := k.Local.Load(); local != nil {
		return local.Sign(msg)
	}
	reply, err := k.callAgent(agentRequest{Sign: msg})
	if err != nil {
		return nil, err
	}
	if reply.Locked {
		return nil, locked("the sitting is over")
	}
	return reply.Signature, nil
}

// IsLocked reports whether the next statement needs the passphrase.
func (k *agentKey) IsLocked() bool {
	if local := k.Local.Load(); local != nil {
		return local.IsLocked()
	}
	reply, err := k.callAgent(agentRequest{})
	return err != nil || reply.Locked
}

// Close ends the connection. The agent continues.
func (k *agentKey) Close() error { return k.conn.Close() }

// StopSigning locks the key of a home directory, in its agent and in each running command or desk.
// It reports whether an agent held the key. After an error, the key may still be unlocked.
func StopSigning(home string) (wasUnlocked bool, _ error) {
	if !mayHaveUnlockedKey(home) {
		return false, nil
	}
	wasUnlocked, err := lockAgent(home)
	return wasUnlocked, errors.Join(err, NewLockMark(home).remove())
}

// mayHaveUnlockedKey keeps a lock from making files in a folder that is no officer's.
func mayHaveUnlockedKey(homeDir string) bool {
	exists := func(name string) bool {
		_, err := os.Lstat(filepath.Join(homeDir, name))
		return !errors.Is(err, os.ErrNotExist)
	}
	return exists(agentDir) || exists(home.SettingsFile)
}

func lockAgent(home string) (wasUnlocked bool, _ error) {
	k, err := dialSigner(home)
	if err == nil {
		defer k.Close()
		if _, err = k.callAgent(agentRequest{Lock: true}); err == nil {
			return true, nil
		}
	}

	// An agent that has ended, even just now, takes no connection.
	conn, err := dial(filepath.Join(home, agentDir, agentName))
	switch {
	case err == nil:
		_ = conn.Close()
		return true, fmt.Errorf("the process that holds the key of %s does not answer", home)
	case errors.Is(err, os.ErrPermission):
		return false, err
	}
	return false, nil
}
