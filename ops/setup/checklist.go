package setup

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// writeChecklist writes the recovery kit, and the record of the ceremony, which both people sign on
// paper. Both are derived from the files in the party's folder.
func (h *handout) writeChecklist() error {
	if err := h.writeKit(); err != nil {
		return err
	}
	text := h.checklistText()
	path := h.pathInFolder(ChecklistFile)
	if old, err := os.ReadFile(path); err == nil && string(old) == text {
		h.People.Tell("    %s is as before", path)
		return nil
	}
	if err := ceremony.ReplaceDraft(path, []byte(text)); err != nil {
		return err
	}
	h.People.Tell("\n%s\n    Print this page (%s). Compare each line, tick it, and sign it both.", text, path)
	return nil
}

func (h *handout) checklistText() string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	convention, directory := h.docs.Convention(), h.ourDirectory()
	line("RECORD OF THE KEY CEREMONY OF %s\n", h.party)
	line("Place ______________________   Date ______________   Begin ________   End ________\n")
	line("[ ] The machine that made the keys had no network.")
	line("[ ] Root key of %s, read by one person and compared by the other:", h.party)
	line("      %s", fingerprintOnOneLine(convention.Member(h.party).Root))
	for _, m := range convention.Parties {
		switch {
		case m.Party == h.party:
			continue
		case slices.Contains(h.notes.ComparedKeys, ownedKey(m.Party, m.Root)):
			line("[ ] Root key of %[1]s, read to us by %[1]s over ______________________ :", m.Party)
		case slices.Contains(h.notes.ComparedByHash, ownedKey(m.Party, m.Root)):
			line("[ ] Root key of %[1]s, in the draft whose hash %[1]s read to us over ______________________ :", m.Party)
		default:
			line("[ ] Root key of %[1]s: NOT COMPARED, as far as this folder knows. Tick when %[1]s has read it to you:", m.Party)
		}
		line("      %s", fingerprintOnOneLine(m.Root))
	}
	line("[ ] Convention %q, version %d. Its id, which every party publishes:", convention.Name, convention.Version)
	line("      %s", convention.ID)
	line("[ ] Directory %d of %s lists these keys and no other:", directory.Number, h.party)
	for _, n := range directory.Nodes {
		line("      node %s at %s\n        %s", n.Name, n.Addr, fingerprintOnOneLine(n.Key))
	}
	for _, o := range directory.Officers {
		duties := strings.Join(hotline.Strings(o.Roles), ", ")
		if o.Seat != 0 {
			duties += "; " + o.Seat.InWords()
		}
		line("      officer %s (%s)\n        %s", o.Name, duties, fingerprintOnOneLine(o.Key))
	}
	line("\nAfter the ceremony")
	line("[ ] The root key (%s, or its token) is in safe ______________ and on no machine with a network.",
		ceremony.RootKeyFile)
	line("[ ] Its tested spare copy (a token has none) is in another building, in safe ______________ .")
	line("[ ] Its passphrase or PIN is in another safe ______________ .")
	line("[ ] A copy of the folder %s is in safe ______________ , in another building than", kitDir)
	line("    the party's machines. It holds their keys, which no backup does. Earlier copies are erased.")
	for _, n := range directory.Nodes {
		line("[ ] Folder %s is on the machine of that node and in the kit, and on no other medium.", n.Name)
	}
	if directory.KeepsLog() {
		line("[ ] ______________ copies a node's backups (/var/lib/hotline-backups) to another building daily.")
	}
	for _, o := range directory.Officers {
		line("[ ] Folder %s went to that officer, and the officer has changed the passphrase.", o.Name)
	}
	if !directory.KeepsLog() {
		line("[ ] The disk of the officers' machine is encrypted: it holds the key that opens envelopes to %s.",
			h.party)
	}
	line("\nKeeper of the root key ______________________   Keeper of its passphrase ______________________")
	return b.String()
}

func fingerprintOnOneLine(k keys.Public) string {
	return strings.ReplaceAll(k.Fingerprint(), "\n", " ")
}
