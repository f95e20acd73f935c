package quick

import (
	"flag"
	"os"

	_ "pgregory.net/rapid" // defines the flag before init sets it
)

// Property tests get a fixed seed, so that a commit passes or fails on every run. The search with
// other seeds is a part of .ci/soak.
func init() {
	if os.Getenv("RAPID_SEED") != "" {
		return
	}
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}
}
