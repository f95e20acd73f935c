package gateway

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// A party without nodes has no line over which it would learn of a new directory or amendment, and
// would go on sealing its envelopes to a retired key. An envelope cannot carry documents alone, so
// the gateway sends each one as a plain signed file.

// sentDocumentsFile is the file that lists the documents already sent, one name per line.
const sentDocumentsFile = "documents-sent"

// outgoingDocument is a signed document on its way to a party without a log.
type outgoingDocument struct {
	hotline.EnvelopeFile
	to    hotline.Party
	title string
}

// documentsNeededBy returns what a party without a log needs beyond the documents of the founding
// ceremony, in the order of import: the amendments, our directory, and the directories of other
// parties without a log, which have no gateway.
func documentsNeededBy(s *ledger.State, to hotline.Party) (list []outgoingDocument) {
	add := func(title string, raw []byte) {
		name := fmt.Sprintf("%s-to-%s-%s.cbor", s.Self(), to, strings.ReplaceAll(title, " ", "-"))
		list = append(list, outgoingDocument{hotline.EnvelopeFile{Name: name, Raw: raw}, to, title})
	}
	versions := s.Conventions()
	for i := 1; i < len(versions); i++ {
		if versions[i-1].Member(to) != nil {
			add(fmt.Sprintf("convention %d", versions[i].Version), versions[i].Raw)
		}
	}
	if versions[len(versions)-1].Member(to) == nil {
		return list
	}
	for _, p := range append([]hotline.Party{s.Self()}, s.Peers()...) {
		d := s.Directory(p)
		if d != nil && p != to && (p == s.Self() || !d.KeepsLog()) && (d.Number > 1 || versions[0].Member(p) == nil) {
			add(fmt.Sprintf("directory %d of %s", d.Number, p), d.Raw)
		}
	}
	return list
}

func (g *Gateway) loadSentDocumentList() error {
	text, err := os.ReadFile(filepath.Join(g.Settings.Dir, sentDocumentsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	g.sentDocuments = strings.Fields(string(text))
	return err
}

// sendNewDocuments sends the parties without a log each document that they have not been sent yet,
// by mail or through the directory "out".
func (g *Gateway) sendNewDocuments(ctx context.Context) (err error) {
	var list []outgoingDocument
	for _, p := range g.configuredPeers() {
		g.Store.View(func(s *ledger.State) {
			if !s.KeepsLog(p) {
				list = append(list, documentsNeededBy(s, p)...)
			}
		})
	}
	list = slices.DeleteFunc(list, func(d outgoingDocument) bool { return slices.Contains(g.sentDocuments, d.Name) })
	before := len(g.sentDocuments)
	for _, d := range list {
		address := g.partyMailAddress(d.to)
		if g.isMailSuspended(address) || len(g.sentDocuments) == before+batchSize {
			continue
		}
		if failed := g.sendDocument(ctx, &d, address); failed == nil {
			g.sentDocuments = append(g.sentDocuments, d.Name)
		} else if address == "" { // mail failures are reported by joinedMailErrors
			err = failed
		}
	}
	if len(g.sentDocuments) == before {
		return err
	}
	text := strings.Join(g.sentDocuments, "\n") + "\n"
	return errors.Join(err, keys.Replace(filepath.Join(g.Settings.Dir, sentDocumentsFile), []byte(text), 0o660))
}

func (g *Gateway) sendDocument(ctx context.Context, d *outgoingDocument, address string) error {
	if address != "" {
		subject := fmt.Sprintf("hotline %s: %s for %s to import", g.Party, d.title, d.to)
		return g.sendFileByMail(ctx, address, subject, documentMailBody, &d.EnvelopeFile)
	}
	if files, err := os.ReadDir(g.out); err != nil || len(files) >= maxFiles {
		return errors.Join(err, g.outboxFullError())
	}
	return g.writeOutgoingFile(d.to, d.EnvelopeFile)
}
