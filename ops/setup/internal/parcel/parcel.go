// Package parcel reads and writes what parties send each other while they found or join a
// convention. A parcel is a party's public folder, or a ZIP archive with the same files:
//
//	XA.pub           root keys
//	sender-key.txt   in an archive, a copy of the sender's key: some mail filters remove *.pub
//	convention.toml  the draft, with its signatures so far
//	*.cbor           signed documents
//	pending/*.cbor   directories that count only once the draft has all signatures
//	version.json     the sender and its program
//
// A parcel proves nothing about its sender. This package checks only that the files are well
// formed, and verifies no signature. Start at [Parcel], and at [Search], which finds parcels.
package parcel

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"path"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
)

// Names in a parcel.
const (
	DraftFile   = "convention.toml"
	ProgramFile = "version.json"
	PendingDir  = "pending"

	senderKeyFile = "sender-key.txt"
)

// PublicDir is the name of the parcel in a party's folder.
const PublicDir = "public"

// Parcel is the content of one public folder.
type Parcel struct {
	Path      string  // where it was found, fit for a terminal
	Sender    Program // zero if the parcel does not say
	Roots     []*ceremony.PublicKey
	Drafts    []*ceremony.ConventionDraft
	Documents []chain.File
	Pending   []chain.File

	// Subfolder is the path, below the searched folder, of the folder that holds the parcel's
	// files, its public folder or its archive. It is empty for the searched folder itself.
	Subfolder string
}

// IsUnderItsCode reports whether the parcel lies in a direct subfolder that has its sender's code
// as its name. Case matters, because a sender chooses its own code, and could choose REJECTED.
func (p *Parcel) IsUnderItsCode() bool {
	return p.Subfolder != "" && p.Subfolder == string(p.Sender.Party)
}

func (p *Parcel) isEmpty() bool {
	return p.Sender.Party == "" && len(p.Roots)+len(p.Drafts)+len(p.Documents) == 0
}

// Holds reports whether the parcel has this document, pending or not.
func (p *Parcel) Holds(raw []byte) bool {
	same := func(f chain.File) bool { return bytes.Equal(f.Statement.Raw, raw) }
	return slices.ContainsFunc(p.Documents, same) || slices.ContainsFunc(p.Pending, same)
}

// Covers reports whether other has no draft, and no root key or document that p lacks.
func (p *Parcel) Covers(other *Parcel) bool {
	lacksRoot := func(k *ceremony.PublicKey) bool {
		return !slices.ContainsFunc(p.Roots, func(own *ceremony.PublicKey) bool { return own.Signing == k.Signing })
	}
	lacksDocument := func(f chain.File) bool { return !p.Holds(f.Statement.Raw) }
	return other.Drafts == nil && !slices.ContainsFunc(other.Roots, lacksRoot) &&
		!slices.ContainsFunc(other.Documents, lacksDocument)
}

// HasOnlyKeys reports whether the parcel has no draft or document. A party sends such a parcel
// first, so that the receiver can draft the convention.
func (p *Parcel) HasOnlyKeys() bool { return len(p.Drafts)+len(p.Documents) == 0 }

// MaxProgramFile limits ProgramFile, in bytes.
const MaxProgramFile = 4 << 10

// Program says which program a party used last. It is not signed, so it only shapes proposals and
// advice. Later programs may add fields.
type Program struct {
	Party hotline.Party `json:"party"`
	hotline.Build
	Suite    uint64 `json:"suite"` // the newest suite that the program supports
	ReadsZIP bool   `json:"reads_zip,omitempty"`
}

// ThisProgram describes the running program as that of party.
func ThisProgram(party hotline.Party) Program {
	return Program{Party: party, Build: hotline.ThisBuild(), Suite: hotline.MaxSuite, ReadsZIP: true}
}

// Encode returns the text of ProgramFile.
func (p Program) Encode() ([]byte, error) {
	text, err := json.MarshalIndent(p, "", "  ")
	return append(text, '\n'), err
}

// ParseProgram reads the text of ProgramFile.
func ParseProgram(data []byte) (Program, error) {
	var p Program
	text, err := strict.Text(data)
	if err != nil || json.Unmarshal(text, &p) != nil || !p.Party.Valid() || p.Suite == 0 {
		return Program{}, errors.New("it names no party and suite")
	}
	return p, nil
}

// Outgoing is a parcel to send. It holds parsed values and no paths, so a secret that somebody has
// put into the public folder cannot get into it.
type Outgoing struct {
	Sender             hotline.Party
	Roots              []*ceremony.PublicKey
	Draft              *ceremony.ConventionDraft // may be nil
	Documents, Pending [][]byte
}

// ZIP packs the parcel. The same content gives the same bytes.
func (o *Outgoing) ZIP() ([]byte, error) {
	files, err := o.files()
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
		w, err := archive.CreateHeader(header)
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(files[name]); err != nil {
			return nil, err
		}
	}
	err = archive.Close()
	return b.Bytes(), err
}

func (o *Outgoing) files() (files map[string][]byte, err error) {
	texts := map[string]func() ([]byte, error){ProgramFile: ThisProgram(o.Sender).Encode}
	for _, k := range o.Roots {
		texts[k.Name+ceremony.PublicExt] = k.Encode
		if k.Name == string(o.Sender) {
			texts[senderKeyFile] = k.Encode
		}
	}
	if o.Draft != nil {
		texts[DraftFile] = o.Draft.Encode
	}
	files = map[string][]byte{}
	for name, encode := range texts {
		if files[name], err = encode(); err != nil {
			return nil, err
		}
	}
	for dir, list := range map[string][][]byte{".": o.Documents, PendingDir: o.Pending} {
		for _, raw := range list {
			name, err := ceremony.DocumentName(raw)
			if err != nil {
				return nil, err
			}
			files[path.Join(dir, name)] = raw
		}
	}
	return files, nil
}
