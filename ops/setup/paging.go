package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// pagingFile holds the answers on how people are woken, as the tables of a node's configuration.
const pagingFile = "pages.toml"

const pagingHead = `# How people are woken. Setup copies these tables to the settings of each node that has no [[page]] yet.
# At a terminal it offers to copy later edits. Once a node runs, change channels in its own hotlined.toml, and officers with hotlined address.

`

// folderEnvelopes is the gateway's directory in a node's folder.
const folderEnvelopes = folderData + "/envelopes"

// paging settles how officers are woken.
type paging struct{ *folder }

// planPaging asks which channels page the officers, unless that is already configured. The party's
// first run asks; later runs ask only if Answers.Wake is set.
func (p *paging) planPaging() error {
	if len(p.directoryFile.Nodes) == 0 {
		p.People.Tell("    %s has no nodes, so no page wakes its officers: have the mailbox watched day and night",
			p.party)
		return nil
	}
	tree, err := p.readPagingFile()
	if err == nil && p.hasPagingFlags() {
		err = p.checkPagingFlags(tree)
	}
	if err != nil {
		return err
	}
	if tree["page"] != nil {
		p.People.Tell("    as in %s", p.pathInFolder(pagingFile))
		return nil
	}
	settled := tree != nil || slices.ContainsFunc(p.directoryFile.Nodes, func(file string) bool {
		there, _ := exists(p.pathInFolder(roleNameFromPath(file), ConfigFile))
		return there || p.away[roleNameFromPath(file)]
	})
	if settled && !p.hasPagingFlags() {
		p.People.Tell("    as in the settings of the nodes; if they have no channel, --wake adds one")
		return nil
	}
	plan := pagingPlan{paging: p, given: map[string]string{}, proposed: map[string]string{}, tree: table{},
		secrets: map[string][]byte{}}
	if err := plan.askAllQuestions(); err != nil {
		return err
	}
	return plan.save()
}

// savePagingFlags saves the answers on waking people of a run that ends before their step.
func (p *paging) savePagingFlags() error {
	if !p.hasPagingFlags() {
		return nil
	}
	if err := p.planPaging(); err != nil {
		return err
	}
	p.People.Tell("    How people are woken is saved in %s, for the next run.", p.pathInFolder(pagingFile))
	return nil
}

// readPagingFile returns the tables of pagingFile, or nil if there is no such file.
func (p *paging) readPagingFile() (table, error) {
	text, err := chain.ReadFile(p.pathInFolder(pagingFile), maxCopied)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	tree := table{}
	if err == nil {
		_, err = strict.Read(text, maxCopied, &tree)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.pathInFolder(pagingFile), err)
	}
	return tree, nil
}

// addPagingToNodeConfig appends the tables of pagingFile to a node's configuration, unless that has
// a channel. Only the first node mails envelopes, or each party would get them several times.
func (p *paging) addPagingToNodeConfig(node string) error {
	tree, err := p.readPagingFile()
	if err != nil || tree["page"] == nil {
		return err
	}
	path := p.pathInFolder(node, ConfigFile)
	cfg, text, err := readNodeConfig(path)
	if err != nil || len(cfg.Pages) > 0 {
		return err
	}
	if node != roleNameFromPath(p.directoryFile.Nodes[0]) {
		delete(tree, "envelopes")
	}
	if err := (&nodeTemplate{file: p.pathInFolder(pagingFile), cfg: cfg, tree: tree}).copyFiles(p.pathInFolder(node),
		node); err != nil {
		return err
	}
	tables, err := toml.Marshal(tree)
	if err != nil {
		return err
	}
	text = slices.Concat(text, []byte("\n"), tables)
	if _, err := config.Parse(text); err != nil {
		return fmt.Errorf("%s does not fit into %s: %w", p.pathInFolder(pagingFile), path, err)
	}
	p.People.Tell("    %s has the page channels; a node that runs already needs hotlined reload. "+
		"On its machine, this sends a test:\n"+
		"        hotlined test-page --config %s", node, strict.Shell(path))
	return replacePrivate(path, text)
}

// pagingPlan collects the answers on how people are woken.
type pagingPlan struct {
	*paging
	given    map[string]string // the settings of Answers.WakeSet that no question has used yet
	proposed map[string]string // settings that need no question of their own, unless they are wrong
	tree     table
	secrets  map[string][]byte // contents of the files that tree names
}

// setting is one question about a channel.
type setting struct {
	key, text string
	optional  bool
}

var (
	serverURL      = setting{"url", "Address of the server, like https://HOST", false}
	integrationKey = setting{"secret", "File that holds the key of the integration", false}
	hookURL        = setting{"secret", "File that holds the URL of the incoming webhook", false}
)

// services holds the questions about each way of waking people. All but phone and mail are
// presets.
var services = map[string][]setting{
	"phone": {{"server", "SIP exchange, like pbx.example.org:5061", false},
		{"transport", "Its transport: tls, tcp or udp", false},
		{"user", "User name at the exchange", true}, {"password", "File that holds its password", false},
		{"from", "Number that the officers see, unless it is the user name", true}},
	ntfy: {serverURL, {"secret", "File that holds an access token", true}},
	"kannel": {serverURL, {"user", "Name of the sendsms-user", false},
		{"password", "File that holds its password", false},
		{"from", "Sender's number, unless Kannel has one", true}},
	"pushover": {{"url", "Address of the service, like https://api.pushover.net", false},
		{"secret", "File that holds the application's token", false}},
	"opsgenie": {{"url", "Address of the service, like https://api.atlassian.com/jsm/ops/integration " +
		"(Opsgenie itself ends in April 2027)", false}, integrationKey},
	"pagerduty":  {{"url", "Address of the service, like https://events.pagerduty.com", false}, integrationKey},
	"mattermost": {serverURL, hookURL},
	"slack":      {serverURL, hookURL},
	"matrix":     {serverURL, {"secret", "File that holds the access token of the sending account", false}},
	"mail": {{"server", "Mail server, like mail.example.org:587", false}, {"from", "Sender's mail address", false},
		{"user", "User name at the mail server", true}, {"password", "File that holds its password", false},
		{"to", "Shared mailbox, for tests and for officers without an address", true}},
}

const (
	ntfy             = "ntfy"
	languageQuestion = "Language of the pages: ar, zh, en, fr, ru or es"
)

// heartbeat is named among the services. A question of its own would take the wrong line of a
// script that pipes its answers.
const heartbeat = "heartbeat"

func parsePagingServiceNames(answer string) (channels []string, withHeartbeat bool, err error) {
	for _, name := range splitList(strings.ToLower(answer)) {
		switch {
		case name == heartbeat:
			withHeartbeat = true
		case name == none || slices.Contains(channels, name):
		case services[name] == nil:
			return nil, false, fmt.Errorf("%q is not known: write %s, %s or %s", name,
				strings.Join(slices.Sorted(maps.Keys(services)), ", "), heartbeat, none)
		default:
			channels = append(channels, name)
		}
	}
	if withHeartbeat && !slices.ContainsFunc(channels, func(name string) bool { return !config.IsChatPreset(name) }) {
		return nil, false, errors.New("a heartbeat is sent only while people can be woken: name a service that is no chat too")
	}
	return channels, withHeartbeat, nil
}

func (p *pagingPlan) askAllQuestions() error {
	for _, pair := range p.Given.WakeSet {
		key, value, ok := splitPagingSetting(pair)
		if !ok {
			return errors.New("--wake-set: write KEY=VALUE, like ntfy.url=https://ntfy.example.org")
		}
		p.given[key] = value
	}
	answer, err := p.givenAnswerOrAsk(strings.Join(p.Given.Wake, " "),
		Question{Flag: "wake", Usual: none, Optional: true,
			Check: func(answer string) error { _, _, err := parsePagingServiceNames(answer); return err },
			Text: "How are officers woken? Name, in the order to try: phone (a call through your SIP exchange), " +
				"ntfy or pushover (apps), kannel (SMS), opsgenie, pagerduty, mattermost, slack, matrix, mail. " +
				"Include mail if another party has no nodes: its envelopes then leave by mail. " +
				"Add heartbeat, and an outside service raises the alarm when all nodes are down"})
	if err != nil {
		return err
	}
	names, withHeartbeat, _ := parsePagingServiceNames(answer)
	var channels []config.Page
	for _, name := range names {
		channel, err := p.askChannel(name)
		if err != nil {
			return err
		}
		channels = append(channels, channel)
	}
	if withHeartbeat {
		if err := p.askHeartbeat(); err != nil {
			return err
		}
	}
	if len(names) == 0 {
		p.People.Tell("    WARNING: only an open console wakes people. To add a channel, run setup again with --wake")
	} else if err := p.promptOfficerPagingSettings(channels); err != nil {
		return err
	}
	if len(p.given) > 0 {
		return fmt.Errorf("--wake-set: %s belongs to no officer, and to no channel of --wake: correct or remove it",
			strings.Join(slices.Sorted(maps.Keys(p.given)), ", "))
	}
	return nil
}

// askSetting returns the paging setting with this key, from Answers.WakeSet, a proposal or a
// prompt. An optional setting that is left out is "".
func (p *pagingPlan) askSetting(key, prompt, defaultAnswer string, check func(string) error) (string, error) {
	given := p.given[strings.ToLower(key)]
	delete(p.given, strings.ToLower(key))
	skipped := func(answer string) bool { return defaultAnswer == none && strings.EqualFold(answer, none) }
	if given == "" {
		given = p.proposed[strings.ToLower(key)]
		if given != "" && !skipped(given) {
			if err := check(given); err != nil {
				p.People.Tell("    %s: %v", key, err)
				given = ""
			}
		}
	}
	answer, err := p.givenAnswerOrAsk(given, Question{Flag: "wake-set " + key, Text: prompt, Usual: defaultAnswer,
		Check: func(answer string) error {
			if skipped(answer) {
				return nil
			}
			return check(answer)
		}})
	if err != nil || skipped(answer) {
		return "", err
	}
	// Call check again: it also stores the answer, and People may not have called it.
	return answer, check(answer)
}

// askChannel asks for the settings of one page channel and adds them to the plan. It returns the
// part that is needed to validate officers' addresses.
func (p *pagingPlan) askChannel(name string) (channel config.Page, err error) {
	t := table{"name": name, "kind": "http", "preset": name}
	channel = config.Page{Name: name, Kind: "http", Preset: name}
	if kind := map[string]string{"mail": "smtp", "phone": "sip"}[name]; kind != "" {
		t, channel = table{"name": name, "kind": kind}, config.Page{Name: name, Kind: kind}
	}
	if name == ntfy && p.asksBriefly() {
		if err := p.askNtfyServer(func(url string) error { return p.applyChannelSetting(t, &channel, "url", url) }); err != nil {
			return channel, err
		}
	}
	list := services[name]
	// Few parties need their own CA or a client certificate, so these are never prompted for.
	if p.given[name+".ca"] != "" {
		list = append(slices.Clone(list), setting{key: "ca"})
	}
	if channel.Kind == "sip" && p.given[name+".secret"] != "" {
		list = append(slices.Clone(list), setting{key: "secret"})
	}
	for _, s := range list {
		if s.key == "password" && t["user"] == nil {
			continue
		}
		usual := ""
		if s.optional {
			usual = none
		}
		if _, err := p.askSetting(name+"."+s.key, name+": "+s.text, usual,
			func(answer string) error { return p.applyChannelSetting(t, &channel, s.key, answer) }); err != nil {
			return channel, err
		}
	}
	pages, _ := p.tree["page"].([]table)
	p.tree["page"] = append(pages, t)
	if name == "mail" {
		err = p.askMaildir()
	}
	return channel, err
}

// applyChannelSetting checks one answer about a channel, and puts it into the channel's table.
func (p *pagingPlan) applyChannelSetting(t table, channel *config.Page, key, answer string) (err error) {
	var value any = answer
	switch {
	case key == "url":
		if _, err = config.NewPageRequest(channel.Preset, config.PageRequest{URL: answer}); err == nil {
			// Validate the URL as that of an alertmanager channel: all kinds have the same URL
			// rules, and that kind needs no other setting.
			err = p.validate(table{"page": []table{{"name": channel.Name, "kind": "alertmanager", "url": answer}}})
		}
	case channel.Kind == "sip" && (key == "server" || key == "transport"):
		trial := table{"name": channel.Name, "kind": "sip", "server": t["server"], "transport": "tls"}
		trial[key] = answer
		err = p.validate(table{"page": []table{trial},
			"officer": []config.Officer{{Name: string(p.party) + "-O1", Addresses: map[string]string{channel.Name: "1"}}}})
	case key == "server":
		host, port, bad := net.SplitHostPort(answer)
		if bad != nil {
			return fmt.Errorf("%q is not a host with a port: write it like mail.example.org:587", answer)
		}
		t["tls"] = chooseMailTLS(host, port)
	case key == "to":
		answer, err = channel.NormalizeAddress(answer)
		value = []string{answer}
	case key == "from" && channel.Kind != "http":
		value, err = channel.NormalizeAddress(answer)
	case key == "password" || key == "secret" || key == "ca":
		file := "page-" + channel.Name + "." + key
		err = p.copySecret(answer, file)
		if value = "file:" + file; key == "ca" {
			value = file
		}
	}
	if err == nil {
		t[key] = value
	}
	return err
}

// copySecret plans to save the file that answer names in the party's folder, under this name.
func (p *pagingPlan) copySecret(answer, name string) (err error) {
	p.secrets[name], err = chain.ReadFile(strings.TrimPrefix(answer, "file:"), maxCopied)
	if err != nil || len(bytes.TrimSpace(p.secrets[name])) == 0 {
		// The answer may be the secret itself, so the error does not quote it.
		return errors.New("no such file can be read, or it is empty: save the value in a file, and name that")
	}
	return nil
}

// askHeartbeat adds the table of the heartbeat.
func (p *pagingPlan) askHeartbeat() error {
	const urlFile, caFile = "heartbeat.url", "heartbeat.ca"
	t := table{"url": "file:" + urlFile}
	p.tree[heartbeat] = t
	_, err := p.askSetting(urlFile, "heartbeat: File that holds the address which the outside service wants called", "",
		func(answer string) error {
			if err := p.copySecret(answer, urlFile); err != nil {
				return err
			}
			text, err := strict.Text(p.secrets[urlFile])
			if err != nil {
				return err
			}
			return p.validate(table{heartbeat: table{"url": strings.TrimSpace(string(text))}})
		})
	if err == nil && p.given[caFile] != "" {
		t["ca"] = caFile
		_, err = p.askSetting(caFile, "", "", func(answer string) error { return p.copySecret(answer, caFile) })
	}
	return err
}

func chooseMailTLS(host, port string) string {
	switch ip, _ := netip.ParseAddr(host); {
	case port == "465":
		return "tls"
	case ip.IsLoopback():
		return "none"
	}
	return "starttls"
}

// askMaildir adds the table with which envelopes for parties without nodes leave by mail.
func (p *pagingPlan) askMaildir() error {
	t := table{"dir": folderEnvelopes, "mail": "mail", "only_mail": true}
	p.tree["envelopes"] = t
	_, err := p.askSetting("mail.maildir",
		"mail: Maildir on the first node that receives the answers of parties without nodes",
		none, func(answer string) error {
			if !strings.HasPrefix(answer, "/") {
				return errors.New("write the whole path, beginning with /")
			}
			t["maildir"] = answer
			return nil
		})
	return err
}

func (p *pagingPlan) promptOfficerPagingSettings(channels []config.Page) (err error) {
	// An on-call service takes no address: it knows whom to wake.
	personal := slices.DeleteFunc(slices.Clone(channels), func(c config.Page) bool { return addressFormatHint(c.Name) == "" })
	paged := slices.DeleteFunc(slices.Clone(p.directoryFile.Officers), func(o ceremony.PageOfficer) bool {
		return slices.Equal(o.Roles, []string{string(hotline.Reporter)})
	})
	if p.asksBriefly() {
		var names []string
		for _, x := range paged {
			names = append(names, roleNameFromPath(x.Key))
		}
		withNtfy := slices.ContainsFunc(channels, func(c config.Page) bool { return c.Name == ntfy })
		if err := p.proposeOfficerSettings(names, withNtfy); err != nil {
			return err
		}
	}
	var officers []config.Officer
	for _, x := range paged {
		o := config.Officer{Name: roleNameFromPath(x.Key), Addresses: map[string]string{}}
		if o.Language, err = p.askSetting(o.Name+".language", o.Name+": "+languageQuestion, "en",
			func(answer string) error { return p.checkLanguage(o.Name, answer) }); err != nil {
			return err
		}
		for _, channel := range personal {
			if _, err := p.askSetting(o.Name+"."+channel.Name,
				o.Name+": Address on "+channel.Name+", "+addressFormatHint(channel.Name),
				none, func(answer string) error {
					address, err := channel.NormalizeAddress(answer)
					if err == nil {
						o.Addresses[channel.Name] = address
					}
					return err
				}); err != nil {
				return err
			}
		}
		if len(o.Addresses) == 0 && len(personal) == len(channels) {
			p.People.Tell("    WARNING: %s has no address", o.Name)
		}
		if slices.Contains(x.Roles, string(hotline.Technician)) {
			officers = slices.Insert(officers, 0, o) // the first officer gets the daily tests
		} else {
			officers = append(officers, o)
		}
	}
	p.tree["officer"], p.tree["hits"] = officers, table{"page_every": "15m"}
	return nil
}

func (p *pagingPlan) checkLanguage(officerName, language string) error {
	return p.validate(table{"officer": []config.Officer{{Name: officerName, Language: language}}})
}

func addressFormatHint(service string) string {
	if service == "phone" {
		return "a number as the exchange dials it, like 4711"
	}
	if t, err := config.NewPageRequest(service, config.PageRequest{}); err == nil {
		return t.Address.Like
	}
	return "like duty@example.org"
}

// validate returns the faults that a node would find in these tables.
func (p *pagingPlan) validate(tree table) error {
	_, err := p.parsePagingTables(tree)
	return err
}

// parsePagingTables validates TOML tables such as [[page]] and [[officer]] by parsing them inside a
// minimal node configuration, which it returns.
func (p *paging) parsePagingTables(tree table) (*config.Config, error) {
	whole := table{"party": p.party, "node": p.party + "-1", "documents": documentsDir, "keys": table{"dir": keysDir}}
	maps.Copy(whole, tree)
	text, err := toml.Marshal(whole)
	if err != nil {
		return nil, err
	}
	return config.Parse(text)
}

// save writes pagingFile last, so that an interrupted run asks again.
func (p *pagingPlan) save() error {
	if err := p.validate(p.tree); err != nil {
		return err
	}
	for name, content := range p.secrets {
		if err := replacePrivate(p.pathInFolder(name), content); err != nil {
			return err
		}
	}
	return writeTOML(p.pathInFolder(pagingFile), pagingHead, p.tree, replacePrivate)
}

// replacePrivate writes a file for its owner alone.
func replacePrivate(path string, data []byte) error { return keys.Replace(path, data, 0o600) }
