package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"example.org/hotline/ops/node"
)

// The control socket lets commands on a node's machine talk to the running node without an
// officer's key, which may be the very thing that is broken. It lies in the data directory, so
// only the service's user and root can reach it.

const (
	controlSocket   = "control"
	controlTimeout  = 30 * time.Second
	maxControlBytes = 1 << 20
	// maxSocketPath is a length of socket path that fits sockaddr_un on all common systems.
	maxSocketPath = 100
)

var errNotRunning = errors.New("the node does not run")

// serveControl serves the control socket in the data directory until stop is called. The node must
// be open: its lock on the directory proves that an existing socket is stale.
func serveControl(data string, n *node.Node, reload http.Handler) (stop func(), err error) {
	path := filepath.Join(data, controlSocket)
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var l *net.UnixListener
	if err := withShortControlSocketPath(data, func(path string) (err error) {
		l, err = net.ListenUnix("unix", &net.UnixAddr{Name: path})
		return err
	}); err != nil {
		return nil, err
	}
	// The listener must not unlink the socket, because the path that it was bound to may no longer
	// be valid.
	l.SetUnlinkOnClose(false)
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, _ *http.Request) {
		// writing fails only if the client has disconnected
		_ = json.NewEncoder(w).Encode(n.Ready())
	})
	mux.HandleFunc("POST /tested/{channel}/{passed}", func(w http.ResponseWriter, r *http.Request) {
		n.RecordPageTest(r.PathValue("channel"), r.URL.Query().Get("officer"), r.PathValue("passed") == "true")
		_ = json.NewEncoder(w).Encode(true)
	})
	mux.Handle("POST /import", serveImport(n))
	handleBackups(mux, n)
	mux.Handle("POST /address", serveAddress(n))
	mux.Handle("POST /reload", reload)
	stopServer := serveInBackground(l, http.MaxBytesHandler(mux, maxControlBytes))
	return func() {
		stopServer()
		_ = os.Remove(path) // if removal fails, the next start removes the file
	}, nil
}

// withShortControlSocketPath calls f with a path to the control socket that fits a socket address.
func withShortControlSocketPath(data string, f func(path string) error) error {
	path := filepath.Join(data, controlSocket)
	if len(path) <= maxSocketPath {
		return f(path)
	}
	dir, err := os.Open(data)
	if err != nil {
		return err
	}
	defer dir.Close()
	return f(fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), controlSocket))
}

// askRunningNode sends a request to the running node and decodes its JSON answer into reply.
func askRunningNode[Reply any](ctx context.Context, dataDir, method, route string, body io.Reader, reply *Reply) error {
	ctx, cancel := context.WithTimeout(ctx, controlTimeout)
	defer cancel()
	answer, err := streamFromRunningNode(ctx, dataDir, method, route, body)
	if err != nil {
		return err
	}
	defer answer.Close()
	return json.NewDecoder(io.LimitReader(answer, maxControlBytes)).Decode(reply)
}

// streamFromRunningNode sends a request to the running node and returns its answer, which ends
// with ctx.
func streamFromRunningNode(ctx context.Context, dataDir, method, route string, body io.Reader) (io.ReadCloser, error) {
	client := &http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (conn net.Conn, err error) {
			err = withShortControlSocketPath(dataDir, func(path string) (err error) {
				conn, err = new(net.Dialer).DialContext(ctx, "unix", path)
				return err
			})
			if err != nil && !errors.Is(err, fs.ErrPermission) {
				err = errNotRunning
			}
			return conn, err
		},
	}}
	request, err := http.NewRequestWithContext(ctx, method, "http://node"+route, body)
	if err != nil {
		return nil, err
	}
	answer, err := client.Do(request)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("cannot open %s: %w; run the command as root", dataDir, fs.ErrPermission)
	case err != nil:
		return nil, errors.Unwrap(err) // strip the placeholder URL from the message
	case answer.StatusCode == http.StatusOK:
		return answer.Body, nil
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusNotFound {
		return nil, errors.New("the running node is older than this program: restart it")
	}
	b, err := io.ReadAll(io.LimitReader(answer.Body, maxControlBytes))
	return nil, errors.Join(errors.New(strings.TrimSpace(string(b))), err)
}
