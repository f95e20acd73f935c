package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
	"example.org/hotline/ops/party/recovery"
)

// Node is the folder of a node on the machine on which the node runs.
type Node struct {
	Dir      string
	Program  string // path of hotlined; by default it is found next to this program, or in PATH
	NewGroup bool   // set for the first start of a group of several nodes
	Tell     func(format string, args ...any)

	runs    bool   // the node answered before this start, so it has founded its group or needs none
	service string // name of its systemd unit and of that unit's folders
}

// Files of a node that runs in its folder, without systemd.
const (
	logFile = "hotlined.log"
	pidFile = "hotlined.pid"
)

// startTimeout is the timeout for a started node to become healthy. A first start takes seconds.
const startTimeout = 2 * time.Minute

// Start checks the folder, starts the node, and waits until the node is healthy. With systemd the
// node becomes the service hotlined@NAME; elsewhere it runs as a process of this user. A node that
// runs already goes on running. Secrets that are open to other users are closed in any case.
func (n *Node) Start(ctx context.Context) error {
	cfg, err := config.Load(filepath.Join(n.Dir, ConfigFile))
	if err != nil {
		return err
	}
	unlock, err := lockFolder(n.Dir, n.Tell)
	if err != nil {
		return err
	}
	defer unlock()
	managed, err := exists(packaged.systemd)
	if err != nil {
		return err
	}
	n.service = instrument.Service(cfg.Node, cfg.Instrument)
	if managed {
		if n.service, err = n.chooseService(cfg, packaged); err != nil {
			return err
		}
	}
	answer := checkHealth(ctx, cfg)
	waits := errors.As(answer, new(unhealthy))
	if (answer == nil || waits) && managed {
		if err := refuseSharedPort(ctx, cfg, n.service); err != nil {
			return err
		}
	}
	if (answer == nil || waits) && n.hasNeverRun(cfg) {
		return fmt.Errorf("another node answers on %s: stop the node that %s replaces, or change [metrics] listen",
			cfg.Metrics.Listen, cfg.Node)
	}
	if answer == nil {
		n.warnOf(n.closeSecretsOfRunningNode(cfg))
		n.Tell("    node %s runs already", cfg.Node)
		return nil
	}
	n.runs = waits
	if n.Program == "" {
		if n.Program, err = findDaemon(); err != nil {
			return err
		}
	}
	if managed {
		return n.startService(ctx, cfg, packaged)
	}
	first := n.hasNeverRun(cfg)
	joins := n.isAboutToJoin(cfg)
	if err = n.closeSecrets(n.Dir, cfg); err != nil && first {
		return err
	}
	n.warnOf(err)
	if waits {
		n.Tell("    node %s runs already, and waits: %v", cfg.Node, answer)
		return nil
	}
	if err := n.checkFolderAndInitGroup(ctx, n.Dir); err != nil {
		return err
	}
	if first && !joins {
		n.sendTestPages(ctx, cfg, n.Dir)
	}
	pidPath := filepath.Join(n.Dir, pidFile)
	earlierPID, _ := os.ReadFile(pidPath) // there is none before the first start
	ended, err := n.spawnDaemon()
	if err != nil {
		return err
	}
	if err := n.awaitHealthy(ctx, cfg, ended); err != nil {
		if errors.As(err, new(*exec.ExitError)) && len(earlierPID) > 0 {
			// The cause may be the earlier process, which runs but does not answer.
			err = errors.Join(err, os.WriteFile(pidPath, earlierPID, 0o600))
		}
		return fmt.Errorf("node %s does not start: %w: %s", cfg.Node, err, n.lastLogLine())
	}
	if joins {
		n.sendTestPagesOnceJoined(ctx, cfg, n.Dir)
	}
	n.Tell("    node %s runs, log %s\n    Without systemd it is a process of yours. After a reboot: hotline node start %s. To end it: kill $(cat %s)",
		cfg.Node, filepath.Join(n.Dir, logFile), strict.Shell(n.Dir), strict.Shell(pidPath))
	n.Tell("    The node needs the folder %s for as long as it serves. Never erase it, even inside a copy of the "+
		"recovery kit.", n.Dir)
	return nil
}

// hasNeverRun reports whether a node certainly has no log yet, in its folder or as a service.
func (n *Node) hasNeverRun(cfg *config.Config) bool {
	return !slices.ContainsFunc([]string{cfg.Data, filepath.Join(packaged.data, n.service)}, func(data string) bool {
		there, err := exists(filepath.Join(data, "raft"))
		return there || err != nil
	})
}

// isAboutToJoin reports whether this is the first start of a node that was added to a running
// group.
func (n *Node) isAboutToJoin(cfg *config.Config) bool {
	return cfg.Group.Join && n.hasNeverRun(cfg) && !recovery.IsRecoveredOrRestored(cfg.Data)
}

// findDaemon returns the path of hotlined: beside this program, or on the search path.
func findDaemon() (string, error) {
	if self, err := os.Executable(); err == nil {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), "hotlined")); err == nil {
			return path, nil
		}
	}
	path, err := exec.LookPath("hotlined")
	if err != nil {
		return "", errors.New("there is no hotlined on this machine: install the package hotlined, or put the program next to hotline")
	}
	return path, nil
}

var errStartInterrupted = fault.Refuse(fault.CodeStopped, "run the same command again", "the start was interrupted")

// checkFolderAndInitGroup has hotlined check the folder and, if requested, declare a new group.
func (n *Node) checkFolderAndInitGroup(ctx context.Context, dir string) error {
	verbs := []string{"check"}
	if n.NewGroup && !n.runs {
		verbs = append(verbs, "found")
	}
	for _, verb := range verbs {
		cmd := exec.CommandContext(ctx, n.Program, verb, "--config", filepath.Join(dir, ConfigFile))
		cmd.Env = append(os.Environ(), "CREDENTIALS_DIRECTORY="+dir)
		out, err := cmd.CombinedOutput()
		text := strings.TrimSpace(string(out))
		if ctx.Err() != nil {
			return errStartInterrupted
		}
		// With 1, check has found something that the service lacks but can start without, such as a
		// sensor's file. Receiving warnings comes first.
		if err != nil && (verb != "check" || cmd.ProcessState.ExitCode() != 1) {
			return fmt.Errorf("hotlined %s: %s", verb, cmp.Or(text, err.Error()))
		}
		n.Tell("    %s", strings.ReplaceAll(text, "\n", "\n    "))
	}
	return nil
}

// sendTestPages has hotlined page each officer with a TEST, from the checked folder in which the
// node will run. A failure does not stop the start, because a node without pages still receives
// warnings.
func (n *Node) sendTestPages(ctx context.Context, cfg *config.Config, dir string) {
	if len(cfg.Officers) == 0 {
		return
	}
	if slices.ContainsFunc(cfg.Pages, func(p config.Page) bool { return p.Kind == "sip" }) {
		n.Tell("    each officer now gets a TEST call; one that is not answered takes a minute")
	}
	cmd := exec.CommandContext(ctx, n.Program, "test-page", "--config", filepath.Join(dir, ConfigFile))
	out, err := cmd.CombinedOutput()
	n.Tell("    %s", strings.ReplaceAll(strings.TrimSpace(string(out)), "\n", "\n    "))
	if err != nil {
		n.Tell("    WARNING: not everyone is woken. Correct an address with hotlined address, or a channel in %s "+
			"and hotlined reload. Then run: hotlined test-page", filepath.Join(dir, ConfigFile))
	}
}

// sendTestPagesOnceJoined is sendTestPages for a started node that joins a group. The group may
// have replaced the addresses of the configuration, and a TEST to an old one would still succeed.
func (n *Node) sendTestPagesOnceJoined(ctx context.Context, cfg *config.Config, dir string) {
	if len(cfg.Pages) == 0 {
		return
	}
	patience, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	for {
		if there, _ := exists(filepath.Join(cfg.Data, config.AddressesFile)); there {
			n.sendTestPages(ctx, cfg, dir)
			return
		}
		if checkHealth(patience, cfg) != nil || !timing.Sleep(patience, 100*time.Millisecond) {
			break
		}
	}
	n.Tell("    No TEST was sent, because the node does not have its group's addresses yet. When it has joined, run: "+
		"hotlined test-page --config %s", strict.Shell(filepath.Join(dir, ConfigFile)))
}

// spawnDaemon starts the daemon as a process that outlives this one. The channel receives its exit
// status.
func (n *Node) spawnDaemon() (<-chan error, error) {
	log, err := os.OpenFile(filepath.Join(n.Dir, logFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.Command(n.Program, "run", "--config", filepath.Join(n.Dir, ConfigFile))
	cmd.Stderr = log
	Detach(cmd)
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }() // the goroutine ends with the daemon or with this process
	return ended, os.WriteFile(filepath.Join(n.Dir, pidFile), []byte(strconv.Itoa(cmd.Process.Pid)+"\n"), 0o600)
}

// lastLogLine returns the last line of the node's log, and the log's path.
func (n *Node) lastLogLine() string {
	path := filepath.Join(n.Dir, logFile)
	log, err := os.Open(path)
	if err != nil {
		return "see " + path
	}
	defer log.Close()
	_, _ = log.Seek(-4096, io.SeekEnd) // a short log is read from its beginning
	text, err := io.ReadAll(io.LimitReader(log, 4096))
	if err != nil {
		return "see " + path
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return fmt.Sprintf("%s (log %s)", strings.TrimPrefix(lines[len(lines)-1], "hotlined: "), path)
}

// grace is the time after which a node that runs, but can't work yet, counts as started: it may
// wait for the other nodes of its group.
const grace = 15 * time.Second

// awaitHealthy waits until the node is healthy, or has been running for the grace period. The grace
// period does not apply to the first nodes of a new group.
func (n *Node) awaitHealthy(ctx context.Context, cfg *config.Config, ended <-chan error) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	begin, answered := time.Now(), false
	for {
		err := checkHealth(ctx, cfg)
		var sick unhealthy
		switch {
		case err == nil:
			return nil
		case ended == nil && (answered || time.Since(begin) > grace) && errors.Is(err, syscall.ECONNREFUSED):
			return errors.New("hotlined ended") // systemd would restart it without end
		case errors.As(err, &sick) && (n.NewGroup || time.Since(begin) > grace):
			next := ". Start the other nodes of its group"
			if strings.HasPrefix(sick.reason, string(hotline.CodeBehind)) {
				next = ""
			} else if cfg.Group.Join {
				next = ". It joins once a running node has the directory that lists it (hotlined import), and has sent it the log"
			}
			n.Tell("    node %s waits: %v%s", cfg.Node, err, next)
			return nil
		}
		answered = answered || errors.As(err, &sick)
		select {
		case why := <-ended:
			return fmt.Errorf("hotlined ended: %w", why)
		default:
		}
		if !timing.Sleep(ctx, 100*time.Millisecond) {
			return err
		}
	}
}

// unhealthy is the health check's error for a node that is running but not ready.
type unhealthy struct{ reason string }

func (u unhealthy) Error() string { return u.reason }

// checkHealth asks the node on this machine for its health.
func checkHealth(ctx context.Context, cfg *config.Config) error {
	if cfg.Metrics.Listen == "" {
		return errors.New("the configuration gives no address for health: set [metrics] listen")
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+cfg.Metrics.Listen+"/healthz", nil)
	if err != nil {
		return err
	}
	a, err := http.DefaultClient.Do(q)
	if err != nil {
		return err
	}
	defer a.Body.Close()
	text, err := io.ReadAll(io.LimitReader(a.Body, 1024))
	if err == nil && a.StatusCode != http.StatusOK {
		return unhealthy{strings.TrimSpace(string(text))}
	}
	return err
}
