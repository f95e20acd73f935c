package bench

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/wan"
)

// NATS JetStream runs between two sites, as a yardstick for the benchmark. A message is stored in a
// stream at the first site, and copied over a leaf node connection with TLS into a stream at the
// second. This needs the program nats-server, and no library of NATS.

const program = "nats-server"

// natsVersion returns the version of the installed server.
func natsVersion(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, program, "--version").Output()
	return strings.TrimSpace(string(out)), err
}

// natsPair is the servers of both sites, with a client at each.
type natsPair struct {
	servers          []*exec.Cmd
	sender, receiver *client
}

// startNATS runs a cluster of the given size at each of the first two sites, with its files in dir,
// and returns when a message has crossed the line. It calls start to launch each process. The
// caller must close the natsPair, even after an error.
func startNATS(ctx context.Context, sites *wan.Net, nodes int, dir string, start func(*exec.Cmd) error) (*natsPair, error) {
	p := new(natsPair)
	if err := writeCertificate(dir, nodes); err != nil {
		return p, err
	}
	for _, site := range []int{1, 0} {
		for host := range nodes {
			file := filepath.Join(dir, fmt.Sprintf("%d-%d.conf", site, host))
			if err := os.WriteFile(file, serverConfig(dir, site, host, nodes), 0o600); err != nil {
				return p, err
			}
			server := sites.Sites[site].Command(program, "--config", file)
			if err := start(server); err != nil {
				return p, err
			}
			p.servers = append(p.servers, server)
		}
	}
	return p, p.createStreams(ctx, sites, nodes)
}

// createStreams connects the clients, and creates both streams and the receiver's consumer.
func (p *natsPair) createStreams(ctx context.Context, sites *wan.Net, nodes int) error {
	out := fmt.Sprintf(`{"name":"OUT","subjects":["out"],"storage":"file","num_replicas":%d}`, nodes)
	in := fmt.Sprintf(`{"name":"IN","sources":[{"name":"OUT","external":{"api":"$JS.site0.API"}}],`+
		`"storage":"file","num_replicas":%d}`, nodes)
	consumer := `{"stream_name":"IN","config":{"durable_name":"bench","deliver_subject":"heard","ack_policy":"none"}}`
	for _, step := range []func() error{
		func() (err error) { p.sender, err = dial(sites, 0); return err },
		func() (err error) { p.receiver, err = dial(sites, 1); return err },
		func() error { return p.sender.request(ctx, "$JS.API.STREAM.CREATE.OUT", []byte(out)) },
		func() error { return p.receiver.request(ctx, "$JS.site0.API.STREAM.INFO.OUT", nil) },
		func() error { return p.receiver.request(ctx, "$JS.API.STREAM.CREATE.IN", []byte(in)) },
		func() error {
			return p.receiver.request(ctx, "$JS.API.CONSUMER.DURABLE.CREATE.IN.bench", []byte(consumer))
		},
	} {
		for err := step(); err != nil; err = step() {
			// the servers may still be electing or connecting
			if !timing.Sleep(ctx, time.Second/2) {
				return fmt.Errorf("%w: %w", err, context.Cause(ctx))
			}
		}
	}
	_, err := p.Send(ctx, 1)
	return err
}

// Send publishes a message of random bytes at the first site, and returns the time until the second
// site has stored it and passed it to a subscriber.
func (p *natsPair) Send(ctx context.Context, size int) (time.Duration, error) {
	message := make([]byte, size)
	_, _ = rand.Read(message) // it never fails
	begun := time.Now()
	if err := p.sender.request(ctx, "out", message); err != nil {
		return 0, err
	}
	for {
		select {
		case m := <-p.receiver.heard:
			if bytes.HasSuffix(m.data, message) {
				return m.at.Sub(begun), nil
			}
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
}

// Close ends the clients and the servers.
func (p *natsPair) Close() {
	p.sender.close()
	p.receiver.close()
	for _, server := range p.servers {
		_ = server.Process.Kill() // it may have ended already
		_ = server.Wait()         // reports the kill
	}
}

// serverConfig returns the configuration of one server. Its timeouts are raised for slow lines.
func serverConfig(dir string, siteIndex, hostIndex, nodeCount int) []byte {
	urls := func(scheme string, siteIndex, port int) string {
		var list []string
		for hostIndex := range nodeCount {
			list = append(list, fmt.Sprintf(`"%s://%s:%d"`, scheme, wan.Addr(siteIndex, hostIndex), port))
		}
		return strings.Join(list, ", ")
	}
	name, addr := fmt.Sprintf("%d-%d", siteIndex, hostIndex), wan.Addr(siteIndex, hostIndex)
	cert, store := filepath.Join(dir, certificateFile), filepath.Join(dir, name)
	c := fmt.Appendf(nil, "server_name: s%s\nlisten: \"%s:%d\"\nlog_file: %q\njetstream { store_dir: %q, domain: site%d }\n",
		name, addr, clientPort, store+".log", store, siteIndex)
	if nodeCount > 1 {
		c = fmt.Appendf(c, "cluster { name: site%d, listen: \"%s:6222\", routes: [%s] }\n", siteIndex, addr,
			urls("nats", siteIndex, 6222))
	}
	if siteIndex == 0 {
		return fmt.Appendf(c, "leafnodes { remotes: [{ urls: [%s], tls { ca_file: %q, timeout: 120 } }] }\n",
			urls("tls", 1, 7422), cert)
	}
	return fmt.Appendf(c, "leafnodes {\nlisten: \"%s:7422\"\nauthorization { timeout: 120 }\n"+
		"tls { cert_file: %q, key_file: %[2]q, timeout: 120 }\n}\n", addr, cert)
}

const certificateFile = "tls.pem"

// writeCertificate writes a self-signed certificate for the servers of the second site, with its
// key.
func writeCertificate(dir string, nodes int) error {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	template := &x509.Certificate{NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour)}
	for host := range nodes {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(wan.Addr(1, host)))
	}
	cert, certErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(certErr, keyErr, os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, certificateFile), slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})), 0o600)
}
