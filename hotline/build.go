package hotline

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"golang.org/x/mod/module"
)

// Build identifies the source code that a program was built from. Commit and Date are empty if the
// Go toolchain did not record them.
type Build struct {
	// the release, such as v1.2.0, with +dirty if files differed from the commit. Programs before
	// 0.6 give Go's name for their commit, or "development".
	Version string `cbor:"1,keyasint" json:"version"`
	// the commit hash, at least 12 hexadecimal digits
	Commit string `cbor:"2,keyasint,omitempty" json:"commit,omitempty"`
	// UTC date of the commit, such as 2026-11-20
	Date string `cbor:"3,keyasint,omitempty" json:"date,omitempty"`
}

// release is the version of this source. It is no tag, because tags get lost when a branch is
// copied. ops/deploy/package reads this line.
const release = "v0.14.0"

// unnumbered holds, by commit, the releases whose programs do not know their number.
var unnumbered = [...]struct{ commit, release string }{
	{"fc86785", "v0.1"}, {"aa3ae28", "v0.2"}, {"e95e8a1", "v0.3"}, {"dbb40289", "v0.4"}, {"f204c25e", "v0.5"},
}

const dirty = "+dirty"

// ThisBuild returns the version, commit and date of the running program.
func ThisBuild() Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return Build{Version: release}
	}
	return buildFromVCSInfo(info)
}

// buildFromVCSInfo extracts the commit and date from the VCS settings in info. A build by `go
// install MODULE@VERSION` has no such settings, but a pseudo-version contains both.
func buildFromVCSInfo(info *debug.BuildInfo) Build {
	b := Build{Version: release}
	var at time.Time
	if v := info.Main.Version; module.IsPseudoVersion(v) {
		b.Commit, _ = module.PseudoVersionRev(v)
		at, _ = module.PseudoVersionTime(v)
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Commit = cmp.Or(s.Value, b.Commit)
		case "vcs.modified":
			if s.Value == "true" {
				b.Version += dirty
			}
		case "vcs.time":
			if t, err := time.Parse(time.RFC3339, s.Value); err == nil {
				at = t
			}
		}
	}
	if !at.IsZero() {
		b.Date = at.UTC().Format(time.DateOnly)
	}
	return b
}

// String returns the build in one line: v1.2.0 (commit 0123456789ab, 2026-11-20).
func (b Build) String() string {
	if b.Commit == "" {
		return b.Version
	}
	for _, old := range unnumbered {
		if strings.HasPrefix(b.Commit, old.commit) && !strings.HasSuffix(b.Version, dirty) {
			b.Version = old.release
		}
	}
	return fmt.Sprintf("%s (commit %.12s, %s)", b.Version, b.Commit, b.Date)
}

// FormatSuiteList formats the list of suites up to maxSuite, as in "suites 1, 2".
func FormatSuiteList(maxSuite uint64) string {
	text := "suites 1"
	for s := uint64(Suite2); s <= min(maxSuite, 99); s++ {
		// The list stops at 99, because maxSuite may come from another program and be huge.
		text += fmt.Sprintf(", %d", s)
	}
	return text
}
