package page

import (
	"crypto/x509"
	"errors"
	"os"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: a client certificate that is only for servers gets a warning. The channel still opens,
// because some servers accept it.
func TestClientCertificateForServersIsNamed(t *testing.T) {
	for _, c := range []struct {
		uses  []x509.ExtKeyUsage
		warns bool
	}{
		{nil, false},
		{[]x509.ExtKeyUsage{x509.ExtKeyUsageAny}, false},
		{[]x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}, false},
		{[]x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, true},
	} {
		id := newIdentityFor(t, c.uses...)
		cert, certErr := os.ReadFile(id.cert)
		key, keyErr := os.ReadFile(id.key)
		if err := errors.Join(certErr, keyErr); err != nil {
			t.Fatal(err)
		}
		channel := config.Page{Name: "log", Kind: "syslog", Server: "127.0.0.1:6514", TLS: "tls",
			Secret: "file:" + write(t, "secret", append(cert, key...))}
		openOne(t, channel)
		warnings := strings.Join(Unseen([]config.Page{channel}), "\n")
		if strings.Contains(warnings, "clientAuth") != c.warns {
			t.Errorf("uses %v: %s", c.uses, warnings)
		}
	}
}
