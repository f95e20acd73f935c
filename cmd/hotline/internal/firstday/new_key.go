package firstday

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// This file gives an installed home the officer's new key. The home keeps all its files, and the
// key gets a file of its own. The last step changes the settings to name that file, so a run that
// is interrupted can simply be repeated.

// groupTimeout limits the wait for the group's opinion of a new key.
const groupTimeout = 10 * time.Second

// bringsNewKey reports whether the folder's key must replace the installed one. It refuses a folder
// whose key has itself been replaced.
func (d *Day) bringsNewKey() (bool, error) {
	f := d.source
	if !f.isKeyAt(d.installed.Key) {
		_, err := d.missingDocuments()
		return err == nil, err
	}
	// The new key may be at the place of the old one, as in a token. Then only its directory is
	// new.
	if local, err := officer.Local(d.home, nil); err != nil || local.Self.Key == f.public {
		return false, nil // opening the desk reports any fault
	}
	missing, err := d.missingDocuments()
	if err != nil {
		return false, err
	}
	return false, d.storeDocuments(missing)
}

// missingDocuments returns the documents of the folder that continue those of the home. It refuses
// unless the newest directory among them all lists the folder's key.
func (d *Day) missingDocuments() (missing [][]byte, err error) {
	f := d.source
	docs, err := ceremony.OpenDocuments(d.installed.Documents, f.Pin)
	if err != nil {
		return nil, err
	}
	held := docs.Raw()
	for _, raw := range f.documents.Raw() {
		isHeld := slices.ContainsFunc(held, func(h []byte) bool { return bytes.Equal(h, raw) })
		if !isHeld && docs.Add(raw) == nil {
			missing = append(missing, raw)
		}
	}
	if own := docs.Directory(hotline.Party(f.Party)); own == nil || own.Officer(f.public.ID()) == nil {
		return nil, fault.Refuse(hotline.CodeDuplicate,
			"run hotline console without the folder; if your key is refused, ask your technician for your newest folder",
			"this folder has an old key of %s: directory %d on this machine does not list it, so %s stays as it is",
			f.Officer, docs.Newest(hotline.Party(f.Party)), d.home)
	}
	return missing, nil
}

func (d *Day) storeDocuments(documents [][]byte) error {
	for _, raw := range documents {
		if _, err := ceremony.StoreDocument(d.installed.Documents, raw); err != nil {
			return err
		}
	}
	return nil
}

// replaceKey writes only after the last question, as install does.
func (d *Day) replaceKey(files map[string][]byte, o *officer.Options) (err error) {
	f := d.source
	added := d.missingSealingKeys(files)
	added[filepath.Join(d.home, unfinishedFile)] = nil
	place := f.Key
	if name, inside := f.nameOf(f.Key); inside {
		place = fmt.Sprintf("%s.%d%s", f.Officer, f.documents.Newest(hotline.Party(f.Party)), ceremony.KeyExt)
		added[filepath.Join(d.home, place)], err = d.relock(files[name], o)
	} else {
		err = d.tryKeyOutsideFolder()
	}
	if err != nil {
		return err
	}
	settingsPath := filepath.Join(d.home, home.SettingsFile)
	settings, err := settingsWithKey(settingsPath, place)
	if err != nil {
		return err
	}
	documents, err := d.missingDocuments()
	if err != nil {
		return err
	}
	for path, data := range added {
		if err := errors.Join(keys.MkdirAll(filepath.Dir(path), 0o700), keys.Replace(path, data, 0o600)); err != nil {
			return err
		}
	}
	if err := d.storeDocuments(documents); err != nil {
		return err
	}
	if err := keys.Replace(settingsPath, settings, 0o600); err != nil {
		return err
	}
	d.say("terminal.first-new-key", "folder", d.home, "file", d.installed.Key)
	if d.installed.Mobile.Address != "" {
		d.say("terminal.first-telephones", "button", d.app.ReaderCodebook().Text("mobile.resume"))
	}
	return nil
}

// missingSealingKeys returns, by their paths in the home, the later sealing keys of a party without
// nodes that only the folder has.
func (d *Day) missingSealingKeys(files map[string][]byte) map[string][]byte {
	missing := map[string][]byte{}
	if d.installed.Sealing == "" {
		return missing
	}
	keyring := filepath.Join(filepath.Dir(d.installed.Sealing), ceremony.KeyringDir)
	for name, data := range files {
		path := filepath.Join(keyring, filepath.Base(name))
		_, err := os.Stat(path)
		if filepath.Dir(name) == ceremony.KeyringDir && errors.Is(err, fs.ErrNotExist) {
			missing[path] = data
		}
	}
	return missing
}

// tryKeyOutsideFolder checks a new key that stays where it is, such as one in a token.
func (d *Day) tryKeyOutsideFolder() error {
	label := "passphrase"
	if token.IsAddress(d.source.Key) {
		label = "PIN of the token with the new key"
	}
	secret, err := d.app.AskSecret(label)
	if err != nil {
		return err
	}
	defer clear(secret)
	key, err := ceremony.OpenKey(d.source.Key, keys.PurposeOfficer, secret)
	if err != nil {
		return err
	}
	if inToken, ok := key.(io.Closer); ok {
		defer inToken.Close()
	}
	if key.Public() != d.source.public {
		return fault.Refuse(fault.CodeKey, "ask your technician", "%s is not the new key of %s",
			d.source.Key, d.source.Officer)
	}
	return d.checkGroupAccepts(key)
}

// checkGroupAccepts refuses a new key that our nodes refuse. Until they have imported its directory
// only the old key opens the desk, so the officer must keep that. Silence is no refusal.
func (d *Day) checkGroupAccepts(key keys.Signer) error {
	own := d.source.documents.Directory(hotline.Party(d.source.Party))
	if !own.KeepsLog() {
		return nil
	}
	var nodes []desk.Node
	for _, n := range own.Nodes {
		node := desk.Node{Name: n.Name, Addr: n.Addr, Key: n.Key}
		for _, entry := range d.installed.Node {
			if addr, ok := strings.CutPrefix(entry, n.Name+"="); ok {
				node.Addr = addr
			}
		}
		nodes = append(nodes, node)
	}
	proxy, err := d.installed.Proxy.Open()
	if err != nil {
		return err
	}
	client, err := desk.Dialer{Proxy: proxy}.NewClient(key, nodes)
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), groupTimeout)
	defer cancel()
	_, err = client.Do(ctx, &desk.Request{Status: &desk.StatusRequest{}})
	if !errors.Is(err, desk.ErrKeyRefused) {
		return nil
	}
	return fault.Refuse(hotline.CodeUnknownKey,
		fmt.Sprintf("ask your technician whether directory %d is imported; until then, run hotline console without the folder",
			own.Number),
		"our nodes refuse the new key of %s, so %s stays as it is", d.source.Officer, d.home)
}

// settingsWithKey returns the text of the settings at path for another key, whose passphrase is
// typed. It edits single lines, to keep people's comments.
func settingsWithKey(path, place string) ([]byte, error) {
	text, err := chain.ReadFile(path, maxBytes)
	if err != nil {
		return nil, err
	}
	if text, err = strict.Text(text); err != nil {
		return nil, err
	}
	values := map[string]string{"key": place, "passphrase": "prompt"}
	lines := slices.Collect(strings.Lines(string(text)))
	for i, line := range lines {
		if strings.HasPrefix(strings.TrimSpace(line), "[") {
			break // the table mobile has a key too
		}
		name, _, _ := strings.Cut(line, "=")
		if value, ok := values[strings.Trim(name, " \t\"'")]; ok {
			lines[i] = name + "= " + strconv.Quote(value) + "\n"
		}
	}
	text = []byte(strings.Join(lines, ""))
	var edited home.Settings
	if _, err := strict.Read(text, maxBytes, &edited); err != nil || edited.Key != place {
		return nil, fault.Refuse(fault.CodeFile, `write key = "FILE" on one line there, and try again`,
			"%s cannot be changed to name the new key", path)
	}
	return text, nil
}
