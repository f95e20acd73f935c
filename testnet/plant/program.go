package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/plant/planted"
)

const (
	// traceLimit ends a test that hangs without any fault.
	traceLimit = 10 * time.Minute
	// memoryLimit, in KiB, stops a fault that allocates without end.
	memoryLimit = 4 << 20
)

// A program is the compiled tests of one package, with all faults in it and switched off.
type program struct {
	path    string
	dir     string // of the package
	scratch string
	names   []string // of its tests
}

// buildProgram compiles the tests of a package with the overlay.
func buildProgram(ctx context.Context, p goPackage, overlay, scratch string) (*program, error) {
	built := &program{path: filepath.Join(scratch, filepath.Base(p.Dir)+".test"), dir: p.Dir, scratch: scratch}
	if _, err := runTool(ctx, "go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", built.path, p.ImportPath); err != nil {
		return nil, err
	}
	list := exec.CommandContext(ctx, built.path, "-test.list", "^(Test|Fuzz|Example)")
	list.Dir = p.Dir
	out, err := list.Output()
	built.names = strings.Fields(string(out))
	return built, err
}

// trace runs a test without a fault, and returns the faults that would have changed that run.
func (p *program) trace(ctx context.Context, name string) (outcome, map[int]bool, error) {
	path := filepath.Join(p.scratch, "trace")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return outcome{}, nil, err
	}
	result, err := p.execute(ctx, name, planted.TraceVariable+"="+path, traceLimit)
	if err != nil {
		return outcome{}, nil, err
	}
	text, err := os.ReadFile(path)
	reached := map[int]bool{}
	for _, line := range strings.Fields(string(text)) {
		number, _ := strconv.Atoi(line) // no fault has the number 0
		reached[number] = true
	}
	return result, reached, err
}

// run runs a test with one fault, or with none if fault is 0.
func (p *program) run(ctx context.Context, name string, fault int, limit time.Duration) (outcome, error) {
	return p.execute(ctx, name, fmt.Sprint(planted.FaultVariable, "=", fault), limit)
}

// execute chooses the test by skipping all others, because -run would turn on the slow tests that a
// plain go test omits (see testnet/quick).
func (p *program) execute(ctx context.Context, name, variable string, limit time.Duration) (outcome, error) {
	others := slices.DeleteFunc(slices.Clone(p.names), func(other string) bool { return other == name })
	temp, err := os.MkdirTemp(p.scratch, "") // a test that crashes does not remove its files
	if err != nil {
		return outcome{}, err
	}
	defer os.RemoveAll(temp)
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	cmd := exec.CommandContext(limited, "sh", "-c", fmt.Sprintf(`ulimit -d %d; exec "$@"`, memoryLimit), "sh",
		p.path, "-test.failfast", "-test.paniconexit0", "-test.skip", "^("+strings.Join(others, "|")+")$")
	cmd.Dir = p.dir
	// Property tests must neither spend time on shrinking a failure, nor save it in the checkout.
	cmd.Env = append(os.Environ(), variable, long.Variable+"=", "TMPDIR="+temp, "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s")
	begin := time.Now()
	err = cmd.Run()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		return outcome{}, errors.Join(ctx.Err(), err)
	}
	return outcome{
		passed: err == nil, hung: limited.Err() != nil, wall: time.Since(begin),
		processor: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(),
	}, nil
}
