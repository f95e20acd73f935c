package lifetime

import (
	"fmt"
	"os"
	"path/filepath"

	"example.org/hotline/testnet/network"
)

// playOldFolder plays the runbook's section "An old copy of the party's folder".
func (l *scenario) playOldFolder() {
	l.command(safe, "hotline officer add XA-L3=liaison --dir XA").expectSuccess()
	l.importDirectory()
	l.installOfficerFolder("XA-L3")
	l.copyFolder("XA", "XA-old")
	shared := l.directory
	l.command("XA-R1", "hotline officer suspend XA-L3").expectSuccess()
	l.command(safe, "hotline officer remove XA-L3 --dir XA").expectSuccess()
	l.importDirectory()

	l.failOnError(os.Rename(l.path("XA"), l.path("XA-lost")))
	l.failOnError(os.Rename(l.path("XA-old"), l.path("XA")))
	l.printStep("XA's folder is lost, and a copy that still lists XA-L3 takes its place")
	l.directory = shared
	for i, refusal := range []string{"old-number", "brings back keys that were taken out of use (officer XA-L3)"} {
		l.command(safe, fmt.Sprintf("hotline officer add XA-U%d=auditor --dir XA", i+1)).expectSuccess()
		handIn := l.command(l.xa[0], "hotlined import "+l.countSignedDirectory())
		handIn.expectFailure(refusal)
		handIn.expectFailure("hotline directory update accepted")
	}
	l.command("XA-L3", "hotline status").expectFailure("denied")

	l.copyFolder(filepath.Join(nodeDataDir(l.xa[0]), "accepted"), filepath.Join("stick", "accepted"))
	update := l.runbookCommand("ceremony", "hotline directory update accepted --dir XA", "accepted",
		filepath.Join("stick", "accepted"))
	update.withArgs("--yes", "--passphrase", "file:"+l.path("passphrase")).expectSuccess("officer XA-L3 is removed")
	l.command(safe, "hotline officer add XA-U1=auditor --dir XA").expectSuccess()
	l.importDirectory("officer XA-U1 is added")
	l.installOfficerFolder("XA-U1")
	l.command("XA-U1", "hotline documents").retryUntilSuccess()
	l.command("XA-L3", "hotline status").expectFailure("denied")
}

// loseOneJob runs a job whose directory reaches the group, the peers and the authority's desk. It
// then puts back a copy of the party's folder from before the job.
func (l *scenario) loseOneJob(line string) {
	l.copyFolder("XA", "XA-before")
	l.command(safe, line).expectSuccess()
	l.importDirectory()
	for _, desk := range []string{"XA-R1", "XB-O1"} {
		l.command(desk, "hotline documents").retryUntilSuccess(fmt.Sprintf("directory %d of XA", l.directory))
	}
	l.failOnError(os.RemoveAll(l.path("XA")))
	l.failOnError(os.Rename(l.path("XA-before"), l.path("XA")))
	l.directory--
	l.printStep("XA's folder is lost, and a copy from before that job takes its place")
}

// copyFolder copies a folder with its files' permissions.
func (l *scenario) copyFolder(from, to string) {
	files, err := network.ReadTree(l.path(from))
	if err == nil {
		err = network.RestoreTree(l.path(to), files)
	}
	l.failOnError(err)
}
