package hotline

import (
	"runtime/debug"
	"testing"
)

// TestBuildNamesItsSource: a program names tag, commit and date of its source, built within a
// clone, by `go install MODULE@VERSION`, or from bare files.
func TestBuildNamesItsSource(t *testing.T) {
	const commit = "0123456789abcdef0123456789abcdef01234567"
	clone := []debug.BuildSetting{{Key: "vcs.revision", Value: commit}, {Key: "vcs.time", Value: "2026-11-20T23:30:00-02:00"}}
	for _, c := range []struct {
		version  string
		settings []debug.BuildSetting
		want     string
	}{
		{"v1.2.0", clone, "v1.2.0 (commit 0123456789ab, 2026-11-21)"},
		{"v1.2.0", nil, "v1.2.0"},
		{"v0.0.0-20261121013000-0123456789ab", nil, "v0.0.0-20261121013000-0123456789ab (commit 0123456789ab, 2026-11-21)"},
		{"v0.0.0-20261121013000-0123456789ab+dirty", clone, "v0.0.0-20261121013000-0123456789ab+dirty (commit 0123456789ab, 2026-11-21)"},
		{"(devel)", clone, "development (commit 0123456789ab, 2026-11-21)"},
		{"(devel)", nil, "development"},
		{"", nil, "development"},
	} {
		info := &debug.BuildInfo{Settings: c.settings}
		info.Main.Version = c.version
		if got := buildFromVCSInfo(info).String(); got != c.want {
			t.Errorf("%q: %s, want %s", c.version, got, c.want)
		}
	}
}
