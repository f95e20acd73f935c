# The environment of the checks, for .ci/run and .ci/tools: where programs are, and which tests may
# not skip.
# shellcheck shell=bash

command -v go >/dev/null || PATH=$PATH:/usr/local/go/bin
if ! command -v go >/dev/null; then
	echo "ci: FAILED: there is no Go: install the release that go.mod names from https://go.dev/dl/"
	exit 2
fi

# Where the samples exist next to the repository, their tests are required; elsewhere they skip.
if [ -d ../shared ]; then
	export HOTLINE_SHARED_REQUIRED=1
else
	unset HOTLINE_SHARED_REQUIRED
fi

# The first guarantee rests on the tests of power cuts. They need Linux 5.19, but no privilege.
export HOTLINE_POWER_CUTS_REQUIRED=1

# Disk fault tests need root, a loop device and mkfs.ext4 (installed by .ci/tools). They are
# required wherever the first two are available.
if [ "$(id -u)" -eq 0 ] && [ -e /dev/loop-control ]; then
	export HOTLINE_FAULTS_REQUIRED=1
fi

# Tests beside older releases build them from git's history. They are required wherever it reaches
# back to the first release.
if git cat-file -e 'fc86785^{commit}' 2>/dev/null; then
	export HOTLINE_HISTORY_REQUIRED=1
fi

# Firewall tests build network namespaces. They are required wherever this process may create one.
if [ "$(id -u)" -eq 0 ] && unshare --net --mount true 2>/dev/null; then
	export HOTLINE_NAMESPACES_REQUIRED=1
fi

# The tests of ops/deploy/package need jq, which .ci/tools installs.
export HOTLINE_JQ_REQUIRED=1

# Every usual file system of Debian has sparse files, which the auditor's tests of sizes need.
export HOTLINE_SPARSE_REQUIRED=1

# All steps but race and tokens compile as ops/deploy/package does, so that Go compiles each file once.
# The compiler is a fifth quicker if it collects its garbage less often; only Go's tools get that
# setting, because tests measure memory. No step needs debugging information in a program.
export GOFLAGS="${GOFLAGS:-} -trimpath -ldflags=-w '-toolexec=env GOGC=400'" CGO_ENABLED=0

# The race detector would sleep for a second at the end of every program.
export GORACE=atexit_sleep_ms=0

# Paging channels, the mail gateway and the bridge are tested against real servers.
export HOTLINE_PAGES_REQUIRED=1

readonly TOOLS_DIR=${XDG_CACHE_HOME:-~/.cache}/hotline

# Debian has no ntfy, so .ci/tools installs it here from conda-forge.
readonly NTFY_DIR=$TOOLS_DIR/ntfy
PATH=$PATH:$NTFY_DIR/bin

# Debian's Node.js is too old. Unless the machine has a newer one, .ci/tools installs it here.
readonly NODE_MAJOR=26 NODE_DIR=$TOOLS_DIR/nodejs
PATH=$NODE_DIR/bin:$PATH
has_node() { node -e "process.exit(parseInt(process.versions.node) >= $NODE_MAJOR ? 0 : 1)" 2>/dev/null; }

# A real outside witness, which .ci/tools builds here.
readonly TORCHWOOD=v0.11.0
readonly WITNESS_DIR=$TOOLS_DIR/torchwood-$TORCHWOOD
PATH=$PATH:$WITNESS_DIR
export HOTLINE_WITNESS_REQUIRED=1

# persist tries a download up to three times, since a registry can be briefly unavailable.
persist() { "$@" || { sleep 5 && "$@"; } || { sleep 20 && "$@"; }; }
