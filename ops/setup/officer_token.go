package setup

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// This file keeps an officer's home in step when their key moves into, out of or between tokens.

// readTokenAddress returns the address that WritePKCS11URI has put beside a public file, or "".
func readTokenAddress(publicKeyPath string) (string, error) {
	path := strings.TrimSuffix(publicKeyPath, ceremony.PublicExt) + tokenExt
	address, err := chain.ReadFile(path, keys.MaxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return strings.TrimSpace(string(address)), err
}

// tellThatKeyIsAFile says how to get a key in a token instead. Usually the officer's home has left
// this machine, and then we cannot know whether the old key was in one.
func (j *officerJobs) tellThatKeyIsAFile(name string) {
	text := "The new key of %[1]s will be a file."
	if settings, _, err := officer.Load(j.pathInFolder(name)); err == nil && token.IsAddress(settings.Key) {
		text = "WARNING: the old key of %[1]s is in a token, but the new key will be a file."
	}
	j.People.Tell("    "+text+" For a key in a token, the officer runs hotline officer new %[1]s --token, "+
		"and you give its public file with --public instead of --new-key.", name)
}

// importTokenAddress copies the address beside a brought public file to destDir. A faulty address
// stops no job, since the officer can write it into the settings.
func (j *officerJobs) importTokenAddress(publicKeyPath, name, destDir string) error {
	if err := os.RemoveAll(filepath.Join(destDir, name+tokenExt)); err != nil { // of an earlier run
		return err
	}
	text, err := readTokenAddress(publicKeyPath)
	if err == nil && text == "" {
		return nil
	}
	address, errParse := token.ParseAddress(text)
	if err := cmp.Or(err, errParse); err != nil {
		j.People.Tell("    WARNING: the file %s beside %s is not used: %v", tokenExt, publicKeyPath, err)
		return nil
	}
	j.People.Tell("    The key of %s is in a token: %s", name, address)
	return WritePKCS11URI(destDir, name, address.String())
}

// updateKeyLocation makes an officer's home name the token of the key in sourceDir, or no token if
// none is known. A key that the home has already is left alone in that case.
func (j *officerJobs) updateKeyLocation(sourceDir, name string, isSameKey bool) error {
	address, err := readTokenAddress(filepath.Join(sourceDir, name+ceremony.PublicExt))
	if err != nil || address == "" && isSameKey {
		return err
	}
	home := j.pathInFolder(name)
	if err := j.archiveKeyIfDifferent(filepath.Join(home, name+tokenExt), []byte(address+"\n")); err != nil {
		return err
	}
	if address != "" {
		if err := WritePKCS11URI(home, name, address); err != nil {
			return err
		}
	}
	return j.updateKeySetting(name, address)
}

// updateKeySetting changes the settings in an officer's home if the old or the new key is in a
// token. address is "" for a file. It edits single lines, to keep what people have written.
func (j *officerJobs) updateKeySetting(name, address string) error {
	path := j.pathInFolder(name, home.SettingsFile)
	text, err := chain.ReadFile(path, maxCopied)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // writeOfficerHome makes them
	} else if err != nil {
		return err
	}
	var before, after home.Settings
	place := cmp.Or(address, name+ceremony.KeyExt)
	_, err = strict.Read(text, maxCopied, &before)
	staysAFile := address == "" && !token.IsAddress(before.Key)
	if err == nil && (staysAFile || before.Key == place) {
		return nil
	}
	text = replaceSetting(replaceSetting(text, "key", place), "passphrase", j.secretSourceFor(place))
	if _, err := strict.Read(text, maxCopied, &after); err != nil || after.Key != place {
		j.People.Tell("    WARNING: %s may name the old key. Write key = %q there.", path, place)
		return nil
	}
	j.People.Tell("    %s now names the new key: %s", path, place)
	return keys.Replace(path, text, 0o600)
}

// secretSourceFor returns the setting passphrase for an officer's key. A token counts wrong PINs,
// so it must not be given the secret of another key.
func (f *folder) secretSourceFor(key string) string {
	if token.IsAddress(key) {
		return "prompt"
	}
	return cmp.Or(f.Given.Source, "prompt")
}

// replaceSetting gives a new value to the first line of a TOML text that sets name.
func replaceSetting(text []byte, name, value string) []byte {
	at := regexp.MustCompile(`(?m)^[ \t]*` + name + `[ \t]*=[^\r\n]*`).FindIndex(text)
	if at == nil {
		return text
	}
	return []byte(string(text[:at[0]]) + name + " = " + strconv.Quote(value) + string(text[at[1]:]))
}
