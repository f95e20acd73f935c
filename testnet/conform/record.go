package conform

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/light"
)

// checkpoint waits twice, so that at least one checkpoint needs a proof of consistency.
func (s *session) checkpoint(ctx context.Context) error {
	for range 2 {
		r, err := s.deliver(ctx, s.us.Tender(s.text()))
		if err != nil {
			return err
		}
		_, err = s.await(ctx, fmt.Sprint("a checkpoint that covers entry ", r.Index), nil, func(x *light.Exchange) bool {
			return x.Question.Checkpoint != nil && (x.Err != nil || x.Cosigned > r.Index)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// cosigns lets our log grow, and has the peer cosign it.
func (s *session) cosigns(ctx context.Context) error {
	if err := s.send(ctx, s.text()); err != nil {
		return err
	}
	c, x := s.us.Checkpoint(s.us.Entries(), s.cosigned)
	what := fmt.Sprintf("a checkpoint that extends size %d to %d", x.Old, c.Size)
	a, err := s.ask(ctx, what, &link.Question{Checkpoint: x.Encode()}, "")
	if err != nil {
		return err
	}
	s.cosigned = c.Size
	cosigners := s.us.Documents().Directory(s.peer).Cosigners()
	found, _, err := tlog.VerifyCosignatures(slices.Concat(x.Note, a.Cosignature), c, cosigners)
	if err == nil && len(found) != len(cosigners) {
		err = fmt.Errorf("%d with the name and hash of such a key", len(found))
	}
	return expected("a cosignature of each of the two witness keys", err)
}

func (s *session) cosign(ctx context.Context) error {
	for range 2 {
		if err := s.cosigns(ctx); err != nil {
			return err
		}
	}
	_, x := s.us.Checkpoint(s.us.Entries()[:s.cosigned], s.cosigned)
	a, err := s.ask(ctx, "the same checkpoint again", &link.Question{Checkpoint: x.Encode()}, "")
	if err == nil && a.Cosignature == nil {
		err = expected("cosignatures for the same checkpoint again", errors.New("none"))
	}
	return err
}

func (s *session) conflict(ctx context.Context) error {
	if err := s.cosigns(ctx); err != nil {
		return err
	}
	if err := s.send(ctx, s.text()); err != nil {
		return err
	}
	_, x := s.us.Checkpoint(s.us.Entries(), 0)
	a, err := s.ask(ctx, "a checkpoint with the old size 0", &link.Question{Checkpoint: x.Encode()}, hotline.CodeConflict)
	if err != nil {
		return err
	}
	if a.Head == nil {
		return expected("a conflict that names the cosigned head", errors.New("no head"))
	}
	return same("a conflict that names the size", s.cosigned, a.Head.Size)
}

// fork shows a rewritten log of the cosigned size, and then a longer one.
func (s *session) fork(ctx context.Context) error {
	if err := s.cosigns(ctx); err != nil {
		return err
	}
	if err := s.killAndStart(ctx); err != nil {
		return err
	}
	forked := s.us.Entries()[:s.cosigned]
	forked[1] = flipLastBit(forked[1])
	for _, entries := range [][][]byte{forked, append(forked, forked[0])} {
		c, x := s.us.Checkpoint(entries, s.cosigned)
		what := fmt.Sprintf("a checkpoint of size %d that contradicts the cosigned one of size %d", c.Size, x.Old)
		if err := s.expectCode(ctx, what, &link.Question{Checkpoint: x.Encode()}, hotline.CodeInconsistent); err != nil {
			return within("after a restart", err)
		}
	}
	return nil
}

func (s *session) export(ctx context.Context) error {
	if err := s.lineReply(ctx); err != nil { // so that there is a receipt and a tender
		return err
	}
	signed, dir := s.us.Heads(s.peer), s.path("export")
	if err := s.operator.do(ctx, askExport, dir); err != nil {
		return err
	}
	if err := s.audit(ctx, dir); err != nil {
		return expected("an export in which the audit finds no broken rule", err)
	}
	return expected("a full export that extends each tender, receipt and checkpoint", extends(dir, signed))
}

// audit leaves out lapses, since nobody is asked to answer most statements, and the tester's own
// breaches.
func (s *session) audit(ctx context.Context, dir string) error {
	report, err := audit.Replay(ctx, []string{dir},
		audit.Options{Convention: s.documents.Convention().ID, OwnProgram: []hotline.Party{s.peer}, TempDir: s.Dir})
	if err != nil {
		return err
	}
	defer report.Close()
	for _, o := range report.Observations {
		if o.Class == audit.Protocol && o.Party == s.peer {
			return fmt.Errorf("%s in entry %d: %s", o.Code, o.Entry, o.Text)
		}
	}
	return nil
}

// maxExportHead limits export.json, in bytes.
const maxExportHead = 4 << 10

// extends checks that the log in a full export has had each of these heads.
func extends(dir string, heads []tlog.Checkpoint) error {
	text, err := chain.ReadFile(filepath.Join(dir, export.FileHead), maxExportHead)
	if err != nil {
		return err
	}
	exported, err := export.ParseHead(text)
	if err != nil {
		return err
	}
	if exported.Kind != export.Full {
		return fmt.Errorf("a %s export", exported.Kind)
	}
	archive, err := tlog.OpenArchive(os.DirFS(dir), exported.Size)
	if err != nil {
		return err
	}
	slices.SortFunc(heads, func(a, b tlog.Checkpoint) int { return cmp.Compare(a.Size, b.Size) })
	var tree tlog.Frontier
	for _, head := range heads {
		if head.Size > exported.Size {
			return fmt.Errorf("%d entries, but the node has signed a tree of %d", exported.Size, head.Size)
		}
		for leaf, err := range archive.Leaves(tree.Size, head.Size) {
			if err != nil {
				return err
			}
			tree.Append(leaf.Hash)
		}
		if tree.Root() != head.Root {
			return fmt.Errorf("the root %x at size %d, where the node has signed %x", tree.Root(), head.Size, head.Root)
		}
	}
	return nil
}
