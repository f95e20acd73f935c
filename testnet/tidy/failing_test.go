package tidy

import (
	"strings"
	"testing"
)

// fixture is a small repository for one rule: the text of each file, by path.
type fixture map[string]string

func (x fixture) repository() *repository {
	r := new(repository)
	for name, text := range x {
		r.add(name, []byte(text))
	}
	return r
}

// ruleCase is a repository with the expected message of a rule; "": no breach.
type ruleCase struct {
	files fixture
	want  string
}

func goFile(imports, body string) string {
	text := "package x\n"
	if imports != "" {
		text += "\nimport \"" + imports + "\"\n"
	}
	if body != "" {
		text += "\n" + body + "\n"
	}
	return text
}

// trusting returns a repository in which two packages decide, with one file of the ledger.
func trusting(ledger string) fixture {
	return fixture{architecture: "| what is accepted and proved | `hotline`, `hotline/ledger` |",
		"hotline/a.go": goFile("fmt", ""), "hotline/ledger/a.go": ledger}
}

var oneTest = goFile("testing", "func TestOne(*testing.T) {}")

var ruleCases = map[string][]ruleCase{
	"Go files parse": {
		{fixture{"hotline/a.go": "package x\n"}, ""},
		{fixture{"hotline/a.go": "package"}, "hotline/a.go: does not parse"},
	},
	"no verdict depends on the compiler's Unicode": {
		{trusting(goFile("unicode", "const x = unicode.MaxASCII")), ""},
		{trusting(goFile("unicode", "var x = unicode.IsPrint('a')")), "unicode.IsPrint depends on"},
		{trusting(goFile("strings", "var x = strings.ToLower(y)")), "strings.ToLower depends on"},
		{trusting(goFile("", "var x = hotline.Printable(y)")), "hotline.Printable depends on"},
		{trusting(goFile("", "const x = `\\pL+`")), "a pattern depends on"},
		{fixture{"hotline/link/a.go": goFile("strconv", "var x = strconv.IsPrint('a')")}, "strconv.IsPrint depends on"},
		{fixture{"ops/a.go": goFile("unicode", "var x = unicode.IsPrint('a')")}, ""},
	},
	"imports lead only downwards": {
		{fixture{"hotline/replica/a.go": goFile(modulePath+"/crypto/keys", "")}, ""},
		{fixture{"ops/node/a.go": goFile(modulePath+"/ops/party/config", "")}, ""},
		{fixture{"hotline/replica/a_test.go": goFile(modulePath+"/testnet", "")}, ""},
		{fixture{"cmd/testnet/a.go": goFile(modulePath+"/testnet", "")}, ""},
		{fixture{"crypto/keys/a.go": goFile(modulePath+"/hotline", "")}, "a.go:3: crypto/keys may not import hotline"},
		{fixture{"hotline/audit/a.go": goFile(modulePath+"/ops/node", "")}, "may not import ops/node"},
		{fixture{"ops/node/page/a.go": goFile(modulePath+"/cmd/internal/tty", "")}, "may not import cmd/internal/tty"},
		{fixture{"cmd/hotline/a.go": goFile(modulePath+"/testnet", "")}, "may not import testnet"},
		{fixture{"ops/node/a.go": goFile(modulePath+"/hotline/hotlinetest", "")}, "may not import hotline/hotlinetest"},
		{fixture{"ops/node/a.go": goFile(modulePath+"/ops/officer/prose", "")}, "may not import ops/officer/prose"},
		{fixture{"ops/officer/a.go": goFile(modulePath+"/ops/officer/review", "")}, ""},
		{fixture{"ops/officer/console/internal/web/a.go": goFile(modulePath+"/ops/officer", "")}, ""},
		{fixture{"ops/officer/query/a.go": goFile(modulePath+"/ops/officer", "")}, "may not import ops/officer"},
		{fixture{"ops/officer/compose/a.go": goFile(modulePath+"/ops/officer/words", "")}, "may not import"},
		{fixture{"ops/officer/other/a.go": goFile("time", "")}, "give ops/officer/other a floor"},
	},
	"the packages that decide import only each other": {
		{trusting(goFile(modulePath+"/hotline", "")), ""},
		{trusting(goFile("golang.org/x/mod/sumdb/note", "")), ""},
		{trusting(goFile(modulePath+"/hotline/codebook", "")), "hotline/codebook, which is outside"},
		{trusting(goFile("github.com/quic-go/quic-go", "")), "quic-go, which is outside"},
		{fixture{architecture: "| what is accepted and proved | `gone` |"}, "there is no package gone"},
		{fixture{architecture: "# Architecture"}, "no row names"},
	},
	"pure files use no clock, network, files, randomness or goroutines": {
		{fixture{"hotline/a.go": goFile("net/netip", "")}, ""},
		{fixture{"hotline/a.go": goFile("time", "var d = time.Second")}, ""},
		{fixture{"hotline/a_test.go": goFile("os", "")}, ""},
		{fixture{"hotline/link/a.go": goFile("os", "")}, ""},
		{fixture{"hotline/a.go": goFile("os", "")}, "hotline/a.go:3: a pure file imports os"},
		{fixture{"hotline/ledger/a.go": goFile("net/http", "")}, "a pure file imports net/http"},
		{fixture{"hotline/codebook/a.go": goFile("math/rand/v2", "")}, "a pure file imports math/rand/v2"},
		{fixture{"hotline/link/a.go": "// pure\n\n" + goFile("crypto/rand", "")}, "a pure file imports crypto/rand"},
		{fixture{"hotline/a.go": goFile("time", "var t = time.Now()")}, "hotline/a.go:5: a pure file calls time.Now"},
		{fixture{"hotline/a.go": "package x\n\nimport clock \"time\"\n\nvar t = clock.After\n"}, "a pure file calls time.After"},
		{fixture{"hotline/a.go": "package x\n\nimport . \"time\"\n"}, "imports time without its name"},
		{fixture{"hotline/a.go": goFile("", "func f() { go f() }")}, "a pure file starts a goroutine"},
	},
	"files stay short": {
		{fixture{"hotline/a.go": "package x\n" + strings.Repeat("\n", maxFileSize-1)}, ""},
		{fixture{"hotline/a_test.go": "package x\n" + strings.Repeat("\n", maxFileSize)}, "hotline/a_test.go: has 751 lines"},
	},
	"links between documents lead somewhere": {
		{fixture{"a/A.md": "# Top\n[x](#top) [y](../B.md#61-a-nodes-keys) [z](https://example.org)", "B.md": "## 6.1 A node's `keys`\n"}, ""},
		{fixture{"A.md": "```\nf[T](x)\n```\n`g[T](y)`"}, ""},
		{fixture{"a/A.md": "[x](B.md)", "B.md": ""}, "a/A.md: there is no file a/B.md"},
		{fixture{"A.md": "[x](#gone)\n```\n# gone\n```\n"}, "A.md has no section #gone"},
	},
	"paths in documents exist": {
		{fixture{"HACKING.md": "`ops/a`, `ops/a/a.go`, `ops/a/KIND.go`", "ops/a/a.go": "package a\n"}, ""},
		{fixture{"HACKING.md": "`ops/a`", "ops/ab/a.go": "package ab\n"}, "there is no ops/a"},
	},
	"each package has one comment": {
		{fixture{"a/a.go": "// Package a adds.\npackage a\n", "a/b.go": "// Sums.\n\npackage a\n"}, ""},
		{fixture{"a/a.go": "package a\n"}, "a: has 0 package comments"},
		{fixture{"a/a.go": "// Package a adds.\npackage a\n", "a/b.go": "// Sums.\npackage a\n"}, "has 2"},
	},
	"commands that choose tests find them": {
		{fixture{"a/a_test.go": oneTest, "A.md": "`go test ./a -run 'One\\|^TestO/sub'`\n```\ngo test ./... -run '^$'\n```"}, ""},
		{fixture{"a/a_test.go": oneTest, "A.md": "`go test ./b -run One`"}, "A.md: One matches no test"},
		{fixture{"a/a_test.go": oneTest, "A.md": "```\ngo test ./a -run 'One|Two'\n```"}, "Two matches no test"},
		{fixture{"a/a_test.go": oneTest, ".ci/run": "readonly SOME='^Test(One|Two)$'\ngo test -run=\"$SOME\" \\\n./a"},
			"^TestTwo$ matches no test"},
	},
	"cited sections of the specification exist": {
		{citing("a.go", "// SPEC §4.2, §4 and CORE §8; CORE §4.2 rule 1, SPEC §4.2 rules 2 and 3"), ""},
		{citing("a.go", "// RFC 9162 §2.1, and §9 of another text"), ""},
		{citing("a.go", "// SPEC §4.21"), "a.go:1: SPEC has no §4.21"},
		{citing("a.go", "// SPEC §8"), "SPEC has no §8"},
		{citing("a.go", "// CORE §12"), "CORE has no §12"},
		{citing("a.go", "// SPEC §4.2 rule 1"), "SPEC has no §4.2 rule 1"},
		{citing("a.go", "// CORE §4.2 rules 1 and 2"), "CORE has no §4.2 rule 2"},
		{citing("a.go", "// SPEC\n\t// §4.2 rule 2, §8"), "a.go:2: SPEC has no §8"},
		{citing("a.go", "// SPEC §4.2\n// rule 1"), "SPEC has no §4.2 rule 1"},
		{citing("A.md", "See [SPEC §8](hotline/SPEC.md)."), "A.md:1: SPEC has no §8"},
		{citing(specification, "See §12, CORE §8 and RFC 9162 §2.1."), ""},
		{citing(specification, "See §8."), "SPEC has no §8"},
	},
}

// citing returns a small CORE and SPEC, and adds text to the named file.
func citing(name, text string) fixture {
	files := fixture{
		coreOfSpec:    "## 4. Kinds\n### 4.2 Alert\n1. One.\n## 8. Tender\n",
		specification: "## 4. Kinds\n### 4.2 Alert\n2. Two.\n3. Three.\n## 12. Desk\n",
	}
	files[name] += text
	return files
}

// TestEveryRuleCanFail: each rule reports a breach in one small repository and none in a sound one,
// so no rule is empty.
func TestEveryRuleCanFail(t *testing.T) {
	for _, rule := range rules {
		caught, silent := false, false
		for _, c := range ruleCases[rule.name] {
			got := strings.Join(rule.check(c.files.repository()), "\n")
			if c.want == "" && got != "" {
				t.Errorf("%s: %v is sound, got %s", rule.name, c.files, got)
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("%s: want %q, got %q", rule.name, c.want, got)
			}
			caught, silent = caught || c.want != "", silent || c.want == ""
		}
		if !caught || !silent {
			t.Errorf("rule %q has no case that breaks it beside one that keeps it", rule.name)
		}
	}
	if len(ruleCases) != len(rules) {
		t.Errorf("%d rules have cases, there are %d", len(ruleCases), len(rules))
	}
}
