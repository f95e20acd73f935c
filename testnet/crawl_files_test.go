package testnet

import (
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
)

const attaching = `
ATTACHED=XA-O1 send evidence $ALERT --tlp $TLP --text Noted --obtained sensors --attached $FILE --releaser XA-R1
`

// checkFiles attaches a file with a marked name and content to the case of each label. A reader of
// AMBER must get those within its ceiling, and no word of the others.
func (c *crawl) checkFiles(all []script) {
	for i, s := range all {
		content, dir := "marked"+s["N"]+"content", c.TempDir()
		s["FILE"] = filepath.Join(c.TempDir(), "marked"+s["N"]+"file")
		c.must(os.WriteFile(s["FILE"], []byte(content), 0o600))
		c.play(s, attaching)

		got, warned, err := c.run(dir, "XB-P1", "file", "save", s["ATTACHED"], "--wait")
		list, _, listErr := c.run(dir, "XB-P1", "file", "list", "--json")
		c.must(listErr)
		got += warned + list
		c.eachFile(dir, func(name, text string) { got += " " + name + " " + text })
		if marker, label := strictestMarker(got); label < hotline.TLPAmber {
			c.Errorf("a reader of AMBER gets %s of %s with the files", marker, label)
		}
		saved := err == nil && strings.Contains(got, content)
		if want := labels[i] >= hotline.TLPAmber; saved != want {
			c.Errorf("a reader of AMBER saves a file of %s: %t (%v)", labels[i], saved, err)
		}
	}
}
