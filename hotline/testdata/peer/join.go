package main

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/pelletier/go-toml/v2"
)

// makeParty makes all keys, and writes the public file of the root key (CORE §5.6).
func makeParty(file string) error {
	me := newIdentity(cmp.Or(os.Getenv("PEER_PARTY"), "XB"))
	if !aParty(me.Party) {
		return fmt.Errorf("%q is not the code of a party", me.Party)
	}
	if err := os.Mkdir(stateFolder, 0o700); err != nil {
		return fmt.Errorf("each party needs a working directory of its own: %w", err)
	}
	if err := save(keysFile, me); err != nil {
		return err
	}
	root := me.Root.public()
	return os.WriteFile(file, must(toml.Marshal(map[string]string{
		"purpose": "root", "name": me.Party, "algorithm": "Ed25519",
		"fingerprint": root.fingerprint(), "key": hex.EncodeToString(encode(root)),
	})), 0o644)
}

// A draft is what the TOML file of CORE §5.7 holds beside the convention.
type draft struct {
	Convention hexHash
	Issued     time.Time
	ValidFrom  time.Time `toml:"valid_from"`
	Signatures []struct {
		Party string
		Key   publicKey
	}
}

type hexHash hash

func (h *hexHash) UnmarshalText(s []byte) error {
	if len(s) != 0 && len(s) != 64 {
		return errors.New("a hash has 64 hexadecimal digits")
	}
	_, err := hex.Decode(h[:], s)
	return err
}

func (d *duration) UnmarshalText(s []byte) error {
	parsed, err := time.ParseDuration(string(s))
	*d = duration(parsed.Milliseconds())
	return err
}

func (sh *share) UnmarshalText(s []byte) error {
	_, err := fmt.Sscanf(string(s), "%d/%d", &sh.Num, &sh.Den)
	return err
}

// signDraft returns the draft with our signature, and without its comments.
func (me *identity) signDraft(file []byte) ([]byte, error) {
	var (
		d     draft
		c     convention
		whole map[string]any
	)
	for _, view := range []any{&d, &c, &whole} {
		if err := toml.Unmarshal(file, view); err != nil {
			return nil, err
		}
	}
	c.ValidFrom = d.ValidFrom.UnixMilli()
	h := header{
		Kind: kindConvention, Status: statusActual, Precedence: routine, TLP: tlpClear,
		Convention: d.Convention, Version: c.Version, Issued: d.Issued.UnixMilli(),
	}
	for _, s := range d.Signatures {
		h.From = cmp.Or(h.From, s.Party)
		h.Authors = append(h.Authors, s.Key.id())
	}
	tables, _ := whole["signatures"].([]any)
	i := slices.Index(h.Authors, me.Root.public().id())
	if i < 0 || i >= len(tables) || c.Suite != 3 {
		return nil, errors.New("the draft must be of suite 3, and ask for our signature")
	}
	sig := me.Root.sign(unsigned(h, encode(c)).toSign(algEd25519))
	tables[i].(map[string]any)["signature"] = hex.EncodeToString(sig)
	return toml.Marshal(whole)
}

// signDirectory lists one node, and three officers for a year (CORE §5.3, §5.7).
func (me *identity) signDirectory(signedConvention []byte, address string) ([]byte, error) {
	const day = 24 * 60 * 60 * 1000
	c, err := parseStatement(signedConvention)
	if err != nil || c.Kind != kindConvention {
		return nil, errors.New("not a signed convention")
	}
	if _, err := netip.ParseAddrPort(address); err != nil {
		return nil, err
	}
	t := now()
	appoint := func(name, role string, key edSeed) officer {
		return officer{
			Name: me.Party + name, Key: key.public(), Roles: []string{role},
			From: t - day, Until: t + 365*day,
		}
	}
	d := directory{
		Party: me.Party, Number: 1, Issued: t, Generation: ourGeneration,
		Nodes: []listedNode{{me.nodeName(), address, me.Node.public()}},
		Log:   me.Log.public(), Service: me.Service.public(), Sealing: me.Sealing.public(),
		Witness: me.Witness.public(), WitnessPQ: me.WitnessPQ.public(),
		Officers: []officer{
			appoint("-L1", "liaison", me.Liaison),
			appoint("-O1", "operator", me.Operator),
			appoint("-R1", "releaser", me.Releaser),
		},
	}
	for _, key := range []signer{
		me.Log, me.Service, me.Witness, me.WitnessPQ, me.Node, me.Liaison, me.Operator, me.Releaser,
	} {
		d.Possession = append(d.Possession, key.sign(possessionMessage(me.Party, key.public())))
	}
	return signStatement(header{
		Kind: kindDirectory, Status: statusActual, Precedence: routine, TLP: tlpGreen,
		From: me.Party, Version: c.Version, Directory: d.Number, Issued: t,
		Convention: cmp.Or(c.Convention, digest(c.Payload)), // CORE §5.1 rule 1
	}, encode(d), me.Root).raw, nil
}
