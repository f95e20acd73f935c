package node_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/released"
)

// description matches the text of a prometheus.Desc, which has no accessors. Its groups are the
// name and the labels.
var description = regexp.MustCompile(`fqName: "(hotline_\w+)".*variableLabels: \{([\w,]*)\}`)

// Promise: each metric of a release is still registered, with each of its labels.
func TestReleasedMetricsAreKept(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.startFreezable()
		all := make(chan *prometheus.Desc)
		go func() {
			defer close(all)
			w.parties["XB"].nodes[0].Registry().Describe(all)
		}()
		var present []string
		for d := range all {
			m := description.FindStringSubmatch(d.String())
			if m == nil {
				continue
			}
			present = append(present, m[1])
			for label := range strings.FieldsFuncSeq(m[2], func(r rune) bool { return r == ',' }) {
				present = append(present, m[1]+" label "+label)
			}
		}
		released.CheckList(t, "../..", "metrics.txt", present)
	})
}
