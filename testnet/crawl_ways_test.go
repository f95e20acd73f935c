package testnet

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const repository = ".."

// notCrawled gives the reason why a route or verb is left out.
var notCrawled = byWay(map[string]string{
	"opens no body": `POST /language, POST /lock, POST /listening, GET /events, GET /files/, POST /hits,
		POST /search, POST /hits/filter, GET /files/timeline.css, GET /help/{file...}, GET /mobile, POST /mobile/{instrument},
		POST /withdraw/{instrument}/{id}, POST /telephoned/{instrument}/{party}, POST /test/{instrument},
		POST /unlock/{instrument}, hotline version,
		hotline codebook, hotline man, hotline lock, hotline line, hotline ready, hotline withdraw, hotline triage dismiss,
		hotline-audit man, hotline-audit version, hotlined man, hotlined version, hotlined address, hotlined check,
		hotlined found, hotlined import, hotlined ready, hotlined reload, hotlined test-page`,
	"handles keys and documents": `hotline setup, hotline party init, hotline documents import,
		GET /rota/{instrument}/{way}, POST /rota/{instrument}/{way},
		hotline convention finish, hotline convention new, hotline convention show, hotline convention sign,
		hotline convention verify, hotline directory new, hotline directory show, hotline directory sign,
		hotline directory update, hotline directory verify, hotline key destroy, hotline key passphrase, hotline key rotate,
		hotline key show, hotline ladder check, hotline ladder show, hotline ladder submit, hotline node new,
		hotline node add, hotline node list, hotline node remove, hotline officer list,
		hotline node replace, hotline node start, hotline officer add, hotline officer new, hotline officer remove,
		hotline officer renew, hotline officer suspend, hotline recover finish, hotline recover sign, hotlined keys add`,
	"leaves bodies sealed": `hotline envelope read, hotline envelope status, hotline resend,
		hotline recover export, hotlined backup, hotlined recover, hotlined restore,
		hotline-audit cross, hotline-audit csv, hotline-audit inclusion, hotline-audit json, hotline-audit proof,
		hotline-audit replay, hotline-audit review, hotline-audit stats, hotline-audit verdicts`,
	"signs only what the officer brings": `hotline send advance-notice, hotline send late-reason,
		hotline finding, hotline drill announce, hotline drill check, hotline drill run,
		POST /flood/{instrument}/log, GET /flood/{instrument}, POST /flood/{instrument}, GET /flood/{instrument}/progress,
		GET /flood/{instrument}/unsent/{name}, POST /flood/{instrument}/unsent/{name},
		GET /sheet/{sheet}/line/{line}, GET /sheet/{sheet}/not-sent, GET /sheet/{sheet}/result`,
	"shows the words of a scenario's file, and reviews through /sheet": `GET /exercise/{instrument},
		POST /exercise/{instrument}, POST /exercise/{instrument}/file, GET /exercise/{instrument}/{id},
		POST /exercise/{instrument}/{id}, GET /exercise/{instrument}/{id}/{act}`,
	"is an empty form for a note":                                  `GET /note/{instrument}/{party}/{id}`,
	"repeats the steps of /traffic and /review, which are crawled": `POST /together/{instrument}`,
	"has only counts and times": `hotline send tally, hotline drill evaluate, hotline picture send, hotline picture show,
		POST /picture/{instrument}, hotline figures, GET /figures`,
	"needs a loss; cmd/hotline/lost_test.go follows the label": `hotline retry,
		GET /lost/{instrument}/{id}, POST /lost/{instrument}/{id}`,
	"stays on the officer's screen":                                `GET /typed, POST /typed`,
	"needs an adviser; TestAdviserReadsOneCase follows its labels": `hotline admit`,
	"pages; the night game follows marked words there":             `hotlined run`,
})

func byWay(byReason map[string]string) map[string]string {
	reasons := map[string]string{}
	for reason, ways := range byReason {
		for way := range strings.SplitSeq(ways, ",") {
			reasons[strings.TrimSpace(way)] = reason
		}
	}
	return reasons
}

// listRoutes returns the patterns of the desk. Its table is not exported, so this reads the source.
func (c *crawl) listRoutes() (patterns []string) {
	for _, name := range []string{"routes.go", "server.go", "internal/read/routes.go", "internal/write/routes.go"} {
		source, err := os.ReadFile(filepath.Join(repository, "ops/officer/console", name))
		c.must(err)
		for _, m := range regexp.MustCompile(`"([A-Z]+ /[^"]*)"`).FindAllSubmatch(source, -1) {
			patterns = append(patterns, string(m[1]))
		}
	}
	return patterns
}

// listVerbs returns the verbs of a program that have none below them, as its completion names them.
func (c *crawl) listVerbs(words ...string) (verbs []string) {
	// Completing "help" names only verbs, and never asks a node for ids.
	args := slices.Concat([]string{"__complete", "help"}, words[1:], []string{""})
	out, err := exec.Command(filepath.Join(c.bin, words[0]), args...).Output()
	c.must(err)
	for line := range strings.Lines(string(out)) {
		if verb, _, ok := strings.Cut(line, "\t"); ok && verb != "help" && verb != "completion" {
			verbs = append(verbs, c.listVerbs(append(slices.Clone(words), verb)...)...)
		}
	}
	if verbs == nil {
		return []string{strings.Join(words, " ")}
	}
	return verbs
}

func (c *crawl) checkNoWayIsUnknown() {
	ways := slices.Concat(c.listRoutes(), c.verbs)
	for _, way := range ways {
		if !c.reached[way] && notCrawled[way] == "" {
			c.Errorf("%s was not reached: crawl it, or say in notCrawled why no words leave through it", way)
		}
	}
	for way := range notCrawled {
		if !slices.Contains(ways, way) {
			c.Errorf("%s does not exist: remove it from notCrawled", way)
		}
	}
}
