package technician

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// savedForks is the result of export --proofs.
type savedForks struct {
	Files []string `json:"files"`
	// Unasked lists the nodes that may hold further proofs.
	Unasked []string `json:"unasked"`
}

// saveForkProofs writes the proofs that our nodes hold into dir, where an auditor finds them beside
// the export. Inside it, released auditors would refuse them.
func saveForkProofs(ctx context.Context, s *cli.Session, dir string) (savedForks, error) {
	saved := savedForks{Files: []string{}, Unasked: []string{}}
	proofs, failed := s.Client.Forks(ctx)
	for _, node := range slices.Sorted(maps.Keys(failed)) {
		fmt.Fprintf(s.Err, "hotline: warning: proofs on %s are missing (%s): copy forks/*.proof from its data directory\n",
			node, hotline.Printable(failed[node].Error()))
		saved.Unasked = append(saved.Unasked, node)
	}
	for _, raw := range proofs {
		var f *hotline.Fork
		p, err := hotline.ParseForkProof(raw)
		if err == nil {
			f, err = p.Check(s.Convention().ID)
		}
		if err != nil {
			fmt.Fprintf(s.Err, "hotline: warning: a node has saved a file that proves no fork (%s): tell a technician\n",
				hotline.Printable(err.Error()))
			continue
		}
		sum := sha256.Sum256(raw)
		name := filepath.Join(dir, fmt.Sprintf("fork-%s-%d-%x.proof", f.Party, f.Generation, sum[:8]))
		if err := keys.Replace(name, raw, 0o600); err != nil {
			return saved, err
		}
		if !slices.Contains(saved.Files, name) {
			saved.Files = append(saved.Files, name)
		}
	}
	return saved, ctx.Err()
}

func (saved savedForks) print(w io.Writer) {
	for _, name := range saved.Files {
		fmt.Fprintf(w, "%s proves a fork: hand it on beside the export\n", name)
	}
	if len(saved.Files) == 0 {
		fmt.Fprintln(w, "The nodes that answered have saved no proof of a fork.")
	}
}
