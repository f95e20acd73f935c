// Package indicators parses the patterns of STIX 2.0 and 2.1 indicators.
//
// It also accepts three common deviations from the grammar: keywords in lower case, strings in
// double quotes, and a comparison without its square brackets.
package indicators

import (
	"fmt"
	"slices"
	"strings"
)

// maxDepth limits nested brackets, and so the recursion.
const maxDepth = 64

// maxTokens limits the words, strings and symbols of a pattern, and so the size of its tree.
const maxTokens = 1_000_000

// PatternOp is the way in which a PatternNode combines its children.
type PatternOp int

const (
	PatternCompare  PatternOp = iota // a single comparison, which is a leaf of the pattern
	PatternOr                        // true if any child matches
	PatternAnd                       // true if all children match one observation
	PatternSequence                  // true if each child matches a separate observation (AND or FOLLOWEDBY)
)

// PatternNode is a pattern or a part of it. Qualifiers such as WITHIN are checked and not kept.
type PatternNode struct {
	Op         PatternOp
	Children   []*PatternNode
	Comparison PatternComparison // set only if PatternOp is PatternCompare
}

// PatternComparison tests one property of an object.
type PatternComparison struct {
	// object path in lower case, without indexes and quotes: "network-traffic:src_ref.value"
	Path     string
	Operator string // the operator in upper case; "!=" becomes a negated "="
	Negated  bool
	Values   []string // the compared values, without quotes and escapes
}

// parsePattern returns the syntax tree of a pattern.
func parsePattern(pattern string) (*PatternNode, error) {
	p := &parser{text: pattern}
	p.nextToken()
	n := p.parseExpression(false, 0)
	if p.kind != end {
		p.fail("an operator or the end")
	}
	if p.err != nil {
		return nil, p.err
	}
	return n, nil
}

type kind int

const (
	end kind = iota
	wordToken
	quoted
	symbol
)

// parser is a recursive descent parser with one token of lookahead. After an error it sees only the
// end of input, which stops all loops.
type parser struct {
	text       string
	start, pos int // offsets of the current token and of the unread input
	kind       kind
	token      string
	tokens     int
	err        error
}

func (p *parser) fail(want string) {
	if p.err == nil {
		p.err = fmt.Errorf("byte %d: expected %s", p.start+1, want)
	}
	p.kind, p.token, p.pos = end, "", len(p.text)
}

const (
	blanks  = " \t\r\n\v\f"
	symbols = "[](),:.*=!<>"
	quotes  = `'"`
)

func (p *parser) nextToken() {
	if p.tokens++; p.tokens > maxTokens {
		p.fail(fmt.Sprintf("at most %d words and symbols", maxTokens))
		return
	}
	rest := strings.TrimLeft(p.text[p.pos:], blanks)
	p.start = len(p.text) - len(rest)
	n := strings.IndexAny(rest, blanks+symbols+quotes)
	switch {
	case n < 0:
		n = len(rest)
		if p.kind = wordToken; n == 0 {
			p.kind = end
		}
	case n == 0 && strings.IndexByte(quotes, rest[0]) >= 0:
		p.scanString(p.start)
		return
	case n == 1 && rest[1] == '\'' && strings.IndexByte("thb", rest[0]) >= 0:
		// A prefix t, h or b marks a timestamp, hexadecimal or binary literal.
		p.scanString(p.start + 1)
		return
	case n > 0:
		p.kind = wordToken
	default:
		p.kind, n = symbol, 1
		if len(rest) > 1 && slices.Contains([]string{"!=", "<>", "<=", ">=", "=="}, rest[:2]) {
			n = 2
		}
	}
	p.token, p.pos = rest[:n], p.start+n
}

// scanString reads the string whose opening quote is at quoteOffset.
func (p *parser) scanString(quoteOffset int) {
	var b strings.Builder
	mark := p.text[quoteOffset]
	for i := quoteOffset + 1; i < len(p.text); i++ {
		switch c := p.text[i]; {
		case c == mark:
			p.kind, p.token, p.pos = quoted, b.String(), i+1
			return
		case c == '\\' && i+1 < len(p.text) && (p.text[i+1] == mark || p.text[i+1] == '\\'):
			i++
		}
		b.WriteByte(p.text[i])
	}
	p.fail("a closing quote")
}

// accept consumes the token if it is the given keyword or symbol.
func (p *parser) accept(token string) bool {
	if p.kind == quoted || !strings.EqualFold(p.token, token) {
		return false
	}
	p.nextToken()
	return true
}

func (p *parser) expect(token string) {
	if !p.accept(token) {
		p.fail(token)
	}
}

// parseList parses operands with a keyword between them.
func (p *parser) parseList(op PatternOp, keyword string, operand func() *PatternNode) *PatternNode {
	children := []*PatternNode{operand()}
	for p.accept(keyword) {
		children = append(children, operand())
	}
	if len(children) == 1 {
		return children[0]
	}
	return &PatternNode{Op: op, Children: children}
}

// parseExpression parses comparisons (inside square brackets) or observations (outside). AND binds
// tighter than OR, and OR tighter than FOLLOWEDBY.
func (p *parser) parseExpression(inSquareBrackets bool, depth int) *PatternNode {
	if depth > maxDepth {
		p.fail(fmt.Sprintf("at most %d nested brackets", maxDepth))
		return nil
	}
	and := PatternSequence
	if inSquareBrackets {
		and = PatternAnd
	}
	operand := func() *PatternNode { return p.parseOperand(inSquareBrackets, depth) }
	all := func() *PatternNode { return p.parseList(and, "AND", operand) }
	oneOf := func() *PatternNode { return p.parseList(PatternOr, "OR", all) }
	if inSquareBrackets {
		return oneOf()
	}
	return p.parseList(PatternSequence, "FOLLOWEDBY", oneOf)
}

func (p *parser) parseOperand(inSquareBrackets bool, depth int) (n *PatternNode) {
	switch {
	case p.accept("("):
		n = p.parseExpression(inSquareBrackets, depth+1)
		p.expect(")")
	case inSquareBrackets:
		return p.parseComparison()
	case p.accept("["):
		n = p.parseExpression(true, depth+1)
		p.expect("]")
	default:
		n = p.parseExpression(true, depth+1)
	}
	for !inSquareBrackets && p.parseQualifier() {
	}
	return n
}

func (p *parser) parseQualifier() bool {
	switch {
	case p.accept("WITHIN"):
		p.parseLiteral()
		p.expect("SECONDS")
	case p.accept("REPEATS"):
		p.parseLiteral()
		p.expect("TIMES")
	case p.accept("START"):
		p.parseLiteral()
		p.expect("STOP")
		p.parseLiteral()
	default:
		return false
	}
	return true
}

var operators = []string{
	"=", "<", ">", "<=", ">=", "IN", "LIKE", "MATCHES", "ISSUBSET", "ISSUPERSET",
}

func (p *parser) parseComparison() *PatternNode {
	c := PatternComparison{Negated: p.accept("NOT")}
	if p.accept("EXISTS") {
		c.Operator, c.Path = "EXISTS", p.parsePath()
		return &PatternNode{Comparison: c}
	}
	c.Path = p.parsePath()
	c.Negated = c.Negated != p.accept("NOT")
	switch c.Operator = strings.ToUpper(p.token); c.Operator {
	case "!=", "<>":
		c.Operator, c.Negated = "=", !c.Negated
	case "==":
		c.Operator = "="
	}
	if p.kind == quoted || !slices.Contains(operators, c.Operator) {
		p.fail("an operator")
	}
	p.nextToken()
	if c.Operator != "IN" {
		c.Values = []string{p.parseLiteral()}
		return &PatternNode{Comparison: c}
	}
	p.expect("(")
	for p.err == nil && !p.accept(")") {
		if len(c.Values) > 0 {
			p.expect(",")
		}
		c.Values = append(c.Values, p.parseLiteral())
	}
	return &PatternNode{Comparison: c}
}

func (p *parser) parsePath() string {
	var b strings.Builder
	b.WriteString(p.takeWordOrString("an object type"))
	p.expect(":")
	b.WriteString(":" + p.takeWordOrString("a property"))
	for {
		switch {
		case p.accept("."):
			b.WriteString("." + p.takeWordOrString("a property"))
		case p.accept("["):
			if !p.accept("*") {
				p.takeWordOrString("an index")
			}
			p.expect("]")
		default:
			return strings.ToLower(b.String())
		}
	}
}

func (p *parser) parseLiteral() string {
	bare := p.kind == wordToken
	text := p.takeWordOrString("a value")
	if bare && p.accept(".") {
		text += "." + p.takeWordOrString("a fraction")
	}
	return text
}

// takeWordOrString consumes a word or a string.
func (p *parser) takeWordOrString(expectedForError string) (tokenText string) {
	if p.kind != wordToken && p.kind != quoted {
		p.fail(expectedForError)
	}
	text := p.token
	p.nextToken()
	return text
}
