package main

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// Promise: the steps of a recovery name the new log for outside witnesses and for the caches of the
// public record, if the node has them.
func TestRecoveryNamesWitnessesAndCaches(t *testing.T) {
	for _, c := range []struct{ witness, record bool }{{false, false}, {true, false}, {false, true}} {
		j := &recoverJob{cfg: &config.Config{Party: "XA", Node: "XA-1"}, path: "hotlined.toml"}
		if c.witness {
			j.cfg.Witnesses = []config.Witness{{}}
		}
		if c.record {
			j.cfg.Record.Listen = "127.0.0.1:4871"
		}
		steps := fmt.Sprint(j.nextSteps(&recoverResult{Stage: recovery.Opened, Record: &recovery.Record{Opened: 2}}))
		if strings.Contains(steps, "hotlined check") != c.witness ||
			strings.Contains(steps, "4871/hotline/XA/2/checkpoint") != c.record {
			t.Errorf("%+v: %s", c, steps)
		}
	}
}
