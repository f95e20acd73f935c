package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"syscall"
)

const (
	backupFile   = stateFolder + "/backup"
	restoredFile = stateFolder + "/restored" // a mark that outlasts restarts
)

// noteProcess closes what is left of the node's last process. Without stateless resets, those
// connections would seem open for 35 s, and swallow deliveries (CORE §9.1).
func (k *link) noteProcess(process [16]byte) {
	e := k.local
	e.mu.Lock()
	defer e.mu.Unlock()
	for old, itsProcess := range e.processes {
		if old.conn.Context().Err() != nil {
			delete(e.processes, old)
		} else if old.peer == k.peer && itsProcess != process {
			go old.conn.CloseWithError(closeSuperseded, "")
		}
	}
	e.processes[k] = process
}

// exclude keeps others from f until it is closed.
func exclude(f *os.File) error {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_NB|syscall.LOCK_EX)
}

func whileStopped(work func() error) error {
	folder, err := os.Open(stateFolder)
	if err != nil {
		return err
	}
	defer folder.Close()
	if err := exclude(folder); err != nil {
		return fmt.Errorf("stop the node first: %w", err)
	}
	return work()
}

// A snapshot is the state that changes. The keys never do.
type snapshot struct {
	Entries   []byte
	Witnessed map[string]witnessedHead
}

func backup() error {
	var s snapshot
	entries, err := os.ReadFile(entriesFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := load(witnessedFile, &s.Witnessed); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.Entries = entries
	return save(backupFile, s)
}

// restore sets the mark first, so that a crash cannot leave an old log without it.
func restore() error {
	var s snapshot
	if err := load(backupFile, &s); err != nil {
		return fmt.Errorf("no backup: %w", err)
	}
	if err := save(restoredFile, true); err != nil {
		return err
	}
	return errors.Join(os.WriteFile(entriesFile, s.Entries, 0o600), flush(entriesFile),
		save(witnessedFile, s.Witnessed))
}

func wasRestored() bool {
	_, err := os.Stat(restoredFile)
	return !errors.Is(err, fs.ErrNotExist)
}

// awaitHellos halts a restored node: others may hold more of its log (CORE §7.5 rule 9).
func (n *node) awaitHellos() {
	if !wasRestored() {
		return
	}
	n.unheard = map[string]bool{}
	for _, m := range n.versionAt(now()).Parties {
		if d := n.newest(m.Party); m.Party != n.me.Party && (d.Number == 0 || d.Generation > 0) {
			n.unheard[m.Party] = true // A party without a log never says hello.
		}
	}
	log.Printf("ALARM: restored from a backup: waiting for a hello of %d parties", len(n.unheard))
}

// noteHello takes a hello whose head has been compared with our log.
func (n *node) noteHello(h *hello) {
	if !n.unheard[h.Party] || h.Unsure || n.behind {
		return
	}
	if delete(n.unheard, h.Party); !n.waiting() {
		log.Print("no party proves a newer head: going on")
		if err := os.Remove(restoredFile); err != nil {
			log.Print(err)
		}
	}
}

func (n *node) waiting() bool { return len(n.unheard) > 0 }

// halted takes the lock.
func (n *node) halted() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.behind || n.waiting()
}
