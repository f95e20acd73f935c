package browser_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/testnet/browser"
)

// auditBed is hotline-audit twice: as a program and as a page. Both get files from dir.
type auditBed struct {
	*page
	dir, program string
}

func newAuditBed(t *testing.T) *auditBed {
	chromium := start(t)
	b := &auditBed{dir: t.TempDir(), program: filepath.Join(t.TempDir(), "hotline-audit")}
	builds := [][]string{{"go", "build", "-o", b.program, "example.org/hotline/cmd/hotline-audit"}}
	built := os.Getenv("HOTLINE_AUDIT_PAGE") // from a package, which spares a second build
	if built == "" {
		built = filepath.Join(t.TempDir(), "audit.html")
		builds = append(builds, []string{"../../ops/deploy/browser/build", built})
	}
	for _, build := range builds {
		if out, err := exec.Command(build[0], build[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	opened, err := chromium.Open("audit", browser.Look{URL: "file://" + built, Width: 1280, Height: 800, Offline: true})
	if err != nil {
		t.Fatal(err)
	}
	b.page = &page{Page: opened, t: t}
	return b
}

// run returns the program's exit code, and what it prints.
func (b *auditBed) run(args ...string) (int, string) {
	cmd := exec.Command(b.program, args...)
	cmd.Dir = b.dir
	out, _ := cmd.CombinedOutput() // a program that did not start has the exit code -1
	return cmd.ProcessState.ExitCode(), string(out)
}

func (b *auditBed) read(name string) []byte {
	raw, err := os.ReadFile(filepath.Join(b.dir, name))
	b.must(err)
	return raw
}

func (b *auditBed) save(name string, raw []byte) {
	b.must(os.WriteFile(filepath.Join(b.dir, name), raw, 0o600))
}

func (b *auditBed) pack(folder, name string) {
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	b.must(z.AddFS(os.DirFS(filepath.Join(b.dir, folder))))
	b.must(z.Close())
	b.save(name, packed.Bytes())
}

// give drops files on the page, or chooses a folder.
func (b *auditBed) give(names ...string) {
	files := map[string][]byte{}
	for _, name := range names {
		b.must(fs.WalkDir(os.DirFS(b.dir), name, func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() {
				files[path] = b.read(path)
			}
			return err
		}))
	}
	list, err := json.Marshal(files)
	b.must(err)
	eval[bool](b.page, fmt.Sprintf(`{
		const dataTransfer = new DataTransfer(), files = Object.entries(%s), folder = document.getElementById("folder");
		for (const [path, text] of files) {
			const file = new File([Uint8Array.from(atob(text), (c) => c.charCodeAt(0))], path.split("/").pop());
			dataTransfer.items.add(Object.defineProperty(file, "webkitRelativePath", { value: path }));
		}
		folder.files = dataTransfer.files;
		files[0][0].includes("/") ? folder.dispatchEvent(new Event("change")) : dispatchEvent(new DragEvent("drop", { dataTransfer }));
	}`, list))
}

// agree checks files with the page and with the program, and returns the verdict that both give.
func (b *auditBed) agree(kind, id, own string, names ...string) (exit int, printed string) {
	b.t.Helper()
	b.give(names...)
	b.click("[value=" + kind + "]")
	eval[string](b.page, fmt.Sprintf(`document.forms[0].convention.value = %q, document.forms[0].own.value = %q`, id, own))
	b.click("button")
	b.see("#result")
	args := append(map[string][]string{"dossier": {"dossier", "--check"}, "exports": {"report"}}[kind], names...)
	if args = append(args, "--convention", id, "--html", "the report below"); own != "" {
		args = append(args, "--own-program", own)
	}
	exit, printed = b.run(args...)
	if got := eval[string](b.page, `$("result").dataset.exit + " " + $("printed").textContent`); got != fmt.Sprint(exit, " ", printed) {
		b.t.Errorf("%v: the page says\n%s\nand the program\n%d %s", names, got, exit, printed)
	}
	if exit == audit.ExitUnusable {
		b.gone("#report")
	} else if got := eval[string](b.page, `window.saved.text()`); got != string(b.read("the report below")) {
		b.t.Errorf("%v: the page has another report than the program", names)
	}
	return exit, printed
}

// Promise: from a file and without any request, the page gives the program's verdict and report: for
// a good dossier, a forged one, one under another convention, a released one, and zipped exports.
// Each verdict looks different, and is in the report's language.
func TestAuditPageAgreesWithTheProgram(t *testing.T) {
	b := newAuditBed(t)
	eval[bool](b.page, `{ const make = URL.createObjectURL; URL.createObjectURL = (blob) => make(window.saved = blob); true }`)
	released, err := os.ReadFile(filepath.FromSlash("../../hotline/audit/testdata/released-dossier.tar.gz"))
	b.must(err)
	b.save("released.tar.gz", released)
	var sum dossier.Dossier
	_, out := b.run("dossier", "--check", "released.tar.gz", "--own-program", "XB", "--json")
	b.must(json.Unmarshal([]byte(out), &sum))
	b.run("dossier", sum.Case, "--out", "good", "released.tar.gz")
	b.pack("good/exports/XA-1", "XA.zip")
	b.pack("good/exports/XB-1", "XB.zip")
	b.must(os.CopyFS(filepath.Join(b.dir, "forged"), os.DirFS(filepath.Join(b.dir, "good"))))
	honest := b.read("good/verdicts.json")
	forged := bytes.ReplaceAll(honest, []byte(`"not-done"`), []byte(`"in-time"`))
	hash := func(raw []byte) []byte { return fmt.Appendf(nil, "%x", sha256.Sum256(raw)) }
	b.save("forged/verdicts.json", forged)
	b.save("forged/MANIFEST", bytes.Replace(b.read("good/MANIFEST"), hash(honest), hash(forged), 1))
	b.must(os.CopyFS(filepath.Join(b.dir, "reworded"), os.DirFS(filepath.Join(b.dir, "good"))))
	page, changed := b.read("good/REPORT.en.html"), []byte("All is well.")
	b.save("reworded/REPORT.en.html", changed)
	b.save("reworded/MANIFEST", bytes.Replace(b.read("good/MANIFEST"), hash(page), hash(changed), 1))
	looks := map[string]string{}

	for _, c := range []struct {
		kind, names, id, own string
		exit                 int
		says, verdict        string
	}{
		{"dossier", "forged", sum.Convention, "", audit.ExitUnusable, "verdicts.json", "refused"},
		{"dossier", "good", strings.Repeat("ab", 32), "", audit.ExitUnusable, "which was demanded", "foreign"},
		{"dossier", "released.tar.gz", sum.Convention, "XB", audit.ExitTerms, "OUTDATED", "reworded"},
		{"dossier", "reworded", sum.Convention, "", audit.ExitTerms, "NOT VERIFIED", "reworded"},
		{"dossier", "good", "", "", audit.ExitTerms, "NOT PROVEN", "unproven"},
		{"exports", "XA.zip XB.zip", sum.Convention, "", audit.ExitTerms, "", "genuine"},
		{"dossier", "good", sum.Convention, "", audit.ExitTerms, "is whole", "genuine"},
	} {
		if exit, printed := b.agree(c.kind, c.id, c.own, strings.Fields(c.names)...); exit != c.exit || !strings.Contains(printed, c.says) {
			t.Errorf("%s: exit code %d, %s", c.names, exit, printed)
		}
		b.see("#result." + c.verdict)
		b.picture("audit-" + c.verdict)
		look := eval[string](b.page, `getComputedStyle($("verdict"), "::before").content + getComputedStyle($("result")).background`)
		if other := looks[look]; other != "" && other != c.verdict {
			t.Errorf("%s looks like %s", c.verdict, other)
		}
		looks[look] = c.verdict
	}
	b.see("iframe >> internal:control=enter-frame >> .timeline")
	eval[bool](b.page, `$("frame").scrollIntoView(), true`)
	b.picture("audit-page")

	b.give("reworded")
	eval[string](b.page, `document.forms[0].lang.value = "ar"`)
	b.click("button")
	b.see("#result.reworded[lang=ar][dir=rtl]")
	b.see("iframe >> internal:control=enter-frame >> html[lang=ar] .lead")
	b.picture("audit-reworded-ar")
	b.accessible("audit-verdict")

	eval[bool](b.page, `{
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File([new Uint8Array(MAX_MEGABYTES * 1e6 + 1)], "large.zip"));
		dispatchEvent(new DragEvent("drop", { dataTransfer }));
	}`)
	b.see("#status >> text=use the program")
	b.gone("#result")
	b.accessible("audit")
	if faults, err := b.Faults(); err != nil || len(faults) > 0 {
		t.Errorf("requests or errors: %q, %v", faults, err)
	}
}
