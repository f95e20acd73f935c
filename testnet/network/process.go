package network

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// Node is one node of a party: a process that can be started, stopped, killed and frozen.
type Node struct {
	Name string
	Addr string // the node's IP:port, as listed in the directory
	Log  string // file to which the process writes its log

	party   *Party
	network *Network
	dir     string
	listen  string // IP:port of the process; differs from Addr if it is behind a proxy
	config  string
	program []string // program, if not nil, is run instead of the network's program.
	env     []string // env holds extra environment variables for the node's process.
	stderr  *os.File // stderr, if not nil, takes the log instead of the file Log.

	logStart int64 // the size of Log at the last start

	mu      sync.Mutex // guards running
	running *process   // running is the node's current process, or nil if the node is stopped.
}

func newNode(w *Network, p *Party, name, addr string) *Node {
	dir := filepath.Join(p.dir, name)
	return &Node{Name: name, Addr: addr, listen: addr, Log: filepath.Join(dir, "log.txt"), party: p,
		network: w, dir: dir, config: filepath.Join(dir, "hotlined.toml")}
}

// KeyDir returns the directory of the node's keys.
func KeyDir(n *Node) string { return filepath.Join(n.dir, "keys") }

// DataDir returns the node's data directory.
func DataDir(n *Node) string { return filepath.Join(n.dir, "data") }

// process is one run of a node.
type process struct {
	cmd   *exec.Cmd
	stdin io.Closer     // Closing stdin tells the process to exit.
	up    chan struct{} // closed when the node accepts connections
	done  chan struct{} // closed when the process has ended; then err may be read
	err   error

	asked atomic.Bool // asked is set once the test has asked the process to exit.
}

// Timeouts for a process, and how much of its log is shown.
const (
	startLimit = 3 * time.Minute
	StopLimit  = 2 * time.Minute
	tailLines  = 12
	panicLines = 60 // panicLines is the number of log lines shown from the start of a panic.
)

// StartupMessage is the line that a node writes to standard output when it accepts connections.
const StartupMessage = "up"

// Start runs the node's process and waits until it accepts connections.
func (n *Node) Start(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.running != nil {
		return fmt.Errorf("node %s runs already", n.Name)
	}
	p, err := n.spawn()
	if err != nil {
		return fmt.Errorf("start node %s: %w", n.Name, err)
	}
	n.running = p
	select {
	case <-p.up:
		return nil
	case <-p.done:
		return n.exitError(p)
	case <-time.After(startLimit):
		return fmt.Errorf("node %s is not up after %v; its log ends:\n%s", n.Name, startLimit, n.Tail())
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (n *Node) spawn() (*process, error) {
	log, err := os.OpenFile(n.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close() // The child process has its own handle of the log file.
	if n.logStart, err = log.Seek(0, io.SeekEnd); err != nil {
		return nil, err
	}
	program := ProgramOf(n)
	cmd := exec.Command(program[0], append(slices.Clone(program[1:]), n.config)...)
	cmd.Env = append(os.Environ(), n.env...)
	cmd.Stderr = cmp.Or(n.stderr, log)
	SetProcessGroup(cmd)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := n.network.starter.RunOnLockedThread(cmd.Start); err != nil {
		return nil, err
	}
	p := &process{cmd: cmd, stdin: stdin, up: make(chan struct{}), done: make(chan struct{})}
	// The goroutine ends with the process, and Stop and Close wait for the process.
	go n.watchProcess(p, stdout)
	return p, nil
}

// watchProcess reads the process's output and waits for it to exit.
func (n *Node) watchProcess(p *process, stdout io.Reader) {
	lines := bufio.NewScanner(stdout)
	for said := false; lines.Scan(); {
		if lines.Text() == StartupMessage && !said {
			said = true
			close(p.up)
		}
	}
	p.err = p.cmd.Wait()
	asked := p.asked.Load()
	close(p.done)
	if !asked {
		n.network.reportNodeFailure(n.exitError(p))
	}
}

// exitError returns an error with the exit of the process and the end of its log.
func (n *Node) exitError(p *process) error {
	why := "without an error"
	if p.err != nil {
		why = p.err.Error()
	}
	return fmt.Errorf("node %s ended (%s); its log %s ends:\n%s", n.Name, why, n.Log, n.Tail())
}

// DumpStacksAndExit ends every node; their logs then end with the stacks of their goroutines.
func (w *Network) DumpStacksAndExit() error {
	var errs []error
	for _, n := range w.Nodes() {
		errs = append(errs, n.terminate(func(p *process) error {
			_ = p.cmd.Process.Signal(syscall.SIGCONT) // Resume the process in case it is frozen.
			return p.cmd.Process.Signal(syscall.SIGQUIT)
		}))
	}
	return errors.Join(errs...)
}

// Tails returns the last lines of the log of every running node.
func (w *Network) Tails() string {
	var b strings.Builder
	for _, n := range w.Nodes() {
		if n.PID() != 0 {
			fmt.Fprintf(&b, "the log of node %s ends:\n%s\n\n", n.Name, n.Tail())
		}
	}
	return b.String()
}

// Tail returns the last lines of the node's log, or a panic at its end.
func (n *Node) Tail() string {
	b, err := os.ReadFile(n.Log)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimRight(string(b), "\n"), "\n")
	last := lines[max(0, len(lines)-panicLines):]
	begin := slices.IndexFunc(last, func(l string) bool {
		return strings.HasPrefix(l, "panic: ") || strings.HasPrefix(l, "fatal error: ")
	})
	if begin < 0 {
		begin = max(0, len(last)-tailLines)
	}
	return strings.Join(last[begin:], "\n")
}

// PID returns the process id, 0 while the node does not run.
func (n *Node) PID() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.running == nil {
		return 0
	}
	return n.running.cmd.Process.Pid
}

// Stop asks the node to end and waits for it; the node hands leadership over and closes its files.
// A node that does not end within StopLimit is killed, with an error. A stopped node gives no
// error.
func (n *Node) Stop() error {
	return n.terminate(func(p *process) error {
		_ = p.cmd.Process.Signal(syscall.SIGCONT) // Resume the process in case it is frozen.
		return errors.Join(p.stdin.Close(), p.cmd.Process.Signal(syscall.SIGTERM))
	})
}

// Kill ends the process like a power cut (SIGKILL), and waits for its end.
func (n *Node) Kill() error {
	return n.terminate(func(p *process) error { return p.cmd.Process.Kill() })
}

func (n *Node) terminate(requestExit func(*process) error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.running
	if p == nil {
		return nil
	}
	n.running = nil
	p.asked.Store(true)
	select {
	case <-p.done:
		return nil
	default:
	}
	if err := requestExit(p); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("end node %s: %w", n.Name, err)
	}
	select {
	case <-p.done:
		return nil
	case <-time.After(StopLimit):
	}
	err := p.cmd.Process.Kill()
	<-p.done
	return errors.Join(err, fmt.Errorf("node %s did not end within %v and was killed; its log ends:\n%s",
		n.Name, StopLimit, n.Tail()))
}

// Freeze suspends the process (SIGSTOP): its connections stay open, and it answers nothing.
func (n *Node) Freeze() error { return n.signal(syscall.SIGSTOP) }

// Thaw continues a frozen process.
func (n *Node) Thaw() error { return n.signal(syscall.SIGCONT) }

func (n *Node) signal(s syscall.Signal) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.running == nil {
		return fmt.Errorf("node %s does not run", n.Name)
	}
	return n.running.cmd.Process.Signal(s)
}

// ProcessStarter starts all processes from one thread that lives as long as the network. Linux
// kills a child when the thread that started it ends, and the threads of a Go program may end at
// any time.
type ProcessStarter struct {
	work chan func()
	done chan struct{}
}

// NewProcessStarter returns a starter, which the caller must close.
func NewProcessStarter() *ProcessStarter {
	s := &ProcessStarter{work: make(chan func()), done: make(chan struct{})}
	go func() {
		runtime.LockOSThread() // The thread is never unlocked, so it ends with this goroutine.
		defer close(s.done)
		for f := range s.work {
			f()
		}
	}()
	return s
}

func (s *ProcessStarter) RunOnLockedThread(startProcess func() error) error {
	result := make(chan error)
	s.work <- func() { result <- startProcess() }
	return <-result
}

func (s *ProcessStarter) Close() {
	close(s.work)
	<-s.done
}

// RunNode runs the node with the configuration file at path until a signal, or until the end of
// standard input, which comes when the parent process has ended. It does the work of hotlined run
// without systemd and metrics.
func RunNode(path string) error {
	cfg, err := config.Load(path)
	if err != nil {
		return err
	}
	pass, err := keys.Passphrase(cfg.Keys.Passphrase, nil)
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	n, err := node.Open(cfg, node.Options{Passphrase: pass, Logger: log, Fatal: func(err error) {
		log.Error("the process must stop", "why", err)
		os.Exit(1)
	}})
	if err != nil {
		return err
	}
	node.Tune()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // This goroutine ends when standard input closes or the process exits.
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	endProfile, err := startCPUProfile(cfg.Node)
	if err != nil {
		return errors.Join(err, n.Close())
	}
	fmt.Println(StartupMessage)
	<-ctx.Done()
	return errors.Join(n.Close(), endProfile())
}

// requestTimeout is the timeout of one request to one node. A node that has just started may not
// answer the first.
const requestTimeout = 3 * time.Second

// FetchStatus returns the state of one node.
func FetchStatus(ctx context.Context, n *Node) (*desk.StatusView, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, requestTimeout, fmt.Errorf("%s does not answer", n.Name))
	defer cancel()
	auditor := CloneConnectedTo(n.party.Officer("U1"), n)
	defer Disconnect(auditor)
	return auditor.Status(ctx)
}

// ExpectExit marks an exit of the running process as expected. The returned channel is closed when
// it has exited.
func ExpectExit(n *Node) <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running.asked.Store(true)
	return n.running.done
}

// LogSinceStart returns what the node has logged since its last start.
func LogSinceStart(n *Node) (string, error) {
	b, err := os.ReadFile(n.Log)
	return string(b[min(n.logStart, int64(len(b))):]), err
}
