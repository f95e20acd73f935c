// Hotlined is the daemon of one node of a party. It reads its configuration (package
// ops/party/config) and runs one node (package ops/node). Start with run; check verifies the
// configuration, documents and keys without starting a node.
//
// main.go has these two commands, and most others have a file of their name. control.go is the
// socket through which they ask the running node. as_service.go and sandbox_*.go try a command in
// the sandbox of the node's systemd unit.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"example.org/hotline/cmd/internal/help"
	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/node/logqueue"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// Exit codes, as `hotlined help exit-codes` documents them.
const (
	exitOK      = 0
	exitStopped = 1 // the process had to stop, and the log says why; or the party is not ready
	exitUsage   = 2 // the configuration, documents or keys are invalid
)

// runFailure is an error for which the program exits with exitStopped instead of exitUsage.
type runFailure struct{ error }

func (f runFailure) Unwrap() error { return f.error }

func main() {
	node.ServeParser()
	cmd, err := newRootCmd().ExecuteC()
	if err == nil {
		os.Exit(exitOK)
	}
	if code, ok := errors.AsType[exitCode](err); ok {
		os.Exit(int(code))
	}
	var stderr io.Writer = os.Stderr
	if stderrIsJournal() {
		stderr = &priorityWriter{to: os.Stderr, level: slog.LevelError}
	}
	fmt.Fprint(stderr, hotline.ErrorLine("hotlined", help.WithSuggestion(err, cmd, os.Args[1:])))
	if errors.As(err, new(runFailure)) {
		os.Exit(exitStopped)
	}
	os.Exit(exitUsage)
}

func newRootCmd() *cobra.Command {
	root := &cobra.Command{
		Use:          "hotlined",
		Short:        "the daemon of one node of a party",
		Long:         "hotlined runs one node of a party's group: it receives, delivers, wakes and records.",
		SilenceUsage: true, SilenceErrors: true, DisableSuggestions: true,
	}
	// Define our own version flag. Cobra's uses text/template, which makes the linker keep every
	// exported method and costs a node 4 MB of memory.
	asked := root.Flags().BoolP("version", "v", false, "version for hotlined")
	root.RunE = func(c *cobra.Command, _ []string) error {
		if !*asked {
			return c.Help()
		}
		_, err := fmt.Fprintln(c.OutOrStdout(), version())
		return err
	}
	var path string
	root.PersistentFlags().StringVar(&path, "config", defaultConfig,
		"configuration file; without it, every command but run uses this machine's only packaged node")
	name := root.PersistentFlags().String("instrument", "",
		"short name of a convention: use this machine's packaged node that has it")
	root.PersistentPreRunE = func(*cobra.Command, []string) (err error) {
		if *name != "" {
			path, err = packaged.chooseConfig(path, *name)
		}
		return err
	}
	root.AddCommand(
		&cobra.Command{Use: "run", Short: "run the node until it is told to stop", Args: cobra.NoArgs,
			RunE: func(*cobra.Command, []string) error { return run(path) }},
		newCheckCmd(&path), newProbeCmd(),
		&cobra.Command{Use: "found",
			Short: "start a new group of several nodes: run it on each node before that node first starts",
			Args:  cobra.NoArgs,
			RunE: func(c *cobra.Command, _ []string) error {
				return markForNextStart(c.OutOrStdout(), path, node.Found, "may found its group when it runs")
			}},
		newReadyCmd(&path), newImportCmd(&path), newKeysCmd(&path), newAddressCmd(&path), newRecoverCmd(&path),
		newBackupCmd(&path), newRestoreCmd(&path), newTestPageCmd(&path), newReloadCmd(&path), help.ManCommand("8"),
		&cobra.Command{Use: "version", Short: "print the version", Args: cobra.NoArgs,
			Run: func(c *cobra.Command, _ []string) { fmt.Fprintln(c.OutOrStdout(), version()) }},
	)
	addHelp(root)
	help.CompleteFlags(root, map[string][]string{"language": hotline.Strings(codebook.Languages)})
	return root
}

func version() string {
	return fmt.Sprintf("hotlined %s, protocol %d, %s", hotline.ThisBuild(), hotline.Protocol,
		hotline.FormatSuiteList(hotline.MaxSuite))
}

func newCheckCmd(path *string) *cobra.Command {
	return &cobra.Command{Use: "check", Short: "check configuration, documents and keys without starting",
		Long: "check reads the configuration, the documents and the keys as run does. On a packaged node it runs with the\n" +
			"user, the limits and the credentials of the service, and prints the lines that the unit lacks.\n" +
			"Exit code 1: the service cannot use something that the configuration names.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, file, err := packaged.findAndLoadConfig(*path)
			if err != nil {
				return err
			}
			if !insideService() {
				printWarnings(c.OutOrStdout(), packaged.warningsOfCopy(cfg, file))
				packaged.warnAboutServiceAccess(c.OutOrStdout(), cfg, file)
				warnAboutOpenSecrets(c.OutOrStdout(), cfg, file)
			}
			if done, err := packaged.runAsService(c, cfg, file, serviceRun{args: []string{"check"}, needs: nodeNeeds}); done {
				return err
			}
			return checkConfig(c.Context(), c.OutOrStdout(), cfg, file)
		}}
}

// checkConfig reads the documents and keys as run does, and prints the result.
func checkConfig(ctx context.Context, out io.Writer, cfg *config.Config, path string) error {
	if err := redirectCredentialsToFiles(cfg, path); err != nil {
		return err
	}
	docs, err := node.OpenDocuments(cfg)
	if err != nil {
		return err
	}
	if err := docs.Fault(); err != nil {
		fmt.Fprintln(out, err)
	}
	pass, err := readPassphrase(cfg.Keys.Passphrase)
	if err != nil {
		return err
	}
	if err := node.CheckKeys(cfg, docs, pass); err != nil {
		return err
	}
	usePagedOfficers(out, cfg)
	channels, err := page.Open(cfg)
	if err != nil {
		return err
	}
	proxy, err := cfg.Proxy.Open()
	if err != nil {
		return err
	}
	if _, err := page.OpenHeartbeat(cfg); err != nil {
		return err
	}
	if err := node.CheckSensors(cfg); err != nil {
		return err
	}
	if err := printNodeSummary(out, cfg, docs, channels); err != nil {
		return err
	}
	describeParsers(ctx, out, cfg)
	describeHeartbeat(out, cfg, channels)
	if err := checkWitnesses(out, cfg, docs); err != nil {
		return err
	}
	if proxy != nil {
		fmt.Fprintf(out, "the proxy %s is used where no direct path works; check does not try it, "+
			"hotline line PARTY --test does\n", proxy.Host)
		for _, p := range cfg.Pages {
			if !p.Proxy && strings.HasPrefix(p.URL, "https:") {
				fmt.Fprintf(out, "page channel %s does not use the proxy: if its server is outside, set proxy = true\n",
					p.Name)
			}
		}
	}
	if f := node.CheckDisk(cfg); f != nil {
		fmt.Fprintln(out, "warning:", f)
	}
	warnAboutRunningNode(ctx, out, cfg, ready.SensorDeaf, ready.BadDocument, ready.ChannelFails)
	return nil
}

// describeParsers says whether the parsers of a node's sensors and mail can be confined here.
func describeParsers(ctx context.Context, out io.Writer, cfg *config.Config) {
	if len(cfg.Sensors) == 0 && cfg.Envelopes.Dir == "" {
		return
	}
	if err := node.CheckParsers(ctx); err != nil {
		fmt.Fprintln(out, "warning:", hotline.Printable(err.Error()))
		return
	}
	fmt.Fprintln(out, "sensor feeds and mail are parsed in a process without keys, files or network")
}

// printNodeSummary prints the convention, the sealed files, the sensors and the page channels of a
// checked node.
func printNodeSummary(out io.Writer, cfg *config.Config, docs *ceremony.Documents, channels *page.Pager) error {
	c := docs.Conventions[len(docs.Conventions)-1]
	fmt.Fprintf(out, "convention %s version %d, %d parties", c.ID, c.Version, len(c.Speakers()))
	if n := len(c.Parties) - len(c.Speakers()); n > 0 {
		fmt.Fprintf(out, " and %d that only observe", n)
	}
	fmt.Fprintln(out)
	fmt.Fprintf(out, "node %s of %s: configuration, documents and keys fit together\n", cfg.Node, cfg.Party)
	if d := docs.Directory(hotline.Party(cfg.Party)); d != nil {
		noteOtherPorts(out, cfg, d.Node(cfg.Node))
	}
	if cfg.Record.Listen != "" {
		fmt.Fprintf(out, "every machine that reaches %s may read the hashes of the log\n", cfg.Record.Listen)
	}
	if err := printSealedFileCounts(out, cfg); err != nil {
		return err
	}
	if err := printPeerNetworkCounts(out, cfg, c.Speakers()); err != nil {
		return err
	}
	seen, err := node.LookAtSensors(cfg)
	if err != nil {
		return err
	}
	for i := range cfg.Sensors {
		name := cfg.Sensors[i].Name
		fmt.Fprintf(out, "sensor %s is followed in %s: %s\n", name, cfg.Sensors[i].File, seen[name])
	}
	if names := channels.Names(); len(names) > 0 {
		fmt.Fprintf(out, "page channels: %s; check does not try them, test-page does\n", strings.Join(names, ", then "))
		if d := docs.Directory(hotline.Party(cfg.Party)); d != nil {
			warnAboutAddresses(out, cfg, &d.Directory, channels)
		}
		for _, text := range page.Unseen(cfg.Pages) {
			fmt.Fprintln(out, text)
		}
	} else {
		fmt.Fprintln(out, "no page channel is configured: only an open console wakes an officer")
	}
	return nil
}

func describeHeartbeat(out io.Writer, cfg *config.Config, channels *page.Pager) {
	switch {
	case cfg.Heartbeat.URL == "":
		return
	case !slices.ContainsFunc(channels.Names(), func(name string) bool { return !channels.Informs(name) }):
		fmt.Fprintln(out, "warning: no heartbeat will be sent, because no page channel wakes people: add one")
	default:
		fmt.Fprintf(out, "while it leads, this node sends a heartbeat every %v; check does not try it, test-page does\n",
			cfg.Heartbeat.Interval())
	}
	if cfg.Proxy.URL != "" && !cfg.Heartbeat.Proxy {
		fmt.Fprintln(out, "the heartbeat does not use the proxy: if its server is outside, set proxy = true")
	}
}

// noteOtherPorts says if the node listens on another port than its directory lists. That is no
// fault, because a gateway may forward the port.
func noteOtherPorts(out io.Writer, cfg *config.Config, listed *hotline.Node) {
	if listed == nil {
		return
	}
	_, port, _ := net.SplitHostPort(listed.Addr) // the directory has been validated
	var others []string
	for _, x := range [][2]string{{"listen", cfg.Listen}, {"listen_tcp", cfg.ListenTCP}} {
		if x[1] != "" && !strings.HasSuffix(x[1], ":"+port) {
			others = append(others, x[0]+" is "+x[1])
		}
	}
	if len(others) > 0 {
		fmt.Fprintf(out, "note: others dial this node at %s, but %s: forward that port, or use the same one\n",
			listed.Addr, strings.Join(others, " and "))
	}
}

// warnAboutAddresses compares the [[officer]] tables with the directory. The ladder is in the log,
// so it considers every officer whom a ladder could name.
func warnAboutAddresses(out io.Writer, cfg *config.Config, d *hotline.Directory, channels *page.Pager) {
	for _, o := range cfg.Officers {
		if d.OfficerByName(o.Name) == nil {
			fmt.Fprintf(out, "warning: the directory has no officer %s: correct or remove that [[officer]]\n", o.Name)
		}
	}
	if hasYetToJoin(cfg) {
		return // the group may have the missing addresses; if not, ready reports no-address
	}
	for _, channel := range channels.Names() {
		personal := slices.ContainsFunc(cfg.Officers, func(o config.Officer) bool {
			return channels.HasAddress(channel, o.Name)
		})
		var missing []string
		for _, o := range d.Officers {
			if o.Revoked == 0 && o.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority) &&
				!channels.HasAddress(channel, o.Name) && (personal || !channels.Reaches(channel, o.Name)) &&
				!slices.Contains(missing, o.Name) {
				missing = append(missing, o.Name)
			}
		}
		if len(missing) > 0 {
			fmt.Fprintf(out, "warning: page channel %s has no address for %s: set one with hotlined address, "+
				"unless another channel wakes them\n", channel, strings.Join(missing, ", "))
		}
	}
}

// printSealedFileCounts prints how many sealed files the node holds, their size, and how many are
// damaged.
func printSealedFileCounts(out io.Writer, cfg *config.Config) error {
	c, err := node.CountFiles(cfg)
	if err != nil {
		return fmt.Errorf("sealed files: %w", err)
	}
	if c.Bytes > 0 {
		fmt.Fprintf(out, "sealed files: %d whole, %d growing, %d MiB; the recent ones of each party may fill %d MiB\n",
			c.Whole, c.Growing, c.Bytes>>20, hotline.FilesOfOne>>20)
	}
	if limit := cfg.DeleteFilesAfter.Duration; limit > 0 {
		fmt.Fprintf(out, "sealed files are deleted for good %d days after their statement, also in open cases\n",
			limit/(24*time.Hour))
	}
	if c.Damaged > 0 {
		fmt.Fprintf(out, "%d sealed files were damaged and end with .damaged: check the disk; the running node takes them again from other nodes\n", c.Damaged)
	}
	return nil
}

// markForNextStart loads the configuration, calls mark to write a marker file into
// the node's data directory, and prints a sentence about its effect.
func markForNextStart(out io.Writer, path string, mark func(*config.Config) error, effect string) error {
	cfg, _, err := packaged.findAndLoadConfig(path)
	if err != nil {
		return err
	}
	if err := packaged.writeDataAndChown(cfg, mark); err != nil {
		return err
	}
	fmt.Fprintf(out, "node %s of %s %s\n", cfg.Node, cfg.Party, effect)
	return nil
}

func readPassphrase(source string) ([]byte, error) {
	return keys.Passphrase(source, func(label string) ([]byte, error) {
		if !term.IsTerminal(int(os.Stdin.Fd())) {
			return nil, errors.New("there is no terminal to ask on, write file:PATH or credential:NAME in keys.passphrase")
		}
		fmt.Fprint(os.Stderr, label+": ")
		defer fmt.Fprintln(os.Stderr)
		return term.ReadPassword(int(os.Stdin.Fd()))
	})
}

func run(path string) error {
	tty.OutliveReader()
	hangups := catchHangups()
	cfg, err := packaged.loadConfigAt(path)
	if err != nil {
		return err
	}
	watch, inherited := watchConfig(cfg, path), hasLog(cfg.Data)
	pass, err := readPassphrase(cfg.Keys.Passphrase)
	if err != nil {
		return err
	}
	direct := newLogger(cfg.Log) // the node has its own queue
	log, queue := logqueue.New(direct)
	defer queue.Close()
	n, err := node.Open(cfg, node.Options{Passphrase: pass, Logger: direct, ConfigChanged: watch.changed, ConfineParsers: true,
		RestartFaults: watchRestart(cfg, path, enabledUnits),
		Fatal:         func(err error) { exitFatal(direct, err, os.Exit) }})
	if err != nil {
		return explainFailedStart(cfg, path, err)
	}
	if err := recordVersion(cfg.Data, inherited); err != nil { // only a hint of ready depends on it
		log.Warn("the version of the program cannot be saved", "why", err)
	}
	node.Tune()
	stopHTTP, err := serveHTTP(cfg.Metrics.Listen, n)
	if err != nil {
		return errors.Join(err, n.Close())
	}
	stopControl, err := serveControl(cfg.Data, n, serveReload(watch, n.ReloadPages, log))
	if err != nil { // run without the control socket, because delivering warnings matters more
		log.Error("hotlined ready cannot reach this node: its control socket did not open", "why", err)
		stopControl = func() {}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.Info("node is up", "party", cfg.Party, "node", cfg.Node, "listen", cfg.Listen)
	// notifying fails harmlessly outside systemd
	_, _ = daemon.SdNotify(false, daemon.SdNotifyReady)
	var watchdog sync.WaitGroup
	defer watchdog.Wait() // closing the node ends its wait in Alive
	watchdog.Go(func() { runSystemdWatchdog(ctx, n, log) })
	watch.reloadOnHangup(ctx, hangups, n.ReloadPages, log)
	log.Info("stopping; leadership is handed over")
	_, _ = daemon.SdNotify(false, daemon.SdNotifyStopping)
	stopHTTP()
	stopControl()
	if err := n.Close(); err != nil {
		return runFailure{err}
	}
	return nil
}

// fatalLogTimeout is how long a fatal stop waits for its log message to be written.
const fatalLogTimeout = time.Second

// exitFatal logs the reason and ends the process without cleaning up. The cause may be a stalled
// disk, which could block a clean stop and even the log message, so a timer forces the exit.
func exitFatal(log *slog.Logger, cause error, exit func(code int)) {
	time.AfterFunc(fatalLogTimeout, func() { exit(exitStopped) })
	log.Error("the process must stop", "why", cause)
	exit(exitStopped)
}

// runSystemdWatchdog reports to systemd, until ctx ends, that this node needs no restart.
func runSystemdWatchdog(ctx context.Context, n *node.Node, log *slog.Logger) {
	every, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("systemd's watchdog setting cannot be read", "why", err)
	}
	if every <= 0 {
		return
	}
	t := time.NewTicker(every / 2)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			// While Alive blocks, systemd misses the notification, and then ends the process.
			n.Alive()
			_, _ = daemon.SdNotify(false, daemon.SdNotifyWatchdog)
		case <-ctx.Done():
			return
		}
	}
}

// serveHTTP serves metrics and health on loopback. An empty addr means off.
func serveHTTP(addr string, n *node.Node) (stop func(), err error) {
	if addr == "" {
		return func() {}, nil
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("metrics: cannot listen on %s: %w", addr, err)
	}
	// The node does not register these, because a test network runs many nodes in one process.
	n.Registry().MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), collectors.NewGoCollector())
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(n.Registry(), promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		if err := cmp.Or(n.Healthy(), n.StalledWrite()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
		for _, f := range n.Ready().Findings {
			// Readiness findings are listed, but do not make this process unhealthy.
			if f.Code == ready.NodeSilent || f.Code == ready.DiskFull {
				fmt.Fprintln(w, f)
			}
		}
	})
	return serveInBackground(l, mux), nil
}

func serveInBackground(l net.Listener, h http.Handler) (stop func()) {
	s := &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second}
	var wg sync.WaitGroup
	wg.Go(func() { _ = s.Serve(l) })
	return func() {
		_ = s.Close()
		wg.Wait()
	}
}
