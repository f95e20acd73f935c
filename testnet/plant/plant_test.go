package main

import (
	"context"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/testnet/long"
)

const sample = `package sample

type failure struct{}

func (failure) Error() string { return "full" }

func refuse(format string, args ...any) error { return failure{} }

func Put(size int, flush func() error) error {
	if size < 0 || size >= 10 {
		return refuse("size %d", size)
	}
	defer flush()
	return flush()
}

func Drain(done chan bool) {
	close(done)
}
`

func writeFiles(t *testing.T, files map[string]string) (dir string) {
	dir = t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func sampleFaults(t *testing.T) []*fault {
	p := goPackage{Dir: writeFiles(t, map[string]string{"s.go": sample}), GoFiles: []string{"s.go"}}
	p.Module.Dir = p.Dir
	sources, err := loadSources(p, token.NewFileSet(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return findFaults(sources[0])
}

// Promise: each kind of fault is found, and faults within each other are planted together.
func TestFaultsAreFoundAndPlanted(t *testing.T) {
	faults := draw(sampleFaults(t), 1, 100)
	var names []string
	for _, f := range faults {
		names = append(names, f.name)
	}
	want := []string{
		"s.go:10:5 negate Put: size < 0 || size >= 10",
		"s.go:10:5 check Put: size < 0",
		"s.go:10:17 check Put: size >= 10",
		"s.go:10:5 bound Put: size < 0",
		"s.go:10:17 bound Put: size >= 10",
		"s.go:14:9 call Put: flush()",
		"s.go:18:2 call Drain: close(done)",
	}
	if !slices.Equal(names, want) {
		t.Errorf("found %q", names)
	}
	wantText := strings.NewReplacer(
		"package sample", `package sample; import "planted"`,
		"size < 0 || size >= 10", "planted.Negate(1, planted.Check(2, planted.Less(4, size , 0)) || "+
			"planted.Check(3, planted.AtLeast(5, size , 10)))",
		"return flush()", "return planted.Call(6, func() error { return flush() })",
		"close(done)", "if !planted.On(7) { close(done) }").Replace(sample)
	if got := string(faults[0].source.plant(faults, "planted")); got != wantText {
		t.Errorf("planted:\n%s", got)
	}
}

// Promise: the seed alone decides the draw.
func TestSeedRepeatsItsDraw(t *testing.T) {
	all := sampleFaults(t)
	if first := draw(all, 1, 3); len(first) != 3 || !slices.Equal(first, draw(all, 1, 3)) || slices.Equal(first, draw(all, 2, 3)) {
		t.Error("one seed gives different draws, or two seeds the same")
	}
}

// Promise: -since draws from added and changed lines, and not from the place of a deleted one.
func TestOnlyAddedLinesAreNew(t *testing.T) {
	got := addedLines(`--- a/old.go
+++ b/renamed.go
@@ -3 +3 @@ func f() {
-	a()
+	b()
@@ -9 +8,0 @@ func f() {
-	c()
--- /dev/null
+++ b/dir/new.go
@@ -0,0 +1,2 @@
+package dir
+// @@ -1 +7 @@
`)
	want := map[sourceLine]bool{{"renamed.go", 3}: true, {"dir/new.go", 1}: true, {"dir/new.go", 2}: true}
	if !maps.Equal(got, want) {
		t.Errorf("added lines = %v, want %v", got, want)
	}
}

// Promise: a test has caught a fault only if it fails twice with it, and passes in between without.
func TestOnlyARepeatedFailureCatches(t *testing.T) {
	for results, caught := range map[string]bool{"pass": false, "fail fail": false, "fail pass pass": false, "fail pass fail": true} {
		left := strings.Fields(results)
		var asked []int
		scripted := &test{name: "T", reaches: map[int]bool{7: true}, run: func(_ context.Context, fault int, _ time.Duration) (outcome, error) {
			asked = append(asked, fault)
			return outcome{passed: left[len(asked)-1] == "pass"}, nil
		}}
		var v verdict
		err := v.judge(t.Context(), 7, []*test{scripted}, time.Hour)
		if err != nil || (v.caughtBy != "") != caught || !slices.Equal(asked, []int{7, 0, 7}[:len(left)]) {
			t.Errorf("%s: %s after runs with the faults %v: %v", results, &v, asked, err)
		}
	}
}

const sampleTest = `package sample

import (
	"flag"
	"testing"
	"time"
)

func TestPut(t *testing.T) {
	if flush := func() error { return nil }; Put(3, flush) != nil || Put(10, flush) == nil {
		t.Fail()
	}
}

func TestDrain(t *testing.T) {
	done := make(chan bool)
	Drain(done)
	select {
	case <-done:
	case <-time.After(time.Hour):
	}
}

func TestOnlyWhenNamed(t *testing.T) {
	if flag.Lookup("test.run").Value.String() != "" && Put(-1, func() error { return nil }) == nil {
		t.Fail()
	}
}

func TestBroken(t *testing.T) { t.Error(Put(-1, nil)) }
`

// Promise: with real programs, a failure or a hang catches a fault. A test that a plain go test
// omits, or that fails anyway, catches none.
func TestReportOfARealRun(t *testing.T) {
	long.Test(t, "builds a program, and waits for it to hang")
	t.Chdir(writeFiles(t, map[string]string{"go.mod": "module sample\ngo 1.26\n", "s.go": sample, "s_test.go": sampleTest}))
	var out strings.Builder
	if err := run(t.Context(), options{packages: []string{"."}, faults: 100, effort: time.Hour}, &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"check Put: size >= 10\tcaught (sample.TestPut)",
		"bound Put: size >= 10\tcaught (sample.TestPut)",
		"close(done)\tcaught (sample.TestDrain hangs)",
		"check Put: size < 0\tSURVIVED (changes no test's run)",
		"flush()\tSURVIVED (tests pass)",
		"caught 4 of 7 faults",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
}
