package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

const commandWait = 50 * time.Second

// separator joins two arguments of an order. No argument of a program can hold it.
const separator = "\x00"

// An order and its result pass between a command and the running node, over a Unix socket.
type (
	order  struct{ Command, Argument string }
	result struct{ Output, Error string }
)

// start runs the node in the background, and returns when it takes orders.
func start(folder string) error {
	if tell("ping", "") == nil {
		return errors.New("the node is running already")
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	output, err := os.OpenFile(outputFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer output.Close()
	child := exec.Command(self, "run", folder)
	child.Stderr = output
	if err := child.Start(); err != nil {
		return err
	}
	defer time.AfterFunc(commandWait, func() { child.Process.Kill() }).Stop()
	ended := make(chan error, 1)
	go func() { ended <- child.Wait() }()
	for tell("ping", "") != nil {
		select {
		case err := <-ended:
			return fmt.Errorf("the node ended (%v): see %s", err, outputFile)
		case <-time.After(50 * time.Millisecond):
		}
	}
	return nil
}

func tell(command, argument string) error {
	conn, err := net.DialTimeout("unix", socketFile, commandWait)
	if err != nil {
		return fmt.Errorf("no node is running: %w", err)
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(commandWait))
	if err := json.NewEncoder(conn).Encode(order{command, argument}); err != nil {
		return err
	}
	var r result
	err = json.NewDecoder(conn).Decode(&r)
	if command == "stop" && err == io.EOF { // The socket closes as the process ends.
		return awaitUnlocked()
	}
	if r.Error != "" {
		return errors.New(r.Error)
	}
	fmt.Print(r.Output)
	return err
}

// awaitUnlocked waits for the node's lock. The kernel frees the files of an ending process one by
// one, so the lock can outlast the socket. Linux frees it after the port, which was opened later.
func awaitUnlocked() error {
	for end := time.Now().Add(commandWait); ; time.Sleep(10 * time.Millisecond) {
		err := whileStopped(func() error { return nil })
		if !errors.Is(err, syscall.EWOULDBLOCK) {
			return err
		}
		if time.Now().After(end) {
			return fmt.Errorf("%s is still locked: %w", stateFolder, syscall.EWOULDBLOCK)
		}
	}
}

func runNode(me *identity, folder string) error {
	// Two writers would fork the log.
	lock, err := os.Open(stateFolder)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("another node is running: %w", err)
	}
	n, err := openNode(me)
	if err != nil {
		return err
	}
	if err := n.takeFolder(folder); err != nil {
		return err
	}
	n.awaitHellos()
	e, err := listen(n)
	if err != nil {
		return err
	}
	go n.work(e)
	os.Remove(socketFile) // left by the node before
	orders, err := net.Listen("unix", socketFile)
	if err != nil {
		return err
	}
	for {
		conn, err := orders.Accept()
		if err != nil {
			return err
		}
		go n.takeOrder(conn) // A fetch must not hold up other orders.
	}
}

// takeFolder logs the versions of the convention, then the directories (CORE §7.2 rule 4).
func (n *node) takeFolder(folder string) error {
	if n.log.size() > 0 && wasRestored() {
		return nil // It may commit nothing yet, and newer documents come by the link (CORE §5.4).
	}
	files, err := filepath.Glob(filepath.Join(folder, "*.cbor"))
	if err != nil {
		return err
	}
	var all []*statement
	for _, file := range files {
		raw, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		s, err := parseStatement(raw)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b *statement) int { // A convention names directory 0.
		return cmp.Or(cmp.Compare(a.Directory, b.Directory), cmp.Compare(a.Version, b.Version))
	})
	for _, s := range all {
		if err := n.takeDocument(s.raw); err != nil {
			return fmt.Errorf("%s of %s: %w", s.kind().name, s.From, err)
		}
	}
	if n.newest(n.me.Party).Log.id() != n.me.Log.public().id() {
		return fmt.Errorf("%s holds no directory with our keys", folder)
	}
	return nil
}

func (n *node) takeOrder(conn net.Conn) {
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(commandWait))
	var o order
	if json.NewDecoder(io.LimitReader(conn, 8192)).Decode(&o) != nil {
		return
	}
	var r result
	if s, err := n.obey(o); err != nil {
		r.Error = err.Error()
	} else if s != nil {
		r.Output = fmt.Sprintf("%x\n", s.id())
	}
	json.NewEncoder(conn).Encode(r)
}

// obey returns the statement that the order made, if any.
func (n *node) obey(o order) (*statement, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch o.Command {
	case "alert":
		return n.alert(o.Argument)
	case "acknowledge":
		var id hexHash
		if err := id.UnmarshalText([]byte(o.Argument)); err != nil {
			return nil, err
		}
		return n.acknowledge(id)
	case "contacts":
		return n.sendContacts(o.Argument)
	case "networks":
		return n.sendNetworks(o.Argument)
	case "lists":
		party, file, _ := strings.Cut(o.Argument, separator)
		return nil, n.writeLists(party, file)
	case "fetch":
		id, file, _ := strings.Cut(o.Argument, separator)
		return nil, n.fetch(id, file)
	case "export":
		return nil, n.export(o.Argument)
	case "stop": // All that matters is on disk already.
		for _, l := range n.lines {
			for _, k := range l.links {
				k.conn.CloseWithError(closeEnd, "")
			}
		}
		os.Exit(0)
	}
	return nil, nil
}
