package setup

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
)

var changeStart = lazy.Regexp(`(^|\s)[\w.-]+=`)

// splitChanges separates an answer from the changes to proposals that follow it, each as KEY=VALUE.
// A value may hold blanks, as a file's name does.
func splitChanges(line string) (answer string, changes []string) {
	for _, at := range slices.Backward(changeStart().FindAllStringIndex(line, -1)) {
		changes, line = slices.Insert(changes, 0, strings.TrimSpace(line[at[0]:])), line[:at[0]]
	}
	return strings.TrimSpace(line), changes
}

// askNodesOrPost asks for the addresses of the first nodes. If the party will have no nodes, it
// asks instead for the address at which the party receives envelopes. It fills Given with the
// answers.
func (k *keyMaker) askNodesOrPost() error {
	g := &k.Given
	if len(g.Nodes) > 0 || g.Post != "" {
		return nil
	}
	nodes, err := k.People.Answer(Question{Flag: "node", Usual: localNodeAddress(),
		Text: nodesQuestion + ". A party without nodes writes " + none,
		Check: func(answer string) error {
			if strings.EqualFold(answer, none) {
				return nil
			}
			return checkNodeAddressList(answer)
		}})
	if err != nil {
		return err
	}
	if !strings.EqualFold(nodes, none) {
		g.Nodes = splitList(nodes)
		return nil
	}
	g.Post, err = k.People.Answer(Question{Flag: "post",
		Text: "Address for envelopes, at which other parties reach your officers, like desk@example.org",
		Check: func(answer string) error {
			if strings.EqualFold(answer, none) || rejectNodeAddress(answer) != nil {
				return errors.New("a party without nodes needs an address for envelopes: " +
					"if yours has nodes, leave with Ctrl-C, and run the same command again")
			}
			return nil
		}})
	return err
}

// proposePassphrases makes up a passphrase for each new officer, given as NAME=ROLES. It protects
// the key on its way to the officer, who then chooses another. It is stored nowhere.
func (k *keyMaker) proposePassphrases(officers []string) error {
	proposed := map[string]string{}
	var lines []string
	for _, text := range officers {
		name, _, _ := strings.Cut(text, "=")
		name = strict.Party(name)
		if made, _ := exists(k.pathInFolder(officerPublicKeyPath(name))); !made {
			r := strings.ToLower(rand.Text()) // five bits a character, and neither 0 nor 1
			proposed[name] = r[:4] + "-" + r[4:8] + "-" + r[8:12] + "-" + r[12:16]
			lines = append(lines, name+"  "+proposed[name])
		}
	}
	if len(lines) == 0 {
		return nil
	}
	k.People.Tell("    Each officer needs a first passphrase, and changes it on the first day. Write each on its own sheet of "+
		"paper, with the hyphens. They are shown only now.\n\n        %s\n", strings.Join(lines, "\n        "))
	written, err := k.People.Agree("Have you written them down? With no, you type passphrases of your own")
	if written {
		k.firstPassphrases = proposed
	}
	return err
}

func (k *keyMaker) newOfficerPassphrase(name string) ([]byte, error) {
	if proposed := k.firstPassphrases[name]; proposed != "" {
		return []byte(proposed), nil
	}
	return k.askSecret("passphrase of officer "+name, true)
}

// askWithChanges asks a question whose answer may be followed by the settings with these keys. It
// keeps those for askSetting, and returns the answer alone.
func (p *pagingPlan) askWithChanges(q Question, keys []string) (string, error) {
	check := q.Check
	q.Check = func(line string) error {
		answer, changes := splitChanges(line)
		for _, change := range changes {
			key, value, _ := splitPagingSetting(change)
			if value == "" || !slices.ContainsFunc(keys, func(k string) bool { return strings.EqualFold(k, key) }) {
				return fmt.Errorf("after the answer write KEY=VALUE, with one of the keys %s", strings.Join(keys, ", "))
			}
		}
		return check(cmp.Or(answer, q.Usual))
	}
	line, err := p.People.Answer(q)
	answer, changes := splitChanges(line)
	for _, change := range changes {
		key, value, _ := splitPagingSetting(change)
		p.proposed[key] = value
	}
	return cmp.Or(answer, q.Usual), err
}

// askNtfyServer asks for ntfy's server and its access token in one question.
func (p *pagingPlan) askNtfyServer(check func(string) error) (err error) {
	const urlKey, tokenKey = ntfy + ".url", ntfy + ".secret"
	if p.given[urlKey] != "" || p.given[tokenKey] != "" {
		return nil
	}
	p.proposed[tokenKey] = none
	p.proposed[urlKey], err = p.askWithChanges(Question{Flag: "wake-set " + urlKey, Check: check,
		Text: ntfy + ": " + serverURL.text + ". If it wants an access token, add " + tokenKey + "=FILE"}, []string{tokenKey})
	return err
}

// proposeOfficerSettings proposes a topic for each officer if ntfy wakes them, and asks for one
// language for all.
func (p *pagingPlan) proposeOfficerSettings(officers []string, withNtfy bool) error {
	var keys, topics, speakers []string
	for _, name := range officers {
		if key := name + ".language"; p.given[strings.ToLower(key)] == "" {
			keys, speakers = append(keys, key), append(speakers, name)
		}
		if key := name + "." + ntfy; withNtfy && p.given[strings.ToLower(key)] == "" {
			// Without access control, whoever guesses a topic reads it.
			topic := "hotline-" + strings.ToLower(rand.Text())
			p.proposed[strings.ToLower(key)] = topic
			keys, topics = append(keys, key), append(topics, key+"="+topic)
		}
	}
	if len(topics) > 0 {
		p.People.Tell("    Proposed topics. Each officer subscribes to theirs in ntfy's app, and keeps it secret; %s will hold them:\n        %s",
			p.pathInFolder(pagingFile), strings.Join(topics, "\n        "))
	}
	if len(speakers) == 0 {
		return nil
	}
	text := languageQuestion + ". To change it for one officer, add " + speakers[len(speakers)-1] + ".language=fr"
	if len(topics) > 0 {
		text += "; a topic likewise"
	}
	language, err := p.askWithChanges(Question{Flag: "wake-set OFFICER.language", Usual: "en", Text: text,
		Check: func(answer string) error { return p.checkLanguage(speakers[0], answer) }}, keys)
	for _, name := range speakers {
		key := strings.ToLower(name) + ".language"
		p.proposed[key] = cmp.Or(p.proposed[key], language)
	}
	return err
}
