package hotline

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"time"

	"golang.org/x/mod/module"
)

// Build identifies the source code that a program was built from. A field is empty if the Go
// toolchain did not record it.
type Build struct {
	// tag of the source, or Go's name for a commit without a tag
	Version string `cbor:"1,keyasint" json:"version"`
	// the commit hash, at least 12 hexadecimal digits
	Commit string `cbor:"2,keyasint,omitempty" json:"commit,omitempty"`
	// UTC date of the commit, such as 2026-11-20
	Date string `cbor:"3,keyasint,omitempty" json:"date,omitempty"`
}

// development is the version reported by a program that was built outside a Git clone.
const development = "development"

// ThisBuild returns the version, commit and date of the running program.
func ThisBuild() Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return Build{Version: development}
	}
	return buildFromVCSInfo(info)
}

// buildFromVCSInfo extracts the commit and date from the VCS settings in info. A build by `go
// install MODULE@VERSION` has no such settings, but a pseudo-version contains both.
func buildFromVCSInfo(info *debug.BuildInfo) Build {
	b := Build{Version: info.Main.Version}
	if b.Version == "" || b.Version == "(devel)" {
		b.Version = development
	}
	var at time.Time
	if module.IsPseudoVersion(b.Version) {
		b.Commit, _ = module.PseudoVersionRev(b.Version)
		at, _ = module.PseudoVersionTime(b.Version)
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Commit = cmp.Or(s.Value, b.Commit)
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
