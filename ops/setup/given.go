package setup

import (
	"bytes"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

// This file sees to it that no answer given in advance is dropped. An answer to a question that is
// already settled must agree with the folder, so that the same command can be repeated. An answer
// for a step that the run does not reach is saved, or becomes part of the next command.

// optionConflictError returns the error for an option that contradicts what is settled in a file.
func optionConflictError(option, file, hint string) error {
	return fault.Refuse(hotline.CodeDocument, "leave the option out; "+hint,
		"%s differs from %s, which setup does not overwrite", option, file)
}

// checkFlagsMatchParty refuses nodes, officers and an address for envelopes that party.toml lacks.
func (k *keyMaker) checkFlagsMatchParty() error {
	page, path := k.directoryFile, k.pathInFolder(PageFile)
	const edit = "to change the party, edit that file, raise its number if it is signed, and run setup again"
	if post := k.Given.Post; post != "" && !equalOrBothNone(post, page.Post) {
		return optionConflictError("--post "+post, path, edit)
	}
	if err := k.checkNodeFlags(); err != nil {
		return err
	}
	for _, text := range parseOfficerList(strings.Join(k.Given.Officers, " ")) {
		name, duties, _ := strings.Cut(text, "=")
		roles, seat, err := ceremony.ParseDuties(duties)
		if err != nil {
			return fmt.Errorf("--officer: %w", err)
		}
		slices.Sort(roles)
		if !slices.ContainsFunc(page.Officers, func(o ceremony.PageOfficer) bool {
			return roleNameFromPath(o.Key) == strict.Party(name) && o.Seat == seat &&
				slices.Equal(slices.Sorted(slices.Values(o.Roles)), roles)
		}) {
			return optionConflictError("--officer "+text, path, edit+", or use hotline officer add")
		}
	}
	if len(page.Nodes) == 0 && k.hasPagingFlags() {
		return fmt.Errorf("--wake: %s has no nodes, and only a node sends pages: leave it out", k.party)
	}
	if len(page.Nodes) > 0 && len(k.Given.SendTo) > 0 {
		return fmt.Errorf("--send-to: %s has nodes, which find every address in the directories: leave it out", k.party)
	}
	return nil
}

// checkNodeFlags refuses an address that no node has.
func (k *keyMaker) checkNodeFlags() error {
	var held []netip.AddrPort
	for _, file := range k.directoryFile.Nodes {
		node, err := ceremony.LoadPublicKey(file, keys.PurposeTLS)
		if err != nil {
			return err
		}
		if addr, err := netip.ParseAddrPort(node.Address); err == nil {
			held = append(held, addr)
		}
	}
	for _, text := range splitList(strings.Join(k.Given.Nodes, " ")) {
		if addr, err := netip.ParseAddrPort(withDefaultPort(text)); err != nil || !slices.Contains(held, addr) {
			return optionConflictError("--node "+text, k.pathInFolder(PageFile),
				"give the addresses of all nodes; once the party is set up, run hotline node replace --move NODE=ADDRESS")
		}
	}
	return nil
}

// equalOrBothNone reports whether an answer names a stored value; "none" names the empty one.
func equalOrBothNone(answer, stored string) bool {
	return answer == stored || stored == "" && strings.EqualFold(answer, none)
}

// checkNetworkFlags returns an error if --network names a network outside the party's saved list.
// Setup does not rewrite that list, so the flag would have no effect.
func (k *keyMaker) checkNetworkFlags() error {
	if len(k.Given.Networks) == 0 {
		return nil
	}
	list, err := sensor.ReadNetworksOf(k.pathInFolder(NetworksFile), k.party)
	if err != nil {
		return err
	}
	held := map[netip.Prefix]bool{}
	for _, p := range list {
		held[p.Masked()] = true
	}
	answer := strings.Join(k.Given.Networks, " ")
	refusal := optionConflictError("--network "+answer, k.pathInFolder(NetworksFile),
		"to change the networks, edit that file, and run setup again")
	given := parseNetworkList(answer)
	if len(given) == 0 && len(held) > 0 {
		return refusal
	}
	for _, text := range given {
		prefixes, err := strict.Networks(text)
		if err != nil {
			return fmt.Errorf("--network: %w", err)
		}
		for _, p := range prefixes {
			if !isInsideAny(p, held) {
				return refusal
			}
		}
	}
	return nil
}

// isInsideAny reports whether p is one of the masked networks, or lies in one. A state may have
// many thousands, so it looks up what could contain p.
func isInsideAny(p netip.Prefix, networks map[netip.Prefix]bool) bool {
	for bits := range p.Bits() + 1 {
		if networks[netip.PrefixFrom(p.Addr(), bits).Masked()] {
			return true
		}
	}
	return false
}

// checkConventionFlags returns an error if a flag for a new convention, such as --name, contradicts
// v, which is already drafted or signed.
func (x *exchange) checkConventionFlags(v *hotline.Convention) error {
	refuse := func(option, has string) error {
		return fault.Refuse(hotline.CodeDocument,
			"leave the option out, or agree on another draft or an amendment (CONVENTION.md)",
			"%s is for a new convention, but version %d is drafted or signed already, with %s", option, v.Version, has)
	}
	given := x.Given
	raised := given.Suite == hotline.Suite1 && x.directoryFile.Post != "" // see chooseProtocolSuite
	switch {
	case given.Name != "" && strings.TrimSpace(given.Name) != strings.TrimSpace(v.Name):
		return refuse("--name", fmt.Sprintf("the name %q", v.Name))
	case given.Profile != "" && given.Profile != v.Terms.Profile:
		return refuse("--profile", fmt.Sprintf("the profile %q", v.Terms.Profile))
	case given.Suite != 0 && given.Suite != v.Suite && !raised:
		return refuse("--suite", fmt.Sprintf("suite %d", v.Suite))
	}
	for _, code := range given.Advisers {
		if m := v.Member(hotline.Party(strict.Party(code))); m == nil || !m.Adviser {
			return refuse("--adviser", "no adviser "+code)
		}
	}
	return nil
}

// checkEnvelopeAddressFlags returns an error if a --send-to address differs from the officers'
// existing settings. Setup does not rewrite those, so the flag would have no effect.
func (h *handout) checkEnvelopeAddressFlags(addressByParty map[string]string) error {
	for party, address := range addressByParty {
		for _, o := range h.directoryFile.Officers {
			homeDir := h.pathInFolder(roleNameFromPath(o.Key))
			if settings, _, err := officer.Load(homeDir); err != nil || !equalOrBothNone(address, settings.SendTo[party]) {
				return optionConflictError("--send-to "+party, filepath.Join(homeDir, home.SettingsFile),
					"write the address under [send_to] in that file of each officer")
			}
		}
	}
	return nil
}

func (d *dialogue) hasPagingFlags() bool { return len(d.Given.Wake)+len(d.Given.WakeSet) > 0 }

// checkPagingFlags refuses answers on waking people that would not reach the nodes, because
// pagingFile, with the given tables, or a node's configuration already has other channels.
func (p *paging) checkPagingFlags(pagingTOML table) error {
	const edit = "change an officer with hotlined address, or [[page]] or [heartbeat] in " + ConfigFile +
		" of each node, and restart the nodes (PAGING.md, Wake people)"
	var away []string
	for _, file := range p.directoryFile.Nodes {
		node := roleNameFromPath(file)
		path := p.pathInFolder(node, ConfigFile)
		if p.away[node] {
			away = append(away, node)
		}
		if there, _ := exists(path); !there {
			continue
		}
		cfg, _, err := readNodeConfig(path)
		if err != nil {
			return err
		}
		if node != roleNameFromPath(p.directoryFile.Nodes[0]) {
			// Only the first node has a maildir for envelopes, so skip that comparison on the
			// others.
			cfg.Envelopes.Maildir = p.pagingFlagValue("mail.maildir")
		}
		if option := p.conflictingPagingFlag(cfg, filepath.Dir(path)); len(cfg.Pages) > 0 && option != "" {
			return optionConflictError(option, path, edit)
		}
	}
	if len(away) == len(p.directoryFile.Nodes) {
		return fault.Refuse(hotline.CodeDocument, "leave the option out; "+edit,
			"--wake cannot reach %s: no node's folder is on this machine", strings.Join(away, ", "))
	}
	if len(away) > 0 {
		p.People.Tell("    WARNING: --wake does not reach %s, on other machines: %s", strings.Join(away, ", "), edit)
	}
	if pagingTOML["page"] == nil {
		return nil
	}
	cfg, err := p.parsePagingTables(pagingTOML)
	if err != nil {
		return fmt.Errorf("%s: %w", p.pathInFolder(pagingFile), err)
	}
	if option := p.conflictingPagingFlag(cfg, p.Dir); option != "" {
		return optionConflictError(option, p.pathInFolder(pagingFile), "edit that file, or remove it and give all answers again")
	}
	return nil
}

// splitPagingSetting returns the key, in lower case, and the value of an entry of Answers.WakeSet.
func splitPagingSetting(keyEqualsValue string) (key, value string, ok bool) {
	key, value, ok = strings.Cut(keyEqualsValue, "=")
	return strings.ToLower(strings.TrimSpace(key)), strings.TrimSpace(value), ok
}

// pagingFlagValue returns the value of the last flag --wake-set KEY=VALUE with this key, or "".
func (p *paging) pagingFlagValue(key string) (value string) {
	for _, pair := range p.Given.WakeSet {
		if k, v, _ := splitPagingSetting(pair); k == key {
			value = v
		}
	}
	return value
}

// conflictingPagingFlag returns the first option on waking people that cfg, a configuration in
// configDir, contradicts, or "". It leaves out the value, which may be a secret.
func (p *paging) conflictingPagingFlag(cfg *config.Config, configDir string) (flagName string) {
	names, withHeartbeat, err := parsePagingServiceNames(strings.Join(p.Given.Wake, " "))
	if len(p.Given.Wake) > 0 && (err != nil || withHeartbeat && cfg.Heartbeat.URL == "" ||
		!slices.EqualFunc(names, cfg.Pages, func(name string, c config.Page) bool { return name == c.Name })) {
		return "--wake"
	}
	for _, pair := range p.Given.WakeSet {
		key, value, ok := splitPagingSetting(pair)
		if !ok {
			return "--wake-set without KEY=VALUE"
		}
		if !hasPagingSetting(cfg, configDir, key, value) {
			return "--wake-set " + strings.TrimSpace(pair[:strings.Index(pair, "=")])
		}
	}
	return ""
}

// hasPagingSetting reports whether cfg, a node's configuration in configDir, already has the paging
// setting that --wake-set key=value asks for.
func hasPagingSetting(cfg *config.Config, configDir, key, value string) bool {
	owner, field, _ := strings.Cut(key, ".")
	i := slices.IndexFunc(cfg.Officers, func(o config.Officer) bool { return strings.EqualFold(o.Name, owner) })
	if i >= 0 && field == "language" {
		language := cfg.Officers[i].Language // without the region of a tag such as fr-CH
		return language != "" && strings.HasPrefix(strings.ToLower(value), language)
	}
	sameFile := func(stored string) bool {
		given, errGiven := chain.ReadFile(strings.TrimPrefix(value, "file:"), maxCopied)
		held, err := chain.ReadFile(strict.Path(configDir, strings.TrimPrefix(stored, "file:")), maxCopied)
		return equalOrBothNone(value, stored) || errGiven == nil && err == nil && bytes.Equal(given, held)
	}
	if stored, ok := map[string]string{"heartbeat.url": cfg.Heartbeat.URL, "heartbeat.ca": cfg.Heartbeat.CA}[key]; ok {
		return sameFile(stored)
	}
	for _, p := range cfg.Pages {
		sameAddress := func(stored string) bool {
			address, err := p.NormalizeAddress(value)
			return equalOrBothNone(value, stored) || err == nil && address == stored
		}
		if i >= 0 && p.Name == field {
			return sameAddress(cfg.Officers[i].Addresses[field])
		}
		if p.Name != owner {
			continue
		}
		if stored, ok := map[string]string{"password": p.Password, "secret": p.Secret, "ca": p.CA}[field]; ok {
			return sameFile(stored)
		}
		stored, ok := map[string]string{"url": p.URL, "server": p.Server, "user": p.User, "from": p.From,
			"transport": p.Transport, "to": strings.Join(p.To, ","), "maildir": cfg.Envelopes.Maildir}[field]
		return ok && sameAddress(stored)
	}
	return false
}

// flagsToRepeat returns the options of this run that the next one must repeat, quoted for a
// shell, each after a blank.
func (f *folder) flagsToRepeat() (shellArgs string) {
	var b strings.Builder
	add := func(flag string, values ...string) {
		for _, v := range values {
			if v != "" {
				fmt.Fprintf(&b, " --%s %s", flag, strict.Shell(v))
			}
		}
	}
	add("root-key", f.Given.RootKey)
	if drafted, _ := exists(f.pathInFolder(PublicDir, DraftFile)); !drafted && f.docs.Convention() == nil {
		add("name", f.Given.Name)
		add("profile", f.Given.Profile)
		add("adviser", f.Given.Advisers...)
		if f.Given.Suite != 0 {
			add("suite", strconv.FormatUint(f.Given.Suite, 10))
		}
	}
	if f.ourDirectory() == nil {
		add("send-to", f.Given.SendTo...)
	}
	if f.Given.NoStart {
		b.WriteString(" --no-start")
	}
	return b.String()
}
