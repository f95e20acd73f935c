package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"reflect"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// The command goes over the control socket. SIGHUP reloads too, but brings no answer back, and
// would end a node of an earlier release, which an upgrade may leave running under the new unit.

func newReloadCmd(path *string) *cobra.Command {
	return &cobra.Command{Use: "reload", Short: "have the running node read its page channels again", Args: cobra.NoArgs,
		Long: "reload has the running node read the [[page]] and [[officer]] tables again, with their secrets and\n" +
			"certificates. systemctl reload runs it. Open pages go on, and a bad file leaves the old channels working.\n" +
			"It also takes delete_files_after.\n" +
			"Other settings, and credentials of systemd, change only with a restart: reload says so.\n" +
			"SIGHUP has the same effect, and its result is in the node's log.\n" +
			"The exit code is 0 only if nothing is left to do.",
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, file, err := packaged.findAndLoadConfig(*path)
			if err != nil {
				return fmt.Errorf("nothing is reloaded: %w", err)
			}
			printWarnings(c.OutOrStdout(), slices.Concat(packaged.warningsOfCopy(cfg, file), node.StrandedAddresses(cfg)))
			var r reloadResult
			if err := askRunningNode(c.Context(), cfg.Data, http.MethodPost, "/reload", nil, &r); err != nil {
				return runFailure{fmt.Errorf("%s: %w", cfg.Node, err)}
			}
			return r.print(c.OutOrStdout(), cfg.Node)
		}}
}

// reloadResult is the answer of a node that has reloaded its channels.
type reloadResult struct {
	Channels []string `json:"channels"`
	// Restart names the changed settings that the node has not taken.
	Restart []string `json:"restart"`
	// Unseen names the credentials of which the node cannot tell whether they have changed.
	Unseen []string `json:"unseen"`
	// Gone names the files of credentials that the next start would lack.
	Gone []string `json:"gone"`
}

func (r *reloadResult) print(out io.Writer, name string) error {
	if len(r.Channels) == 0 {
		fmt.Fprintf(out, "warning: node %s now has no page channel: only an open console wakes an officer\n", name)
	} else {
		fmt.Fprintf(out, "node %s has reloaded its page channels: %s\n"+
			"it now tests those that have changed or failed; hotlined ready shows a failure within a minute\n",
			name, strings.Join(r.Channels, ", then "))
	}
	for _, source := range r.Unseen {
		fmt.Fprintf(out, "note: %s is still as systemd handed it over at the start: if it has changed, restart the node\n", source)
	}
	return r.leftToDo()
}

// leftToDo returns an error if the reload has not brought the node in line with its files.
func (r *reloadResult) leftToDo() error {
	if len(r.Gone) > 0 {
		return runFailure{fmt.Errorf("the page channels are reloaded, but the node would not start again without %s: "+
			"copy what is missing from the recovery kit, and reload again", strings.Join(r.Gone, ", "))}
	}
	if len(r.Restart) > 0 {
		return runFailure{fmt.Errorf("the page channels are reloaded, but not the changes to %s: restart the node for those",
			strings.Join(r.Restart, ", "))}
	}
	return nil
}

// serveReload returns the handler with which a running node answers hotlined reload.
func serveReload(watch *configWatch, apply func(*config.Config) error, log *slog.Logger) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		r, err := watch.reloadAndLog(apply, log)
		if err != nil {
			http.Error(w, "the old page channels stay: "+err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(r) // writing fails only if the client has disconnected
	}
}

// catchHangups keeps SIGHUP from ending the process, for the rest of its life. One signal waits in
// the channel, so a file that changes while the node starts is read again.
func catchHangups() <-chan os.Signal {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	return hangups
}

// reloadOnHangup reloads at each signal, until ctx ends.
func (w *configWatch) reloadOnHangup(ctx context.Context, hangups <-chan os.Signal, apply func(*config.Config) error,
	log *slog.Logger) {
	for {
		select {
		case <-hangups:
			_, _ = w.reloadAndLog(apply, log) // nobody waits for the result
		case <-ctx.Done():
			return
		}
	}
}

func (w *configWatch) reloadAndLog(apply func(*config.Config) error, log *slog.Logger) (*reloadResult, error) {
	r, err := w.reload(apply)
	if err != nil {
		log.Error("the page channels are not reloaded, and the old ones stay", "why", err)
		return nil, err
	}
	log.Info("the page channels are reloaded", "channels", r.Channels)
	if err := r.leftToDo(); err != nil {
		log.Warn("the reload is not complete", "why", err)
	}
	return r, nil
}

// reload reads the file again, and passes it to apply, which takes its channels and officers.
func (w *configWatch) reload(apply func(*config.Config) error) (*reloadResult, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.running == nil {
		return nil, errors.New("the node has read its configuration from a pipe: restart it")
	}
	cfg, err := config.Load(w.path)
	if err != nil {
		return nil, err
	}
	if cfg.Party != w.running.Party || cfg.Node != w.running.Node {
		return nil, fmt.Errorf("%s is the file of node %s, but this is %s: put its own file back, and copy only "+
			"the [[page]] and [[officer]] tables", w.path, cfg.Node, w.running.Node)
	}
	r := &reloadResult{Gone: w.credentials.gone(secretsOf(cfg))}
	if r.Unseen, err = w.credentials.checkCurrent(cfg); err != nil {
		return nil, err
	}
	// Taken first, so that a secret which changes meanwhile counts as changed.
	digests := digestSecretFiles(pageSecrets(cfg))
	if err := apply(cfg); err != nil {
		return nil, err
	}
	w.running.Pages, w.running.Officers, w.pageSecrets, w.equal = cfg.Pages, cfg.Officers, digests, nil
	w.running.DeleteFilesAfter = cfg.DeleteFilesAfter
	for _, p := range cfg.Pages {
		r.Channels = append(r.Channels, p.Name)
	}
	r.Restart = append(differingKeys(w.running, cfg), w.changedSecrets(otherSecrets(w.running), w.otherSecrets)...)
	r.Restart = slices.Compact(slices.Sorted(slices.Values(r.Restart)))
	return r, nil
}

// checkCurrent refuses channels that need a credential which the node lacks, or has only in an old
// form: a new server with the old password would wake nobody. It returns the credentials that it
// cannot judge.
func (c credentialFiles) checkCurrent(cfg *config.Config) (unseen []string, err error) {
	secrets := pageSecrets(cfg)
	if slices.ContainsFunc(cfg.Pages, func(p config.Page) bool { return p.Proxy }) {
		secrets = append(secrets, secretSetting{"proxy", &cfg.Proxy.Password})
	}
	const cause = "and systemd hands over a credential only at the start"
	for _, s := range secrets {
		switch f, handed := c[*s.source]; {
		case !strings.HasPrefix(*s.source, "credential:"):
		case !handed:
			return nil, fmt.Errorf("%s: the node lacks %s, %s: add what hotlined check prints, and restart the node",
				s.of, *s.source, cause)
		case c.isNewer(*s.source):
			return nil, fmt.Errorf("%s: %s has changed, %s: restart the node", s.of, f.path, cause)
		case f.atStart == nil && !slices.Contains(unseen, *s.source):
			unseen = append(unseen, *s.source)
		}
	}
	return unseen, nil
}

// differingKeys returns the keys and tables at the top of the file in which a and b differ.
func differingKeys(a, b *config.Config) (keys []string) {
	other := reflect.ValueOf(*b)
	for field, value := range reflect.ValueOf(*a).Fields() {
		if !reflect.DeepEqual(value.Interface(), other.FieldByIndex(field.Index).Interface()) {
			key, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
			keys = append(keys, key)
		}
	}
	return keys
}
