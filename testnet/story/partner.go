package story

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/setup"
	"example.org/hotline/testnet/network"
)

// Partner is a party of one node with which the people of a new party practise. It takes part in
// their ceremony, and acknowledges every statement.
type Partner struct {
	// Dir is an existing folder in which the partner creates its keys, configuration and data.
	Dir string
	// Public is the folder with the new party's public keys.
	Public string
	// Tell receives the progress messages for the people who practise.
	Tell func(format string, args ...any)
}

// partnerPause is the interval for polling the new party's folder and the inbox.
const partnerPause = time.Second

// Run plays the partner until ctx ends.
func (p *Partner) Run(ctx context.Context) error {
	code, err := p.choosePartyCode()
	if err != nil {
		return err
	}
	pass := filepath.Join(p.Dir, "passphrase")
	if err := os.WriteFile(pass, []byte(network.Passphrase+"\n"), 0o600); err != nil {
		return err
	}
	ports, err := network.FreePorts(1)
	if err != nil {
		return err
	}
	party := setup.Ceremony{Dir: filepath.Join(p.Dir, code), People: autoPrompter{}, Now: time.Now,
		Cost: keys.TestnetCost(),
		Given: setup.Answers{Party: code, Nodes: ports, From: []string{p.Public}, Source: "file:" + pass,
			NoStart: true}}
	if err := p.completeSetup(ctx, party); err != nil {
		return err
	}
	return p.runNode(ctx, party.Dir, code)
}

// choosePartyCode returns the code of the partner: XZ, or XY for a new party with the code XZ.
func (p *Partner) choosePartyCode() (string, error) {
	files, err := fs.Glob(os.DirFS(p.Public), "*"+ceremony.PublicExt)
	if err != nil {
		return "", err
	}
	if len(files) == 0 {
		return "", fmt.Errorf("%s holds no root key of a party: name the folder public in your party's folder",
			p.Public)
	}
	if files[0] == "XZ"+ceremony.PublicExt {
		return "XY", nil
	}
	return "XZ", nil
}

// completeSetup continues the partner's ceremony each time the new party has done its next step,
// until the partner's folder is complete.
func (p *Partner) completeSetup(ctx context.Context, party setup.Ceremony) error {
	for told := false; ; told = true {
		// Each attempt starts from a fresh copy, because the ceremony keeps its state only in its
		// folder.
		c := party
		r, err := c.Run(ctx)
		if err != nil {
			return err
		}
		if r.Waits == "" {
			p.Tell("%s is ready, and starts its node.", r.Party)
			return nil
		}
		if !told {
			p.Tell("%s is your partner for practice. It reads out the hash of its draft:\n\n    %s\n\nGo on in your terminal with:\n\n    hotline setup %s --from %s\n", r.Party,
				hashOfDraft(party.Dir), strict.Shell(filepath.Dir(p.Public)),
				strict.Shell(filepath.Join(party.Dir, setup.PublicDir)))
		}
		if !timing.Sleep(ctx, partnerPause) {
			return nil
		}
	}
}

// hashOfDraft returns the hash of a party's draft, or why there is none.
func hashOfDraft(partyDir string) string {
	text, err := os.ReadFile(filepath.Join(partyDir, setup.PublicDir, setup.DraftFile))
	if err != nil {
		return err.Error()
	}
	d, err := ceremony.ParseConventionDraft(text)
	if err != nil {
		return err.Error()
	}
	hash, _ := d.Hash() // a valid draft has one
	return hash.String()
}

// runNode runs the node and the officer of the partner.
func (p *Partner) runNode(ctx context.Context, partyDir, partyCode string) (err error) {
	if ctx.Err() != nil {
		return nil
	}
	cfg, err := config.Load(filepath.Join(partyDir, partyCode+"-1", setup.ConfigFile))
	if err != nil {
		return err
	}
	pass, err := keys.Passphrase(cfg.Keys.Passphrase, nil)
	if err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(partyDir, "log.txt"))
	if err != nil {
		return err
	}
	defer log.Close()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	n, err := node.Open(cfg,
		node.Options{Passphrase: pass, Logger: slog.New(slog.NewTextHandler(log, nil)),
			Fatal: func(err error) { stop(err) }})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	s, err := officer.Open(ctx, officer.Options{Home: filepath.Join(partyDir, partyCode+"-O1"), Now: time.Now})
	if err != nil {
		return err
	}
	defer s.Close()
	tell := func(st *hotline.Statement) {
		p.Tell("%s has received %s %s (%s) and acknowledges it.", s.Party(), st.Header.Kind, st.ID.Short(),
			st.Header.Status)
	}
	for timing.Sleep(ctx, partnerPause) {
		if err := AcknowledgeAll(ctx, s, tell); err != nil && ctx.Err() == nil {
			// The error is only reported, because the next poll tries again.
			p.Tell("%s: %v", partyCode, err)
		}
	}
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cause
	}
	return nil
}

// AcknowledgeAll acknowledges every statement that awaits an acknowledgement, and tells of each.
func AcknowledgeAll(ctx context.Context, s *officer.Session, tell func(*hotline.Statement)) error {
	open, err := s.Reader().Waiting(ctx)
	if err != nil {
		return err
	}
	for i := range open {
		v, st, err := s.Connection().Find(ctx, open[i].Subject.String())
		if err != nil {
			return err
		}
		m, err := s.Composer().Acknowledge(v, st, &hotline.Note{Text: "We have it.", Language: "en"})
		if err != nil {
			return err
		}
		if _, err := s.Signer().Deliver(ctx, m); err != nil {
			return err
		}
		tell(st)
	}
	return nil
}

// autoPrompter accepts every default answer and agrees to everything. It is only for practice
// parties.
type autoPrompter struct{}

func (autoPrompter) Answer(q setup.Question) (string, error) { return q.Usual, nil }
func (autoPrompter) Agree(string) (bool, error)              { return true, nil }
func (autoPrompter) Secret(string, bool) ([]byte, error)     { return []byte(network.Passphrase), nil }
func (autoPrompter) AgreesToAll() bool                       { return true }
func (autoPrompter) Tell(string, ...any)                     {}
