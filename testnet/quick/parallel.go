package quick

import (
	"flag"
	"runtime"
)

// ParseFlags is flag.Parse for the TestMain of a package whose tests wait for elections. More of
// them run at a time than there are cores, unless -parallel is set. On one processor, as under the
// race detector, they run in turn: a test that computes would starve the leader of another.
func ParseFlags() {
	setParallel("4")
	flag.Parse()
	if runtime.GOMAXPROCS(0) == 1 {
		setParallel("1")
	}
}

func setParallel(n string) {
	if err := flag.Set("test.parallel", n); err != nil {
		panic(err)
	}
}
