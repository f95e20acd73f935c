package main

import (
	"fmt"
	"io"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// checkWitnesses reads the files of the outside witnesses, and prints what their operators need.
func checkWitnesses(out io.Writer, cfg *config.Config, docs *ceremony.Documents) error {
	for i, w := range cfg.Witnesses {
		if _, err := page.OpenClient(cfg, w.CA, w.Proxy); err != nil {
			return fmt.Errorf("witness: table %d: %w", i+1, err)
		}
		fmt.Fprintf(out, "while it leads, this node sends checkpoints to the witness at %s; check does not try it\n", w.URL)
	}
	if d := docs.Directory(hotline.Party(cfg.Party)); d != nil && len(cfg.Witnesses) > 0 {
		origin := tlog.Origin(cfg.Party, d.Generation)
		fmt.Fprintf(out, "each witness must know the origin %s and the key %s (directory %d)\n", origin,
			tlog.VerifierKey(origin, d.Log), d.Number)
		fmt.Fprintln(out, "a witness may publish the size of the log, and so when it grows, also while [record] is off: see WITNESSES.md")
	}
	return nil
}

// printLogGoesOn says that a recovery keeps the log. A recovery asks only the parties, so an
// outside witness may still hold entries that the backup lacks.
func printLogGoesOn(w io.Writer, cfg *config.Config, generation uint64) {
	fmt.Fprintf(w, "Generation %d goes on, with every entry that another party has seen.\n", generation)
	fmt.Fprintln(w, "If ready has reported log-disputed, that party refuses this log: repeat this command with --new-generation.")
	if len(cfg.Witnesses) == 0 {
		return
	}
	fmt.Fprintln(w, "The outside witnesses were not asked. One that has cosigned entries which our copy lacks refuses "+
		"this log for good, and those entries may hold warnings that never arrived.")
	fmt.Fprintln(w, "To keep such a witness, begin a new log: repeat this command with --new-generation. "+
		"First read WITNESSES.md, A witness holds another history.")
}

// stepsForNewLog returns what the outside witnesses and the caches of the public record need after
// a recovery has begun a new generation.
func stepsForNewLog(cfg *config.Config, configPath string, generation uint64) (list []step) {
	origin := tlog.Origin(cfg.Party, generation)
	if len(cfg.Witnesses) > 0 {
		list = append(list, step{"The outside witnesses refuse the new log, " + origin + ", until their operators add it " +
			"as another log; a key alone is not enough (WITNESSES.md, After a recovery). " +
			"Give them the origin and the key that this prints:", "hotlined check --config " + strict.Shell(configPath)})
	}
	if cfg.Record.Listen != "" {
		list = append(list, step{"Empty each cache before the public record, because /tile/ now has other bytes at the " +
			"same paths. Tell its readers the new address, which answers once a party has cosigned:",
			"curl -s " + strict.Shell("http://"+cfg.Record.Listen+"/"+origin+"/checkpoint")})
	}
	return list
}
