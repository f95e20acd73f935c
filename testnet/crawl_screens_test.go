package testnet

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"example.org/hotline/hotline"
)

// A screen may show words of many labels. A reader takes the label that is nearest to the words, so
// a strict label somewhere else on the screen does not count.

// strictestShown returns the strictest label that a text names, or 0.
func strictestShown(text string) (label hotline.TLP) {
	for _, shown := range labelText.FindAllString(text, -1) {
		n := slices.IndexFunc(labels, func(l hotline.TLP) bool { return strings.EqualFold(l.String(), shown) })
		label = hotline.StrictestTLP(label, labels[n])
	}
	return label
}

// checkUnder fails the test if words have a marker that is stricter than the label under which they
// stand. Without a label, which is 0, a reader takes them for TLP:CLEAR. Each place of a screen is
// reported once.
func (c *crawl) checkUnder(screen, place, words string, shown hotline.TLP) {
	marker, need := strictestMarker(words)
	if cmp.Or(shown, hotline.TLPClear) <= need {
		return
	}
	under := "no label"
	if shown != 0 {
		under = shown.String()
	}
	if key := ids.ReplaceAllString(screen, "") + place; !c.mislabelled[key] {
		c.mislabelled[key] = true
		c.Errorf("%s shows %s of %s under %s, at %q", screen, marker, need, under, place)
	}
}

// checkPrinted checks what a command has printed, as JSON or as text.
func (c *crawl) checkPrinted(command, out string) {
	var value any
	if json.Unmarshal([]byte(out), &value) == nil {
		c.checkJSON(command, "", value, 0)
	} else {
		c.checkLines(command, out)
	}
}

// checkLines gives each line its own label, or else that of the line below which it is indented.
func (c *crawl) checkLines(command, out string) {
	type heading struct {
		indent int
		label  hotline.TLP
	}
	above := []heading{{indent: -1}}
	if slices.Contains(strings.Fields(command), "show") { // the first label heads the whole screen
		above[0].label = strictestShown(labelText.FindString(out))
	}
	for line := range strings.Lines(out) {
		words := strings.TrimSpace(line)
		if words == "" {
			continue
		}
		h := heading{indent: strings.Index(line, words), label: strictestShown(words)}
		above = slices.DeleteFunc(above, func(x heading) bool { return x.indent >= h.indent })
		if h.label == 0 {
			h.label = above[len(above)-1].label
		}
		above = append(above, h)
		c.checkUnder(command, fmt.Sprint("indent ", h.indent), words, h.label)
	}
}

// checkJSON gives each value the "tlp" of the nearest object around it that has one, also in its
// "header".
func (c *crawl) checkJSON(command, path string, value any, label hotline.TLP) {
	switch v := value.(type) {
	case string:
		c.checkUnder(command, path, v, label)
	case []any:
		for _, x := range v {
			c.checkJSON(command, path, x, label)
		}
	case map[string]any:
		header, _ := v["header"].(map[string]any)
		for _, x := range []any{header["tlp"], v["tlp"]} {
			if name, ok := x.(string); ok {
				label = strictestShown(name)
			}
		}
		for key, x := range v {
			c.checkJSON(command, path+"."+key, x, label)
		}
	}
}

// checkPage gives each text the label of the smallest element around it that shows one.
func (c *crawl) checkPage(path string, root *html.Node) {
	for n := range root.Descendants() {
		words := n.Data
		if n.Type != html.TextNode {
			words = ""
		}
		if n.Data == "input" && attribute(n, "type") != "hidden" {
			words = attribute(n, "value")
		}
		if !markers.MatchString(words) {
			continue
		}
		var label hotline.TLP
		var place []string
		for around := range n.Ancestors() {
			if label == 0 {
				label = labelIn(around)
			}
			if class := attribute(around, "class"); class != "" && len(place) < 3 {
				place = append(place, around.Data+"."+class)
			}
		}
		c.checkUnder(path, strings.Join(place, " in "), words, label)
	}
}

// labelIn returns the strictest label that an element shows for itself. It skips the choices of a
// form that are not taken, and the rows, cards and quotations inside, whose labels are their own.
func labelIn(n *html.Node) (label hotline.TLP) {
	for x := range n.ChildNodes() {
		switch {
		case x.Type == html.TextNode:
			label = hotline.StrictestTLP(label, strictestShown(x.Data))
		case slices.Contains([]string{"li", "tr", "section", "article", "form"}, x.Data):
		case x.Data == "p" && markers.MatchString(textOf(x)):
		case x.Data == "option" && !has(x, "selected"), x.Data == "label" && hasUntickedBox(x):
		default:
			label = hotline.StrictestTLP(label, labelIn(x))
		}
	}
	return label
}

func hasUntickedBox(n *html.Node) bool {
	for x := range n.Descendants() {
		if attribute(x, "type") == "radio" && !has(x, "checked") {
			return true
		}
	}
	return false
}

// watch runs hotline watch as an officer. The result stops it, and checks what it has printed.
func (c *crawl) watch(who string) (stop func()) {
	ctx, cancel := context.WithCancel(c.Context())
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, filepath.Join(c.bin, "hotline"), "watch", "--home", c.home(who))
	cmd.Stdout = &out
	c.must(cmd.Start())
	return func() {
		cancel()
		_ = cmd.Wait() // it was killed
		c.reached["hotline watch"] = markers.MatchString(out.String())
		c.checkLines("watch", out.String())
	}
}
