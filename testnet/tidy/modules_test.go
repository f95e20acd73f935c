// Rules for what the daemon and the auditor link.

package tidy

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// daemonModules run beside the group's keys.
var daemonModules = []string{
	"filippo.io/age",
	"filippo.io/edwards25519",
	"filippo.io/hpke",
	"filippo.io/mldsa",
	"github.com/armon/go-metrics",
	"github.com/benbjohnson/immutable",
	"github.com/beorn7/perks",
	"github.com/cespare/xxhash/v2",
	"github.com/coreos/etcd",
	"github.com/coreos/go-systemd",
	"github.com/coreos/go-systemd/v22",
	"github.com/coreos/pkg",
	"github.com/cpuguy83/go-md2man/v2",
	"github.com/elastic/go-seccomp-bpf",
	"github.com/emersion/go-message",
	"github.com/emiago/sipgo",
	"github.com/fatih/color",
	"github.com/fxamacker/cbor/v2",
	"github.com/gaissmai/bart",
	"github.com/go-json-experiment/json",
	"github.com/gobwas/httphead",
	"github.com/gobwas/ws",
	"github.com/gofrs/flock",
	"github.com/google/uuid",
	"github.com/hashicorp/go-hclog",
	"github.com/hashicorp/go-immutable-radix",
	"github.com/hashicorp/go-metrics",
	"github.com/hashicorp/go-msgpack/v2",
	"github.com/hashicorp/golang-lru",
	"github.com/hashicorp/raft",
	"github.com/hashicorp/raft-wal",
	"github.com/icholy/digest",
	"github.com/mattn/go-colorable",
	"github.com/mattn/go-isatty",
	"github.com/munnerz/goautoneg",
	"github.com/oschwald/maxminddb-golang/v2",
	"github.com/pelletier/go-toml/v2",
	"github.com/prometheus/client_golang",
	"github.com/prometheus/client_model",
	"github.com/prometheus/common",
	"github.com/prometheus/procfs",
	"github.com/quic-go/quic-go",
	"github.com/richardlehane/mscfb",
	"github.com/richardlehane/msoleps",
	"github.com/russross/blackfriday/v2",
	"github.com/spf13/cobra",
	"github.com/spf13/pflag",
	"github.com/wneessen/go-mail",
	"github.com/x448/float16",
	"go.etcd.io/bbolt",
	"go.yaml.in/yaml/v3",
	"go4.org/netipx",
	"golang.org/x/crypto",
	"golang.org/x/exp",
	"golang.org/x/mod",
	"golang.org/x/net",
	"golang.org/x/sync",
	"golang.org/x/sys",
	"golang.org/x/term",
	"golang.org/x/text",
	"golang.org/x/time",
	"google.golang.org/protobuf",
}

// auditorModules must be trusted by whoever trusts a verdict.
var auditorModules = []string{
	"filippo.io/age",
	"filippo.io/edwards25519",
	"filippo.io/hpke",
	"filippo.io/mldsa",
	"github.com/cpuguy83/go-md2man/v2",
	"github.com/fxamacker/cbor/v2",
	"github.com/mitchellh/colorstring",
	"github.com/pelletier/go-toml/v2",
	"github.com/rivo/uniseg",
	"github.com/russross/blackfriday/v2",
	"github.com/schollz/progressbar/v3",
	"github.com/spf13/cobra",
	"github.com/spf13/pflag",
	"github.com/x448/float16",
	"go.yaml.in/yaml/v3",
	"go4.org/netipx",
	"golang.org/x/crypto",
	"golang.org/x/mod",
	"golang.org/x/sync",
	"golang.org/x/sys",
	"golang.org/x/term",
	"golang.org/x/text",
}

// listLinked applies a template of "go list" to each package that a program links on Linux, and
// returns the distinct results.
func listLinked(t *testing.T, program, template string) []string {
	t.Helper()
	list := exec.Command("go", "list", "-deps", "-f", template, "./cmd/"+program)
	list.Dir, list.Stderr = repositoryRoot(t), t.Output()
	list.Env = append(os.Environ(), "GOOS=linux", "CGO_ENABLED=0")
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return slices.Compact(slices.Sorted(strings.FieldsSeq(string(out))))
}

// Promise: no third-party module enters the daemon or the auditor without a decision.
func TestEachProgramKeepsItsRulesForModules(t *testing.T) {
	for program, listed := range map[string][]string{"hotlined": daemonModules, "hotline-audit": auditorModules} {
		linked := listLinked(t, program, "{{with .Module}}{{if not .Main}}{{.Path}}{{end}}{{end}}")
		for _, module := range linked {
			if !slices.Contains(listed, module) {
				t.Errorf("%s links %s: do without it, or list it and give the reason in the commit", program, module)
			}
		}
		for _, module := range listed {
			if !slices.Contains(linked, module) {
				t.Errorf("%s no longer links %s: take it off the list", program, module)
			}
		}
	}
}

// Promise: the judge of a log need not trust the machinery that wrote it.
func TestAuditorKeepsItsRulesForLinks(t *testing.T) {
	for _, dep := range listLinked(t, "hotline-audit", "{{.ImportPath}}") {
		for _, banned := range []string{"github.com/hashicorp/raft", "github.com/quic-go/", "github.com/emiago/sipgo",
			modulePath + "/ops/party/ceremony", modulePath + "/hotline/ready"} {
			if strings.HasPrefix(dep, banned) {
				t.Errorf("hotline-audit links %s", dep)
			}
		}
	}
}

// Promise: the daemon and the desk know every time zone, also on a machine without a zone database.
func TestProgramsKeepTheirTimeZones(t *testing.T) {
	for _, program := range []string{"hotlined", "hotline"} {
		if !slices.Contains(listLinked(t, program, "{{.ImportPath}}"), "time/tzdata") {
			t.Errorf("%s does not link time/tzdata", program)
		}
	}
}
